#include "harness/base/confinement.h"

#include <fcntl.h>
#include <sys/ioctl.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstdint>
#include <utility>

#include "harness/base/call_filter.h"
#include "harness/base/subprocess.h"
#include "harness/base/system_calls.h"
#include "harness/base/write_rules.h"

namespace harness {

namespace fs = std::filesystem;

namespace {

// ---- Restricting file access with Landlock

// Allows reading everything under `path` except the `hidden` folders. Landlock has no deny rules. So instead of
// allowing the parent of a hidden folder, this allows each of the parent's other entries.
void allow_reading_except(const Fd& rules, const fs::path& path, const std::vector<fs::path>& hidden) {
  if (std::find(hidden.begin(), hidden.end(), path) != hidden.end()) return;
  const std::string prefix = (path / "").string();
  const auto is_inside = [&prefix](const fs::path& each) { return each.native().starts_with(prefix); };
  if (std::none_of(hidden.begin(), hidden.end(), is_inside)) return allow_path(rules, path, rights_to_read());
  std::error_code error;
  for (fs::directory_iterator entry(path, error); !error && entry != fs::directory_iterator(); entry.increment(error)) {
    allow_reading_except(rules, entry->path(), hidden);
  }
}

std::expected<void, std::string> restrict_files(const Confinement& confinement) {
  const auto rules = make_landlock_rules(all_file_rights());
  if (!rules) return std::unexpected(rules.error());
  for (const fs::path& path : confinement.readable) allow_reading_except(*rules, path, confinement.hidden);
  for (const char* harmless : {"/proc/self/", "/proc/cpuinfo", "/proc/meminfo", "/sys/devices/system/cpu", "/dev/zero",
                               "/dev/random", "/dev/urandom"}) {
    allow_path(*rules, harmless, rights_to_read());
  }
  allow_path(*rules, "/dev/null", all_file_rights());
  allow_path(*rules, confinement.home, confinement.writes_at_home ? all_file_rights() : rights_to_read());
  if (!obey_landlock_rules(rules->get())) return errno_error("Landlock");
  return {};
}

// ---- Restricting system calls with seccomp

using CallRules = std::vector<CallRule>;

// Stands for the id of the confined process in a filter that was compiled before that process existed.
constexpr uint32_t kOwnId = 0x7e1f'7e1f;

void answer_calls(CallRules& rules, std::initializer_list<long> calls, uint32_t action) {
  for (const long call : calls) rules.push_back({call, action});
}

// Allows the call if the given argument, masked with `mask`, equals one of `values`.
void allow_if(CallRules& rules, long call, unsigned argument, std::initializer_list<uint32_t> values,
              uint32_t mask = UINT32_MAX) {
  for (const uint32_t value : values)
    rules.push_back({call, SCMP_ACT_ALLOW, {{argument, SCMP_CMP_MASKED_EQ, mask, value}}});
}

// `flags` is the index of the argument that holds the flags of open(2).
void allow_opening(CallRules& rules, long call, unsigned flags, bool also_to_write) {
  if (also_to_write) return rules.push_back({call, SCMP_ACT_ALLOW});
  allow_if(rules, call, flags, {0}, O_ACCMODE | O_CREAT | O_TRUNC);
  for (const uint32_t flag : std::initializer_list<uint32_t>{O_WRONLY, O_RDWR, O_CREAT, O_TRUNC}) {
    rules.push_back({call, SCMP_ACT_ERRNO(EROFS), {{flags, SCMP_CMP_MASKED_EQ, flag, flag}}});
  }
}

// Allows the calls that affect only the process itself, its children, and files that it has open or may read.
void allow_private_calls(CallRules& rules) {
  // clang-format off
  answer_calls(rules, {
      SYS_read, SYS_write, SYS_readv, SYS_writev, SYS_pread64, SYS_pwrite64, SYS_preadv, SYS_pwritev, SYS_lseek,
      SYS_close, SYS_close_range, SYS_dup, SYS_dup3, SYS_pipe2, SYS_fsync, SYS_fdatasync, SYS_ftruncate, SYS_fadvise64,
      SYS_sendfile, SYS_sendto, SYS_recvfrom, SYS_sendmsg, SYS_recvmsg, SYS_shutdown, SYS_getsockname, SYS_getsockopt,
      SYS_setsockopt, SYS_ppoll, SYS_pselect6, SYS_epoll_create1, SYS_epoll_ctl, SYS_epoll_pwait, SYS_eventfd2,
      SYS_signalfd4, SYS_memfd_create,
      SYS_fstat, SYS_newfstatat, SYS_statx, SYS_statfs, SYS_fstatfs, SYS_faccessat, SYS_faccessat2, SYS_readlinkat,
      SYS_getdents64, SYS_getcwd, SYS_chdir, SYS_fchdir, SYS_umask,
      SYS_brk, SYS_mmap, SYS_munmap, SYS_mremap, SYS_mprotect, SYS_madvise, SYS_msync, SYS_membarrier,
      SYS_clone, SYS_execve, SYS_execveat, SYS_exit, SYS_exit_group, SYS_wait4, SYS_waitid, SYS_setsid, SYS_prctl,
      SYS_futex, SYS_set_tid_address, SYS_set_robust_list, SYS_rseq, SYS_sched_yield, SYS_sched_getaffinity,
      SYS_rt_sigaction, SYS_rt_sigprocmask, SYS_rt_sigreturn, SYS_rt_sigsuspend, SYS_rt_sigtimedwait, SYS_rt_sigpending,
      SYS_sigaltstack, SYS_restart_syscall,
      SYS_clock_gettime, SYS_clock_getres, SYS_clock_nanosleep, SYS_nanosleep, SYS_gettimeofday, SYS_times,
      SYS_getitimer, SYS_setitimer, SYS_timer_create, SYS_timer_settime, SYS_timer_gettime, SYS_timer_delete,
      SYS_timerfd_create, SYS_timerfd_settime, SYS_timerfd_gettime,
      SYS_getpid, SYS_getppid, SYS_gettid, SYS_getuid, SYS_geteuid, SYS_getgid, SYS_getegid, SYS_getresuid,
      SYS_getresgid, SYS_getgroups, SYS_setresuid, SYS_setresgid, SYS_capget, SYS_getrlimit, SYS_setrlimit,
      SYS_getrusage, SYS_getrandom, SYS_getcpu, SYS_uname, SYS_sysinfo,
#if defined(__x86_64__)
      SYS_stat, SYS_lstat, SYS_access, SYS_readlink, SYS_getdents, SYS_dup2, SYS_pipe, SYS_poll, SYS_select,
      SYS_epoll_create, SYS_epoll_wait, SYS_fork, SYS_vfork, SYS_arch_prctl, SYS_getpgrp, SYS_pause, SYS_alarm, SYS_time,
#endif
  }, SCMP_ACT_ALLOW);
  // clang-format on
  // A program on virtual time knows itself by an id that is too large to be real. Its supervisor replaces that by the
  // real id, and the filter then checks the call again.
  constexpr uint32_t kNoRealIdMask = 0xffc0'0000, kNoRealId = 0x0040'0000;
  for (const long call : {SYS_kill, SYS_tgkill}) {
    allow_if(rules, call, 0, {kOwnId});
    allow_if(rules, call, 0, {kNoRealId}, kNoRealIdMask);
  }
  for (const long call : {SYS_prlimit64, SYS_getpgid}) allow_if(rules, call, 0, {0});
  allow_if(rules, SYS_socketpair, 1, {SOCK_STREAM}, ~uint32_t{SOCK_CLOEXEC | SOCK_NONBLOCK});
  allow_if(rules, SYS_ioctl, 1, {TCGETS, TIOCGWINSZ, FIONREAD, FIONBIO, FIOCLEX, FIONCLEX});
  allow_if(rules, SYS_fcntl, 1, {F_DUPFD, F_DUPFD_CLOEXEC, F_GETFD, F_SETFD, F_GETFL, F_SETFL});
  rules.push_back({SYS_socket, SCMP_ACT_ERRNO(EACCES)});
}

// A call that matches no rule fails with ENOSYS, which libraries know how to handle.
std::expected<FilterCode, std::string> confining_filter(bool writes) {
  if (seccomp_arch_native() != SCMP_ARCH_X86_64 && seccomp_arch_native() != SCMP_ARCH_AARCH64) {
    return std::unexpected(std::string("programs can be sandboxed only on x86-64 and ARM64"));
  }
  CallRules rules;
  allow_private_calls(rules);
  // clang-format off
  answer_calls(rules, {
      SYS_mkdirat, SYS_unlinkat, SYS_renameat, SYS_renameat2, SYS_linkat, SYS_symlinkat, SYS_fchmod, SYS_fchmodat,
      SYS_utimensat, SYS_fallocate, SYS_flock,
#if defined(__x86_64__)
      SYS_creat, SYS_mkdir, SYS_rmdir, SYS_unlink, SYS_rename, SYS_link, SYS_symlink, SYS_chmod, SYS_utime, SYS_utimes,
#endif
  }, writes ? SCMP_ACT_ALLOW : SCMP_ACT_ERRNO(EROFS));
  // clang-format on
  const bool opens_to_write = writes || landlock_version() >= 3;  // from then on Landlock also guards O_TRUNC
  allow_opening(rules, SYS_openat, 2, opens_to_write);
#if defined(__x86_64__)
  allow_opening(rules, SYS_open, 1, opens_to_write);
#endif
  return compile_filter(rules, SCMP_ACT_ERRNO(ENOSYS));
}

const std::expected<FilterCode, std::string>& read_only_filter() {
  static const auto kCode = confining_filter(false);
  return kCode;
}

std::expected<void, std::string> restrict_calls(bool writes) {
  auto code = writes ? confining_filter(true) : read_only_filter();
  if (!code) return std::unexpected(code.error());
  for (sock_filter& instruction : *code) {
    if (instruction.k == kOwnId) instruction.k = static_cast<uint32_t>(::getpid());
  }
  if (install_filter(*code) != 0) return errno_error("seccomp");
  return {};
}

// ---- Confining every program

std::optional<Confinement> confinement_for_all;

// Confines this process, and makes exec close every descriptor but the standard streams.
bool confine_before_exec() {
  constexpr int kFirst = STDERR_FILENO + 1, kUsualLimit = 1024;
  if (close_range(kFirst, ~0u, CLOSE_RANGE_CLOEXEC) != 0) {  // close_range fails before Linux 5.11
    for (int fd = kFirst; fd < kUsualLimit; ++fd) fcntl(fd, F_SETFD, FD_CLOEXEC);
  }
  return confine(*confinement_for_all).has_value();
}

}  // namespace

std::vector<fs::path> system_folders() {
  return {"/bin", "/sbin", "/lib", "/lib32", "/lib64", "/usr", "/etc", "/nix/store"};
}

bool has_landlock() { return landlock_version() >= 1; }

std::expected<void, std::string> confine(const Confinement& confinement) {
  if (::prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) != 0) return errno_error("setting PR_SET_NO_NEW_PRIVS");
  if (auto done = has_landlock() ? restrict_files(confinement) : Status(); !done) return done;
  return restrict_calls(confinement.writes_at_home);
}

void prepare_confinement() { read_only_filter(); }

void confine_programs(Confinement confinement) {
  prepare_confinement();
  confinement_for_all = std::move(confinement);
  Subprocess::before_every_exec = confine_before_exec;
}

const std::optional<Confinement>& confinement_of_programs() { return confinement_for_all; }

}  // namespace harness

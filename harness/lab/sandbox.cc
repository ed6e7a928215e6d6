#include "harness/lab/sandbox.h"

#include <dirent.h>
#include <fcntl.h>
#include <fmt/format.h>
#include <grp.h>
#include <linux/audit.h>
#include <linux/capability.h>
#include <linux/filter.h>
#include <linux/seccomp.h>
#include <sched.h>
#include <sys/mount.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <sys/time.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cerrno>
#include <csignal>
#include <cstddef>
#include <cstdlib>

#include "harness/hosts/posix.h"

namespace harness::lab {

namespace fs = std::filesystem;

namespace {

// Nobody's, and another one for each sandbox: limits on processes count per user.
uid_t unused_user() { return 2'000'000'000u + static_cast<uid_t>(::getpid()); }

bool unshare_namespaces(bool root) {
  constexpr int kAll = CLONE_NEWPID | CLONE_NEWIPC | CLONE_NEWNET;
  if (root) return ::unshare(kAll) == 0;
  const uid_t user = ::getuid();
  const gid_t group = ::getgid();
  if (::unshare(kAll | CLONE_NEWUSER) != 0) return false;
  return write_proc("/proc/self/setgroups", "deny") &&
         write_proc("/proc/self/uid_map", fmt::format("{} {} 1", user, user)) &&
         write_proc("/proc/self/gid_map", fmt::format("{} {} 1", group, group));
}

// Everything can be read and nothing written but `room`, which is new and has a size.
Status arrange_files(const fs::path& room, const Limits& limits) {
  if (::unshare(CLONE_NEWNS) != 0) return errno_error("mounts of its own");
  if (::mount("none", "/", nullptr, MS_REC | MS_PRIVATE, nullptr) != 0) return errno_error("private mounts");
  mount_attr read_only{};
  read_only.attr_set = MOUNT_ATTR_RDONLY;
  if (::syscall(SYS_mount_setattr, AT_FDCWD, "/", AT_RECURSIVE, &read_only, sizeof read_only) != 0) {
    return errno_error("read-only mounts");
  }
  const std::string size = fmt::format("size={},mode=755", limits.disk);
  if (::mount("tmpfs", room.c_str(), "tmpfs", MS_NOSUID | MS_NODEV, size.c_str()) != 0) {
    return errno_error("a folder of its own");
  }
  if (::mount("proc", "/proc", "proc", MS_NOSUID | MS_NODEV | MS_NOEXEC, nullptr) != 0) return errno_error("/proc");
  return {};
}

Status hide(const std::vector<fs::path>& folders, const fs::path& room) {
  for (const fs::path& folder : folders) {
    if (room.string().starts_with((folder / "").string())) continue;            // it would hide that, too
    if (std::error_code ignored; !fs::is_directory(folder, ignored)) continue;  // it lies in one that is hidden
    if (::mount("tmpfs", folder.c_str(), "tmpfs", MS_RDONLY, "size=4k") != 0) return errno_error(folder.string());
  }
  return {};
}

void limit(int resource, uint64_t most) {
  const rlimit both{most, most};
  ::setrlimit(static_cast<__rlimit_resource>(resource), &both);
}

// Sockets of the network cannot be made, where there are no namespaces either.
Status deny_network() {
#if defined(__x86_64__)
  constexpr uint32_t kMachine = AUDIT_ARCH_X86_64;
#elif defined(__aarch64__)
  constexpr uint32_t kMachine = AUDIT_ARCH_AARCH64;
#else
  return {};
#endif
#if defined(__x86_64__) || defined(__aarch64__)
  constexpr uint32_t kRefuse = SECCOMP_RET_ERRNO | EACCES;
  sock_filter filter[] = {
      BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(seccomp_data, arch)),
      BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, kMachine, 0, 6),
      BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(seccomp_data, nr)),
      BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, SYS_io_uring_setup, 4, 0),
      BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, SYS_socket, 0, 2),
      BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(seccomp_data, args)),
      BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, AF_UNIX, 0, 1),
      BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ALLOW),
      BPF_STMT(BPF_RET | BPF_K, kRefuse),
  };
  const sock_fprog program{sizeof filter / sizeof filter[0], filter};
  if (::prctl(PR_SET_SECCOMP, SECCOMP_MODE_FILTER, &program) != 0) return errno_error("no network");
  return {};
#endif
}

// Waits for the process in the sandbox, and ends as it did, or by SIGALRM. From here, where no program can stop the
// clock.
[[noreturn]] void stand_by(pid_t inside, std::chrono::milliseconds time) {
  sigset_t awaited;
  sigemptyset(&awaited);
  for (const int signal : {SIGCHLD, SIGALRM}) sigaddset(&awaited, signal);
  ::sigprocmask(SIG_BLOCK, &awaited, nullptr);
  const itimerval once{{}, {time.count() / 1000, time.count() % 1000 * 1000}};
  ::setitimer(ITIMER_REAL, &once, nullptr);
  int status = 0;
  bool late = false;
  while (!late && ::waitpid(inside, &status, WNOHANG) != inside) late = ::sigwaitinfo(&awaited, nullptr) == SIGALRM;
  if (late) ::kill(inside, SIGKILL);
  if (late || WIFSIGNALED(status)) {
    const int signal = late ? SIGALRM : WTERMSIG(status);
    limit(RLIMIT_CORE, 0);
    reset_signals();
    ::kill(::getpid(), signal);
  }
  ::_exit(WIFEXITED(status) ? WEXITSTATUS(status) : 1);
}

// Links are copied as links: here we can still read what programs must not.
Sandbox copy_of(const fs::path& original, const fs::path& room, const Limits& limits) {
  Sandbox sandbox{room / "work", ""};
  std::error_code error;
  fs::create_directory(sandbox.copy, error);
  fs::copy(original, sandbox.copy, fs::copy_options::recursive | fs::copy_options::copy_symlinks, error);
  if (error) {
    sandbox.problem = fmt::format("it cannot be copied ({}): it may have files, folders and links, {} MiB in all",
                                  error.message(), limits.disk >> 20);
  }
  return sandbox;
}

// A user namespace gives them to its first process, and a part of the node runs in such a one.
Status drop_capabilities() {
  __user_cap_header_struct header{_LINUX_CAPABILITY_VERSION_3, 0};
  __user_cap_data_struct none[_LINUX_CAPABILITY_U32S_3] = {};
  if (::syscall(SYS_capset, &header, none) != 0) return errno_error("capset");
  return {};
}

// The grader's may hold secrets, and must not change what a program does.
void replace_environment(const fs::path& room) {
  const char* found = std::getenv("PATH");
  const std::string path = found != nullptr ? found : "/usr/bin:/bin";
  ::clearenv();
  ::setenv("PATH", path.c_str(), 1);
  ::setenv("LANG", "C.UTF-8", 1);
  for (const char* variable : {"HOME", "TMPDIR"}) ::setenv(variable, room.c_str(), 1);
}

Status become(uid_t user, const fs::path& room) {
  for (const auto& entry : fs::recursive_directory_iterator(room)) {
    if (::lchown(entry.path().c_str(), user, user) != 0) return errno_error("lchown");
  }
  if (::chown(room.c_str(), user, user) != 0) return errno_error("chown");
  if (::setgroups(0, nullptr) != 0 || ::setgid(user) != 0 || ::setuid(user) != 0) return errno_error("setuid");
  return {};
}

}  // namespace

tl::expected<Sandbox, std::string> enter_sandbox(const fs::path& original, const fs::path& room,
                                                 const std::vector<fs::path>& hidden, const Limits& limits) {
  const bool root = ::geteuid() == 0;
  const uid_t user = root ? unused_user() : ::getuid();
  const bool namespaces = unshare_namespaces(root);
  const pid_t inside = ::fork();
  if (inside < 0) return errno_error("fork");
  if (inside > 0) stand_by(inside, limits.time);
  ::prctl(PR_SET_PDEATHSIG, SIGKILL);

  if (namespaces) {
    if (auto done = arrange_files(room, limits); !done) return tl::unexpected(done.error());
  }
  const Sandbox sandbox = copy_of(original, room, limits);
  if (namespaces) {
    if (auto done = hide(hidden, room); !done) return tl::unexpected(done.error());
  }
  if (root) {
    if (auto done = become(user, room); !done) return tl::unexpected(done.error());
    ::prctl(PR_SET_PDEATHSIG, SIGKILL);  // which setuid has undone
  }
  if (auto done = drop_capabilities(); !done) return tl::unexpected(done.error());
  limit(RLIMIT_DATA, limits.memory);  // not RLIMIT_AS: Node.js and Go reserve much more than they use
  limit(RLIMIT_NPROC, limits.processes);
  limit(RLIMIT_FSIZE, limits.disk);
  limit(RLIMIT_CORE, 0);
  ::prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0);
  ::prctl(PR_SET_DUMPABLE, 0);  // what it starts cannot change what it finds
  if (auto done = deny_network(); !done) return tl::unexpected(done.error());
  replace_environment(room);
  std::error_code error;
  fs::current_path(sandbox.copy, error);
  if (error) return tl::unexpected(fmt::format("{}: {}", sandbox.copy.string(), error.message()));
  return sandbox;
}

}  // namespace harness::lab

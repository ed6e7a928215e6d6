#include "lab/program/sandbox.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <grp.h>
#include <linux/capability.h>
#include <sched.h>
#include <sys/mount.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/syscall.h>
#include <sys/time.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <csignal>
#include <cstdlib>
#include <fstream>

#include "harness/base/command.h"
#include "harness/base/confinement.h"
#include "harness/base/paths.h"
#include "harness/base/privileges.h"
#include "harness/base/subprocess.h"

#ifndef MOUNT_ATTR_RDONLY  // glibc has it since 2.36, and then clashes with this header
#include <linux/mount.h>
#endif

namespace harness::lab {

namespace fs = std::filesystem;

namespace {

// Returns a user id that is not in use. Each sandbox gets a different one, because the limit on processes is per user.
uid_t unused_user() {
  uint64_t inside = 0, outside = 0, users = UINT32_MAX;
  std::ifstream("/proc/self/uid_map") >> inside >> outside >> users;
  const auto own = static_cast<uid_t>(::getpid());
  return users == UINT32_MAX ? 2'000'000'000u + own : 61'000u + own % 4'000;  // a container may have only 65,536 ids
}

bool unshare_namespaces(bool root) {
  constexpr int kAll = CLONE_NEWPID | CLONE_NEWIPC | CLONE_NEWNET;
  if (root) return ::unshare(kAll) == 0;
  const uid_t user = ::getuid();
  const gid_t group = ::getgid();
  return ::unshare(kAll | CLONE_NEWUSER) == 0 && keep_own_ids(user, group);
}

// Makes all mounts read-only, and mounts a writable tmpfs of limited size on `room`.
Status arrange_files(const fs::path& room, const Limits& limits) {
  if (::unshare(CLONE_NEWNS) != 0) return errno_error("mounts of its own");
  if (::mount("none", "/", nullptr, MS_REC | MS_PRIVATE, nullptr) != 0) return errno_error("private mounts");
  mount_attr read_only{};
  read_only.attr_set = MOUNT_ATTR_RDONLY;
  if (::syscall(SYS_mount_setattr, AT_FDCWD, "/", AT_RECURSIVE, &read_only, sizeof read_only) != 0) {
    return errno_error("read-only mounts");
  }
  const std::string size = fmt::format("size={},mode=700", limits.disk);
  if (::mount("tmpfs", room.c_str(), "tmpfs", MS_NOSUID | MS_NODEV | MS_NOATIME, size.c_str()) != 0) {
    return errno_error("a folder of its own");
  }
  if (::mount("proc", "/proc", "proc", MS_NOSUID | MS_NODEV | MS_NOEXEC, nullptr) != 0) return errno_error("/proc");
  return {};
}

Status hide(const std::vector<fs::path>& folders, const fs::path& room) {
  for (const fs::path& folder : folders) {
    if (room.string().starts_with((folder / "").string())) continue;            // hiding `folder` would hide `room`
    if (std::error_code ignored; !fs::is_directory(folder, ignored)) continue;  // already hidden with a parent folder
    if (::mount("tmpfs", folder.c_str(), "tmpfs", MS_RDONLY, "size=4k") != 0) return errno_error(folder.string());
  }
  return {};
}

void limit(int resource, uint64_t most) {
  const rlimit both{most, most};
  ::setrlimit(static_cast<__rlimit_resource>(resource), &both);
}

// Waits for the sandboxed process, then exits with the same code or signal. If the time runs out first, this process
// dies by SIGALRM. The timer runs outside the sandbox, where no submission can stop it.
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

// Copies the submission into `room`. Symbolic links are not followed, because a link could point to a file that the
// submission must not see.
Sandbox copy_of(const fs::path& original, const fs::path& room, const Limits& limits) {
  Sandbox sandbox{room / "work", ""};
  std::error_code error;
  fs::create_directory(sandbox.copy, error);
  fs::copy(original, sandbox.copy, fs::copy_options::recursive | fs::copy_options::copy_symlinks, error);
  if (error) {
    sandbox.problem = fmt::format(
        "the submission cannot be copied ({}): it may contain only files, folders and links, up to {} MiB in total",
        error.message(), limits.disk >> 20);
  }
  return sandbox;
}

// Drops all capabilities. The process that creates a user namespace starts with all capabilities in it.
Status drop_capabilities() {
  __user_cap_header_struct header{_LINUX_CAPABILITY_VERSION_3, 0};
  __user_cap_data_struct none[_LINUX_CAPABILITY_U32S_3] = {};
  if (::syscall(SYS_capset, &header, none) != 0) return errno_error("capset");
  return {};
}

// The grader's environment may hold secrets, and must not influence what a submission does.
void replace_environment(const fs::path& room) {
  const char* found = std::getenv("PATH");
  const std::string path = found != nullptr ? found : "/usr/bin:/bin";
  ::clearenv();
  ::setenv("PATH", path.c_str(), 1);
  ::setenv("LANG", "C.UTF-8", 1);
  for (const char* variable : {"HOME", "TMPDIR"}) ::setenv(variable, room.c_str(), 1);
}

// The system's folders, and the installations of compilers and interpreters that PATH finds elsewhere, such as a
// Python in ~/.pyenv. A home folder is no installation, and neither is ~/.local: only their bin and lib count.
std::vector<fs::path> folders_of_programs() {
  std::vector<fs::path> folders = system_folders();
  const char* variable = std::getenv("HOME");
  std::error_code missing;
  const fs::path home = fs::canonical(variable == nullptr ? "/" : variable, missing);
  const auto add_installation_of = [&](const fs::path& folder) {
    const fs::path above = folder.parent_path();
    if (folder.filename() != "bin" && folder.filename() != "shims") return;
    if (is_within(home, above) || above == home / ".local") {
      folders.insert(folders.end(), {folder, above / "lib"});
    } else if (!std::ranges::contains(folders, above)) {
      folders.push_back(above);
    }
  };
  for (const char* name : {"python3", "node", "go", "c++", "g++", "clang++", "cc", "java", "ruby", "rustc"}) {
    const fs::path program = find_program(name);
    if (program.empty()) continue;
    add_installation_of(fs::canonical(program.parent_path(), missing));
    add_installation_of(fs::canonical(program, missing).parent_path());
  }
  // g++ may be a wrapper around a compiler elsewhere. That has its own files in PREFIX/lib/gcc/MACHINE/VERSION.
  if (const auto file = run_command({.argv = {"g++", "-print-libgcc-file-name"}, .search_path = true}))
    add_installation_of(fs::canonical(fs::path(*file).parent_path() / "../../../../bin", missing));
  return folders;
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

bool can_use_namespaces(const fs::path& any_folder) {
  auto probe = Subprocess::start_copy(
      [&any_folder] {
        if (!unshare_namespaces(::geteuid() == 0)) return 1;
        const pid_t inside = ::fork();
        if (inside == 0) return arrange_files(any_folder, Limits()) ? 0 : 1;
        int status = 1;
        return inside > 0 && ::waitpid(inside, &status, 0) == inside && status == 0 ? 0 : 1;
      },
      {});
  const Subprocess::End end = probe ? probe->wait() : Subprocess::End{.code = 1};
  return end.code == 0 && end.signal == 0;
}

std::expected<Sandbox, std::string> enter_sandbox(const fs::path& original, const fs::path& room,
                                                  const std::vector<fs::path>& hidden, const Limits& limits,
                                                  bool namespaces) {
  const bool root = ::geteuid() == 0;
  const std::vector<fs::path> readable = folders_of_programs();
  const uid_t user = root ? unused_user() : ::getuid();
  if (namespaces && !unshare_namespaces(root)) return errno_error("namespaces");
  const pid_t inside = ::fork();
  if (inside < 0) return errno_error("fork");
  if (inside > 0) stand_by(inside, limits.time);
  ::prctl(PR_SET_PDEATHSIG, SIGKILL);
  (void)write_proc("/proc/self/oom_score_adj", "1000");  // the OOM killer picks this process before the grader

  if (namespaces) {
    if (auto done = arrange_files(room, limits); !done) return std::unexpected(done.error());
  }
  Sandbox sandbox = copy_of(original, room, limits);
  if (namespaces) {
    if (auto done = hide(hidden, room); !done) return std::unexpected(done.error());
  }
  if (root) {
    if (auto done = become(user, room); !done) {
      return std::unexpected(
          fmt::format("as root, the lab runs solutions as another user, which is not permitted here ({}); run the lab "
                      "as an ordinary user{}",
                      done.error(), container_remedy("--user 1000")));
    }
    ::prctl(PR_SET_PDEATHSIG, SIGKILL);  // set again, because setuid() clears it
  }
  if (auto done = drop_capabilities(); !done) return std::unexpected(done.error());
  limit(RLIMIT_DATA, limits.memory);  // not RLIMIT_AS: Node.js and Go reserve much more than they use
  limit(RLIMIT_NPROC, limits.processes);
  limit(RLIMIT_FSIZE, limits.disk);
  limit(RLIMIT_CORE, 0);
  ::prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0);
  ::prctl(PR_SET_DUMPABLE, 0);  // submissions cannot trace this process and alter its results
  Confinement confinement{readable, hidden, sandbox.copy};
  confinement.hidden.push_back(room.parent_path());  // other submissions, and the grader's own files
  confine_programs(std::move(confinement));
  replace_environment(room);
  std::error_code error;
  fs::current_path(sandbox.copy, error);
  if (error) return std::unexpected(fmt::format("{}: {}", sandbox.copy.string(), error.message()));
  return sandbox;
}

}  // namespace harness::lab

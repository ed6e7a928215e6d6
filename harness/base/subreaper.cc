#include "harness/base/subreaper.h"

#include <fcntl.h>
#include <poll.h>
#include <sched.h>
#include <sys/prctl.h>
#include <sys/signalfd.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cerrno>
#include <chrono>
#include <climits>

#include "harness/base/process_tree.h"
#include "harness/base/write_rules.h"

namespace harness {
namespace {

constexpr std::chrono::milliseconds kMemoryInterval{100};
constexpr int kKillIntervalMs = 10;
constexpr int kNotStarted = 127;  // the exit code of shells for a program that could not be started

// ---- Code that runs in the started program's process

// Tells the subreaper through the pipe `failures` which step of the start failed, and exits.
[[noreturn]] void fail_to_start(int failures, SubreaperReport::Step step) {
  const SubreaperReport report{.error = errno, .step = step};
  (void)!write(failures, &report, sizeof report);
  _exit(kNotStarted);
}

// setns(2) moves the process to the root. It stays there if the namespace lacks its working directory.
bool enter_mounts(int mount_namespace) {
  char folder[PATH_MAX];
  const bool known = getcwd(folder, sizeof folder) != nullptr;
  if (setns(mount_namespace, CLONE_NEWNS) != 0) return false;
  if (known) (void)!chdir(folder);
  return true;
}

void take_place(const Subprocess::Options& options, pid_t subreaper, int failures) {
  const Enclosure& enclosure = options.enclosure;
  if ((options.network_namespace >= 0 && setns(options.network_namespace, CLONE_NEWNET) != 0) ||
      (enclosure.user_namespace >= 0 && setns(enclosure.user_namespace, CLONE_NEWUSER) != 0) ||
      (enclosure.mount_namespace >= 0 && !enter_mounts(enclosure.mount_namespace))) {
    fail_to_start(failures, SubreaperReport::Step::kNamespace);
  }
  prctl(PR_SET_PDEATHSIG, SIGKILL);  // only now, because a change of credentials may clear it
  if (getppid() != subreaper) _exit(kNotStarted);
  const int streams[] = {options.input, options.output, options.errors};
  for (int stream = STDIN_FILENO; stream <= STDERR_FILENO; ++stream) {
    if (streams[stream] < 0) continue;
    dup2(streams[stream], stream);
    fcntl(stream, F_SETFD, 0);  // dup2 does not clear close-on-exec if both numbers are the same
  }
  for (const int fd : options.inherited_fds) fcntl(fd, F_SETFD, 0);
}

[[noreturn, gnu::noinline]] void execute_program(const SubreaperOrders& orders, pid_t subreaper, int failures) {
  setpgid(0, 0);
  take_place(orders.options, subreaper, failures);
  reset_signals();
  if (orders.options.before_exec && !orders.options.before_exec())
    fail_to_start(failures, SubreaperReport::Step::kFork);
  if (const int rules = orders.options.enclosure.write_rules; rules >= 0 && !obey_landlock_rules(rules))
    fail_to_start(failures, SubreaperReport::Step::kFork);
  if (Subprocess::before_every_exec != nullptr && !Subprocess::before_every_exec())
    fail_to_start(failures, SubreaperReport::Step::kFork);
  for (const int fd : orders.options.inherited_fds) fcntl(fd, F_SETFD, 0);  // again: a sandbox closes all the others
  (orders.options.search_path ? execvpe : execve)(orders.argv[0], orders.argv, orders.environment);
  fail_to_start(failures, SubreaperReport::Step::kExec);
}

// Starts the program with vfork. This process is itself a fork of a possibly large process, and a second fork() would
// copy all those page tables again.
[[gnu::noinline]] pid_t spawn_program(const SubreaperOrders& orders, pid_t subreaper, int failures) {
  const pid_t program = vfork();
  if (program == 0) execute_program(orders, subreaper, failures);
  return program;
}

pid_t spawn_function(const SubreaperOrders& orders, pid_t subreaper, const int (&failures)[2]) {
  const pid_t program = fork();
  if (program != 0) return program;
  take_place(orders.options, subreaper, failures[1]);
  for (const int fd : {failures[0], failures[1], orders.socket}) close(fd);
  sigprocmask(SIG_SETMASK, &orders.signal_mask, nullptr);
  _exit((*orders.function)());
}

// ---- Code that runs in the subreaper

class Subreaper {
 public:
  explicit Subreaper(const SubreaperOrders& orders) : orders_(orders) {}

  [[noreturn]] void run() {
    prctl(PR_SET_CHILD_SUBREAPER, 1);
    // Ask for a signal when the parent process dies. The signal only prompts a check of the parent, because the kernel
    // also sends it when just the thread that forked this process ends.
    prctl(PR_SET_PDEATHSIG, SIGCHLD);
    signal(SIGCHLD, SIG_DFL);
    // If this supervising process is to run a function instead of a program, stay in the parent's process group for
    // now. The function's process inherits that group, so ctrl-C and ctrl-Z reach it.
    if (orders_.function == nullptr) setpgid(0, 0);
    start_program();
    setpgid(0, 0);
    prctl(PR_SET_NAME, "subreaper");
    close_other_descriptors();
    send_report();
    watch();
    _exit(kill_tree() ? 0 : 1);
  }

 private:
  using Clock = std::chrono::steady_clock;

  // The program inherits the pipe as its output and errors.
  bool open_log_pipe() {
    if (orders_.options.log < 0) return true;
    int ends[2];
    if (pipe2(ends, O_CLOEXEC) != 0) return false;
    log_pipe_ = ends[0];
    return fcntl(log_pipe_, F_SETFL, O_NONBLOCK) == 0 && dup2(ends[1], STDOUT_FILENO) >= 0 &&
           dup2(ends[1], STDERR_FILENO) >= 0;
  }

  void copy_to_log() {
    if (log_pipe_ < 0) return;
    static char bytes[1 << 20];  // all that a pipe can hold
    const ssize_t got = read(log_pipe_, bytes, sizeof bytes);
    if (got > 0) (void)!write(kLog, bytes, static_cast<size_t>(got));
    if (got == 0) log_pipe_ = -1;
  }

  void start_program() {
    int failures[2];
    const pid_t program = !open_log_pipe() || pipe2(failures, O_CLOEXEC) != 0 ? -1
                          : orders_.function != nullptr ? spawn_function(orders_, getpid(), failures)
                                                        : spawn_program(orders_, getpid(), failures[1]);
    if (program < 0) {
      report_ = {.error = errno, .status = W_EXITCODE(kNotStarted, 0)};
      send_report();
      send_report();
      _exit(0);
    }
    close(failures[1]);
    // Reads a failure report; a successful start just closes the pipe.
    (void)!read(failures[0], &report_, sizeof report_);
    report_.program = program;
  }

  // Closes the descriptors that this process inherited, because they would keep its parent's pipes and sockets open.
  void close_other_descriptors() {
    dup2(orders_.socket, kSocket);
    if (log_pipe_ >= 0) {
      dup2(orders_.options.log, kLog);
      log_pipe_ = dup2(log_pipe_, kLogPipe);
    }
    closefrom((log_pipe_ >= 0 ? kLogPipe : kSocket) + 1);
    sigset_t child;
    sigemptyset(&child);
    sigaddset(&child, SIGCHLD);
    signals_ = signalfd(-1, &child, SFD_NONBLOCK);
    socket_ = kSocket;
  }

  void send_report() const { send(socket_, &report_, sizeof report_, MSG_NOSIGNAL); }

  // Watches the program's process tree. Returns when the tree is empty, or has to be killed.
  void watch() {
    const uint64_t limit = orders_.options.limits ? orders_.options.limits->max_memory_mb() << 20 : 0;
    report_.limit_bytes = limit;
    Clock::time_point next_look = Clock::now() + kMemoryInterval;
    while (reap() && getppid() == orders_.owner) {
      pollfd events[] = {{socket_, POLLIN, 0}, {signals_, POLLIN, 0}, {log_pipe_, POLLIN, 0}};
      poll(events, 3, limit > 0 ? static_cast<int>(kMemoryInterval.count()) : -1);
      if (events[0].revents != 0) return;
      if (limit == 0 || Clock::now() < next_look) continue;
      report_.used_bytes = memory_above(list_descendants(getpid(), room_), limit);
      if (report_.used_bytes > 0) return report_for_orphans();
      next_look = Clock::now() + kMemoryInterval;
    }
  }

  // If the program has already ended, tells the parent process that the program's leftover descendants are being
  // killed. The parent needs to know, because the program may have handed its work to those descendants.
  void report_for_orphans() {
    if (!program_ended_) return;
    report_.status = W_EXITCODE(0, SIGKILL);
    report_.killed = 1;
    send_report();
  }

  // Collects the children that have ended. Returns false if no child, and therefore no descendant, is left.
  bool reap() {
    signalfd_siginfo drained;
    while (read(signals_, &drained, sizeof drained) > 0) {
    }
    int status = 0;
    pid_t child = 0;
    while ((child = waitpid(-1, &status, WNOHANG | __WALL)) > 0) {
      if (program_ended_ || child != report_.program) continue;
      program_ended_ = true;
      report_.status = status;
      copy_to_log();  // whoever hears of the end looks for the last words
      send_report();
    }
    copy_to_log();
    return child == 0;
  }

  // Kills the process tree in rounds, because a process may fork between being listed and being signalled. All
  // processes are stopped first, so that none of them reacts to the death of another.
  bool kill_tree() {
    const Clock::time_point deadline = Clock::now() + Subprocess::kSignalLimit;
    while (reap()) {
      if (Clock::now() > deadline) return false;
      report_.killed = 1;
      const auto processes = list_descendants(getpid(), room_);
      for (const pid_t process : processes) kill(process, SIGSTOP);
      if (!program_ended_) kill(-report_.program, SIGKILL);  // killing the process group works even without /proc
      if (!program_ended_) kill(report_.program, SIGKILL);
      for (const pid_t process : processes) kill(process, SIGKILL);
      pollfd ended{signals_, POLLIN, 0};
      poll(&ended, 1, kKillIntervalMs);
    }
    return true;
  }

  static constexpr int kSocket = 0, kLog = 1, kLogPipe = 2;
  static inline pid_t room_[kMostDescendants];

  const SubreaperOrders& orders_;
  int socket_ = orders_.socket;
  int signals_ = -1;
  int log_pipe_ = -1;
  SubreaperReport report_;
  bool program_ended_ = false;
};

}  // namespace

void run_subreaper(const SubreaperOrders& orders) noexcept { Subreaper(orders).run(); }

}  // namespace harness

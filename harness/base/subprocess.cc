#include "harness/base/subprocess.h"

#include <fmt/format.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstdio>
#include <cstring>
#include <memory>
#include <set>
#include <thread>

#include "checkers/findings/stored.h"
#include "harness/base/process_tree.h"
#include "harness/base/subreaper.h"

namespace harness {
namespace {

// How long pause() waits for a process that is blocked in the kernel and has a child. Such a process is probably stuck
// in vfork() because its child is stopped, so after this time it counts as paused.
constexpr std::chrono::milliseconds kBlockedParentTimeout{100};

std::vector<char*> pointers_to(const std::vector<std::string>& words) {
  std::vector<char*> pointers;
  for (const std::string& word : words) pointers.push_back(const_cast<char*>(word.c_str()));
  return pointers;
}

std::vector<char*> environment_with(const std::vector<std::string>& added) {
  std::vector<char*> all = pointers_to(added);
  std::erase_if(all, [](const char* variable) { return std::strchr(variable, '=') == nullptr; });
  for (char** variable = environ; variable != nullptr && *variable != nullptr; ++variable) {
    const std::string_view name(*variable, std::strcspn(*variable, "=") + 1);
    const auto replaces = [name](const std::string& other) {
      return other.starts_with(name) || other == name.substr(0, name.size() - 1);
    };
    if (std::none_of(added.begin(), added.end(), replaces)) all.push_back(*variable);
  }
  return all;
}

Subprocess::StartError start_error(const SubreaperReport& report, const std::string& name) {
  const char* step = report.step == SubreaperReport::Step::kExec        ? "executing"
                     : report.step == SubreaperReport::Step::kNamespace ? "entering the namespaces for"
                                                                        : "creating a process for";
  return {report.error, fmt::format("{} {}: {}", step, name, std::strerror(report.error))};
}

Subprocess::End end_in(const SubreaperReport& report) {
  const int signal = WIFSIGNALED(report.status) ? WTERMSIG(report.status) : 0;
  const bool killed = report.killed != 0 && signal == SIGKILL;
  constexpr uint64_t kMebibyte = 1 << 20;
  return {.code = WIFEXITED(report.status) ? WEXITSTATUS(report.status) : 0,
          .signal = signal,
          .killed = killed,
          .used_mb = killed ? (report.used_bytes + kMebibyte - 1) / kMebibyte : 0,
          .limit_mb = report.limit_bytes / kMebibyte};
}

}  // namespace

std::string Subprocess::End::exceeded_limit() const {
  if (used_mb == 0) return "";
  return fmt::format("{}its processes used {} MB of memory, and the limit is {} MB (memory_mb)", checkers::kPassedLimit,
                     used_mb, limit_mb);
}

std::expected<Subprocess, std::string> Subprocess::start(const std::vector<std::string>& argv, const Options& options) {
  if (argv.empty()) return std::unexpected("no command to start");
  std::vector<std::string> added = options.environment;
  if (const std::string& folder = options.enclosure.temporary_folder; !folder.empty())
    added.insert(added.begin(), "TMPDIR=" + folder);
  std::vector<char*> words = pointers_to(argv), environment = environment_with(added);
  words.push_back(nullptr);
  environment.push_back(nullptr);
  return start_subreaper(argv.front(), {.options = options, .argv = words.data(), .environment = environment.data()});
}

std::expected<Subprocess, std::string> Subprocess::start_copy(const std::function<int()>& function,
                                                              const Options& options) {
  std::fflush(nullptr);  // otherwise the forked copy would write the buffered output again
  return start_subreaper("a copy of the harness", {.options = options, .function = &function});
}

std::expected<Subprocess, std::string> Subprocess::start_subreaper(std::string name, SubreaperOrders orders) {
  int ends[2];
  if (socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, ends) != 0) return errno_error("socketpair for " + name);
  Fd ours(ends[0]);
  const Fd theirs(ends[1]);
  orders.owner = getpid();
  orders.socket = theirs.get();
  sigset_t all;
  sigfillset(&all);
  pthread_sigmask(SIG_SETMASK, &all, &orders.signal_mask);
  const pid_t subreaper = fork();
  if (subreaper == 0) {
    ours.close();
    run_subreaper(orders);
  }
  const int error = errno;
  pthread_sigmask(SIG_SETMASK, &orders.signal_mask, nullptr);
  if (subreaper < 0) return std::unexpected(start_error({.error = error}, name).text);
  return Subprocess(std::move(name), subreaper, std::move(ours));
}

Subprocess::Subprocess(std::string name, pid_t subreaper, Fd socket)
    : name_(std::move(name)), subreaper_(subreaper), socket_(std::move(socket)) {}

Subprocess::Subprocess(Subprocess&& other) noexcept
    : name_(std::move(other.name_)),
      subreaper_(std::exchange(other.subreaper_, -1)),
      socket_(std::move(other.socket_)),
      started_(std::move(other.started_)),
      end_(std::exchange(other.end_, End{})) {}

// Receives one report from the subreaper. Returns false if no report has arrived yet.
bool Subprocess::receive_report(int flags) {
  SubreaperReport report;
  const ssize_t got = recv(socket_.get(), &report, sizeof report, flags);
  if (got < 0 && (errno == EAGAIN || errno == EINTR)) return false;
  // A missing report means that the subreaper was killed. The program dies with it, so report
  // the program as ended by SIGKILL.
  if (got != sizeof report) report = {.error = ESRCH, .status = W_EXITCODE(0, SIGKILL)};
  if (started_) {
    end_ = end_in(report);
  } else if (report.error != 0) {
    started_.emplace(std::unexpected(start_error(report, name_)));
  } else {
    started_.emplace(report.program);
  }
  return true;
}

std::expected<pid_t, Subprocess::StartError> Subprocess::started() {
  while (!started_) receive_report(0);
  return *started_;
}

bool Subprocess::has_ended() {
  while (!end_ && receive_report(MSG_DONTWAIT)) {
  }
  return end_.has_value();
}

Subprocess::End Subprocess::wait() {
  while (!end_) receive_report(0);
  return kill();
}

Subprocess::End Subprocess::kill() {
  if (subreaper_ < 0) return *end_;
  shutdown(socket_.get(), SHUT_WR);  // close() would not signal EOF if a forked child also holds the socket
  while (!end_) receive_report(0);
  int status = 0;
  while (waitpid(subreaper_, &status, 0) < 0 && errno == EINTR) {
  }
  if (SubreaperReport last; recv(socket_.get(), &last, sizeof last, MSG_DONTWAIT) == sizeof last) end_ = end_in(last);
  end_->survivors = WIFEXITED(status) && WEXITSTATUS(status) != 0;
  subreaper_ = -1;
  socket_.close();
  return *end_;
}

std::vector<pid_t> Subprocess::processes() const {
  if (subreaper_ < 0) return {};
  const std::unique_ptr<pid_t[]> room(new pid_t[kMostDescendants]);
  const auto found = list_descendants(subreaper_, {room.get(), kMostDescendants});
  return {found.begin(), found.end()};
}

size_t Subprocess::signal(int number) {
  (void)started();
  std::vector<pid_t> alive = processes();
  std::erase_if(alive, [](pid_t process) { return state_of_process(process) == ProcessState::kEnded; });
  if (number == SIGKILL) {  // stop all processes first, or one could react to the death of another
    for (const pid_t process : alive) ::kill(process, SIGSTOP);
  }
  for (const pid_t process : alive) ::kill(process, number);
  return alive.size();
}

// Stops the processes repeatedly, until two consecutive listings show the same processes, all stopped. One listing is
// not enough: a process can fork until it has stopped, and a listing may miss running processes.
std::expected<size_t, std::string> Subprocess::pause() {
  (void)started();
  const auto began = std::chrono::steady_clock::now();
  std::set<pid_t> signalled;
  std::optional<std::vector<pid_t>> stopped_before;
  while (true) {
    const auto waited = std::chrono::steady_clock::now() - began;
    std::vector<pid_t> all = processes();
    pid_t running = 0;
    for (const pid_t process : all) {
      const ProcessState state = stop_threads(process);
      if (state == ProcessState::kEnded || state == ProcessState::kStopped) continue;
      signalled.insert(process);
      if (state == ProcessState::kRunning || waited < kBlockedParentTimeout) running = process;
    }
    // The list can be empty just because /proc does not show the processes. So trust an empty list only if the program
    // is known to have ended.
    const bool still = running == 0 && (!all.empty() || has_ended());
    if (still && all == stopped_before) {
      return static_cast<size_t>(std::count_if(all.begin(), all.end(), [&](pid_t p) { return signalled.contains(p); }));
    }
    if (!still && waited > kSignalLimit) {
      return std::unexpected(
          all.empty() ? fmt::format("/proc/{0}/task/{0}/children does not list the processes of {1}", subreaper_, name_)
                      : fmt::format("process {} still runs {} s after SIGSTOP", running, kSignalLimit.count()));
    }
    stopped_before = still ? std::optional(std::move(all)) : std::nullopt;
    // No event says when the processes have stopped, so sleep briefly and look again.
    if (!still) std::this_thread::sleep_for(std::chrono::microseconds(100) + waited / 8);
  }
}

// Resumes children before their parents. A parent that finds its child stopped may react to that, as shells and sudo
// do.
void Subprocess::resume() {
  const std::vector<pid_t> all = processes();
  for (auto process = all.rbegin(); process != all.rend(); ++process) ::kill(*process, SIGCONT);
}

}  // namespace harness

#include "harness/hosts/agent/processes.h"

#include <fmt/format.h>
#include <signal.h>

#include <fstream>
#include <utility>

namespace harness {

NamedProcesses::~NamedProcesses() {
  for (auto& [name, process] : running_) process.subprocess.signal(SIGKILL);  // signal all before waiting for any
}

Status NamedProcesses::start(const std::string& name, const std::vector<std::string>& argv, const std::string& log,
                             Subprocess::Options options) {
  const auto failed = [&name](const std::string& why) { return std::unexpected(name + ": " + why); };
  const Fd output = open_to_append(log.c_str());
  if (!output) return failed(errno_text(log));
  const Fd nothing = open_to_read("/dev/null");
  options.input = nothing.get();
  options.log = output.get();
  auto subprocess = Subprocess::start(argv, options);
  if (!subprocess) return failed(subprocess.error());
  const auto started = subprocess->started();
  if (!started) return failed(started.error().text);
  running_.emplace(name, Process{std::move(*subprocess), *started, log});
  return {};
}

std::expected<uint64_t, std::string> NamedProcesses::signal(const std::string& name, Machine::Signal signal) {
  const auto found = running_.find(name);
  if (found == running_.end()) return 0;
  Process& process = found->second;
  uint64_t reached = 0;
  switch (signal) {
    case Machine::Signal::kPause:
      return process.subprocess.pause().transform_error([&name](const std::string& why) { return name + ": " + why; });
    case Machine::Signal::kKill:
      process.told_to_die = true;
      return process.subprocess.signal(SIGKILL);
    case Machine::Signal::kTerminate:
      process.told_to_stop = true;
      reached = process.subprocess.signal(SIGTERM);
      break;
    case Machine::Signal::kResume:
      reached = process.subprocess.processes().size();
      break;
  }
  process.subprocess.resume();  // a paused process cannot handle SIGTERM until it is resumed
  return reached;
}

Status NamedProcesses::finish(const std::string& name, std::chrono::milliseconds grace) {
  const auto deadline = std::chrono::steady_clock::now() + grace;
  while (running_.contains(name)) {
    const auto left = std::chrono::ceil<std::chrono::milliseconds>(deadline - std::chrono::steady_clock::now());
    if (left.count() <= 0) {
      running_.at(name).told_to_die = true;
      return remove(name);
    }
    std::vector<pollfd> events = changes();
    poll(events.data(), events.size(), static_cast<int>(left.count()));
    collect();
  }
  return {};
}

pid_t NamedProcesses::pid(const std::string& name) const {
  const auto found = running_.find(name);
  if (found == running_.end()) return 0;
  const Process& process = found->second;
  return process.told_to_stop ? process.subprocess.subreaper() : process.pid;  // the subreaper is the last to end
}

std::vector<pid_t> NamedProcesses::tree(const std::string& name) const {
  const auto found = running_.find(name);
  return found == running_.end() ? std::vector<pid_t>() : found->second.subprocess.processes();
}

bool NamedProcesses::Process::has_ended() {
  if (!subprocess.has_ended()) return false;
  // The descriptor becomes readable again when no descendant is left, or when they are killed for using too much
  // memory.
  pollfd change{.fd = subprocess.fd(), .events = POLLIN, .revents = 0};
  return !told_to_stop || poll(&change, 1, 0) > 0;
}

std::vector<pollfd> NamedProcesses::changes() const {
  std::vector<pollfd> events;
  for (const auto& [name, process] : running_) {
    events.push_back({.fd = process.subprocess.fd(), .events = POLLIN, .revents = 0});
  }
  return events;
}

void NamedProcesses::collect() {
  std::vector<std::string> ended;
  for (auto& [name, process] : running_) {
    if (process.has_ended()) ended.push_back(name);
  }
  for (const std::string& name : ended) (void)remove(name);
}

// Kills the process and any remaining descendants, and reports its exit status.
Status NamedProcesses::remove(const std::string& name) {
  const auto entry = running_.extract(name);
  Process& process = entry.mapped();
  Subprocess::End end = process.subprocess.kill();
  const std::string why = end.exceeded_limit();
  if (!why.empty()) std::ofstream(process.log, std::ios::app) << why << '\n';
  // Shells and the JVM use this exit code to report that they were ended by SIGTERM.
  if (end.code == 128 + SIGTERM) end.signal = std::exchange(end.code, 0) - 128;
  // Decides whether the harness caused this exit. Having sent a signal is not enough, because the program may have
  // crashed just before the signal arrived. But after our SIGTERM, an exit with any exit code counts as caused by us.
  const bool killed = process.told_to_die && end.signal == SIGKILL && end.used_mb == 0;
  const bool stopped = process.told_to_stop && (end.signal == 0 || end.signal == SIGTERM);
  on_end_({.host = name, .code = end.code, .signal = end.signal, .expected = killed || stopped, .why = why});
  if (!end.survivors) return {};
  return std::unexpected(
      fmt::format("{}: a process still exists {} s after SIGKILL", name, Subprocess::kSignalLimit.count()));
}

}  // namespace harness

#include "harness/run/phases/node_exits.h"

#include <fmt/format.h>

#include <csignal>
#include <utility>

#include "checkers/history.h"

namespace harness {

void NodeExits::record(const ProcessEnd& end, LastWords words) {
  checkers::NodeExit exit;
  exit.node = end.host;
  exit.code = end.code;
  exit.signal = end.signal;
  // Once the harness has sent SIGTERM, any exit code is expected. A sanitizer report or a failed assertion still counts
  // as a crash.
  const bool shut_down = end.signal == 0 || end.signal == SIGTERM || end.signal == SIGINT || end.signal == SIGKILL;
  exit.expected = end.expected || stopping_ || (shut_down && run_.faults.may_exit(end.host));
  exit.report = std::move(words.report);
  exit.message = std::move(words.message);
  exit.error = std::move(words.error);
  exit.runtime_error = words.runtime_error;
  if (!end.why.empty()) exit.report = end.why;
  if (stopping_ && exit.report.empty()) return;  // an ordinary shutdown
  if (!exit.expected && is_supervised(end)) {
    restart_soon(end.host);
    if (!startup_.done()) return;
    exit.expected = true;
  }
  if (!exit.expected) crashed(end, exit.report);
  if (startup_.done() || !run_.killed_at_start) return run_.recorder.add(std::move(exit));
  if (!exit.expected && !crash_at_start_) crash_at_start_ = std::move(exit);
}

bool NodeExits::take_crash_at_start() {
  if (!crash_at_start_) return false;
  startup_.give_up();
  run_.stopped_early = true;
  return true;
}

void NodeExits::record_crash_at_start() {
  if (!crash_at_start_) return;
  run_.faults.catch_up({});
  run_.recorder.add(*crash_at_start_);
}

void NodeExits::crashed(const ProcessEnd& end, const std::string& report) {
  const std::string how =
      end.signal != 0 ? fmt::format("signal {}", end.signal) : fmt::format("exit code {}", end.code);
  if (!startup_.done()) {
    constexpr char kAdviceForRoles[] =
        "\nIf it needs another role first, give that one `ready` and name it in `after`. If it is meant to end, "
        "set job = true, and if a supervisor would start it again, restart = true";
    return startup_.fail(fmt::format("node {} exited during startup, {}{}{}{}", end.host, how,
                                     report.empty() ? "" : ":\n", report,
                                     run_.settings.cluster.roles.empty() ? "" : kAdviceForRoles));
  }
  run_.display.note(end.why.empty() ? fmt::format("node {} exited unexpectedly: {}", end.host, how)
                                    : fmt::format("{}: {}", end.host, end.why));
  run_.faults.ended_by_itself(end.host);
  if (settles_anew(end.host, run_.plan.late_restarts)) run_.faults.undo_all();  // before the heal, that will restart it
}

// After the heal, the first few restarts of a node begin the time to settle again. Returns true if this one does.
bool NodeExits::settles_anew(const std::string& node, int max_times) {
  if (run_.healed == SteadyClock::time_point() || ++late_crashes_[node] > max_times) return false;
  ++late_restarts_;
  run_.healed = run_.loop.now();
  return true;
}

// A node that the harness has ended for exceeding a limit is not.
bool NodeExits::is_supervised(const ProcessEnd& end) const {
  const nemesis::Role* role = nemesis::role_of(run_.settings.cluster.roles, end.host);
  return role != nullptr && role->is_supervised && end.why.empty();
}

void NodeExits::restart_soon(const std::string& node) {
  constexpr Millis kPause{1'000};
  constexpr int kMaxLateRestarts = 3;
  const auto restart = [this, node] {
    if (stopping_ || run_.faults.killed_since(node, exit_times_.at(node))) return;  // that fault ends with a restart
    const nemesis::FaultEvent line = nemesis::event_of({}, nemesis::FaultEvent::Action::kRestart, {node});
    if (startup_.done()) return run_.faults.apply(line, checkers::Map{{"supervised", true}});
    run_.environment.worker.run([line](Hosts& hosts) { (void)hosts.apply(line); }, [] {});
  };
  if (startup_.done()) run_.faults.ended_by_itself(node);
  settles_anew(node, kMaxLateRestarts);
  exit_times_[node] = run_.loop.now();
  supervisors_.try_emplace(node, run_.loop, restart).first->second.arm(kPause);
}

}  // namespace harness

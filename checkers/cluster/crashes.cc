// The checker `crashes`. It finds nodes that exited by themselves, or whose logs have a sanitizer or assertion report.
#include <fmt/format.h>

#include <algorithm>

#include "checkers/cluster/checks.h"
#include "checkers/cluster/disk_exits.h"
#include "checkers/cluster/signatures.h"
#include "checkers/common/members.h"
#include "checkers/explain.h"
#include "checkers/findings/stored.h"
#include "checkers/input.h"
#include "checkers/replicas/checks.h"

namespace checkers {
namespace {

// The built-in node exits with this code when its disk fails or is full, or when memory runs out. Such an exit counts
// as a kill, not as a crash.
constexpr int kDiskFailed = 75;

bool passed_budget(const NodeExit& exit) { return cause_of_exit(exit).kind == ExitCause::kRunBudget; }
bool breaks_rule(const NodeExit& exit) {
  return passed_budget(exit) || cause_of_exit(exit).kind == ExitCause::kBrokenRule;
}

Anomaly anomaly_of(const NodeExit& exit) {
  if (passed_budget(exit)) return Anomaly::kOverBudget;
  if (cause_of_exit(exit).kind == ExitCause::kEndlessLoop) return Anomaly::kEndlessLoop;
  return exit.report.empty() ? Anomaly::kCrash : Anomaly::kErrorReport;
}

std::string signature_of(const NodeExit& exit) {
  if (cause_of_exit(exit).kind != ExitCause::kProcess) return "";
  std::vector<std::string> parts = {exit.expected      ? ""
                                    : exit.signal != 0 ? fmt::format("signal {}", exit.signal)
                                                       : fmt::format("exit code {}", exit.code),
                                    stable_words(exit.error.empty() ? exit.message : exit.error)};
  std::erase(parts, "");
  return join(parts, ": ");
}

Text explained(const NodeExit& exit) {
  const std::string what = cause_of_exit(exit).detail;
  if (passed_budget(exit)) return Text("The simulation was stopped for exceeding its budget of {}.", what);
  if (breaks_rule(exit)) return Text("An internal assertion failed: {}.", what);
  if (anomaly_of(exit) == Anomaly::kEndlessLoop)
    return Text("Node {} hung after a restart: at {} it {}.", exit.node, seconds(exit.time), what);
  const Text how =
      exit.signal != 0 ? Text("was killed by signal {}", exit.signal) : Text("exited with code {}", exit.code);
  if (exit.expected && !exit.report.empty())
    return Text("Node {} did not crash (the harness stopped it at {}), but its log says: \"{}\"", exit.node,
                seconds(exit.time), exit.report);
  return Text("Node {} {} at {}, {}.{}{}", exit.node, how, seconds(exit.time),
              exit.expected ? "when the harness stopped it" : "although the harness had not killed it",
              exit.error.empty() ? "" : Text("\nIts error: {}", exit.error),
              !exit.report.empty()   ? Text("\nIts log says: {}", what)
              : exit.message.empty() ? ""
                                     : Text("\nIt ended with: {}", exit.message));
}

}  // namespace

bool is_witness_of(const Witness& witness, const NodeExit& exit) {
  return witness.kind() == anomaly_of(exit) && witness.signature == signature_of(exit);
}

Result check_crashes(const CheckerInput& input) {
  const History& history = input.history;
  Result result = result_of("crashes", input.promises.crashes.text);
  std::vector<Witness> witnesses;
  int64_t killed = 0, failed_disks = 0;
  const NodeExit* over_limit = nullptr;  // the first node that the harness ended for exceeding a limit
  for (const NodeExit& exit : history.exits) {
    if (cause_of_exit(exit).kind == ExitCause::kNodeLimit) {
      if (over_limit == nullptr) over_limit = &exit;
      continue;
    }
    const bool excused = !breaks_rule(exit) && is_explained_by_disk(exit, input);
    const bool disk = excused || (!history.test.guarantees && exit.signal == 0 && exit.code == kDiskFailed);
    killed += exit.expected && !breaks_rule(exit);
    failed_disks += (!exit.expected && disk) || (excused && !exit.report.empty());
    const bool crashed = !exit.expected && !disk;
    if (excused || (!crashed && exit.report.empty())) continue;
    witnesses.push_back(prove(anomaly_of(exit), {},
                              explained(exit) + (breaks_rule(exit) ? differing_epochs(input) : ""),
                              {.replicas = {exit.node}}));
    witnesses.back().signature = signature_of(exit);
  }
  const auto nodes = static_cast<int64_t>(members_ever(history).size());
  result.evidence = {{"nodes watched", nodes}, {"kills by the harness", killed}};
  if (failed_disks > 0) result.evidence.push_back({"exits for a failing disk", failed_disks});
  result.conclude({"nodes", nodes});
  result.leave_out(Gap::kDiskExits, failed_disks);
  add_by_signature(std::move(witnesses), result);
  result.summary = result.violations > 0 ? fmt::format("a node exited unexpectedly or reported an error ({})",
                                                       count(result.violations, "time"))
                   : nodes > 1           ? fmt::format("none of {} nodes crashed", nodes)
                   : nodes == 1          ? "the node did not crash"
                                         : "no node was monitored for crashes";
  if (const int64_t broken = std::ranges::count_if(history.exits, breaks_rule);
      broken > 0 && broken == result.violations)
    result.summary = count(broken, "assertion") + " about the nodes' internal state failed";
  // The harness killed a node for exceeding a resource limit. The limit may be too low even for a correct store, so the
  // verdict is unknown, not invalid.
  if (over_limit != nullptr) {
    result.doubt(Unknown::kBudget,
                 "raise the limit that the node exceeded, such as --memory-mb or memory_mb in the target file");
    result.summary += fmt::format("; the harness killed {} at {}: {}", over_limit->node, seconds(over_limit->time),
                                  cause_of_exit(*over_limit).detail);
  }
  if (std::any_of(history.exits.begin(), history.exits.end(), passed_budget)) {
    result.summary = "livelock: the nodes stayed busy until the simulator's limit of events or memory stopped the run";
  }
  return result;
}

}  // namespace checkers

#include "checkers/cluster/disk_exits.h"

#include <algorithm>
#include <chrono>

#include <csignal>
#include "checkers/common/effects.h"

namespace checkers {
namespace {

// The longest time from a failed disk write until the node's process has ended and the harness has noticed that.
constexpr Nanos kTimeToEnd = std::chrono::seconds(5);

// SIGBUS is not among these, because Linux reports the disk errors of a mapped file by it.
bool is_bug_on_any_disk(const NodeExit& exit) {
  const int signal = exit.signal != 0 ? exit.signal : exit.code - 128;  // a shell passes it on as an exit code
  return !exit.report.empty() || exit.runtime_error || signal == SIGSEGV || signal == SIGILL || signal == SIGFPE;
}

// Whether the process that exits was started after this time.
bool began_after(Nanos time, const NodeExit& exit, const History& history) {
  for (const NodeExit& earlier : history.exits) {
    if (&earlier == &exit) break;
    if (earlier.node == exit.node && earlier.time >= time) return true;
  }
  return false;
}

bool names_node(const Event& fault, const std::string& node) {
  const List& nodes = fault.value["nodes"].list();
  return std::any_of(nodes.begin(), nodes.end(), [&node](const Value& name) { return name.string() == node; });
}

}  // namespace

bool is_explained_by_disk(const NodeExit& exit, const CheckerInput& input) {
  // A node and its storage server (named NODE-storage) share one disk.
  const std::string node = exit.node.substr(0, exit.node.rfind("-storage"));
  if (input.promises.guarantees.may_lose_all_at_power_cut()) {
    for (const auto& [time, victim] : power_cuts_in(input.operations.faults())) {
      if (victim == node && time < exit.time && !exit.expected) return true;
    }
  }
  bool failing = false, damaged = false;
  // The number of disk faults that were requested but not yet confirmed. Confirmation can be slow on a busy machine.
  int commanded = 0;
  for (const Event* fault : input.operations.faults()) {
    if (fault->time > exit.time) break;
    if (!names_node(*fault, node)) continue;
    if (damaged && fault->f == "restart") return true;
    damaged = damaged || fault->f == "flip-bit" || fault->f == "truncate-file";
    const bool done = fault->fields["done"].boolean();
    if (fault->f == "fail-disk" || fault->f == "fill-disk") {
      failing = true;
      commanded += done ? -1 : 1;
    }
    if (fault->f == "good-disk" && done && commanded <= 0 &&
        (fault->time + kTimeToEnd < exit.time || began_after(fault->time, exit, input.history)))
      failing = false;
  }
  return failing && !is_bug_on_any_disk(exit);
}

}  // namespace checkers

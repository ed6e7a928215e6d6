// The checker `routing`: all nodes must have the same routing table for an epoch. With two different tables, a read
// quorum and a write quorum need not overlap.
#include <fmt/format.h>

#include <map>
#include <set>

#include "checkers/common/effects.h"
#include "checkers/common/looks.h"
#include "checkers/explain.h"
#include "checkers/trial.h"

namespace checkers {
namespace {

// A routing table as one node reported it (docs/files.md).
struct Told {
  const Event* event = nullptr;
  std::string node;
  int64_t epoch = 0;
  std::string digest;
};

std::vector<Told> tables_told(const Trial& trial) {
  std::vector<Told> told;
  for (const Event* event : trial.operations.faults()) {
    if (event->f != kTableRecord) continue;
    const Value& value = event->value;
    told.push_back({event, value["node"].string(), value["epoch"].integer(), value["digest"].string()});
  }
  return told;
}

std::string describe_table(const Told& told) {
  return fmt::format("{}'s table of epoch {} at {} (event {}), digest {}", told.node, told.epoch,
                     seconds(told.event->time), told.event->index, told.digest);
}

Witness witness_of(std::string anomaly, const Told& a, const Told& b, std::string_view yet) {
  Witness witness;
  witness.anomaly = std::move(anomaly);
  witness.events = {a.event->index, b.event->index};
  witness.replicas = {a.node};
  if (b.node != a.node) witness.replicas.push_back(b.node);
  witness.explanation = fmt::format("Let A = {}, B = {}. {}", describe_table(a), describe_table(b), yet);
  return witness;
}

// The nodes that lost their disks, and so may have forgotten their tables.
std::set<std::string> without_disks(const Trial& trial) {
  std::set<std::string> nodes;
  for (const Event* event : trial.operations.faults()) {
    const Effect effect = effect_of(*event);
    if (effect != Effect::kDiskLost && effect != Effect::kStorageLost && effect != Effect::kRemoved) continue;
    for (const Value& node : event->value["nodes"].list()) nodes.insert(node.string());
  }
  return nodes;
}

}  // namespace

bool tells_of_tables(const Trial& trial) {
  const auto& records = trial.operations.faults();
  return std::any_of(records.begin(), records.end(), [](const Event* event) { return event->f == kTableRecord; });
}

Result check_routing(const Trial& trial) {
  Result result = result_of("routing",
                            "nodes that know the same epoch hold the same routing table, and epochs only grow on a "
                            "node that keeps its disk");
  const std::set<std::string> forgetful = without_disks(trial);
  std::map<int64_t, Told> first;  // the first report of each epoch
  std::map<int64_t, int64_t> by_epoch;  // the number of reports of each epoch
  std::map<std::string, Told> last;  // the last report of each node
  Findings findings;
  for (const Told& told : tables_told(trial)) {
    const auto [known, is_new] = first.emplace(told.epoch, told);
    ++by_epoch[told.epoch];
    if (!is_new && known->second.digest != told.digest) {
      findings.add([&, &other = known->second] {
        return witness_of("two tables of one epoch", other, told,
                          "All nodes must hold the same table of one epoch, yet these two differ.");
      });
    }
    const auto before = last.find(told.node);
    const bool keeps_disk = !trial.terms.kill_loses_disk && forgetful.count(told.node) == 0;
    if (before != last.end() && keeps_disk && told.epoch < before->second.epoch) {
      findings.add([&, &newer = before->second] {
        return witness_of("epoch went back", newer, told,
                          "A happened before B, and the node kept its disk, yet B is of an earlier epoch.");
      });
    }
    last.insert_or_assign(told.node, told);
  }
  int64_t compared = 0;
  for (const auto& [epoch, nodes] : by_epoch) compared += nodes > 1;
  result.evidence = {{"epochs", static_cast<int64_t>(first.size())}, {"epochs compared between nodes", compared}};
  if (compared > 0) result.verdict = Verdict::kValid;
  result.summary = findings.count() > 0 ? count(findings.count(), "contradiction")
                   : compared > 0       ? fmt::format("one table for each of {}", count(compared, "epoch"))
                                        : "no two nodes reported the same epoch";
  findings.move_into(result);
  return result;
}

}  // namespace checkers

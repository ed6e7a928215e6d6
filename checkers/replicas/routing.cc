// The checker `routing`: all nodes must have the same routing table for an epoch. With two different tables, a read
// quorum and a write quorum need not overlap.
#include <fmt/format.h>

#include <map>
#include <set>

#include "checkers/common/effects.h"
#include "checkers/common/looks.h"
#include "checkers/common/members.h"
#include "checkers/explain.h"
#include "checkers/input.h"
#include "checkers/replicas/checks.h"

namespace checkers {
namespace {

// A routing table as one node reported it (docs/reference/files.md).
struct TableReport {
  const Event* event = nullptr;
  std::string node;
  int64_t epoch = 0;
  std::string digest;
};

std::vector<TableReport> reported_tables(const CheckerInput& input) {
  std::vector<TableReport> tables;
  for (const Event* event : input.operations.faults()) {
    if (event->f != kTableRecord) continue;
    const Value& value = event->value;
    tables.push_back({event, value["node"].string(), value["epoch"].integer(), value["digest"].string()});
  }
  return tables;
}

Text describe_table(const TableReport& table) {
  return Text("{}'s table of epoch {} at {} ({}), digest {}", table.node, table.epoch, seconds(table.event->time),
              moment(table.event->index), table.digest);
}

Witness witness_of(Anomaly anomaly, const TableReport& a, const TableReport& b, const Text& yet) {
  Particulars particulars{.events = {a.event->index, b.event->index}, .replicas = {a.node}};
  if (b.node != a.node) particulars.replicas.push_back(b.node);
  return prove(anomaly, {{nullptr, describe_table(a)}, {nullptr, describe_table(b)}}, yet, particulars);
}

// The nodes that lost their disks, and so may have forgotten their tables.
std::set<std::string> without_disks(const CheckerInput& input) {
  std::set<std::string> nodes;
  for (const Event* event : input.operations.faults()) {
    const Effect effect = effect_of(*event);
    if (effect != Effect::kDiskLost && effect != Effect::kStorageLost && effect != Effect::kRemoved) continue;
    for (const Value& node : event->value["nodes"].list()) nodes.insert(node.string());
  }
  return nodes;
}

}  // namespace

bool has_routing_tables(const CheckerInput& input) { return input.operations.last_record(kTableRecord) != nullptr; }

std::string differing_epochs(const CheckerInput& input) {
  std::map<std::string, int64_t> last;
  for (const TableReport& table : reported_tables(input)) last[table.node] = table.epoch;
  std::map<int64_t, std::vector<std::string>> nodes;
  for (const std::string& node : members_at_end(input.history)) {
    if (last.contains(node)) nodes[last[node]].push_back(node);
  }
  if (nodes.size() < 2) return "";
  const auto& [old, behind] = *nodes.begin();
  const auto& [newest, ahead] = *nodes.rbegin();
  return fmt::format(" Version {} of the routing table is on {}, but {} last reported version {}.", newest,
                     join(ahead, " and "), join(behind, " and "), old);
}

Result check_routing(const CheckerInput& input) {
  Result result = result_of("routing",
                            "nodes in the same epoch have the same routing table, and a node's epoch never decreases "
                            "unless it loses its disk");
  const std::set<std::string> forgetful = without_disks(input);
  std::map<int64_t, TableReport> first;     // the first report of each epoch
  std::set<int64_t> shared;                 // the epochs that several nodes reported
  std::map<std::string, TableReport> last;  // the last report of each node
  Findings findings;
  for (const TableReport& table : reported_tables(input)) {
    const auto [known, is_new] = first.emplace(table.epoch, table);
    if (known->second.node != table.node) shared.insert(table.epoch);
    if (!is_new && known->second.digest != table.digest) {
      findings.add([&, &other = known->second] {
        return witness_of(Anomaly::kTwoTablesOfOneEpoch, other, table,
                          "All nodes must have the same routing table in the same epoch, yet these two differ.");
      });
    }
    const auto before = last.find(table.node);
    const bool keeps_disk = !input.promises.kill_loses_disk && forgetful.count(table.node) == 0;
    if (before != last.end() && keeps_disk && table.epoch < before->second.epoch) {
      findings.add([&, &newer = before->second] {
        return witness_of(Anomaly::kEpochWentBack, newer, table,
                          "{A} happened before {B} and the node kept its disk, yet {B} has an earlier epoch.");
      });
    }
    last.insert_or_assign(table.node, table);
  }
  const int64_t compared = std::ssize(shared);
  result.evidence = {{"epochs", static_cast<int64_t>(first.size())}, {"epochs compared between nodes", compared}};
  result.conclude({"epochs that several nodes reported", compared});
  result.summary =
      findings.count() > 0 ? "the nodes' routing tables contradict each other in " + count(findings.count(), "case")
      : compared > 0
          ? fmt::format("all nodes agreed on the routing table ({} of it compared)", count(compared, "version"))
          : "no two nodes reported the same epoch";
  findings.move_into(result);
  return result;
}

}  // namespace checkers

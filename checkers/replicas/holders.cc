// The checker `holders`. The reply to a write names the nodes that stored the write. These must be W different nodes.
// With strict quorums they must also be the key's home nodes (its N regular replicas). The check catches a coordinator
// that miscounts acknowledgements, even if no data is lost as a result.
#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "checkers/common/effects.h"
#include "checkers/common/prefetch.h"
#include "checkers/explain.h"
#include "checkers/input.h"
#include "checkers/replicas/checks.h"

namespace checkers {
namespace {

// True for an acknowledged write whose reply names the nodes that hold the write. A removal that found nothing stores
// nothing, so its reply names no nodes.
bool names_holders(const Operation& operation) {
  return operation.ok() && !operation.is(Op::kRead) && !operation.field("acks").list().empty();
}

// Returns the nodes that stored the write and count towards W. Empty for histories of an older format, which does not
// distinguish home nodes from fallback nodes.
std::vector<std::string_view> holders_of(const Operation& write) {
  // The field is present only if `acks` includes fallback nodes, which store a write in place of a home node.
  const Value& homes = write.field("homes");
  if (write.strict && write.field("hints").integer() > 0 && !homes.is_list()) return {};
  const List& nodes = (write.strict && homes.is_list() ? homes : write.field("acks")).list();
  std::vector<std::string_view> holders;
  holders.reserve(nodes.size());
  for (const Value& node : nodes) holders.push_back(node.string());
  std::sort(holders.begin(), holders.end());
  holders.erase(std::unique(holders.begin(), holders.end()), holders.end());
  return holders;
}

// True if nodes join or leave during the run, which changes the home nodes of keys.
bool members_change(const CheckerInput& input) {
  const auto& faults = input.operations.faults();
  return std::any_of(faults.begin(), faults.end(), [](const Event* event) {
    const Effect effect = effect_of(*event);
    return effect == Effect::kJoins || effect == Effect::kLeaves || effect == Effect::kRemoved;
  });
}

}  // namespace

bool names_any_holders(const CheckerInput& input) {
  const std::vector<Operation>& all = input.operations.all();
  return std::any_of(all.begin(), all.end(), names_holders);
}

Result check_holders(const CheckerInput& input) {
  Result result = result_of("holders",
                            "a write is acknowledged only after W different nodes have it on disk; with --strict or "
                            "--lin, these must be among the key's N replicas");
  Findings findings;
  int64_t judged = 0, strict = 0;
  const bool homes_stay = !members_change(input);
  for (const KeyOperations& key : input.operations.by_key()) {
    std::set<std::string_view> homes;
    const Operation* last = nullptr;
    for (size_t i = 0; i < key.operations.size(); ++i) {
      prefetch_ahead(key, i);
      const Operation* write = key.operations[i];
      if (!names_holders(*write)) continue;
      const std::vector<std::string_view> holders = holders_of(*write);
      if (holders.empty() && write->strict && !write->field("homes").is_list()) continue;
      ++judged;
      if (static_cast<int>(holders.size()) < write->w) {
        findings.add([&] {
          return prove(
              Anomaly::kTooFewHolders, {write},
              Text("It asked for W = {}{}, yet its reply names {}: {}.", write->w,
                   write->strict ? " home replicas" : " nodes", count(static_cast<int64_t>(holders.size()), "node"),
                   join(std::vector<std::string>(holders.begin(), holders.end()))));
        });
      }
      if (!write->strict) continue;
      ++strict;
      // Skip this check if `segregated_carts` is set. One cart is then stored under several keys, each with its own N
      // replicas, so more than N nodes may legally hold parts of the cart.
      if (!homes_stay || input.history.test.segregated_carts) continue;
      const size_t before = homes.size();
      homes.insert(holders.begin(), holders.end());
      const auto most = static_cast<size_t>(input.promises.replicas);
      if (before <= most && homes.size() > most) {
        findings.add([&] {
          return prove(Anomaly::kMoreHomesThanReplicas, {write},
                       Text("Only the {} home replicas of \"{}\" may count toward a quorum, and membership did not "
                            "change, yet {} different nodes acknowledged {A} or earlier writes of that key: {}.",
                            most, key.key, homes.size(), join(std::vector<std::string>(homes.begin(), homes.end()))),
                       {.also = {last}});
        });
      }
      last = write;
    }
  }
  result.evidence = {{"acknowledged writes", judged}, {"of which strict", strict}};
  result.conclude({"acknowledged writes", judged});
  const std::string writes = count(judged, "acknowledged write");
  result.summary = findings.count() > 0
                       ? fmt::format("{} of {} did not reach W of the key's replicas", findings.count(), writes)
                   : judged > 0 ? writes + " reached a write quorum"
                                : "no reply named the nodes that store a write";
  findings.move_into(result);
  return result;
}

}  // namespace checkers

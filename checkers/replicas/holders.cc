// What replies say of themselves: who has acknowledged a write. A coordinator that counts one holder twice, or a node
// that is no home where only homes count, breaks the promise of W long before a disk is lost that shows it.
#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "checkers/common/effects.h"
#include "checkers/common/looks.h"
#include "checkers/explain.h"
#include "checkers/trial.h"

namespace checkers {
namespace {

// An acknowledged write whose reply names its holders. A removal that found nothing had nothing to store, and names
// none.
bool names_holders(const Operation& operation) {
  return operation.ok() && operation.f() != "read" && !operation.field("acks").list().empty();
}

// Those that count towards W. Empty: the history does not tell them from stand-ins (it is an old one).
std::set<std::string> holders_of(const Operation& write) {
  const Value& homes = write.field("homes");  // where stand-ins are among the others
  if (write.strict && write.field("hints").integer() > 0 && !homes.is_list()) return {};
  std::set<std::string> holders;
  for (const Value& node : (write.strict && homes.is_list() ? homes : write.field("acks")).list()) {
    holders.insert(node.string());
  }
  return holders;
}

// Where members come and go, so do homes.
bool members_change(const Trial& trial) {
  const auto& faults = trial.operations.faults();
  return std::any_of(faults.begin(), faults.end(), [](const Event* event) {
    const Effect effect = effect_of(*event);
    return effect == Effect::kJoins || effect == Effect::kLeaves || effect == Effect::kRemoved;
  });
}

}  // namespace

bool names_any_holders(const Trial& trial) {
  const std::vector<Operation>& all = trial.operations.all();
  return std::any_of(all.begin(), all.end(), names_holders);
}

Result check_holders(const Trial& trial) {
  Result result = result_of("holders",
                            "a write is acknowledged once W different nodes have it on disk; in modes strict and lin "
                            "only the N homes of its key count");
  Findings findings;
  int64_t judged = 0, strict = 0;
  const bool homes_stay = !members_change(trial);
  for (const KeyOperations& key : trial.operations.by_key()) {
    std::set<std::string> homes;
    const Operation* last = nullptr;
    for (const Operation* write : key.operations) {
      if (!names_holders(*write)) continue;
      const std::set<std::string> holders = holders_of(*write);
      if (holders.empty() && write->strict && !write->field("homes").is_list()) continue;
      ++judged;
      if (static_cast<int>(holders.size()) < write->w) {
        findings.add([&] {
          return make_witness("too few holders", {write},
                              fmt::format("Let A = {}. It asked for W = {}{}, yet its reply names {}: {}.",
                                          describe_with_end(*write), write->w, write->strict ? " homes" : " nodes",
                                          count(static_cast<int64_t>(holders.size()), "node"),
                                          join(std::vector<std::string>(holders.begin(), holders.end()))));
        });
      }
      if (!write->strict) continue;
      ++strict;
      // A cart that is spread over several keys of the store has the homes of each.
      if (!homes_stay || trial.history.test.segregated_carts) continue;
      const size_t before = homes.size();
      homes.insert(holders.begin(), holders.end());
      const auto most = static_cast<size_t>(trial.terms.replicas);
      if (before <= most && homes.size() > most) {
        findings.add([&] {
          std::vector<const Operation*> operations = {write};
          if (last != nullptr) operations.push_back(last);
          return make_witness(
              "more homes than replicas", operations,
              fmt::format("Let A = {}. Only the {} homes of \"{}\" count, and no member came or went, yet with A {} "
                          "nodes have acknowledged writes of it: {}.",
                          describe_with_end(*write), most, key.key, homes.size(),
                          join(std::vector<std::string>(homes.begin(), homes.end()))));
        });
      }
      last = write;
    }
  }
  result.evidence = {{"acknowledged writes", judged}, {"of which strict", strict}};
  if (judged > 0) result.verdict = Verdict::kValid;
  result.summary = findings.count() > 0 ? fmt::format("{} in {}", count(findings.count(), "violation"),
                                                      count(judged, "acknowledged write"))
                   : judged > 0         ? fmt::format("{} had W holders each", count(judged, "acknowledged write"))
                                        : "no reply named who has the write";
  findings.move_into(result);
  return result;
}

}  // namespace checkers

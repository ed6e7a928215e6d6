#include "harness/report/story/other_reads.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <map>
#include <set>

#include "checkers/explain.h"
#include "harness/report/story/phrases.h"
#include "harness/report/story/selection.h"
#include "harness/report/story/trace.h"

namespace harness {

using checkers::Operation;

// A sentence to append if the node's answers stopped changing while those of other nodes went on; or "".
static std::string standstill_of(const std::string& node, const std::vector<const Operation*>& reads) {
  const Operation* since = nullptr;
  int64_t changes_elsewhere = 0;
  std::map<std::string, const Operation*> last;
  for (const Operation* read : reads) {
    const Operation* before = std::exchange(last[read->node()], read);
    if (before != nullptr && before->result() == read->result()) continue;
    if (read->node() == node) {
      since = read;
      changes_elsewhere = 0;
    } else {
      changes_elsewhere += before != nullptr;
    }
  }
  if (since == nullptr || since->final() || changes_elsewhere < 2) return "";
  return fmt::format(
      " Every read through {} since {} returned the same result, while other nodes' results kept changing.", node,
      checkers::seconds(since->end()));
}

std::string who_shows(const Operation& write, const std::vector<const Operation*>& reads) {
  const Trace trace(write);
  if (value_written(write)) return "";  // a later write may rightly have replaced it
  std::map<std::string, bool> finals;
  const Operation *last_seen = nullptr, *first_after = nullptr;
  for (const Operation* read : reads) {
    if (!trace.shows_in(*read) || read->node().empty() || read->returned < write.invoked) continue;
    const bool shown = trace.in(*read);
    if (read->final()) finals[read->node()] |= shown;
    if (shown) last_seen = read;
    if (first_after == nullptr && read->invoked > write.returned) first_after = read;
  }
  if (finals.empty()) return "";
  std::vector<std::string> with, without;
  for (const auto& [node, shown] : finals) (shown ? with : without).push_back(node);
  const std::string it = trace.removal() ? item_of(write) : trace.name();
  if (without.empty()) return fmt::format("At the end, every node that was read returned {}.", it);
  if (!with.empty())
    return fmt::format("At the end, {} returned {}, but {} did not.{}", all_of(with), it, all_of(without),
                       standstill_of(without.front(), reads));
  if (trace.removal()) return "";
  if (last_seen == nullptr) {
    return fmt::format("No read through any node ever returned {}.{}", it,
                       first_after == nullptr ? ""
                                              : fmt::format(" The first read after the write was at {}.",
                                                            checkers::seconds(first_after->end())));
  }
  return fmt::format("The last read that returned {} was at {}, through {}.", it, checkers::seconds(last_seen->end()),
                     last_seen->node());
}

std::optional<Slip> slip_at(const TurningPoint& turn, const checkers::KeyOperations& all) {
  constexpr size_t kMaxIncrements = 8;
  const auto& [right, wrong] = turn;
  const int64_t error = origin_of(*wrong, all).value_or(Origin()).excess;
  if (error == 0) return {};
  Slip slip{{}, "The value was "};
  if (right != nullptr) slip.text += fmt::format("still correct at {}, and ", checkers::seconds(right->end()));
  slip.text +=
      fmt::format("too {} by {} at {}", error < 0 ? "low" : "high", std::abs(error), checkers::seconds(wrong->end()));
  std::set<std::string> fitting;
  for (const Operation* each : all.operations) {
    const bool between = (right == nullptr || each->returned > right->invoked) && each->invoked < wrong->returned;
    if (access_of(*each) != Access::kIncrement || !between) continue;
    slip.increments.push_back(each);
    const int64_t amount = each->argument().integer();
    if (amount == error)
      fitting.insert(
          fmt::format(fmt::runtime(each->failed() ? "a failed {:+} had counted" : "a {:+} had counted twice"), amount));
    if (amount == -error && each->ok())
      fitting.insert(fmt::format("an acknowledged {:+} had not been applied", amount));
  }
  if (slip.increments.empty() || slip.increments.size() > kMaxIncrements) return {};
  if (!fitting.empty()) slip.text += fmt::format(", as if {}", fmt::join(fitting, ", or "));
  slip.text += ".";
  return slip;
}

}  // namespace harness

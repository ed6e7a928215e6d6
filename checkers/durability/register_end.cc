// Durability for registers: the final value must not be stale. It is stale if an acknowledged write began after the
// write of that value had returned.
#include <fmt/format.h>

#include <algorithm>

#include "checkers/common/clocks.h"
#include "checkers/durability/tally.h"

namespace checkers {
namespace {

// The value that a read shows, or null for the initial value. Runs record a register's read as a list of siblings.
const Value* value_shown(const KeyEnd::Access& read) {
  const Value& shown = *read.value;
  if (!shown.is_list()) return shown.is_null() ? nullptr : &shown;
  return shown.list().empty() ? nullptr : &shown.list().front();
}

// True if `last` must have overwritten `write`.
bool must_replace(const KeyEnd::Access& last, const KeyEnd::Access& write, const Operation& read,
                  const DurabilityTally& tally) {
  const Operation &later = *last.operation, &earlier = *write.operation;
  if (&later == &earlier) return &last != &write;  // both writes are steps of one transaction
  // A write that lost disks may have taken can still be on replicas that `later` did not meet.
  if (may_land_late(earlier) || tally.lag.forgotten(earlier, read)) return false;
  const Promises& promises = tally.input.promises;
  const bool same_time =
      (promises.by_clock || (promises.store.is_external() && !promises.strict)) && in_one_clock_tick(earlier, later);
  return earlier.returned < later.invoked && !same_time;
}

// True if only a later write may have taken `write` away before `read`.
bool must_stay(const KeyEnd::Access& write, const Operation& read, const KeyEnd& end, const DurabilityTally& tally) {
  return tally.must_last(*write.operation, read) && write.operation->invoked > end.deletions.until(read);
}

// A write that is missing from a final read, and the write whose value the read shows instead.
struct Loss {
  const KeyEnd::Access* lost = nullptr;
  const KeyEnd::Access* shown = nullptr;  // null for the initial value
  std::optional<Cause> cause = {};
};

// Clocks excuse the loss of `last` only if they can have preferred `shown` to every write that had to replace it.
Loss loss_in(const Operation& read, const KeyEnd::Access& last, const KeyEnd::Access* shown, const KeyEnd& end,
             const DurabilityTally& tally) {
  if (shown == nullptr) return {&last, nullptr, end.deletions.why_won(tally.lag, *last.operation, read)};
  const auto why = [&](const KeyEnd::Access& later) {
    return why_clocks_may_prefer(tally.lag, *shown->operation, *later.operation);
  };
  const std::optional<Cause> cause = why(last);
  if (!cause) return {&last, shown};
  const auto refutes = std::ranges::find_if(end.writes, [&](const KeyEnd::Access& write) {
    return write.operation != shown->operation && must_stay(write, read, end, tally) &&
           must_replace(write, *shown, read, tally) && !why(write);
  });
  return refutes == end.writes.end() ? Loss{&last, shown, cause} : Loss{&*refutes, shown};
}

// Names the declaration under which the store could have chosen `older` over `lost`, if there is one.
std::string_view rule_that_allows(const Operation& older, const Operation& lost, const DurabilityTally& tally) {
  if (!tally.input.promises.by_clock) return why_stamped_later(tally.lag, older, lost) ? "last-write-wins" : "";
  const bool could_declare_it =
      tally.input.promises.store.states_guarantees && !tally.input.promises.guarantees.logical_clocks;
  return could_declare_it && tally.lag.unseen(older, lost) ? "logical-clocks" : "";
}

}  // namespace

void judge_register_end(const std::string& key, const KeyEnd& end, DurabilityTally& tally) {
  const Operation &first_read = *end.reads.front().operation, &last_read = *end.reads.back().operation;
  const auto last = std::find_if(end.writes.rbegin(), end.writes.rend(), [&](const KeyEnd::Access& write) {
    return must_stay(write, first_read, end, tally) && must_stay(write, last_read, end, tally);
  });
  const bool any_must_last = last != end.writes.rend();
  tally.judged += any_must_last;

  std::vector<const Operation*> missed;
  Loss first;  // in the read missed.front()
  bool phantom = false;
  std::optional<std::pair<const Operation*, Cause>> by_clocks;  // a read, and why it may show an older value
  for (const KeyEnd::Access& read : end.reads) {
    const Value* shown = value_shown(read);
    const KeyEnd::Access* source = nullptr;  // the latest write of the shown value, preferring one that did not fail
    for (const KeyEnd::Access& write : end.writes) {
      if (shown == nullptr || !(*write.value == *shown) || write.operation->invoked > read.operation->returned)
        continue;
      if (source == nullptr || !write.operation->failed()) source = &write;
    }
    if (shown != nullptr && (source == nullptr || source->operation->failed())) {
      if (!phantom) tally.add_phantom(key, source != nullptr ? source->operation : nullptr, *shown, *read.operation);
      phantom = true;
    } else if (!any_must_last || (source != nullptr && !must_replace(*last, *source, *read.operation, tally))) {
      continue;
    } else if (const Loss loss = loss_in(*read.operation, *last, source, end, tally); loss.cause) {
      by_clocks = {read.operation, *loss.cause};
    } else {
      if (missed.empty()) first = loss;
      missed.push_back(read.operation);
    }
  }
  if (by_clocks && missed.empty()) {
    ++tally.lost_as_expected;
    tally.exemptions.add(Anomaly::kLostWrite, *last->operation, *by_clocks->first, by_clocks->second);
  }
  if (missed.empty()) return;
  const Operation& lost = *first.lost->operation;
  const Operation* older = first.shown != nullptr && first.shown->operation != &lost ? first.shown->operation : nullptr;
  if (older != nullptr && missed.size() == end.reads.size() && tally.rule_to_suggest.empty())
    tally.rule_to_suggest = rule_that_allows(*older, lost, tally);
  tally.add_loss(key, lost, fmt::format("wrote {}", excerpt(to_json(*first.lost->value))), missed, end.reads.size(),
                 older);
}

}  // namespace checkers

#include "checkers/common/removals.h"

#include <algorithm>

namespace checkers {
namespace {

RemovalTarget::Operations begun_before(RemovalTarget::Operations all, int64_t event) {
  return {all.begin(), std::ranges::lower_bound(all, event, {}, &Operation::invoked)};
}

}  // namespace

Text SureRemoval::why(const Text& target) const {
  const Text write("{A} was the {} write of {}", first_write == last_write ? "only" : "last", target);
  if (proof == Proof::kAnswer) return Text("{}, and the answer to {B} says that {B} found it.", write);
  if (proof == Proof::kCheckpoint)
    return Text("{}.\n{D} began after the store had settled, and shows that {} was gone after {B}.", write, target);
  return Text("{}.\nThe store had acknowledged {} before {B} began{}, so {B} had to remove {}.", write,
              first_write == last_write ? "it" : "it and all earlier ones",
              proof == Proof::kSettled ? ", and had had time to settle" : "", target);
}

Removals::Removals(const Lag& lag, const KeyOperations& key) : lag_(lag) {
  if (!lag.input().promises.store.has_settle_time()) return;
  for (const Operation* each : key.operations) {
    if (each->is(Op::kRead) && each->ok() && !lag.unrest(each->start(), each->end())) calm_reads_.push_back(each);
  }
}

// A store may still lose a removal that it has not acknowledged, so the target's absence must not be due to one.
const Operation* Removals::checkpoint_after(const RemovalTarget& target, const Operation& removal) const {
  const auto read = std::ranges::upper_bound(calm_reads_, lag_.settled_after(removal.end()), {}, &Operation::start);
  if (read == calm_reads_.end() || target.is_shown_by(**read)) return nullptr;
  const auto has_settled = [&](const Operation* each) {
    return !may_land_late(*each) && lag_.settled_after(each->end()) < (*read)->start();
  };
  return std::ranges::all_of(begun_before(target.removals, (*read)->returned), has_settled) ? *read : nullptr;
}

std::optional<SureRemoval> Removals::sure(const RemovalTarget& target, const Operation& removal, int64_t until,
                                          int64_t known_by) const {
  using enum SureRemoval::Proof;
  const RemovalTarget::Operations writes = begun_before(target.writes, until);
  const auto all = [&writes](const auto& holds) { return std::all_of(writes.rbegin(), writes.rend(), holds); };
  if (writes.empty() || !removal.ok() ||
      !all([&](const Operation* write) { return write->returned < removal.invoked; }))
    return std::nullopt;
  const auto by = [&](SureRemoval::Proof proof, const Operation* checkpoint = nullptr) {
    return SureRemoval{proof, writes.front(), writes.back(), &removal, checkpoint};
  };
  const Promises& promises = lag_.input().promises;
  const auto is_met = [&](const Operation* write) {
    return quorums_overlap(removal, *write, promises.replicas) ||
           (removal.strict && promises.guarantees.linearizable());
  };
  if (all(is_met)) return by(kFresh);
  if (all([&](const Operation* write) { return !lag_.unseen(*write, removal); })) return by(kSettled);
  if (!all([](const Operation* write) { return !may_land_late(*write); })) return std::nullopt;
  if (removal.field("found").boolean() && begun_before(target.findable, removal.returned).size() == 1)
    return by(kAnswer);
  const Operation* checkpoint = checkpoint_after(target, removal);
  return checkpoint != nullptr && checkpoint->returned < known_by ? std::optional(by(kCheckpoint, checkpoint))
                                                                  : std::nullopt;
}

std::optional<SureRemoval> Removals::last_before(const RemovalTarget& target, const Operation& read) const {
  const RemovalTarget::Operations writes = begun_before(target.writes, read.returned);
  const RemovalTarget::Operations removals = begun_before(target.removals, read.invoked);
  for (auto removal = removals.rbegin(); removal != removals.rend(); ++removal) {
    if (writes.empty() || (*removal)->invoked < writes.back()->returned) break;
    if ((*removal)->returned > read.invoked) continue;
    if (const auto found = sure(target, **removal, read.returned, read.invoked)) return found;
  }
  return std::nullopt;
}

}  // namespace checkers

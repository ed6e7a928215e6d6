#include "checkers/collections/merges.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "checkers/common/effects.h"

namespace checkers {
namespace {

constexpr std::string_view kLastWriteWins = "last-write-wins", kUnion = "union";

bool is_likely(const std::optional<Cause>& cause) { return cause && cause->kind != Cause::kRareLag; }

}  // namespace

void Merges::turn_to(const KeyOperations& key, const CartHistory& cart) {
  key_ = &key;
  cart_ = &cart;
  changes_.clear();
  last_rivals_.clear();
  sightings_.reset();
  if (input_.promises.merge != kLastWriteWins && input_.promises.merge != kUnion) return;
  auto addition = cart.additions().begin();
  for (const Operation* operation : key.operations) {
    const bool has_tag = addition != cart.additions().end() && addition->operation == operation;
    if (operation->f() != "read" && !operation->failed())
      changes_.push_back({operation, has_tag ? &*addition : nullptr});
    if (has_tag) ++addition;
  }
}

std::optional<Cause> Merges::why_lost(const Operation& add, const ShownCart& shown) {
  if (input_.promises.merge != kLastWriteWins || crash_losses().crash_that_took(add, shown.read()) != nullptr)
    return std::nullopt;
  return unless_too_frequent(find_rival(add, shown, quiet_read(add, true, shown.read())), add);
}

std::optional<Cause> Merges::why_returned(const Operation& add, const Operation& removal, const ShownCart& shown) {
  if (input_.promises.merge != kLastWriteWins && input_.promises.merge != kUnion) return std::nullopt;
  if (const std::optional<Cause> forgotten = lag_.forgotten(add, removal)) return forgotten;
  const Operation* quiet = quiet_read(add, false, shown.read());
  if (input_.promises.merge == kUnion) return quiet != nullptr ? std::nullopt : why_a_copy_was_kept(removal);
  const std::optional<Cause> rival = find_rival(removal, shown, quiet);
  if (!is_likely(rival) && quiet == nullptr) {
    // The removal found nothing to remove, and so may have written nothing.
    if (const std::optional<Cause> behind = lag_.base_behind(add, removal)) return behind;
  }
  return unless_too_frequent(rival, removal);
}

// Reads only sample the lag of an external store. They show that a longer one is rare, not that it never happens.
std::optional<Cause> Merges::unless_too_frequent(const std::optional<Cause>& cause, const Operation& write) {
  if (!cause || is_likely(cause)) return cause;
  if (!input_.promises.black_box || !input_.promises.finals_complete) return std::nullopt;
  if (lost_to_rare_lag_.size() < 3 + input_.operations.all().size() / 100) lost_to_rare_lag_.insert(&write);
  return lost_to_rare_lag_.contains(&write) ? cause : std::nullopt;
}

// Looks first at the changes next to `write`, since a rival that overlaps is the plainest witness. The writes before a
// quiet read that reflects `write` have not replaced it.
std::optional<Cause> Merges::find_rival(const Operation& write, const ShownCart& shown, const Operation* quiet_read) {
  const auto is_refuted = [quiet_read](const Change& change) {
    return quiet_read != nullptr && change.operation->invoked < quiet_read->invoked;
  };
  const Change*& last = last_rivals_[&write];
  if (last != nullptr && !is_refuted(*last)) {
    if (const std::optional<Cause> cause = as_rival(*last, write, shown); is_likely(cause)) return cause;
  }
  const auto place =
      std::ranges::lower_bound(changes_, write.invoked, {}, [](const Change& each) { return each.operation->invoked; });
  std::optional<Cause> best;
  const auto consider = [&](const Change& change) {
    if (is_refuted(change)) return;
    const std::optional<Cause> cause = as_rival(change, write, shown);
    if (cause && (!best || cause->kind < best->kind)) std::tie(best, last) = std::pair(cause, &change);
  };
  constexpr std::ptrdiff_t kNearby = 8;
  const std::ptrdiff_t before = place - changes_.begin(), after = changes_.end() - place;
  for (std::ptrdiff_t step = 1; step <= std::max(before, after) && (!is_likely(best) || step <= kNearby); ++step) {
    if (step < after) consider(place[step]);
    if (step <= before) consider(place[-step]);
  }
  return best;
}

std::optional<Cause> Merges::as_rival(const Change& change, const Operation& write, const ShownCart& shown) {
  const Operation &other = *change.operation, &read = shown.read();
  // An addition that is lost itself is no link of the chain that won.
  const Addition* addition = change.addition;
  if (other.invoked > read.returned ||
      (addition != nullptr && addition->hidden_from > read.returned && !shown.shows(*addition)))
    return std::nullopt;
  std::optional<Cause> cause = why_concurrent(change, write);
  if (!cause)
    cause = other.invoked > write.invoked ? why_later_may_miss(other, write) : why_earlier_may_win(other, write);
  if (cause) cause->rival = &other;
  return cause;
}

// An unanswered attempt can take effect at any later time, also if a retry was acknowledged. On a single node it has
// done so once a read shows it.
std::optional<Cause> Merges::why_concurrent(const Change& change, const Operation& write) {
  const Operation& other = *change.operation;
  if (other.invoked > write.returned) return std::nullopt;
  if (other.completion == nullptr || write.invoked < other.completion->index) return Cause{Cause::kOverlap};
  if (other.ok() && other.attempts() == 1) return std::nullopt;
  const bool is_over = !lag_.is_replicated() && other.attempts() == 1 && sightings().first_shown(other) < write.invoked;
  return is_over ? std::nullopt : std::optional(Cause{Cause::kUnanswered});
}

// Only a store that promises fresh reads, or a time to settle, has quiet reads. A replica that fresh reads have not
// asked can still bring an item back by a union, or be the base of a later write.
const Operation* Merges::quiet_read(const Operation& add, bool shows, const Operation& later) {
  const bool misses_replicas = input_.promises.strict && lag_.has_other_copies() &&
                               (input_.promises.merge == kUnion || lag_.leaves_a_replica_behind());
  return lag_.is_unbounded() || misses_replicas ? nullptr : sightings().quiet_read(add, shows, later);
}

// A fault does not take from a replica what had settled before it; that would be a missing sync, not a merge. A node
// may pass writes on to another, and lag behind them itself, but then its reads would show that.
std::optional<Cause> Merges::why_later_may_miss(const Operation& later, const Operation& write) {
  const std::optional<Cause> cause = lag_.base_behind(write, later);
  if (!cause || lag_.had_reached_every_node(write, later)) return std::nullopt;
  const bool keeps_own_writes =
      cause->kind == Cause::kAssumedLag || (cause->kind == Cause::kFault && effect_of(*cause->fault) == Effect::kDown);
  if (!keeps_own_writes || !lag_.share_a_replica(write, later)) return cause;
  return observed().refutes_own_lag(later.start() - write.end()) ? Cause{Cause::kRareLag} : cause;
}

// Clocks let an earlier write win only if they are wrong. But some stores, such as CouchDB, count versions instead, and
// there it can win if the later write had not seen it. That takes a fault, or a lag that the run's reads do not refute.
std::optional<Cause> Merges::why_earlier_may_win(const Operation& earlier, const Operation& write) {
  if (const Event* fault = wrong_clock(input_, earlier, write)) return Cause{Cause::kWrongClock, fault};
  if (in_one_clock_tick(earlier, write)) return Cause{Cause::kOverlap};
  if (const std::optional<Cause> forgotten = lag_.forgotten(earlier, write)) return forgotten;
  if (!lag_.base_behind(earlier, write)) return std::nullopt;
  const Nanos undisturbed = std::min(lag_.next_fault_after(earlier.end()), write.start()) - earlier.end();
  const bool is_refuted = observed().refutes_lag(earlier.node(), write.node(), undisturbed);
  if (const Event* fault = lag_.fault_during(earlier.start(), is_refuted ? earlier.end() : write.end()))
    return Cause{Cause::kFault, fault};
  if (lag_.share_a_replica(earlier, write)) return std::nullopt;
  return Cause{is_refuted ? Cause::kRareLag : Cause::kAssumedLag};
}

const Sightings& Merges::sightings() {
  return sightings_ ? *sightings_ : sightings_.emplace(input_, lag_, *key_, *cart_);
}

const CrashLosses& Merges::crash_losses() {
  return crash_losses_ ? *crash_losses_ : crash_losses_.emplace(input_, lag_);
}

const ObservedLag& Merges::observed() { return observed_ ? *observed_ : observed_.emplace(input_); }

// A union brings an item back from any version or replica that the removal has not reached.
std::optional<Cause> Merges::why_a_copy_was_kept(const Operation& removal) {
  std::optional<Cause> found;
  for (const Change& change : changes_) {
    const Operation& other = *change.operation;
    if (other.invoked > removal.returned) break;
    const std::optional<Cause> cause = &other == &removal ? std::nullopt : why_concurrent(change, removal);
    if (cause) found = Cause{cause->kind, nullptr, &other};
    if (cause && !cause->is_assumed()) return found;
  }
  const auto read = std::ranges::find_if(cart_->reads(), [&removal](const Operation* each) {
    return each->invoked < removal.returned && removal.invoked < each->returned;
  });
  if (!found && read != cart_->reads().end()) found = Cause{Cause::kWriteBack, nullptr, *read};
  if (!lag_.has_other_copies()) return found;
  const Nanos spread = removal.end() + Lag::kUnderLoad;
  if (const Event* fault = lag_.fault_during(removal.start(), spread)) return Cause{Cause::kFault, fault};
  if (found) return found;
  if (lag_.leaves_a_replica_behind() || lag_.unsettled_fault(removal.start(), spread) != nullptr)
    return Cause{Cause::kAssumedLag};
  return lag_.behind(removal, removal);
}

std::string Merges::no_rival(std::string_view name, const Operation* quiet_read) const {
  if (quiet_read != nullptr) {
    return fmt::format(
        " Last-write-wins does not explain this: the read at event {0} reflects {1} and cannot have missed an earlier "
        "write, and every later write must have seen {1}.",
        quiet_read->invoked, name);
  }
  return fmt::format(
      " Last-write-wins does not explain this: no write that the read could reflect was concurrent with {}, {}or "
      "preceded it by less than the clock error.{}",
      name, lag_.is_replicated() ? "could have missed it on a lagging replica, " : "",
      lost_to_rare_lag_.empty() ? ""
                                : " (This assumes that replicas seldom lag for longer than reads show. If nodes pass "
                                  "writes on to other nodes, declare `replicas` in the target file.)");
}

std::string Merges::no_cause_of_loss(const Operation& add, const Operation& read) {
  if (input_.promises.merge != kLastWriteWins) return "";
  const Event* crash = crash_losses().crash_that_took(add, read);
  if (crash == nullptr) return no_rival("A", quiet_read(add, true, read));
  return fmt::format(
      " Last-write-wins does not explain this: before {}, the last read through every node showed A. Additions that "
      "every node had shown were lost after a crash in {} of {} cases (one per key and crash), far more often than "
      "merging can explain.",
      describe_fault(*crash), crash_losses().losses(), crash_losses().trials());
}

std::string Merges::no_cause_of_return(const Operation& add, const Operation& read) {
  if (input_.promises.merge != kLastWriteWins && input_.promises.merge != kUnion) return "";
  const Operation* quiet = quiet_read(add, false, read);
  if (input_.promises.merge == kLastWriteWins) return no_rival("B", quiet);
  if (quiet != nullptr) {
    return fmt::format(
        " Merging by union does not explain this: A is missing from the read at event {}, and no replica could still "
        "have been lagging then.",
        quiet->invoked);
  }
  return fmt::format(" Merging by union does not explain this: no write was concurrent with B, and {}.",
                     lag_.has_other_copies()
                         ? "neither a fault nor the store's declared guarantees allow a replica to lag"
                         : "there is no other replica");
}

}  // namespace checkers

#include "checkers/collections/merges.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "checkers/common/effects.h"

namespace checkers {
namespace {

constexpr std::string_view kLastWriteWins = "last-write-wins", kUnion = "union";

}  // namespace

void Merges::turn_to(const KeyOperations& key, const CartHistory& cart) {
  cart_ = &cart;
  changes_.clear();
  last_rivals_.clear();
  first_shown_.clear();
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
  return input_.promises.merge == kLastWriteWins ? find_rival(add, shown) : std::nullopt;
}

std::optional<Cause> Merges::why_returned(const Operation& add, const Operation& removal, const ShownCart& shown) {
  if (input_.promises.merge != kLastWriteWins && input_.promises.merge != kUnion) return std::nullopt;
  if (const std::optional<Cause> forgotten = lag_.forgotten(add, removal)) return forgotten;
  if (input_.promises.merge == kUnion) return why_a_copy_was_kept(removal);
  if (const std::optional<Cause> rival = find_rival(removal, shown)) return rival;
  return lag_.behind(add, removal);  // the removal found nothing to remove, and so may have written nothing
}

// Looks first at the changes next to `write`, since a rival that overlaps is the plainest witness.
std::optional<Cause> Merges::find_rival(const Operation& write, const ShownCart& shown) {
  const Change*& last = last_rivals_[&write];
  if (last != nullptr) {
    if (const std::optional<Cause> cause = as_rival(*last, write, shown)) return cause;
  }
  const auto place =
      std::ranges::lower_bound(changes_, write.invoked, {}, [](const Change& each) { return each.operation->invoked; });
  std::optional<Cause> best;
  const auto consider = [&](const Change& change) {
    const std::optional<Cause> cause = as_rival(change, write, shown);
    if (cause && (!best || cause->kind < best->kind)) std::tie(best, last) = std::pair(cause, &change);
  };
  constexpr std::ptrdiff_t kNearby = 8;
  const std::ptrdiff_t before = place - changes_.begin(), after = changes_.end() - place;
  for (std::ptrdiff_t step = 1; step <= std::max(before, after) && (!best || step <= kNearby); ++step) {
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
  const bool is_over = !lag_.is_replicated() && other.attempts() == 1 && change.addition != nullptr &&
                       first_shown(*change.addition) < write.invoked;
  return is_over ? std::nullopt : std::optional(Cause{Cause::kUnanswered});
}

int64_t Merges::first_shown(const Addition& addition) {
  const auto [known, is_new] = first_shown_.try_emplace(&addition, kNever);
  if (!is_new) return known->second;
  const bool is_only_one = std::ranges::count(cart_->additions(), addition.item, &Addition::item) == 1;
  for (const Operation* read : cart_->reads()) {
    const ShownCart shown(*read, cart_->collection());
    if (shown.has_tag(addition.tag) || (is_only_one && shown.has_item(addition.item)))
      return known->second = read->returned;
  }
  return kNever;
}

// A fault does not take from a replica what had settled before it; that would be a missing sync, not a merge. A node
// may pass writes on to another, and lag behind them itself, but then its reads would show that.
std::optional<Cause> Merges::why_later_may_miss(const Operation& later, const Operation& write) {
  const std::optional<Cause> cause = lag_.behind(write, later);
  if (!cause || lag_.had_reached_every_node(write, later)) return std::nullopt;
  const bool keeps_own_writes =
      cause->kind == Cause::kAssumedLag || (cause->kind == Cause::kFault && effect_of(*cause->fault) == Effect::kDown);
  if (!keeps_own_writes || !lag_.share_a_replica(write, later)) return cause;
  return observed().refutes_own_lag(later.start() - write.end()) ? std::nullopt : cause;
}

// Clocks let an earlier write win only if they are wrong. But some stores, such as CouchDB, count versions instead, and
// there it can win if the later write had not seen it. That takes a fault, or a lag that the run's reads do not refute.
std::optional<Cause> Merges::why_earlier_may_win(const Operation& earlier, const Operation& write) {
  if (const Event* fault = wrong_clock(input_, earlier, write)) return Cause{Cause::kWrongClock, fault};
  if (in_one_clock_tick(earlier, write)) return Cause{Cause::kOverlap};
  if (const std::optional<Cause> forgotten = lag_.forgotten(earlier, write)) return forgotten;
  if (!lag_.behind(earlier, write)) return std::nullopt;
  const Nanos undisturbed = std::min(lag_.next_fault_after(earlier.end()), write.start()) - earlier.end();
  const bool is_refuted = observed().refutes_lag(earlier.node(), write.node(), undisturbed);
  if (const Event* fault = lag_.fault_during(earlier.start(), is_refuted ? earlier.end() : write.end()))
    return Cause{Cause::kFault, fault};
  return is_refuted || lag_.share_a_replica(earlier, write) ? std::nullopt : std::optional(Cause{Cause::kAssumedLag});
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
  if (!lag_.is_replicated()) return found;
  const Nanos spread = removal.end() + Lag::kUnderLoad;
  if (const Event* fault = lag_.fault_during(removal.start(), spread)) return Cause{Cause::kFault, fault};
  if (found) return found;
  // A write that waits for fewer than all its replicas leaves the others behind for a moment.
  const bool leaves_one_behind = input_.promises.guarantees.copies > input_.history.test.write_quorum;
  if (leaves_one_behind || lag_.unsettled_fault(removal.start(), spread) != nullptr) return Cause{Cause::kAssumedLag};
  return lag_.behind(removal, removal);
}

std::string Merges::no_cause_of_loss(std::string_view name) const {
  if (input_.promises.merge != kLastWriteWins) return "";
  return fmt::format(
      " Last-write-wins does not explain it: no write that the read can reflect overlapped {}, {}or was earlier by "
      "less "
      "than a clock was wrong.",
      name, lag_.is_replicated() ? "can have missed it on a replica that was behind, " : "");
}

std::string Merges::no_cause_of_return(std::string_view name) const {
  if (input_.promises.merge != kUnion) return no_cause_of_loss(name);
  return fmt::format(" A union does not explain it: no write overlapped {}, and {}.", name,
                     lag_.is_replicated() ? "neither a fault nor the store's declaration lets a replica be behind"
                                          : "there is no other replica");
}

}  // namespace checkers

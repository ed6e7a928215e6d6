#include "checkers/quorum_reads/overlap.h"

#include <fmt/format.h>

#include <algorithm>
#include <span>

#include "checkers/common/effects.h"

namespace checkers {
namespace {

// The homes that acknowledged the write. `acks` lists fallbacks too.
const List& homes_of(const Operation& write) {
  return write.field(write.field("hints").integer() > 0 ? "homes" : "acks").list();
}

}  // namespace

Overlap::Overlap(const CheckerInput& input) : replicas_(input.promises.replicas) {
  // A read of a segregated cart consists of many requests, each with a quorum of its own.
  if (input.promises.store.is_external() || input.history.test.segregated_carts) return;
  steady_until_ = input.lost_disks.beyond(0).value_or(Nanos::max());
  for (const Event* fault : input.operations.faults()) {
    const Effect effect = effect_of(*fault);
    if (effect == Effect::kJoins || effect == Effect::kLeaves || effect == Effect::kRemoved)
      steady_until_ = std::min(steady_until_, fault->time);
  }
}

// Other checkers look at the final reads.
bool Overlap::is_checkable(const Operation& read) const {
  return !read.strict && read.end() < steady_until_ && read.is(Op::kRead) && !read.final();
}

std::optional<std::string> Overlap::why_sloppy(const Operation& read, const Operation& write) const {
  if (!is_checkable(read)) return std::nullopt;
  const List& homes = homes_of(write);
  const std::span answered(read.field("acks").list());
  // Answers after the first R may have come when the reply was already computed.
  for (const Value& node : answered.first(std::min(answered.size(), static_cast<size_t>(read.r)))) {
    if (std::ranges::count(homes, node) > 0)
      return fmt::format("the home {} acknowledged the write, and answered the read", node.string());
  }
  const Value& down = read.field("down");
  if (down.is_null() || read.r + std::ssize(homes) <= replicas_) return std::nullopt;
  for (const Value& home : homes) {
    if (std::ranges::count(down.list(), home) > 0) continue;
    return fmt::format(
        "the home {} acknowledged the write, and was not known to be down. No fallback may count in its place, and any "
        "{} of the {} homes include one that has the write",
        home.string(), read.r, replicas_);
  }
  return std::nullopt;
}

void OverlappingWrites::add(const Operation& write) {
  if (!write.strict && write.end() >= overlap_.steady_until_) return;
  const int homes = write.strict ? write.w : static_cast<int>(homes_of(write).size());
  int64_t& first = (write.strict ? strict_ : sloppy_).try_emplace(homes, write.returned).first->second;
  first = std::min(first, write.returned);
}

// Of sloppy reads, this counts only those that skipped no home.
bool OverlappingWrites::before(const Operation& read) const {
  if (!read.strict && !(overlap_.is_checkable(read) && read.field("down") == Value(List()))) return false;
  const std::map<int, int64_t>& writes = read.strict ? strict_ : sloppy_;
  return std::any_of(writes.upper_bound(overlap_.replicas_ - read.r), writes.end(),
                     [&](const auto& first) { return first.second < read.invoked; });
}

}  // namespace checkers

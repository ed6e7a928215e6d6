#include "checkers/collections/observed_lag.h"

#include <algorithm>
#include <set>
#include <unordered_map>

namespace checkers {
namespace {

constexpr int64_t kEnoughReads = 8;  // so many observations refute a lag

bool has_enough_within(const std::vector<Nanos>& arrivals, Nanos lag) {
  return std::ranges::upper_bound(arrivals, lag) - arrivals.begin() >= kEnoughReads;
}

}  // namespace

ObservedLag::ObservedLag(const CheckerInput& input) {
  for (const KeyOperations& key : input.operations.by_key()) {
    const CartHistory cart(key, collection_of(input.history.test));
    follow_additions(cart);
    note_own_reads(key, cart);
  }
  for (auto& [nodes, arrivals] : arrivals_) std::ranges::sort(arrivals);
  std::ranges::sort(own_arrivals_);
}

// Reads only sample the lag, so it may be twice the longest that they show, and some more.
bool ObservedLag::may_be_unseen(Nanos lag) const { return lag <= 2 * longest_ + std::chrono::milliseconds(100); }

// Where nodes mostly miss even their own additions, no second version exists that could spread.
bool ObservedLag::refutes_lag(const std::string& from, const std::string& to, Nanos lag) const {
  if (may_be_unseen(lag)) return false;
  if (own_misses_ >= kEnoughReads && own_misses_ > 3 * std::ssize(own_arrivals_)) return true;
  const auto arrivals = arrivals_.find({from, to});
  return arrivals != arrivals_.end() && has_enough_within(arrivals->second, lag);
}

// A node that misses its own additions is not behind if only the first of each key ever shows up: it drops the others.
bool ObservedLag::refutes_own_lag(Nanos lag) const {
  if (own_misses_ > 0) return own_misses_ >= kEnoughReads && !shows_later_additions_ && !may_be_unseen(lag);
  return lag > std::chrono::milliseconds(100) && has_enough_within(own_arrivals_, lag);
}

void ObservedLag::follow_additions(const CartHistory& cart) {
  struct Followed {
    const Addition* addition = nullptr;
    Nanos missed{0};
    std::set<std::string> arrived = {};
  };
  std::unordered_map<std::string_view, int> times_added;
  for (const Addition& addition : cart.additions()) ++times_added[addition.item];
  std::vector<Followed> followed;
  for (const Addition& addition : cart.additions()) {
    const bool is_told_apart = cart.collection() == Collection::kCart || times_added[addition.item] == 1;
    if (addition.operation->ok() && is_told_apart) followed.push_back({&addition});
  }
  for (const Operation* read : cart.reads()) {
    const ShownCart shown(*read, cart.collection());
    const std::string node = read->node();
    for (auto& [addition, missed, arrived] : followed) {
      const Operation& add = *addition->operation;
      if (add.invoked > read->returned) break;
      if (shown.shows(*addition)) {
        longest_ = std::max(longest_, missed);
        shows_later_additions_ = shows_later_additions_ || addition != &cart.additions().front();
        if (arrived.insert(node).second) arrivals_[{add.node(), node}].push_back(read->end() - add.end());
      } else if (!read->final() && addition->hidden_from > read->returned) {
        missed = read->start() - add.end();
      }
    }
  }
}

// Takes only reads that no other write can have disturbed.
void ObservedLag::note_own_reads(const KeyOperations& key, const CartHistory& cart) {
  auto addition = cart.additions().begin();
  const Operation* latest = nullptr;  // the write that began last
  const Addition* alone = nullptr;    // its addition, if it was acknowledged and overlaps no earlier write
  int64_t others_over = -1;
  for (auto each = key.operations.begin(); each != key.operations.end(); ++each) {
    const Operation& operation = **each;
    const Addition* added = addition != cart.additions().end() && addition->operation == *each ? &*addition++ : nullptr;
    if (operation.failed()) continue;
    if (operation.f() != "read") {
      if (latest != nullptr) others_over = std::max(others_over, latest->returned);
      latest = &operation;
      alone = operation.ok() && others_over < operation.invoked ? added : nullptr;
      continue;
    }
    const bool is_overtaken = each + 1 != key.operations.end() && each[1]->invoked < operation.returned;
    if (alone == nullptr || !operation.ok() || operation.final() || is_overtaken) continue;
    const Operation& add = *alone->operation;
    if (add.returned > operation.invoked || add.node() != operation.node()) continue;
    if (ShownCart(operation, cart.collection()).shows(*alone)) {
      own_arrivals_.push_back(operation.end() - add.end());
    } else {
      ++own_misses_;
    }
  }
}

}  // namespace checkers

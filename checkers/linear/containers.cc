#include "checkers/linear/containers.h"

#include <algorithm>
#include <bit>
#include <limits>
#include <map>
#include <utility>

namespace checkers::linear {
namespace {

using Stays = std::vector<Stay>;  // in order of the returns of their insertions

// False if the insertion and the removal overlap, so that one may directly follow the other.
bool lasts(const Stay& stay) { return stay.in.returned < stay.out.called; }

// The first removal to return that found nothing while something was inside.
std::optional<Conflict> false_empty(const Stays& stays, std::span<const Period> empties) {
  std::vector<std::pair<int64_t, int64_t>> filled;  // open intervals, disjoint and sorted
  for (const Stay& stay : stays) {
    if (!lasts(stay)) continue;
    if (filled.empty() || filled.back().second <= stay.in.returned)
      filled.emplace_back(stay.in.returned, stay.out.called);
    filled.back().second = std::max(filled.back().second, stay.out.called);
  }
  const Period* first = nullptr;
  for (const Period& empty : empties) {
    const auto later = std::ranges::partition_point(filled, [&](const auto& one) { return one.first < empty.called; });
    if (later == filled.begin() || std::prev(later)->second <= empty.returned) continue;
    if (first == nullptr || empty.returned < first->returned) first = &empty;
  }
  if (first == nullptr) return std::nullopt;
  return Conflict{filling(stays, *first), *first};
}

// The first element to leave a queue before one that was ahead of it.
std::optional<Conflict> overtaking(const Stays& stays) {
  std::vector<const Stay*> slowest;  // among the first 1, 2, 3 … stays, the one whose removal is called last
  for (const Stay& stay : stays)
    slowest.push_back(slowest.empty() || slowest.back()->out.called < stay.out.called ? &stay : slowest.back());
  std::optional<Conflict> first;
  for (const Stay& stay : stays) {
    if (first && first->stays[1].out.returned <= stay.out.returned) continue;
    const auto ahead =
        std::ranges::partition_point(stays, [&](const Stay& one) { return one.in.returned < stay.in.called; });
    if (ahead == stays.begin()) continue;
    const Stay& other = *slowest[static_cast<size_t>(ahead - stays.begin() - 1)];
    if (stay.out.returned < other.out.called) first = Conflict{{other, stay}};
  }
  return first;
}

// Takes away elements that can be the lowest of a stack, as long as there are any. That frees moments for the others.
// If an operation has a free moment, then one is the call of some operation. So the calls are the only moments here.
class Peeling {
 public:
  explicit Peeling(const Stays& stays) : stays_(stays), waiting_(stays.size(), 0), spans_(stays.size()) {
    for (uint32_t i = 0; i < stays.size(); ++i) {
      if (!lasts(stays[i])) continue;
      waiting_[i] = 2;
      for (const Period* period : {&stays[i].in, &stays[i].out})
        calls_.push_back({period->called, period->returned, i});
    }
    std::ranges::sort(calls_, {}, &Period::called);
    leaves_ = std::bit_ceil(calls_.size() + 1);
    nodes_.resize(2 * leaves_);
    fill_tree();
  }

  // The elements that are left.
  Stays rest() {
    free_moments(1, 0);
    while (!lowest_.empty()) {
      const auto [from, to] = spans_[lowest_.back()];
      lowest_.pop_back();
      take_away(1, 0, leaves_, from, to);
      free_moments(1, 0);
    }
    Stays rest;
    for (size_t i = 0; i < stays_.size(); ++i) {
      if (waiting_[i] > 0) rest.push_back(stays_[i]);
    }
    return rest;
  }

 private:
  static constexpr int32_t kFreed = 1 << 30;
  static constexpr int64_t kNobodyWaits = std::numeric_limits<int64_t>::min();

  // A node of a binary tree over `calls_`.
  struct Node {
    int32_t fewest = kFreed;        // the fewest elements inside at any of its moments, before what ancestors took
    int32_t taken = 0;              // elements that were taken away from all of its moments
    int64_t latest = kNobodyWaits;  // the latest return of its operations that have no free moment yet
  };

  void fill_tree() {
    std::vector<int32_t> changes(calls_.size() + 1, 0);
    const auto place = [&](auto is_before) {
      return static_cast<uint32_t>(std::ranges::partition_point(calls_, is_before, &Period::called) - calls_.begin());
    };
    for (size_t i = 0; i < stays_.size(); ++i) {
      if (waiting_[i] == 0) continue;
      spans_[i] = {place([&](int64_t call) { return call <= stays_[i].in.returned; }),
                   place([&](int64_t call) { return call < stays_[i].out.called; })};
      ++changes[spans_[i].first];
      --changes[spans_[i].second];
    }
    int32_t inside = 0;
    for (size_t i = 0; i < calls_.size(); ++i) nodes_[leaves_ + i] = {inside += changes[i], 0, calls_[i].returned};
    for (size_t node = leaves_; --node > 0;) update(node);
  }

  void update(size_t node) {
    const Node &left = nodes_[2 * node], &right = nodes_[2 * node + 1];
    nodes_[node].fewest = std::min(left.fewest, right.fewest) - nodes_[node].taken;
    nodes_[node].latest = std::max(left.latest, right.latest);
  }

  // `node` has the moments [first, end). An element is taken away from the moments [from, to).
  void take_away(size_t node, size_t first, size_t end, size_t from, size_t to) {
    if (to <= first || end <= from || from == to) return;
    if (from <= first && end <= to) {
      --nodes_[node].fewest;
      ++nodes_[node].taken;
      return;
    }
    take_away(2 * node, first, (first + end) / 2, from, to);
    take_away(2 * node + 1, (first + end) / 2, end, from, to);
    update(node);
  }

  void free_moments(size_t node, int32_t taken_above) {
    if (nodes_[node].fewest > taken_above) return;
    if (node >= leaves_) {
      nodes_[node].fewest = kFreed;
      return release(1, 0, leaves_, node - leaves_);
    }
    free_moments(2 * node, taken_above + nodes_[node].taken);
    free_moments(2 * node + 1, taken_above + nodes_[node].taken);
    update(node);
  }

  // Gives the free `moment` to all operations that are open at it.
  void release(size_t node, size_t first, size_t end, size_t moment) {
    if (first > moment || nodes_[node].latest < calls_[moment].called) return;
    if (node >= leaves_) {
      nodes_[node].latest = kNobodyWaits;
      if (--waiting_[calls_[first].position] == 0) lowest_.push_back(calls_[first].position);
      return;
    }
    release(2 * node, first, (first + end) / 2, moment);
    release(2 * node + 1, (first + end) / 2, end, moment);
    update(node);
  }

  const Stays& stays_;
  std::vector<uint8_t> waiting_;                      // of each stay, the operations without a free moment
  std::vector<std::pair<uint32_t, uint32_t>> spans_;  // of each stay, the moments at which it is surely inside
  std::vector<Period> calls_;                         // Period::position is the stay
  size_t leaves_ = 0;
  std::vector<Node> nodes_;
  std::vector<uint32_t> lowest_;  // stays that can be taken away
};

// Shrinks elements without a lowest one to a few early ones. Leaving out elements never causes a conflict.
Stays few_of(Stays stuck) {
  size_t work = 32 * stuck.size() + 1'000'000;
  const auto try_without = [&](size_t from, size_t to) {
    Stays rest = stuck;
    rest.erase(rest.begin() + static_cast<ptrdiff_t>(from), rest.begin() + static_cast<ptrdiff_t>(to));
    work -= std::min(work, rest.size());
    rest = Peeling(rest).rest();
    if (!rest.empty()) stuck = std::move(rest);
  };
  for (size_t kept = 2; kept < stuck.size(); kept *= 2) try_without(kept, stuck.size());
  for (size_t length = stuck.size() / 2; length > 0 && work > 0; length = std::min(length, stuck.size()) / 2) {
    for (size_t to = stuck.size(); to > 0 && work > 0;) {
      const size_t from = to - std::min(to, length);
      try_without(from, to);
      to = std::min(from, stuck.size());
    }
  }
  return stuck;
}

std::optional<Conflict> no_lowest(const Stays& stays) {
  Stays stuck = Peeling(stays).rest();
  if (stuck.empty()) return std::nullopt;
  return Conflict{few_of(std::move(stuck))};
}

// Of a conflict with an empty answer and one of order, the one that shows first.
std::optional<Conflict> first_of(std::optional<Conflict> of_empty, std::optional<Conflict> of_order) {
  if (!of_empty || !of_order) return of_empty ? std::move(of_empty) : std::move(of_order);
  const bool order_first = std::ranges::any_of(
      of_order->stays, [&](const Stay& stay) { return stay.out.returned < of_empty->empty->returned; });
  return order_first ? std::move(of_order) : std::move(of_empty);
}

// Decides which unanswered pops took which of the elements that nobody returned.
//
// A candidate says for some elements that one of the first n unanswered pops took them. The others stay for ever. Each
// conflict of a candidate says which elements must leave sooner, and mostly that is only one.
class UnansweredPops {
 public:
  explicit UnansweredPops(ContainerHistory& history) : history_(history) {}

  ContainerAnswer decide(Budget& budget) {
    std::optional<Conflict> last;
    for (std::vector<Candidate> open(1); !open.empty();) {
      if (budget.spent()) return {.decided = false};
      const Candidate candidate = std::move(open.back());
      open.pop_back();
      if (!has_enough_pops(candidate)) continue;
      budget.advance(0, 1);
      for (Stay& stay : history_.stays) {
        if (!stay.was_returned()) stay.out.called = call_of(pops_for(candidate, stay));
      }
      std::optional<Conflict> conflict = false_empty(history_.stays, history_.empties);
      if (!conflict) conflict = no_lowest(history_.stays);
      if (!conflict) return {};
      last = conflict;
      add_remedies(std::move(*conflict), candidate, open);
    }
    return {std::move(last)};
  }

 private:
  using Candidate = std::map<uint32_t, size_t>;  // from a value to n

  size_t never() const { return history_.unanswered.size() + 1; }
  int64_t call_of(size_t n) const { return n == never() ? kOpen : history_.unanswered[n - 1]; }
  size_t pops_for(const Candidate& candidate, const Stay& stay) const {
    const auto found = candidate.find(stay.value);
    return found == candidate.end() ? never() : found->second;
  }

  static bool has_enough_pops(const Candidate& candidate) {
    std::vector<size_t> limits;
    for (const auto& [value, n] : candidate) limits.push_back(n);
    std::ranges::sort(limits);
    size_t needed = 0;
    return std::ranges::all_of(limits, [&needed](size_t n) { return ++needed <= n; });
  }

  static bool holds(const Conflict& conflict) {
    return conflict.empty ? !filling(conflict.stays, *conflict.empty).empty() : !Peeling(conflict.stays).rest().empty();
  }

  // Lets each element leave as soon as it can without ending the conflict. One of them has to leave sooner still.
  void add_remedies(Conflict conflict, const Candidate& candidate, std::vector<Candidate>& open) const {
    for (Stay& stay : conflict.stays) {
      if (stay.was_returned()) continue;
      size_t ends_it = 0, keeps_it = pops_for(candidate, stay);
      while (keeps_it - ends_it > 1) {
        const size_t n = (ends_it + keeps_it) / 2;
        stay.out.called = call_of(n);
        (holds(conflict) ? keeps_it : ends_it) = n;
      }
      stay.out.called = call_of(keeps_it);
      if (ends_it > 0) open.emplace_back(candidate)[stay.value] = ends_it;
    }
  }

  ContainerHistory& history_;
};

}  // namespace

std::vector<Stay> filling(std::span<const Stay> stays, const Period& period) {
  std::vector<Stay> chain;
  auto next = stays.begin();
  for (int64_t moment = period.called; moment <= period.returned; moment = chain.back().out.called) {
    const Stay* longest = nullptr;
    for (; next != stays.end() && next->in.returned < moment; ++next) {
      if (next->out.called > (longest != nullptr ? longest->out.called : moment)) longest = &*next;
    }
    if (longest == nullptr) return {};
    chain.push_back(*longest);
  }
  return chain;
}

ContainerAnswer check_distinct(Container container, ContainerHistory history, Budget& budget) {
  std::ranges::stable_sort(history.stays, {}, [](const Stay& stay) { return stay.in.returned; });
  const bool queue = container == Container::kQueue;
  // For a stack, suppose at first that the earliest unanswered pop can take any number of elements.
  size_t unreturned = 0;
  for (Stay& stay : history.stays) {
    if (stay.was_returned()) continue;
    if (const size_t removal = queue ? unreturned : 0; removal < history.unanswered.size())
      stay.out.called = history.unanswered[removal];
    ++unreturned;
  }
  std::optional<Conflict> conflict = first_of(false_empty(history.stays, history.empties),
                                              queue ? overtaking(history.stays) : no_lowest(history.stays));
  if (conflict || queue || unreturned < 2 || history.unanswered.empty()) return {std::move(conflict)};
  return UnansweredPops(history).decide(budget);
}

}  // namespace checkers::linear

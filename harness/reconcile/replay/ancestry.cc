#include "harness/reconcile/replay/ancestry.h"

#include <algorithm>
#include <ranges>

namespace harness::reconcile {

size_t Ancestry::add(std::string state, std::vector<size_t> parents) {
  versions_.push_back({std::move(state), std::move(parents)});
  return versions_.size() - 1;
}

std::vector<size_t> Ancestry::latest_common(size_t a, size_t b) const {
  constexpr unsigned kBeforeA = 1, kBeforeB = 2, kBeforeCommon = 4;
  std::vector<unsigned> marks(std::max(a, b) + 1);
  marks[a] |= kBeforeA;
  marks[b] |= kBeforeB;
  std::vector<size_t> latest;
  for (size_t version = marks.size(); version-- > 0;) {
    if (marks[version] == (kBeforeA | kBeforeB)) {
      latest.insert(latest.begin(), version);
      marks[version] |= kBeforeCommon;
    }
    for (const size_t parent : versions_[version].parents) marks[parent] |= marks[version];
  }
  return latest;
}

size_t Ancestry::joined(const std::vector<size_t>& ancestors, const Merge& merge) {
  size_t all = ancestors.at(0);
  for (const size_t next : ancestors | std::views::drop(1)) {
    const std::pair both(all, next);
    if (!joined_.contains(both)) {
      const size_t ancestor = joined(latest_common(all, next), merge);
      joined_[both] = add(merge(state_of(all), state_of(next), state_of(ancestor)), {all, next});
    }
    all = joined_[both];
  }
  return all;
}

}  // namespace harness::reconcile

#include "harness/search/fuzz/seed_set.h"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <iterator>

namespace harness {

namespace {

// True if no seed lies between a range that ends at `last` and one that begins at `first`.
bool no_gap(uint64_t last, uint64_t first) { return first <= last || first - last == 1; }

std::optional<uint64_t> parse_seed(std::string_view text) {
  uint64_t seed = 0;
  const char* const end = text.data() + text.size();
  const auto [stop, error] = std::from_chars(text.data(), end, seed);
  if (error != std::errc() || stop != end) return std::nullopt;
  return seed;
}

}  // namespace

void SeedSet::add(uint64_t first, uint64_t last) {
  auto range = ranges_.upper_bound(first);
  if (range != ranges_.begin() && no_gap(std::prev(range)->second, first)) --range;
  while (range != ranges_.end() && no_gap(last, range->first)) {
    first = std::min(first, range->first);
    last = std::max(last, range->second);
    range = ranges_.erase(range);
  }
  ranges_[first] = last;
}

void SeedSet::add(const SeedSet& other) {
  for (const auto& [first, last] : other.ranges_) add(first, last);
}

SeedSet SeedSet::without(const SeedSet& other) const {
  SeedSet rest = *this;
  for (const auto& [first, last] : other.ranges_) {
    auto range = rest.ranges_.upper_bound(first);
    if (range != rest.ranges_.begin() && std::prev(range)->second >= first) --range;
    while (range != rest.ranges_.end() && range->first <= last) {
      const auto [cut_first, cut_last] = *range;
      range = rest.ranges_.erase(range);
      if (cut_first < first) rest.ranges_[cut_first] = first - 1;
      if (cut_last > last) rest.ranges_[last + 1] = cut_last;
    }
  }
  return rest;
}

int64_t SeedSet::size() const {
  constexpr uint64_t kMost = INT64_MAX;
  uint64_t count = 0;
  for (const auto& [first, last] : ranges_) count = std::min(kMost, count + std::min(kMost, last - first) + 1);
  return static_cast<int64_t>(count);
}

std::string to_text(const SeedSet& seeds) {
  std::string text;
  for (const auto& [first, last] : seeds.ranges()) {
    if (!text.empty()) text += ',';
    text += first == last ? std::to_string(first) : fmt::format("{}-{}", first, last);
  }
  return text;
}

std::optional<SeedSet> parse_seeds(std::string_view text) {
  SeedSet seeds;
  if (text.empty()) return seeds;
  for (size_t begin = 0; begin <= text.size();) {
    const size_t end = std::min(text.find(',', begin), text.size());
    const std::string_view range = text.substr(begin, end - begin);
    const size_t dash = range.find('-');
    const auto first = parse_seed(range.substr(0, dash));
    const auto last = dash == std::string_view::npos ? first : parse_seed(range.substr(dash + 1));
    if (!first || !last || *last < *first) return std::nullopt;
    seeds.add(*first, *last);
    begin = end + 1;
  }
  return seeds;
}

}  // namespace harness

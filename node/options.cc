#include "node/options.h"

#include <charconv>

namespace node {

std::string RingKind::to_string() const { return (cut == Cut::kTokens ? "tokens:" : "equal:") + std::to_string(count); }

std::expected<RingKind, std::string> RingKind::parse(std::string_view text) {
  const size_t colon = text.find(':');
  const std::string_view cut = text.substr(0, colon);
  RingKind ring;
  bool good = cut == "tokens" || cut == "equal";
  if (cut == "equal") ring = {Cut::kEqual, kPartitions};
  if (colon != std::string_view::npos) {
    const std::string_view count = text.substr(colon + 1);
    const auto [end, error] = std::from_chars(count.data(), count.data() + count.size(), ring.count);
    good = good && error == std::errc() && end == count.data() + count.size();
  }
  if (good) return ring;
  return std::unexpected("ring '" + std::string(text) + "' is not tokens[:count] or equal[:partitions]");
}

std::expected<void, std::string> good_name(const std::string& name) {
  constexpr size_t kMaxNameBytes = 15;
  constexpr std::string_view kAllowed = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789_-";
  if (!name.empty() && name.size() <= kMaxNameBytes && name.find_first_not_of(kAllowed) == std::string::npos) return {};
  return std::unexpected("name '" + name + "' is not 1 to 15 characters of A-Z a-z 0-9 _ -");
}

std::string_view name_of(Mode mode) {
  switch (mode) {
    case Mode::kStrict:
      return "strict";
    case Mode::kSloppy:
      return "sloppy";
    case Mode::kLin:
      return "lin";
  }
  return "";
}

std::string_view name_of(Merge merge) {
  switch (merge) {
    case Merge::kObservedRemove:
      return "observed-remove";
    case Merge::kUnion:
      return "union";
    case Merge::kLastWriteWins:
      return "last-write-wins";
  }
  return "";
}

}  // namespace node

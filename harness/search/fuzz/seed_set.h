// A set of seeds. It is stored as ranges, so that a million consecutive seeds take no more memory than one.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>

namespace harness {

class SeedSet {
 public:
  // Maps the first seed of each range to the last seed of that range. Ranges neither overlap nor touch.
  using Ranges = std::map<uint64_t, uint64_t>;

  void add(uint64_t first, uint64_t last);  // adds the seeds from `first` to `last`, both included
  void add(uint64_t seed) { add(seed, seed); }
  void add(const SeedSet& other);
  SeedSet without(const SeedSet& other) const;

  const Ranges& ranges() const { return ranges_; }
  bool empty() const { return ranges_.empty(); }
  // The number of seeds, or INT64_MAX if there are more.
  int64_t size() const;
  friend bool operator==(const SeedSet&, const SeedSet&) = default;

 private:
  Ranges ranges_;
};

// For example "1-1000,1007,2001-3000". The empty set is "".
std::string to_text(const SeedSet& seeds);
// Reads what to_text() writes. Returns nothing for any other text.
std::optional<SeedSet> parse_seeds(std::string_view text);

}  // namespace harness

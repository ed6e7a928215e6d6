// Generates random histories. patterns.cc lists what they contain.
#pragma once

#include <array>
#include <bitset>
#include <cstdint>
#include <vector>

#include "harness/reconcile/base/history.h"

namespace harness::reconcile {

// The first histories are short and have plain names, so that a mistake in the merge itself is the first to be
// reported.
inline constexpr int kPlainHistories = 50;

struct Drawing {
  int histories = 1000;
  uint64_t seed = 1;
  bool removals = true;
  bool crashes = true;  // whether there are crashes and restarts
  bool large = true;    // whether there are histories with hundreds of updates
};

// A seed has two endless sequences of histories: the small ones, and the large ones.
struct HistoryId {
  int index = 0;
  bool large = false;
};

// By the index in patterns().
inline constexpr size_t kMaxPatterns = 32;
struct PatternUse {
  std::bitset<kMaxPatterns> possible;  // under the rules of the search
  std::array<int, kMaxPatterns> histories = {};
};

// The result depends only on the first three arguments. The history's patterns are added to `use`.
std::vector<Step> draw_history(const Rules& rules, const Drawing& drawing, HistoryId id, PatternUse* use = nullptr);
// Returns the index of the history's setting, of which there are `count`. The first `count` histories take them all.
size_t draw_setting(size_t count, const Drawing& drawing, HistoryId id);

// Takes histories from the two sequences, so that both get the same share of the work (Outcome::work).
class Mixture {
 public:
  Mixture(const Rules& rules, const Drawing& drawing) : has_large_(drawing.large && rules.state_limit == 0) {}

  HistoryId next() const;
  void finish(HistoryId id, size_t work);

 private:
  const bool has_large_;
  int small_ = 0, large_ = 0;
  size_t small_work_ = 0, large_work_ = 0;
};

}  // namespace harness::reconcile

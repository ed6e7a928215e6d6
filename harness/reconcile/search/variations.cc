#include "harness/reconcile/search/variations.h"

#include <algorithm>
#include <bit>
#include <random>

#include "harness/reconcile/models/model.h"

namespace harness::reconcile {

namespace {

class Variations {
 public:
  Variations(std::vector<Step>& steps, const Rules& rules, uint64_t seed)
      : steps_(steps), rules_(rules), random_(seed) {}

  bool chance(int percent) { return pick(100) < percent; }

  // People start from a shared document, type runs, and make several edits in a row.
  void add_edits(bool removals) {
    const int runs = one_of({0, 10, 40}), bursts = one_of({0, 30, 70}), transactions = one_of({0, 60, 90});
    const std::vector<Step> given = std::exchange(steps_, {});
    if (chance(50)) {
      steps_.push_back({.choice = any_choice(), .count = 2 + pick(one_of({3, 3, 3, 30})), .vary = pick(2)});
      exchange_all();
    }
    for (Step step : given) {
      if (step.updates()) step.choice = any_choice();
      if (step.updates() && step.count == 1 && chance(runs)) {
        step.count = 2 + pick(3);
        step.vary = pick(2);
      }
      steps_.push_back(step);
      while (step.updates() && step.count == 1 && chance(bursts)) {
        step.what = removals && chance(40) ? Do::kRemove : Do::kUpdate;
        step.choice = any_choice();
        step.joined = chance(transactions);
        steps_.push_back(step);
      }
    }
  }

  // Only a state that was saved can arrive late, so there are saves without a load too.
  void add_live_steps() {
    const int reloads = one_of({0, 5, 25}), saves = one_of({0, 20}), syncs = one_of({0, 50, 100});
    if (chance(50)) exchange_all();
    for (Step step : std::exchange(steps_, {})) {
      if (!step.joined && chance(saves)) steps_.push_back({.what = Do::kPersist, .replica = step.replica});
      if (!step.joined && chance(reloads)) steps_.push_back({.what = Do::kReload, .replica = step.replica});
      if (step.what == Do::kMerge && rules_.features.sync && chance(syncs)) step.what = Do::kSync;
      steps_.push_back(step);
    }
  }

  // Updates rarely become stable by chance, so the replicas exchange all that they have now and then.
  void add_collections() {
    const int rate = one_of({0, 10, 30});
    for (const Step& step : std::exchange(steps_, {})) {
      steps_.push_back(step);
      if (chance(rate / 2)) exchange_all();
      if (chance(rate)) steps_.push_back({.what = Do::kCollect, .replica = pick(rules_.replicas)});
    }
  }

  void add_clocks() {
    constexpr int64_t kEpochMs = 1'800'000'000'000;  // in January 2027; the real date would make seeds unrepeatable
    constexpr int64_t kDayMs = 86'400'000;
    const int64_t unit = one_of({1, 1000});
    const int64_t start = rules_.limits.allows_clocks(kEpochMs * unit, kEpochMs * unit) ? kEpochMs * unit : 0;
    int64_t now = start;
    for (Step& step : steps_) {
      if (!step.updates()) continue;
      const int64_t gap = one_of<int64_t>({0, 0, 0, 1, 1000, 600'000, kDayMs, 30 * kDayMs});
      const int64_t later = now + gap * unit * (1 + pick(6));
      if (rules_.limits.allows_clocks(start, later)) now = later;
      step.clock = now;
    }
  }

  // If r1 makes the longest series, two others become r11 and r10. Its name is then a prefix of theirs, and its 11th
  // update looks like the first of r11 if no separator is used.
  void add_similar_actors() {
    const int busiest = std::ranges::max_element(steps_, {}, &Step::count)->replica;
    for (int i = 1; i < std::min(rules_.replicas, 3); ++i) {
      const int replica = (busiest + i) % rules_.replicas;
      steps_.insert(steps_.begin(), {.what = Do::kRestart, .replica = replica, .actor = (busiest + 1) * 10 + i % 2});
    }
  }

 private:
  using Do = Step::Do;

  int pick(int end) { return static_cast<int>(random_() % static_cast<uint64_t>(end)); }
  uint32_t any_choice() { return static_cast<uint32_t>(random_()); }
  template <typename T>
  T one_of(std::initializer_list<T> values) {
    return values.begin()[random_() % values.size()];
  }

  void exchange_all() {
    const Do what = rules_.merges ? Do::kMerge : Do::kCatchUp;
    for (int other = 1; other < rules_.replicas; ++other) steps_.push_back({.what = what, .other = other});
    for (int other = 1; other < rules_.replicas; ++other) steps_.push_back({.what = what, .replica = other});
  }

  std::vector<Step>& steps_;
  const Rules& rules_;
  std::mt19937_64 random_;
};

}  // namespace

std::vector<Step> with_variations(std::vector<Step> steps, const Rules& rules, const Drawing& drawing, int index,
                                  bool plain) {
  Variations variations(steps, rules, std::rotl(drawing.seed, 32) + static_cast<uint64_t>(index));
  if (has_edits(rules.kind)) variations.add_edits(drawing.removals);
  if (rules.features.collect) variations.add_collections();
  if (rules.features.live) variations.add_live_steps();
  if (!plain && has_times(rules.kind) && variations.chance(50)) variations.add_clocks();
  if (!plain && drawing.crashes && !steps.empty() && variations.chance(33)) variations.add_similar_actors();
  return steps;
}

}  // namespace harness::reconcile

#include "harness/reconcile/search/generator.h"

#include <rapidcheck.h>

#include <algorithm>
#include <array>

#include "harness/reconcile/search/variations.h"

namespace harness::reconcile {

namespace {

constexpr int kSteps = 36;                // the length of the longest ordinary history
constexpr int kStepsPerReplica = 4;       // with many replicas, the longest history has this many steps per replica
constexpr int kStepsForStateLimit = 300;  // long enough to show whether a state grows without bound
// Each generated history is longer than the previous one. After this many histories, they start short again.
constexpr int kLengthsRepeat = 50;
constexpr int kOneInSoManyIsWide = 50;
constexpr int kMostActors = 40;  // the most actors in a history that wide_history() generates
constexpr uint32_t kAnyChoice = 1 << 20;
// The first histories have plain names and no series, so that a mistake in the merge itself is the first to be
// reported.
constexpr int kPlainHistories = 50;
constexpr int kOneInSoManyHasSeries = 25;
constexpr int kOneInSoManyIsLarge = 100;
constexpr int kLastName = 100;  // as Step::vary: the item, or else the innermost key

// What the series of a history do.
struct Growth {
  int updates;   // the least number of updates by each author
  int vary = 0;  // see Step::vary
  int authors = 1;
  bool removes = false;  // whether the author then removes as much
  bool deltas = false;   // whether deltas are delivered although whole states could be merged; each costs a request
};
// Large histories are expensive, because each request carries the whole state. So there are few, and they follow this
// list and not chance. The numbers lie just beyond popular limits: 100, 128, 256 and, with two authors, 512.
constexpr std::array<Growth, 10> kLargeHistories = {{
    {.updates = 260, .vary = 1},
    {.updates = 260},
    {.updates = 130, .vary = kLastName, .removes = true},
    {.updates = 260, .vary = kLastName, .authors = 2},
    {.updates = 130, .deltas = true},
    {.updates = 130, .vary = 2, .deltas = true},
    {.updates = 130, .vary = 1, .removes = true},
    {.updates = 65, .vary = 1, .authors = 2},
    {.updates = 260},
    {.updates = 65, .authors = 2},
}};

// Draws a number from 0 to `end` - 1. Without resize(), RapidCheck would use only a part of that range, depending on
// its size parameter.
template <typename T>
T below(T end) {
  return *rc::gen::resize(rc::kNominalSize, rc::gen::inRange<T>(0, end));
}

Step a_step(Step::Do what, const Rules& rules, uint32_t choices) {
  Step step{.what = what, .replica = below(rules.replicas), .choice = below(choices)};
  const bool needs_another = what == Step::Do::kMerge && rules.replicas > 1;
  step.other = needs_another ? (step.replica + 1 + below(rules.replicas - 1)) % rules.replicas : below(rules.replicas);
  return step;
}

// Generates a history in which each kind of step has a random weight. Some histories also use only the first few of the
// possible operations. Such skewed histories find bugs that need many steps on one item, which uniform weights would
// rarely produce (Groce et al., "Swarm testing", 2012).
std::vector<Step> mixed_history(const Rules& rules, const Drawing& drawing, int length,
                                const std::shared_ptr<const Names>& names = nullptr) {
  using enum Step::Do;
  const auto weight = [](bool possible, size_t least, size_t most) {
    return possible ? least + below(most - least + 1) : 0;
  };
  const bool several = rules.replicas > 1;
  const bool deltas = several && rules.deltas != Deltas::kNone;
  // Generate no crashes if the test limits the size of a CRDT state. Each crash creates a new actor id, so crashes make
  // even a correct state grow.
  const size_t crashes = weight(drawing.crashes && rules.state_limit == 0, 0, 1);
  const auto what = rc::gen::weightedElement<Step::Do>({{weight(true, 1, 6), kUpdate},
                                                        {weight(drawing.removals, 1, 6), kRemove},
                                                        {weight(!rules.local, 1, 3), kRead},
                                                        {weight(several && rules.merges, deltas ? 0 : 2, 8), kMerge},
                                                        {weight(deltas, 1, 5), kDeliver},
                                                        {weight(deltas, 0, 2), kCatchUp},
                                                        {crashes, kPersist},
                                                        {crashes, kCrash}});
  // Awkward names matter most where several of them meet.
  const uint32_t choices = names ? *rc::gen::element<uint32_t>(1, kAnyChoice, kAnyChoice, kAnyChoice, kAnyChoice)
                                 : *rc::gen::element<uint32_t>(1, 1, 2, kAnyChoice, kAnyChoice);
  std::vector<Step> steps;
  for (int i = 0; i < length; ++i) {
    const Step::Do next = *what;
    const bool updates = next == kUpdate || next == kRemove;
    Step step = a_step(next, rules, updates ? choices : kAnyChoice);
    step.names = names;
    // Half of the clients read just before they update. The others act on an old read, or on none.
    if (updates && !rules.local && below(2) == 0) steps.push_back({.what = kRead, .replica = step.other});
    steps.push_back(step);
  }
  return steps;
}

// A history in which dozens of actors make one update each, most of them after merging the updates of others.
std::vector<Step> wide_history(const Rules& rules, const Drawing& drawing) {
  using enum Step::Do;
  std::vector<Step> steps;
  for (int actors = kMostActors / 2 + 1 + below(kMostActors / 2); actors > 0; --actors) {
    Step step = a_step(kMerge, rules, kAnyChoice);
    const auto then = [&](Step::Do what) {
      step.what = what;
      steps.push_back(step);
    };
    if (below(2) == 0) then(rules.merges ? kMerge : kCatchUp);
    step.other = step.replica;
    if (!rules.local && below(4) > 0) then(kRead);
    then(drawing.removals && below(5) == 0 ? kRemove : kUpdate);
    then(kRestart);
  }
  return steps;
}

// A history in which dozens of updates are all concurrent. One replica gathers them, and their authors forget them.
std::vector<Step> concurrent_history(const Rules& rules, const Drawing& drawing) {
  using enum Step::Do;
  constexpr int kStepsAfter = 4;
  const uint32_t choices = *rc::gen::element<uint32_t>(1, kAnyChoice);
  std::vector<Step> steps;
  for (int actors = kMostActors / 2 + 1 + below(kMostActors / 2); actors > 0; --actors) {
    const int author = 1 + below(rules.replicas - 1);
    steps.push_back({.what = kUpdate, .replica = author, .other = author, .choice = below(choices)});
    steps.push_back({.what = rules.merges ? kMerge : kCatchUp, .other = author});
    steps.push_back({.what = kCrash, .replica = author});
  }
  std::ranges::copy(mixed_history(rules, drawing, kStepsAfter), std::back_inserter(steps));
  return steps;
}

// Ends the history with two replicas that apply all deltas that they lack.
std::vector<Step> with_catch_ups(const Rules& rules, std::vector<Step> steps) {
  if (rules.deltas == Deltas::kNone || rules.replicas == 1) return steps;
  steps.push_back(a_step(Step::Do::kCatchUp, rules, kAnyChoice));
  steps.push_back(a_step(Step::Do::kCatchUp, rules, kAnyChoice));
  return steps;
}

// Appends copies of `series` that make `updates` updates in all. After each copy the author exchanges states with
// another replica, which is one series behind. A count that wraps around, or is compared as text, then meets an earlier
// count that seems to be greater.
void append_series(std::vector<Step>& steps, const Rules& rules, Step series, int updates) {
  using enum Step::Do;
  constexpr int kUsualCount = 70;  // no copy may reach 128, or a signed byte could wrap around unseen
  const int author = series.replica;
  const int peer = (author + 1) % rules.replicas;
  const bool by_deltas = rules.deltas != Deltas::kNone;
  const int pieces = std::max(2, 1 + updates / kUsualCount);
  for (int left = pieces; left > 0 && updates > 0; --left) {
    const int even = updates / left;
    series.count = left == 1 ? updates : std::max(1, even - even / 4 + below(even / 2 + 1));
    updates -= series.count;
    // Writes that saw nothing would pile up as siblings, and a series without new names is meant to stay cheap.
    if (!rules.local && series.vary == 0) steps.push_back({.what = kRead, .replica = author});
    steps.push_back(series);
    if (below(4) > 0) steps.push_back({.what = kMerge, .replica = author, .other = peer});
    if (left > 1 || below(2) == 0)
      steps.push_back({.what = by_deltas ? kCatchUp : kMerge, .replica = peer, .other = author});
  }
}

// A few ordinary steps, then the series, then more ordinary steps on the states that these have left.
std::vector<Step> growing_history(Rules rules, const Drawing& drawing, const Growth& growth) {
  constexpr int kStepsAround = 8;
  if (rules.merges && !growth.deltas) rules.deltas = Deltas::kNone;
  std::vector<Step> steps = mixed_history(rules, drawing, below(kStepsAround));
  Step series = a_step(Step::Do::kUpdate, rules, kAnyChoice);
  series.vary = growth.vary;
  const int updates = growth.updates + below(growth.updates / 16 + 1);
  for (int author = 0; author < growth.authors; ++author) {
    // The second author is the replica before the first, which has not received the first author's updates.
    series.other = series.replica = (series.replica + rules.replicas - 1) % rules.replicas;
    append_series(steps, rules, series, updates);
  }
  if (growth.removes && drawing.removals) {
    // One series, so that the other replicas still hold all that it removes.
    steps.push_back({.what = Step::Do::kRead, .replica = series.replica});
    series.what = Step::Do::kRemove;
    series.count = updates;
    series.choice = below(kAnyChoice);
    steps.push_back(series);
  }
  const std::vector<Step> rest = mixed_history(rules, drawing, kStepsAround / 2 + below(kStepsAround));
  steps.insert(steps.end(), rest.begin(), rest.end());
  return steps;
}

// Names can only be confused if several are used, which takes some steps. But long names make each step expensive.
std::vector<Step> awkward_history(const Rules& rules, const Drawing& drawing, int length, size_t family) {
  constexpr int kFewSteps = 10;
  constexpr size_t kLongName = 1000;
  const auto names = std::make_shared<const Names>(awkward_names(family, rules.limits));
  return mixed_history(rules, drawing, names->items[0].size() > kLongName ? kFewSteps / 2 : std::max(length, kFewSteps),
                       names);
}

Growth some_growth() {
  return {4 + below(*rc::gen::element(8, 16, 32)), *rc::gen::element(0, 0, 1, 1, 2, kLastName), 1 + below(4) / 3,
          below(4) == 0, below(2) == 0};
}

// A limit on the size of a state is meant for a few short names.
bool is_plain(const Rules& rules, int index) { return rules.state_limit > 0 || index < kPlainHistories; }

std::vector<Step> history_with_index(const Rules& rules, const Drawing& drawing, int index) {
  const bool varied = !is_plain(rules, index);
  const auto is_turn = [index](int period, int turn) { return index % period == turn; };
  if (drawing.crashes && rules.state_limit == 0 && is_turn(kOneInSoManyIsWide, kOneInSoManyIsWide - 1)) {
    if (rules.replicas > 1 && index / kOneInSoManyIsWide % 2 == 1) return concurrent_history(rules, drawing);
    return with_catch_ups(rules, wide_history(rules, drawing));
  }
  if (varied && is_turn(kOneInSoManyIsLarge, kOneInSoManyIsLarge - 2)) {
    const auto turn = static_cast<size_t>(index / kOneInSoManyIsLarge);
    return growing_history(rules, drawing, kLargeHistories[turn % kLargeHistories.size()]);
  }
  if (varied && is_turn(kOneInSoManyHasSeries, 0)) return growing_history(rules, drawing, some_growth());

  const int longest = rules.state_limit > 0 ? kStepsForStateLimit : std::max(kSteps, kStepsPerReplica * rules.replicas);
  const int period = std::min(drawing.histories, kLengthsRepeat);
  const int size = 1 + (longest - 1) * (index % period + 1) / period;
  const int length = size - below((size + 1) / 2);
  if (!varied || is_turn(2, 0)) return with_catch_ups(rules, mixed_history(rules, drawing, length));
  return with_catch_ups(rules,
                        awkward_history(rules, drawing, length, static_cast<size_t>(index - kPlainHistories) / 2));
}

}  // namespace

std::vector<Step> draw_history(const Rules& rules, const Drawing& drawing, int index) {
  const rc::Gen<std::vector<Step>> history = rc::gen::exec([&] { return history_with_index(rules, drawing, index); });
  const rc::Random random({drawing.seed, static_cast<uint64_t>(index), 0, 0});
  return with_variations(history(random, rc::kNominalSize).value(), rules, drawing, index, is_plain(rules, index));
}

}  // namespace harness::reconcile

// Each history first chooses its own patterns and rates, many of which are zero, and then its steps. Such skewed
// histories find bugs that uniform ones would rarely reach (Groce et al., "Swarm testing", 2012). They also get past a
// frequent bug, because some of them lack what it needs.
#include "harness/reconcile/search/generator.h"

#include <algorithm>

#include "harness/reconcile/search/patterns.h"

namespace harness::reconcile {

namespace {

class Generator {
 public:
  Generator(const Rules& rules, const Drawing& drawing, HistoryId id, PatternUse& use)
      : s_(rules, drawing, id), use_(use) {}

  std::vector<Step> run() {
    constexpr size_t kUsualSteps = 64;
    s_.steps.reserve(kUsualSteps);
    choose_weights();
    add_patterns(Pattern::Place::kRates);
    // Few operations meet often. Awkward names matter most where several of them meet.
    if (!has_edits(s_.rules.kind)) {
      s_.rates.choices = s_.rates.names ? s_.one_of<uint32_t>({1, kAnyChoice, kAnyChoice, kAnyChoice, kAnyChoice})
                                        : s_.one_of<uint32_t>({1, 1, 2, kAnyChoice, kAnyChoice});
    }
    add_patterns(Pattern::Place::kOpening);
    s_.has_begun = true;
    add_steps_and_runs();
    add_patterns(Pattern::Place::kClosing);
    return std::move(s_.steps);
  }

 private:
  void choose_weights() {
    using enum Step::Do;
    const Rules& rules = s_.rules;
    const bool several = rules.replicas > 1;
    // Each delta of a series costs a request.
    const bool deltas = s_.uses_deltas =
        several && rules.deltas != Deltas::kNone && (!s_.id.large || !rules.merges || s_.chance(33));
    s_.busiest = s_.any_replica();
    s_.rates.weight(kUpdate) = s_.between(1, 6) + (rules.state_limit > 0 ? 4 : 0);
    s_.rates.weight(kRemove) = s_.drawing.removals ? s_.between(1, 6) : 0;
    s_.rates.weight(kRead) = rules.local ? 0 : s_.between(1, 3);
    s_.rates.weight(kMerge) = several && rules.merges ? s_.between(deltas ? 0 : 2, 8) : 0;
    s_.rates.weight(kDeliver) = deltas ? s_.between(1, 5) : 0;
    s_.rates.weight(kCatchUp) = deltas ? s_.between(0, 2) : 0;
  }

  // Decides whether this history has the pattern.
  bool chooses(size_t index, Pattern::Place place) {
    const Pattern& pattern = patterns()[index];
    if (pattern.place != place || !pattern.is_possible(s_)) return false;
    // A limit on the size of a state is meant for a few short names.
    const bool is_plain = s_.rules.state_limit > 0 || s_.id.index < kPlainHistories;
    const int share = s_.id.large ? pattern.shares.large : is_plain ? pattern.shares.plain : pattern.shares.small;
    const bool chosen = share == 100 || s_.chance(share);
    use_.possible.set(index);
    use_.histories[index] += chosen;
    return chosen;
  }

  void add_patterns(Pattern::Place place) {
    for (size_t i = 0; i < patterns().size(); ++i) {
      if (chooses(i, place)) patterns()[i].add(s_);
    }
  }

  // A run takes the place of some random steps.
  void add_steps_and_runs() {
    constexpr int kMaxPlaces = 3;
    const int length = s_.rates.steps > 0 ? s_.rates.steps : usual_length();
    std::vector<std::pair<int, size_t>> runs;  // before which random step, and which pattern
    for (size_t i = 0; i < patterns().size(); ++i) {
      for (int left = chooses(i, Pattern::Place::kRuns) ? s_.between(1, kMaxPlaces) : 0; left > 0; --left)
        runs.emplace_back(s_.below(length), i);
    }
    for (int step = 0; step < length; ++step) {
      for (const auto& [place, pattern] : runs) {
        if (place == step) patterns()[pattern].add(s_);
      }
      if (runs.empty() || step % 2 == 1) s_.add_random_step();
    }
  }

  // Each small history may be longer than the previous one, until they start short again.
  int usual_length() {
    constexpr int kSteps = 36;                // the length of the longest one
    constexpr int kStepsPerReplica = 4;       // or this, with many replicas
    constexpr int kStepsForStateLimit = 300;  // long enough to show whether a state grows without bound
    constexpr int kStepsForNames = 10;        // names can only be confused if several are used
    constexpr int kLengthsRepeat = 50;
    const int longest =
        s_.rules.state_limit > 0 ? kStepsForStateLimit : std::max(kSteps, kStepsPerReplica * s_.rules.replicas);
    const int period = std::min(s_.drawing.histories, kLengthsRepeat);
    const int size = 1 + (longest - 1) * (s_.id.index % period + 1) / period;
    return std::max(size - s_.below((size + 1) / 2), s_.rates.names ? kStepsForNames : 1);
  }

  Script s_;
  PatternUse& use_;
};

}  // namespace

std::vector<Step> draw_history(const Rules& rules, const Drawing& drawing, HistoryId id, PatternUse* use) {
  PatternUse unused;
  return Generator(rules, drawing, id, use != nullptr ? *use : unused).run();
}

// Each round through the settings starts at a random one, since patterns and lengths take turns too.
size_t draw_setting(size_t count, const Drawing& drawing, HistoryId id) {
  const auto index = static_cast<size_t>(id.index);
  return (index + rc::Random({drawing.seed, index / count, id.large, 1}).next() % count) % count;
}

// A large history starts only once a part of its work is saved up, so that a short search stays short.
HistoryId Mixture::next() const {
  constexpr size_t kLeastWorkPerUpdate = 8;
  const size_t needed = large_work_ + kLeastWorkPerUpdate * static_cast<size_t>(size_of_large(large_));
  const bool large = has_large_ && small_ >= kPlainHistories && small_work_ >= needed;
  return {large ? large_ : small_, large};
}

void Mixture::finish(HistoryId id, size_t work) {
  ++(id.large ? large_ : small_);
  (id.large ? large_work_ : small_work_) += work;
}

}  // namespace harness::reconcile

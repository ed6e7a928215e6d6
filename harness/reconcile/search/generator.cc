// Each history first chooses its own rates, many of which are zero, and then its steps at those rates. Such skewed
// histories find bugs that uniform ones would rarely reach (Groce et al., "Swarm testing", 2012). They also get past a
// frequent bug, because some of them lack what it needs.
#include "harness/reconcile/search/generator.h"

#include <rapidcheck/Random.h>

#include <algorithm>
#include <array>
#include <numeric>

namespace harness::reconcile {

namespace {

constexpr int kSteps = 36;                // the length of the longest small history
constexpr int kStepsPerReplica = 4;       // with many replicas, the longest history has this many steps per replica
constexpr int kStepsForStateLimit = 300;  // long enough to show whether a state grows without bound
// Each small history may be longer than the previous one. After this many histories, they start short again.
constexpr int kLengthsRepeat = 50;
constexpr int kMaxNewActors = 40;
constexpr int kMaxUpdates = 880;  // a saved history may have 900
// A count that wraps around is noticed when it meets an earlier one. So no series is as long as the range of a signed
// byte.
constexpr int kMaxSeries = 70;
constexpr uint32_t kAnyChoice = 1 << 20;
constexpr int kLastName = 100;  // as Step::vary: the item, or else the innermost key

// A search has only about a dozen large histories, so they go through all sizes and kinds of growth in turn. The sizes
// lie a little beyond powers of two.
int size_of_large(int index) { return 72 << (index % 4); }
int growth_of_large(int index) { return std::array{kLastName, 0, 1}[static_cast<size_t>(index % 3)]; }

class Generator {
 public:
  Generator(const Rules& rules, const Drawing& drawing, HistoryId id)
      : rules_(rules),
        drawing_(drawing),
        id_(id),
        // A limit on the size of a state is meant for a few short names.
        is_plain_(!id.large && (rules.state_limit > 0 || id.index < kPlainHistories)),
        // Each crash creates a new actor, and so makes even a correct state grow.
        new_actors_(drawing.crashes && rules.state_limit == 0 ? kMaxNewActors : 0),
        random_({drawing.seed, static_cast<uint64_t>(id.index), id.large, 0}) {}

  std::vector<Step> run() {
    choose_rates();
    add_beginning();
    has_begun_ = true;
    if (id_.large) add_growth();
    for (int left = length(); left > 0; --left) add_step();
    if (uses_deltas_) add_ending();
    if (!is_plain_ && has_times(rules_.kind) && chance(50)) add_clocks();
    return std::move(steps_);
  }

 private:
  using Do = Step::Do;
  static constexpr size_t kSorts = static_cast<size_t>(Do::kCatchUp) + 1;

  int below(int end) { return static_cast<int>(random_.next() % static_cast<uint64_t>(end)); }
  int between(int min, int max) { return min + below(max - min + 1); }
  uint32_t any_choice() { return static_cast<uint32_t>(below(kAnyChoice)); }
  bool chance(int percent) { return percent > 0 && below(100) < percent; }
  template <typename T>
  T one_of(std::initializer_list<T> values) {
    return values.begin()[random_.next() % values.size()];
  }
  int& weight(Do what) { return weights_[static_cast<size_t>(what)]; }
  int total_weight() const { return std::reduce(weights_.begin(), weights_.end()); }

  void choose_rates() {
    const bool several = rules_.replicas > 1;
    // Each delta of a series costs a request.
    uses_deltas_ = several && rules_.deltas != Deltas::kNone && (!id_.large || !rules_.merges || chance(33));
    busiest_ = below(rules_.replicas);
    weight(Do::kUpdate) = between(1, 6) + (rules_.state_limit > 0 ? 4 : 0);
    weight(Do::kRemove) = drawing_.removals ? between(1, 6) : 0;
    weight(Do::kRead) = rules_.local ? 0 : between(1, 3);
    weight(Do::kMerge) = several && rules_.merges ? between(uses_deltas_ ? 0 : 2, 8) : 0;
    weight(Do::kDeliver) = uses_deltas_ ? between(1, 5) : 0;
    weight(Do::kCatchUp) = uses_deltas_ ? between(0, 2) : 0;
    weight(Do::kCrash) = weight(Do::kPersist) = new_actors_ > 0 && chance(id_.large ? 20 : 50) ? 1 : 0;
    if (uses_deltas_ && rules_.deltas == Deltas::kAny) overtaken_ = one_of({0, 30});
    if (!is_plain_ && !id_.large) choose_unusual_input();
    // In a text, any names stand for wide characters, which are too common to wait for the later histories.
    if (is_plain_ && rules_.kind == "text" && chance(25))
      names_ = std::make_shared<const Names>(plain_names(rules_.limits));
    // Awkward names matter most where several of them meet.
    choices_ = names_ ? one_of<uint32_t>({1, kAnyChoice, kAnyChoice, kAnyChoice, kAnyChoice})
                      : one_of<uint32_t>({1, 1, 2, kAnyChoice, kAnyChoice});
    if (has_edits(rules_.kind)) {
      choices_ = kAnyChoice;
      bursts_ = one_of({0, 30, 70});
      transactions_ = one_of({0, 60, 90});
      aimed_ = one_of({0, 70, 100, 100});
      around_ = drawing_.removals ? one_of({10, 30}) : 0;
      aim_ = one_of({Step::Aim::kSequence, Step::Aim::kSequence, Step::Aim::kMap});
      if (series_ == 0) series_ = one_of({0, 10, 40});
    }
    if (rules_.features.undo) undos_ = one_of({0, 0, 20, 50});
    if (rules_.features.collect) collections_ = one_of({0, 10, 30});
    if (!rules_.features.live) return;
    reloads_ = one_of({0, 5, 25});
    saves_ = one_of({0, 20});
    syncs_ = rules_.features.sync ? one_of({0, 50, 100}) : 0;
    unread_ = one_of({0, 0, 0, 50, 100});
  }

  void choose_unusual_input() {
    if (id_.index % 2 == 1) {
      const auto family = static_cast<size_t>(id_.index - kPlainHistories) / 2;
      names_ = std::make_shared<const Names>(awkward_names(family, rules_.limits));
    } else if (new_actors_ > 0 && chance(8)) {
      forgets_ = chance(50) && rules_.replicas > 1;
      turnover_ = true;
      weight(Do::kUpdate) = 2 * total_weight();
      weight(Do::kCrash) = weight(Do::kPersist) = 0;
    } else if (chance(20)) {
      series_ = 50;
      max_series_ = one_of({4, 8, 16});
      vary_ = one_of({0, 0, 1, 1, 2, kLastName});
      focus_ = one_of({0, 80});
      room_ = 60;
    }
  }

  // The number of steps that remain after the growth of a large history.
  int length() {
    constexpr int kFewSteps = 10;
    constexpr size_t kLongName = 1000;
    if (id_.large) return between(4, 12);
    if (turnover_) return between(kMaxNewActors / 2, kMaxNewActors * 3 / 2);
    const int longest =
        rules_.state_limit > 0 ? kStepsForStateLimit : std::max(kSteps, kStepsPerReplica * rules_.replicas);
    const int period = std::min(drawing_.histories, kLengthsRepeat);
    const int size = 1 + (longest - 1) * (id_.index % period + 1) / period;
    const int length = size - below((size + 1) / 2);
    // Names can only be confused if several are used, which takes some steps. But long names make each step expensive.
    return !names_ ? length : names_->items[0].size() > kLongName ? kFewSteps / 2 : std::max(length, kFewSteps);
  }

  void add_beginning() {
    // If r1 is the busiest, two others become r11 and r10. Its name is then a prefix of theirs, and its 11th update
    // looks like the first of r11 if no separator is used.
    if (!is_plain_ && drawing_.crashes && chance(33)) {
      for (int i = 1; i < std::min(rules_.replicas, 3); ++i)
        push({.what = Do::kRestart, .replica = (busiest_ + i) % rules_.replicas, .actor = (busiest_ + 1) * 10 + i % 2});
    }
    if (has_edits(rules_.kind) && chance(rules_.kind == "document" ? 80 : 50)) {  // people start from a shared document
      if (rules_.kind == "document") {
        for (int left = between(1, 4); left > 0; --left) push_update({.choice = any_choice()});
      } else {
        push_update({.choice = any_choice(), .count = 2 + below(one_of({3, 3, 3, 30})), .vary = below(2)});
      }
      exchange_all();
    } else if (rules_.features.live && chance(50)) {
      exchange_all();
    }
  }

  // Deltas that came too early wait for the missing ones, or for a state that has those.
  void add_ending() {
    if (rules_.deltas == Deltas::kAny && rules_.merges && chance(50)) {
      overtaken_ = 100;
      for (int i = 0; i < 2; ++i) push(a_step(Do::kMerge));
    } else {
      for (int i = 0; i < 2; ++i) push(a_step(Do::kCatchUp));
    }
  }

  // Makes the many updates of a large history, at rates of their own. Each request may carry the whole state, so the
  // larger a history is, the more of its updates are in series.
  void add_growth() {
    constexpr int kMaxSizeTimesSteps = 25'600;
    const int size = size_of_large(id_.index) + below(size_of_large(id_.index) / 16);
    const int min_steps = 1 + 2 * size / kMaxSeries;
    const int max_steps = std::min(size, kMaxSizeTimesSteps * (rules_.features.live ? 2 : 1) / size);
    const auto usual = weights_;
    max_series_ = std::min(kMaxSeries, 2 * size / between(min_steps, one_of({min_steps, max_steps})));
    series_ = 100;
    vary_ = growth_of_large(id_.index);
    focus_ = one_of({50, 90, 100, 100});
    reads_first_ = vary_ == 0 ? 100 : 50;  // writes that saw nothing would pile up as siblings
    weight(Do::kUpdate) = weight(Do::kRemove) = 0;
    weight(Do::kUpdate) = std::max(1, total_weight() * one_of({1, 2, 8}) / 2);
    weight(Do::kRemove) = drawing_.removals ? weight(Do::kUpdate) * one_of({0, 0, 1, 2}) / 8 : 0;
    const int bursts = std::exchange(bursts_, 0);
    const int leaves_at = rules_.replicas > 1 && chance(50) ? below(size / 4) : size;
    while (added_ < size && room_ > 0) {
      if (added_ >= leaves_at && away_ < 0) away_ = other_than(busiest_);
      add_step();
    }
    weights_ = usual;
    bursts_ = bursts;
    series_ = focus_ = 0;
    if (drawing_.removals && chance(33)) {  // the others still hold all that this removes
      if (!rules_.local) push({.what = Do::kRead, .replica = busiest_});
      push_update({.what = Do::kRemove,
                   .replica = busiest_,
                   .other = busiest_,
                   .choice = any_choice(),
                   .count = size,
                   .vary = vary_});
    }
    if (const int back = std::exchange(away_, -1); back >= 0) {
      if (chance(50)) add_update({.replica = back, .other = back});
      exchange(busiest_, back);
      exchange(back, busiest_);
    }
  }

  int other_than(int replica) { return (replica + 1 + below(rules_.replicas - 1)) % rules_.replicas; }

  Step a_step(Do what) {
    Step step{.what = what, .replica = below(rules_.replicas), .choice = any_choice()};
    if (step.updates() && chance(focus_)) step.replica = busiest_;
    step.other = what == Do::kMerge ? other_than(step.replica) : below(rules_.replicas);
    return step;
  }

  void add_step() {
    size_t sort = 0;
    for (int left = below(total_weight()); left >= weights_[sort]; ++sort) left -= weights_[sort];
    const Step step = a_step(static_cast<Do>(sort));
    if (step.updates() && turnover_ && new_actors_ > 0) {
      add_visit(step);
    } else if (step.updates()) {
      add_update(step);
    } else if (step.what != Do::kCrash || new_actors_-- > 0) {
      push(step);
    }
    if (undos_ > 0 && chance(undos_ / 4)) add_undos(below(rules_.replicas));
    // Updates rarely become stable by chance, so the replicas exchange all that they have now and then.
    if (chance(collections_ / 2)) exchange_all();
    if (chance(collections_)) push(a_step(Do::kCollect));
  }

  // An update by a new actor. One that forgets has seen nothing, so all that the busiest replica gathers is concurrent.
  void add_visit(Step step) {
    --new_actors_;
    if (forgets_) step.replica = other_than(busiest_);
    step.other = step.replica;
    if (!forgets_ && rules_.replicas > 1 && chance(50)) exchange(step.replica, other_than(step.replica));
    push({.what = forgets_ ? Do::kCrash : Do::kRestart, .replica = step.replica});
    add_update(step);
    if (forgets_) exchange(busiest_, step.replica);
  }

  void add_update(Step step) {
    step.names = names_;
    step.choice = any_choice() % choices_;
    if (chance(series_)) {
      step.count = between(2, std::max(2, max_series_));
      step.vary = has_edits(rules_.kind) ? below(2) : vary_;
      if (id_.large) step.other = step.replica;
    }
    // The other clients act on an old read, or on none.
    if (!rules_.local && chance(reads_first_)) push({.what = Do::kRead, .replica = step.other});
    push_update(step);
    while (step.count == 1 && chance(bursts_)) {
      step.what = drawing_.removals && chance(40) ? Do::kRemove : Do::kUpdate;
      step.choice = any_choice();
      step.joined = chance(transactions_);
      push_update(step);
    }
    if (chance(undos_)) add_undos(step.replica);
  }

  void add_undos(int replica) {
    for (int undone = 0; undone == 0 || chance(50);) {
      const bool redoes = undone > 0 && rules_.features.redo && chance(50);
      push_update({.replica = replica, .operation = {{"op", redoes ? "redo" : "undo"}}});
      undone += redoes ? -1 : 1;
      if (undone == 0 && chance(50)) return;
    }
  }

  // `to` gets what `from` has.
  void exchange(int to, int from) {
    push({.what = rules_.merges ? Do::kMerge : Do::kCatchUp, .replica = to, .other = from});
  }
  void exchange_all() {
    for (int other = 1; other < rules_.replicas; ++other) exchange(0, other);
    for (int other = 1; other < rules_.replicas; ++other) exchange(other, 0);
  }

  void push_update(Step step) {
    constexpr int kReserve = 20;  // a series leaves room for the single updates after it
    step.count = std::max(1, std::min(step.count, room_ - kReserve));
    if (room_ == 0) return;
    room_ -= step.count;
    if (chance(aimed_)) step.aim = aim_;
    step.around = step.replica == busiest_ && has_begun_ && step.count == 1 && chance(around_);
    added_ += step.what == Do::kUpdate ? step.count : 0;
    push(std::move(step));
  }

  // Only a state that was saved can arrive late, so there are saves without a load too.
  void push(Step step) {
    const bool receives = step.what == Do::kMerge || step.what == Do::kDeliver || step.what == Do::kCatchUp;
    if (receives && (step.replica == away_ || (step.what == Do::kMerge && step.other == away_))) return;
    const bool may_interrupt = !step.joined && step.operation.is_null();  // a reload would end what can be undone
    if (may_interrupt && chance(saves_)) steps_.push_back({.what = Do::kPersist, .replica = step.replica});
    if (may_interrupt && chance(reloads_))
      steps_.push_back({.what = Do::kReload, .replica = step.replica, .unread = chance(unread_)});
    if (step.what == Do::kMerge && chance(overtaken_)) {
      steps_.push_back({.what = Do::kOvertake,
                        .replica = step.replica,
                        .other = step.other,
                        .choice = any_choice(),
                        .unread = chance(unread_)});
    }
    if (step.what == Do::kMerge && chance(syncs_)) step.what = Do::kSync;
    step.unread = chance(unread_);
    steps_.push_back(std::move(step));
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
      const int64_t later = now + gap * unit * between(1, 6);
      if (rules_.limits.allows_clocks(start, later)) now = later;
      step.clock = now;
    }
  }

  const Rules& rules_;
  const Drawing& drawing_;
  const HistoryId id_;
  const bool is_plain_;
  int new_actors_;          // how many more there may be
  int room_ = kMaxUpdates;  // for further updates
  int added_ = 0;           // updates so far, without removals
  rc::Random random_;
  std::vector<Step> steps_;

  std::array<int, kSorts> weights_ = {};  // by Step::Do
  std::shared_ptr<const Names> names_;
  uint32_t choices_ = kAnyChoice;  // updates use only the first so many of the possible operations
  int max_series_ = 4, vary_ = 0;
  int busiest_ = 0, away_ = -1;  // the replica that is away neither sends nor receives a state, and gets no delta
  Step::Aim aim_ = Step::Aim::kAnywhere;
  bool has_begun_ = false, uses_deltas_ = false;
  bool turnover_ = false, forgets_ = false;  // see add_visit()
  // Percentages of the updates: made at the busiest replica, read for by their client, being a series, followed by
  // another edit, in a transaction with the edit before, undone, aimed at one part of a document, and (at the busiest
  // replica) removing that part.
  int focus_ = 0, reads_first_ = 50, series_ = 0, bursts_ = 0, transactions_ = 0, undos_ = 0, aimed_ = 0, around_ = 0;
  // Percentages of all steps, and for the last two of the merges.
  int saves_ = 0, reloads_ = 0, unread_ = 0, collections_ = 0, syncs_ = 0, overtaken_ = 0;
};

}  // namespace

std::vector<Step> draw_history(const Rules& rules, const Drawing& drawing, HistoryId id) {
  return Generator(rules, drawing, id).run();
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

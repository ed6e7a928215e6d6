#include "harness/reconcile/search/patterns.h"

#include <algorithm>

#include "harness/reconcile/models/edit_model.h"

namespace harness::reconcile {

namespace {

using Do = Step::Do;

constexpr int kLastName = 100;  // as Step::vary: the item, or else the innermost key

// ---- Conditions

bool has_peers(const Script& s) { return s.rules.replicas > 1; }
bool is_edited(const Script& s) { return has_edits(s.rules.kind); }
bool is_live(const Script& s) { return s.rules.features.live; }
bool is_document(const Script& s) { return s.rules.kind == "document"; }
bool may_crash(const Script& s) { return s.new_actors > 0; }
bool has_any_order(const Script& s) { return s.uses_deltas && s.rules.deltas == Deltas::kAny; }

// ---- Rates

// Every other history has the next family of names, so that a short search meets them all.
void use_awkward_names(Script& s) {
  constexpr size_t kLongName = 1000;  // these make each step expensive
  const auto family = static_cast<size_t>(s.id.index - kPlainHistories) / 2;
  s.rates.names = std::make_shared<const Names>(awkward_names(family, s.rules.limits));
  if (s.rates.names->items[0].size() > kLongName) s.rates.steps = 5;
}

void use_visitors(Script& s) {
  s.rates.visitors = true;
  s.rates.visitors_forget = has_peers(s) && s.chance(50);
  s.rates.weight(Do::kUpdate) = 2 * s.rates.total_weight();
  s.rates.weight(Do::kCrash) = s.rates.weight(Do::kPersist) = 0;
  s.rates.steps = s.between(kMaxNewActors / 2, kMaxNewActors * 3 / 2);
}

void use_series(Script& s) {
  s.rates.series = 50;
  s.rates.max_series = s.one_of({4, 8, 16});
  s.rates.vary = s.one_of({0, 0, 1, 1, 2, kLastName});
  s.rates.at_busiest = s.one_of({0, 80});
  s.room = 60;
}

void use_one_container(Script& s) {
  s.rates.aimed = s.one_of({70, 100, 100});
  s.rates.aim = s.one_of({Step::Aim::kSequence, Step::Aim::kSequence, Step::Aim::kMap});
  s.rates.around = s.drawing.removals ? s.one_of({10, 30}) : 0;
}

// ---- Openings

// If r1 is the busiest, two others become r11 and r10. Its name is then a prefix of theirs, and its 11th update looks
// like the first of r11 if no separator is used.
void add_similar_actors(Script& s) {
  for (int i = 1; i < std::min(s.rules.replicas, 3); ++i)
    s.push(
        {.what = Do::kRestart, .replica = (s.busiest + i) % s.rules.replicas, .actor = (s.busiest + 1) * 10 + i % 2});
}

void add_shared_start(Script& s) {
  if (is_document(s)) {
    for (int left = s.between(1, 4); left > 0; --left) s.push_update({.choice = s.any_choice()});
  } else if (is_edited(s)) {
    s.push_update({.choice = s.any_choice(), .count = 2 + s.below(s.one_of({3, 3, 3, 30})), .vary = s.below(2)});
  }
  s.exchange_all();
}

// Each request may carry the whole state, so the larger a history is, the more of its updates are in series.
void set_rates_of_growth(Script& s, int size) {
  // A count that wraps around is noticed when it meets an earlier one. So no series is as long as the range of a signed
  // byte.
  constexpr int kMaxSeries = 70;
  constexpr int kMaxSizeTimesSteps = 25'600;
  const int min_steps = 1 + 2 * size / kMaxSeries;
  const int max_steps = std::min(size, kMaxSizeTimesSteps * (is_live(s) ? 2 : 1) / size);
  Rates& rates = s.rates;
  rates.max_series = std::min(kMaxSeries, 2 * size / s.between(min_steps, s.one_of({min_steps, max_steps})));
  rates.series = 100;
  rates.followed = 0;
  rates.vary = std::array{kLastName, 0, 1}[static_cast<size_t>(s.id.index % 3)];
  rates.at_busiest = s.one_of({50, 90, 100, 100});
  rates.after_read = rates.vary == 0 ? 100 : 50;  // writes that saw nothing would pile up as siblings
  rates.weight(Do::kUpdate) = rates.weight(Do::kRemove) = 0;
  rates.weight(Do::kUpdate) = std::max(1, rates.total_weight() * s.one_of({1, 2, 8}) / 2);
  rates.weight(Do::kRemove) = s.drawing.removals ? rates.weight(Do::kUpdate) * s.one_of({0, 0, 1, 2}) / 8 : 0;
}

void bring_back(Script& s) {
  const int back = std::exchange(s.away, -1);
  if (s.chance(50)) s.add_update({.replica = back, .other = back});
  const int peer = back == s.busiest ? s.other_than(back) : s.busiest;
  s.exchange(peer, back);
  s.exchange(back, peer);
}

// In half of the large histories, a replica is away during most of the updates.
void add_growth(Script& s) {
  const int size = size_of_large(s.id.index) + s.below(size_of_large(s.id.index) / 16);
  const Rates usual = s.rates;
  set_rates_of_growth(s, size);
  s.has_begun = true;
  const int leaves_at = has_peers(s) && s.chance(50) ? s.below(size / 4) : size;
  while (s.updates < size && s.room > 0) {
    if (s.updates >= leaves_at && s.away < 0) s.away = s.other_than(s.busiest);
    s.add_random_step();
  }
  const int vary = std::exchange(s.rates, usual).vary;
  s.rates.series = 0;
  s.rates.steps = s.between(4, 12);
  if (s.drawing.removals && s.chance(33)) {  // the others still hold all that this removes
    if (!s.rules.local) s.push({.what = Do::kRead, .replica = s.busiest});
    s.push_update({.what = Do::kRemove,
                   .replica = s.busiest,
                   .other = s.busiest,
                   .choice = s.any_choice(),
                   .count = size,
                   .vary = vary});
  }
  if (s.away >= 0) bring_back(s);
}

// ---- Runs

// The place at which the edits of a run meet: a map, list or text under one key of a document, or else the whole value.
class Spot {
 public:
  Spot(Script& script, size_t key) : s_(script), keys_(plain_names(script.rules.limits).keys) {
    key_ = keys_[key % keys_.size()];
    sort_ = s_.one_of({Container::kMap, Container::kList, Container::kText});
    choice_ = s_.any_choice();
  }

  void create(int replica) {
    if (is_document(s_)) return add(replica, {{"op", "set"}, {"path", path()}, {"shape", shape_of_filled(sort_)}});
    is_sequence(s_.rules.kind) ? insert(replica, 0, 3) : choose(replica, Do::kUpdate, choice_);
  }
  void remove(int replica) {
    if (is_document(s_)) return add(replica, {{"op", "remove"}, {"path", path()}});
    is_sequence(s_.rules.kind) ? erase(replica, 0, 3) : choose(replica, Do::kRemove, choice_);
  }
  // `joined`: in one transaction with the edit before.
  void edit(int replica, bool joined = false) {
    joined_ = joined;
    const bool removes = s_.drawing.removals && s_.chance(25);
    if (!has_indexes(s_.rules.kind)) return choose(replica, removes ? Do::kRemove : Do::kUpdate, choice_);
    if (!is_document(s_) || sort_ != Container::kMap)
      return removes ? erase(replica, s_.below(3), 1) : insert(replica, s_.below(3), 1);
    const Json inner = Json::array({key_, keys_[next_key_++ % keys_.size()]});
    add(replica, {{"op", removes ? "remove" : "set"}, {"path", inner}, {"shape", s_.one_of({0, 0, 0, 1, 4, 5})}});
  }
  void make_sequence() { sort_ = s_.one_of({Container::kList, Container::kText, Container::kText}); }
  void insert(int replica, int index, int length, int bytes = 1) {
    add(replica, {{"op", "insert"}, {"path", path()}, {"index", index}, {"length", length}, {"bytes", bytes}});
  }
  void erase(int replica, int index, int length) {
    add(replica, {{"op", "delete"}, {"path", path()}, {"index", index}, {"length", length}});
  }

 private:
  Json path() const { return Json::array({key_}); }
  void add(int replica, Json operation) {
    s_.push_update({.replica = replica, .operation = std::move(operation), .joined = std::exchange(joined_, false)});
  }
  void choose(int replica, Do what, uint32_t choice) {
    if (!s_.rules.local) s_.push({.what = Do::kRead, .replica = replica});
    // The same choice selects the same item or key. In a tree, it would add the same leaf again and again.
    s_.push_update({what, replica, replica, is_edited(s_) ? s_.any_choice() : choice});
  }

  Script& s_;
  const std::vector<std::string> keys_;
  std::string key_;
  Container sort_;
  uint32_t choice_;
  size_t next_key_ = 0;
  bool joined_ = false;
};

// People undo all that they did, down to the creation of what they worked on, and redo it.
void add_undo_run(Script& s) {
  const int replica = s.any_replica(), requests = s.between(2, 6), max_edits = s.between(1, 3);
  std::array spots = {Spot(s, 0), Spot(s, 1)};
  const int used = s.one_of({1, 1, 2});
  for (int i = 0; i < requests; ++i) {
    Spot& spot = spots[static_cast<size_t>(i % used)];
    if (i < used) spot.create(replica);
    for (int edit = 0, edits = i < used ? 0 : s.between(1, max_edits); edit < edits; ++edit)
      spot.edit(replica, edit > 0);
  }
  const int depth = s.one_of({requests, requests, s.between(1, requests)});
  for (int half = 0, halves = s.rules.features.redo ? s.between(2, 4) : 1; half < halves; ++half) {
    for (int i = 0; i < depth; ++i)
      s.push_update({.replica = replica, .operation = {{"op", half % 2 == 0 ? "undo" : "redo"}}});
  }
}

// Several replicas change the same two places: they edit what they share there, or each puts something else there.
void add_conflicts(Script& s) {
  std::array spots = {Spot(s, 0), Spot(s, 1)};
  const int first = s.any_replica();
  for (Spot& spot : spots) spot.create(first);
  s.exchange_all();
  for (int i = 0, writers = s.between(2, std::min(3, s.rules.replicas)); i < writers; ++i) {
    const int replica = (first + i) % s.rules.replicas;
    for (size_t key = 0; key < spots.size(); ++key)
      is_document(s) && s.chance(33) ? Spot(s, key).create(replica) : spots[key].edit(replica);
  }
  if (s.chance(50)) s.exchange_all();
}

// Each move is harmless at its own replica, but together they make a cycle.
void add_crossing_moves(Script& s) {
  const int first = s.any_replica(), second = s.other_than(first), node = s.between(1, 3);
  for (int left = s.between(2, 3); left > 0; --left)
    s.push_update({.replica = first, .operation = {{"op", "add"}, {"parent", 0}}});
  s.exchange(second, first);
  s.push_update({.replica = first, .operation = {{"op", "move"}, {"node", node}, {"parent", node + 1}}});
  s.push_update({.replica = second, .operation = {{"op", "move"}, {"node", node + 1}, {"parent", node}}});
}

void add_late_return(Script& s) {
  s.away = s.any_replica();
  s.add_update({.replica = s.away, .other = s.away});
  for (int left = s.between(4, 12); left > 0; --left) s.add_random_step();
  const int one = s.other_than(s.away), other = s.other_than(s.away);
  s.exchange(one, other);
  s.exchange(other, one);
  bring_back(s);
}

// One replica removes something, and drops what it kept of it. Then it hears of another's edit in or beside that.
void add_collected_removal(Script& s) {
  Spot spot(s, static_cast<size_t>(s.below(2)));
  const int remover = s.any_replica(), editor = s.other_than(remover), collector = s.other_than(editor);
  spot.create(s.any_replica());
  s.exchange_all();
  // Or the edit comes first, and has to wait for an insert that then arrives as garbage.
  const bool overtakes = is_document(s) && has_any_order(s) && s.rules.merges && s.chance(50);
  if (overtakes) {
    spot.edit(remover);
    s.exchange(editor, remover);
  }
  for (int left = s.between(1, 2); left > 0; --left) spot.edit(editor);
  spot.remove(remover);
  if (overtakes) s.push({.what = Do::kOvertake, .replica = collector, .other = remover});
  s.exchange(collector, remover);
  if (s.rules.features.collect) s.push({.what = Do::kCollect, .replica = collector});
  if (is_live(s) && s.chance(50)) s.push({.what = Do::kReload, .replica = collector});
  s.exchange(collector, editor);
  s.exchange(editor, collector);
}

// ---- Closings

// Libraries keep sequences in chunks, whose sizes are powers of two. This comes last, since it slows all later steps.
void add_long_insert(Script& s) {
  Spot spot(s, static_cast<size_t>(s.below(2)));
  const int author = s.any_replica(), chunk = 16 << s.below(7);
  spot.make_sequence();
  spot.create(author);
  spot.insert(author, 0, chunk + s.between(-4, 4), s.rates.names ? s.between(1, 4) : 1);
  if (s.chance(75)) s.exchange_all();
  for (int left = s.between(2, 6); left > 0; --left) {
    const int replica = s.any_replica(), index = s.one_of({chunk, chunk, chunk / 2, 2}) + s.between(-2, 1);
    const int length = s.one_of({1, 1, 3, chunk / 4});
    s.drawing.removals&& s.chance(40) ? spot.erase(replica, index, length) : spot.insert(replica, index, length);
  }
}

// Deltas that came too early wait for the missing ones, or for a state that has those.
void add_missing_deltas(Script& s) {
  const bool by_states = has_any_order(s) && s.rules.merges && s.chance(50);
  if (by_states) s.rates.overtaken = 100;
  for (int i = 0; i < 2; ++i) s.push(s.any_step(by_states ? Do::kMerge : Do::kCatchUp));
}

void add_clocks(Script& s) {
  constexpr int64_t kEpochMs = 1'800'000'000'000;  // in January 2027; the real date would make seeds unrepeatable
  constexpr int64_t kDayMs = 86'400'000;
  const int64_t unit = s.one_of({1, 1000});
  const int64_t start = s.rules.limits.allows_clocks(kEpochMs * unit, kEpochMs * unit) ? kEpochMs * unit : 0;
  int64_t now = start;
  for (Step& step : s.steps) {
    if (!step.updates()) continue;
    const int64_t gap = s.one_of<int64_t>({0, 0, 0, 1, 1000, 600'000, kDayMs, 30 * kDayMs});
    const int64_t later = now + gap * unit * s.between(1, 6);
    if (s.rules.limits.allows_clocks(start, later)) now = later;
    step.clock = now;
  }
}

// ---- What has run

// How many of the steps that were taken and not refused have this property.
template <typename Predicate>
auto steps_with(const Outcome& outcome, const Predicate& has) {
  return std::ranges::count_if(
      outcome.steps, [&has](const TakenStep& taken) { return taken.refusals < taken.step.count && has(taken.step); });
}

template <Do kWhat>
bool took(const Outcome& o) {
  return steps_with(o, [](const Step& step) { return step.what == kWhat; }) > 0;
}
bool updated(const Outcome& o) { return took<Do::kUpdate>(o) || took<Do::kRemove>(o); }
bool undid(const Outcome& o) {
  return steps_with(o, [](const Step& step) { return is_undo_or_redo(step.operation); }) > 0;
}
bool omitted_read(const Outcome& o) {
  return steps_with(o, [](const Step& step) { return step.unread; }) > 0;
}
bool had_series(const Outcome& o) {
  return steps_with(o, [](const Step& step) { return step.count > 1; }) > 0;
}
bool had_clock(const Outcome& o) {
  return steps_with(o, [](const Step& step) { return step.clock > 0; }) > 0;
}
bool had_numbered_actor(const Outcome& o) {
  return steps_with(o, [](const Step& step) { return step.actor > 0; }) > 0;
}
bool had_unusual_name(const Outcome& o) { return std::ranges::any_of(o.steps, &TakenStep::has_unusual_name); }

bool had_many_actors(const Outcome& outcome) {
  constexpr int kManyActors = 10;
  int writers = 0;
  std::bitset<kMostReplicas> has_written;  // the current actor of each replica
  for (const TakenStep& taken : outcome.steps) {
    auto written = has_written[static_cast<size_t>(taken.step.replica)];
    if (taken.step.what == Do::kCrash || taken.step.what == Do::kRestart) written = false;
    if (!taken.step.updates() || taken.refusals == taken.step.count || written) continue;
    written = true;
    ++writers;
  }
  return writers >= kManyActors;
}

bool was_large(const Outcome& outcome) {
  constexpr int kHundred = 100;
  int updates = 0;
  for (const TakenStep& taken : outcome.steps) updates += taken.step.updates() ? taken.step.count - taken.refusals : 0;
  return updates > kHundred;
}

using enum Pattern::Place;

// clang-format off
constexpr Pattern kPatterns[] = {
    {"crashes", kRates, {50, 50, 20}, may_crash,
     [](Script& s) { s.rates.weight(Do::kCrash) = s.rates.weight(Do::kPersist) = 1; }, took<Do::kCrash>},
    {"deltas that overtake states", kRates, {50, 50, 50}, has_any_order, [](Script& s) { s.rates.overtaken = 30; },
     took<Do::kDeliver>},
    {"unusual names", kRates, {0, 100, 0}, [](const Script& s) { return s.id.index % 2 == 1; }, use_awkward_names,
     had_unusual_name},
    {"many actors", kRates, {0, 8, 0}, [](const Script& s) { return may_crash(s) && !s.rates.names; }, use_visitors,
     had_many_actors},
    {"series", kRates, {0, 20, 0}, [](const Script& s) { return !s.rates.names && !s.rates.visitors; }, use_series,
     had_series},
    // In a text, any names stand for wide characters, which are too common to wait for the later histories.
    {"early wide characters", kRates, {25, 0, 0}, [](const Script& s) { return s.rules.kind == "text"; },
     [](Script& s) { s.rates.names = std::make_shared<const Names>(plain_names(s.rules.limits)); }, had_unusual_name},
    {"bursts of edits", kRates, {67, 67, 67}, is_edited,
     [](Script& s) { s.rates.followed = s.one_of({30, 70}), s.rates.joined = s.one_of({0, 60, 90}); }, updated},
    {"edits of one container", kRates, {75, 75, 75}, is_document, use_one_container, updated},
    {"typing", kRates, {67, 67, 0}, [](const Script& s) { return is_edited(s) && s.rates.series == 0; },
     [](Script& s) { s.rates.series = s.one_of({10, 40}); }, had_series},
    {"scattered undos", kRates, {50, 50, 50}, [](const Script& s) { return s.rules.features.undo; },
     [](Script& s) { s.rates.undone = s.one_of({20, 50}); }, undid},
    {"garbage collection", kRates, {67, 67, 67}, [](const Script& s) { return s.rules.features.collect; },
     [](Script& s) { s.rates.collections = s.one_of({10, 30}); }, took<Do::kCollect>},
    {"reloads", kRates, {67, 67, 67}, is_live, [](Script& s) { s.rates.reloads = s.one_of({5, 25}); },
     took<Do::kReload>},
    {"saves", kRates, {50, 50, 50}, is_live, [](Script& s) { s.rates.saves = 20; }, took<Do::kPersist>},
    {"syncs", kRates, {67, 67, 67}, [](const Script& s) { return s.rules.features.sync; },
     [](Script& s) { s.rates.syncs = s.one_of({50, 100}); }, took<Do::kSync>},
    {"omitted reads", kRates, {40, 40, 40}, is_live, [](Script& s) { s.rates.unread = s.one_of({50, 100}); },
     omitted_read},

    {"similar actor names", kOpening, {0, 33, 33}, [](const Script& s) { return may_crash(s) && has_peers(s); },
     add_similar_actors, had_numbered_actor},
    {"a shared start", kOpening, {65, 65, 65}, [](const Script& s) { return is_edited(s) || is_live(s); },
     add_shared_start, updated},
    {"hundreds of updates", kOpening, {0, 0, 100}, [](const Script&) { return true; }, add_growth, was_large},

    {"runs of undos", kRuns, {15, 25, 0}, [](const Script& s) { return is_document(s) && s.rules.features.undo; },
     add_undo_run, undid},
    {"conflicts in two places", kRuns, {0, 8, 10}, has_peers, add_conflicts, updated},
    {"crossing moves", kRuns, {10, 10, 0}, [](const Script& s) { return s.rules.kind == "tree" && has_peers(s); },
     add_crossing_moves, updated},
    {"a late return", kRuns, {0, 6, 0}, has_peers, add_late_return, updated},
    {"removals of what another replica edits", kRuns, {0, 8, 10},
     [](const Script& s) { return has_peers(s) && s.drawing.removals; }, add_collected_removal, took<Do::kRemove>, true},

    {"edits at the end of a chunk", kClosing, {0, 6, 0}, [](const Script& s) { return has_indexes(s.rules.kind); },
     add_long_insert, updated},
    {"missing deltas", kClosing, {100, 100, 100}, [](const Script& s) { return s.uses_deltas; }, add_missing_deltas,
     took<Do::kDeliver>},
    {"real times", kClosing, {0, 50, 50}, [](const Script& s) { return has_times(s.rules.kind); }, add_clocks,
     had_clock},
};
// clang-format on
static_assert(std::size(kPatterns) <= kMaxPatterns);

}  // namespace

std::span<const Pattern> patterns() { return kPatterns; }

void count_patterns(const PatternUse& drawn, const Outcome& outcome, PatternUse& all) {
  all.possible |= drawn.possible;
  for (size_t i = 0; i < std::size(kPatterns); ++i)
    all.histories[i] += drawn.histories[i] > 0 && kPatterns[i].has_run(outcome);
}

}  // namespace harness::reconcile

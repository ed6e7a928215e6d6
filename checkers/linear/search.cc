#include "checkers/linear/search.h"

#include <algorithm>
#include <bit>
#include <functional>
#include <list>
#include <tuple>
#include <utility>

#include "checkers/linear/table_model.h"

namespace checkers::linear {
namespace {

using Words = std::vector<uint64_t>;
constexpr uint32_t kNobody = ~uint32_t{0};

enum class Turn { kOrder, kNoOrder, kPaused, kOverBudget };  // how a turn of a search ends

template <typename Model>
class Search {
 public:
  // All searches of a model share `of_model`.
  Search(Model& model, const Ranks& ranks, Budget& budget, Budget::Memory& of_model)
      : model_(model), ranks_(ranks), budget_(budget), of_model_(of_model), memory_(budget) {}

  // Goes on for at most this many choices.
  Turn run(uint64_t choices);
  uint64_t configurations() const { return configurations_; }
  uint32_t furthest() const { return furthest_; }  // the latest event that the search has reached
  SearchAnswer answer(SearchAnswer::Verdict verdict) const;

 private:
  struct Event {
    int64_t when;
    bool is_return;
    uint32_t item;
  };
  // A backtracking point of the search, at the return of an operation. It holds the search's configuration at that
  // point, and the choices not yet tried.
  struct Frame {
    size_t configuration;  // the configuration's index in store_
    uint32_t event;
    size_t next, end;  // the range of the remaining choices in tries_
  };
  struct Try {
    // What the search tries at a branch:
    // - kNow: an open operation takes effect now.
    // - kCrashed: an operation of unknown outcome takes effect now.
    // - kBefore: the returning operation took effect earlier, and nobody saw its value.
    enum class How : uint8_t { kNow, kCrashed, kBefore } how;
    uint32_t item;
  };
  using How = typename Try::How;
  struct Crashed {  // a group of operations of unknown outcome that all have the same effect
    uint32_t item;
    int64_t available = 0;
    uint32_t word = 0, shift = 0;
    uint64_t mask = 0;
  };
  struct Remembered {  // a hash table entry; entry n belongs to configuration n in store_
    uint64_t hash;
    uint32_t older;  // 1 + the index of the next entry in the bucket; 0 ends the chain
  };

  // Returns the number of words in a configuration (see search.h). The layout is:
  //   [event << 32 | state] [done bits …] [spare bits …] [counts of used operations of unknown outcome …]
  size_t size() const { return 1 + 2 * lanes_ + used_words_; }
  int32_t state() const { return static_cast<int32_t>(now_[0] & 0xFFFFFFFFu); }
  void set_state(int32_t state) { now_[0] = uint64_t{event_} << 32 | static_cast<uint32_t>(state); }
  // Returns the word that holds an open operation's "done" bit. `place` is the bit number assigned to that operation.
  uint64_t& done(uint32_t place) { return now_[1 + place / 64]; }
  uint64_t& spare(uint32_t place) { return now_[1 + lanes_ + place / 64]; }
  static uint64_t bit(uint32_t place) { return uint64_t{1} << (place % 64); }
  uint64_t used(const Crashed& crashed) const {
    return now_[1 + 2 * lanes_ + crashed.word] >> crashed.shift & crashed.mask;
  }

  void order_events();
  void place_items();
  void group_crashed();
  bool advance();
  void rewind(uint32_t event);
  void begin(uint32_t item);
  void flip(const Item& item);
  void take_effect(const Try& next);
  void see();
  void spare_if_idle(uint32_t place);
  bool wanted(int32_t state);
  bool fits(int32_t state, const Item& item) { return model_.apply(state, item) != kRefused; }
  void ask_ahead(const Item& returning);
  void push_frame();
  bool was_tried();
  bool dominates(const uint64_t* old) const;
  bool afford();
  bool start();

  // Calls visit(place) for every set bit.
  template <typename Visit>
  void for_each_place(const Words& lanes, Visit visit) {
    for (size_t i = 0; i < lanes_; ++i) {
      for (uint64_t rest = lanes[i]; rest != 0; rest &= rest - 1) {
        visit(static_cast<uint32_t>(64 * i) + static_cast<uint32_t>(std::countr_zero(rest)));
      }
    }
  }

  Model& model_;
  const Ranks& ranks_;
  Budget& budget_;
  Budget::Memory& of_model_;
  Budget::Memory memory_;
  std::vector<Item> items_;
  std::vector<Event> events_;
  std::vector<Crashed> crashed_;
  size_t lanes_ = 0, used_words_ = 0;
  // A mask of the guard bits. A configuration packs several counters into each word, with one guard bit above each
  // counter. These bits let dominates() compare all counters of a word with one subtraction.
  Words guards_;

  // The current position of the search.
  uint32_t event_ = 0;               // the next event
  Words now_;                        // the current configuration
  std::vector<uint32_t> under_way_;  // for each bit of the search's bitmaps, the open operation that uses it
  // Bitmaps of the open operations, by kind. `sees_` has the reads (kSee), `mutes_` has the plain writes and appends
  // (kBlind, kAppend), and `others_` has the rest (kOther).
  Words sees_, mutes_, others_;

  std::vector<Frame> frames_;
  std::vector<Try> tries_, later_, last_;
  Words store_;
  std::vector<Remembered> remembered_;
  std::vector<uint32_t> buckets_;
  uint64_t configurations_ = 0;
  uint32_t furthest_ = 0;
};

// Sorts calls and returns by time. At equal times calls come first, so that the operations count as concurrent.
template <typename Model>
void Search<Model>::order_events() {
  std::vector<Event> returns;  // only returns need sorting: items are in order of their calls
  returns.reserve(items_.size());
  for (uint32_t i = 0; i < items_.size(); ++i) {
    if (!items_[i].crashed()) returns.push_back({items_[i].returned, true, i});
  }
  const auto earlier = [](const Event& a, const Event& b) {
    return std::tie(a.when, a.item) < std::tie(b.when, b.item);
  };
  std::sort(returns.begin(), returns.end(), earlier);
  events_.reserve(items_.size() + returns.size());
  auto next = returns.begin();
  for (uint32_t i = 0; i < items_.size(); ++i) {
    while (next != returns.end() && next->when < items_[i].called) events_.push_back(*next++);
    events_.push_back({items_[i].called, false, i});
  }
  events_.insert(events_.end(), next, returns.end());
  place_items();
}

// Assigns each operation a bit number in the search's bitmaps: the lowest that is free when the operation is called.
template <typename Model>
void Search<Model>::place_items() {
  std::vector<uint32_t> free;
  uint32_t places = 0;
  for (const Event& event : events_) {
    Item& item = items_[event.item];
    if (item.crashed()) continue;
    if (event.is_return) {
      free.push_back(item.place);
      std::push_heap(free.begin(), free.end(), std::greater<>());
    } else if (free.empty()) {
      item.place = places++;
    } else {
      std::pop_heap(free.begin(), free.end(), std::greater<>());
      item.place = free.back();
      free.pop_back();
    }
  }
  lanes_ = (places + 63) / 64;
  under_way_.assign(places, kNobody);
  sees_.assign(lanes_, 0);
  mutes_.assign(lanes_, 0);
  others_.assign(lanes_, 0);
}

template <typename Model>
void Search<Model>::group_crashed() {
  std::vector<uint32_t> order;
  for (uint32_t i = 0; i < items_.size(); ++i) {
    if (items_[i].crashed()) order.push_back(i);
  }
  const auto key = [&](uint32_t i) { return std::pair(items_[i].needs, items_[i].gives); };
  std::stable_sort(order.begin(), order.end(), [&](uint32_t a, uint32_t b) { return key(a) < key(b); });
  uint32_t word = 0, shift = 0;
  for (size_t i = 0; i < order.size();) {
    size_t end = i;
    while (end < order.size() && Model::same(items_[order[i]], items_[order[end]])) {
      items_[order[end++]].place = static_cast<uint32_t>(crashed_.size());
    }
    // Each counter gets an extra guard bit, which catches the borrow when dominates() subtracts counters.
    const auto width = static_cast<uint32_t>(std::bit_width(end - i)) + 1;
    if (shift + width > 64) {
      ++word;
      shift = 0;
    }
    crashed_.push_back({order[i], 0, word, shift, (uint64_t{1} << (width - 1)) - 1});
    guards_.resize(word + 1, 0);
    guards_[word] |= uint64_t{1} << (shift + width - 1);
    shift += width;
    i = end;
  }
  used_words_ = guards_.size();
}

// Advances through the calls and returns. Gives false when it reaches a return at which the search must branch, and
// true at the end of the history.
template <typename Model>
bool Search<Model>::advance() {
  for (; event_ < events_.size(); ++event_) {
    const Event& event = events_[event_];
    Item& item = items_[event.item];
    if (!event.is_return) {
      begin(event.item);
      continue;
    }
    const uint64_t place = bit(item.place);
    if ((done(item.place) & place) == 0) {
      if ((spare(item.place) & place) == 0) return false;
      // The state after a plain write does not depend on the state before it. The state after an append does.
      const bool fixed = item.nature == Nature::kBlind;
      if (!fixed || model_.needed(model_.apply(state(), item), event.when)) return false;
    }
    done(item.place) &= ~place;
    spare(item.place) &= ~place;
    under_way_[item.place] = kNobody;
    flip(item);
  }
  return true;
}

template <typename Model>
void Search<Model>::begin(uint32_t number) {
  const Item& item = items_[number];
  if (item.crashed()) {
    ++crashed_[item.place].available;
    return;
  }
  under_way_[item.place] = number;
  flip(item);
  if (item.nature == Nature::kSee) {
    if (fits(state(), item)) done(item.place) |= bit(item.place);
  } else if (item.nature != Nature::kOther) {
    spare_if_idle(item.place);
  }
}

// Toggles the operation's bit in the bitmap for its kind: `sees_`, `mutes_` or `others_`.
template <typename Model>
void Search<Model>::flip(const Item& item) {
  Words& lanes = item.nature == Nature::kSee ? sees_ : item.nature == Nature::kOther ? others_ : mutes_;
  lanes[item.place / 64] ^= bit(item.place);
}

// Restores the set of open operations to what it was at an earlier event. The configuration (`now_`) stays unchanged.
template <typename Model>
void Search<Model>::rewind(uint32_t event) {
  while (event_ > event) {
    const Event& undone = events_[--event_];
    const Item& item = items_[undone.item];
    if (item.crashed()) {
      --crashed_[item.place].available;
      continue;
    }
    flip(item);
    under_way_[item.place] = undone.is_return ? undone.item : kNobody;
  }
}

// Updates the open operations after a change of state. Reads that match the new state are marked as done. Writes and
// appends that would not change the state are marked as "spare": they may already have taken effect unnoticed (rule 2
// in search.h).
template <typename Model>
void Search<Model>::see() {
  for_each_place(sees_, [&](uint32_t place) {
    if ((done(place) & bit(place)) == 0 && fits(state(), items_[under_way_[place]])) done(place) |= bit(place);
  });
  for_each_place(mutes_, [&](uint32_t place) { spare_if_idle(place); });
}

template <typename Model>
void Search<Model>::spare_if_idle(uint32_t place) {
  if ((done(place) & bit(place)) != 0) return;
  if (model_.apply(state(), items_[under_way_[place]]) == state()) spare(place) |= bit(place);
}

template <typename Model>
void Search<Model>::take_effect(const Try& next) {
  const Item& item = items_[next.item];
  if (next.how == How::kBefore) {
    done(item.place) |= bit(item.place);
    spare(item.place) &= ~bit(item.place);
    return;
  }
  set_state(model_.apply(state(), item));
  if (next.how == How::kCrashed) {
    const Crashed& crashed = crashed_[item.place];
    now_[1 + 2 * lanes_ + crashed.word] += uint64_t{1} << crashed.shift;
  } else {
    done(item.place) |= bit(item.place);
    spare(item.place) &= ~bit(item.place);
  }
  if (item.nature == Nature::kBlind) {
    for (size_t i = 0; i < lanes_; ++i) now_[1 + lanes_ + i] |= mutes_[i] & ~now_[1 + i];
  }
  see();
}

// True if some open operation needs `state`.
template <typename Model>
bool Search<Model>::wanted(int32_t state) {
  bool found = false;
  const auto wants = [&](const Item& item) {
    const int32_t next = model_.apply(state, item);
    return item.nature == Nature::kAppend ? model_.needed(next, events_[event_].when)
                                          : item.nature != Nature::kBlind && next != kRefused;
  };
  const auto look = [&](uint32_t place) {
    found = found || ((done(place) & bit(place)) == 0 && wants(items_[under_way_[place]]));
  };
  for (const Words* lanes : {&sees_, &others_, &mutes_}) {
    if (!found) for_each_place(*lanes, look);
  }
  for (const Crashed& crashed : crashed_) {
    if (found) break;
    found = static_cast<int64_t>(used(crashed)) < crashed.available && wants(items_[crashed.item]);
  }
  return found;
}

template <typename Model>
void Search<Model>::ask_ahead([[maybe_unused]] const Item& returning) {
  if constexpr (std::is_same_v<Model, TableModel>) {
    if (model_.knows_all_steps()) return;
    std::vector<const Item*> open;
    for_each_place(others_, [&](uint32_t place) {
      if ((done(place) & bit(place)) == 0) open.push_back(&items_[under_way_[place]]);
    });
    for (const Crashed& crashed : crashed_) {
      const Item& item = items_[crashed.item];
      if (item.nature == Nature::kOther && static_cast<int64_t>(used(crashed)) < crashed.available)
        open.push_back(&item);
    }
    model_.ask_ahead(state(), open, ranks_.empty() ? &returning : nullptr);
  }
}

// Pushes a choice point for the operation X that returns at the current event. The choices are the operations that may
// take effect next, the most promising first.
template <typename Model>
void Search<Model>::push_frame() {
  const uint32_t x_number = events_[event_].item;
  const Item& x = items_[x_number];
  ask_ahead(x);
  const size_t first = tries_.size();
  later_.clear();
  last_.clear();
  const auto consider = [&](uint32_t number, How how) {
    const Item& item = items_[number];
    if (!ranks_.empty() && item.nature == Nature::kOther) return tries_.push_back({how, number});
    const int32_t next = model_.apply(state(), item);
    if (next == kRefused) return;
    // Skip an operation of unknown outcome that would leave the state unchanged. It can be used only once, so keep it
    // for later.
    if (next == state() && how == How::kCrashed && item.nature != Nature::kBlind) return;
    const bool is_x = number == x_number, in_vain = !model_.needed(next, events_[event_].when);
    if (item.nature == Nature::kBlind && !is_x && !wanted(next)) return;
    // Skip an append if no operation needs its result. The append can still take effect later, after the operation that
    // is returning now.
    if (item.nature == Nature::kAppend && !is_x && in_vain) return;
    const bool helps = is_x || ((x.nature == Nature::kSee || x.nature == Nature::kOther) && fits(next, x));
    (is_x && in_vain ? last_ : helps ? tries_ : how == How::kCrashed ? last_ : later_).push_back({how, number});
  };
  // X, the operation that is returning now, may already have taken effect unnoticed (it is then marked "spare"). Try
  // that possibility first if some operation still needs the current state, and last otherwise.
  const bool idle = x.nature == Nature::kBlind && model_.apply(state(), x) == state();
  const bool may_be_before = (spare(x.place) & bit(x.place)) != 0 && !idle;
  const bool rather_before = model_.needed(state(), events_[event_].when);
  if (may_be_before && rather_before) tries_.push_back({How::kBefore, x_number});
  const auto live = [&](uint32_t place) {
    if ((done(place) & bit(place)) == 0) consider(under_way_[place], How::kNow);
  };
  for_each_place(others_, live);
  for_each_place(mutes_, live);
  for (const Crashed& crashed : crashed_) {
    if (static_cast<int64_t>(used(crashed)) < crashed.available) consider(crashed.item, How::kCrashed);
  }
  tries_.insert(tries_.end(), later_.begin(), later_.end());
  tries_.insert(tries_.end(), last_.begin(), last_.end());
  if (may_be_before && !rather_before) tries_.push_back({How::kBefore, x_number});
  if (!ranks_.empty()) {
    std::sort(tries_.begin() + static_cast<std::ptrdiff_t>(first), tries_.end(), [this](const Try& a, const Try& b) {
      return std::tie(ranks_[a.item], a.item, b.how) < std::tie(ranks_[b.item], b.item, a.how);
    });
  }
  frames_.push_back({remembered_.size() - 1, event_, first, tries_.size()});
  furthest_ = std::max(furthest_, event_);
}

// True if `old` dominates the current configuration (rule 4 in search.h): every way to continue from the current
// configuration is also possible from `old`.
template <typename Model>
bool Search<Model>::dominates(const uint64_t* old) const {
  if (old[0] != now_[0]) return false;
  for (size_t i = 0; i < lanes_; ++i) {
    const uint64_t old_done = old[1 + i], new_done = now_[1 + i];
    const uint64_t old_spare = old[1 + lanes_ + i], new_spare = now_[1 + lanes_ + i];
    if (((old_done ^ new_done) & (others_[i] | (mutes_[i] & ~old_spare))) != 0) return false;
    if ((new_done & ~old_done & sees_[i]) != 0 || (new_spare & ~old_spare) != 0) return false;
  }
  for (size_t i = 0; i < used_words_; ++i) {
    const uint64_t left = (now_[1 + 2 * lanes_ + i] | guards_[i]) - old[1 + 2 * lanes_ + i];
    // `old` does not dominate if it has used up more operations of unknown outcome in some group.
    if ((left & guards_[i]) != guards_[i]) return false;
  }
  return true;
}

// True if a configuration that was already tried dominates the current one. Otherwise remembers the current
// configuration and returns false.
template <typename Model>
bool Search<Model>::was_tried() {
  set_state(state());  // stores the current event in the configuration
  uint64_t hash = now_[0] * 0x9E3779B97F4A7C15u;
  for (size_t i = 0; i < lanes_; ++i) hash = ((hash ^ hash >> 32) + (now_[1 + i] & others_[i])) * 0x9E3779B97F4A7C15u;
  hash ^= hash >> 32;
  if (2 * remembered_.size() >= buckets_.size()) {
    buckets_.assign(std::max<size_t>(64, 4 * buckets_.size()), 0);
    for (uint32_t i = 0; i < remembered_.size(); ++i) {
      uint32_t& bucket = buckets_[remembered_[i].hash & (buckets_.size() - 1)];
      remembered_[i].older = bucket;
      bucket = i + 1;
    }
  }
  uint32_t& bucket = buckets_[hash & (buckets_.size() - 1)];
  for (uint32_t i = bucket; i != 0; i = remembered_[i - 1].older) {
    if (remembered_[i - 1].hash == hash && dominates(&store_[size() * (i - 1)])) return true;
  }
  remembered_.push_back({hash, bucket});
  bucket = static_cast<uint32_t>(remembered_.size());
  store_.insert(store_.end(), now_.begin(), now_.end());
  return false;
}

template <typename Model>
bool Search<Model>::afford() {
  const size_t bytes = store_.capacity() * sizeof(uint64_t) + remembered_.capacity() * sizeof(Remembered) +
                       buckets_.capacity() * sizeof(uint32_t) + frames_.capacity() * sizeof(Frame) +
                       tries_.capacity() * sizeof(Try);
  return memory_.grow_to(bytes) && of_model_.grow_to(model_.bytes()) && !budget_.spent();
}

template <typename Model>
SearchAnswer Search<Model>::answer(SearchAnswer::Verdict verdict) const {
  SearchAnswer answer;
  answer.verdict = verdict;
  if (verdict == SearchAnswer::Verdict::kOrder || events_.empty()) return answer;
  answer.stuck = items_[events_[furthest_].item].position;
  for (size_t i = 0; i < remembered_.size(); ++i) {
    const uint64_t head = store_[size() * i];
    const auto state = static_cast<int32_t>(head & 0xFFFFFFFFu);
    if (head >> 32 != furthest_ || answer.states.size() == 8) continue;
    if (std::find(answer.states.begin(), answer.states.end(), state) == answer.states.end()) {
      answer.states.push_back(state);
    }
  }
  const int64_t moment = events_[furthest_].when;
  for (const Item& item : items_) {
    answer.passed += item.returned < moment;
    if (!item.crashed() && item.called <= moment && item.returned >= moment) answer.under_way.push_back(item.position);
  }
  return answer;
}

// Advances to the first branch. Returns false if there is none.
template <typename Model>
bool Search<Model>::start() {
  items_ = model_.items();
  order_events();
  group_crashed();
  now_.assign(size(), 0);
  set_state(Model::kStart);
  if (advance()) return false;
  was_tried();
  push_frame();
  return true;
}

template <typename Model>
Turn Search<Model>::run(uint64_t choices) {
  if (now_.empty() && !start()) return Turn::kOrder;
  for (uint64_t made = 0; !frames_.empty();) {
    Frame& frame = frames_.back();
    if (frame.next == frame.end) {
      frames_.pop_back();
      tries_.resize(frames_.empty() ? 0 : frames_.back().end);
      continue;
    }
    if (made == choices) return Turn::kPaused;
    if (made++ % 64 == 0 && !afford()) return Turn::kOverBudget;
    ++configurations_;
    const Try next = tries_[frame.next++];
    rewind(frame.event);
    now_.assign(store_.begin() + static_cast<std::ptrdiff_t>(size() * frame.configuration),
                store_.begin() + static_cast<std::ptrdiff_t>(size() * (frame.configuration + 1)));
    if (!ranks_.empty() && !fits(state(), items_[next.item])) continue;
    take_effect(next);
    if (advance()) return Turn::kOrder;
    if (!was_tried()) push_frame();
  }
  return Turn::kNoOrder;
}

// Lets the searches of one model take turns, until one of them decides.
template <typename Model>
class Turns {
 public:
  Turns(Model& model, std::span<const Ranks> orders, Budget& budget, uint64_t most)
      : budget_(budget), most_(most), of_model_(budget) {
    for (const Ranks& ranks : orders) searches_.emplace_back(model, ranks, budget, of_model_);
  }

  SearchAnswer run() {
    using Verdict = SearchAnswer::Verdict;
    for (auto search = searches_.begin();; search = search == searches_.end() ? searches_.begin() : search) {
      const Turn turn = give_turn(*search);
      if (turn == Turn::kOrder) return answer(*search, Verdict::kOrder);
      if (turn == Turn::kNoOrder) return answer(*search, Verdict::kNoOrder);
      if (tried_ >= most_ || budget_.spent() || (turn == Turn::kOverBudget && searches_.size() == 1))
        return answer(leader(), Verdict::kUndecided);
      if (turn == Turn::kOverBudget) {  // leave the memory to the others
        searches_.remove_if([last = straggler()](const Search<Model>& each) { return &each == last; });
        search = searches_.begin();
      } else {
        ++search;
      }
    }
  }

 private:
  static constexpr uint64_t kChoices = 1024;  // between two looks at the progress
  static constexpr uint32_t kGoodProgress = 64, kLeadersShare = 16;

  // Of several that are equally far, the last. If there is no order, all get stuck at the same return.
  const Search<Model>& leader() const {
    return *std::ranges::max_element(searches_.rbegin(), searches_.rend(), {}, &Search<Model>::furthest);
  }
  const Search<Model>* straggler() const { return &*std::ranges::min_element(searches_, {}, &Search<Model>::furthest); }

  // A search keeps its turn while it makes good progress. From the second round on, the leader keeps it longer.
  Turn give_turn(Search<Model>& search) {
    uint32_t patience = search.configurations() > 0 && &search == &leader() ? kLeadersShare : 1;
    Turn turn = Turn::kPaused;
    while (turn == Turn::kPaused && patience > 0 && tried_ < most_) {
      const uint32_t from = search.furthest();
      const uint64_t before = search.configurations();
      turn = search.run(std::min(kChoices, most_ - tried_));
      tried_ += search.configurations() - before;
      patience -= search.furthest() - from < kGoodProgress;
      if (turn == Turn::kPaused || turn == Turn::kOverBudget) report(leader().furthest() / 2);
    }
    return turn;
  }

  void report(int64_t operations) {
    budget_.advance(operations - std::exchange(reported_operations_, operations),
                    tried_ - std::exchange(reported_states_, tried_));
  }

  SearchAnswer answer(const Search<Model>& search, SearchAnswer::Verdict verdict) {
    if (reported_states_ > 0 || reported_operations_ > 0)
      report(0);  // the caller counts the operations of a key that is finished
    SearchAnswer answer = search.answer(verdict);
    answer.configurations = tried_;
    return answer;
  }

  Budget& budget_;
  const uint64_t most_;
  Budget::Memory of_model_;
  std::list<Search<Model>> searches_;
  uint64_t tried_ = 0, reported_states_ = 0;
  int64_t reported_operations_ = 0;
};

const Ranks kOwnOrder[1];

}  // namespace

SearchAnswer search(RegisterModel& model, Budget& budget, uint64_t most) {
  return Turns<RegisterModel>(model, kOwnOrder, budget, most).run();
}
SearchAnswer search(GeneralModel& model, Budget& budget, uint64_t most) {
  return Turns<GeneralModel>(model, kOwnOrder, budget, most).run();
}
SearchAnswer search(TableModel& model, std::span<const Ranks> orders, Budget& budget, uint64_t most) {
  return Turns<TableModel>(model, orders, budget, most).run();
}

}  // namespace checkers::linear

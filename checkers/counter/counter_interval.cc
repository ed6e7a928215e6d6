#include "checkers/counter/counter_interval.h"

#include <fmt/format.h>

#include <algorithm>
#include <bitset>
#include <unordered_map>

#include "checkers/counter/counter_blame.h"
#include "checkers/counter/counter_sums.h"

namespace checkers {
namespace {

constexpr size_t kMostOpen = 24;   // if more adds than this are concurrent with a read, the exact test is skipped
constexpr int64_t kWidest = 4096;  // if a read's interval of possible values is this wide, the exact test is skipped

// A sweep over the moments at which operations begin and end.
class Sweep {
 public:
  // Without `findings` it only looks for the last correct read.
  Sweep(const CounterHistory& counter, Findings* findings, CounterReadsJudged& judged)
      : counter_(counter), findings_(findings), judged_(judged) {
    acknowledged_.add(counter.initial());
    attempted_.add(counter.initial());
  }

  void run();
  const Operation* last_correct() const { return last_correct_; }

 private:
  // The state of the sweep at the moment when a read began.
  struct Under {
    CounterSums must;                    // the adds acknowledged before the read began
    std::vector<const Operation*> open;  // the adds that were open when the read began; filled only if `few` is true
    bool few = true;
    size_t begun = 0;                    // the number of adds that began before the read
    const Operation* earlier = nullptr;  // the completed read that gives the highest lower bound for this read
    int64_t at_least = 0;                // the lower bound that the read `earlier` gives
  };

  void begin(const Operation& operation);
  void end(const Operation& operation);
  void judge(const Operation& read, const Under& under);
  bool reachable(int64_t rest, const CounterInterval& interval, const Under& under) const;
  bool is_possible(const Operation& read, const Under& under) const;
  void report(const Operation& read, const Under& under);
  static bool is_add(const Operation& operation) { return operation.is(Op::kAdd); }

  const CounterHistory& counter_;
  Findings* findings_;
  CounterReadsJudged& judged_;
  Corrections corrections_{counter_};
  const Operation* last_correct_ = nullptr;  // the read that began last among those with a possible value

  CounterSums acknowledged_, attempted_;
  std::vector<const Operation*> begun_;  // adds, in order of invocation
  std::vector<const Operation*> open_;   // open adds that will be acknowledged
  std::vector<const Operation*> never_;  // open adds that will never be acknowledged
  std::unordered_map<const Operation*, Under> under_way_;
  // A completed read, which gives a lower bound for the values of later reads.
  //
  // `earlier_` lists such reads oldest first, with rising bounds. A read is dropped from the list once a newer read's
  // bound is at least as high, and will stay so even if all pending increments complete. So the list holds at most one
  // read per client, plus one.
  struct Earlier {
    const Operation* read = nullptr;
    int64_t at_least = 0;  // the read's value, plus the acknowledged increments that began after the read returned
  };
  void measure_by(const Operation& read);
  std::vector<Earlier> earlier_;
};

void Sweep::run() {
  std::vector<const Operation*> begins;
  begins.reserve(counter_.adds().size() + counter_.reads().size());
  std::merge(counter_.adds().begin(), counter_.adds().end(), counter_.reads().begin(), counter_.reads().end(),
             std::back_inserter(begins), [](const auto* a, const auto* b) { return a->invoked < b->invoked; });
  std::vector<const Operation*> ends = begins;
  ends.erase(std::remove_if(ends.begin(), ends.end(), [](const auto* o) { return o->returned == kNever; }), ends.end());
  std::sort(ends.begin(), ends.end(), [](const auto* a, const auto* b) { return a->returned < b->returned; });
  auto next = begins.begin();
  for (const Operation* operation : ends) {
    for (; next != begins.end() && (*next)->invoked < operation->returned; ++next) begin(**next);
    end(*operation);
  }
}

void Sweep::begin(const Operation& operation) {
  if (is_add(operation)) {
    attempted_.add(counter_.most(operation));
    begun_.push_back(&operation);
    (operation.returned == kNever ? never_ : open_).push_back(&operation);
    return;
  }
  Under& under = under_way_[&operation];
  under.must = acknowledged_;
  under.few = open_.size() + never_.size() <= kMostOpen;
  if (under.few) {
    under.open = open_;
    under.open.insert(under.open.end(), never_.begin(), never_.end());
  }
  under.begun = begun_.size();
  for (const Earlier& earlier : earlier_) {
    if (under.earlier != nullptr && earlier.at_least <= under.at_least) continue;
    under.earlier = earlier.read;
    under.at_least = earlier.at_least;
  }
}

void Sweep::end(const Operation& operation) {
  if (is_add(operation)) {
    const int64_t delta = operation.argument().integer();
    acknowledged_.add(delta);
    open_.erase(std::find(open_.begin(), open_.end(), &operation));
    for (Earlier& earlier : earlier_) earlier.at_least += operation.invoked > earlier.read->returned ? delta : 0;
    return;
  }
  const auto under = under_way_.find(&operation);
  if (findings_ != nullptr) {
    if (!operation.final()) judge(operation, under->second);
  } else if ((last_correct_ == nullptr || last_correct_->invoked < operation.invoked) &&
             is_possible(operation, under->second)) {
    last_correct_ = &operation;
  }
  under_way_.erase(under);
  measure_by(operation);
}

void Sweep::measure_by(const Operation& read) {
  earlier_.push_back({&read, read.result().integer()});
  std::vector<Earlier> kept;
  for (const Earlier& next : earlier_) {
    // Sums the pending increments that, once acknowledged, will raise the lower bound from the read `kept.back()` but
    // not the lower bound from the read `next`.
    const auto still_to_come = [&] {
      int64_t sum = 0;
      for (const Operation* add : open_) {
        if (add->invoked > kept.back().read->returned && add->invoked < next.read->returned)
          sum += std::max<int64_t>(0, add->argument().integer());
      }
      return sum;
    };
    while (!kept.empty() && kept.back().at_least + still_to_come() <= next.at_least) kept.pop_back();
    if (kept.empty() || kept.back().at_least < next.at_least) kept.push_back(next);
  }
  earlier_ = std::move(kept);
}

bool Sweep::is_possible(const Operation& read, const Under& under) const {
  const int64_t value = read.result().integer();
  const CounterInterval interval = interval_of(under.must, attempted_);
  return interval.contains(value) && reachable(value - under.must.total(), interval, under);
}

void Sweep::judge(const Operation& read, const Under& under) {
  const int64_t value = read.result().integer();
  ++judged_.by_interval;
  if (!is_possible(read, under)) return report(read, under);
  if (under.earlier == nullptr || attempted_.down != 0) return;
  ++judged_.against_an_earlier_one;
  if (value >= under.at_least) return;
  findings_->add([&] {
    const Operation& earlier = *under.earlier;
    return prove(Anomaly::kCounterWentBack, {&earlier, &read},
                 Text("{}.\nCounting the increments that began and ended between them, {B} must be at least {}, since "
                      "there are no decrements; yet it is {}.",
                      precedes("{A}", earlier, "{B}", read), under.at_least, value));
  });
}

// True if some subset of the adds concurrent with the read sums to `rest`. `rest` is the read's value minus the sum of
// the adds that were acknowledged before the read began.
bool Sweep::reachable(int64_t rest, const CounterInterval& interval, const Under& under) const {
  const size_t during = begun_.size() - under.begun;
  if (!under.few || under.open.size() + during > kMostOpen || interval.high - interval.low >= kWidest) return true;
  ++judged_.exactly;
  const int64_t lowest = interval.low - under.must.total();  // the lowest possible sum, which is bit 0 of `sums`
  std::bitset<kWidest> sums;
  sums.set(static_cast<size_t>(-lowest));
  const auto take = [&sums, this](const Operation* add) {
    const int64_t delta = add->argument().integer();
    // An add without an id may count once per attempt.
    for (int64_t left = counter_.most(*add); left != 0; left -= delta)
      sums |= delta > 0 ? sums << static_cast<size_t>(delta) : sums >> static_cast<size_t>(-delta);
  };
  std::for_each(under.open.begin(), under.open.end(), take);
  std::for_each(begun_.begin() + static_cast<ptrdiff_t>(under.begun), begun_.end(), take);
  return sums.test(static_cast<size_t>(rest - lowest));
}

void Sweep::report(const Operation& read, const Under& under) {
  findings_->add([&] {
    const CounterInterval interval = interval_of(under.must, attempted_);
    const int64_t value = read.result().integer(), must = under.must.total();
    const bool outside = !interval.contains(value);
    const auto is_due = [&read](const Operation& add) { return add.ok() && add.returned < read.invoked; };
    CounterBlame guess =
        blame(counter_,
              {.value = value, .possible = {interval.low, interval.high}, .is_due = is_due, .ended = read.returned});
    const Bounds ever = counter_.attempted(read);
    const Family family = family_of(guess.anomaly);
    const bool may_be_old =
        family == Family::kLoss || (family == Family::kWrongSum && ever.low <= value && value <= ever.high);
    if (const Text correction = may_be_old ? corrections_.of(read) : Text(); !correction.empty()) {
      guess.anomaly = Anomaly::kStaleRead;
      guess.words = correction;
    }
    std::vector<const Operation*> few = guess.suspects;
    few.push_back(&read);
    Text open;
    size_t more = 0;
    for (auto add = begun_.rbegin(); add != begun_.rend(); ++add) {
      if ((*add)->returned < read.invoked) continue;
      if (few.size() == 6) {
        ++more;
        continue;
      }
      few.push_back(*add);
      open += (open.empty() ? "" : ", ") + mention_update(**add);
    }
    if (more > 0) open += fmt::format(" and {} more", more);
    return prove(
        guess.anomaly, {&read},
        Text(
            "The increments acknowledged before {A} began ({}) add up to {}.\n{}\nSo {A} must be {}{}, yet it is {}.{}",
            moment(read.invoked), must,
            open.empty() ? "No add was concurrent with {A}."
                         : "These adds were concurrent with {A} and may have counted: " + open + ".",
            outside ? "" : "that sum plus a subset of these, ",
            interval.low == interval.high ? Text(interval.low) : Text("between {} and {}", interval.low, interval.high),
            value, guess.words),
        {.also = few});
  });
}

}  // namespace

Text Corrections::of(const Operation& read) {
  if (!last_correct_) {
    CounterReadsJudged unused;
    Sweep sweep(counter_, nullptr, unused);
    sweep.run();
    last_correct_ = sweep.last_correct();
  }
  const Operation* later = *last_correct_;
  if (later == nullptr || later->invoked < read.returned) return {};
  return {"\nA later read ({}) returned {}, which fits all acknowledged updates.", moment(later->invoked),
          later->result().integer()};
}

void check_counter_reads(const CounterHistory& counter, Findings& findings, CounterReadsJudged& judged) {
  Sweep(counter, &findings, judged).run();
}

}  // namespace checkers

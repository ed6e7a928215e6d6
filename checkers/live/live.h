// Live checkers judge a run while it goes on, so that a violation in a long run is found at once. They receive the
// events one by one, in the order of the history.
//
// A live checker remembers the open operations and a few numbers per key, not the history. Any violation that it
// reports is also found by the ordinary checker of the same name after the run. The reverse does not hold: anything
// that depends on the outcome of open operations, on final reads or on dumps is left to the end of the run. After a
// disk is lost, live checkers skip the checks that the lost data could make fail.
//
// A new one derives from LiveChecker, and is listed by its kind of data. Most of its work is in end():
//
//   void end(const Operation& echo) override {
//     if (!echo.ok()) return;
//     count_judged();
//     if (echo.result() != echo.argument()) violated([&] { return prove(Anomaly::kAnotherAnswer, {&echo}, "…"); });
//   }
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "checkers/operations.h"
#include "checkers/promises.h"
#include "checkers/verdict.h"

namespace checkers {

class LiveChecker {
 public:
  explicit LiveChecker(std::string name) : name_(std::move(name)) {}
  virtual ~LiveChecker() = default;

  const std::string& name() const { return name_; }
  const std::optional<Witness>& violation() const { return violation_; }
  int64_t judged() const { return judged_; }  // the number of reads judged

  // Called for every operation, in order. Operations and their events live until the operation has ended.
  virtual void begin(const Operation& operation) = 0;
  virtual void end(const Operation& operation) = 0;  // an operation that ends as kInfo may still take effect later
  virtual void disk_lost() {}
  // The number of operations, values and sums that the checker holds. Its memory use is proportional to this number.
  virtual size_t remembered() const = 0;

 protected:
  template <typename MakeWitness>
  void violated(const MakeWitness& make_witness) {
    if (!violation_) violation_ = make_witness();
  }
  void count_judged() { ++judged_; }

 private:
  std::string name_;
  std::optional<Witness> violation_;
  int64_t judged_ = 0;
};

// Runs all live checkers that apply to the settings of a run. There may be none.
class LiveJudge {
 public:
  explicit LiveJudge(const TestInfo& test);

  bool empty() const { return checkers_.empty(); }
  void add(const Event& event);
  void add(const NodeExit& exit);
  // The first checker that found a violation, or null. Once a checker is returned, later calls return the same checker.
  const LiveChecker* failed_checker() const { return failed_checker_; }
  std::vector<std::string> names() const;
  int64_t judged() const;
  size_t remembered() const;

 private:
  struct Open {
    Event invocation;
    Operation operation;
  };
  void lost_disk();

  const Defaults defaults_;
  const Promises promises_;
  std::vector<std::unique_ptr<LiveChecker>> checkers_;
  std::map<int64_t, std::unique_ptr<Open>> open_;  // the open operations, keyed by process
  const LiveChecker* failed_checker_ = nullptr;
};

// For KindRules::live_checkers. Each function returns null if its checker does not fit the settings of the run.
std::unique_ptr<LiveChecker> live_counter(const TestInfo& test);
std::unique_ptr<LiveChecker> live_cart(const TestInfo& test);  // for carts and sets
// Checks that single-valued registers are regular (no stale reads).
std::unique_ptr<LiveChecker> live_register(const TestInfo& test);
// Checks that registers show no unwritten, failed or superseded values.
std::unique_ptr<LiveChecker> live_siblings(const TestInfo& test);
std::unique_ptr<LiveChecker> live_context_reads(const TestInfo& test);  // for strict reads of registers with siblings
std::unique_ptr<LiveChecker> live_sessions(const TestInfo& test);       // for read-your-writes and monotonic reads
std::unique_ptr<LiveChecker> live_linearizable(const TestInfo& test);   // for registers in the linearizable mode

}  // namespace checkers

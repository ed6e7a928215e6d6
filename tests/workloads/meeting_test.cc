// At every setting, a short run reads what it has written, and writes over what it has written.
#include <gtest/gtest.h>

#include <map>
#include <string>

#include "workloads/workload.h"

namespace workloads {
namespace {

using Kind = Operation::Kind;

constexpr int kShortRun = 250;

class Meetings {
 public:
  // Makes a run in which a fault begins early on, and counts from then on.
  Meetings(const WorkloadInfo& info, const Load& load, int processes, uint64_t seed) {
    const auto workload = info.make(load);
    Random random(seed);
    for (int i = 0; i < kShortRun; ++i) {
      const Operation operation = workload->next(i % processes, random);
      note(operation);
      workload->completed(i % processes, operation, checkers::EventType::kOk, operation.value);
      if (i != kShortRun / 10) continue;
      workload->leave_recent_keys_alone();
      reads = overwrites = 0;
    }
  }

  int reads = 0;  // of keys that were written before
  int overwrites = 0;

 private:
  void read(const std::string& key) { reads += writes_[key] > 0; }
  void write(const std::string& key) { overwrites += writes_[key]++ > 0; }

  void note(const Operation& operation) {
    const std::string& f = operation.f;
    if (f == "txn") {
      for (const checkers::Value& step : operation.value.list()) {
        const std::string key = std::to_string(step.list()[1].integer());
        step.list()[0].string() == "r" ? read(key) : write(key);
      }
    } else if (f == "poll") {
      for (const auto& [key, offset] : operation.value.map()) read(key);
    } else if (f == "send") {
      write(operation.value["key"].string());
    } else if (operation.kind != Kind::kKafka && f != "release") {
      const bool only_reads = f == "read" || f == "dequeue" || f == "watch";
      if (only_reads || f == "acquire") read(operation.key);
      if (!only_reads) write(operation.key);
    }
  }

  std::map<std::string, int> writes_;
};

void expect_meetings(const WorkloadInfo& info, const Shape& shape) {
  for (const int keys : {1, 2, 20, 100, 10'000}) {
    for (uint64_t seed = 0; seed < 10; ++seed) {
      const Load load{.keys_at_once = keys,
                      .registers = seed % 3 == 0 ? Registers::kPlain : Registers::kLinear,
                      .shape = shape,
                      .many_sets = true,
                      .run_length = kShortRun};
      const Meetings met(info, load, seed % 2 == 0 ? 1 : 50, seed);
      SCOPED_TRACE(testing::Message() << info.name << ", " << keys << " keys, seed " << seed << ", length "
                                      << shape.txn_length << ", writes " << shape.writes_per_key);
      EXPECT_GE(met.reads, 5);
      EXPECT_TRUE(shape.writes_per_key == 1 ? met.overwrites == 0 : met.overwrites >= 5) << met.overwrites;
    }
  }
}

TEST(ReadsMeetWrites, WithFewKeysAndWithMany) {
  for (const WorkloadInfo& info : all_workloads()) {
    if (info.data != Kind::kEcho && info.data != Kind::kUniqueIds && info.data != Kind::kElection &&
        info.data != Kind::kCustom)
      expect_meetings(info, {});
  }
}

TEST(ReadsMeetWrites, InShortTransactionsAndOnKeysWithFewWrites) {
  for (const int writes : {0, 1, 2}) {
    expect_meetings(*find_workload("kafka"), {.writes_per_key = writes});
    for (const int length : {1, 2, 3, 4}) {
      for (const char* name : {"append", "txn-register"})
        expect_meetings(*find_workload(name), {.txn_length = length, .writes_per_key = writes});
    }
  }
}

}  // namespace
}  // namespace workloads

// Workloads with a single counter, for stores without keys: Maelstrom's `g-counter` (only grows) and `pn-counter`, and
// `retried-counter`, whose clients resend unanswered increments.
#include "workloads/common.h"

namespace workloads {
namespace {

constexpr int kReads = 30, kDecrements = 30;
constexpr uint64_t kMost = 5;

class OneCounter : public Workload {
 public:
  enum class Kind { kGrows, kShrinks, kRetried };

  OneCounter(const Load& load, Kind kind)
      : counters_(find_workload("counter")->make(load)),
        kind_(kind),
        read_percent_(load.half_reads ? 50 : kReads),
        least_(load.zeros && kind != Kind::kRetried ? 0 : 1) {}

  Operation next(int64_t process, Random& random) override {
    if (random.chance(read_percent_)) return bind(process, read_of(Operation::Kind::kCounter, kKey, false));
    Operation add;
    add.kind = Operation::Kind::kCounter;
    add.f = "add";
    add.key = kKey;
    const auto amount = static_cast<int64_t>(least_ + random.below(kMost - least_ + 1));
    add.value = kind_ == Kind::kShrinks && random.chance(kDecrements) ? -amount : amount;
    return bind(process, std::move(add));
  }

  Operation bind(int64_t process, Operation drawn) override {
    Operation bound = counters_->bind(process, std::move(drawn));
    bound.retried = kind_ == Kind::kRetried && !bound.session.empty();
    return bound;
  }
  void completed(int64_t process, const Operation& operation, checkers::EventType outcome,
                 const checkers::Value& value) override {
    counters_->completed(process, operation, outcome, value);
  }
  std::vector<std::string> written_keys() const override { return counters_->written_keys(); }
  Operation final_read(const std::string& key) const override { return counters_->final_read(key); }

 private:
  static constexpr const char* kKey = "counter";

  std::unique_ptr<Workload> counters_;
  const Kind kind_;
  const int read_percent_;
  const uint64_t least_;  // the smallest amount that an increment may have
};

template <OneCounter::Kind kind>
std::unique_ptr<Workload> make(const Load& load) {
  return std::make_unique<OneCounter>(load, kind);
}

}  // namespace

WorkloadInfo g_counter() {
  return {.name = "g-counter",
          .what = "a single grow-only counter",
          .data = Operation::Kind::kCounter,
          .make = make<OneCounter::Kind::kGrows>,
          .only_for_maelstrom = true};
}

WorkloadInfo pn_counter() {
  return {.name = "pn-counter",
          .what = "a single counter with increments and decrements",
          .data = Operation::Kind::kCounter,
          .make = make<OneCounter::Kind::kShrinks>,
          .only_for_maelstrom = true};
}

WorkloadInfo retried_counter() {
  return {.name = "retried-counter",
          .what = "a single grow-only counter; unanswered increments are retried and must count once",
          .data = Operation::Kind::kCounter,
          .make = make<OneCounter::Kind::kRetried>,
          .retried = true,
          .only_for_maelstrom = true};
}

}  // namespace workloads

// The transaction workloads: a few steps on a few keys, which are lists (append, read) or registers (write, read). Keys
// and values are integers. Each value is written to a key only once, so that a read shows which write it saw.
#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <utility>

#include "workloads/common.h"
#include "workloads/key_log.h"
#include "workloads/key_picker.h"
#include "workloads/kind_usage.h"
#include "workloads/recent_writes.h"
#include "workloads/written_once.h"

namespace workloads {
namespace {

using checkers::List;
using checkers::Value;

// True unless `step`, which is [f, key, value], is a read.
bool is_write_step(const Value& step) { return step.list()[0].string() != "r"; }

constexpr uint64_t kDrawnSteps = 4;
constexpr int kTxnReadPercent = 50;
// The share of register writes that read the key first. The read reveals which version the write replaced; a blind
// write reveals no such order.
constexpr int kReadsFirstPercent = 75;
// A key is retired after it has been used in kLeastLife to kMostLife transaction steps. The bounds are low to keep the
// lists short, because every read returns a whole list.
constexpr int kLeastLife = 30, kMostLife = 90;
// Only the final reads see the write that retires a key. So a key with at most kFewWrites stays for kLastReads.
constexpr int kFewWrites = 3, kLastReads = 2;

class Transactions : public Workload {
 public:
  Transactions(const Load& load, Operation::Kind kind)
      : kind_(kind),
        least_life_(load.shape.key_life > 0 ? 1 : kLeastLife),
        most_life_(load.shape.key_life > 0 ? load.shape.key_life : kMostLife),
        longest_(static_cast<size_t>(load.shape.txn_length)),
        writes_per_key_(load.shape.writes_per_key),
        in_use_(static_cast<size_t>(load.keys_at_once)),
        picker_(load.keys_at_once, load.run_length),
        recent_(in_use_.size()),
        written_once_(are_short() ? 4 : 1),
        last_key_(load.shape.keys_before - (load.zeros ? 1 : 0)) {}

  Operation next(int64_t process, Random& random) override {
    List steps;
    for (uint64_t left = 1 + random.below(longest_ > 0 ? longest_ : kDrawnSteps); left > 0; --left) {
      InUse& place = pick(random);
      const int64_t key = place.key;
      const bool reads = random.chance(kTxnReadPercent) || is_full(place);
      const bool on_lists = kind_ == Operation::Kind::kAppend;
      const bool has_room = !are_short() || steps.size() + left < longest_;
      if (reads || (!on_lists && has_room && random.chance(kReadsFirstPercent)))
        steps.push_back(List{"r", key, Value()});
      if (!reads) steps.push_back(List{on_lists ? "append" : "w", key, Value()});
      if (!reads && ++place.writes == writes_per_key_)
        place.left = std::min(place.left, writes_per_key_ <= kFewWrites ? kLastReads : 0);
    }
    if (kind_ == Operation::Kind::kTxnRegister && std::any_of(steps.begin(), steps.end(), is_write_step) &&
        written_once_.is_next(random))
      steps.insert(steps.begin(), Value(List{"w", ++last_key_, Value()}));
    if (longest_ > 0 && steps.size() > longest_) steps.resize(longest_);
    return bind(process, transaction_of(std::move(steps)));
  }

  Operation bind(int64_t /*process*/, Operation drawn) override {
    List steps;
    for (const Value& step : drawn.value.list()) {
      const Value &f = step.list()[0], &key = step.list()[1];
      keys_.note(std::to_string(key.integer()));
      steps.push_back(List{f, key, f.string() == "r" ? Value() : Value(++written_[key.integer()])});
    }
    drawn.value = std::move(steps);
    return drawn;
  }

  void completed(int64_t /*process*/, const Operation& operation, checkers::EventType outcome,
                 const Value& /*value*/) override {
    if (outcome != checkers::EventType::kOk) return;
    for (const Value& step : operation.value.list()) {
      if (is_write_step(step)) recent_.acknowledged(step.list()[1].integer());
    }
  }

  void leave_recent_keys_alone() override {
    const std::vector<int64_t> retired = recent_.take();
    for (InUse& place : in_use_) {
      if (std::find(retired.begin(), retired.end(), place.key) != retired.end()) place.left = 0;
    }
  }

  std::vector<std::string> written_keys() const override { return keys_.keys(); }
  Operation final_read(const std::string& key) const override {
    Operation read = transaction_of(List{Value(List{"r", int64_t{std::stoll(key)}, Value()})});
    read.final = true;
    return read;
  }

 private:
  struct InUse {
    int64_t key = 0;
    int left = 0;  // how often the key can still be picked; at 0 it is replaced by a new key
    int writes = 0;
  };

  // In short transactions, extra steps would push out the writes to the keys in use.
  bool are_short() const { return longest_ > 0 && longest_ < kDrawnSteps; }
  bool is_full(const InUse& place) const { return writes_per_key_ > 0 && place.writes == writes_per_key_; }

  InUse& pick(Random& random) {
    InUse& place = in_use_[picker_.pick(random)];
    if (place.left == 0) {
      place.key = ++last_key_;
      place.writes = 0;
      place.left =
          least_life_ +
          static_cast<int>(random.below(static_cast<uint64_t>(most_life_) - static_cast<uint64_t>(least_life_) + 1));
    }
    --place.left;
    return place;
  }

  Operation transaction_of(List steps) const {
    Operation operation;
    operation.kind = kind_;
    operation.f = "txn";
    operation.value = std::move(steps);
    return operation;
  }

  const Operation::Kind kind_;
  const int least_life_, most_life_;
  const size_t longest_;      // the most steps per transaction; 0 means no extra limit
  const int writes_per_key_;  // a key is replaced after this many writes; 0 means no limit
  std::vector<InUse> in_use_;
  KeyPicker picker_;
  RecentWrites<int64_t> recent_;
  // Decides which transactions get an extra step: a write to a key that is never written again.
  WrittenOnce written_once_;
  int64_t last_key_;
  KeyLog keys_;
  std::map<int64_t, int64_t> written_;  // the last value written to each key
};

template <Operation::Kind kind>
std::unique_ptr<Workload> make_transactions(const Load& load) {
  return std::make_unique<Transactions>(load, kind);
}

}  // namespace

WorkloadInfo append() {
  return {.name = "append",
          .what = "transactions that append to lists and read them, checked for isolation anomalies",
          .data = Operation::Kind::kAppend,
          .make = make_transactions<Operation::Kind::kAppend>,
          .keys_per_client = 1,
          .ages = true};
}

WorkloadInfo txn_register() {
  return {.name = "txn-register",
          .what = "transactions that read and write registers, checked for isolation anomalies",
          .data = Operation::Kind::kTxnRegister,
          .make = make_transactions<Operation::Kind::kTxnRegister>,
          .keys_per_client = 1};
}

// The workloads `append` and `txn-register` under Maelstrom's names.
WorkloadInfo txn_list_append() {
  WorkloadInfo info = append();
  info.name = "txn-list-append";
  info.only_for_maelstrom = true;
  info.what = "Maelstrom's name for the workload append";
  return info;
}

WorkloadInfo txn_rw_register() {
  WorkloadInfo info = txn_register();
  info.name = "txn-rw-register";
  info.only_for_maelstrom = true;
  info.what = "Maelstrom's name for the workload txn-register";
  return info;
}

namespace kinds {
namespace {

using checkers::List;
using checkers::Map;
using checkers::Value;

// Parses steps like "r 1 append 2". Their values are filled in later, by Workload::bind().
template <bool on_lists>
bool parse_steps(Words words, Operation& transaction) {
  constexpr size_t kMaxSteps = 100;
  List steps;
  for (size_t i = 0; i + 1 < words.size(); i += 2) {
    const std::optional<int64_t> key = number_in(words[i + 1]);
    if (!key || *key < 0 || (words[i] != "r" && words[i] != (on_lists ? "append" : "w"))) return false;
    steps.push_back(List{words[i], *key, Value()});
  }
  if (words.size() % 2 != 0 || steps.empty() || steps.size() > kMaxSteps) return false;
  transaction.value = std::move(steps);
  return true;
}

Words print_steps(const Operation& transaction) {
  Words words;
  for (const Value& step : transaction.value.list())
    words.insert(words.end(), {step.list()[0].string(), to_json(step.list()[1])});
  return words;
}

// Checks that the answer to a transaction lists the same steps as the request did. Returns the steps, with the results
// of the reads filled in.
template <bool on_lists>
Answer read_steps(const Operation& operation, const Value& given) {
  const Value answer = with_integers(given);
  const List& sent = operation.value.list();
  if (answer.list().size() != sent.size())
    return expected_value(fmt::format("a list of {} steps", sent.size()), answer);
  List steps;
  for (size_t i = 0; i < sent.size(); ++i) {
    const List &step = sent[i].list(), &answered = answer.list()[i].list();
    const bool reads = step[0].string() == "r";
    if (answered.size() != step.size() || !(answered[0] == step[0]) || !(answered[1] == step[1]) ||
        (!reads && !(answered[2] == step[2]))) {
      return expected_value("the step " + to_json(sent[i]), answer.list()[i]);
    }
    const Value& seen = answered[2];
    const bool fits = on_lists ? seen.is_list() && std::ranges::all_of(seen.list(), &Value::is_int) : seen.is_int();
    if (reads && !seen.is_null() && !fits) {
      return expected_value(on_lists ? "a list of whole numbers, or null" : "a whole number, or null",
                            answer.list()[i]);
    }
    steps.push_back(answer.list()[i]);
  }
  return Value(std::move(steps));
}

template <bool on_lists>
KindUsage usage_of_transactions(std::string_view operands) {
  const Value on = on_lists ? "lists" : "registers";
  return {
      .operations = {{.f = "txn",
                      .operands = operands,
                      .parse = parse_steps<on_lists>,
                      .print = print_steps,
                      .answer = read_steps<on_lists>,
                      .writes =
                          [](const Operation& each) { return std::ranges::any_of(each.value.list(), is_write_step); },
                      .keyed = false}},
      .ping = Map{{"f", "txn"}, {"on", on}, {"value", List(1, List{"r", 0, Value()})}},
      .request_fields = {{"on", on}}};
}

}  // namespace

KindUsage append() {
  return usage_of_transactions<true>("up to 100 operations, each r KEY or append KEY, where KEY is 0 or more");
}
KindUsage txn_register() {
  return usage_of_transactions<false>("up to 100 operations, each r KEY or w KEY, where KEY is 0 or more");
}

}  // namespace kinds
}  // namespace workloads

// The workload `kafka`, as in Maelstrom. Producers append messages to logs and receive their offsets. Consumers are
// assigned to some logs, poll them from their current offsets, and commit what they have polled.
#include <algorithm>
#include <map>
#include <utility>

#include "workloads/common.h"
#include "workloads/key_log.h"
#include "workloads/key_picker.h"
#include "workloads/kind_usage.h"

namespace workloads {
namespace {

using Offsets = std::map<std::string, int64_t>;  // by key

constexpr int kAssignPercent = 12;
constexpr int kSendPercent = 50;  // share of sends among the operations other than assign and commit
constexpr int kUsualSends = 16;   // the usual number of sends to a key before the key is retired
constexpr uint64_t kMostAssigned = 4;
// Limits the polls at the end of the run, so that a node that ignores offsets is not polled for ever. A key gets at
// most this many such polls per message sent to it, counted over all nodes.
constexpr int64_t kMostFinalPolls = 50;

// The highest offset in a list of [offset, message] pairs, or -1 if the list is empty.
int64_t last_offset_in(const checkers::Value& messages) {
  int64_t last = -1;
  for (const checkers::Value& pair : messages.list()) last = std::max(last, pair.list().front().integer());
  return last;
}

class Kafka : public Workload {
 public:
  explicit Kafka(const Load& load)
      : sends_per_key_(load.shape.writes_per_key > 0 ? load.shape.writes_per_key : kUsualSends),
        picker_(load.keys_at_once, load.run_length) {
    while (next_key_ < load.keys_at_once) in_use_.push_back(std::to_string(next_key_++));
  }

  Operation next(int64_t process, Random& random) override {
    const Consumer& consumer = consumers_[process];
    if (!consumer.uncommitted.empty()) return bind(process, operation_on("commit", consumer.uncommitted));
    if (consumer.next.empty() || random.chance(kAssignPercent)) {
      Offsets keys;
      for (uint64_t left = 1 + random.below(kMostAssigned); left > 0; --left) keys[in_use_[picker_.pick(random)]];
      return bind(process, operation_on("assign", keys));
    }
    if (!random.chance(kSendPercent)) return bind(process, operation_on("poll", consumer.next));
    std::string& key = in_use_[picker_.pick(random)];
    Operation send = operation_on("send", {});
    send.value.set("key", key);
    if (logs_[key].sent + 1 >= sends_per_key_) key = std::to_string(next_key_++);
    return bind(process, std::move(send));
  }

  // Gives the messages of each key the values 0, 1, 2, …, and fills in the process's current offsets.
  Operation bind(int64_t process, Operation drawn) override {
    if (drawn.f == "send") {
      const std::string key = drawn.value["key"].string();
      keys_.note(key);
      drawn.value.set("msg", logs_[key].sent++);
      return drawn;
    }
    Consumer& consumer = consumers_[process];
    Offsets offsets;
    for (const auto& [key, unbound] : drawn.value.map()) {
      const auto known = consumer.next.find(key);
      const int64_t next = known == consumer.next.end() ? 0 : known->second;
      if (drawn.f != "commit") {
        offsets[key] = next;
      } else if (next > 0) {
        offsets[key] = next - 1;
      }
    }
    if (drawn.f == "assign") consumer.next = offsets;
    if (drawn.f == "commit") consumer.uncommitted.clear();
    return operation_on(drawn.f, offsets);
  }

  void completed(int64_t process, const Operation& operation, checkers::EventType outcome,
                 const checkers::Value& value) override {
    if (outcome == checkers::EventType::kInfo) consumers_.erase(process);
    if (outcome != checkers::EventType::kOk || operation.final) return;
    if (operation.f == "send") {
      int64_t& end = logs_[value["key"].string()].end;
      end = std::max(end, value["offset"].integer());
    } else if (operation.f == "poll") {
      Consumer& consumer = consumers_[process];
      for (const auto& [key, from] : operation.value.map()) {
        const int64_t last = last_offset_in(value[key]);
        if (last < from.integer() || last == INT64_MAX) continue;
        consumer.next[key] = last + 1;
        consumer.uncommitted[key] = last;
      }
    }
  }

  std::vector<std::string> written_keys() const override { return keys_.keys(); }

  // Each node is polled from offset 0, until the node has no more messages or has shown the last acknowledged message.
  Operation final_read(const std::string& key) const override {
    Operation poll = operation_on("poll", {{key, std::exchange(final_offset_, 0)}});
    poll.final = true;
    return poll;
  }
  bool has_more(const std::string& key, const checkers::Value& value) override {
    Log& log = logs_[key];
    const int64_t last = last_offset_in(value[key]);
    if (last < 0 || last >= log.end || ++log.final_polls > kMostFinalPolls * log.sent) return false;
    final_offset_ = last + 1;
    return true;
  }

 private:
  struct Log {
    int64_t sent = 0;
    int64_t end = -1;  // the highest acknowledged offset
    int64_t final_polls = 0;
  };
  struct Consumer {
    Offsets next;  // the next offset to poll, for each assigned key
    Offsets uncommitted;
  };

  static Operation operation_on(const std::string& f, const Offsets& offsets) {
    Operation operation;
    operation.kind = Operation::Kind::kKafka;
    operation.f = f;
    checkers::Map value;
    for (const auto& [key, offset] : offsets) value.emplace_back(key, offset);
    operation.value = std::move(value);
    return operation;
  }

  const int sends_per_key_;
  KeyPicker picker_;
  int next_key_ = 0;
  std::vector<std::string> in_use_;
  KeyLog keys_;
  std::map<std::string, Log> logs_;
  std::map<int64_t, Consumer> consumers_;  // the consumer state of each process
  // The offset for the next final poll; has_more() sets it, and final_read() uses it.
  mutable int64_t final_offset_ = 0;
};

}  // namespace

WorkloadInfo kafka() {
  return {.name = "kafka",
          .what = "Kafka-style logs: send, poll and commit offsets; for Maelstrom nodes",
          .data = Operation::Kind::kKafka,
          .make = [](const Load& load) -> std::unique_ptr<Workload> { return std::make_unique<Kafka>(load); },
          .keys_per_client = 1,
          .least_keys = 3,
          .only_for_maelstrom = true};
}

namespace kinds {
namespace {

using checkers::Map;
using checkers::Value;

// A schedule names only the logs. Messages and offsets are filled in later, by Workload::bind().
bool parse_send(Words logs, Operation& send) {
  if (logs.size() == 1) send.value = Map{{"key", std::move(logs[0])}};
  return logs.size() == 1;
}

OperationForm form_on_logs(std::string_view f, bool writes) {
  OperationForm form = {.f = f, .operands = "KEY …", .keyed = false};
  // NOLINTNEXTLINE(performance-unnecessary-value-param): OperationForm sets the signature
  form.parse = [](Words logs, Operation& operation) {
    operation.value = Map{};
    for (const std::string& log : logs) operation.value.set(log, 0);
    return true;
  };
  form.print = [](const Operation& operation) {
    Words logs;
    for (const auto& [log, offset] : operation.value.map()) logs.push_back(log);
    return logs;
  };
  if (!writes) {
    form.answer = any_answer;
    form.writes = only_reads;
  }
  return form;
}

// Only Maelstrom's nodes run this workload, and the form of their answers is checked where they arrive.
Answer read_sent(const Operation& send, const Value& offset) {
  Value sent = send.value;
  sent.set("offset", offset);
  return sent;
}

}  // namespace

KindUsage kafka() {
  return {.operations = {{.f = "send",
                          .operands = "KEY",
                          .parse = parse_send,
                          .print = [](const Operation& send) { return Words{send.value["key"].string()}; },
                          .answer = read_sent,
                          .keyed = false},
                         form_on_logs("poll", false),
                         form_on_logs("commit", true),
                         form_on_logs("assign", false)},
          .has_logs = true};
}

}  // namespace kinds
}  // namespace workloads

// Kafka's logs: clients send messages, poll several logs at once, and commit their offsets.
#include <fmt/format.h>

#include <algorithm>

#include "checkers/kinds/shared.h"
#include "checkers/semantics/kind_rules.h"
#include "checkers/semantics/semantics.h"

namespace checkers::kinds {
namespace {

struct KafkaCall : Semantics {
  static bool names_log(const Value& sent) { return sent["key"].is_string() && !sent["msg"].is_null(); }
  Text argument(const Operation& operation) const override {
    const Value& value = operation.argument();
    if (names_log(value)) return Text(" of message {} to log {}", value["msg"], value["key"]);
    std::vector<Words> logs;
    for (const auto& [log, offset] : value.map())
      logs.push_back(
          fmt::format("log \"{}\"{}", log, operation.is(Op::kPoll) ? " from offset " + to_json(offset) : ""));
    return (logs.empty() || operation.is(Op::kSend) ? Semantics::argument(operation) : " of " + excerpt(join(logs))) +
           (operation.is(Op::kAssign) ? ", which fetches the committed offsets" : "");
  }
  Words request(const Operation& operation) const override {
    const Value& value = operation.argument();
    if (names_log(value))
      return fmt::format("sends message {} to log \"{}\"", plain_text(value["msg"]), plain_text(value["key"]));
    return operation.is(Op::kPoll) && value.is_map() ? "polls these logs from these offsets: " + name(operation)
                                                     : Semantics::request(operation);
  }
  Words answer(const Operation& operation, const Words& key) const override {
    const Value& pairs = operation.result()[key];
    if (!pairs.is_list()) return Semantics::answer(operation, key);
    return fmt::format("gets these [offset, message] pairs of log \"{}\": {}", excerpt(key), plain_text(pairs));
  }
};

// In Jepsen's histories, a transaction has sends and polls as its steps.
const Semantics& describe_on_kafka(const Operation& operation) {
  return operation.is(Op::kSend, Op::kPoll, Op::kAssign) ? kSemantics<KafkaCall> : describe_transaction(operation);
}

std::vector<std::string> logs_in(const Operation& operation) {
  std::vector<std::string> logs;
  if (operation.is(Op::kSend)) logs.push_back(operation.argument()["key"].string());
  for (const auto& [log, offset] : operation.argument().map()) {
    if (operation.final()) logs.push_back(log);
  }
  return logs;
}

std::optional<Recognition> recognise_kafka(const Samples& samples) {
  for (const std::string_view f : {"send", "poll", "txn"}) {
    const List& steps = samples.asked(f).list();
    if (steps.empty() || steps[0].list().empty()) continue;
    const std::string& step = steps[0].list()[0].string();
    if (step == "send" || step == "poll") return Recognition{Recognition::kRequests, "kafka"};
  }
  return std::nullopt;
}

// Jepsen's steps are lists, which the checker reads strictly.
bool is_answer_of_poll(const Value& value) {
  return (value.is_list() || value.is_map() || value.is_null()) &&
         std::ranges::all_of(value.map(), [](const auto& log) { return is_numbered_list(log.second); });
}

constexpr ValueForm kMessage = {R"({"key": "k", "msg": 5})", [](const Value& v) {
                                  return v.is_list() || (v["key"].is_string() && !v["msg"].is_null());
                                }};
constexpr ValueForm kSentAt = {R"({"offset": 7})", [](const Value& v) { return v.is_list() || v["offset"].is_int(); }};
constexpr ValueForm kPolled = {R"({"k": [[offset, message]]})", is_answer_of_poll};

}  // namespace

KindRules kafka() {
  return {.name = "kafka",
          .describe = describe_on_kafka,
          .checkers = {"kafka"},
          .keys_in_value = logs_in,
          .recognise = recognise_kafka,
          .imported = {{"kafka", {"kafka"}}},
          .readers = {"kafka"},
          .shapes = {{" send ", kMessage, kSentAt}, {" poll ", kAnything, kPolled}, {""}}};
}

}  // namespace checkers::kinds

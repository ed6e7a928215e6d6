#include "harness/simulation/maelstrom/dialect.h"

#include <fmt/format.h>

#include <algorithm>

#include "node/wire/command.h"
#include "workloads/workload.h"

namespace harness::maelstrom {

using checkers::Map;
using checkers::Value;

namespace {

// Go writes an empty slice as null, and Maelstrom accepts that.
bool is_sequence(const Value& value) { return value.is_list() || value.is_null(); }
bool is_whole(const Value& value) { return value.is_int(); }

bool is_log(const Value& value) {
  const auto is_entry = [](const Value& pair) { return pair.list().size() == 2 && pair.list()[0].is_int(); };
  return is_sequence(value) && std::all_of(value.list().begin(), value.list().end(), is_entry);
}

// Replaces reads of 0 in a transaction's result with null (unwritten). Nodes written in Go answer 0 for a key that was
// never written, and Maelstrom's checker ignores such reads. No transaction really writes 0.
Value zeros_as_unwritten(const Value& answer) {
  checkers::List steps;
  for (const Value& step : answer.list()) {
    const checkers::List& words = step.list();
    const bool reads_zero = words.size() == 3 && words[0].string() == "r" && words[2] == Value(0);
    steps.push_back(reads_zero ? Value(checkers::List{words[0], words[1], Value()}) : step);
  }
  return steps;
}

// The fields of an addition or a removal stand directly in the body.
Value cart_request(const Value& operation) {
  Value body(Map{{"type", operation["f"]}});
  if (!operation["key"].is_null()) body.set("key", operation["key"]);
  for (const auto& [name, value] : operation["value"].map()) body.set(std::string(name), value);
  return body;
}

// A history holds the number 5 as "5", so it could not tell that a node has returned the one for the other.
const Value* quoted_integer_in(const Value& value) {
  for (const Value& each : value.list()) {
    if (const Value* text = quoted_integer_in(each)) return text;
  }
  return value.is_string() && node::parse_integer(value.string()) ? &value : nullptr;
}

template <bool (*fits)(const Value&)>
bool is_map_of(const Value& value) {
  return (value.is_map() || value.is_null()) &&
         std::all_of(value.map().begin(), value.map().end(), [](const auto& each) { return fits(each.second); });
}

}  // namespace

// The field that an answer must have.
struct Dialect::Field {
  std::string_view name = {};            // empty: no field is required
  bool (*fits)(const Value&) = nullptr;  // checks the field's value; null: any value is accepted
  std::string_view form = {};
};

Dialect::Field Dialect::field_of_answer(const std::string& asked) const {
  if (asked == "echo") return {"echo"};
  if (asked == "generate") return {"id"};
  if (asked == "status") return {"term", is_whole, "a whole number"};
  if (asked == "txn") return {"txn", is_sequence, "a list of steps"};
  if (asked == "send") return {"offset", is_whole, "a whole number"};
  if (asked == "poll") return {"msgs", is_map_of<is_log>, "an object with a list of [offset, message] for each key"};
  if (asked == "list_committed_offsets")
    return {"offsets", is_map_of<is_whole>, "an object with an offset for each key"};
  if (asked == "dump") return {"value", is_map_of<is_sequence>, "an object with a list of additions for each key"};
  if (asked != "read") return {};
  if (keyed_) return {"value"};
  if (counter_) return {"value", is_whole, "a whole number"};
  return {broadcast_ ? "messages" : "value", is_sequence, "a list"};
}

std::string Dialect::flaw_of(const Value& body, const std::string& asked) const {
  const std::string& type = body["type"].string();
  if (type == "error") return "";
  if (type != asked + "_ok") return fmt::format("its type is {}, not \"{}_ok\"", to_json(body["type"]), asked);
  const Field field = field_of_answer(asked);
  bool has_field = field.name.empty();
  for (const auto& [name, value] : body.map()) {
    if (!field.name.empty() && name == field.name) {
      has_field = true;
      if (field.fits != nullptr && !field.fits(value)) return fmt::format("\"{}\" must be {}", name, field.form);
      if (const Value* text = numbers_ ? quoted_integer_in(value) : nullptr) {
        return fmt::format("it has the string {} in place of the number {}", to_json(*text), text->string());
      }
    } else if (election_ && name == "leader") {
      if (!value.is_string() && !value.is_null()) return R"("leader" must be the name of a node, or null)";
    } else if (strict_ && name != "type" && name != "in_reply_to" && !(name == "msg_id" && value.is_int())) {
      return fmt::format("Maelstrom does not allow the field \"{}\":{} in it", name, to_json(value).substr(0, 40));
    }
  }
  return has_field ? "" : fmt::format("it has no field \"{}\"", field.name);
}

bool Dialect::allows_in_envelope(std::string_view field, const Value& value) const {
  return !strict_ || field == "src" || field == "dest" || field == "body" || (field == "id" && value.is_int());
}

Dialect::Dialect(std::string_view workload, bool strict, bool has_disk, bool checks_failed_cas)
    : broadcast_(workload == "broadcast"),
      election_(workload == "election"),
      keyed_(workloads::kind_of(workload) == workloads::Operation::Kind::kRegister),
      counter_(workloads::kind_of(workload) == workloads::Operation::Kind::kCounter),
      carts_(workload == "cart"),
      strict_(strict),
      numbers_(broadcast_ || workload == "g-set" || workload == "lin-kv"),
      disk_(has_disk),
      stores_(!disk_ && !election_ && !carts_ && workload != "retried-counter" && workload != "quorum-kv"),
      checks_failed_cas_(checks_failed_cas) {}

// Converts a key or value, which the history stores as a string, into the integer that is sent to the node. A string
// that is not an integer is sent unchanged; hand-written schedules may contain such strings.
Value Dialect::for_node(const Value& text, std::string_view prefix) const {
  if (!numbers_ || !text.string().starts_with(prefix)) return text;
  const auto number = node::parse_integer(text.string().substr(prefix.size()));
  return number ? Value(*number) : text;
}

Value Dialect::for_client(const Value& value) const {
  if (!numbers_) return value;
  if (value.is_int()) return std::to_string(value.integer());
  if (!value.is_list()) return value;
  checkers::List texts;
  for (const Value& each : value.list()) texts.push_back(for_client(each));
  return texts;
}

Value Dialect::body_of(const Value& operation) const {
  if (carts_) return cart_request(operation);
  const std::string& f = operation["f"].string();
  const Value& value = operation["value"];
  if (f == "add" && broadcast_) return Map{{"type", "broadcast"}, {"message", for_node(value)}};
  if (election_) return Map{{"type", "status"}};
  if (f == "send") return Map{{"type", f}, {"key", value["key"]}, {"msg", value["msg"]}};
  if (f == "poll" || f == "commit") return Map{{"type", f == "poll" ? "poll" : "commit_offsets"}, {"offsets", value}};
  if (f == "assign") {
    checkers::List keys;
    for (const auto& [key, offset] : value.map()) keys.emplace_back(key);
    return Map{{"type", "list_committed_offsets"}, {"keys", std::move(keys)}};
  }
  Value body(Map{{"type", f}});
  if (keyed_) body.set("key", for_node(operation["key"], "register:"));
  if (f == "txn" || f == "echo") {
    body.set(f, value);
  } else if (f == "write") {
    body.set("value", for_node(value));
  } else if (f == "cas") {
    body.set("from", for_node(value.list().front()));
    body.set("to", for_node(value.list().back()));
  } else if (f == "add") {
    body.set(value.is_int() ? "delta" : "element", for_node(value));
  }
  if (const Value& id = operation["request_id"]; !id.is_null()) body.set("request_id", id);
  return body;
}

Value Dialect::outcome_of(const Value& body, const std::string& asked) const {
  Dialect lenient = *this;  // an answer whose only flaw is a further field has a value, which must be right
  lenient.strict_ = false;
  if (const std::string flaw = lenient.flaw_of(body, asked); !flaw.empty()) {
    return Map{{"type", "info"}, {"error", "malformed answer: " + flaw}, {"malformed", to_json(body)}};
  }
  if (body["type"].string() == "status_ok") {
    const Value leader = body["leader"].string().empty() ? Value() : body["leader"];  // Go writes "" for none
    return Map{{"type", "ok"}, {"value", Map{{"term", body["term"]}, {"leader", leader}}}};
  }
  if (body["type"].string() != "error") {
    const Field field = field_of_answer(asked);
    const Value value = strict_ && asked == "txn" ? zeros_as_unwritten(body["txn"]) : body[field.name];
    if (!value.is_null() || field.fits == nullptr) return Map{{"type", "ok"}, {"value", for_client(value)}};
    return Map{{"type", "ok"}, {"value", field.fits == is_sequence ? Value(checkers::List{}) : Value(Map{})}};
  }
  constexpr int64_t kKeyDoesNotExist = 20, kPreconditionFailed = 22;
  // These error codes say that the operation did not happen. After any other code, the operation may have happened.
  constexpr int64_t kDefinite[] = {1, 10, 11, 12, 14, kKeyDoesNotExist, 21, kPreconditionFailed, 30};
  const int64_t code = body["code"].integer();
  if (code == kKeyDoesNotExist && asked == "read" && keyed_) return Map{{"type", "ok"}, {"value", Value()}};
  const bool definite = std::find(std::begin(kDefinite), std::end(kDefinite), code) != std::end(kDefinite);
  const std::string text = body["text"].is_string() ? body["text"].string() : fmt::format("error {}", code);
  const bool refused = code == kKeyDoesNotExist || code == kPreconditionFailed;
  Value outcome = Map{{"type", definite ? "fail" : "info"}, {"error", text}, {"refused", refused}};
  if (refused && checks_failed_cas_ && asked == "cas") outcome.set("mismatch", true);
  return outcome;
}

}  // namespace harness::maelstrom

#include "harness/maelstrom/dialect.h"

#include <fmt/format.h>

#include <algorithm>

#include "node/wire/command.h"
#include "workloads/workload.h"

namespace harness::maelstrom {

using checkers::Map;
using checkers::Value;

Dialect::Dialect(std::string_view workload)
    : broadcast_(workload == "broadcast"),
      keyed_(workloads::kind_of(workload) == workloads::Operation::Kind::kRegister),
      numbers_(broadcast_ || workload == "g-set" || workload == "lin-kv") {}

// What a schedule has named otherwise stays a text.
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
  const std::string& f = operation["f"].string();
  const Value& value = operation["value"];
  if (f == "add" && broadcast_) return Map{{"type", "broadcast"}, {"message", for_node(value)}};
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

Value Dialect::outcome_of(const Value& body, bool of_read) const {
  if (body["type"].string() != "error") {
    for (const char* answer : {"messages", "id", "echo", "txn", "value"}) {
      if (!body[answer].is_null()) return Map{{"type", "ok"}, {"value", for_client(body[answer])}};
    }
    // Go writes an empty slice as null.
    return Map{{"type", "ok"}, {"value", numbers_ && !keyed_ ? Value(checkers::List{}) : Value()}};
  }
  constexpr int64_t kKeyDoesNotExist = 20;
  // These say that nothing happened. After any other, a node's own included, it may have.
  constexpr int64_t kDefinite[] = {1, 10, 11, 12, 14, kKeyDoesNotExist, 21, 22, 30};
  const int64_t code = body["code"].integer();
  if (code == kKeyDoesNotExist && of_read) return Map{{"type", "ok"}, {"value", Value()}};
  const bool definite = std::find(std::begin(kDefinite), std::end(kDefinite), code) != std::end(kDefinite);
  const std::string text = body["text"].is_string() ? body["text"].string() : fmt::format("error {}", code);
  return Map{{"type", definite ? "fail" : "info"}, {"error", text}, {"refused", true}};
}

}  // namespace harness::maelstrom

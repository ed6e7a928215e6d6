#include "harness/systems/program/json_values.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <map>
#include <utility>

#include "checkers/formats/syntax/json.h"
#include "workloads/common.h"

namespace harness {
namespace {

using checkers::List;
using checkers::Map;
using checkers::Value;
using workloads::Operation;

tl::unexpected<std::string> expected(std::string_view what, const Value& got) {
  return tl::unexpected(fmt::format("\"value\": expected {}, got {}", what, beginning_of(to_json(got))));
}

bool all_numbers(const List& values) {
  return std::all_of(values.begin(), values.end(), [](const Value& value) { return value.is_int(); });
}

// Drivers spell the number 5 also as 5.0 or "5". Returns `value` with integers for these, also inside of lists.
Value with_integers(const Value& value) {
  constexpr double kExact = 0x1p53;
  if (value.is_list()) {
    if (all_numbers(value.list())) return value;
    List all;
    for (const Value& each : value.list()) all.push_back(with_integers(each));
    return all;
  }
  const Value number = value.is_string() ? checkers::parse_json(value.string()).value_or(Value()) : value;
  if (number.is_double() && std::abs(number.number()) < kExact && std::trunc(number.number()) == number.number())
    return static_cast<int64_t>(number.number());
  return number.is_int() ? number : value;
}

// A store may return the text "5" as the number 5.
Value as_text(const Value& value) { return value.is_int() ? Value(std::to_string(value.integer())) : value; }

Parsed<Value> read_balances(const Value& answer) {
  Map balances;
  for (int64_t account = 1; account <= workloads::kAccounts; ++account) {
    balances.emplace_back(std::to_string(account), with_integers(answer[std::to_string(account)]));
    if (!balances.back().second.is_int()) return expected(fmt::format("a balance of account {}", account), answer);
  }
  if (answer.map().size() > balances.size()) return expected(fmt::format("{} accounts", balances.size()), answer);
  return Value(std::move(balances));
}

// Checks that the answer to a transaction lists the same steps as the request did. Returns the steps, with the results
// of the reads filled in.
Parsed<Value> read_steps(const Operation& operation, const Value& answer) {
  const List& sent = operation.value.list();
  if (answer.list().size() != sent.size()) return expected(fmt::format("a list of {} steps", sent.size()), answer);
  const bool on_lists = operation.kind == Operation::Kind::kAppend;
  List steps;
  for (size_t i = 0; i < sent.size(); ++i) {
    const List &step = sent[i].list(), &answered = answer.list()[i].list();
    const bool reads = step[0].string() == "r";
    if (answered.size() != step.size() || !(answered[0] == step[0]) || !(answered[1] == step[1]) ||
        (!reads && !(answered[2] == step[2]))) {
      return expected("the step " + to_json(sent[i]), answer.list()[i]);
    }
    const Value& seen = answered[2];
    const bool fits = on_lists ? seen.is_list() && all_numbers(seen.list()) : seen.is_int();
    if (reads && !seen.is_null() && !fits) {
      return expected(on_lists ? "a list of whole numbers, or null" : "a whole number, or null", answer.list()[i]);
    }
    steps.push_back(answer.list()[i]);
  }
  return Value(std::move(steps));
}

// Parses a log into a list of [offset, record]. If the records have no offsets, they are numbered from 1.
Parsed<Value> read_log(const Value& answer) {
  constexpr std::string_view kForm = "a list of [offset, string] pairs, or a list of strings";
  if (!answer.is_list() && !answer.is_null()) return expected(kForm, answer);
  List log;
  for (const Value& entry : answer.list()) {
    const bool bare = answer.list().front().is_string();
    List pair = bare ? List{static_cast<int64_t>(log.size()) + 1, entry} : entry.list();
    if (pair.size() == 2) pair = List{with_integers(pair[0]), pair[1]};
    if (pair.size() != 2 || !pair[0].is_int() || !pair[1].is_string()) return expected(kForm, entry);
    log.emplace_back(std::move(pair));
  }
  return Value(std::move(log));
}

bool is_revision(const Value& value) { return value.integer() > 0 && value.integer() < INT64_MAX; }

// A deletion that finds nothing to delete need not make a revision.
Parsed<Value> read_revision(const Operation& operation, const Value& answer) {
  const Value revision = with_integers(answer);
  if (is_revision(revision) || (answer.is_null() && operation.f == "delete")) return Value(Map{{"revision", revision}});
  return expected("a revision, which is a whole number from 1 on", answer);
}

Parsed<Value> read_events(const Value& answer) {
  constexpr std::string_view kForm = R"({"events": a list of [revision, string or null]})";
  const auto is_events = [](const auto& field) {
    return field.first == "events" && (field.second.is_list() || field.second.is_null());
  };
  if (std::ranges::none_of(answer.map(), is_events)) return expected(kForm, answer);
  List events;
  for (const Value& event : answer["events"].list()) {
    const List& pair = event.list();
    if (pair.size() != 2 || !is_revision(with_integers(pair[0])) || !(pair[1].is_string() || pair[1].is_null()))
      return expected(kForm, event);
    events.emplace_back(List{with_integers(pair[0]), pair[1]});
  }
  Value read = Map{{"events", std::move(events)}};
  const Value compacted = with_integers(answer["compacted"]);
  if (!compacted.is_null() && !compacted.is_int()) return expected("a revision in \"compacted\"", compacted);
  if (is_revision(compacted)) read.set("compacted", compacted);
  return read;
}

// Groups the additions that a cart holds by their items.
Parsed<Value> read_additions(const Value& answer) {
  constexpr std::string_view kForm = R"(a list of {"item","quantity","tag"})";
  if (!answer.is_list() && !answer.is_null()) return expected(kForm, answer);
  std::map<std::string, std::map<std::string, int64_t>> items;
  for (const Value& addition : answer.list()) {
    const Value quantity = with_integers(addition["quantity"]);
    if (!addition["item"].is_string() || !addition["tag"].is_string() || !quantity.is_int() ||
        !std::in_range<int32_t>(quantity.integer()))
      return expected(kForm, addition);
    if (!items[addition["item"].string()].emplace(addition["tag"].string(), quantity.integer()).second)
      return expected("each addition once", addition);
  }
  List cart;
  for (const auto& [item, tags] : items) {
    int64_t sum = 0;
    for (const auto& [tag, quantity] : tags) sum += quantity;
    cart.emplace_back(
        Map{{"item", item}, {"quantity", std::max<int64_t>(0, sum)}, {"tags", Map(tags.begin(), tags.end())}});
  }
  return Value(std::move(cart));
}

}  // namespace

Parsed<Value> value_of_answer(const Operation& operation, const Value& value) {
  switch (operation.kind) {
    case Operation::Kind::kAppend:
    case Operation::Kind::kTxnRegister:
      return read_steps(operation, with_integers(value));
    case Operation::Kind::kBank:
      return read_balances(value);
    case Operation::Kind::kCounter: {
      const Value sum = value.is_null() ? Value(0) : with_integers(value);
      return sum.is_int() ? Parsed<Value>(sum) : expected("a whole number", value);
    }
    case Operation::Kind::kRegister:
      if (value.is_null()) return Value(List{});
      return as_text(value).is_string() ? Parsed<Value>(Value(List{as_text(value)}))
                                        : expected("a string or null", value);
    case Operation::Kind::kCart:
      return read_additions(value);
    case Operation::Kind::kSet: {
      if (!value.is_list() && !value.is_null()) return expected("a list of strings", value);
      List members;
      for (const Value& member : value.list()) {
        if (!as_text(member).is_string()) return expected("a list of strings", value);
        members.emplace_back(Map{{"member", as_text(member)}});
      }
      return Value(std::move(members));
    }
    case Operation::Kind::kQueue:
      return value.is_null() || value.is_string() ? Parsed<Value>(value) : expected("a string or null", value);
    case Operation::Kind::kUniqueIds:
      return value.is_null() ? expected("an id", value) : Parsed<Value>(value);
    case Operation::Kind::kKafka: {  // the form of these answers is checked where they arrive (maelstrom/dialect.h)
      if (operation.f != "send") return value;
      Value sent = operation.value;
      sent.set("offset", value);
      return sent;
    }
    case Operation::Kind::kLog:
      return read_log(value);
    case Operation::Kind::kWatch:
      return operation.f == "watch" ? read_events(value) : read_revision(operation, value);
    case Operation::Kind::kElection:
    case Operation::Kind::kEcho:
    case Operation::Kind::kLock:
    case Operation::Kind::kCustom:
      return value;
  }
  return Value();
}

Parsed<Value> siblings_of_answer(const Value& value) {
  const Value all = value.is_list() || value.is_null() ? value : Value(List(1, value));
  List siblings;
  for (const Value& each : all.list()) {
    if (!as_text(each).is_string()) return expected("a list of strings", value);
    if (std::ranges::count(siblings, as_text(each)) == 0) siblings.push_back(as_text(each));
  }
  return Value(std::move(siblings));
}

Parsed<Value> offset_of_answer(const Value& value) {
  const Value offset = with_integers(value);
  return offset.is_int() ? Parsed<Value>(offset) : expected("a whole number or null", value);
}

}  // namespace harness

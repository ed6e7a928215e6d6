#include "checkers/semantics/semantics.h"

#include <fmt/format.h>

#include <algorithm>

#include "checkers/semantics/kind_rules.h"
#include "checkers/semantics/register_writes.h"
#include "checkers/store_model.h"

namespace checkers {
namespace {

// Shortens the read of a set from [{"member":"a"}] to ["a"], so that more of it fits into an excerpt.
Value with_bare_members(const Value& result) {
  List members;
  for (const Value& entry : result.list()) {
    if (entry.map().size() != 1 || !entry["member"].is_string()) return result;
    members.push_back(entry["member"]);
  }
  return members.empty() ? result : Value(std::move(members));
}

// A cart that is too long for an excerpt loses its tags rather than its last items.
std::string text_of_read(const Value& result) {
  const std::string json = to_json(with_bare_members(result));
  std::vector<std::string> items;
  for (const Value& entry : result.list()) {
    if (!entry["item"].is_string() || !entry["quantity"].is_int()) return excerpt(json);
    items.push_back(fmt::format("{} x {}", entry["quantity"].integer(), entry["item"].string()));
  }
  return excerpt(items.empty() || excerpt(json) == json ? json : "[" + join(items) + "] (tags omitted)");
}

std::string text_of_element(const Value& element) {
  const std::string& item = item_of(element).string();
  if (item.empty()) return plain_text(element);
  return excerpt(element["quantity"].is_int() ? fmt::format("{} x {}", element["quantity"].integer(), item) : item);
}

// The operation succeeded, and its answer says more than that.
bool returns_a_value(const Operation& operation) {
  if (!operation.ok() || operation.is(Op::kRemove)) return false;
  return operation.is(Op::kGenerate, Op::kDequeue, Op::kEcho) ||
         (!operation.result().is_null() && operation.result() != operation.argument());
}

}  // namespace

Text Semantics::argument(const Operation& operation) const {
  const Value& value = operation.argument();
  const bool copies_its_result = operation.is(Op::kRead) && !value.is_list() && !value.is_map();
  return value.is_null() || copies_its_result ? "" : Text(" of {}", value);
}

std::string Semantics::target(const Operation& operation) const {
  using enum Op;
  const bool is_custom = rules_of(operation.kind).opaque;
  const char* word = operation.is(kRead, kGet, kDrain)                           ? "of"
                     : operation.is(kAcquire, kRelease, kCas) || is_custom       ? "on"
                     : operation.is(kRemove, kDequeue) || operation.f() == "pop" ? "from"
                                                                                 : "to";
  return operation.key().empty() ? "" : fmt::format(" {} \"{}\"", word, operation.key());
}

Text Semantics::outcome(const Operation& operation) const {
  if (!operation.ok()) return operation.failed() ? ", which failed" : ", whose outcome is unknown";
  if (is_read(operation))
    return Text("{}, which returned {}", through(operation),
                Text(Text::Kind::kValue, text_of_read(operation.result())));
  return operation.acks().empty() ? ", which succeeded" : Text(", acknowledged by {}", join(operation.acks()));
}

std::string Semantics::name(const Operation& write) const {
  return plain_text(value_written(write).value_or(write.argument()));
}

std::string Semantics::noun(const Operation& write) const {
  const std::string word = write.is(Op::kAdd) ? "addition" : write.is(Op::kAppend, Op::kEnqueue) ? write.f() : "write";
  return takes_away(write) ? name(write) : fmt::format("{} of {}", word, set_off(name(write), write.argument()));
}

std::string Semantics::request(const Operation& operation) const {
  using enum Op;
  const bool is_verb = operation.is(kWrite, kAdd, kEnqueue, kDequeue, kAppend, kSend, kPoll, kDelete);
  return (is_verb ? operation.f() + "s" : "calls " + operation.f()) +
         (operation.argument().is_null() ? "" : " " + name(operation));
}

std::string Semantics::answer(const Operation& operation, const Words&) const {
  if (returns_a_value(operation)) return "gets " + plain_text(operation.result());
  return operation.acks().empty() ? "gets OK" : "gets OK, acknowledged by " + acknowledgers_of(operation);
}

std::string Semantics::deed(const Operation& operation, const Words&, const Others&) const {
  std::string it = fmt::format("{} {}", owner_of(operation).str(), operation.f());
  if (!operation.argument().is_null() && (!operation.result().is_map() || !item_of(operation).empty()))
    it += " of " + (operation.is(Op::kRemove) ? item_of(operation) : set_off(name(operation), operation.argument()));
  if (!operation.ok()) return it + (operation.failed() ? " failed" : " got no definite answer");
  if (!operation.acks().empty()) return it + " was acknowledged by " + acknowledgers_of(operation);
  return it + (returns_a_value(operation) ? " returned " + set_off(plain_text(operation.result()), operation.result())
                                          : " succeeded");
}

std::string Semantics::shown(const Operation& read, const std::vector<std::string>& first) const {
  constexpr size_t kNamed = 4;
  const Value& result = read.result();
  if (!result.is_list()) return plain_text(result);
  if (result.list().empty()) return "nothing";
  std::vector<const Value*> elements;
  for (const Value& element : result.list()) elements.push_back(&element);
  std::ranges::stable_partition(elements, [&](const Value* each) {
    return std::ranges::count(first, item_of(*each).string().empty() ? plain_text(*each) : item_of(*each).string()) > 0;
  });
  const size_t named = elements.size() > kNamed ? kNamed - 1 : elements.size();
  std::vector<std::string> names;
  for (size_t i = 0; i < named; ++i) names.push_back(text_of_element(*elements[i]));
  if (named < elements.size()) names.push_back(fmt::format("{} more", elements.size() - named));
  return all_of(names);
}

const Semantics& semantics_of(const Operation& operation) {
  const auto describe = rules_of(operation.kind).describe;
  return describe != nullptr ? describe(operation) : kSemantics<Semantics>;
}

std::optional<Value> value_written(const Operation& operation) {
  return access_of(operation) == Access::kReplace ? std::optional(new_value(operation)) : std::nullopt;
}

std::optional<Value> value_required(const Operation& operation) {
  return is_cas(operation) ? std::optional(operation.argument().list()[0]) : std::nullopt;
}

std::vector<std::string> tags_of(const Operation& write) {
  std::vector<std::string> tags;
  if (write.is(Op::kAdd) && write.argument()["tag"].is_string()) tags.push_back(write.argument()["tag"].string());
  for (const Value& tag : write.result()["removed"].list()) tags.push_back(tag.string());
  return tags;
}

bool takes_away(const Operation& write) { return write.is(Op::kRemove) || write.argument()["quantity"].integer() < 0; }

bool is_requested_as(const Operation& operation, std::string_view message_type) {
  return message_type == operation.f() || (operation.is(Op::kAdd) && op_named(message_type) == Op::kBroadcast);
}

std::string plain_text(const Value& value) {
  return value.is_null() ? "nothing" : excerpt(value.is_string() ? value.string() : to_json(value));
}

std::string set_off(const std::string& text, const Value& value) {
  return value.string().find(' ') == std::string::npos ? text : fmt::format("\"{}\"", text);
}

std::string all_of(const std::vector<std::string>& names) {
  if (names.size() < 2) return names.empty() ? "nobody" : names.front();
  const std::vector<std::string> first(names.begin(), names.end() - 1);
  return fmt::format("{} and {}", join(first), names.back());
}

bool lacks_quorum(const Operation& write) {
  const int64_t acks = std::ssize(write.acks());
  return acks > 0 && acks < write.field("w").integer() &&
         StoreModel::mode_named(write.field("mode").string()) != StoreModel::Mode::kLin;
}

std::string acknowledgers_of(const Operation& write) {
  std::vector<std::string> nodes = write.acks();
  const auto is_home = [&write](const std::string& node) {
    return write.field("hints").integer() == 0 ||
           std::ranges::count(write.field("homes").list(), node, &Value::string) > 0;
  };
  for (std::string& node : std::ranges::stable_partition(nodes, is_home)) node += " (as a hint)";
  return lacks_quorum(write) ? fmt::format("only {} (W = {})", all_of(nodes), write.field("w").integer())
                             : all_of(nodes);
}

}  // namespace checkers

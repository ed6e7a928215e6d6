#include "harness/report/story/messages.h"

#include <algorithm>
#include <cctype>
#include <set>

#include "checkers/formats/syntax/json.h"
#include "harness/report/story/trace.h"
#include "harness/report/terminal.h"

namespace harness {

using checkers::Nanos;
using checkers::Operation;
using checkers::Value;

bool is_client_name(const std::string& name) { return name.starts_with('c') && name != "clock"; }

Message message_of(const Value& envelope, Nanos sent) {
  constexpr int kMaxName = 60;
  const auto name = [](const Value& text) { return clip(text.string(), kMaxName); };
  checkers::Map fields = envelope["body"].map();
  std::erase_if(fields, [](const auto& field) {
    return field.first == "type" || field.first == "msg_id" || field.first == "in_reply_to";
  });
  return {name(envelope["src"]), name(envelope["dest"]), name(envelope["body"]["type"]),
          fields.empty() ? "" : checkers::to_json(Value(std::move(fields))), sent};
}

Value field_of(const Message& message, std::string_view name) {
  return checkers::parse_json(message.fields).value_or(Value())[name];
}

bool names_value(std::string_view json, std::string_view value) {
  const auto in_word = [&](size_t i) {
    return i < json.size() && (std::isalnum(static_cast<unsigned char>(json[i])) != 0 || json[i] == '-');
  };
  for (size_t at = json.find(value); at != std::string_view::npos; at = json.find(value, at + 1)) {
    if (!in_word(at - 1) && !in_word(at + value.size())) return true;
  }
  return false;
}

namespace {

bool is_request_for(const Message& message, const Operation& operation) {
  if (!message.from_client || !is_requested_as(operation, message.type)) return false;
  const Value& argument = operation.argument();
  const std::string value = argument.is_int() || argument.is_string() ? plain_text(argument) : item_of(operation);
  return value.empty() || names_value(message.fields, value);
}

}  // namespace

std::vector<size_t> requests_of(const Messages& log, const Operation& operation) {
  std::vector<size_t> requests;
  const auto first = std::find_if(log.begin(), log.end(), [&](const Message& message) {
    return message.sent >= operation.start() && message.to == operation.invocation->fields["node"].string() &&
           is_request_for(message, operation);
  });
  const bool has_identity = first != log.end() && names_value(first->fields, "request_id");
  for (auto each = first; each != log.end(); ++each) {
    const bool same = has_identity && each->from_client && each->fields == first->fields;
    if (each == first || same) requests.push_back(static_cast<size_t>(each - log.begin()));
  }
  return requests;
}

std::vector<const Message*> messages_about(const Messages& log, const std::vector<const Operation*>& operations) {
  Nanos begin = Nanos::max();
  std::set<size_t> requests;
  std::vector<std::string> elements;
  for (const Operation* operation : operations) {
    begin = std::min(begin, operation->start());
    for (const size_t request : requests_of(log, *operation)) requests.insert(request);
    if (!item_of(*operation).empty()) elements.push_back(item_of(*operation));
  }
  std::vector<const Message*> messages;
  for (const Message& each : log) {
    const auto is_named = [&each](const std::string& element) { return names_value(each.fields, element); };
    if (is_client_name(each.to)) continue;
    const bool caused = each.request && requests.contains(*each.request);
    if (caused || (each.sent >= begin && !each.from_client && std::ranges::any_of(elements, is_named)))
      messages.push_back(&each);
  }
  return messages;
}

}  // namespace harness

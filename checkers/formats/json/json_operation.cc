#include "checkers/formats/json/json_operation.h"

#include <fmt/format.h>

#include "checkers/formats/events/history_builder.h"
#include "checkers/formats/events/intervals.h"
#include "checkers/formats/events/jepsen_operation.h"
#include "checkers/formats/events/line_order.h"

namespace checkers {

JsonOperation::Kind JsonOperation::read(JsonReader& json, Event& event) {
  failure.reason.clear();
  other_ = false;
  rest_.clear();
  event.index = HistoryBuilder::kMissing;
  event.time = Nanos(HistoryBuilder::kMissing);
  const bool object = json.peek() == '{';
  const size_t start = index_offset = json.offset();
  if (!object) {
    failure = {start, "expected a JSON object", false};
    return Kind::kBroken;
  }
  unsigned seen = 0;
  json.skip('{');
  if (!json.skip('}')) {
    do {
      json.peek();
      field_offset_ = json.offset();
      std::string_view name;
      if (!json.string(name)) return broken(json);
      const Field field = field_of(name);
      if (field == kRest) rest_.emplace_back(std::string(name), Value());
      if ((seen & field) != 0) fail(start, fmt::format("field \"{}\" appears twice", name));
      seen |= field;
      if (!json.expect(':') || !read_field(json, field, event)) return broken(json);
      if (other_) return Kind::kOther;
    } while (json.skip(','));
    if (!json.skip('}')) {
      json.expected("',' or '}'");
      return broken(json);
    }
  }
  has_key = (seen & kKey) != 0;
  if (const std::string_view twice = name_twice(rest_); twice.data() != nullptr)
    fail(start, fmt::format("field \"{}\" appears twice", twice));
  for (const auto& [field, name] : {std::pair(kType, "type"), std::pair(kProcess, "process")}) {
    if ((seen & field) == 0) fail(start, fmt::format("field \"{}\" is missing", name));
  }
  if (!failure.reason.empty()) return Kind::kBroken;
  if (!rest_.empty()) event.fields = Value(Map(std::move_iterator(rest_.begin()), std::move_iterator(rest_.end())));
  return Kind::kOperation;
}

bool JsonOperation::read_field(JsonReader& json, Field field, Event& event) {
  switch (field) {
    case kType:
      return read_type(json, event);
    case kIndex:
      index_offset = field_offset_;
      return read_integer(json, "index", event.index);
    case kTime: {
      int64_t time = HistoryBuilder::kMissing;
      const size_t start = json.offset();
      Value written;
      if (json.integer(time)) {
        event.time = Nanos(time);
        return true;
      }
      json.back_to(start);
      if (json.read(written) && stamp_of(written)) {
        rest_.emplace_back(kWrittenTime, std::move(written));
        return true;
      }
      json.back_to(start);
      return is_null(json) || unexpected(json, "time", "a number or a date");
    }
    case kProcess:
      return read_process(json, event);
    case kF:
      return read_f(json, event);
    case kKey:
      return read_key(json, event);
    case kValue:
      return json.read_data(event.value);
    case kRest:
      return json.read(rest_.back().second);
  }
  return false;
}

bool JsonOperation::unexpected(JsonReader& json, std::string_view name, std::string_view expected) {
  Value found;
  if (!json.read(found)) return false;
  fail(field_offset_, fmt::format("field \"{}\" must be {}, found {}", name, expected, to_json(found)));
  return true;
}

// Consumes a null if one is next. A null field counts as missing.
bool JsonOperation::is_null(JsonReader& json) {
  Value null;
  return json.peek() == 'n' && json.read(null);
}

bool JsonOperation::read_integer(JsonReader& json, std::string_view name, int64_t& out) {
  return json.integer(out) || is_null(json) || unexpected(json, name, "an integer");
}

bool JsonOperation::read_process(JsonReader& json, Event& event) {
  const size_t start = json.offset();
  std::string_view name;
  if (json.integer(event.process)) {
    if (event.process >= 0) return true;
  } else if (json.peek() == '"' && json.string(name) && !name.empty()) {
    const auto number = process_number(name);
    event.process = number.value_or(HistoryBuilder::kNamedProcess);
    if (!number) rest_.emplace_back("process", Value(name));
    return true;
  }
  json.back_to(start);
  return unexpected(json, "process", "an integer from 0, \"nemesis\" or a name");
}

bool JsonOperation::read_type(JsonReader& json, Event& event) {
  if (json.peek() != '"') return unexpected(json, "type", "a string");
  std::string_view word;
  if (!json.string(word)) return false;
  const auto type = event_type(word);
  other_ = !type;
  if (type) event.type = *type;
  return true;
}

bool JsonOperation::read_f(JsonReader& json, Event& event) {
  if (is_null(json)) return true;
  if (json.peek() != '"') return unexpected(json, "f", "a string");
  std::string_view word;
  if (!json.string(word)) return false;
  event.f = word;
  return true;
}

bool JsonOperation::read_key(JsonReader& json, Event& event) {
  if (json.peek() == '"') {
    std::string_view word;
    if (!json.string(word)) return false;
    event.key = word;
    return true;
  }
  Value key;
  if (!json.read(key)) return false;
  if (!key.is_null()) event.key = to_json(key);
  return true;
}

}  // namespace checkers

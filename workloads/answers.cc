#include "workloads/answers.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>

#include "checkers/explain.h"
#include "checkers/formats/syntax/json.h"

namespace workloads {

using checkers::List;
using checkers::Value;

std::unexpected<std::string> expected_value(std::string_view what, const Value& got) {
  return std::unexpected(fmt::format("\"value\": expected {}, got {}", what, checkers::excerpt(to_json(got))));
}

Value with_integers(const Value& value) {
  constexpr double kExact = 0x1p53;
  if (value.is_list()) {
    if (std::ranges::all_of(value.list(), &Value::is_int)) return value;
    List all;
    for (const Value& each : value.list()) all.push_back(with_integers(each));
    return all;
  }
  const Value number = value.is_string() ? checkers::parse_json(value.string()).value_or(Value()) : value;
  if (number.is_double() && std::abs(number.number()) < kExact && std::trunc(number.number()) == number.number())
    return static_cast<int64_t>(number.number());
  return number.is_int() ? number : value;
}

Value as_text(const Value& value) { return value.is_int() ? Value(std::to_string(value.integer())) : value; }

Answer string_or_null(const Operation&, const Value& value) {
  return value.is_null() || value.is_string() ? Answer(value) : expected_value("a string or null", value);
}

Answer whether_found(const Value& value) { return value == Value(true) ? checkers::Map{{"found", true}} : Value(); }

}  // namespace workloads

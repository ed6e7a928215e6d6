#include "checkers/base/json_writer.h"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <cmath>

#include "checkers/base/utf8.h"

namespace checkers {

void JsonWriter::string(std::string_view bytes) {
  if (find_no_utf8(bytes) == std::string_view::npos) {
    String(bytes.empty() ? "" : bytes.data(), static_cast<rapidjson::SizeType>(bytes.size()));
    return;
  }
  // A byte that is not UTF-8 is always escaped, so that it differs from the character with the same number.
  std::string json = "\"";
  while (!bytes.empty()) {
    const std::string_view valid = bytes.substr(0, find_no_utf8(bytes));
    const std::string quoted = to_json(valid);
    json.append(quoted, 1, quoted.size() - 2);
    if (valid.size() < bytes.size()) json += fmt::format("\\u{:04x}", static_cast<unsigned char>(bytes[valid.size()]));
    bytes.remove_prefix(std::min(valid.size() + 1, bytes.size()));
  }
  json += '"';
  RawValue(json.data(), json.size(), rapidjson::kStringType);
}

// EDN numbers such as 1.5M keep their digits. Others get the shortest digits, which the library does not always find.
void JsonWriter::real(const Value& value) {
  const bool is_finite = std::isfinite(value.number());
  std::string digits;
  if (value.notation() != nullptr) {
    digits = value.notation()->text;
    if (digits.find('/') != std::string::npos || !is_finite) return string(digits);
    if (digits.back() == 'N' || digits.back() == 'M') digits.pop_back();
  } else if (is_finite) {
    char buffer[32];
    digits.assign(buffer, std::to_chars(buffer, buffer + sizeof buffer, value.number()).ptr);
    if (digits.find_first_of(".e") == std::string::npos) digits += ".0";  // it is still a double when it is read back
  } else {
    digits = "null";
  }
  RawValue(digits.data(), digits.size(), rapidjson::kNumberType);
}

void JsonWriter::value(const Value& value) {
  if (value.is_null()) {
    Null();
  } else if (value.is_string()) {
    string(value.string());
  } else if (value.is_int()) {
    Int64(value.integer());
  } else if (value.is_bool()) {
    Bool(value.boolean());
  } else if (value.is_double()) {
    real(value);
  } else if (value.is_list()) {
    StartArray();
    for (const Value& element : value.list()) this->value(element);
    EndArray();
  } else {
    StartObject();
    for (const auto& [name, field] : value.map()) {
      string(name);
      this->value(field);
    }
    EndObject();
  }
}

void append_json(std::string& out, const Value& value) { JsonWriter(out).value(value); }
void append_json_string(std::string& out, std::string_view text) { JsonWriter(out).string(text); }
void append_json_integer(std::string& out, int64_t integer) { out += fmt::format_int(integer).c_str(); }

std::string to_json(const Value& value) {
  std::string out;
  append_json(out, value);
  return out;
}

}  // namespace checkers

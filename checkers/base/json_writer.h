// The one writer of JSON: RapidJSON's, taught to append Values to a string. Include RapidJSON only through this header.
#pragma once

// RapidJSON 1.1 adds to a null pointer to see whether its empty stack has room.
#ifdef __clang__
#pragma clang attribute push(__attribute__((no_sanitize("pointer-overflow"))), apply_to = function)
#endif
#include <rapidjson/reader.h>
#include <rapidjson/writer.h>
#ifdef __clang__
#pragma clang attribute pop
#endif

#include <string>
#include <string_view>

#include "checkers/value.h"

namespace checkers {

struct JsonOutput {
  using Ch = char;
  void Put(char c) { text.push_back(c); }
  void Flush() {}

  std::string& text;
};

// Writes one value, as append_json() describes it.
class JsonWriter : private JsonOutput, public rapidjson::Writer<JsonOutput> {
 public:
  explicit JsonWriter(std::string& out) : JsonOutput{out}, Writer(static_cast<JsonOutput&>(*this)) {}

  void string(std::string_view bytes);
  void value(const Value& value);

 private:
  void real(const Value& value);
};

}  // namespace checkers

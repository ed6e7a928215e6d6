// Parses one operation of a JSON history directly into an Event.
#pragma once

#include <string>
#include <string_view>

#include "checkers/formats/syntax/json.h"
#include "checkers/history.h"

namespace checkers {

// A parse error and its position in the text.
struct JsonFailure {
  size_t offset = 0;
  std::string reason;
  bool at_end = false;  // the error is that the text ended
};

class JsonOperation {
 public:
  enum class Kind { kOperation, kOther, kBroken };

  // Reads the next object. Returns kOther, without reading the object to its end, if the object is not an operation.
  Kind read(JsonReader& json, Event& event);

  JsonFailure failure;      // set if read() returned kBroken
  size_t index_offset = 0;  // the offset of the field "index" in the text, for error messages
  bool has_key = false;     // the operation had the field "key"

 private:
  enum Field : unsigned { kType = 1, kIndex = 2, kTime = 4, kProcess = 8, kF = 16, kKey = 32, kValue = 64, kRest = 0 };

  static Field field_of(std::string_view name) {
    if (name == "type") return kType;
    if (name == "index") return kIndex;
    if (name == "time") return kTime;
    if (name == "process") return kProcess;
    if (name == "f") return kF;
    if (name == "key") return kKey;
    if (name == "value") return kValue;
    return kRest;
  }

  bool read_field(JsonReader& json, Field field, Event& event);
  static bool is_null(JsonReader& json);
  bool read_integer(JsonReader& json, std::string_view name, int64_t& out);
  bool read_process(JsonReader& json, Event& event);
  bool read_key(JsonReader& json, Event& event);
  bool read_f(JsonReader& json, Event& event);
  bool read_type(JsonReader& json, Event& event);
  // Consumes a value of the wrong type, and records the error.
  bool unexpected(JsonReader& json, std::string_view name, std::string_view expected);
  void fail(size_t offset, std::string reason) {
    if (failure.reason.empty()) failure = {offset, std::move(reason), false};
  }
  Kind broken(const JsonReader& json) {
    failure = {json.offset(), json.reason(), json.at_end()};
    return Kind::kBroken;
  }

  size_t field_offset_ = 0;  // the offset of the field that is being read
  bool other_ = false;       // the object's type is not that of an operation
  Map rest_;  // The fields for which Event has no member. The map is a member so that its memory is reused.
};

}  // namespace checkers

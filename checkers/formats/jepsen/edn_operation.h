// Parses one operation of a Jepsen EDN history directly into an Event.
#pragma once

#include <expected>
#include <string>
#include <string_view>
#include <vector>

#include "checkers/formats/syntax/edn.h"
#include "checkers/history.h"

namespace checkers {

// The fields of an operation for which Event has a member.
struct EdnField {
  enum Name : unsigned { kOther = 0, kIndex = 1, kTime = 2, kType = 4, kProcess = 8, kF = 16, kValue = 32, kKey = 64 };
  static constexpr unsigned kNeeded = kType | kProcess;

  static Name of(std::string_view name);
};

// Resets `event` before an operation is read into it.
void begin(Event& event);
// Sets any field except the key. Returns an error if `value` is not valid for that field.
std::expected<void, std::string> set_field(Event& event, EdnField::Name field, std::string_view name, Value&& value);

// The fast path for nearly all operations: a map whose keys are distinct keywords.
class PlainOperation {
 public:
  // Returns false if the next form is not a map with distinct keywords as keys. The reader's position is then
  // unspecified.
  bool read(EdnReader& reader, Event& event);

  unsigned has = 0;  // the EdnField bits of the fields that were read
  Value key;         // the value of `:key`, if present

 private:
  std::vector<std::string_view> others_;  // the names of the fields for which Event has no member
};

}  // namespace checkers

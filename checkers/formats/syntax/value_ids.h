// Numbers values from 0 in order of first use, for example the elements of a set. Two values get the same id if and
// only if they are equal (operator== in value.h).
#pragma once

#include <cstdint>
#include <string>
#include <unordered_map>

#include "checkers/numbering.h"
#include "checkers/value.h"

namespace checkers {

class ValueIds {
 public:
  // Strings are not copied, so the values must outlive this object.
  uint32_t id(const Value& value);
  uint32_t find(const Value& value) const;  // returns kNoNumber if the value has no id yet
  uint32_t size() const { return size_; }

 private:
  IntegerTable integers_;
  TextTable texts_;
  std::unordered_map<std::string, uint32_t> others_;  // ids by canonical text, for values that fit no other table
  uint32_t null_ = kNoNumber;
  uint32_t size_ = 0;
};

}  // namespace checkers

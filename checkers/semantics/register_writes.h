// Helpers for checkers that only ask where a value came from. The helpers treat a compare-and-set as a write of its new
// value.
#pragma once

#include "checkers/operations.h"

namespace checkers {

inline bool is_cas(const Operation& operation) {
  return operation.is(Op::kCas) && operation.argument().list().size() == 2;
}
// True if the store answered that a compare-and-set failed because the key had another value, or none.
inline bool is_mismatch(const Operation& operation) {
  return operation.failed() && is_cas(operation) && operation.field("mismatch").boolean();
}
inline bool writes_register(const Operation& operation) { return operation.is(Op::kWrite) || is_cas(operation); }
inline const Value& new_value(const Operation& write) {
  return is_cas(write) ? write.argument().list()[1] : write.argument();
}

}  // namespace checkers

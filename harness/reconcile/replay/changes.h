// Compares the values of a three-way merge, part by part.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "harness/reconcile/base/reconciler.h"

namespace harness::reconcile {

// A part of a value: an entry of nested objects, or how often an element occurs in the list there.
struct ValuePart {
  std::vector<std::string> keys = {};
  std::optional<Json> element = {};

  // A list with the entry, which is empty if the value lacks it; or else the count of the element.
  Json of(const Json& value) const;
  std::string text() const;  // "the entry /cart/milk"
};

// The parts that only one of the sides `a` and `b` has changed, and that are otherwise in `merged`.
std::vector<ValuePart> dropped_changes(const Json& ancestor, const Json& a, const Json& b, const Json& merged);

}  // namespace harness::reconcile

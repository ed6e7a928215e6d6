// The settings of the type under test, such as its sizes and limits. Each history takes one of them.
#pragma once

#include <expected>
#include <string>
#include <vector>

#include "harness/reconcile/base/reconciler.h"

namespace harness::reconcile {

inline constexpr size_t kMaxSettings = 64;

struct Setting {
  Json value;         // an object, as the type lists it
  size_t undo_depth;  // as Features::undo_depth, which the field "undo_depth" of the value overrides
};

// Reads the field "settings" of a description. There are none without it.
std::expected<std::vector<Setting>, std::string> parse_settings(const Json& description);

}  // namespace harness::reconcile

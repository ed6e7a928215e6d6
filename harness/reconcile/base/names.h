// The names in operations: items of sets, keys of maps and values of registers. Plain names make a finding easy to
// read. Awkward names find programs that alter a name, or take one name for another.
#pragma once

#include <array>
#include <functional>
#include <string>
#include <vector>

#include "harness/reconcile/base/limits.h"

namespace harness::reconcile {

inline constexpr const char* kRepeatedValue = "v0";  // v1, v2 and so on are written once each

// The names among which an update chooses, the simplest first.
struct Names {
  std::vector<std::string> items;
  std::vector<std::string> keys;
  std::vector<std::string> values;  // those that may be written more than once

  bool empty() const { return items.empty() && keys.empty() && values.empty(); }
  void add(const Names& more);  // appends the names that are not here yet
};
using Role = std::vector<std::string> Names::*;
inline constexpr std::array<Role, 3> kRoles = {&Names::keys, &Names::items, &Names::values};

// Milk, tea and soap, and the keys a and b. If the limits rule these out, the shortest names that they allow.
Names plain_names(const Limits& limits);
// A few names that a faulty program would confuse with each other, such as "milk" and "Milk". Consecutive numbers give
// different families of names, and then begin again. Plain names replace those that the limits rule out.
Names awkward_names(size_t family, const Limits& limits);
// The name with this number in an endless list: item1, item2 and so on. The limits may rule it out.
std::string numbered_name(Role role, size_t number, const Limits& limits);

// These take an operation that a model has listed. They visit its keys from the outside in, then its item or value.
Names names_in(const Json& operation);
void change_names(Json& operation, const std::function<void(Role, std::string& name)>& change);
// The names in `names` that are not in `plain`.
Names other_than(const Names& plain, Names names);

// A name as reports show it. All but simple words are quoted and escaped, and long names are cut.
std::string printed_name(const std::string& name);

}  // namespace harness::reconcile

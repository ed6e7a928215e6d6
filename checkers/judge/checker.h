// What the judge knows of a checker. One that is new is a file, and a row of the table in all.cc.
#pragma once

#include <string_view>
#include <vector>

#include "checkers/trial.h"

namespace checkers {

inline constexpr std::string_view kElsewhere = "-";  // among workloads: no run of this harness
// Data that replicas keep and reads show.
inline constexpr std::string_view kStored[] = {"cart", "counter", "register", "set"};
inline constexpr std::string_view kAny = "*";  // as a subject: whatever it is

struct Checker {
  CheckerInfo info;
  // What the keys of a run may hold for it: cart, counter, register, set … Empty: whatever it is, and it has something
  // to say of each.
  std::vector<std::string_view> workloads = {};
  Result (*check)(const Trial&) = nullptr;
  std::vector<std::string_view> subjects = {};   // of histories without a test record that it fits (subject.h)
  std::string_view mode = {};                    // the only one that it fits; empty: every mode
  bool only_by_name = false;                     // fits nothing unless it is asked for
  bool (*has_material)(const Trial&) = nullptr;  // else it is left out, where nobody asked for it
  bool sweeps = false;  // of registers it looks at Trial::sweep alone: their history may stay packed
};

// In the order in which they are run and listed.
const std::vector<Checker>& table_of_checkers();

}  // namespace checkers

// One row of the table of checkers. A new checker is one source file and one row in all.cc.
#pragma once

#include <string_view>
#include <vector>

#include "checkers/input.h"

namespace checkers {

// In Checker::workloads, this marks a checker that judges only imported histories, and no runs of the harness.
inline constexpr std::string_view kElsewhere = "-";
// The workloads whose data is kept in replicas and returned by reads.
inline constexpr std::string_view kStored[] = {"cart", "counter", "register", "set"};
inline constexpr std::string_view kAny = "*";  // in Checker::subjects: fits every subject

struct Checker {
  CheckerInfo info;
  // The workloads whose runs this checker judges: cart, counter, register, set … An empty list means all workloads; the
  // checker must then reach a verdict on every workload.
  std::vector<std::string_view> workloads = {};
  Result (*check)(const CheckerInput&) = nullptr;
  // The subjects (subject.h) of imported histories that the checker judges.
  std::vector<std::string_view> subjects = {};
  std::string_view mode = {};  // the only mode in which the checker runs; empty means every mode
  bool only_by_name = false;   // the checker runs only if the user names it
  // Says whether the history has anything for the checker to judge. If not, the checker runs only if the user names it.
  bool (*has_material)(const CheckerInput&) = nullptr;
  // Whether the checker reads a history of registers only through CheckerInput::sweep, so that the history can stay
  // packed.
  bool sweeps = false;
};

// All checkers, in the order in which they are run and listed.
const std::vector<Checker>& table_of_checkers();

}  // namespace checkers

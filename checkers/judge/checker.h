// One row of the table of checkers. A new checker is one source file and one row in all.cc:
//
//   {.info = {"echo", "each answer is what was sent"}, .workloads = {"echo"}, .check = check_echo},
//
// docs/inside/write-a-checker.md builds a whole one.
#pragma once

#include <algorithm>
#include <string_view>
#include <vector>

#include "checkers/input.h"

namespace checkers {

// A special entry for Checker::workloads: the checker applies only to imported histories, never to the harness's own
// runs.
inline constexpr std::string_view kElsewhere = "-";
// The workloads whose data is stored on replicas and can be read back.
inline constexpr std::string_view kStored[] = {"cart", "counter", "register", "set"};
inline bool is_stored(std::string_view workload) { return std::ranges::count(kStored, workload) > 0; }
inline constexpr std::string_view kAny = "*";  // a wildcard for Checker::data_types: matches every data type

struct Checker {
  CheckerInfo info;
  // The workloads whose runs this checker judges: cart, counter, register, set … An empty list means all workloads; the
  // checker must then reach a verdict on every workload.
  std::vector<std::string_view> workloads = {};
  Result (*check)(const CheckerInput&) = nullptr;
  // The data types (data_type.h) for which the checker judges imported histories.
  std::vector<std::string_view> data_types = {};
  bool only_linearizable = false;  // the checker judges only runs of linearizable stores
  bool only_by_name = false;       // the checker runs only if the user names it
  // Says whether the history has anything for the checker to judge. If not, the checker runs only if the user names it.
  bool (*has_material)(const CheckerInput&) = nullptr;
  // True if the checker needs only a single pass over a register history (CheckerInput::sweep). Such a checker can run
  // on the compact form of the history (packed_history.h).
  bool sweeps = false;
};

// All checkers, in the order in which they are run and listed.
const std::vector<Checker>& table_of_checkers();

}  // namespace checkers

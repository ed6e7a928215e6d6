// One row of the table of checkers. A new checker is one source file and one row in all.cc:
//
//   {.info = {"echo", "each answer is what was sent"}, .check = check_echo},
//
// docs/inside/write-a-checker.md builds a whole one.
#pragma once

#include <cstdint>
#include <functional>
#include <vector>

#include "checkers/input.h"

namespace checkers {

struct Checker {
  // The histories that a checker gets without being named.
  enum class Scope : uint8_t {
    kOfKinds,   // those whose kind of data lists it (semantics/kind_rules.h); if none does, it runs only by name
    kEveryRun,  // it must then reach a verdict on every workload
    kEveryHistory,
  };

  CheckerInfo info;
  std::function<Result(const CheckerInput&)> check = nullptr;
  Scope scope = Scope::kOfKinds;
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

// False if the checker is only for imported histories.
bool checks_runs(const Checker& checker);

}  // namespace checkers

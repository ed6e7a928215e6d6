// Drives a workload as a run does, against a correct store. Several processes take turns. Some operations fail, and
// some get an unknown outcome, after which their process is replaced.
#pragma once

#include <string_view>
#include <vector>

#include "workloads/workload.h"

namespace workloads {

struct Step {
  int64_t process = 0;
  Operation operation;
  checkers::EventType outcome = checkers::EventType::kOk;
};

struct Drive {
  std::string_view workload = "cart";
  uint64_t seed = 1;
  int operations = 20'000;
  int keys_at_once = 10;
  int processes = 5;
  int fail_percent = 10;
  int info_percent = 2;
  Registers registers = Registers::kSiblings;
  CartLayout layout = CartLayout::kObject;
  Shape shape = {};
};

struct Driven {
  std::vector<Step> steps;
  std::vector<std::string> written_keys;
};
Driven drive(const Drive& options);

// True if the operation reads its key, directly or by making the node read it.
bool reads(const Operation& operation);
// All fields of an operation as text, for comparisons.
std::string to_text(const Operation& operation);

}  // namespace workloads

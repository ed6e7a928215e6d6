// Finds out from a process's output why it has ended.
#pragma once

#include <string>

#include "harness/hosts/machine.h"

namespace harness {

// The fields are those of checkers::NodeExit.
struct LastWords {
  std::string report = {};
  std::string message = {};
  bool runtime_error = false;
  std::string error = {};
};

LastWords words_of_report(std::string report);                                 // one that crash_report() has found
LastWords words_at_the_end(const std::string& output, const ProcessEnd& end);  // sets no `report`
// Both, for a process that has ended by itself. `report` may be empty.
LastWords words_of_crash(std::string report, std::string output, const ProcessEnd& end);

}  // namespace harness

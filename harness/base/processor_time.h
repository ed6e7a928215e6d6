// Accounts for the processor time of this process, and of the programs that it has run.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <map>
#include <string>

namespace harness {

struct ProcessorTime {
  std::chrono::nanoseconds used{0};
  int64_t starts = 0;
};
using ProcessorTimes = std::map<std::string, ProcessorTime>;  // by the name of the account

// Calls `reap`, which must wait for the end of one program, and charges all the time of that program to the account.
void charge_program(const std::string& account, const std::function<void()>& reap);

// Returns and clears the accounts. If there are any, "harness" is added, with this process's time since the last call.
ProcessorTimes take_processor_times();

}  // namespace harness

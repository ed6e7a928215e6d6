// Runs a program and all its descendants with simulated clock skew and drift (wrong_clock.h). This needs no privileges,
// and works for statically linked programs and for Go.
//
// The calling process remains the program's parent, and traces it with ptrace. A traced thread stops only at exec (to
// get the replacement vDSO), at system calls with absolute deadlines (deadlines.h), at signals, and at fork. Reading a
// clock does not stop it.
#pragma once

#include <expected>
#include <functional>
#include <string>

#include "harness/base/system_calls.h"

namespace harness::faults {

// Calls `execute` in a traced child process. `execute` must call exec or return an exit code. Returns the child's
// status, as waitpid(2) reports it. Remaining descendants die when this process ends; if it has received SIGTERM, it
// waits for them first.
std::expected<int, std::string> run_with_clock(const Fd& clock_file, const std::function<int()>& execute);

}  // namespace harness::faults

// Starts a program as a tracee of the calling thread. A seccomp filter stops the program at the system calls that
// calls.h handles.
#pragma once

#include <sys/types.h>

#include <expected>
#include <string>
#include <vector>

#include "harness/base/call_filter.h"
#include "harness/base/subprocess.h"

namespace harness::vtime {

struct Launched {
  Subprocess program;
  pid_t id;  // the new process, which is stopped before it executes the program
};
// `more_rules` is null, or static.
std::expected<Launched, std::string> launch(const std::vector<std::string>& argv, Subprocess::Options options,
                                            const std::vector<CallRule>* more_rules);

// The name of a system call, such as "futex" for SYS_futex.
std::string name_of_call(long number);

}  // namespace harness::vtime

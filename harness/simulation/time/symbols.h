// Names the code at which a program has crashed.
#pragma once

#include <sys/types.h>

#include <cstdint>
#include <string>

namespace harness::vtime {

// The function at this address of the process. Without symbols it is the name of the file, and without a file "".
std::string function_at(pid_t process, uint64_t address);

}  // namespace harness::vtime

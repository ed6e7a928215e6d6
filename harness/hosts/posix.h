// Small things around system calls that every file of hosts/ needs.
#pragma once

#include <string>
#include <string_view>

#include "harness/base/system_calls.h"
#include "nemesis/fault_target.h"

namespace harness {

using Status = nemesis::FaultTarget::Status;

// Writes a file of /proc in one write(2).
Status write_proc(const std::string& path, std::string_view text);

}  // namespace harness

// The seccomp filter of a supervised program. It lets a call through only if the tables of calls and arguments say so,
// and stops the program at every other.
#pragma once

#include <expected>
#include <string>
#include <vector>

#include "harness/base/call_filter.h"

namespace harness::vtime {

// `of_extension` are the Extension's rules (supervisor.h).
std::expected<FilterCode, std::string> supervising_filter(const std::vector<CallRule>& of_extension);

}  // namespace harness::vtime

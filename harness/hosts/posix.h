// Small helpers for the files of this folder.
#pragma once

#include <string>
#include <string_view>
#include <tl/expected.hpp>

#include "harness/base/system_calls.h"

namespace harness {

using Status = tl::expected<void, std::string>;  // the error says what failed, for people

// Writes a file of /proc in one write(2).
Status write_proc(const std::string& path, std::string_view text);

}  // namespace harness

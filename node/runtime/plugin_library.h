// Loads a student's plug-in from a shared library (plugin/part.h).
#pragma once

#include <expected>
#include <string>

#include "node/plugin/part.h"

namespace node {

// Loads the library, which is never unloaded. The error names the file and the reason.
std::expected<const plugin::Plug*, std::string> load_plugin(const std::string& file);

}  // namespace node

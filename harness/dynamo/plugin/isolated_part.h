// Runs a student's plug-in for the node (a "part", node/plugin/part.h) outside the process that simulates and checks
// the run. Each time a node starts, a new confined process (base/confinement.h) loads the student's library. So the
// plug-ins of different nodes share no variables, and can affect the run only through plugin::Node.
#pragma once

#include <expected>
#include <string>

#include "node/plugin/part.h"

namespace harness {

// Loads the plug-in library `file`, and returns a plugin::Plug that creates proxies for its isolated plug-ins. Only one
// library is loaded at a time: the next call replaces it. The error names the file and the reason.
//
// If a plug-in crashes, throws, or does not return from a call within 10 s, this process also exits, with a message on
// standard error and exit code 255.
std::expected<const plugin::Plug*, std::string> load_isolated_part(const std::string& file);

}  // namespace harness

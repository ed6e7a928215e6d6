// Runs a part of the node that a student has written (node/mend/part.h) outside the process that simulates and checks
// the run. Each time a node starts, a new confined process (base/confinement.h) loads the student's library. So the
// parts of different nodes share no variables, and can affect the run only through mend::Node.
#pragma once

#include <string>
#include <tl/expected.hpp>

#include "node/mend/part.h"

namespace harness {

// Returns a plug whose parts are proxies for the parts of the library in `file`. Only one library is loaded at a time:
// the next call replaces it. The error names the file and the reason.
//
// A part that crashes, throws, or does not return from a call within 10 s ends this process, too, with a message on
// standard error and exit code 255.
tl::expected<const mend::Plug*, std::string> load_isolated_part(const std::string& file);

}  // namespace harness

// A part of the node that somebody else has written (node/mend/part.h), kept out of the process that simulates and
// judges it. Each life of each node loads the library in a confined process of its own (base/confinement.h). So parts
// share no variables, and can do to the run only what mend::Node offers.
#pragma once

#include <string>
#include <tl/expected.hpp>

#include "node/mend/part.h"

namespace harness {

// A plug whose parts stand for those of the library. One library at a time: the next one replaces it. The error names
// the file and the reason.
//
// A part that crashes, throws, or does not return from a call within 10 s ends this process, too, with a message on
// standard error and exit code 255.
tl::expected<const mend::Plug*, std::string> load_isolated_part(const std::string& file);

}  // namespace harness

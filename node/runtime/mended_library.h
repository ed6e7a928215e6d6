// A library that stands in for a part of the node (mend/part.h).
#pragma once

#include <string>
#include <tl/expected.hpp>

#include "node/mend/part.h"

namespace node {

// Stays loaded as long as the process. The error names the file and the reason.
tl::expected<const mend::Plug*, std::string> load_mended(const std::string& file);

}  // namespace node

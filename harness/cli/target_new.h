// `harness target new`, which writes a first target file.
#pragma once

#include "harness/cli/command.h"

namespace harness {

CarryOut add_target_new(CLI::App& app);

}  // namespace harness

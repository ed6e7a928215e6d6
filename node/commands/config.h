// The CONFIG GET command, which shows the node's settings (settings/settings.h).
#pragma once

#include <string>

#include "node/options.h"
#include "node/wire/effects.h"

namespace node {

// The encoded reply to CONFIG GET: the settings whose names match one of the patterns.
std::string config_command(const Options& options, const Words& words);

}  // namespace node

// The CONFIG GET command, which shows the node's settings (settings/settings.h).
#pragma once

#include <string>
#include <string_view>

#include "node/options.h"
#include "node/wire/effects.h"

namespace node {

// The encoded reply to CONFIG GET: the settings whose names match one of the patterns.
std::string config_command(const Options& options, const Words& words);

// Glob matching of the whole text, ignoring case. `*` matches any run of characters, and `?` any one character.
bool matches(std::string_view pattern, std::string_view text);

}  // namespace node

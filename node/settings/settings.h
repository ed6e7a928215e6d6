// The node's settings by name. Each is one row in table.cc. Flags, environment variables, the --config file, --help,
// CONFIG GET and the example file all derive from these rows. To add a setting, add a field to Options and a row.
#pragma once

#include <expected>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "node/settings/setting.h"

namespace node {

// Returns all settings, in the order in which --help lists them.
const std::vector<Setting>& all_settings();
const Setting& setting_named(std::string_view name);  // the setting must exist

// The setting's default as text: either a value, or a description of how the default depends on other settings. Empty
// if there is no default.
std::string default_of(const Setting& setting);

// The name and value of every setting, as CONFIG GET shows them.
std::vector<std::pair<std::string, std::string>> settings(const Options& options);

// An example for --config: every setting with its default, commented out.
std::string example_file();

// Checks all settings, alone and against each other. The error names the setting, its value and the limit.
std::expected<void, std::string> validate(const Options& options);
// Checks that `value` is in the setting's range. The error names the setting, the value and the limit.
std::expected<void, std::string> in_range(const Setting& setting, int64_t value);

}  // namespace node

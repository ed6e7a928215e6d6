// Reads the kinds of fields that several sections of a target file have.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "harness/systems/program/target_file.h"
#include "harness/systems/program/toml_fields.h"

namespace harness {

// Reads a command, and notes its line for later errors.
void read_words(Fields& fields, std::string_view name, std::vector<std::string>& command, TargetFile& target);
// Appends all fields as "NAME=value". Returns the first error, or "".
std::string read_variables(Fields& fields, std::vector<std::string>& environment, TargetFile& target);
// Whether `name` can be used as a word in a schedule and in a comma-separated list.
bool is_plain_name(std::string_view name);

}  // namespace harness

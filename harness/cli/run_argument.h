// Finds the run that `story`, `shrink`, `debug` and `check` are to work on.
#pragma once

#include <expected>
#include <string>

namespace harness {

// A check for the argument. An empty one probably comes from an unset variable, and must not mean the newest run.
std::string why_no_name(const std::string& argument);

// Returns `argument` itself, with two exceptions. The folder of a search stands for its first finding, and no argument
// for the newest run or finding in store/. If it chooses a finding, it says so on standard error.
std::expected<std::string, std::string> run_meant_by(const std::string& argument);

}  // namespace harness

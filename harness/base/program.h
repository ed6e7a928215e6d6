// This program: its version, its path and that of dynamo-node, and its error messages.
#pragma once

#include <filesystem>
#include <string>

namespace harness {

// Prints "harness: REASON" on standard error, and returns `exit_code`.
int complain(int exit_code, const std::string& reason);

// The version and the commit, as "0.4.0+1a2b3c4d" (docs/reference/files.md). The build writes it: cmake/version.cmake.
const char* program_version();

// The paths of the program that this process runs, and of dynamo-node in the same folder.
std::filesystem::path this_program();
std::filesystem::path node_program();

}  // namespace harness

// The paths of this program and of the node, and how commands report an error.
#pragma once

#include <filesystem>
#include <string>

namespace harness {

// "harness: REASON" on standard error; returns `exit_code`.
int complain(int exit_code, const std::string& reason);

// The program file of this process, and the node beside it.
std::filesystem::path this_program();
std::filesystem::path node_program();

}  // namespace harness

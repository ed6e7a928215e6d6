// Generates manual pages from the CLI11 definitions of the commands, so they have the same content as --help-all.
#pragma once

#include <string>

namespace CLI {
class App;
}

namespace harness {

// Returns the manual page (section 1) for a program and all its commands, written with the man(7) macros.
std::string manual_page(const CLI::App& program, const std::string& version);

}  // namespace harness

// Lays out --help in 80 columns.
#pragma once

#include <string>

namespace CLI {
class App;
}

namespace harness {

// The command's footer is printed as it stands, so that its examples can be copied.
std::string help_text(const CLI::App& command);

}  // namespace harness

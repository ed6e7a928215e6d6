// Lays out --help and --help-all in 80 columns.
//
// A command's footer begins with "Examples" and a paragraph of them; further paragraphs are notes. Both are printed as
// they stand, so that they can be copied. A subcommand without a footer takes its examples from its parent's.
#pragma once

#include <string>

namespace CLI {
class App;
}

namespace harness {

// For --help-all: the examples, every flag, and the notes.
std::string full_help(const CLI::App& command);

// For --help: the same if that fits 50 lines. Otherwise the examples, and the flags that they use.
std::string short_help(const CLI::App& command);

}  // namespace harness

// Commands that people copy into their shell.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace harness {

// The word as a shell reads it: in quotes where it needs them.
std::string shell_quoted(const std::string& word);

// The words of a command, as a shell divides them: quotes hold one together, a backslash takes the next character as it
// is. What shell_quoted() wrote comes back.
std::vector<std::string> words_of(std::string_view command);
std::string command_of(const std::vector<std::string>& words);  // and back

// This program as it was called: "harness" where it is installed, "bin/harness" in the tree of the sources.
std::string program_name();

}  // namespace harness

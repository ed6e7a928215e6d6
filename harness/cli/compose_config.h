// Lets Docker Compose parse a compose file, and keeps the values of the user's variables out of the result.
#pragma once

#include <expected>
#include <nlohmann/json.hpp>
#include <string>
#include <vector>

namespace harness {

// Returns what `docker compose config` prints. In the commands, entry points, health checks and environments of its
// services, a marker takes the place of every value that came from the shell, from .env or from an env_file.
// It may throw an exception of nlohmann::json.
std::expected<nlohmann::json, std::string> compose_config(const std::string& file,
                                                          const std::vector<std::string>& profiles);

bool has_variable(const std::string& text);
// Returns the text as a word of a target file: its braces are escaped, and each marker becomes {env:NAME}.
std::string with_variables(const std::string& text);

}  // namespace harness

// The file of a node's settings (`--config`): TOML, each setting under the name of its flag.
#pragma once

#include <expected>
#include <string>

namespace CLI {
class App;
}

namespace node {

// Applies the file's settings to those options of `app` that are not set yet. The error names the line and the problem.
std::expected<void, std::string> take_config_file(CLI::App& app, const std::string& path);

}  // namespace node

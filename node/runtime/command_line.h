// dynamo-node's command line.
#pragma once

#include <expected>
#include <functional>
#include <string>
#include <variant>
#include <vector>

#include "node/options.h"
#include "node/runtime/address.h"
#include "node/runtime/redis_storage.h"

namespace CLI {
class App;
}

namespace node {

enum class StorageKind { kMemory, kLmdb, kRedis };

// The parsed settings of a node. They have passed validate().
struct CommandLine {
  Options options;
  Address listen;
  StorageKind storage = StorageKind::kMemory;
  RedisAddress redis;
  bool bare = false;  // the node was started without any setting
};
RedisOptions redis_options(const CommandLine& line);

struct HelpAsked {
  std::string text;
};

// Returns the value of an environment variable, or null. Simulated nodes have no environment.
using Environment = std::function<const char*(const char* name)>;

// Parses `argv`. Settings that `argv` lacks are taken from the environment, and then from the --config file. The error
// is one line that names the argument and the problem.
std::expected<std::variant<CommandLine, HelpAsked>, std::string> parse_command_line(
    int argc, const char* const* argv, const Environment& environment = {});

// Calls `look` with the definition of all command line options. Used to generate manual pages and shell completion.
void show_command_line(const std::function<void(const CLI::App&)>& look);

}  // namespace node

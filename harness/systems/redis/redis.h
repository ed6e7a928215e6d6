// One redis-server as a system under test: a store that the project did not write, under the same faults. It is judged
// like a target file that promises to be linearizable.
#pragma once

#include <filesystem>
#include <memory>

#include "harness/systems/system.h"

namespace harness {

// Settings for the command line of a redis-server that runs in the foreground. `sync` is the value of appendfsync; if
// `sync` is empty, nothing is saved.
struct RedisSettings {
  std::string ip;
  uint16_t port = 0;
  std::filesystem::path directory;
  std::string sync;
};
std::vector<std::string> redis_command(const std::filesystem::path& redis_server, const RedisSettings& settings);

std::unique_ptr<System> make_redis(std::filesystem::path redis_server);

}  // namespace harness

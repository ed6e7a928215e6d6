// The project's own node as a system under test.
#pragma once

#include <filesystem>
#include <memory>

#include "harness/systems/system.h"

namespace harness {

// `redis_server` is the program for --storage redis; empty if it is not installed.
std::unique_ptr<System> make_dynamo(std::filesystem::path node_binary, std::filesystem::path redis_server);

}  // namespace harness

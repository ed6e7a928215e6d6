// A line that a program wrote on virtual time. If the program is deterministic, two runs with the same settings have
// the same lines.
#pragma once

#include <chrono>
#include <string>

namespace harness::maelstrom {

struct Said {
  std::chrono::nanoseconds at{0};  // when the line was written, on the node's clock, since the simulation began
  std::string node;
  std::string line;
  friend bool operator==(const Said&, const Said&) = default;
};

}  // namespace harness::maelstrom

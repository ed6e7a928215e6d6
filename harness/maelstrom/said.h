// A line that a program wrote on virtual time. If the program is deterministic, two runs with the same settings have
// the same lines.
#pragma once

#include <chrono>
#include <string>

namespace harness::maelstrom {

struct Said {
  std::chrono::nanoseconds at{0};  // when the line was written: the time since the world began, by the node's own clock
  std::string node;
  std::string line;
  friend bool operator==(const Said&, const Said&) = default;
};

}  // namespace harness::maelstrom

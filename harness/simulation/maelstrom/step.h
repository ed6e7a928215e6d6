// What a node did from one input until it waited again, as scenarios and invariants get it (docs/guides/scenarios.md).
#pragma once

#include <chrono>
#include <string>
#include <vector>

namespace harness::maelstrom {

struct Step {
  std::string node;
  std::vector<std::string> received, sent;  // messages, as lines of JSON
  std::string log;                          // the whole lines that it wrote to its standard error
  bool is_tick = true;                      // whether all those messages are from or to the service `clock`

  std::string state() const;  // as JSON: the last one that `log` reports, or null
  // One line of JSON.
  std::string to_json(std::chrono::nanoseconds time) const;
  // Completes "when": `n2 received {"type":"vote"} from n1`, or "a timer of n2 fired".
  std::string cause() const;
};

}  // namespace harness::maelstrom

// What the nodes did, turn by turn. In a turn, a node handles one message or timer: it may change its state, and send
// messages. The sources are messages.jsonl and the states that nodes report.
#pragma once

#include <filesystem>
#include <optional>
#include <string>
#include <vector>

#include "harness/report/story/messages.h"
#include "harness/report/story/node_states.h"

namespace harness {

struct Turn {
  checkers::Nanos time{0};
  std::string node;
  std::string cause = {};               // "vote from n2", "a timer of 500 ms"; empty if it is unknown
  std::optional<size_t> received = {};  // an index of Turns::messages, like those in `sent`
  std::vector<size_t> sent = {};
  const NodeState* state = nullptr;  // its new state; each further report of the node gets a turn of its own
  bool routine = false;              // it changes no state, and its messages repeat earlier ones, as heartbeats do
};

struct Turns {
  Messages messages;
  std::vector<Turn> all;  // in the order of time
  bool is_cut = false;    // the log of messages was too long to be read whole
};

// Skips lines that it does not understand. The result points into `states`.
Turns read_turns(const std::filesystem::path& run, const std::vector<std::string>& nodes,
                 const std::vector<NodeState>& states);

}  // namespace harness

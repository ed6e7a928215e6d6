// What the nodes did, turn by turn. In a turn, a node handles one message or timer: it may change its state, and send
// messages. The sources are messages.jsonl and the states that nodes report.
#pragma once

#include <filesystem>
#include <optional>
#include <string>
#include <vector>

#include "harness/report/story/node_states.h"

namespace harness {

// A message as a page shows it.
struct Arrow {
  std::string from, to, type;
  std::string body;  // as Message::fields, cut after kMaxArrowBody characters
  size_t hash = 0;   // of the uncut body
  checkers::Nanos sent{0};
  std::optional<checkers::Nanos> received = {};
  std::optional<size_t> request = {};  // for a reply: the index in Turns::arrows of the message that it answers
  bool lost = false;                   // it never arrived, although the log of messages goes on
};
inline constexpr int kMaxArrowBody = 500;
Arrow arrow_of(const checkers::Value& envelope, checkers::Nanos sent);

struct Turn {
  checkers::Nanos time{0};
  std::string node;
  std::string cause = {};               // "vote from n2", "a timer of 500 ms"; empty if it is unknown
  std::optional<size_t> received = {};  // an index of Turns::arrows, like those in `sent`
  std::vector<size_t> sent = {};
  const NodeState* state = nullptr;  // its new state; each further report of the node gets a turn of its own
  bool routine = false;              // it changes no state, and its messages repeat earlier ones, as heartbeats do
};

struct Turns {
  std::vector<Arrow> arrows;  // without those to and from the service `clock`
  std::vector<Turn> all;      // in the order of time
};

// The result points into `states`.
Turns read_turns(const std::filesystem::path& run, const std::vector<std::string>& nodes,
                 const std::vector<NodeState>& states);

}  // namespace harness

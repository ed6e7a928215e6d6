// Saves and prints the messages and logs of nodes that speak Maelstrom's protocol.
#pragma once

#include <filesystem>
#include <functional>
#include <map>
#include <string>

#include "harness/session/session.h"
#include "harness/simulation/maelstrom/cluster.h"
#include "harness/simulation/maelstrom/log_follower.h"
#include "harness/simulation/maelstrom/message_log.h"
#include "harness/simulation/maelstrom/message_picture.h"

namespace harness {

class ProgramOutput {
 public:
  using Note = std::function<void(const std::string&)>;  // prints a line
  // Writes messages.jsonl in `directory` from now on.
  ProgramOutput(Session& session, maelstrom::Cluster& programs, std::filesystem::path directory, Note note);
  ~ProgramOutput() { programs_.on_message = nullptr; }
  ProgramOutput(const ProgramOutput&) = delete;
  ProgramOutput& operator=(const ProgramOutput&) = delete;

  // With --log-stderr: prints what the nodes have logged since the last call.
  void print_new_logs();
  // Flushes messages.jsonl and draws messages.svg. Returns a line for the user with the number of messages and the file
  // names.
  std::string finish();

 private:
  maelstrom::Cluster& programs_;
  const std::filesystem::path directory_;
  const Note note_;
  maelstrom::MessageLog messages_;
  maelstrom::MessagePicture picture_;
  std::map<std::string, maelstrom::LogFollower> followed_;  // by node
};

}  // namespace harness

// What the dashboard shows of Maelstrom's nodes: their reported states, the ends of their logs, their latest messages,
// and the requests that the user has sent by hand. The nodes must run in real time.
#pragma once

#include <deque>
#include <expected>
#include <functional>
#include <map>
#include <optional>
#include <string>

#include "harness/base/loop.h"
#include "harness/report/story/turns.h"
#include "harness/simulation/maelstrom/cluster.h"
#include "harness/simulation/maelstrom/log_follower.h"

namespace harness {

class ProgramWatch {
 public:
  ProgramWatch(Loop& loop, maelstrom::Cluster& cluster);
  ~ProgramWatch();
  ProgramWatch(const ProgramWatch&) = delete;
  ProgramWatch& operator=(const ProgramWatch&) = delete;

  // Reads the new lines of the logs. `note` gets each change of state in which a node takes another role.
  void read_logs(const std::function<void(const std::string&)>& note);
  // Sends a message with this body, as a client that waits for ever.
  std::expected<void, std::string> request(const std::string& node, const std::string& json);
  checkers::Value snapshot() const;  // harness/pages/programs.js describes it

 private:
  struct Log {
    maelstrom::LogFollower file;
    checkers::Value state = {};
    std::deque<std::string> lines = {};
  };
  struct Traffic {  // equal messages in a row on one link
    Message arrow;
    int64_t first_id = 0, count = 0;
    std::optional<checkers::Nanos> awaited_since = {};  // when the first was sent after the last one that arrived
  };
  void hear(bool is_sent, const checkers::Value& envelope);
  Traffic& traffic_for(const Message& arrow, int64_t id);

  Loop& loop_;
  maelstrom::Cluster& cluster_;
  std::map<std::string, Log> logs_;
  std::deque<Traffic> traffic_;                  // the newest first
  std::map<int64_t, checkers::Value> requests_;  // by msg_id
};

}  // namespace harness

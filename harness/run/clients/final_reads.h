// Plans the reads at the end of a run. Every key is read through every node, because the harness does not know which
// nodes serve a key: all of them, one shard, or only the leader.
//
// A failed read goes to the end of its node's queue, so the other reads do not wait for the retry. A node on which
// several reads in a row time out is not asked again.
#pragma once

#include <deque>
#include <functional>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace harness {

class FinalReads {
 public:
  static constexpr int kTries = 3;

  struct Read {
    std::string key;
    size_t node = 0;  // the index of the node to read through, from 0
    int tries = 1;    // how often this read has been tried, including the current try
  };
  struct Next {
    Read read;
    bool pause = false;  // a round of retries begins: wait a moment first
  };
  using Observer = std::function<void(const Read&, bool answered)>;

  FinalReads(const std::vector<std::string>& keys, size_t nodes);

  // The next read for client number `client` of `clients`, or nothing if that client is done.
  std::optional<Next> next(size_t client, size_t clients);
  void answered(const Read& read);
  void failed(Read read, bool timed_out);

  // The keys for which no node has answered a read, in the order in which the keys were given.
  std::vector<std::string> unanswered() const;

 private:
  struct Node {
    std::deque<Read> left;
    int round = 1;     // the attempt number (Read::tries) of the latest read sent to this node
    int timeouts = 0;  // time-outs in a row
  };

  std::vector<std::string> keys_;
  std::vector<Node> nodes_;
  std::set<std::string> answered_;
};

}  // namespace harness

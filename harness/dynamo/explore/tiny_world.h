// The nodes, disks and messages of an exploration. The caller chooses every step; nothing happens by itself.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "harness/dynamo/explore/explore.h"
#include "harness/simulation/world/disk.h"
#include "node/node.h"

namespace harness {

struct Choice {
  enum class Kind : uint8_t { kOperation, kDeliver, kSync, kFault } kind = Kind::kDeliver;
  uint16_t which = 0;  // the index of the operation, the message or the node, depending on `kind`
};

class TinyWorld {
 public:
  explicit TinyWorld(const ExploreSettings& settings);  // starts all nodes and lets them discover each other

  std::vector<Choice> choices() const;
  std::string describe(const Choice& choice) const;
  void take(const Choice& choice);
  // A 64-bit hash of the state.
  uint64_t fingerprint() const;
  // The rule that this state breaks, in words, or "".
  std::string violation();

 private:
  struct Member {
    std::unique_ptr<node::Node> core;
    uint64_t lives = 0;
    sim::Disk disk;
    std::map<std::string, std::string> aside;  // the node's bookkeeping writes, which bypass `disk`
    uint64_t inputs_hash = 0;                  // a rolling hash of all inputs of the node
    bool clock_behind = false;
  };
  struct Message {
    int from = 0;
    int to = 0;
    node::Packet packet;
    uint64_t hash = 0;
  };
  struct Operation {
    TinyStep step;
    std::string name;      // the update's name, such as "u1"; a retry has the name of the original
    int64_t sent_at = -1;  // the number of the step in which the operation was sent, or -1
    int64_t answered_at = -1;
    std::string reply;
    bool refused = false;
    std::set<std::string> before;  // the updates that were acknowledged before the operation was sent
    bool sent() const { return sent_at >= 0; }
    bool answered() const { return answered_at >= 0; }
    bool acknowledged() const { return answered() && !refused; }
    bool reads() const { return step.kind == TinyStep::Kind::kRead; }
  };

  Member& member(int node) { return members_[static_cast<size_t>(node)]; }
  node::Options options_of(int node) const;
  node::Words words_of(const Operation& operation) const;
  void start(int node);
  void meet();
  void settle();
  void send(size_t which);
  void strike(int node);
  void feed(int node, node::Input input, uint64_t hash);
  void carry_out(int node, node::Effects effects);
  void answered(Operation& operation, const std::string& reply);
  std::string record(int node);                        // the node's record of the key as JSON, or ""
  static int64_t total_in(const std::string& record);  // the value of a counter's record
  static bool shows(const std::string& text, const std::string& update);
  bool may_be_superseded(const Operation& write) const;
  std::string wrong_read(const Operation& read, const std::vector<std::string>& records) const;

  const ExploreSettings settings_;
  std::vector<Member> members_;
  std::vector<Message> under_way_;
  std::vector<Message> greetings_;  // the messages by which the nodes first found each other
  std::vector<Operation> operations_;
  std::string answer_;             // the reply to the request of record()
  std::vector<size_t> just_read_;  // reads that the last step answered
  int64_t steps_ = 0;
  bool meeting_ = false;
  bool met_ = false;
  bool fault_left_ = false;
  int64_t disk_lost_at_ = -1;  // the number of the step in which a disk was lost, or -1
};

}  // namespace harness

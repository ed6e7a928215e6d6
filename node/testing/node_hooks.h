// The hooks of node.cc. hooks.h explains what a hook is.
#pragma once

#include <cstdint>
#include <map>
#include <memory>

#include "node/plugin/plugin_part.h"
#include "node/testing/hooks.h"

namespace node {

class NodeHooks {
 public:
  NodeHooks(Replica& replica, Coordinator& coordinator, Membership& membership)
      : replica_(replica), coordinator_(coordinator), membership_(membership), on_(replica.options()) {}

  // ---- Start-up
  static void shrink_limits(Options& options);
  bool ignores_stored(const StoredItem& item) const;
  void on_loaded();
  void begin(Turn& turn);
  bool skips_anti_entropy() const;

  // ---- Inputs
  // Called for a message from another epoch. May change `accepted`, which says whether the message is processed.
  // Returns true if the node must not pass the newer routing table on, or ask for it.
  bool takes_over_epochs(Turn& turn, NodeIndex from, const Message& message, bool& accepted);
  bool takes_message(Turn& turn, NodeIndex from, const Body& body);
  bool delays_answer(const Turn& turn, NodeIndex from, const RequestId& id, const ReadRequest& read);
  bool delays_persisted(Turn& turn, uint64_t through);
  void tick(Turn& turn);
  void on_due(Turn& turn, const Timer& timer);

  // ---- Actions that waited for the disk
  void before_settle(Turn& turn);
  void after_settle(Turn& turn);

 private:
  struct Question {
    NodeIndex from = Ring::kNobody;
    RequestId id;
    ReadRequest read;
  };
  void answer_late(Turn& turn, uint64_t number);

  Replica& replica_;
  Coordinator& coordinator_;
  Membership& membership_;
  TestSwitches on_;
  std::unique_ptr<PluginPart> part_;      // a student's plug-in, or null
  std::map<uint64_t, Question> delayed_;  // the reads that will be answered late, by Delayed::number
  uint64_t last_delayed_ = 0;
};

}  // namespace node

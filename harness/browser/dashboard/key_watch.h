// Polls every node for what it holds under one key: its own copy, and hints for other nodes. Unlike a read, this
// repairs nothing, so it shows replicas that differ.
#pragma once

#include <string>
#include <vector>

#include "checkers/value.h"
#include "harness/browser/dashboard/poller.h"
#include "harness/browser/dashboard/watch.h"
#include "harness/systems/inspector.h"

namespace harness {

class KeyWatch {
 public:
  // `replicas` is N, the number of copies of each key.
  KeyWatch(Loop& loop, Connector& connector, const Inspector& inspector, const std::vector<Host>& hosts,
           const Watch& watch, int replicas);

  void choose(const std::string& key);
  void begin();  // starts polling, if there is a key
  void end();
  // Polls all nodes now. is_fresh() is true when each has answered or timed out.
  void refresh();
  bool is_fresh() const;

  // True if all replicas of the key hold the same, and no node holds a hint for it.
  bool replicas_agree() const;
  checkers::Value snapshot() const;  // harness/pages/copies.js describes it

 private:
  struct Known {
    checkers::Value held;  // Inspector::holdings(); stays when the node no longer answers
    bool is_fresh = false;
  };
  using Look = Poller<Known>::Look;
  void ask(Look& look);
  void pause(Look& look);
  // The key's replicas according to the best informed node. Nodes disagree while the members change.
  checkers::List homes() const;

  const Inspector& inspector_;
  const Watch& watch_;
  const size_t replicas_;
  std::string key_;
  Poller<Known> poller_;
};

}  // namespace harness

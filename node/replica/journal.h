// The order in which states reach the disk, and what may be said once they have: nothing is acknowledged, shown to a
// reader or sent to a peer before its Persisted has arrived.
#pragma once

#include <algorithm>
#include <cstdint>
#include <deque>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <variant>
#include <vector>

#include "node/base/timers.h"
#include "node/test_hooks.h"
#include "node/wire/effects.h"
#include "node/wire/message.h"

namespace node {

// What waits for the disk.
struct Acknowledge {  // tell a coordinator that its write is kept here
  NodeIndex to = Directory::kNobody;
  RequestId id;
};
struct LocalCopy {  // the coordinator's own copy, or its own hint for another home
  uint64_t request = 0;
  NodeIndex home = Directory::kNobody;
};
struct Install {  // take a table that was agreed on into use
  std::unique_ptr<RoutingTable> table;
};
struct Tell {  // a promise or a vote (reconfiguration/paxos.h)
  NodeIndex to = Directory::kNobody;
  std::unique_ptr<Body> body;
};
struct PageKept {  // part of a slot that this node becomes an owner of (reconfiguration/transfer.h)
  uint64_t number = 0;
  uint64_t slots = 0;
  std::string next;
};
using Continuation = std::variant<Acknowledge, LocalCopy, Install, Tell, PageKept>;

class Journal {
 public:
  explicit Journal(const TestHooks& hooks) : hooks_(hooks) {}

  // Emits the Persist and returns its number.
  // `news`: of Persist.
  uint64_t write(Turn& turn, Timers& timers, Table table, const std::string& key, std::optional<std::string> value,
                 std::string_view news = {});
  // Runs `then` once `number` is on disk: see take_due. Numbers must not decrease from one call to the next of the same
  // key.
  void when(uint64_t number, Continuation then);
  // Nothing that is on its way to the disk is to be told as kept.
  void acknowledge_nothing();
  void persisted(uint64_t through) { on_disk_ = std::max(on_disk_, through); }
  uint64_t visible_through() const { return hooks_.planted(Bug::kPersistLate) ? newest() : on_disk_; }
  uint64_t newest() const { return next_ - 1; }
  // So many writes changed what the node must not forget. What it notes about disks does not count: its keys in
  // Table::kState begin with kAside.
  uint64_t changes() const { return changes_; }
  static constexpr char kAside = '~';
  uint64_t unsynced() const { return newest() - visible_through(); }  // states on their way to the disk
  // Continuations whose states may be shown now, in order.
  void take_due(std::vector<Continuation>& due);

  const TestHooks& hooks() const { return hooks_; }

  // ---- For Bug::kPersistLate and a mended journal, which hold writes back
  struct Wait {
    uint64_t number;
    Continuation then;
  };
  void release(Turn& turn, uint64_t through);  // to the disk
  std::deque<Wait> take_all() { return std::exchange(waits_, {}); }

 private:
  const TestHooks hooks_;
  uint64_t next_ = 1;
  uint64_t on_disk_ = 0;
  uint64_t changes_ = 0;
  std::deque<Wait> waits_;  // by number
  std::deque<Persist> late_;
};

}  // namespace node

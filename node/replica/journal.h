// Numbers the node's writes to storage, and holds back the actions that depend on them. No state is acknowledged, shown
// to a reader or sent to a peer before the Persisted input for it has arrived.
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
#include "node/testing/hooks.h"
#include "node/wire/effects.h"
#include "node/wire/message.h"

namespace node {

// The actions that can wait for a write to reach the disk.
struct Acknowledge {  // acknowledge a write to its coordinator
  NodeIndex to = Directory::kNobody;
  RequestId id;
};
struct LocalCopy {  // counts the coordinator's local copy (or local hint for `home`) towards W
  uint64_t request = 0;
  NodeIndex home = Directory::kNobody;
};
struct Install {  // start using a newly agreed routing table
  std::unique_ptr<RoutingTable> table;
};
struct SendVote {  // send a Paxos promise or acceptance (reconfiguration/paxos.h)
  NodeIndex to = Directory::kNobody;
  std::unique_ptr<Body> body;
};
struct PageKept {  // count a fetched page as stored (antientropy/fetcher.h)
  NodeIndex source = Directory::kNobody;
  uint64_t number = 0;
  uint64_t slots = 0;
  std::string next;
};
using Continuation = std::variant<Acknowledge, LocalCopy, Install, SendVote, PageKept>;

class Journal {
 public:
  explicit Journal(const Options& options) : hooks(options) {}

  // Emits a Persist effect, and returns the write's sequence number. `news` is the delta that produced `value`; it is
  // used only for the change log.
  uint64_t write(Turn& turn, Timers& timers, Table table, std::string_view key, std::optional<std::string_view> value,
                 std::string_view news = {});
  // Like write(), for a key whose write `previous` is not on disk yet. This write and all later ones are held back
  // until the earlier ones are, when storage would begin with them anyway. If `previous` is itself still held back, it
  // gets the new value instead, and its number is returned. So however often a key is written, two of its values are in
  // memory.
  uint64_t write_again(Turn& turn, Table table, std::string_view key, std::string_view value, uint64_t previous);
  void release(Turn& turn, Timers& timers);  // emits the writes that were held back, if their time has come
  // Queues the action `then`; take_due() returns it once write `number` is on disk.
  void when(uint64_t number, Continuation then);
  // Cancels the acknowledgements of all writes that are still waiting for the disk.
  void acknowledge_nothing();
  void persisted(uint64_t through) {
    on_disk_ = std::max(on_disk_, through);
    backlog_ = {};
  }
  // What has happened since storage last finished a batch.
  struct Backlog {
    size_t bytes = 0;  // of new writes
  };
  const Backlog& backlog() const { return backlog_; }
  uint64_t visible_through() const { return on_disk_; }
  uint64_t newest() const { return next_ - 1; }
  // The number of writes so far. Writes to Table::kState whose keys begin with kBookkeeping are not counted.
  uint64_t changes() const { return changes_; }
  static constexpr char kBookkeeping = '~';
  uint64_t unsynced() const { return newest() - visible_through(); }  // writes that are not on disk yet
  // Replaces the contents of `due` with the actions whose writes are now on disk, in order.
  void take_due(std::vector<Continuation>& due);

  struct Wait {
    uint64_t number;
    Continuation then;
  };
  std::deque<Wait> take_all() { return std::exchange(waits_, {}); }  // removes all actions, whether due or not

  Start::Detail detail = Start::Detail::kChange;
  JournalHooks hooks;

 private:
  Persist next_write(const Turn& turn, Table table, std::string_view key, std::optional<std::string_view> value);
  void emit(Turn& turn, Timers& timers, Persist&& persist);

  uint64_t next_ = 1;
  uint64_t on_disk_ = 0;
  uint64_t changes_ = 0;
  Backlog backlog_;
  std::vector<Persist> held_back_;  // consecutive writes
  std::deque<Wait> waits_;          // sorted by number
};

}  // namespace node

// The quiet round: writes that no declaration of a weak store allows to go wrong. When the store has settled, one
// client changes a few keys, one write at a time and each through another node, and reads every write back through all
// nodes. The checker `quiet-writes` checks what that leaves in the history.
//
// The round goes on as soon as all nodes show a write, so a correct store costs little time. A key on which they do not
// within the settle time gets all its writes again, this time with the whole settle time after each.
#pragma once

#include <optional>
#include <set>
#include <string>
#include <vector>

#include "checkers/history.h"
#include "checkers/quiet/contents.h"
#include "workloads/workload.h"

namespace workloads {

// What the round needs of a run.
class QuietClient {
 public:
  struct Answer {
    checkers::EventType outcome = checkers::EventType::kFail;
    checkers::Value value = {};  // that of the completion
  };
  virtual ~QuietClient() = default;
  // Binds the operation, sends it to this node, records it, and waits for its end.
  virtual Answer carry_out(Operation operation, size_t node) = 0;
  virtual checkers::Nanos now() const = 0;
  virtual bool sleep(checkers::Nanos time) = 0;  // false if the round is to end
};

class QuietRound {
 public:
  // `history` is the run up to its final reads, and is not used after this call. `nodes` must not be empty.
  QuietRound(const checkers::History& history, QuietClient& client, std::vector<size_t> nodes);

  // Returns false if no key took all its writes, and a verdict needs them. Another call then tries a new key.
  bool run();

 private:
  struct Key {
    std::string name;
    size_t first_writer = 0;      // a position in nodes_
    std::vector<size_t> readers;  // the nodes that answer for it
    checkers::Contents expected = {}, shown = {};
    std::string last_added = {};
  };
  using Keys = std::vector<Key>;

  Keys write_all(Keys keys, bool with_full_waits);
  Keys await(Keys& keys, bool with_full_waits);
  bool read_first(Key& key);
  bool shows_expected(Key& key, bool asks_all);
  bool write(Key& key, size_t step);
  Operation write_of(Key& key, size_t step);
  bool has_members() const;

  QuietClient& client_;
  const std::vector<size_t> nodes_;
  const Operation::Kind kind_;
  const bool deletes_, only_grows_, is_essential_;
  const checkers::Nanos settle_time_, clock_error_;
  std::vector<std::string> busy_keys_;
  std::set<size_t> unreliable_;  // the nodes that have left a write unanswered
  int64_t unused_number_;        // no key or member of the workload has this number, or a higher one
  bool has_result_ = false;
};

}  // namespace workloads

// Computes what each session knew at each of its steps, as vector clocks over writes.
//
// It replays the sessions in an order that extends causal order: a read waits until the write that it saw has been
// replayed. A write's position in that order is its rank. A write that causally precedes another has the smaller rank,
// which answers most questions without a look at the clocks.
//
// Time is O(steps x sessions). Memory is O(steps x log(sessions) + keys x concurrent sessions).
#pragma once

#include <cstdint>
#include <functional>
#include <vector>

#include "checkers/check_options.h"
#include "checkers/sessions/session_history.h"
#include "checkers/sessions/shared_clocks.h"

namespace checkers {

class CausalPast {
 public:
  // A vector clock. The entry for a session is n if the first n writes of that session are known (see
  // SessionWrite::place).
  using Clock = SharedClocks::Clock;
  // Stands for no write, no step or no session.
  static constexpr uint32_t kNobody = 0xffffffff;

  explicit CausalPast(const SessionHistory& history);

  // Replays all sessions until they end or wait for each other, and calls reached(step) after each step. Inside
  // `reached`, the other methods of this class describe the state just after that step. Returns false if `options`
  // stopped the replay or the memory budget ran out.
  bool follow(const CheckOptions& options, const std::function<void(uint32_t step)>& reached);
  // Replays one session again, after follow(). `reached` also receives the session's clock.
  void repeat(uint32_t session, const std::function<void(uint32_t step, Clock known)>& reached);
  bool out_of_memory() const { return out_of_memory_; }

  Clock known(uint32_t session) const { return known_[session].clock; }
  // Returns the rank (position in the replay) of the latest write of `key` that the session knows. Returns 0 if the
  // session knows none, or has ended.
  uint32_t newest(uint32_t session, uint32_t key) const { return newest_[session].empty() ? 0 : newest_[session][key]; }
  // Returns the vector clock of a replayed write. It covers the write itself and all writes that causally precede it.
  Clock past(uint32_t write) const { return past_[write]; }
  uint32_t rank(uint32_t write) const { return rank_[write]; }  // counted from 1; 0 if not yet replayed
  bool is_before(uint32_t write, uint32_t other) const {        // true also if both are the same write
    const SessionWrite& w = history_.writes[write];
    return clocks_.at(past(other), w.session) >= w.place;
  }

  // For each session, finds its last write of `key` that is covered by the vector clock `known`, and calls visit(use,
  // write). Skips sessions without such a write. `use` is an id for the pair (key, session), and is less than uses().
  template <typename Visit>
  void for_each_last(uint32_t key, Clock known, Visit visit) const {
    for (uint32_t u = first_use_[key]; u < first_use_[key + 1]; ++u) {
      const Use& use = uses_[u];
      const uint32_t place = clocks_.at(known, use.session);
      if (place < use.places[0]) continue;
      uint32_t last = 0, end = use.count;  // binary search for the last known write
      while (end - last > 1) {
        const uint32_t middle = (last + end) / 2;
        (use.places[middle] <= place ? last : end) = middle;
      }
      visit(u, use.writes[last]);
    }
  }
  size_t uses() const { return uses_.size(); }  // how many pairs (key, session that wrote the key) there are

  uint32_t step_of(uint32_t write) const { return step_of_write_[write]; }
  // waits_for() returns the write that a session is still waiting for when the replay ends, or kNobody. The session's
  // next step is the read of that write.
  uint32_t waits_for(uint32_t session) const { return waits_for_[session]; }
  uint32_t next_step(uint32_t session) const { return steps_of_[first_step_[session] + done_[session]]; }

 private:
  struct Use {
    uint32_t session = 0;
    uint32_t count = 0;
    // places[i] is the position, among all the session's writes, of its i-th write of this key.
    const uint32_t* places = nullptr;
    const uint32_t* writes = nullptr;
  };
  struct Written {  // the key and the rank of one write
    uint32_t key = 0;
    uint32_t rank = 0;
  };

  void index();
  bool take(uint32_t session, uint32_t step);
  void learn(uint32_t session, Clock past);
  // Advances the session by one step, and frees the session's memory after its last step.
  void step_done(uint32_t session);
  size_t bytes() const { return clocks_.bytes() + sizeof(uint32_t) * history_.keys * under_way_; }

  const SessionHistory& history_;
  const uint32_t sessions_;
  SharedClocks clocks_;
  std::vector<SharedClocks::Running> known_;  // indexed by session
  std::vector<Clock> past_;                   // indexed by write
  // Indexed by session, then by key: the rank of the latest write that the session knows. Empty once the session has
  // ended.
  std::vector<std::vector<uint32_t>> newest_;
  size_t under_way_ = 0;
  bool out_of_memory_ = false;
  std::vector<uint32_t> rank_;  // indexed by write
  uint32_t last_rank_ = 0;
  // `steps_of_` lists the steps grouped by session, and `first_step_` says where each session's group begins.
  // `step_of_write_` maps a write to its step.
  std::vector<uint32_t> steps_of_, first_step_, step_of_write_;
  std::vector<Written> written_;  // grouped by session
  std::vector<uint32_t> first_write_;
  std::vector<uint32_t> writes_on_, places_on_;  // writes, grouped by key and then by session
  std::vector<Use> uses_;                        // one entry per pair (key, writing session), sorted by key
  std::vector<uint32_t> first_use_;
  std::vector<uint32_t> done_;  // the number of replayed steps per session
  std::vector<uint32_t> waits_for_;
};

}  // namespace checkers

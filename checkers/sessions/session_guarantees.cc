#include "checkers/sessions/session_guarantees.h"

#include <algorithm>

#include "checkers/sessions/sort_by_group.h"

namespace checkers {
namespace {

constexpr uint32_t kNothing = 0xffffffff;
constexpr int64_t kWitnessesPerGuarantee = 3;  // witnesses kept per guarantee

// One action of a session: the session either made the write `write` of `key`, or read that write.
struct Action {
  uint32_t key : 31;
  uint32_t wrote : 1;
  uint32_t write;
};

// What the current session has learned about one key through other sessions. By reading another session's write, it
// learns everything that the other session did before that write. Each field is a write's index plus 1, or 0 for none.
struct Known {
  uint32_t written = 0;  // the newest write of the key that one of the other sessions made
  uint32_t read = 0;     // the newest write of the key that one of the other sessions had read
};

// What the current session has done with one key so far.
struct Memory {
  uint32_t session = kNothing;  // if this is not the current session, the entry counts as empty
  uint32_t own_write = kNothing, own_step = kNothing;
  uint32_t youngest_read = kNothing, youngest_step = kNothing;
  // The last read that returned exactly one write: the write that it returned, and the read's step.
  uint32_t last_value = kNothing, last_step = kNothing;
};

// Checks the four session guarantees, one session at a time. Writes are numbered in order of invocation, so a newer
// write has a larger number.
class FlawSearch {
 public:
  FlawSearch(const SessionHistory& history, const CheckOptions& options)
      : history_(history),
        progress_(options, "sessions", history.steps.size()),
        memories_(history.keys),
        known_(history.keys),
        seen_(history.sessions),
        read_at_(history.writes.size(), kNothing) {}

  SessionAnswer find() {
    std::vector<uint32_t> first, steps;
    sort_by_group(
        history_.sessions, history_.steps.size(), [&](size_t i) { return history_.steps[i].session; }, first, steps);
    note_actions(steps);
    for (uint32_t session = 0; session < history_.sessions; ++session) {
      begin_session();
      for (uint32_t i = first[session]; i < first[session + 1]; ++i) {
        if (!progress_.advance()) return std::move(answer_);
        follow(steps[i]);
      }
    }
    return std::move(answer_);
  }

 private:
  // Tracks the current session's reads of writes by one other session. `write` is the latest of those writes, and
  // `step` is the read that returned it.
  struct Seen {
    uint32_t write = kNothing;
    uint32_t step = kNothing;
    uint32_t learned = 0;  // the current session has learned the other session's `actions_` up to this index
  };

  const SessionWrite& write(uint32_t number) const { return history_.writes[number]; }

  template <typename Visit>
  void for_each_shown(const SessionStep& step, Visit visit) const {
    if (step.write != kInitialWrite) visit(step.write);
    for (uint32_t k = 0; k < step.more_count; ++k) visit(history_.siblings[step.more + k]);
  }

  // True if `read` returned only writes that had taken effect before the write with index `number` began.
  bool too_old(const SessionStep& read, uint32_t number) const {
    bool old = true;
    for_each_shown(read, [&](uint32_t w) { old = old && w < number && write(w).happened < write(number).began; });
    return old;
  }

  void note_actions(const std::vector<uint32_t>& steps);
  void begin_session();
  void follow(uint32_t number);
  void learn(uint32_t session, uint32_t write, uint32_t number);
  void judge_read(uint32_t number, const Memory& memory);
  void judge_others(uint32_t number);
  uint32_t who_read(const SessionStep& by, uint32_t write) const;
  void add(Guarantee guarantee, SessionFlaw flaw);

  const SessionHistory& history_;
  ProgressMeter progress_;
  SessionAnswer answer_;
  std::vector<Action> actions_;            // grouped by session
  std::vector<uint32_t> first_action_;     // indexed by session
  std::vector<uint32_t> action_of_write_;  // per write, its position in actions_
  // The state of the current session.
  std::vector<Memory> memories_;  // indexed by key
  std::vector<Known> known_;      // indexed by key
  std::vector<Seen> seen_;        // indexed by session
  // For each write, the step of the last checked read that returned only this write. The read may be of any session.
  std::vector<uint32_t> read_at_;
};

void FlawSearch::note_actions(const std::vector<uint32_t>& steps) {
  action_of_write_.resize(history_.writes.size());
  first_action_.assign(history_.sessions, 0);
  uint32_t session = kNothing;
  for (const uint32_t number : steps) {
    const SessionStep& step = history_.steps[number];
    if (step.session != session) first_action_[session = step.session] = static_cast<uint32_t>(actions_.size());
    if (step.is_write) action_of_write_[step.write] = static_cast<uint32_t>(actions_.size());
    for_each_shown(step, [&](uint32_t w) { actions_.push_back({step.key, step.is_write, w}); });
  }
}

void FlawSearch::begin_session() {
  std::fill(known_.begin(), known_.end(), Known());
  for (uint32_t other = 0; other < history_.sessions; ++other)
    seen_[other] = {kNothing, kNothing, first_action_[other]};
}

void FlawSearch::add(Guarantee guarantee, SessionFlaw flaw) {
  flaw.guarantee = guarantee;
  if (++answer_.violations[static_cast<size_t>(guarantee)] <= kWitnessesPerGuarantee) answer_.flaws.push_back(flaw);
}

// Records that the current session, at step `number`, read the write `read` of another session, `session`. The current
// session thereby learns everything that `session` did before that write.
void FlawSearch::learn(uint32_t session, uint32_t read, uint32_t number) {
  Seen& seen = seen_[session];
  const uint32_t until = action_of_write_[read];
  if (seen.write != kNothing && until <= action_of_write_[seen.write]) return;
  seen.write = read;
  seen.step = number;
  for (; seen.learned < until; ++seen.learned) {
    const Action action = actions_[seen.learned];
    Known& known = known_[action.key];
    uint32_t& youngest = action.wrote ? known.written : known.read;
    youngest = std::max(youngest, action.write + 1);
  }
}

void FlawSearch::follow(uint32_t number) {
  const SessionStep& step = history_.steps[number];
  Memory& memory = memories_[step.key];
  if (memory.session != step.session) {
    memory = {};
    memory.session = step.session;
  }
  if (step.is_write) {
    if (step.operation->ok()) {
      memory.own_write = step.write;
      memory.own_step = number;
    }
    return;
  }
  for_each_shown(step, [&](uint32_t w) {
    if (write(w).session != step.session) learn(write(w).session, w, number);
  });
  judge_read(number, memory);
  judge_others(number);
  for_each_shown(step, [&](uint32_t w) {
    if (memory.youngest_read != kNothing && w <= memory.youngest_read) return;
    memory.youngest_read = w;
    memory.youngest_step = number;
  });
  if (step.write == kInitialWrite || step.more_count > 0) return;
  memory.last_value = step.write;
  memory.last_step = number;
  read_at_[step.write] = number;
}

void FlawSearch::judge_read(uint32_t number, const Memory& memory) {
  const SessionStep& step = history_.steps[number];
  if (memory.own_write != kNothing) {
    ++answer_.judged[0];
    if (too_old(step, memory.own_write))
      add(Guarantee::kReadYourWrites, {{}, number, memory.own_write, memory.own_step, kInitialWrite, kInitialWrite});
  }
  if (memory.youngest_read == kNothing) return;
  ++answer_.judged[1];
  if (too_old(step, memory.youngest_read)) {
    add(Guarantee::kMonotonicReads,
        {{}, number, memory.youngest_read, memory.youngest_step, kInitialWrite, kInitialWrite});
  } else if (step.more_count == 0 && step.write != kInitialWrite && step.write != memory.last_value &&
             memory.last_value != kNothing) {
    const uint32_t before = read_at_[step.write];
    if (before != kNothing && history_.steps[before].session == step.session)
      add(Guarantee::kMonotonicReads, {{}, number, memory.last_value, memory.last_step, kInitialWrite, before});
  }
}

void FlawSearch::judge_others(uint32_t number) {
  const SessionStep& step = history_.steps[number];
  const Known& known = known_[step.key];
  if (known.written > 0) {
    ++answer_.judged[2];
    const uint32_t written = known.written - 1;
    if (too_old(step, written)) {
      const Seen& by = seen_[write(written).session];
      add(Guarantee::kMonotonicWrites, {{}, number, written, by.step, by.write, kInitialWrite});
    }
  }
  if (known.read > 0) {
    ++answer_.judged[3];
    const uint32_t read = known.read - 1;
    if (too_old(step, read)) {
      const bool told = answer_.violations[3] < kWitnessesPerGuarantee;
      const Seen& by = seen_[told ? who_read(step, read) : 0];
      add(Guarantee::kWritesFollowReads, {{}, number, read, by.step, by.write, kInitialWrite});
    }
  }
}

// Returns the session through which the current session learned of `write`. That other session read `write` and then
// made a write of its own, which the current session read.
uint32_t FlawSearch::who_read(const SessionStep& by, uint32_t write) const {
  for (uint32_t other = 0; other < history_.sessions; ++other) {
    if (other == by.session) continue;
    for (uint32_t i = first_action_[other]; i < seen_[other].learned; ++i) {
      if (!actions_[i].wrote && actions_[i].write == write) return other;
    }
  }
  return 0;
}

}  // namespace

SessionAnswer find_session_flaws(const SessionHistory& history, const CheckOptions& options) {
  return FlawSearch(history, options).find();
}

}  // namespace checkers

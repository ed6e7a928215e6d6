#include "checkers/sessions/causal_past.h"

#include <algorithm>

#include "checkers/sessions/sort_by_group.h"

namespace checkers {

CausalPast::CausalPast(const SessionHistory& history)
    : history_(history),
      sessions_(history.sessions),
      clocks_(sessions_),
      known_(sessions_),
      past_(history.writes.size()),
      newest_(sessions_),
      rank_(history.writes.size()),
      done_(sessions_),
      waits_for_(sessions_, kNobody) {
  index();
}

void CausalPast::index() {
  const auto& steps = history_.steps;
  const auto& writes = history_.writes;
  sort_by_group(
      sessions_, steps.size(), [&](size_t i) { return steps[i].session; }, first_step_, steps_of_);
  std::vector<uint32_t> writes_of;
  sort_by_group(
      sessions_, writes.size(), [&](size_t i) { return writes[i].session; }, first_write_, writes_of);
  written_.resize(writes.size());
  step_of_write_.resize(writes.size());
  for (uint32_t i = 0; i < steps.size(); ++i) {
    if (steps[i].is_write) step_of_write_[steps[i].write] = i;
  }
  // Group the writes by key. The writes are taken session by session, so each key's writes end up grouped by session.
  std::vector<uint32_t> by_key, first_on;
  sort_by_group(
      history_.keys, writes.size(), [&](size_t i) { return writes[writes_of[i]].key; }, first_on, by_key);
  writes_on_.resize(writes.size());
  places_on_.resize(writes.size());
  first_use_.assign(1, 0);
  for (uint32_t key = 0; key < history_.keys; ++key) {
    for (uint32_t i = first_on[key]; i < first_on[key + 1]; ++i) {
      const SessionWrite& write = writes[writes_of[by_key[i]]];
      writes_on_[i] = writes_of[by_key[i]];
      places_on_[i] = write.place;
      if (uses_.size() == first_use_.back() || uses_.back().session != write.session)
        uses_.push_back({write.session, 0, &places_on_[i], &writes_on_[i]});
      ++uses_.back().count;
    }
    first_use_.push_back(static_cast<uint32_t>(uses_.size()));
  }
}

// Makes all writes that the vector clock `past` covers known to the session. Each session learns each write only once.
void CausalPast::learn(uint32_t session, Clock past) {
  std::vector<uint32_t>& newest = newest_[session];
  clocks_.merge(known_[session], past, [&](uint32_t other, uint32_t before, uint32_t now) {
    const Written* const written = &written_[first_write_[other]];
    for (uint32_t place = before; place < now; ++place)
      newest[written[place].key] = std::max(newest[written[place].key], written[place].rank);
  });
}

void CausalPast::step_done(uint32_t session) {
  if (first_step_[session] + ++done_[session] < first_step_[session + 1] || newest_[session].empty()) return;
  newest_[session] = {};
  --under_way_;
}

// Replays one step. Returns false if the step reads a write that has not been replayed yet.
bool CausalPast::take(uint32_t session, uint32_t number) {
  const SessionStep& step = history_.steps[number];
  if (step.write == kInitialWrite) return true;
  const SessionWrite& write = history_.writes[step.write];
  if (!step.is_write && rank_[step.write] == 0) return false;
  if (newest_[session].empty()) {
    known_[session] = clocks_.begin();
    newest_[session].resize(history_.keys);
    ++under_way_;
  }
  if (!step.is_write) {
    if (clocks_.at(known(session), write.session) < write.place) learn(session, past(step.write));
    return true;
  }
  rank_[step.write] = ++last_rank_;
  written_[first_write_[session] + write.place - 1] = {step.key, last_rank_};
  newest_[session][step.key] = last_rank_;
  clocks_.set(known_[session], session, write.place);
  past_[step.write] = clocks_.keep(known_[session]);
  return true;
}

// A session that reads a write which has not been replayed yet is suspended until that write is replayed. This is rare,
// because the steps are replayed roughly in order of real time.
bool CausalPast::follow(const CheckOptions& options, const std::function<void(uint32_t step)>& reached) {
  ProgressMeter progress(options, "causal order", history_.steps.size());
  std::vector<std::vector<uint32_t>> waiting(sessions_);  // per session: the sessions that wait for one of its writes
  std::vector<uint32_t> runnable;
  for (uint32_t now = 0; now < history_.steps.size(); ++now) {
    if (!progress.advance()) return false;
    out_of_memory_ = bytes() > options.memory_budget_bytes;
    if (out_of_memory_) return false;
    runnable.push_back(history_.steps[now].session);
    while (!runnable.empty()) {
      const uint32_t session = runnable.back();
      runnable.pop_back();
      while (waits_for_[session] == kNobody && first_step_[session] + done_[session] < first_step_[session + 1]) {
        const uint32_t number = next_step(session);
        if (number > now) break;
        const SessionStep& step = history_.steps[number];
        if (!take(session, number)) {
          waits_for_[session] = step.write;
          waiting[history_.writes[step.write].session].push_back(session);
          break;
        }
        reached(number);
        step_done(session);
        if (!step.is_write || waiting[session].empty()) continue;
        std::erase_if(waiting[session], [&](uint32_t waiter) {
          if (waits_for_[waiter] != step.write) return false;
          waits_for_[waiter] = kNobody;
          runnable.push_back(waiter);
          return true;
        });
      }
    }
  }
  return true;
}

void CausalPast::repeat(uint32_t session, const std::function<void(uint32_t step, Clock known)>& reached) {
  const uint32_t arrays = clocks_.arrays();
  SharedClocks::Running known = clocks_.begin();
  for (uint32_t i = 0; i < done_[session]; ++i) {
    const uint32_t number = steps_of_[first_step_[session] + i];
    const SessionStep& step = history_.steps[number];
    if (step.write != kInitialWrite) clocks_.merge(known, past(step.write), [](auto...) {});
    reached(number, known.clock);
  }
  clocks_.back_to(arrays);
}

}  // namespace checkers

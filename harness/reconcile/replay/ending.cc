// The checks that follow the last step of a history.
#include <fmt/format.h>

#include <algorithm>

#include "harness/reconcile/base/text.h"
#include "harness/reconcile/replay/laws.h"
#include "harness/reconcile/replay/replayer.h"

namespace harness::reconcile {

void Replay::check_final_states() {
  std::vector<State> held;
  for (Replica& replica : replicas_) {
    occasion_ = "after steps without a read";
    if (std::exchange(replica.unread, false)) states_.check(replica.state);
    occasion_ = "after loading";
    State saved = save(replica);
    if (can_send(saved)) held.push_back(saved);
    if (!rules_.features.live) continue;
    saved.name = fmt::format("load(save({}))", saved.name);
    states_.check_equal(kPersistence, saved, replica.state);
  }
  if (!can_merge() || held.size() < 2) return;
  occasion_ = "after a merge";
  check_merging(states_, held);
  const auto& [a, b] = std::tie(replicas_[0].before_update, replicas_[1].before_update);
  if (!rules_.features.live && a && b && can_send(*a) && can_send(*b))
    check_crossing(states_, held[0], *a, held[1], *b);
}

// Checks that the state is small once all its data is gone. The first replica receives all updates, and a client then
// removes or replaces everything. The remaining state must not exceed Rules::state_limit.
void Replay::check_size_when_cleared() {
  constexpr size_t kQuoted = 60;
  const size_t length = outcome_.steps.size();
  given_unread_ = false;
  for (int other = 1; other < rules_.replicas; ++other) take({.what = Do::kMerge, .other = other});
  catch_up({});
  take({.what = Do::kRead});
  const State& left = replicas_[0].state;
  const Model& model = states_.model();
  const std::vector<Json> updates = model.updates(states_.read(left).value, plain_);
  const bool replaces = !updates.empty() && updates[0]["op"] == "write";
  if (replaces) update({.what = Do::kUpdate});
  for (Json before; !model.removals(states_.read(left).value, plain_).empty() && states_.updates() < kMostUpdates &&
                    std::exchange(before, states_.read(left).value) != states_.read(left).value;) {
    update({.what = Do::kRemove});
    take({.what = Do::kRead});
  }
  if (rules_.features.collect) {
    for (int other = 0; other < rules_.replicas; ++other) {
      for (const Do what : {Do::kMerge, Do::kCatchUp, Do::kRead}) take({.what = what, .replica = other});
    }
    take({.what = Do::kCollect});
  }
  save(replicas_[0]);
  const std::string text = states_.shown_state(left.json);
  if (text.size() <= rules_.state_limit) return;
  outcome_.steps.resize(length);  // do not save the steps that cleared the data, because every replay adds them again
  throw Failure{
      .cause = Failure::Cause::kTooLarge,
      .text = fmt::format(
          "after a history of {} steps {}, the remaining state takes {} bytes; at most {} "
          "are allowed. It begins with {}",
          length, replaces ? "in which one value replaces all others" : "in which everything that was added is removed",
          text.size(), rules_.state_limit, abbreviated(text, kQuoted)),
      .symptom = "oversized state",
      .state = left.json};
}

}  // namespace harness::reconcile

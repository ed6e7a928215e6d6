// The steps by which replicas exchange states and deltas.
#include <fmt/format.h>

#include <algorithm>

#include "harness/reconcile/replay/replayer.h"

namespace harness::reconcile {

// Libraries keep a delta that came too early, but their live replicas do not pass it on.
bool Replay::can_send(const State& state) const {
  return knows_collected(state) && !(rules_.features.live && states_.has_gaps(state.known));
}

// Returns the old state of replica `step.other` that this step merges. Returns null if the step merges that replica's
// current state.
const Replay::Produced<State>* Replay::late_state(const Step& step) {
  const std::vector<Produced<State>>& past = at(step.other).past;
  if (past.empty() || (step.source == 0 && step.choice % 2 == 0)) return nullptr;
  const Produced<State>* late = &past[step.choice / 2 % past.size()];
  for (const Produced<State>& each : past) {
    if (step.source > 0 && each.given_number <= step.source) late = &each;
  }
  while (late != &past.back() && late->what.json.empty()) ++late;  // a live replica has saved only some
  return late == &past.back() ? nullptr : late;
}

bool Replay::merge(const Step& step) {
  Replica& replica = at(step.replica);
  const Produced<State>* late = late_state(step);
  if (!can_merge() || (step.other == step.replica && late == nullptr)) return false;
  const State& sent = late != nullptr ? late->what : at(step.other).state;
  if (!can_send(sent)) return false;
  record(
      {.what = Do::kMerge, .replica = step.replica, .other = step.other, .source = late != nullptr ? late->number : 0},
      fmt::format("{} merges what {} {}", replica.state.name, sent.name,
                  late != nullptr ? fmt::format("held after step {}", late->number) : "holds"));
  ++coverage_.merges;
  if (late == nullptr) save(at(step.other));
  change(replica, states_.merge(replica.state, sent));
  return true;
}

bool Replay::sync(const Step& step) {
  Replica& replica = at(step.replica);
  const State& sender = at(step.other).state;
  if (!rules_.features.sync || step.other == step.replica || !can_send(sender)) return false;
  record({.what = Do::kSync, .replica = step.replica, .other = step.other},
         fmt::format("{} syncs from {}", replica.state.name, sender.name));
  ++coverage_.syncs;
  change(replica, states_.sync(replica.state, sender));
  return true;
}

// The indices in `deltas_` of what may be delivered to the replica now. With `repeated`, these are updates that the
// replica already has; otherwise they are updates that the replica lacks.
std::vector<size_t> Replay::deliverable(const Replica& replica, bool repeated) const {
  std::vector<size_t> indices;
  if (rules_.deltas == Deltas::kNone || (repeated && rules_.deltas == Deltas::kCausal)) return indices;
  const Updates& known = replica.state.known;
  for (size_t i = 0; i < deltas_.size(); ++i) {
    const size_t update = deltas_[i].what.first_update;
    if (collected_[update]) continue;
    const bool in_order = (states_.causes_of(update) & ~known).none();
    if (known[update] == repeated && (in_order || rules_.deltas == Deltas::kAny)) indices.push_back(i);
  }
  return indices;
}

bool Replay::deliver(const Step& step) {
  constexpr uint32_t kOneInSoManyIsRepeated = 4;
  const Replica& replica = at(step.replica);
  if (step.source == 0) {
    const auto options =
        deliverable(replica, rules_.deltas == Deltas::kAny && step.choice % kOneInSoManyIsRepeated == 0);
    if (options.empty()) return false;
    // Half of the deliveries take the newest delta, which is the most likely to be early.
    const size_t choice = step.choice / kOneInSoManyIsRepeated;
    apply(step.replica, deltas_[choice % 2 == 0 ? options.back() : options[choice / 2 % options.size()]]);
    return true;
  }
  for (const bool repeated : {false, true}) {
    for (const size_t index : deliverable(replica, repeated)) {
      if (deltas_[index].given_number != step.source) continue;
      apply(step.replica, deltas_[index]);
      return true;
    }
  }
  return false;
}

// Delivers the deltas that the replica lacks. `step.choice` decides whether the oldest or the newest deliverable
// delta comes first.
void Replay::catch_up(const Step& step) {
  const Updates left_out = step.what == Do::kOvertake ? at(step.other).state.known : Updates();
  for (;;) {
    std::vector<size_t> lacking = deliverable(at(step.replica), false);
    std::erase_if(lacking, [&](size_t index) { return left_out[deltas_[index].what.first_update]; });
    if (lacking.empty()) return;
    apply(step.replica, deltas_[step.choice % 2 == 0 ? lacking.front() : lacking.back()]);
  }
}

void Replay::apply(int index, const Produced<StepDeltas>& deltas) {
  Replica& replica = at(index);
  const size_t update = deltas.what.first_update;
  const auto count = static_cast<int64_t>(deltas.what.texts.size());
  const bool repeated = replica.state.known[update];
  coverage_.deltas += count;
  coverage_.deltas_repeated += repeated ? count : 0;
  coverage_.deltas_out_of_order += (states_.causes_of(update) & ~replica.state.known).any() ? count : 0;
  record({.what = Do::kDeliver, .replica = index, .source = deltas.number},
         fmt::format("{} applies the {} of step {}{}", replica.state.name,
                     count == 1 ? "delta" : fmt::format("{} deltas", count), deltas.number,
                     repeated ? ", which it has already seen" : ""));
  State state = replica.state;
  for (const std::string& delta : deltas.what.texts) state = states_.apply(state, deltas.what.updates, delta);
  change(replica, std::move(state));
}

}  // namespace harness::reconcile

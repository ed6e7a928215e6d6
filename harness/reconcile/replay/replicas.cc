// The steps that save, restart and reload a replica, and collect its garbage.
#include <fmt/format.h>

#include <algorithm>

#include "harness/reconcile/base/text.h"
#include "harness/reconcile/replay/replayer.h"

namespace harness::reconcile {

State Replay::save(Replica& replica) {
  State saved = states_.save(replica.state);
  if (rules_.features.live && !replica.past.empty()) replica.past.back().what.json = saved.json;
  return saved;
}

// Returns the name of the replica's next actor. `number` is as Step::actor.
std::string Replay::new_actor(int index, int number) {
  Replica& replica = at(index);
  replica.additions = 0;
  states_.count_actor();
  if (number > 0) return fmt::format("r{}", number);
  const int life = replica.lives++;
  return life == 0 ? fmt::format("r{}", index + 1) : fmt::format("r{}.{}", index + 1, life);
}

State Replay::start_actor(int index, const std::string& actor) {
  return states_.load(at(index).disk, fmt::format("r{}", index + 1), actor);
}

bool Replay::claim_actor_number(int number) {
  return number > rules_.replicas && static_cast<size_t>(number) <= rules_.limits.max_actor_number &&
         actor_numbers_.insert(number).second;
}

bool Replay::restart(const Step& step) {
  Replica& replica = at(step.replica);
  const bool crashes = step.what == Do::kCrash;
  if ((crashes && !knows_collected(replica.disk)) || (step.actor > 0 && !claim_actor_number(step.actor))) return false;
  const std::string actor = new_actor(step.replica, step.actor);
  coverage_.crashes += crashes;
  const char* how = crashes ? "crashes, and restarts with its persisted state" : "restarts, and loses nothing";
  record(step, fmt::format("{} {}; it is now {}", replica.state.name, how, actor));
  if (!crashes) replica.disk = save(replica);
  replica.state = start_actor(step.replica, actor);
  if (crashes || rules_.features.live) change(replica, replica.state);
  return true;
}

bool Replay::reload(const Step& step) {
  if (!rules_.features.live) return false;
  Replica& replica = at(step.replica);
  record(step, replica.state.name + " is saved and loaded again");
  ++coverage_.reloads;
  change(replica, states_.load(save(replica), replica.state.object, replica.state.name));
  return true;
}

// An update is stable at a replica if all replicas know it, and this one knows all that is concurrent with it.
bool Replay::collect(const Step& step) {
  Replica& replica = at(step.replica);
  Updates stable = states_.seen_by_all_but(replica.state.known);
  for (const Replica& each : replicas_) {
    stable &= states_.has_gaps(each.state.known) ? Updates() : each.state.known;
    if (!rules_.local) stable &= each.client.known;
  }
  if (!rules_.features.collect || stable.none()) return false;
  std::map<std::string, int> counts;
  for (const Known& each : states_.known(stable)) ++counts[authors_[each.number]];
  record(step, fmt::format("{} collects garbage; the stable updates are {}", replica.state.name,
                           abbreviated(Json(counts).dump())));
  ++coverage_.collections;
  collected_ |= stable;
  change(replica, states_.collect(replica.state, counts));
  return true;
}

bool Replay::knows_collected(const State& state) const { return (collected_ & ~state.known).none(); }

}  // namespace harness::reconcile

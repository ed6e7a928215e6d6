#include "harness/run/injection/triggers.h"

#include <algorithm>

namespace harness {

Triggers::Triggers(Faults& faults, Loop& loop, Hosts& hosts) : faults_(faults), loop_(loop), hosts_(hosts) {
  for (const Host& host : hosts.hosts()) nodes_.push_back(host.name);
  hosts.watch([this](const SentMessage& message) { see(message); });
}

bool Triggers::take(const nemesis::FaultEvent& fault) {
  if (fault.trigger) waiting_.push_back(fault);
  return fault.trigger.has_value();
}

void Triggers::see(const SentMessage& message) {
  const auto [last, is_first] = last_sent_.try_emplace({message.link, message.type});
  const auto since = loop_.now() - std::exchange(last->second, loop_.now());
  const auto unseen = is_first ? SteadyClock::duration::max() : since;
  const std::pair hit(message.link.from, loop_.now());
  if (message.is_cut || hit == last_hit_) return;  // a broadcast counts once
  const auto found = std::ranges::find_if(waiting_, [&](const nemesis::FaultEvent& each) {
    const nemesis::Trigger& trigger = *each.trigger;
    return (trigger.type == message.type || trigger.type == nemesis::kAnyType) && unseen >= trigger.unseen;
  });
  if (found == waiting_.end()) return;
  last_hit_ = hit;
  nemesis::take_aim(*found, nemesis::kSender, message.link.from, nodes_);
  nemesis::take_aim(*found, nemesis::kReceiver, message.link.to, nodes_);
  // By a timer even without a delay, because the sender is in the middle of a step.
  delayed_.splice(delayed_.end(), waiting_, found);
  const auto begin = [this, found] {
    strike(*found);
    delayed_.erase(found);
  };
  delays_.emplace_back(loop_, begin, Faults::kRank).arm(found->trigger->delay);
}

void Triggers::strike(nemesis::FaultEvent fault) {
  const auto length = std::exchange(fault.trigger, std::nullopt)->length;
  faults_.begin(fault);
  const nemesis::FaultEvent end = nemesis::ending(nemesis::info(fault.action).undo, fault.nodes);
  const auto undo = [this, end] { faults_.begin(end); };
  Timer& timer = ends_.try_emplace(nemesis::to_line(end), loop_, undo, Faults::kRank).first->second;
  length ? timer.arm(*length) : timer.disarm();
}

void Triggers::stop() {
  hosts_.watch(nullptr);
  delays_.clear();
  ends_.clear();
  for (nemesis::FaultEvent& fault : std::exchange(waiting_, {})) {
    const std::string type = std::exchange(fault.trigger, std::nullopt)->type;
    faults_.report_failure(fault, "no message of type " + type + " was sent in time to trigger it");
  }
  for (nemesis::FaultEvent& fault : std::exchange(delayed_, {})) {
    const std::string type = std::exchange(fault.trigger, std::nullopt)->type;
    faults_.report_failure(fault,
                           "the run ended during its delay, after a message of type " + type + " had triggered it");
  }
}

}  // namespace harness

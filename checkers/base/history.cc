#include "checkers/history.h"

#include <algorithm>

namespace checkers {

std::string_view to_string(EventType type) {
  switch (type) {
    case EventType::kInvoke:
      return "invoke";
    case EventType::kOk:
      return "ok";
    case EventType::kFail:
      return "fail";
    case EventType::kInfo:
      break;
  }
  return "info";
}

bool TestInfo::has(std::string_view capability) const {
  return std::find(capabilities.begin(), capabilities.end(), capability) != capabilities.end();
}

// Work piles up during a stall, so its effect may last as long again.
Nanos History::lateness_during(Nanos from, Nanos until) const {
  if (stalls.empty()) return lateness;
  Nanos worst{0};
  for (const Stall& stall : stalls) {
    if (stall.due <= until && (from - stall.due) / 2 <= stall.lateness) worst = std::max(worst, stall.lateness);
  }
  return worst;
}

Nanos History::lateness_at_end() const {
  if (stalls.empty()) return lateness;
  const Nanos heal = phase_time("heal").value_or(Nanos(0));
  const auto end_of_load = std::make_reverse_iterator(std::ranges::lower_bound(events, heal, {}, &Event::time));
  const auto last = std::find_if(end_of_load, events.rend(), [](const Event& event) {
    return event.process != kNemesisProcess && event.type == EventType::kInvoke;
  });
  return lateness_during(last == events.rend() ? Nanos(0) : last->time, Nanos::max());
}

std::optional<Nanos> History::phase_time(std::string_view name) const {
  const auto latest =
      std::find_if(phases.rbegin(), phases.rend(), [name](const Phase& each) { return each.name == name; });
  return latest == phases.rend() ? std::nullopt : std::optional(latest->time);
}

std::vector<Nanos> History::final_read_rounds() const {
  std::vector<Nanos> times;
  for (const Phase& phase : phases) {
    if (phase.name == "final-reads") times.push_back(phase.time);
  }
  return times;
}

const Dump* History::dump(std::string_view node, std::string_view stage) const {
  for (auto dump = dumps.rbegin(); dump != dumps.rend(); ++dump) {
    if (dump->node == node && dump->stage == stage) return &*dump;
  }
  return nullptr;
}

}  // namespace checkers

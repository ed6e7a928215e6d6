#include <algorithm>

#include "nemesis/schedule_builder.h"

namespace nemesis::faults {
namespace {

void draw_terminations(ScheduleBuilder& builder) {
  const Settings& settings = builder.settings;
  workloads::Random random = random_of("terminate", settings.seed);
  std::vector<Span> others = builder.no_kills();
  for (const Strike& death : builder.deaths()) others.push_back(death.span);
  Track track(settings, settings.interval / 2, settings.interval / 4, builder.and_nobody_left(others), random);
  std::vector<Strike> stops;
  while (const std::optional<Span> span = track.next())
    stops.push_back({*span, aimed(settings, settings.nodes, random.chance(50) ? 1 : settings.nodes.size(), random)});
  builder.add(stops, FaultEvent::Action::kTerminate, FaultEvent::Action::kRestart);
}

}  // namespace

Nemesis terminate() {
  return {.name = "terminate",
          .what = "shuts one node or all down in good order (SIGTERM), and restarts them",
          .draw = draw_terminations,
          .actions = {FaultEvent::Action::kTerminate},
          .takes_aim = true,
          .in_all = Nemesis::InAll::kNever,
          .kills = true,
          .needs_disk = true};
}

}  // namespace nemesis::faults

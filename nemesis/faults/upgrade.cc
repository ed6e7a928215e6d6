#include <algorithm>

#include "nemesis/schedule_builder.h"

namespace nemesis::faults {
namespace {

using workloads::Random;
using Id = FaultEvent::Action;

// Schedules a rolling upgrade: each node is back before the next one goes down. Shortens the interval if needed, so
// that every node gets upgraded within the run.
void draw_upgrades(ScheduleBuilder& builder) {
  Settings paced = builder.settings;
  paced.interval = std::min(paced.interval, paced.time_limit * 3 / 4 / static_cast<int>(paced.nodes.size()));
  paced.least_rest = Millis(0);
  Random random = random_of("upgrade", paced.seed);
  Track track(paced, paced.interval / 2, paced.interval / 4, builder.no_kills(), random);
  std::vector<Strike> restarts;
  for (const std::string& node : shuffled(paced.nodes, random)) {
    const std::optional<Span> span = track.next();
    if (!span) break;
    builder.add(event_of(span->from, Id::kUpgrade, {node}));
    // A node that is already dead needs no kill: its restart uses the new program.
    if (!without({node}, builder.deaths(), *span).empty()) restarts.push_back({*span, {node}});
  }
  builder.add(restarts, Id::kKill, Id::kRestart);
}

}  // namespace

Nemesis upgrade() {
  return {.name = "upgrade",
          .what = "performs a rolling upgrade under load, one node at a time (needs --upgrade-from or [upgrade])",
          .draw = draw_upgrades,
          .actions = {Id::kUpgrade, Id::kKill},
          .kills = true,
          .needs_disk = true,
          .needs_old_program = true};
}

}  // namespace nemesis::faults

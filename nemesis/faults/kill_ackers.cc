#include <algorithm>

#include "nemesis/schedule_builder.h"

namespace nemesis::faults {
namespace {

using workloads::Random;
using Id = FaultEvent::Action;

// Schedules kills of nodes that have just acknowledged a write. The schedule names no nodes, because they are known
// only at run time.
void draw_kills_of_ackers(ScheduleBuilder& builder) {
  const Settings& settings = builder.settings;
  Random random = random_of("kill-ackers", settings.seed);
  Track track(settings, settings.interval / 2, settings.interval / 4, builder.no_kills(), random);
  const size_t most =
      builder.kills_lose_disks() ? builder.most_lost_disks() : static_cast<size_t>(settings.spare_copies);
  std::vector<Strike> kills;
  while (const std::optional<Span> span = track.next()) {
    kills.push_back({*span, {}});
    if (builder.kills_lose_disks())
      track.not_before(span->to + builder.repair_time() + around(settings.interval / 2, random));
  }
  builder.add(kills, Id::kKillAckers, Id::kRestartAckers, static_cast<int>(std::max<size_t>(1, most)));
}

}  // namespace

Nemesis kill_ackers() {
  return {.name = "kill-ackers",
          .what = "kills W-1 of the nodes that have just acknowledged a write, and restarts them",
          .draw = draw_kills_of_ackers,
          .actions = {Id::kKillAckers},
          .kills = true,
          .needs_ackers = true};
}

}  // namespace nemesis::faults

#include <algorithm>

#include "nemesis/schedule_builder.h"

namespace nemesis::faults {
namespace {

using workloads::Random;
using Id = FaultEvent::Action;

// Schedules damage to files. All such faults of a run hit the same nodes, because unnoticed damage must not pile up on
// more and more nodes. After each fault the nodes are restarted twice. The first restart uses the damaged file. The
// second uses the restored file, in case a node refused to start.
void draw_damage(ScheduleBuilder& builder) {
  const Settings& settings = builder.settings;
  Random random = random_of("damaged-files", settings.seed);
  const Nodes candidates = builder.may_lose_disks();
  const size_t count =
      std::min(largest_minority(settings.nodes.size()), std::max<size_t>(1, builder.most_lost_disks()));
  const Nodes victims = aimed(settings, candidates, count, random);
  std::vector<Span> others = builder.no_kills();
  for (Span& other : others) other.from -= builder.repair_time();
  Track track(settings, settings.interval / 2, settings.interval / 2, std::move(others), random);
  while (const std::optional<Span> span = track.next()) {
    builder.add({{*span, victims}}, random.chance(50) ? Id::kFlipBit : Id::kTruncateFile, Id::kRestart);
    builder.add(event_of(span->from + (span->to - span->from) / 8, Id::kRestart, victims));
    track.not_before(span->to + builder.repair_time());
  }
}

}  // namespace

Nemesis damaged_files() {
  return {.name = "damaged-files",
          .what =
              "kills a minority of nodes, flips a bit in a file or truncates it, and restarts them (they may refuse to "
              "start)",
          .draw = draw_damage,
          .actions = {Id::kFlipBit, Id::kTruncateFile},
          .takes_aim = true,
          .in_all = Nemesis::InAll::kNever,
          .loses_disks = true,
          .needs_disk = true};
}

}  // namespace nemesis::faults

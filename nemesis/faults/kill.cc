#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "nemesis/schedule_builder.h"

namespace nemesis::faults {
namespace {

using workloads::Random;
using Id = FaultEvent::Action;

size_t draw_count(const Settings& settings, Random& random) {
  const std::string_view drawn = std::array{"one", "minority", "all"}[random.below(3)];
  const size_t count =
      nodes_to_kill(settings.kill_targets.empty() ? drawn : settings.kill_targets, settings.nodes.size());
  return settings.max_lost_disks > 0 ? std::min(count, static_cast<size_t>(settings.max_lost_disks)) : count;
}

void draw_kills(ScheduleBuilder& builder) {
  const Settings& settings = builder.settings;
  Random random = random_of("kill", settings.seed);
  // Kills start later than other faults, so that they hit work that a partition or a pause has left half done.
  Track track(settings, settings.interval * 5 / 8, settings.interval / 4, builder.no_kills(), random);
  track.outlast_elections();
  const Nodes nodes = builder.kills_lose_disks() ? builder.may_lose_disks() : settings.nodes;
  std::vector<Strike> kills;
  while (const std::optional<Span> span = track.next()) {
    const size_t count = std::min(draw_count(settings, random), nodes.size());
    Nodes victims =
        settings.kill_targets.empty() ? aimed(settings, nodes, count, random) : choose(nodes, count, random);
    if (builder.kills_lose_disks())
      victims.resize(std::min(victims.size(), static_cast<size_t>(settings.max_lost_disks)));
    kills.push_back({*span, victims});
    // Leave a gap between the end of the killed nodes' data recovery and the next kill. Other faults may not overlap a
    // recovery, so they can strike only in this gap.
    if (builder.kills_lose_disks())
      track.not_before(span->to + builder.repair_time() + around(settings.interval / 2, random));
  }
  builder.add(kills, Id::kKill, Id::kRestart);
}

std::string why_no_kill(const Settings& settings) {
  const std::string& targets = settings.kill_targets;
  if (settings.max_lost_disks == 0) return "";
  const size_t lost = nodes_to_kill(targets, settings.nodes.size());
  if (lost <= static_cast<size_t>(settings.max_lost_disks)) return "";
  return fmt::format("killing {} would lose the data of {} nodes at once, but the store tolerates at most {}", targets,
                     lost, settings.max_lost_disks);
}

}  // namespace

Nemesis kill() {
  return {.name = "kill",
          .what = "kills one node, a minority or all at once (SIGKILL), and restarts them",
          .draw = draw_kills,
          .why_not = why_no_kill,
          .actions = {Id::kKill},
          .takes_aim = true,
          .kills = true};
}

}  // namespace nemesis::faults

#include "nemesis/schedule_builder.h"

namespace nemesis::faults {
namespace {

using workloads::Random;
using Id = FaultEvent::Action;

// Schedules periods in which some replies to clients are lost. Each period affects either all nodes, or just under half
// of them.
void draw_lost_replies(ScheduleBuilder& builder) {
  const Settings& settings = builder.settings;
  Random random = random_of("drop-acks", settings.seed);
  Track track(settings, settings.interval / 4, settings.interval / 2, builder.repairs(), random);
  std::vector<Strike> drops;
  while (const std::optional<Span> span = track.next()) {
    const size_t all = settings.nodes.size();
    const size_t count = random.below(2) == 0 ? largest_minority(all) : all;
    drops.push_back({*span, aimed(settings, settings.nodes, count, random)});
  }
  builder.add(drops, Id::kDropAcks, Id::kPassAcks);
}

}  // namespace

Nemesis drop_acks() {
  return {.name = "drop-acks",
          .what = "drops one in twenty replies from some nodes to their clients, which then retry on another node",
          .draw = draw_lost_replies,
          .actions = {Id::kDropAcks},
          .takes_aim = true};
}

}  // namespace nemesis::faults

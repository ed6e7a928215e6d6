#include <iterator>

#include "nemesis/schedule_builder.h"

namespace nemesis::faults {
namespace {

using workloads::Random;
using Id = FaultEvent::Action;

void draw_bad_storage(ScheduleBuilder& builder) {
  const Settings& settings = builder.settings;
  Random random = random_of("bad-storage", settings.seed);
  Track track(settings, settings.interval / 4, settings.interval / 2, builder.and_nobody_left(builder.no_kills()),
              random);
  while (const std::optional<Span> span = track.next()) {
    constexpr Id kKinds[] = {Id::kStallStorage, Id::kLruStorage,   Id::kLazyStorage,
                             Id::kTightStorage, Id::kEvictStorage, Id::kUnplug};
    const Id kind = kKinds[random.below(std::size(kKinds))];
    // These faults may also hit the Redis of a node that is down; the node then meets the fault when it restarts. Only
    // kUnplug needs a running node.
    const Nodes exposed = kind == Id::kUnplug ? without(settings.nodes, builder.absences(), *span) : settings.nodes;
    if (exposed.empty()) continue;
    const Nodes one = choose(exposed, 1, random);
    if (info(kind).in_force.empty()) {
      builder.add(event_of(span->from, kind, one));
    } else {
      builder.add({{*span, one}}, kind, info(kind).undo);
    }
  }
}

}  // namespace

Nemesis bad_storage() {
  return {.name = "bad-storage",
          .what =
              "makes a node's Redis reject commands, evict keys, restart with unsafe settings, or keep the connection "
              "of a crashed node open, so that the node cannot restart (needs --storage redis)",
          .draw = draw_bad_storage,
          .actions = {Id::kStallStorage, Id::kLruStorage, Id::kLazyStorage, Id::kTightStorage, Id::kEvictStorage,
                      Id::kUnplug},
          .kills = true,
          .needs_storage_server = true};
}

}  // namespace nemesis::faults

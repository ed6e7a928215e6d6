#include <algorithm>

#include "nemesis/schedule_builder.h"

namespace nemesis::faults {
namespace {

using workloads::Random;
using Id = FaultEvent::Action;

// The longest outage of a storage server. A node waits for its storage, but not forever.
constexpr Millis kLongestWithoutStorage{2'000};

// Whether the data of this node's storage server may be wiped. A wipe can amount to a lost disk, because the node may
// die before it has written its data back to the server. So in a run with membership changes, only the nodes of
// ScheduleBuilder::may_lose_disks() qualify. In other runs, all nodes do.
bool may_lose_storage(const ScheduleBuilder& builder, const std::string& node) {
  const Nodes few = builder.may_lose_disks();
  return builder.settings.spares.empty() ||
         (builder.most_lost_disks() > 0 && std::count(few.begin(), few.end(), node) > 0);
}

void draw_kills_of_storage(ScheduleBuilder& builder) {
  const Settings& settings = builder.settings;
  Random random = random_of("kill-storage", settings.seed);
  const Millis alone = settings.interval / 2;  // how long a node must stay alive after its storage is back
  Track track(settings, settings.interval * 3 / 8, std::min(settings.interval / 4, kLongestWithoutStorage),
              builder.and_nobody_left(builder.repairs(), alone), random);
  std::vector<Strike> kills, losses;
  while (const std::optional<Span> span = track.next()) {
    const bool loses = random.below(2) == 1;
    const Nodes living = without(settings.nodes, builder.deaths(), {span->from, span->to + alone});
    if (living.empty()) continue;
    const Nodes one = choose(living, 1, random);
    (loses && may_lose_storage(builder, one.front()) ? losses : kills).push_back({*span, one});
  }
  builder.add(kills, Id::kKillStorage, Id::kRestartStorage);
  builder.add(losses, Id::kLoseStorage, Id::kRestartStorage);
}

}  // namespace

Nemesis kill_storage() {
  return {.name = "kill-storage",
          .what = "kills a node's Redis, with or without wiping its data, and restarts it (needs --storage redis)",
          .draw = draw_kills_of_storage,
          .actions = {Id::kKillStorage, Id::kLoseStorage},
          .needs_storage_server = true};
}

}  // namespace nemesis::faults

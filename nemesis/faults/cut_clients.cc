#include "nemesis/schedule_builder.h"

namespace nemesis::faults {
namespace {

using workloads::Random;
using Id = FaultEvent::Action;

void draw_client_cuts(ScheduleBuilder& builder) {
  const Settings& settings = builder.settings;
  Random random = random_of("cut-clients", settings.seed);
  Track track(settings, settings.interval / 4, settings.interval / 2, builder.repairs(), random);
  std::vector<Strike> cuts;
  while (const std::optional<Span> span = track.next()) {
    const size_t count = one_or_minority(settings.nodes.size(), random);
    cuts.push_back({*span, aimed(settings, settings.nodes, count, random)});
  }
  builder.add(cuts, Id::kCutClients, Id::kAdmitClients);
}

}  // namespace

Nemesis cut_clients() {
  return {.name = "cut-clients",
          .what = "disconnects the clients from one node or a minority; those nodes can still reach the other nodes",
          .draw = draw_client_cuts,
          .actions = {Id::kCutClients},
          .takes_aim = true,
          .in_all = Nemesis::InAll::kOnRealHosts};
}

}  // namespace nemesis::faults

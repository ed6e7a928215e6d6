#include "nemesis/connections.h"

#include "nemesis/schedule_builder.h"

namespace nemesis {
namespace {

std::vector<Cut> links_with_peers(const std::string& victim, const Nodes& nodes) {
  std::vector<Cut> links;
  for (const std::string& other : nodes) {
    if (other != victim) links.insert(links.end(), {{victim, other}, {other, victim}});
  }
  return links;
}

void draw_connection_faults(ScheduleBuilder& builder) {
  constexpr int kBreaks = 8;
  const Settings& settings = builder.settings;
  workloads::Random random = random_of(kConnections, settings.seed);
  Track track(settings, settings.interval / 4, settings.interval / 2, builder.repairs(), random);
  while (const std::optional<Span> span = track.next()) {
    const Nodes victims = aimed(settings, settings.nodes, 1, random);
    if (victims.empty()) continue;
    const auto add = [&](FaultEvent line, int step) {
      line.at = span->from + (span->to - span->from) * step / (kBreaks + 1);
      builder.add(std::move(line));
    };
    for (int step = 0; step < kBreaks; ++step)
      add(one_break(victims[random.below(victims.size())], settings.nodes, random), step);
    for (const std::string& victim : victims) add(pieces(victim, settings.nodes), kBreaks);
    builder.add(event_of(span->to, FaultEvent::Action::kPassMessages));
  }
}

}  // namespace

FaultEvent one_break(const std::string& victim, const Nodes& nodes, workloads::Random& random) {
  FaultEvent line = event_of({}, FaultEvent::Action::kBreakConnections);
  line.message_type = kBreakMoments[random.below(kBreakMoments.size())];
  line.once = true;
  if (random.chance(70)) line.cuts = links_with_peers(victim, nodes);
  if (line.cuts.empty()) line.cuts = {{std::string(kClients), victim}};
  return line;
}

FaultEvent pieces(const std::string& victim, const Nodes& nodes) {
  FaultEvent line = event_of({}, FaultEvent::Action::kSplitMessages);
  line.message_type = kAnyType;
  line.cuts = links_with_peers(victim, nodes);
  line.cuts.push_back({std::string(kClients), victim});
  return line;
}

namespace faults {

Nemesis connections() {
  return {.name = kConnections,
          .what = "breaks TCP connections at bad moments, and delivers data in pieces; needs --sim",
          .draw = draw_connection_faults,
          .actions = {FaultEvent::Action::kBreakConnections, FaultEvent::Action::kSplitMessages},
          .takes_aim = true,
          .in_all = Nemesis::InAll::kNever};
}

}  // namespace faults
}  // namespace nemesis

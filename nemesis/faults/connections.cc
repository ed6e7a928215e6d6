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

FaultEvent rule_of(FaultEvent::Action action, std::string_view type, std::vector<Cut> links, bool once) {
  FaultEvent line = event_of({}, action);
  line.message_type = type;
  line.cuts = std::move(links);
  line.once = once;
  return line;
}

// Spreads some lines over each span. `line_for` gets a victim, and whether the line is the last.
void draw_rules(ScheduleBuilder& builder, workloads::Random& random, const auto& line_for) {
  constexpr int kLines = 9;
  const Settings& settings = builder.settings;
  Track track(settings, settings.interval / 4, settings.interval / 2, builder.repairs(), random);
  while (const std::optional<Span> span = track.next()) {
    const Nodes victims = aimed(settings, settings.nodes, 1, random);
    for (int step = 0; step < kLines; ++step) {
      FaultEvent line = line_for(victims[random.below(victims.size())], step == kLines - 1);
      line.at = span->from + (span->to - span->from) * step / kLines;
      builder.add(std::move(line));
    }
    builder.add(event_of(span->to, FaultEvent::Action::kPassMessages));
  }
}

void draw_connection_faults(ScheduleBuilder& builder) {
  const Nodes& nodes = builder.settings.nodes;
  workloads::Random random = random_of(kConnections, builder.settings.seed);
  draw_rules(builder, random, [&](const std::string& victim, bool is_last) {
    return is_last && nodes.size() > 1 ? pieces(victim, nodes) : one_break(victim, nodes, random);
  });
}

void draw_partial_requests(ScheduleBuilder& builder) {
  workloads::Random random = random_of(kPartialRequests, builder.settings.seed);
  draw_rules(builder, random, [&](const std::string& victim, bool) { return one_partial_request(victim, random); });
}

Nemesis of_connections(std::string_view name, std::string_view what, void (*draw)(ScheduleBuilder&)) {
  return {.name = name,
          .what = what,
          .draw = draw,
          .actions = {FaultEvent::Action::kBreakConnections, FaultEvent::Action::kSplitMessages},
          .takes_aim = true,
          .in_all = Nemesis::InAll::kNever};
}

}  // namespace

FaultEvent one_break(const std::string& victim, const Nodes& nodes, workloads::Random& random) {
  std::string_view moment = kBreakMoments[random.below(kBreakMoments.size())];
  std::vector<Cut> links = random.chance(70) ? links_with_peers(victim, nodes) : std::vector<Cut>();
  if (links.empty()) {
    links = {{std::string(kClients), victim}};
    if (moment == kMidMessage) moment = kAfterSend;
  }
  return rule_of(FaultEvent::Action::kBreakConnections, moment, std::move(links), true);
}

FaultEvent pieces(const std::string& victim, const Nodes& nodes) {
  return rule_of(FaultEvent::Action::kSplitMessages, kAnyType, links_with_peers(victim, nodes), false);
}

FaultEvent one_partial_request(const std::string& victim, workloads::Random& random) {
  const std::vector<Cut> link = {{std::string(kClients), victim}};
  return random.chance(50) ? rule_of(FaultEvent::Action::kBreakConnections, kMidMessage, link, true)
                           : rule_of(FaultEvent::Action::kSplitMessages, kAnyType, link, true);
}

namespace faults {

Nemesis connections() {
  return of_connections(kConnections,
                        "breaks TCP connections at bad moments, and splits the data between nodes; needs --sim",
                        draw_connection_faults);
}

Nemesis partial_requests() {
  return of_connections(kPartialRequests, "the requests of clients arrive in pieces, or break off; needs --sim",
                        draw_partial_requests);
}

}  // namespace faults
}  // namespace nemesis

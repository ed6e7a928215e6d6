#include "nemesis/schedule_builder.h"

namespace nemesis::faults {
namespace {

using workloads::Random;
using Id = FaultEvent::Action;

// No links, which stands for all; or those from one node, to one node, or a single one.
std::vector<Cut> some_links(const Nodes& nodes, Random& random) {
  const Nodes order = shuffled(nodes, random);
  const uint64_t which = random.below(5);
  std::vector<Cut> links;
  for (size_t i = 1; which < 2 && i < order.size(); ++i)
    links.push_back(which == 0 ? Cut{order[0], order[i]} : Cut{order[i], order[0]});
  if (which == 2) links.push_back({order[0], order[1]});
  return links;
}

void draw_interceptions(ScheduleBuilder& builder) {
  const Settings& settings = builder.settings;
  Random random = random_of("messages", settings.seed);
  Track track(settings, settings.interval / 4, settings.interval / 2, builder.repairs(), random);
  const std::vector<std::string>& types = settings.message_types;
  while (const std::optional<Span> span = track.next()) {
    for (int rules = between(1, 3, random); rules > 0; --rules) {
      FaultEvent rule = event_of(span->from, random.chance(50) ? Id::kLoseMessages : Id::kHoldMessages);
      rule.cuts = some_links(settings.nodes, random);
      const bool any_type = types.empty() || (!rule.cuts.empty() && random.chance(40));
      rule.message_type = any_type ? kAnyType : types[random.below(types.size())];
      rule.once = random.chance(25);
      builder.add(std::move(rule));
    }
    builder.add(event_of(span->to, Id::kPassMessages));
  }
}

}  // namespace

Nemesis messages() {
  return {.name = "messages",
          .what = "drops or delays selected messages between nodes; harness fuzz selects them by their type",
          .draw = draw_interceptions,
          .why_not = why_no_links,
          .actions = {Id::kLoseMessages, Id::kHoldMessages},
          .in_all = Nemesis::InAll::kNever};
}

}  // namespace nemesis::faults

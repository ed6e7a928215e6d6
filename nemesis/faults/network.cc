#include "nemesis/draft.h"

namespace nemesis::faults {
namespace {

using workloads::Random;
using Id = FaultEvent::Action;

void draw_bad_network(Draft& draft) {
  const Settings& settings = draft.settings;
  Random random = random_of("bad-network", settings.seed);
  Track track(settings, settings.interval / 4, settings.interval / 2, draft.repairs(), random);
  while (const std::optional<Span> span = track.next()) {
    FaultEvent bad = event_of(span->from, Id::kBadNetwork);
    bad.lost_percent = random.chance(70) ? between(1, 30, random) : 0;
    bad.doubled_percent = random.chance(50) ? between(1, 50, random) : 0;
    bad.disordered = random.chance(60) || bad.lost_percent + bad.doubled_percent == 0;
    draft.add(bad);
    draft.add(event_of(span->to, Id::kGoodNetwork));
  }
}

void draw_slow_links(Draft& draft) {
  const Settings& settings = draft.settings;
  Random random = random_of("slow-links", settings.seed);
  Track track(settings, settings.interval / 4, settings.interval / 2, draft.repairs(), random);
  if (settings.nodes.size() < 2) return;
  while (const std::optional<Span> span = track.next()) {
    FaultEvent slow = event_of(span->from, Id::kSlowLinks);
    // Long enough that a coordinator turns to other nodes, too short for a node to be taken for dead.
    slow.delay = Millis(between(1, 8, random) * 40);
    const Nodes order = shuffled(settings.nodes, random);
    const size_t slowed = 1 + random.below(order.size() - 1);
    const bool both_ways = random.chance(50);
    for (size_t i = 0; i < slowed; ++i) {
      for (size_t j = slowed; j < order.size(); ++j) {
        slow.cuts.push_back({order[i], order[j]});
        if (both_ways) slow.cuts.push_back({order[j], order[i]});
      }
    }
    draft.add(std::move(slow));
    draft.add(event_of(span->to, Id::kFastLinks));
  }
}

}  // namespace

Nemesis bad_network() {
  return {.name = "bad-network",
          .what = "messages get lost, doubled and reordered",
          .draw = draw_bad_network,
          .actions = {Id::kBadNetwork}};
}

Nemesis slow_links() {
  return {.name = "slow-links",
          .what = "some directions between nodes take tens to hundreds of milliseconds longer",
          .draw = draw_slow_links,
          .actions = {Id::kSlowLinks}};
}

}  // namespace nemesis::faults

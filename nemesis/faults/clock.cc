#include "nemesis/draft.h"

namespace nemesis::faults {
namespace {

using workloads::Random;
using Id = FaultEvent::Action;

void draw_clocks(Draft& draft) {
  const Settings& settings = draft.settings;
  Random random = random_of("clock", settings.seed);
  Track track(settings, settings.interval / 4, settings.interval / 2, draft.repairs(), random);
  while (const std::optional<Span> span = track.next()) {
    const size_t count = one_or_minority(settings.nodes.size(), random);
    const Nodes nodes = choose(settings.nodes, count, random);
    const bool jumps = random.chance(60);
    FaultEvent wrong = event_of(span->from, jumps ? Id::kSkewClock : Id::kDriftClock, nodes);
    // A jump of up to a minute, or a drift of up to 20 %, which is far more than a real crystal drifts.
    if (jumps) {
      wrong.clock_skew = Millis(between(-60'000, 60'000, random));
    } else {
      wrong.drift_millionths = between(-200'000, 200'000, random);
    }
    draft.add(std::move(wrong));
    draft.add(event_of(span->to, Id::kTrueClock, nodes));
  }
}

}  // namespace

Nemesis clock() {
  return {.name = "clock",
          .what = "wall clocks jump, clocks run fast or slow, each node's by itself",
          .draw = draw_clocks,
          .actions = {Id::kSkewClock, Id::kDriftClock}};
}

}  // namespace nemesis::faults

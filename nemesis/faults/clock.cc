#include "nemesis/schedule_builder.h"

namespace nemesis::faults {
namespace {

using workloads::Random;
using Id = FaultEvent::Action;

void draw_clocks(ScheduleBuilder& builder) {
  const Settings& settings = builder.settings;
  Random random = random_of("clock", settings.seed);
  Track track(settings, settings.interval / 4, settings.interval / 2, builder.repairs(), random);
  while (const std::optional<Span> span = track.next()) {
    const size_t count = one_or_minority(settings.nodes.size(), random);
    const Nodes nodes = aimed(settings, settings.nodes, count, random);
    const bool jumps = random.chance(60);
    FaultEvent wrong = event_of(span->from, jumps ? Id::kSkewClock : Id::kDriftClock, nodes);
    // A jump of up to a minute, or a drift of up to 20 %, which is far more than a real crystal drifts.
    if (jumps) {
      wrong.clock_skew = Millis(between(-60'000, 60'000, random));
    } else {
      wrong.drift_millionths = between(-200'000, 200'000, random);
    }
    builder.add(std::move(wrong));
    builder.add(event_of(span->to, Id::kTrueClock, nodes));
  }
}

void draw_strobes(ScheduleBuilder& builder) {
  const Settings& settings = builder.settings;
  Random random = random_of("strobe-clock", settings.seed);
  Track track(settings, settings.interval * 3 / 4, settings.interval / 4, builder.repairs(), random);
  while (const std::optional<Span> span = track.next()) {
    const size_t count = one_or_minority(settings.nodes.size(), random);
    const Nodes nodes = aimed(settings, settings.nodes, count, random);
    FaultEvent strobe = event_of(span->from, Id::kStrobeClock, nodes);
    strobe.clock_skew = Millis(4 << between(0, 14, random));    // 4 ms to a minute
    strobe.strobe_period = Millis(1 << between(0, 8, random));  // 1 to 256 ms
    builder.add(std::move(strobe));
    builder.add(event_of(span->to, Id::kTrueClock, nodes));
  }
}

}  // namespace

Nemesis clock() {
  return {.name = "clock",
          .what = "makes each node's clock jump, or run fast or slow",
          .draw = draw_clocks,
          .actions = {Id::kSkewClock, Id::kDriftClock},
          .takes_aim = true};
}

Nemesis strobe_clock() {
  return {.name = "strobe-clock",
          .what = "makes wall clocks jump forward and back, up to 1,000 times a second",
          .draw = draw_strobes,
          .actions = {Id::kStrobeClock},
          .takes_aim = true,
          .in_all = Nemesis::InAll::kOnRealHosts};
}

}  // namespace nemesis::faults

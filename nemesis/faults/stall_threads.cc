#include <algorithm>
#include <bit>

#include "nemesis/schedule_builder.h"
#include "nemesis/stalls.h"

namespace nemesis {
namespace {

void draw_stalls(ScheduleBuilder& builder) {
  const Settings& settings = builder.settings;
  workloads::Random random = random_of(kStallThreads, settings.seed);
  Track track(settings, settings.interval / 4, settings.interval / 2, builder.repairs(), random);
  const Millis election = std::max(Millis(500), settings.elects_within);
  for (bool is_brief = true; const std::optional<Span> span = track.next(); is_brief = !is_brief) {
    const Nodes nodes = aimed(settings, settings.nodes, settings.nodes.size(), random);
    FaultEvent stalls = stalls_of(nodes, is_brief ? kBriefStall : election, random);
    stalls.at = span->from;
    builder.add(std::move(stalls));
    builder.add(event_of(span->to, FaultEvent::Action::kResumeThreads, nodes));
  }
}

}  // namespace

FaultEvent stalls_of(Nodes nodes, Millis longest, workloads::Random& random) {
  constexpr Millis kTimePerPart{5};
  FaultEvent line = event_of({}, FaultEvent::Action::kStallThreads, std::move(nodes));
  line.delay = std::min(longest, kMaxStall);
  line.moments.of = static_cast<int>(std::bit_ceil(static_cast<unsigned>(line.delay / kTimePerPart)));
  line.moments.part = between(0, line.moments.of - 1, random);
  return line;
}

namespace faults {

Nemesis stall_threads() {
  return {.name = kStallThreads,
          .what = "holds single threads of a node at random moments, while the others run on; needs --sim",
          .draw = draw_stalls,
          .actions = {FaultEvent::Action::kStallThreads},
          .takes_aim = true,
          .in_all = Nemesis::InAll::kNever};
}

}  // namespace faults
}  // namespace nemesis

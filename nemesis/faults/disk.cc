#include <algorithm>
#include <iterator>

#include "nemesis/draft.h"

namespace nemesis::faults {
namespace {

using workloads::Random;
using Id = FaultEvent::Action;

// A failing or torn disk ends a node and brings it back: not while others come back without theirs.
void draw_disks(Draft& draft) {
  const Settings& settings = draft.settings;
  Random random = random_of("disk", settings.seed);
  Track track(settings, settings.interval / 4, settings.interval / 2, draft.and_nobody_left(draft.no_kills()), random);
  while (const std::optional<Span> span = track.next()) {
    constexpr Id kKinds[] = {Id::kSlowDisk, Id::kHangDisk, Id::kFailDisk, Id::kTearDisk};
    const Id kind = kKinds[random.below(std::size(kKinds))];
    const Nodes living = without(settings.nodes, draft.absences(), *span);
    if (living.empty()) continue;
    const size_t count = std::min(one_or_minority(settings.nodes.size(), random), living.size());
    const Nodes nodes = choose(living, count, random);
    draft.add(event_of(span->from, kind, nodes));
    // A torn batch shows at a crash alone.
    if (kind == Id::kTearDisk) draft.add(event_of((span->from + span->to) / 2, Id::kKill, nodes));
    draft.add(event_of(span->to, Id::kGoodDisk, nodes));
    const bool ended = kind == Id::kFailDisk || kind == Id::kTearDisk;
    if (ended) draft.add(event_of(span->to, Id::kRestart, nodes));
  }
}

}  // namespace

Nemesis disk() {
  return {.name = "disk",
          .what = "disks get slow, hang, fail (the node ends with code 75), tear a batch at a crash",
          .draw = draw_disks,
          .actions = {Id::kSlowDisk, Id::kHangDisk, Id::kFailDisk, Id::kTearDisk, Id::kKill},
          .needs_disk = true};
}

}  // namespace nemesis::faults

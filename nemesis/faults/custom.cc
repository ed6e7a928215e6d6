#include <utility>

#include "nemesis/schedule_builder.h"

namespace nemesis::faults {
namespace {

using workloads::Random;
using Id = FaultEvent::Action;

void add_custom(ScheduleBuilder& builder, const CustomFault& fault, const Strike& strike) {
  const auto add = [&](Millis at, Id action) {
    FaultEvent event = event_of(at, action, strike.nodes);
    if (info(action).operands == Action::Operands::kCustom) event.custom = fault.name;
    builder.add(std::move(event));
  };
  if (fault.stops_node) add(strike.span.from, Id::kKill);
  add(strike.span.from, Id::kBeginCustom);
  add(strike.span.to, Id::kEndCustom);
  if (fault.stops_node) add(strike.span.to, Id::kRestart);
}

// Schedules the target file's custom faults, taking them in turn. Other faults are kept away from these times, because
// the admin commands of a custom fault tend to fail during another fault. Routine maintenance has to bear that.
void draw_custom(ScheduleBuilder& builder) {
  const Settings& settings = builder.settings;
  Random random = random_of("custom", settings.seed);
  Track track(settings, settings.interval / 2, settings.interval / 4, builder.no_kills(), random);
  size_t turn = random.below(settings.custom_faults.size());
  while (const std::optional<Span> span = track.next()) {
    const CustomFault& fault = settings.custom_faults[turn++ % settings.custom_faults.size()];
    add_custom(builder, fault, {*span, aimed(settings, settings.nodes, 1, random)});
    if (!fault.is_routine) builder.reserve({span->from, span->to + settings.interval / 4});
  }
}

std::string why_no_custom(const Settings& settings) {
  return settings.custom_faults.empty() ? "nemesis custom needs a target file with a [fault.NAME] section" : "";
}

}  // namespace

Nemesis custom() {
  return {.name = "custom",
          .what =
              "injects the faults that the target file defines as commands, one after another; --custom selects some "
              "of them",
          .draw = draw_custom,
          .why_not = why_no_custom,
          .actions = {Id::kBeginCustom, Id::kKill},
          .takes_aim = true,
          .in_all = Nemesis::InAll::kNever,
          .strikes_alone = true};
}

}  // namespace nemesis::faults

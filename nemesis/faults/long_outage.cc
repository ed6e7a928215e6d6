#include "nemesis/long_outage.h"

#include <algorithm>

#include "nemesis/schedule_builder.h"

namespace nemesis {
namespace {

Millis outage_step(const Settings& settings) { return std::min(settings.interval, settings.time_limit / 8); }

// Timers that count their ticks see nothing of a pause, so the nodes also run for some steps without clients.
void draw_long_outage(ScheduleBuilder& builder) {
  const Settings& settings = builder.settings;
  const Millis step = outage_step(settings), end = settings.time_limit;
  builder.add({{{3 * step, end - 4 * step}, settings.nodes}}, FaultEvent::Action::kPause, FaultEvent::Action::kResume);
  if (settings.nodes.size() == 1) return;
  workloads::Random random = random_of(kLongOutage, settings.seed);
  FaultEvent cut = partition_in_shape("isolate-one", shuffled(settings.nodes, random), random);
  cut.at = step;
  builder.add(std::move(cut));
  builder.add(event_of(end - step, FaultEvent::Action::kHeal));
}

std::string why_no_long_outage(const Settings& settings) {
  return settings.nemeses.size() == 1
             ? ""
             : "the nemesis long-outage takes the whole run, so it cannot be combined with others";
}

}  // namespace

std::optional<Span> idle_time(const Settings& settings) {
  if (std::ranges::count(settings.nemeses, kLongOutage) == 0) return std::nullopt;
  return Span{2 * outage_step(settings), settings.time_limit - 2 * outage_step(settings)};
}

namespace faults {

Nemesis long_outage() {
  return {.name = kLongOutage,
          .what =
              "cuts one node off for nearly the whole --time-limit, and pauses all nodes for most of that time; with "
              "--sim, days take no time",
          .draw = draw_long_outage,
          .why_not = why_no_long_outage,
          .actions = {FaultEvent::Action::kPartition, FaultEvent::Action::kPause},
          .in_all = Nemesis::InAll::kNever};
}

}  // namespace faults
}  // namespace nemesis

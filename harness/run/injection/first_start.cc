#include "harness/run/injection/first_start.h"

#include <algorithm>

#include "harness/base/printable.h"
#include "harness/hosts/file_effects.h"

namespace harness {

FirstStartCrash::FirstStartCrash(Faults& faults, Loop& loop, Hosts& hosts, nemesis::FaultEvent line, bool is_required,
                                 bool& has_crashed)
    : faults_(faults),
      hosts_(hosts),
      line_(std::move(line)),
      crash_(nemesis::info(line_.action).crash_at_start.value()),
      is_required_(is_required),
      has_crashed_(has_crashed),
      timer_(loop, std::bind_front(&FirstStartCrash::kill_and_restart, this), Faults::kRank) {
  hosts_.watch_calls(std::bind_front(&FirstStartCrash::see, this));
}

bool FirstStartCrash::see(const std::string& node, const nemesis::CrashPoint& point) {
  if (node != line_.nodes.front() || has_crashed_) return false;
  // Scripts and tools have installed the store by now, and they need not sync what they write.
  if (nemesis::loses_unsynced(crash_)) hosts_.track_unsynced(node);
  if (!line_.point->matches(point) || ++calls_ != line_.point->nth) return false;
  facts_.set("point", on_one_line(nemesis::describe(point, node)) + " during its first start");
  facts_.set("site", nemesis::CrashSite{*line_.point, "", nemesis::CrashSite::Stage::kFirstStart}.name());
  timer_.arm({});
  return true;
}

void FirstStartCrash::kill_and_restart() {
  using enum nemesis::FaultEvent::Action;
  has_crashed_ = true;
  const bool tears = nemesis::cuts_power(crash_) && std::ranges::any_of(faults_.scheduled(), [this](const auto& each) {
                       return each.action == kTearDisk && each.at == line_.at &&
                              std::ranges::count(each.nodes, line_.nodes.front()) > 0;
                     });
  if (tears) (void)hosts_.apply_to(kTearDisk, line_.nodes);
  add_measurements(facts_, hosts_.apply_to(crash_, line_.nodes).value_or(nemesis::Measurements()));
  add_file_effects(facts_, hosts_.take_file_effects());
  if (tears) (void)hosts_.apply_to(kGoodDisk, line_.nodes);
  (void)hosts_.apply_to(kRestart, line_.nodes);  // an error also ends the simulation
}

bool FirstStartCrash::take(const nemesis::FaultEvent& fault) {
  using enum nemesis::FaultEvent::Action;
  if (!nemesis::is_at_start(fault.action)) return false;
  if (fault != line_ || !has_crashed_) {
    faults_.report_failure(
        fault, fault == line_ ? "that call was not made during the first start" : "a run can have only one such line",
        is_required_);
    return true;
  }
  faults_.announce(fault);
  for (const auto& [action, facts] : {std::pair(crash_, facts_), {kRestart, {}}}) {
    faults_.record_begin(nemesis::event_of({}, action, fault.nodes), facts);
    faults_.record_end(nemesis::event_of({}, action, fault.nodes), facts, "");
  }
  return true;
}

}  // namespace harness

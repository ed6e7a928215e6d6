#include "nemesis/nemesis.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "nemesis/partitions.h"
#include "nemesis/schedule_builder.h"

namespace nemesis {
namespace {

constexpr Millis kLeastInterval{100};

// Returns an error if `name` is not in `infos`, and otherwise an empty text.
template <typename Infos>
std::string unknown_name(const char* what, const std::string& name, const Infos& infos) {
  std::vector<std::string_view> names;
  for (const auto& info : infos) {
    if (info.name == name) return "";
    names.push_back(info.name);
  }
  return fmt::format("unknown {} \"{}\": choose from {}", what, name, fmt::join(names, ", "));
}

// Sorts the nemeses into the order in which they add their faults: first those that lose disks, then those that kill,
// then the rest. Later nemeses avoid the faults of earlier ones.
std::vector<const Nemesis*> in_order_of_drawing(const std::vector<std::string>& names) {
  std::vector<const Nemesis*> order;
  for (const Nemesis& nemesis : all_nemeses()) {
    if (std::find(names.begin(), names.end(), nemesis.name) != names.end()) order.push_back(&nemesis);
  }
  const auto rank = [](const Nemesis* nemesis) {
    return nemesis->loses_disks ? 0 : nemesis->strikes_alone ? 1 : nemesis->kills ? 2 : 3;
  };
  std::stable_sort(order.begin(), order.end(),
                   [&rank](const Nemesis* a, const Nemesis* b) { return rank(a) < rank(b); });
  return order;
}

bool keeps_others_away(const Nemesis& nemesis) {
  const bool pauses = std::count(nemesis.actions.begin(), nemesis.actions.end(), FaultEvent::Action::kPause) > 0;
  return pauses || nemesis.kills || nemesis.loses_disks || nemesis.strikes_alone;
}

// Draws a schedule in which the nemeses that keep others away wait at least `rest` after each of their faults.
std::expected<Schedule, std::string> draw_with_rest(Settings settings, Millis rest) {
  ScheduleBuilder builder(settings);
  for (const Nemesis* nemesis : in_order_of_drawing(settings.nemeses)) {
    if (nemesis->draw == nullptr) continue;
    const size_t before = builder.faults().size();
    settings.least_rest = keeps_others_away(*nemesis) ? rest : Millis(0);
    nemesis->draw(builder);
    if (builder.faults().size() > before) continue;
    return std::unexpected(fmt::format(
        "a time limit of {} ms is too short for the nemesis {}, which acts about every {} ms (--nemesis-interval){}",
        settings.time_limit.count(), nemesis->name, settings.interval.count(),
        before == 0 ? "" : ": its faults must not overlap those of other nemeses, or the repairs after them"));
  }
  const Millis end = settings.time_limit - Millis(1);
  if (settings.ends_with_restart)
    builder.add({{{end, end}, settings.nodes}}, FaultEvent::Action::kKill, FaultEvent::Action::kRestart);
  Schedule schedule;
  schedule.faults = builder.faults();
  std::stable_sort(schedule.faults.begin(), schedule.faults.end(),
                   [](const FaultEvent& a, const FaultEvent& b) { return a.at < b.at; });
  return schedule;
}

}  // namespace

FaultEvent::Action main_action_of(std::string_view nemesis) { return find_nemesis(nemesis)->actions.front(); }

const Nemesis* find_nemesis(std::string_view name) {
  const std::vector<Nemesis>& all = all_nemeses();
  const auto found = std::find_if(all.begin(), all.end(), [name](const Nemesis& n) { return n.name == name; });
  return found == all.end() ? nullptr : &*found;
}

std::string why_impossible(const Nemesis& nemesis, const std::function<std::string(FaultEvent::Action)>& why_not) {
  for (const FaultEvent::Action action : nemesis.actions) {
    if (std::string why = why_not(action); !why.empty()) return why;
  }
  return "";
}

bool any_of(const std::vector<std::string>& names, bool Nemesis::*kind) {
  return std::any_of(names.begin(), names.end(), [kind](const std::string& name) {
    const Nemesis* nemesis = find_nemesis(name);
    return nemesis != nullptr && nemesis->*kind;
  });
}

const std::vector<std::string>& all_aims() {
  static const std::vector<std::string> aims = {"one", "minority", "majority", "all", std::string(kLeader)};
  return aims;
}

const std::vector<PartitionShape>& partition_shapes() {
  static const std::vector<PartitionShape> shapes = {
      {"isolate-one", "one node cut off from all others"},
      {"halves", "a minority and a majority that cannot reach each other"},
      {"majorities-ring", "every node reaches a majority, but no two nodes reach the same one (needs 4 nodes)"},
      {"bridge", "two halves that cannot reach each other, and one node that reaches both (needs 3 nodes)"},
      {"one-way", "messages from some nodes to the others are dropped, but the opposite direction works"},
  };
  return shapes;
}

std::string what_does_not_fit(const Settings& settings) {
  for (const std::string& name : settings.nemeses) {
    if (std::string unknown = unknown_name("nemesis", name, all_nemeses()); !unknown.empty()) return unknown;
  }
  const bool none = std::find(settings.nemeses.begin(), settings.nemeses.end(), "none") != settings.nemeses.end();
  if (none && settings.nemeses.size() > 1) {
    return fmt::format("the nemesis none cannot be combined with others: got {}", fmt::join(settings.nemeses, ","));
  }
  for (const std::string& shape : shapes_in(settings.partition_shape)) {
    if (std::string unknown = unknown_name("partition shape", shape, partition_shapes()); !unknown.empty())
      return unknown;
  }
  const std::string& targets = settings.kill_targets;
  if (!targets.empty() && targets != "one" && targets != "minority" && targets != "all") {
    return fmt::format("unknown kill targets \"{}\": choose from one, minority, all", targets);
  }
  if (!settings.aim.empty() && std::find(all_aims().begin(), all_aims().end(), settings.aim) == all_aims().end()) {
    return fmt::format("unknown aim \"{}\": choose from {}", settings.aim, fmt::join(all_aims(), ", "));
  }
  for (const Nemesis& nemesis : all_nemeses()) {
    const bool wanted =
        std::find(settings.nemeses.begin(), settings.nemeses.end(), nemesis.name) != settings.nemeses.end();
    if (!wanted || nemesis.why_not == nullptr) continue;
    if (std::string why = nemesis.why_not(settings); !why.empty()) return why;
  }
  if (settings.interval < kLeastInterval) {
    return fmt::format("the interval between faults is {} ms, but must be at least {} ms", settings.interval.count(),
                       kLeastInterval.count());
  }
  if (settings.nodes.empty()) return "there are no nodes to inject faults into";
  return "";
}

std::expected<Schedule, std::string> draw_schedule(const Settings& settings) {
  if (std::string wrong = what_does_not_fit(settings); !wrong.empty()) return std::unexpected(wrong);
  for (Millis rest{0};; rest += std::max(settings.interval, rest / 2)) {
    auto schedule = draw_with_rest(settings, rest);
    if (schedule || rest >= settings.time_limit) return schedule;
  }
}

bool fits_at_full_pace(const Settings& settings) {
  return what_does_not_fit(settings).empty() && draw_with_rest(settings, Millis(0));
}

}  // namespace nemesis

// Refuses flags that do nothing for the store under test.
#include <fmt/format.h>

#include <algorithm>

#include "harness/base/shell.h"
#include "harness/settings/subjects.h"
#include "harness/settings/worlds.h"

namespace harness {
namespace {

// Completes "the target is NAME, which …" if the flag does nothing for such a store. Otherwise returns "".
std::string_view why_idle(std::string_view flag, const RunSettings& s, const System& system) {
  const auto& in_world = world_of(s, system).idle_flags;
  if (const auto idle = in_world.find(flag); idle != in_world.end()) return idle->second;
  const bool passed = std::ranges::count(system.traits().passed_flags, flag) > 0;
  return s.cluster.rules->why_idle(flag, passed, s.cluster, conditions_of(s));
}

// Headers of schedules list Dynamo's settings for every store.
bool is_in_header(const std::string& flag, const std::string& value, const RunSettings& s) {
  const std::vector<std::string> words = words_of(s.schedule ? s.schedule->header : "");
  return std::find(words.begin(), words.end(), value.empty() ? flag : flag + "=" + value) != words.end();
}

}  // namespace

Checked check_flags_of_other_stores(const RunSettings& settings, const System& system) {
  for (const RunFlag& flag : run_flags()) {
    if (flag.only_for.empty() || flag.only_for == system.name()) continue;
    if (const auto value = flag.write(settings))
      return std::unexpected(
          fmt::format("--{} {} has no effect: the target is {}", flag.name, *value, settings.target));
  }
  return {};
}

Checked check_typed_flags(const TypedFlags& typed, const RunSettings& s, const System& system) {
  const checkers::Guarantees held = declared_guarantees(s).value_or(checkers::Guarantees{});
  for (const auto& [flag, value] : typed) {
    if (is_in_header(flag, value, s)) continue;
    if (flag == "key-life" && s.shape.key_life == 1 && held.order != Order::kEventual)
      return std::unexpected(std::string("with --key-life 1, no key is both written and read: use 2 or more"));
    if (flag == "fault-length" && s.nemeses == std::vector<std::string>{"none"})
      return std::unexpected(std::string("--fault-length has no effect without a --nemesis"));
    if (flag == "rate" && s.no_load) return std::unexpected(std::string("--rate has no effect with --no-load"));
    if (flag == "conflicts") {
      if (rules_of(data_of(s)).overwrites && held.last_write_wins) continue;
      return std::unexpected(std::string(
          "--conflicts has no effect: it applies only to the registers of an external store that allows stale reads"));
    }
    if (const std::string_view why = why_idle(flag, s, system); !why.empty())
      return std::unexpected(fmt::format("--{} has no effect: the target is {}, which {}", flag, s.target, why));
  }
  return {};
}

}  // namespace harness

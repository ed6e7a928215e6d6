#include "harness/session/protection.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "harness/base/printable.h"
#include "harness/servers/sandbox.h"

namespace harness {
namespace {

// Returns a clause such as "remove /a, /b and 3 more", or "".
std::string protected_clause(const std::vector<ProtectedPath>& paths, bool removed) {
  constexpr size_t kMaxShown = 10;
  std::vector<std::string> names;
  for (const ProtectedPath& each : paths) {
    if (each.removed == removed) names.push_back(on_one_line(each.path));
  }
  if (names.empty()) return "";
  const std::string more = names.size() > kMaxShown ? fmt::format(" and {} more", names.size() - kMaxShown) : "";
  names.resize(std::min(names.size(), kMaxShown));
  return fmt::format("{} {}{}", removed ? "remove" : "change", fmt::join(names, ", "), more);
}

}  // namespace

std::optional<GuardPlan> guard_plan(const System& system, const std::filesystem::path& results) {
  // Returns early because making a plan reads the file system, and a search makes thousands of runs.
  if (std::ranges::count(system.traits().may_change, "/") > 0) return std::nullopt;
  GuardPlan plan = GuardPlan::of(system.traits().may_change, results, {system.traits().folder});
  if (std::ranges::count(plan.may_change, "/") > 0) return std::nullopt;
  return plan;
}

std::string unprotected_warning(const FileGuard& guard) {
  if (guard.why_unavailable().empty()) return "";
  return "files outside {data} are not protected from the nodes: " + guard.why_unavailable();
}

std::string unprotected_warning(const System& system) {
  const std::optional<GuardPlan> plan = guard_plan(system, {});
  if (!plan) return "";
  const auto sandbox = servers::Sandbox::create({}, plan);
  return sandbox ? unprotected_warning(sandbox->guard()) : unprotected_warning(FileGuard::unavailable(sandbox.error()));
}

std::string protection_note(const std::vector<ProtectedPath>& paths) {
  if (paths.empty()) return "";
  const std::string removed = protected_clause(paths, true), changed = protected_clause(paths, false);
  return fmt::format(
      "The store tried to {}{}{}, outside {{data}}. The harness intercepted that, so the machine's files are "
      "unchanged. If it is intended, list the paths under may_change in the target file.",
      removed, removed.empty() || changed.empty() ? "" : ", and to ", changed);
}

void add_protected(checkers::Value& run, const std::vector<ProtectedPath>& paths) {
  checkers::List list;
  for (const auto& [path, removed] : paths)
    list.emplace_back(checkers::Map{{"path", defused(path)}, {"attempt", removed ? "remove" : "change"}});
  if (!list.empty()) run.set("protected", std::move(list));
}

}  // namespace harness

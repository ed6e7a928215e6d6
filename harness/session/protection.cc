#include "harness/session/protection.h"

#include <fmt/format.h>

#include <algorithm>

#include "harness/base/moves.h"
#include "harness/base/printable.h"
#include "harness/session/results/store.h"

namespace harness {
namespace {

// Returns a clause such as "remove /a, /b and 3 more", or "".
std::string protected_clause(const std::vector<ProtectedPath>& paths, bool removed) {
  std::vector<std::string> names;
  for (const ProtectedPath& each : paths) {
    if (each.removed == removed) names.push_back(each.path);
  }
  return names.empty() ? "" : fmt::format("{} {}", removed ? "remove" : "change", first_paths(names));
}

}  // namespace

std::optional<GuardScope> guard_scope(const RunSettings& settings, const System& system,
                                      const std::filesystem::path& results) {
  // Real built-in nodes are not the project's own if they load a user's library, or begin as another program.
  const bool has_users_code = !settings.cluster.dynamo.plugin_file.empty() || !settings.upgrade_from.empty();
  const Traits& traits = system.traits();
  const bool is_built_in = traits.folder.empty() && !traits.may_change.empty();
  auto scope = GuardScope::of(is_built_in && has_users_code && !settings.sim ? GuardScope::Paths() : traits.may_change,
                              results, {traits.folder});
  if (scope && traits.images) scope->images = traits.images->roots();
  return scope;
}

std::string read_only_note(const Testbed& testbed) {
  if (testbed.why_read_only().empty()) return "";
  return fmt::format(
      "The programs could write only in {{data}} and $TMPDIR, because {}. If they failed for that reason, list the "
      "paths "
      "that they need in {}.",
      testbed.why_read_only(), kMayChangeVariable);
}

std::string protection_note(const std::vector<ProtectedPath>& paths, const std::filesystem::path& saved) {
  if (paths.empty()) return "";
  const std::string removed = protected_clause(paths, true), changed = protected_clause(paths, false);
  return fmt::format(
      "The store tried to {}{}{}, outside {{data}}.{} The harness intercepted that, so the machine's files are "
      "unchanged. {} If the changes are intended, list the paths in {}, or under may_change in a target file.",
      removed, removed.empty() || changed.empty() ? "" : ", and to ", changed,
      changed.empty() ? "" : " Opening a file for writing counts as a change.",
      saved.empty() ? "A stored run or finding has what the store wrote in its folder outside-data."
                    : "What the store wrote is saved in " + on_one_line(shown(saved)) + ".",
      kMayChangeVariable);
}

std::string protection_note(const Testbed& testbed) {
  const std::vector<ProtectedPath> paths = testbed.protected_paths();
  return paths.empty() ? "" : protection_note(paths, testbed.guard().saved_in());
}

void add_protected(checkers::Value& run, const std::vector<ProtectedPath>& paths, const std::filesystem::path& saved) {
  if (paths.empty()) return;
  checkers::List list;
  for (const auto& [path, removed] : paths)
    list.emplace_back(checkers::Map{{"path", defused(path)}, {"attempt", removed ? "remove" : "change"}});
  run.set("protected", std::move(list));
  run.set("saved_files", saved.string());
}

std::vector<std::string> files_beyond_disk(const System& system, const Testbed& testbed) {
  if (!system.traits().images) return {};
  std::set<std::string> paths;
  for (const auto& [process, log] : testbed.logs()) {
    for (const auto& [path, copy] : files_in_layer(*system.traits().images, testbed.image_places(), process))
      paths.insert(path);
  }
  return {paths.begin(), paths.end()};
}

std::string note_on_files_beyond_disk(const std::vector<std::string>& files) {
  if (files.empty()) return "";
  return fmt::format(
      "The nodes wrote {} outside their data folder, where power cuts and other disk faults do not reach. If the store "
      "keeps data there, add that folder to data under [node] or its role in the target file.",
      first_paths(files));
}

FailedMoves::FailedMoves(std::vector<Host> hosts, std::filesystem::path records)
    : hosts_(std::move(hosts)), records_(std::move(records)) {
  std::error_code ignored;
  for (const Host& host : hosts_) remove(records_ / (host.name + kRefusedMoves), ignored);
}

std::vector<FailedMoves::Move> FailedMoves::refused() const {
  std::vector<Move> moves;
  for (const Host& host : hosts_) {
    std::ifstream record(records_ / (host.name + kRefusedMoves));
    for (std::string from, to; std::getline(record, from, '\t') && std::getline(record, to);)
      moves.push_back({host.name, from, to});
  }
  return moves;
}

void FailedMoves::nodes_have_started(const FileGuard& guard) {
  for (const Move& move : refused()) {
    if (guard.nodes_see(move.to)) names_put_in_place_.insert(move.to.filename());
  }
}

void FailedMoves::node_has_crashed(const std::string& process) {
  std::error_code ignored;
  for (const Host& host : hosts_) {
    if ((process == host.name || process == storage_of(host.name)) &&
        exists(records_ / (host.name + kInterruptedMove), ignored))
      interrupted_ = process;
  }
}

std::string FailedMoves::note() const {
  for (const auto& [node, from, to] : refused()) {
    if (names_put_in_place_.contains(to.filename())) continue;
    return fmt::format(
        "Node {} could not rename or link {} to {}, only because of the harness's mounts (EXDEV). Keep both paths "
        "inside {{data}}, for example with TMPDIR = \"{{data}}\" under [environment] in the target file.",
        node, from.native(), to.native());
  }
  if (interrupted_.empty()) return "";
  return fmt::format(
      "Node {} crashed after a signal had interrupted its rename or link (EINTR), which is possible only because the "
      "harness watches these calls. Install the signal's handler with SA_RESTART.",
      interrupted_);
}

}  // namespace harness

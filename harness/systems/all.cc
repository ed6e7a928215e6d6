#include "harness/systems/all.h"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <unistd.h>
#include "harness/base/nearest.h"

#include <functional>
#include <map>

#include "harness/base/program.h"
#include "harness/base/system_calls.h"
#include "harness/dynamo/system/dynamo.h"
#include "harness/dynamo/system/settings.h"
#include "harness/systems/program/maelstrom.h"
#include "harness/systems/program/program_target.h"
#include "harness/systems/redis/redis.h"

namespace harness {
namespace {

namespace fs = std::filesystem;

// Empty if there is none. The path is absolute, because nodes start in another working directory than the harness's.
fs::path find_redis_server() {
  const fs::path found = find_program("redis-server");
  return found.empty() ? found : fs::absolute(found);
}

// Returns the bundled target files (NAME/NAME.toml), keyed by name. Looks for installed files first, and falls back on
// the harness's source tree.
std::map<std::string, fs::path, std::less<>> shipped_targets() {
  constexpr const char* kNames[] = {
#include "harness/systems/shipped_targets.inc"
  };
  std::map<std::string, fs::path, std::less<>> found;
  for (const char* folder : {"../share/dynamocs/targets", "../../../docs/examples"}) {
    for (const std::string name : kNames) {
      const fs::path file = (this_program().parent_path() / folder / name / (name + ".toml")).lexically_normal();
      std::error_code ignored;
      if (fs::exists(file, ignored)) found.emplace(name, file);
    }
  }
  return found;
}

}  // namespace

const std::vector<SystemInfo>& all_systems() {
  static const std::vector<SystemInfo> kAll = {
      {"dynamo", "the built-in Dynamo (dynamo-node): carts, counters, registers and sets"},
      {"maelstrom",
       "a program that speaks Maelstrom's protocol, with --bin: echo, unique-ids, broadcast, g-set, g-counter, "
       "pn-counter, kafka, lin-kv, txn-list-append, txn-rw-register"},
      {"redis", "one redis-server, which must be linearizable: register, counter and set"},
  };
  return kAll;
}

std::vector<std::string> bundled_targets() {
  std::vector<std::string> names;
  for (const auto& [name, file] : shipped_targets()) names.push_back(name);
  return names;
}

std::expected<std::unique_ptr<System>, std::string> make_system(std::string_view name, const fs::path& node_binary) {
  if (name == "dynamo") {
    if (::access(node_binary.c_str(), X_OK) != 0) return errno_error("dynamo-node not found: " + node_binary.string());
    return make_dynamo(node_binary, find_redis_server());
  }
  if (name == "maelstrom") return make_maelstrom();
  if (name == "redis") {
    if (const fs::path server = find_redis_server(); !server.empty()) return make_redis(server);
    return std::unexpected(std::string("redis-server not found on PATH; Debian's package is redis-server"));
  }
  if (const auto shipped = shipped_targets(); shipped.contains(name))
    return make_program_target(shipped.find(name)->second);
  if (!target_file_of(name).empty()) return make_program_target(name);
  std::vector<std::string> known;
  for (const SystemInfo& system : all_systems()) known.emplace_back(system.name);
  for (const auto& [shipped, path] : shipped_targets()) known.push_back(shipped);
  return std::unexpected(fmt::format("unknown target \"{}\": choose from {}, or name a file NAME.toml{}", name,
                                     fmt::join(known, ", "), did_you_mean(name, known)));
}

fs::path target_file_of(std::string_view name) {
  if (const auto shipped = shipped_targets(); shipped.contains(name)) return shipped.find(name)->second;
  const fs::path file(name);
  return file.extension() == ".toml" || file.has_parent_path() ? fs::absolute(file) : fs::path();
}

std::vector<FlagRow<ClusterSettings>> store_flags() { return dynamo_flags(); }

}  // namespace harness

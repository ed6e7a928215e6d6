// The worlds in which the nodes of a run can live, and what each of them lacks. The store and the flag --sim choose
// one.
#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "harness/base/checks.h"
#include "harness/hosts/kind.h"
#include "harness/settings/settings.h"

namespace harness {

// What a run may ask for, and some world cannot give.
enum class Feature {
  kDashboard,
  kLiveCheckers,
  kKeepRunning,
  kUpgrade,
  kSshHosts,
  kTrace,
  kSendAhead,
  kWrongClocks,
  kTriggers,     // faults that wait for a message of some type
  kCrashPoints,  // faults that wait for a system call
  kDiskRules,
  kTour,
  kFormedCluster,
  kMaelstromFlags,
  kTargetCheck,  // `target check` and `matrix`, which have only the name of the store to start it
};

// What runs the nodes of a world (harness/session/testbeds/testbed.h).
enum class TestbedKind { kReal, kBuiltIn, kServers, kMaelstrom };

struct WorldKind {
  TestbedKind testbed;
  const HostsKind& hosts;
  // Fails if the world cannot put this storage, whose server is `program`, under each node.
  Checked (*check_storage_server)(Storage storage, const std::string& program);
  // The error message for each missing feature. "{}" stands for the name of the store.
  std::map<Feature, std::string_view> lacks;
  // The flags that do nothing in this world. Each text completes "the target is NAME, which …".
  std::map<std::string_view, std::string_view> idle_flags = {};
  std::chrono::nanoseconds time_step{1};             // operations are due at multiples of this
  std::optional<int64_t> run_length = std::nullopt;  // overrides workloads::Load::run_length
};
const WorldKind& world_of(const System& system, bool simulated);
inline const WorldKind& world_of(const RunSettings& settings, const System& system) {
  return world_of(system, settings.sim);
}

// Fails if the run's world lacks the feature.
Checked check_feature(Feature feature, const RunSettings& settings, const System& system);
Checked check_feature(Feature feature, const WorldKind& world, std::string_view store);
// Checks the features that flags ask for, and that the store and its storage can run in this world.
Checked check_world(const RunSettings& settings, const System& system);

}  // namespace harness

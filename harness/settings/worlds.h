// The worlds in which the nodes of a run can live, and what each of them lacks. The store and the flag --sim choose
// one.
#pragma once

#include <map>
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
  kTriggers,  // faults that wait for a message of some type
};

struct WorldKind {
  const HostsKind& hosts;
  // The error message for each missing feature. "{}" stands for the name of the store.
  std::map<Feature, std::string_view> lacks;
};
const WorldKind& world_of(const RunSettings& settings, const System& system);

// Fails if the run's world lacks the feature.
Checked check_feature(Feature feature, const RunSettings& settings, const System& system);
// Checks the features that flags ask for, and that the store and its storage can run in this world.
Checked check_world(const RunSettings& settings, const System& system);

}  // namespace harness

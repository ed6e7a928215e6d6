// The data folders of a simulated cluster that has started for the first time, has perhaps been aged by many writes,
// and was then shut down. A run that begins from them saves what that costs, such as PostgreSQL's initdb. They depend
// only on the store and a few settings, so a replay on another machine makes the same ones.
#pragma once

#include <expected>
#include <string>
#include <vector>

#include "checkers/history.h"
#include "harness/session/run_error.h"
#include "harness/session/testbeds/testbed.h"
#include "harness/settings/settings.h"

namespace harness {

// What happened while a cluster was aged. The history of a run that begins from its folders begins with this.
struct ClusterPast {
  std::vector<checkers::Event> writes;
  std::vector<std::string> keys;  // no run's own workload uses these
  std::vector<checkers::NodeExit> crashes;
};

// The run that forms the cluster for `settings`. If it ages the store, it goes on until its main phase is ended.
RunSettings forming_run(const RunSettings& settings, const System& system);

// The first call for such settings forms the cluster. Its data then stays in memory, also for the forked copies of this
// process.
std::expected<void, RunError> keep_formed(const RunSettings& settings, const System& system);
// The same, and fills the folders of a testbed of servers whose nodes have not started. It does nothing unless the
// settings ask for a formed cluster. The result lasts as long as the process.
std::expected<const ClusterPast*, RunError> begin_formed(Testbed& testbed, const RunSettings& settings,
                                                         const System& system);

}  // namespace harness

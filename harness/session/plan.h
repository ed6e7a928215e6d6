// What a run is about to do, for people: the cluster, the load, where to look inside, and the promise table.
#pragma once

#include <filesystem>
#include <vector>

#include "checkers/history.h"
#include "harness/hosts/hosts.h"
#include "harness/report/terminal.h"
#include "harness/settings/settings.h"

namespace harness {

std::string title_of(const RunSettings& settings);  // "cart under partition, kill"

void print_plan(Terminal& terminal, const RunSettings& settings, const System& system, const Hosts& hosts,
                const std::filesystem::path& directory, const std::vector<checkers::Promise>& promises);

// "5 nodes of dynamo, N=3 R=2 W=2, sloppy quorums, storage lmdb"
std::string cluster_text(const RunSettings& settings, const System& system);
// Where redis-cli reaches the nodes; empty: nowhere.
std::string doors_text(const Hosts& hosts);

}  // namespace harness

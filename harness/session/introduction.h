// Describes a run before it starts.
#pragma once

#include <filesystem>
#include <string>

#include "harness/hosts/hosts.h"
#include "harness/report/terminal.h"
#include "harness/settings/settings.h"

namespace harness {

std::string title_of(const RunSettings& settings);  // "cart under partition, kill"

// Prints a description of the cluster and the load. With -v, also prints the nodes' ports, the run's folder, and the
// guarantees that will be checked.
void print_introduction(Terminal& terminal, const RunSettings& settings, const System& system, const Hosts& hosts,
                        const std::filesystem::path& directory);

// "5 nodes of dynamo, N=3 R=2 W=2, sloppy quorums, storage lmdb"
std::string cluster_text(const RunSettings& settings, const System& system);
// "200 operations a second in all"
std::string rate_text(const RunSettings& settings);
// The ports at which redis-cli reaches the nodes; empty if there are none.
std::string ports_text(const Hosts& hosts);

}  // namespace harness

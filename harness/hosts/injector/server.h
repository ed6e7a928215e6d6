// `harness-faults serve`: one process per node, which executes the harness's fault commands (orders). It runs the
// node's simulated disk, packet queue and clocks.
//
// An order is a row of kOrders in server.cc: its usage, its line of --help, and its work. For example:
//
//   {"hang-disk", "no sync returns", [](Engines& e, Operands&) { return set_disk(e, {.hung = true}); }},
#pragma once

#include <cstdint>
#include <expected>
#include <string>

#include "harness/hosts/injector/unsynced.h"

namespace harness::faults {

// For --help: one line for each command that the fault server accepts.
std::string describe_orders();

// Executes fault commands until SIGTERM, SIGINT or SIGHUP. Before it returns, it undoes all faults except damage to
// files. Programs that outlive the server keep their clock skew and drift.
std::expected<void, std::string> serve(const std::string& folder, uint64_t seed, DiskRules rules);

}  // namespace harness::faults

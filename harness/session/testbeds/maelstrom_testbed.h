// The testbed of programs that speak Maelstrom's protocol. They live in the simulated world even in real time, because
// the harness carries their messages.
#pragma once

#include <filesystem>
#include <memory>

#include "harness/session/testbeds/simulated_testbed.h"
#include "harness/settings/settings.h"

namespace harness {

// The programs write their standard error to the folder `logs`. If `logs` is empty, that output is not kept. `settings`
// must outlive the testbed.
std::unique_ptr<SimulatedTestbed> make_maelstrom_testbed(const RunSettings& settings, const std::filesystem::path& logs,
                                                         FileGuard guard);

}  // namespace harness

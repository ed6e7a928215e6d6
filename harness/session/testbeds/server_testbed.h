// A testbed in which the unmodified servers of a target file run on virtual time (harness/simulation/linux/).
#pragma once

#include <expected>
#include <memory>

#include "harness/session/testbeds/testbed.h"
#include "harness/settings/settings.h"

namespace harness {

// The logs of the nodes go to `directory`. If that is empty, they are not kept.
std::expected<std::unique_ptr<Testbed>, RunError> make_server_testbed(const RunSettings& settings, const System& system,
                                                                      const std::filesystem::path& directory,
                                                                      const std::optional<GuardScope>& plan,
                                                                      Testbed::OnExit on_exit);

}  // namespace harness

// Drafts an application from a compose file: each service becomes a role.
#pragma once

#include <expected>
#include <string>

#include "harness/cli/compose_service.h"

namespace harness {

std::expected<ComposedCluster, std::string> roles_of_services(const ComposeJson& project, const ComposeChoice& choice,
                                                              const TargetDraft::Words& profiles);

}  // namespace harness

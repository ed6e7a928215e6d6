// Reads the fields of one service, as `docker compose config` prints it. A field of an unexpected type throws an
// exception of nlohmann::json. `all` is the table of all services.
#pragma once

#include <nlohmann/json.hpp>
#include <set>
#include <string>
#include <vector>

#include "harness/cli/compose.h"

namespace harness {

using ComposeJson = nlohmann::json;

// Null if the field is missing. Null has no items.
const ComposeJson& compose_field(const ComposeJson& object, const char* name);
std::string compose_text(const ComposeJson& object, const char* name);

size_t replicas_of(const ComposeJson& service);
// The profile that would start this service, or "" if it starts anyway.
std::string missing_profile(const ComposeJson& service, const TargetDraft::Words& profiles);
// Equal for services that run the same program. Those that are built alike may each name the result differently.
std::string origin_of(const ComposeJson& service, const ComposeJson& all);
// A service that another waits for to end only sets something up.
bool runs_to_its_end(const std::string& name, const ComposeJson& all);

// `words` begin with "CMD", "CMD-SHELL" or "NONE", as in an image or a service.
TargetDraft::Words command_of_health_check(TargetDraft::Words words);
// `container` is the name that Compose gives to one of several replicas, or "".
TargetDraft::Node node_of_service(const std::string& name, const ComposeJson& service, const std::string& container);
ComposedCluster::Service files_and_ports_of(const std::string& name, const ComposeJson& project);
void mark_shared_mounts(std::vector<ComposedCluster::Service>& services);
// The fields that neither these functions nor the caller, with those in `used`, have read.
TargetDraft::Words unused_fields(const ComposeJson& service, std::set<std::string> used);

}  // namespace harness

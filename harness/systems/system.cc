#include "harness/systems/system.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "harness/base/checks.h"
#include "harness/systems/client.h"
#include "harness/systems/store_rules.h"

namespace harness {

std::string quote_answer(const Reply& reply) {
  // For a reply over HTTP, `integer` holds the status.
  return "its answer was " + (reply.integer == 0 ? "" : std::to_string(reply.integer) + " ") + reply.text;
}

bool System::can(Capability capability) const {
  return std::find(traits_.capabilities.begin(), traits_.capabilities.end(), capability) != traits_.capabilities.end();
}

const ClusterSettings& System::settings_for(const std::string& workload) const {
  for (const std::string& name : {workload, std::string(name_of(workloads::data_of(workload)))}) {
    const auto own = traits_.settings_by_workload.find(name);
    if (own != traits_.settings_by_workload.end()) return own->second;
  }
  return traits_.settings;
}

Checked System::check(const ClusterSettings& settings, const std::string& workload, int nodes) const {
  const DataType data = workloads::data_of(workload);
  const workloads::WorkloadInfo* info = workloads::find_workload(workload);
  const bool by_name_only = info != nullptr && info->by_name_only;
  const auto fits = [&](const std::string& taken) {
    return taken == workload || (taken == name_of(data) && !by_name_only);
  };
  if (std::none_of(traits_.data.begin(), traits_.data.end(), fits))
    return std::unexpected(
        fmt::format("workload {} is not supported: {} supports {}", workload, name(), fmt::join(traits_.data, ", ")));
  return check_settings(settings, data, nodes);
}

Procedure System::procedure(const ClusterSettings& settings) const {
  Procedure procedure;
  // The ping may be an ordinary operation.
  procedure.ping_timeout = std::max(procedure.ping_timeout, settings.request_timeout);
  return procedure;
}

void System::adapt(workloads::Operation& operation) const {
  if (!usage_of(operation.kind).has_tags) operation.has_observed = false;
}

std::optional<Completion> System::on_garbled(const workloads::Operation& operation, const std::string& why) const {
  return malformed_answer(operation.value, why, why);
}

std::unique_ptr<Connector> System::connector(Io& io, const std::vector<Host>& /*hosts*/,
                                             const ClusterSettings& /*settings*/) const {
  return std::make_unique<SocketConnector>(io);
}

// Redis answers with the error LOADING while it reads its files.
Question System::ping() const {
  return {{"PING"}, [](const Reply& reply) { return reply.kind != Reply::Kind::kError; }};
}

Question System::ready(std::chrono::milliseconds /*calm*/) const { return ping(); }

std::vector<Request> System::probe_requests(const std::string& /*key*/) const { return {}; }

Checked System::check_faults(const ClusterSettings& /*settings*/, const std::vector<std::string>& /*nemeses*/,
                             const std::string& /*kill_targets*/) const {
  return {};
}

System::Description System::describe(const ClusterSettings& settings, DataType data) const {
  constexpr std::string_view kOrders[] = {"eventual consistency", "no stale reads", "linearizability"};
  std::string_view promise = kOrders[static_cast<size_t>(order_of(settings))];
  if (has_isolation(data) && !settings.isolation.empty()) promise = settings.isolation;
  return {{"cluster", fmt::format("{}expected to guarantee {}{}", settings.rules->describe(settings), promise,
                                  promise.ends_with("serializable") ? " isolation" : "")}};
}

void System::record(const ClusterSettings& /*settings*/, checkers::TestInfo& /*test*/) const {}

Checked System::check_settings(const ClusterSettings& /*settings*/, DataType /*data*/, int /*nodes*/) const {
  return {};
}

}  // namespace harness

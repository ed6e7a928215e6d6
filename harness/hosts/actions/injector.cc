#include "harness/hosts/actions/injector.h"

#include <atomic>
#include <chrono>
#include <cstdlib>
#include <filesystem>

#include "harness/base/command.h"
#include "harness/base/program.h"

namespace harness {
namespace {

std::string injector_here() { return this_program().parent_path() / "harness-faults"; }

// Returns the message that harness-faults printed. `error` comes from Machine::run, which adds the exit code to it.
std::string reason_in(const std::string& error) {
  constexpr std::string_view kPrefix = "harness-faults: ";
  const size_t at = error.rfind(kPrefix);
  return at == std::string::npos ? error : error.substr(at + kPrefix.size());
}

}  // namespace

Machine::Words injector_command(const RealHosts::Site& site, const std::string& command,
                                const Machine::Words& operands) {
  Machine::Words argv = {injector_here(), command, site.host.directory.string()};
  argv.insert(argv.end(), operands.begin(), operands.end());
  return argv;
}

Status start_injectors(RealHosts& hosts) {
  if (!std::filesystem::exists(injector_here())) return std::unexpected(injector_here() + " is missing");
  for (const RealHosts::Site& site : hosts.sites()) {
    const std::string name = site.host.name + "-faults";
    if (site.machine->pid(name).value_or(0) != 0) continue;
    // The seed comes from the clock. A fixed seed would not make faults repeatable, since files and packets differ from
    // run to run.
    const std::string seed = std::to_string(std::chrono::steady_clock::now().time_since_epoch().count());
    Status started =
        hosts.start_helper(*site.machine, name, injector_command(site, "serve", {seed, hosts.disk_rules()}));
    if (!started) return started;
  }
  return {};
}

Status probe_injectors(const RealHosts& hosts, const std::string& what) {
  return in_parallel(hosts.sites().size(), [&](size_t i) {
    return hosts.sites()[i]
        .machine->run({injector_here(), "probe", what})
        .transform([](auto&&) {})
        .transform_error(reason_in);
  });
}

Machine::Result<uint64_t> tell_injectors(const RealHosts& hosts, const std::vector<std::string>& nodes,
                                         const OrderFor& order_for) {
  std::atomic<uint64_t> total = 0;
  const Status told = in_parallel(nodes.size(), [&](size_t i) -> Status {
    const RealHosts::Site& site = hosts.site_of(nodes[i]);
    const auto answer = site.machine->run(injector_command(site, "tell", order_for(nodes[i])));
    if (!answer) return std::unexpected(nodes[i] + ": " + reason_in(answer.error()));
    total += std::strtoull(answer->c_str(), nullptr, 10);
    return {};
  });
  return told.transform([&total] { return total.load(); });
}

Machine::Result<uint64_t> tell_injectors(const RealHosts& hosts, const std::vector<std::string>& nodes,
                                         const Machine::Words& order) {
  return tell_injectors(hosts, nodes, [&order](const std::string&) { return order; });
}

std::vector<std::string> all_nodes(const RealHosts& hosts) {
  std::vector<std::string> nodes;
  for (const Host& host : hosts.hosts()) nodes.push_back(host.name);
  return nodes;
}

std::string why_not_on_this_machine(nemesis::FaultEvent::Action action) {
  using Id = nemesis::FaultEvent::Action;
  std::string what;
  if (nemesis::cuts_power(action) || nemesis::info(action).undo == Id::kGoodDisk) what = "disk";
  if (nemesis::info(action).effect == checkers::Effect::kSlow) what = "queue";
  if (action == Id::kPartition || action == Id::kDropAcks || action == Id::kCutClients) what = "cuts";
  if (action == Id::kResetConnections) what = "resets";
  if (nemesis::sets_clock_wrong(action)) what = "clock";
  if (what.empty()) return "";
  const auto probed = run_command({.argv = {injector_here(), "probe", what}});
  return probed ? "" : reason_in(probed.error());
}

}  // namespace harness

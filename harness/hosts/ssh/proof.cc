#include "harness/hosts/ssh/proof.h"

#include <fmt/format.h>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <functional>

#include "harness/hosts/agent/network.h"

namespace harness {
namespace {

constexpr std::chrono::seconds kReachLimit{5};
constexpr std::chrono::milliseconds kShortestTrialCut{100};

// Does `work` for all hosts at once. An error makes its host unusable.
void require_of_each(const std::vector<SshSite*>& sites, const std::function<Status(SshSite&)>& work) {
  (void)in_parallel(sites.size(), [&](size_t i) {
    Status done = work(*sites[i]);
    if (!done) sites[i]->error = done.error();
    return done;
  });
}

// Leaves out IPv6's link-local addresses, which mean nothing without the name of an interface.
std::vector<std::string> routable_addresses(const SshSite& of) {
  std::vector<std::string> addresses = of.site.addresses();
  std::erase_if(addresses, [](const std::string& address) { return address.starts_with("fe80:"); });
  return addresses;
}

// Explains the errno of a connection to a port at which the agent was told to listen.
std::string why_unreachable(const SshSite& to, int error) {
  const char* cause = "a firewall rejects the connection, or there is no route: open the port, or give another address";
  if (error == ECONNREFUSED) cause = "a firewall rejects the connection: open the port, or give another address";
  if (error == ETIMEDOUT)
    cause = "a firewall drops the packets, or there is no route: open the port, or give another address";
  if (!to.addresses.contains(to.site.host.ip))
    cause = "the host does not have this address: give one of its own addresses";
  if (is_loopback(to.site.host.ip)) cause = "that is a loopback address: give the host's real address";
  return fmt::format("({}): {} after the host's name in a hosts file", std::strerror(error), cause);
}

Status reach_from_here(SshSite& to) {
  const Host& host = to.site.host;
  const auto knock = [&host] { return try_routes({{"", host.ip}}, host.port, kReachLimit).front(); };
  int error = knock();
  if (error == 0)
    return std::unexpected(fmt::format("another program listens on {}:{}, which the node needs", host.ip, host.port));
  // Behind NAT, the node's address leads to one that only the host knows.
  for (const std::string& address : to.addresses) {
    if (address != host.ip) (void)to.machine->listen(address, host.port);
  }
  if (Status listens = to.machine->listen(host.ip, host.port); !listens) return listens;
  if (error == ECONNREFUSED) error = knock();
  if (error == 0) return {};
  return std::unexpected(
      fmt::format("clients cannot reach {}:{} from this machine {}", host.ip, host.port, why_unreachable(to, error)));
}

Status reach_others(SshSite& from, std::vector<SshSite*> others) {
  std::erase(others, &from);
  std::vector<AddressPair> routes;
  for (const SshSite* to : others) routes.emplace_back("", to->site.host.ip);
  const auto errors = from.machine->try_routes(routes, from.site.host.port, kReachLimit);
  if (!errors) return std::unexpected(errors.error());
  for (size_t i = 0; i < others.size(); ++i) {
    if ((*errors)[i] == 0) continue;
    const SshSite& to = *others[i];
    return std::unexpected(fmt::format("it cannot reach {} at {}:{} {}", to.label, to.site.host.ip, to.site.host.port,
                                       why_unreachable(to, (*errors)[i])));
  }
  return {};
}

// Returns a route to each address of `to`, and one from each address of `from`.
std::vector<AddressPair> routes_between(const SshSite& from, const SshSite& to) {
  const std::vector<std::string> destinations = routable_addresses(to);
  std::vector<AddressPair> routes;
  for (const std::string& destination : destinations) routes.emplace_back("", destination);
  for (const std::string& source : routable_addresses(from)) {
    const auto same_family = [&source](const std::string& address) { return is_ipv6(address) == is_ipv6(source); };
    const auto destination = std::find_if(destinations.begin(), destinations.end(), same_family);
    if (destination != destinations.end()) routes.emplace_back(source, *destination);
  }
  return routes;
}

// An error means that the cut may still be in force.
Status try_cut(const SshSite& from, SshSite& to, std::chrono::milliseconds length) {
  Firewall& firewall = *to.site.firewall;
  if (Status cut = firewall.cut(to.site.packets_from(from.site)); !cut) return cut;
  const std::vector<AddressPair> routes = routes_between(from, to);
  const auto errors = from.machine->try_routes(routes, to.site.host.port, length);
  const auto dropped = firewall.cut({}).and_then([&firewall] { return firewall.dropped_packets(); });
  if (!errors || !dropped) return std::unexpected(errors ? dropped.error() : errors.error());
  if (!firewall.interference().empty()) return std::unexpected(firewall.interference());
  to.site.dropped_before_run = *dropped;
  const auto open = std::find(errors->begin(), errors->end(), 0);
  if (open == errors->end() && *dropped > 0) return {};
  const auto route = static_cast<size_t>(open - errors->begin());
  to.site.why_no_cuts = fmt::format(
      "a test partition from {} to {} had no effect ({}): do packets arrive from another address, for example through "
      "NAT?",
      from.label, to.label,
      route < routes.size() ? "it still connects to " + routes[route].second : "no packet was dropped");
  return {};
}

}  // namespace

std::vector<SshSite*> usable_sites(std::vector<SshSite>& all) {
  std::vector<SshSite*> usable;
  for (SshSite& each : all) {
    if (each.error.empty()) usable.push_back(&each);
  }
  return usable;
}

void prove_network(std::vector<SshSite>& all) {
  require_of_each(usable_sites(all), reach_from_here);

  std::vector<SshSite*> sites = usable_sites(all);
  const auto began = std::chrono::steady_clock::now();
  require_of_each(sites, [&sites](SshSite& from) { return reach_others(from, sites); });
  // A connection counts as cut if it takes twice as long as the slowest one has just taken.
  const auto took = std::chrono::ceil<std::chrono::milliseconds>(std::chrono::steady_clock::now() - began);
  const auto length = std::max(kShortestTrialCut, 2 * took);

  sites = usable_sites(all);
  require_of_each(sites, [&](SshSite& to) {
    const auto next = std::find(sites.begin(), sites.end(), &to) + 1;
    const SshSite* from = next == sites.end() ? sites.front() : *next;
    return to.site.firewall && from != &to ? try_cut(*from, to, length) : Status();
  });
  require_of_each(usable_sites(all), [](SshSite& each) { return each.machine->stop_listening(); });
}

}  // namespace harness

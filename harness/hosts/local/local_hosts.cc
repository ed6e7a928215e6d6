#include "harness/hosts/local/local_hosts.h"

#include <arpa/inet.h>
#include <fmt/format.h>
#include <netinet/in.h>
#include <sys/socket.h>
#include <unistd.h>

#include <iterator>

#include "harness/base/assertion_files.h"
#include "harness/base/privileges.h"
#include "harness/base/subprocess.h"
#include "harness/hosts/agent/agent_machine.h"
#include "harness/hosts/local/namespace_host.h"

namespace harness {
namespace {

using Way = LocalHosts::Way;

constexpr int kMaxHosts = 250;        // the hosts' addresses count up from 10.0.0.1
constexpr uint16_t kNodePort = 7000;  // every port is free in a new namespace
constexpr uint16_t kStoragePort = 6379;
constexpr int kBacklog = 128;

std::vector<Way> ways_to_try(const LocalHosts::Options& options) {
  if (options.way) return {*options.way};
  std::vector<Way> ways = may_make_networks() ? std::vector{Way::kRoot, Way::kRootless} : std::vector{Way::kRootless};
  if (options.images.roots().empty()) ways.push_back(Way::kLoopback);  // images need namespaces
  return ways;
}

// A TCP socket bound to a free port of `ip`, and that port.
std::expected<std::pair<Fd, uint16_t>, std::string> bind_to_free_port(const std::string& ip) {
  Fd socket(::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0));
  if (!socket) return errno_error("socket");
  sockaddr_in address{};
  address.sin_family = AF_INET;
  inet_pton(AF_INET, ip.c_str(), &address.sin_addr);
  socklen_t size = sizeof address;
  if (bind(socket.get(), reinterpret_cast<sockaddr*>(&address), size) != 0 ||
      getsockname(socket.get(), reinterpret_cast<sockaddr*>(&address), &size) != 0) {
    return errno_error(fmt::format("binding a free port of {}", ip));
  }
  return std::pair(std::move(socket), ntohs(address.sin_port));
}

// Creates each host's name, directory, and listening socket for Host::outside_port. Call it before this process leaves
// its original network namespace.
std::expected<std::vector<Host>, std::string> prepare_hosts(const LocalHosts::Options& options,
                                                            std::vector<Fd>& listeners) {
  std::error_code error;
  const auto root = std::filesystem::absolute(options.directory, error);
  std::filesystem::create_directories(options.images.roots().empty() ? root : root / kPlacesFolder, error);
  std::vector<Host> hosts;
  for (int i = 1; i <= options.count; ++i) {
    Host host;
    host.name = options.names.empty() ? fmt::format("n{}", i) : options.names[hosts.size()];
    host.directory = (options.disks.empty() ? root : options.disks) / host.name;
    host.assertions = root / kAssertionsFolder;
    host.log = root / (host.name + ".log");
    host.changes = host.directory.native() + ".changes";
    host.storage_log = root / (storage_of(host.name) + ".log");
    std::filesystem::create_directories(host.directory, error);
    if (error) return std::unexpected(fmt::format("creating {}: {}", host.directory.string(), error.message()));
    auto listener = bind_to_free_port("127.0.0.1");
    if (!listener) return std::unexpected(listener.error());
    if (listen(listener->first.get(), kBacklog) != 0) return errno_error("listen");
    host.listen_fd = listener->first.get();
    host.outside_port = listener->second;
    listeners.push_back(std::move(listener->first));
    hosts.push_back(std::move(host));
  }
  return hosts;
}

Status give_addresses(Way way, const ImageSetup& images, std::vector<Host>& hosts) {
  std::vector<Fd> held;  // kept open until every host has a port, so that no two get the same
  for (size_t i = 0; i < hosts.size(); ++i) {
    Host& host = hosts[i];
    if (way != Way::kLoopback) {
      host.ip = fmt::format("10.0.0.{}", i + 1);
      const uint16_t port = images.node(host.name).port;
      host.port = port != 0 ? port : kNodePort;
      host.storage_ip = "127.0.0.1";
      host.storage_port = kStoragePort;
      continue;
    }
    host.ip = host.storage_ip = fmt::format("127.0.0.{}", i + 1);
    for (uint16_t* port : {&host.port, &host.storage_port}) {
      auto free = bind_to_free_port(host.ip);
      if (!free) return std::unexpected(free.error());
      *port = free->second;
      held.push_back(std::move(free->first));
    }
  }
  return {};
}

std::string description_of(Way way, size_t count, const Firewall* firewall) {
  if (firewall == nullptr) return fmt::format("loopback: {} addresses on 127.0.0.0/8, no partitions", count);
  return fmt::format("{} {} network namespace{}, {}", way == Way::kRoot ? "root:" : "rootless: user namespace,", count,
                     count == 1 ? "" : "s", firewall->name());
}

// Creates the hosts with the method `way` (root, rootless or loopback). `refused` says why the methods tried earlier
// failed; it is empty on the first try.
std::expected<std::unique_ptr<LocalHosts>, std::string> make_this_way(Way way, std::vector<Host> hosts,
                                                                      const LocalHosts::Options& options,
                                                                      const std::string& refused) {
  if (const Status given = give_addresses(way, options.images, hosts); !given) return std::unexpected(given.error());
  const std::string folder = hosts.front().log.parent_path();
  auto namespace_host = NamespaceHost::spawn({way, hosts, folder, options.limits, options.guard, options.images});
  if (!namespace_host) return std::unexpected(namespace_host.error());
  const auto link = std::make_shared<AgentLink>((*namespace_host)->channel(), std::nullopt, [](Channel::Failure) {
    return "the process that manages the hosts has exited, and all nodes with it";
  });
  if (const std::string& why = (*namespace_host)->why_no_view; !why.empty()) {
    const GuardScope::Paths data = {folder, hosts.front().directory.parent_path()};
    auto guard = FileGuard::read_only(*options.guard, data, why);
    if (!guard) return std::unexpected(guard.error());
    (*namespace_host)->guard = std::move(*guard);
    Message request = {"confine", kHub, data.back()};
    request.insert(request.end(), options.guard->may_change.begin(), options.guard->may_change.end());
    if (const auto confined = link->request(request); !confined) return std::unexpected(confined.error());
  }
  std::shared_ptr<Firewall> firewall;
  if (way != Way::kLoopback) {
    // Chooses the iptables chains. Packets between nodes cross FORWARD in the hub (the routing namespace). Replies to
    // clients cross INPUT, because the clients run in the hub.
    auto made = Firewall::create(
        std::make_shared<AgentMachine>(link, kHub, folder),
        {.programs = {"iptables-nft", "iptables", "iptables-legacy"}, .cut_hook = "FORWARD", .reply_hook = "INPUT"});
    if (!made) {
      const bool missing = find_program("iptables").empty();
      return std::unexpected(made.error() + (missing ? ". Install the package iptables" : ""));
    }
    firewall = std::make_shared<Firewall>(std::move(*made));
  }
  if (const Status entered = (*namespace_host)->enter_hub(way); !entered) return std::unexpected(entered.error());

  const std::string why_no_firewall = fmt::format(
      "{}. Without network namespaces, all nodes share one network, which cannot be partitioned; a simulated run "
      "(--sim) works anywhere",
      refused.empty() ? "network namespaces were not requested" : refused);
  std::vector<RealHosts::Site> sites;
  for (const Host& host : hosts) {
    sites.push_back(
        {host, std::make_shared<AgentMachine>(link, host.name, folder), firewall, firewall ? "" : why_no_firewall});
  }
  std::string description = description_of(way, hosts.size(), firewall.get());
  if (!refused.empty()) description += fmt::format(" ({})", refused);
  return std::make_unique<LocalHosts>(std::move(sites), std::move(description), std::move(*namespace_host));
}

}  // namespace

LocalHosts::LocalHosts(std::vector<Site> sites, std::string description, std::unique_ptr<NamespaceHost> namespace_host)
    : RealHosts(std::move(sites), std::move(description)), namespace_host_(std::move(namespace_host)) {}

LocalHosts::~LocalHosts() = default;

const FileGuard& LocalHosts::guard() const { return namespace_host_->guard; }

Enclosure LocalHosts::enclosure_of_clients() const {
  Enclosure enclosure = guard().enclosure();
  if (!guard().has_view()) enclosure.mount_namespace = namespace_host_->unguarded_mounts.get();
  return enclosure;
}

std::filesystem::path LocalHosts::image_places() const {
  return fmt::format("/proc/self/fd/{}", namespace_host_->image_places.get());
}

std::expected<std::unique_ptr<LocalHosts>, std::string> LocalHosts::create(const Options& options) {
  if (options.count < 1 || options.count > kMaxHosts) {
    return std::unexpected(
        fmt::format("{} hosts were requested, but the number must be from 1 to {}", options.count, kMaxHosts));
  }
  const std::filesystem::directory_iterator threads("/proc/self/task");
  if (const auto count = std::distance(begin(threads), end(threads)); count != 1) {
    return std::unexpected(
        fmt::format("hosts must be created while the process has a single thread, but it has {}", count));
  }
  std::vector<Fd> listeners;  // the namespace host keeps copies of these sockets; ours close on return
  auto hosts = prepare_hosts(options, listeners);
  if (!hosts) return std::unexpected(hosts.error());
  std::string refused;
  for (const Way way : ways_to_try(options)) {
    auto made = make_this_way(way, *hosts, options, refused);
    if (made) return made;
    if (refused != made.error()) refused += (refused.empty() ? "" : ". Also, ") + made.error();
  }
  return std::unexpected(refused);
}

}  // namespace harness

// Hosts on this machine, one for each node. Each is a network namespace with its own address. A hub namespace routes
// between them (star.h), and its firewall implements partitions. There are three ways to make them:
//
//   rootless   in a user namespace, which needs no privileges
//   root       the same without the user namespace
//   loopback   if neither is possible: all nodes listen on 127.0.0.x, and partitions are refused
//
// Create them while the process is single-threaded, because setns(2) into a user namespace requires that. The creating
// thread must outlive all others, because the nodes die with it. Afterwards this process is in the hub's network
// namespace and reaches every node at its address. Other programs reach a node at 127.0.0.1:outside_port. That
// listening socket is opened in the original namespace, and the node inherits it (`--listen-fd`).
//
// Nothing is left behind, however this process ends. The process that starts the nodes (namespace_host.h) dies with
// this one, which kills all nodes. The namespaces and their firewall rules disappear with their last process.
#pragma once

#include <memory>
#include <optional>

#include "harness/base/subprocess.h"
#include "harness/hosts/guard/file_guard.h"
#include "harness/hosts/images/roots.h"
#include "harness/hosts/real_hosts.h"

namespace harness {

class NamespaceHost;

class LocalHosts : public RealHosts {
 public:
  enum class Way { kRootless, kRoot, kLoopback };
  struct Options {
    int count = 5;
    std::filesystem::path directory;  // node directories and logs go here
    // Forces one method of creating hosts. If empty, these are tried in order: root (if we have its rights), rootless,
    // loopback.
    std::optional<Way> way = std::nullopt;
    // For each node, and separately for its storage server. The kill of a node that uses more counts as an unexpected
    // end, which ProcessEnd::why and the node's log explain.
    ProcessLimits limits = {};
    std::optional<GuardScope> guard = std::nullopt;  // protects the machine's files from the nodes
    ImageSetup images = {};
    std::filesystem::path disks = {};     // if it is given, the node directories and change logs go here instead
    std::vector<std::string> names = {};  // `count` of them, or none for n1, n2, …
  };
  // The error says why no way worked, and names the remedy.
  static std::expected<std::unique_ptr<LocalHosts>, std::string> create(const Options& options);

  LocalHosts(std::vector<Site> sites, std::string description, std::unique_ptr<NamespaceHost> namespace_host);
  ~LocalHosts() override;

  const FileGuard& guard() const;
  Enclosure enclosure_of_clients() const;  // in which they, and commands, also find the names and images of the nodes
  std::filesystem::path image_places() const;  // by which this process reaches them (harness/hosts/images/roots.h)

 private:
  const std::unique_ptr<NamespaceHost> namespace_host_;
};

}  // namespace harness

// Hosts on this machine, one for each node. Each is a network namespace with an address of its own. A hub joins them
// (star.h), and its firewall drops what a partition cuts. There are three ways to make them:
//
//   rootless   in a user namespace, which needs no privileges
//   root       the same without the user namespace
//   loopback   if neither is possible: all nodes listen on 127.0.0.x, and partitions are refused
//
// Create them while the process has one thread, because setns(2) into a user namespace demands it. That thread must
// live longest, because the nodes die with it. Afterwards this process is in the hub's network namespace and reaches
// every node at its address. Other programs reach a node at 127.0.0.1:outside_port, through a listening socket that was
// opened before and that the node inherits (`--listen-fd`).
//
// Nothing is left behind, however this process ends. The warden (warden.h) dies with it and takes all nodes along. The
// namespaces and their firewall rules go with their last process.
#pragma once

#include <memory>
#include <optional>

#include "harness/hosts/real_hosts.h"

namespace harness {

class Warden;

class LocalHosts : public RealHosts {
 public:
  enum class Way { kRootless, kRoot, kLoopback };
  struct Options {
    int count = 5;
    std::filesystem::path directory;  // node directories and logs go here
    bool allow_loopback = true;       // if false, create() fails when no namespaces can be made
    // If set, only this way of making hosts is tried. Otherwise the first way that works is taken: root (if we are
    // root), rootless, loopback.
    std::optional<Way> way = std::nullopt;
    // The memory limit in MiB for all processes of a node together; 0 means kDefaultNodeMemoryMb. The node's storage
    // server has a separate limit of the same size. A node that uses more is killed. The kill counts as an unexpected
    // end, which ProcessEnd::why and the node's log explain.
    int memory_mb = 0;
  };
  // The error says what was tried and why each way failed.
  static tl::expected<std::unique_ptr<LocalHosts>, std::string> create(const Options& options);

  LocalHosts(std::vector<Site> sites, std::string description, Way way, std::unique_ptr<Warden> warden);
  ~LocalHosts() override;

  Way way() const { return way_; }

 private:
  const Way way_;
  const std::unique_ptr<Warden> warden_;
};

}  // namespace harness

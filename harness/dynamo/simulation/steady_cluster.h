// Invariants that hold while only the network fails: no node has restarted or lost its disk, and the members are those
// of the start. They need not hold afterwards, so the checks end there.
//
//   Repair before reply   a read is answered only when R of the nodes that answered hold the data of the first R,
//                         unless it has waited for hint_timeout
//   One tag per write     all attempts of a linearizable write with an ID get the same tag
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <tuple>
#include <vector>

#include "harness/dynamo/simulation/quorums.h"

namespace harness::sim {

class SteadyCluster {
 public:
  SteadyCluster(Audit::DiskOf disk_of, Audit::Broke broke, std::vector<std::string> nodes, Quorums& quorums)
      : disk_of_(std::move(disk_of)), broke_(std::move(broke)), nodes_(std::move(nodes)), quorums_(quorums) {}

  // What the homes of a key held when a read began. It is empty if they agreed, and for other requests.
  struct Before {
    node::Instant time{};  // on the coordinator's clock
    std::map<int, std::string> records = {};
  };
  Before on_request(const node::Words& request, node::Instant now) const;
  void on_answer(int node, const node::Words& request, const std::string& reply, const Before& before,
                 node::Instant now);

  void on_start(const node::Options& options);
  void on_replaced_disk() { has_ended_ = true; }
  void on_copy(int from, const Audit::Copy& copy);

 private:
  bool is_steady() const { return !has_ended_ && !quorums_.has_seen_a_change(); }

  const Audit::DiskOf disk_of_;
  const Audit::Broke broke_;
  const std::vector<std::string> nodes_;
  Quorums& quorums_;
  std::set<std::string> started_;
  bool has_ended_ = false, is_linearizable_ = false;
  node::Duration repair_wait_ = node::Duration::max();  // the least that a coordinator waits for read repair
  std::map<std::tuple<std::string, node::Actor, uint64_t>, node::Tag>
      tags_;  // by storage key, session and sequence number
};

}  // namespace harness::sim

// The hosts of a simulated run. A simulated node is started by the same command line as a real one, and runs in the
// simulator (World). Faults take effect there at once.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <tuple>
#include <vector>

#include "harness/hosts/hosts.h"
#include "harness/hosts/kind.h"
#include "harness/simulation/world/world.h"

namespace harness::sim {

class RedisHost;

class SimHosts : public Hosts {
 public:
  // Creates a node's program from the node's command line. A null MakeProgram means that the nodes run dynamo-node.
  using MakeProgram = std::function<std::unique_ptr<Program>(int node, const std::vector<std::string>& command)>;

  // `on_exit` is called for every node that exits or is killed.
  SimHosts(World& world, MakeProgram program, bool real_time, std::function<void(const ProcessEnd&)> on_exit);
  ~SimHosts() override;

  std::string describe() const override {
    return real_time_ ? "simulated, in real time" : "simulated, on virtual time";
  }
  const std::vector<Host>& hosts() const override { return hosts_; }
  Status start(const std::string& host, const std::vector<std::string>& argv) override;
  std::string busiest() const override;
  void watch(const std::function<void(const SentMessage&)>& watcher) override;
  Status cut_power() override;
  void stop_all(std::chrono::milliseconds grace) override;

  std::string why_not(nemesis::FaultEvent::Action action) const override { return kSimulatedHosts.why_not(action); }
  // Applies a fault. Where the result counts affected processes, a node and its Redis count as two.
  nemesis::Applied apply(const nemesis::FaultEvent& event) override;
  nemesis::Measurements take_late_measurements() override;

  // Decides whether the fault `drop-acks` drops this reply to a client, and counts the dropped replies. The fault drops
  // one reply in twenty, chosen by `identity`, a number that identifies the reply.
  bool loses_reply(int node, uint64_t identity);
  // Whether a packet from the node to a client is dropped, because of the fault cut-clients. Such packets are counted.
  bool blocks_packet(int node);
  // The node's index in the World, or -1.
  int number(const std::string& node) const;

 private:
  using Action = nemesis::FaultEvent::Action;

  void apply_to_node(const nemesis::FaultEvent& event, int node);
  void set_cuts(const std::vector<nemesis::Cut>& cuts);
  void set_network(const nemesis::FaultEvent& event);
  void slow_links(const std::vector<nemesis::Cut>& links, Duration delay);
  void narrow_links(const nemesis::FaultEvent& event);
  void intercept(const nemesis::FaultEvent& event);
  void kill(int node);
  void restart(int node);
  void kill_storage(int node, bool lose_data);
  void spoil_storage(int node, Action action);
  void replace_disk(int node, bool by_copy);
  void set_clock(int node, const nemesis::FaultEvent& event);
  void set_disk(int node, Action action, Duration delay);

  RedisHost* redis_of(int node) const;  // null if the node has no Redis
  void measured(std::string_view name, uint64_t count) { measurements_[std::string(name)] += count; }
  void measure_loss_of_disk(int node);

  World& world_;
  const MakeProgram program_;
  const bool real_time_;
  const std::function<void(const ProcessEnd&)> on_exit_;
  std::vector<Host> hosts_;
  std::set<int> forgetful_;                          // nodes that store in memory, and lose their data in a kill
  std::map<int, std::unique_ptr<RedisHost>> redis_;  // each node's Redis
  std::set<int> silenced_;
  std::vector<nemesis::Cut> slow_;
  uint64_t lost_replies_ = 0;    // replies lost since the fault drop-acks last ended
  std::set<int> without_redis_;  // nodes whose Redis was killed, and has not been started since
  // Per node: the skew, the period of back-and-forth jumps, and the drift of its clock.
  std::map<int, std::tuple<nemesis::Millis, nemesis::Millis, int>> clocks_;
  std::map<int, uint64_t> blocked_;  // node cut off from clients -> number of its packets dropped
  bool evictions_asked_ = false;
  uint64_t reported_cut_messages_ = 0;
  nemesis::Measurements measurements_;  // counters of what the current fault event has done
};

}  // namespace harness::sim

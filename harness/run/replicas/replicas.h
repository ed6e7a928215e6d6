// Pings the cluster's current nodes and dumps their data. Uses its own connection to each node, and asks all nodes in
// parallel.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "checkers/history.h"
#include "harness/base/loop.h"
#include "harness/run/base/roster.h"
#include "harness/systems/connection.h"
#include "harness/systems/dump_json.h"
#include "harness/systems/system.h"

namespace harness {

class Replicas {
 public:
  // `ping_timeout` is how long a node may take to answer a ping.
  Replicas(Loop& loop, Connector& connector, const System& system, const std::vector<Host>& hosts, const Roster& roster,
           std::chrono::milliseconds ping_timeout, bool segregated_carts = false);
  ~Replicas();
  Replicas(const Replicas&) = delete;
  Replicas& operator=(const Replicas&) = delete;

  // The condition that wait_for() waits for. kAnswering: the node answers System::ping. kReady: the node passes
  // System::ready and has the newest routing table. wait_for() gives up when `stop` is true or the deadline passes, and
  // returns the nodes that do not meet the condition.
  enum class Need { kAnswering, kReady };
  std::vector<std::string> wait_for(Need need, SteadyClock::time_point calm_since, SteadyClock::time_point deadline,
                                    const std::function<bool()>& stop);

  // Returns the node's last answer, or why it gave none. `node` is one that wait_for() is waiting for or has given up
  // on.
  std::string why_silent(const std::string& node) const;
  // Returns the nodes that wait_for() is still waiting for.
  std::vector<std::string> awaited() const;
  // How many nodes the last wait_for() took for ready although they refused its request, as followers do.
  int refusing() const;

  // Runs the event loop until the data of every node is dumped. Returns nothing if `stop` becomes true first. If a node
  // takes longer than kPageTimeout to send one page of its data, its Dump::error is set.
  std::vector<checkers::Dump> dump(const std::string& stage, const std::function<bool()>& stop);

  static constexpr std::chrono::milliseconds kPageTimeout{5'000};

 private:
  struct Look;  // the state kept for one node
  void ping(Look& look);
  void ping_again(Look& look);
  void ask(Look& look, const Question& question);
  void reopen_outdated();
  void next_page(Look& look, const std::string& cursor);

  Loop& loop_;
  bool all_done() const;

  const System& system_;
  const Roster& roster_;
  const std::chrono::milliseconds ping_timeout_;
  const bool segregated_carts_;  // true if each cart item has its own key; dumps then reassemble the carts
  bool some_refuse_ = false;     // a node refused the ping at the start of the run
  Need need_ = Need::kAnswering;
  SteadyClock::time_point calm_since_{};
  SteadyClock::time_point began_{};  // when wait_for() began
  std::vector<std::unique_ptr<Look>> looks_;
  DumpReader reader_;
};

}  // namespace harness

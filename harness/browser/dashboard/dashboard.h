// A page that shows a cluster while it lives: the ring and who owns what, who is up in whose opinion, what nodes hold,
// what is wrong on purpose. It is told of changes within half a second. Where nobody looks nothing is asked.
//
// On a cluster to play with, its buttons begin faults, by the means of a run's nemesis (harness/run/faults.h), and
// values are read and written through a node of one's choice. During a run there are none: faults belong to its
// schedule, and reads repair.
#pragma once

#include <deque>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "harness/base/event_loop.h"
#include "harness/browser/dashboard/watch.h"
#include "harness/browser/http/server.h"
#include "harness/report/progress.h"
#include "harness/run/phases.h"

namespace harness {

class Dashboard {
 public:
  struct Cluster {
    EventLoop& loop;
    Connector& connector;
    const System& system;
    HostsWorker& worker;
    std::vector<Host> hosts;
    Phases& phases;
    std::string title;      // "cart under partition"
    std::string about;      // "5 nodes of dynamo, N=3 …"
    std::string why_whole;  // why the network cannot be cut here; empty: it can
    bool playground = false;
  };
  Dashboard(Cluster cluster, http::Listener listener);
  ~Dashboard();

  std::string url() const { return server_.url(); }

  void show(const Progress::State& state) { state_ = state; }  // cheap
  void note(const std::string& text);
  // Nothing will turn the loop for a while, or ever: everybody who looks sees this first.
  void show_now(const Progress::State& state);
  // The nodes are about to go: what was last seen of them stays.
  void rest();

 private:
  struct Try;  // of a value, by hand
  void publish();
  std::string snapshot() const;
  checkers::Map node(const Host& host) const;
  void act(const http::Request& request, const http::Server::Reply& reply);
  tl::expected<nemesis::FaultEvent, std::string> fault_of(const http::Request& request) const;
  nemesis::FaultEvent cut(const std::vector<std::string>& nodes, bool off) const;
  void add_node(const http::Server::Reply& reply);
  void try_value(const http::Request& request, const http::Server::Reply& reply);
  void next_step(const std::shared_ptr<Try>& attempt);
  bool known(const std::string& node) const;

  const Cluster cluster_;
  http::Server server_;
  Watch watch_;
  Timer timer_;
  bool resting_ = false;
  Progress::State state_;
  std::deque<checkers::Value> notes_;
  SteadyClock::time_point began_;
  std::string shown_ranges_;
  std::set<std::shared_ptr<Try>> tries_;
  std::set<std::string> cleared_;  // hosts that are made ready for a new node
};

}  // namespace harness

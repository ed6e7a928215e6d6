// Serves the page that shows a running cluster: the ring, each node's view of the others, the nodes' data, and the
// active faults. The page learns of a change within half a second. While no page is open, the nodes are not polled.
//
// Under `harness up`, the page has buttons that inject faults (controls.h), a form to read and
// write values, and each node's copy of a key. With a scene it shows only that. During a test run it has neither, so
// that it cannot disturb the test. Only the schedule may inject faults there, and even a read could trigger read
// repair.
#pragma once

#include <deque>
#include <functional>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "harness/base/event_loop.h"
#include "harness/browser/dashboard/controls.h"
#include "harness/browser/dashboard/lineup.h"
#include "harness/browser/dashboard/scene.h"
#include "harness/browser/dashboard/watch.h"
#include "harness/browser/http/server.h"
#include "harness/report/progress.h"
#include "harness/run/phases/phases.h"

namespace harness {

namespace maelstrom {
class Cluster;
}
class KeyWatch;
class ProgramWatch;
class ScenePlayer;

class Dashboard {
 public:
  struct Cluster {
    Loop& loop;                    // runs in real time
    EventLoop* sockets;            // the same loop, or null if that cannot wait for sockets
    maelstrom::Cluster* programs;  // null unless the nodes are Maelstrom's
    Connector& connector;
    const System& system;
    HostsWorker& worker;
    std::vector<Host> hosts;
    Phases& phases;
    std::string title;  // the page's heading, such as "cart under partition"
    // Describes the cluster when it has this many nodes: "5 nodes of dynamo, N=3 …"
    std::function<std::string(int nodes)> about;
    std::string why_whole;  // why this cluster does not support network partitions; empty if it does
    std::string workload;
    int replicas = 0;  // of each key
    bool playground = false;
  };
  Dashboard(Cluster cluster, http::Listener listener);
  ~Dashboard();

  std::string url() const { return server_.url(); }

  // For `harness up`, before the nodes start: prepares the hosts for the faults of the scene, or else for those of the
  // buttons. The error says why the scene cannot run.
  std::expected<void, std::string> prepare(Hosts& hosts, const std::optional<Scene>& scene);

  void show(const Progress::State& state) { state_ = state; }  // only stores the state, so it may be called often
  void note(const std::string& text);
  // Sends the state to all open pages at once. Call this before the event loop stops for a while.
  void show_now(const Progress::State& state);
  // Stops polling, because the nodes are about to be stopped. The page keeps showing the last state of the nodes.
  void rest();

 private:
  struct Try;  // a read or write from the page's form, or from a scene
  std::string page() const;
  void poll_sockets();
  void stop_polling();
  void publish();
  void follow_members();
  checkers::Value snapshot() const;
  checkers::List sides() const;
  checkers::Map node(const Host& host) const;
  http::Answer act(const http::Request& request);
  void switch_load(bool on);
  void next_scene_step(size_t shown);
  void try_value(const http::Request& request, const http::Server::Reply& reply);
  void send(const std::string& node, const Inspector::Order& order, std::function<void(const checkers::Value&)> done);
  void conclude(Try& attempt, const std::string& why_unanswered);
  void next_step(const std::shared_ptr<Try>& attempt);

  const Cluster cluster_;
  const std::unique_ptr<EventLoop> own_sockets_;  // if the cluster has none
  Timer poll_timer_;
  std::unique_ptr<ProgramWatch> programs_;
  http::Server server_;
  Lineup lineup_;
  Controls controls_;
  Watch watch_;
  std::unique_ptr<KeyWatch> key_watch_;  // null unless the user can read and write
  std::unique_ptr<ScenePlayer> player_;  // null without a scene
  checkers::List past_steps_;            // the last snapshot of each earlier step of the scene
  Timer timer_;
  bool resting_ = false;
  Progress::State state_;
  std::deque<checkers::Value> notes_;
  SteadyClock::time_point began_;
  std::string shown_ranges_;
  std::set<std::shared_ptr<Try>> tries_;
  int described_nodes_ = -1;
  std::string about_;  // Cluster::about for so many nodes
};

}  // namespace harness

// Runs a core as a server: an event loop with sockets, peer links, storage and clocks around a step function.
//
//   Runtime runtime(std::move(options), [&](Instant now, WallTime wall, Input&& input) { return node.step(…); });
//   if (auto ready = runtime.start(); !ready) …
//   return runtime.run();
//
// In each turn of the loop, the waiting inputs are passed to the core, their Persists are committed as a batch, and
// each connection's output is sent with one write. start() and run() use one thread; only stop() may be called from
// another.
#pragma once

#include <array>
#include <atomic>
#include <chrono>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <tl/expected.hpp>
#include <vector>

#include "node/node.h"
#include "node/runtime/address.h"
#include "node/runtime/connection.h"
#include "node/runtime/inbox.h"
#include "node/runtime/loop.h"
#include "node/runtime/peer_link.h"
#include "node/runtime/server.h"
#include "node/runtime/storage.h"
#include "node/runtime/storage_thread.h"

namespace node {

struct RuntimeOptions {
  std::string name;  // this node's name
  // The address to listen on; unless it is a wildcard, links to peers also use its IP address as their source.
  Address listen;
  int inherited_fd = -1;  // an inherited listening socket to serve as well; -1: none
  size_t max_clients = 10'000;
  Duration max_queue_delay{0};            // how long a client's request may wait (AdmissionControl); 0: no limit
  std::array<uint64_t, 2> incarnation{};  // 128 random bits, passed to the core in Start
  std::unique_ptr<Storage> storage;
  std::string remark;  // text for the end of the "ready" log line
  ConnectionLimits limits;
  PeerLinkOptions links;
  std::function<void(std::span<const Input* const>)> prefetch;  // Node::prefetch; may be empty
};

class Runtime {
 public:
  using Step = std::function<Effects(Instant now, WallTime wall, Input&& input)>;

  Runtime(RuntimeOptions options, Step step);
  ~Runtime();

  // Opens the listening sockets, and loads the stored items into the core. The error says what failed and why.
  tl::expected<void, std::string> start();
  // Runs until stop() or a Halt effect. Returns the exit code: 0, or that of the Halt.
  int run();
  // Makes run() stop accepting requests, commit and answer the accepted ones, and return. Safe from any thread or
  // signal handler.
  void stop();

  const Address& address() const { return server_.listen_address(); }

 private:
  tl::expected<void, std::string> load(std::array<size_t, kTables.size()>& counts);
  void turn();
  // Passes the inbox's inputs to the core; inputs that arise meanwhile wait for the next round. Clients' requests run
  // only until the time `until`. The rest wait for the next turn, behind any new messages from peers.
  void round(Instant until);
  void step(WallTime wall, Input&& input);
  void prefetch(auto next, auto end);
  void look_at_the_queue();
  void collect_from_storage();
  void carry_out(Effect& effect);
  void log(const std::string& text);
  void set_alarm();
  void set_links(const Links& links);
  int shut_down();

  RuntimeOptions options_;
  Step step_;
  LoopPtr loop_;
  Wakeup wakeup_;
  EventPtr alarm_event_;
  Inbox inbox_;
  std::vector<Input> stepping_;  // the inputs of the current round; kept to avoid allocations
  Instant now_{0};
  size_t steps_ = 0;   // steps in this round
  size_t served_ = 0;  // clients' requests served, not refused, in this turn
  std::vector<Persist> batch_;
  uint64_t last_persist_ = 0;     // for memory storage: the number of the batch's last Persist; 0: none
  std::optional<Instant> alarm_;  // the time at which the core wants its next Alarm
  std::optional<Instant> armed_;  // the time for which alarm_event_ is set
  std::optional<Halt> halt_;
  bool ready_ = false;  // the "ready" line has been logged
  std::atomic<bool> stop_asked_ = false;
  Server server_;
  std::map<std::string, std::unique_ptr<PeerLink>> links_;
  std::unique_ptr<StorageThread> storage_;
};

}  // namespace node

// Runs the node's core, a state machine without I/O, as a server. The runtime supplies the event loop, sockets, peer
// links, storage and clocks.
//
//   Runtime runtime(std::move(options), [&](Instant now, WallTime wall, …) { return node.step(…); });
//   if (auto ready = runtime.start(); !ready) …
//   return runtime.run();
//
// Each iteration of the loop passes the waiting inputs to the core, commits the resulting storage writes as one batch,
// and sends each connection's output with one write.
//
// start() and run() use one thread; only stop() may be called from another.
#pragma once

#include <array>
#include <atomic>
#include <chrono>
#include <expected>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "node/node.h"
#include "node/ring/directory.h"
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
  // The address to listen on. Unless it is a wildcard, its IP address is also the source address of connections to
  // peers.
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
  using Step = std::function<Effects(Instant now, WallTime wall, Input&& input, Effects spent)>;  // as Node::step

  Runtime(RuntimeOptions options, Step step);
  ~Runtime();

  // Opens the listening sockets, and loads the stored items into the core. The error says what failed and why.
  std::expected<void, std::string> start();
  // Runs until stop() or a Halt effect. Returns the exit code: 0, or that of the Halt.
  int run();
  // Makes run() stop accepting requests, commit and answer the accepted ones, and return. Safe from any thread or
  // signal handler.
  void stop();

  const Address& address() const { return server_.listen_address(); }

 private:
  std::expected<void, std::string> load(std::array<size_t, kTables.size()>& counts);
  void turn();
  // Passes the inputs that are now in the inbox to the core. Inputs that arrive meanwhile wait for the next call.
  // Client requests are served only until the time `until`. The remaining requests wait for the next turn of the event
  // loop, behind any new messages from peers.
  void round(Instant until);
  void step(WallTime wall, Input&& input);
  void prefetch();
  void look_at_the_queue();
  void collect_from_storage();
  void carry_out(Effect& effect);
  void send(Send& message);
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
  std::vector<Input> stepping_;  // the inputs that round() is handling; a member to avoid allocations
  Effects effects_;              // of the latest step; a member for the same reason
  Instant now_{0};
  size_t steps_ = 0;   // inputs passed to the core in this call of round()
  size_t served_ = 0;  // client requests served in this loop iteration, not counting refused ones
  std::vector<Persist> batch_;
  // The sequence number of the latest storage write in this loop iteration, or 0 if there is none. Used only with
  // memory storage.
  uint64_t last_persist_ = 0;
  std::optional<Instant> alarm_;  // the time at which the core wants its next Alarm
  std::optional<Instant> armed_;  // the time for which alarm_event_ is set
  std::optional<Halt> halt_;
  bool ready_ = false;  // the "ready" line has been logged
  std::atomic<bool> stop_asked_ = false;
  Server server_;
  struct Peer {
    std::unique_ptr<PeerLink> link;
    std::unique_ptr<PeerLink> heartbeats;  // opened for the first one
  };
  std::vector<Peer> peers_;  // in the order of linked_
  Directory linked_;
  Words greeting_;
  std::unique_ptr<StorageThread> storage_;
};

}  // namespace node

// The warden: a child of the harness that owns the namespaces of a cluster and starts all node processes.
//
// Why a process of its own:
// - It is the first process of a process namespace: when it ends, however it ends, the kernel kills everything in that
//   namespace, paused processes and grandchildren included. It dies with the harness (PR_SET_PDEATHSIG, and the end of
//   the socket between them).
// - It mounts the /proc of that namespace, so that nodes find their own ids there. Where that is refused, as in
//   containers that hide parts of /proc, there is no process namespace, and the keepers alone clean up (base/keeper.h).
// - It has one thread, so it may fork at any time and enter namespaces, whichever thread of the harness asks for it.
// - If this machine refuses a kind of namespace, the warden fails, and the harness can still try another kind.
//
// It is a fork of the harness without exec, and serves as the agent (agent/agent.h) of all hosts and of the hub.
#pragma once

#include <sys/types.h>

#include <memory>
#include <string>
#include <tl/expected.hpp>
#include <vector>

#include "harness/hosts/agent/channel.h"
#include "harness/hosts/local/local_hosts.h"
#include "harness/hosts/posix.h"

namespace harness {

// The name of the machine in the middle of the network (star.h).
inline constexpr char kHub[] = "hub";

// The object through which the harness controls the warden process.
class Warden {
 public:
  struct Setup {
    LocalHosts::Way way;
    const std::vector<Host>& hosts;
    std::string folder;  // for logs
    uint64_t memory_mb;  // the memory limit of each node
  };
  // Starts the warden, and returns when the network of the hosts is ready. The calling process must have one thread.
  // The warden dies with that thread, so the thread must outlive all others.
  static tl::expected<std::unique_ptr<Warden>, std::string> spawn(const Setup& setup);

  Warden(pid_t pid, Fd socket) : pid_(pid), socket_(std::move(socket)) {}
  ~Warden();  // returns when nothing of the warden and its processes is left
  Warden(const Warden&) = delete;
  Warden& operator=(const Warden&) = delete;

  Channel channel() const { return {socket_.get(), socket_.get()}; }
  // Moves the calling process, which must have one thread, into the hub's network namespace.
  Status enter_hub(LocalHosts::Way way) const;

 private:
  const pid_t pid_;
  const Fd socket_;
};

}  // namespace harness

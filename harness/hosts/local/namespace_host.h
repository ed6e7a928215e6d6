// The namespace host: a child of the harness that owns the namespaces of a cluster and starts all node processes.
//
// Why it is a separate process:
// - It is the first process of a PID namespace. When it ends for any reason, the kernel kills everything in that
//   namespace, including paused processes and grandchildren. It dies with the harness, by PR_SET_PDEATHSIG or
//   when the socket between them closes.
// - It mounts a /proc for that namespace, so that nodes find their own PIDs there. Containers that hide parts of /proc
//   refuse this mount. Then no PID namespace is used, and each program's subreaper (base/subreaper.h) cleans up.
// - It makes the nodes' view of the files (guard/view.h), because only it can give them that /proc.
// - It is single-threaded, so it can fork and enter namespaces at any time, on behalf of any thread of the harness.
// - If this machine refuses a kind of namespace, only this process fails, and the harness can try another kind.
//
// It is a fork of the harness without exec. It serves as the agent (agent/agent.h) of all hosts and of the hub.
#pragma once

#include <sys/types.h>

#include <expected>
#include <memory>
#include <string>
#include <vector>

#include "harness/base/subprocess.h"
#include "harness/base/system_calls.h"
#include "harness/hosts/agent/channel.h"
#include "harness/hosts/local/local_hosts.h"

namespace harness {

// The machine name of the hub: the network namespace that routes packets between the hosts (star.h).
inline constexpr char kHub[] = "hub";

// The object through which the harness controls the namespace host.
class NamespaceHost {
 public:
  struct Setup {
    LocalHosts::Way way;
    const std::vector<Host>& hosts;
    std::string folder;    // for logs
    ProcessLimits limits;  // of each node
    const std::optional<GuardScope>& guard;
    const ImageSetup& images;
  };
  // Starts the namespace host, and returns when the network of the hosts is ready. The calling process must have one
  // thread. The namespace host dies with that thread, so the thread must outlive all others.
  static std::expected<std::unique_ptr<NamespaceHost>, std::string> spawn(const Setup& setup);

  NamespaceHost(pid_t pid, Fd socket) : pid_(pid), socket_(std::move(socket)) {}
  ~NamespaceHost();  // waits until the namespace host and all its descendants have ended
  NamespaceHost(const NamespaceHost&) = delete;
  NamespaceHost& operator=(const NamespaceHost&) = delete;

  Channel channel() const { return {socket_.get(), socket_.get()}; }
  // Moves the calling process, which must have one thread, into the hub's network namespace.
  Status enter_hub(LocalHosts::Way way) const;

  FileGuard guard;
  std::string why_no_view;  // empty if there is one, or none was wanted
  Fd unguarded_mounts;      // the mount namespace for clients, if there is no view
  Fd image_places;

 private:
  const pid_t pid_;
  const Fd socket_;
};

}  // namespace harness

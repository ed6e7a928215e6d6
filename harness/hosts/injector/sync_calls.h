// Brings a node's calls of sync(2) and syncfs(2) to its Disk. The kernel does not tell a FUSE file system of them, so a
// seccomp filter hands them to the server instead of carrying them out.
#pragma once

#include <linux/seccomp.h>
#include <sys/syscall.h>
#include <sys/types.h>

#include <expected>
#include <memory>
#include <string>

#include "harness/base/system_calls.h"

namespace harness::faults {

// Installs the filter for this process and its descendants, and returns the descriptor at which their calls arrive.
// Their moves arrive there too (harness/base/moves.h). Needs the same privilege as a mount.
std::expected<Fd, std::string> intercept_sync_calls();

// One call, whose thread waits for reply().
//
// What the node has written to mapped files is still in the kernel's cache. A child process makes the kernel write it
// to the mount; the server itself cannot wait for that, because it has to serve those writes.
class SyncCall {
 public:
  // Takes a call that watch_moves() has sent, or returns null if none waits. Closes `socket` when no more can come.
  static std::unique_ptr<SyncCall> receive(Fd& socket, const std::string& folder);
  SyncCall(Fd listener, const seccomp_notif& call, const std::string& folder);
  ~SyncCall();  // unless is_flushed(), the node's mount must be closed first

  pid_t thread() const { return static_cast<pid_t>(call_.pid); }
  bool can_fail() const { return call_.data.nr == SYS_syncfs; }
  bool is_flushed();        // true once the mount has seen all that the node wrote before the call
  bool is_awaited() const;  // false if the thread has died
  void reply(int error) const;

 private:
  const Fd listener_;
  const seccomp_notif call_;
  pid_t flusher_;  // positive until the child has been reaped
};

}  // namespace harness::faults

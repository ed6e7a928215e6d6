// A FUSE file system that forwards every call to the real folder beneath it, and reports changes and syncs to the Disk.
// It works for any program, including Go programs, which bypass the C library.
//
// Not supported: extended attributes and RENAME_EXCHANGE. For sync(2) and syncfs(2), see sync_calls.h.
#pragma once

#include <expected>
#include <memory>
#include <string>

#include "harness/base/system_calls.h"

struct fuse_req;

namespace harness::faults {

class Disk;

// Call this in the process that will use the folder. It enters a new mount namespace, mounts /dev/fuse over the folder,
// and returns the open device. The mount ends with the last process of that namespace, so it is never left behind.
std::expected<Fd, std::string> mount_over(const std::string& folder);

// The server side of one FUSE mount: it answers the requests from the FUSE device.
class Mount {
 public:
  static std::expected<std::unique_ptr<Mount>, std::string> create(Disk& disk, const std::string& folder, Fd device);
  virtual ~Mount() = default;

  virtual int fd() const = 0;
  // Answers requests that are waiting. False when the mount is gone.
  virtual bool serve() = 0;
};

// For a request that Disk::sync() has received.
struct SyncCaller {
  pid_t thread = 0;
  bool interrupted = false;
};
SyncCaller caller_of(fuse_req* request);
void answer_sync(fuse_req* request, int error);

}  // namespace harness::faults

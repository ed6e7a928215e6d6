// Replaces mount.cc in a build without libfuse. Nothing can be mounted, so no request ever arrives.
#include <cstdlib>

#include "harness/hosts/injector/mount.h"

namespace harness::faults {

constexpr const char* kWithoutFuse = "this harness was built without libfuse3 (Debian: libfuse3-dev)";

std::expected<Fd, std::string> mount_over(const std::string&) { return std::unexpected<std::string>(kWithoutFuse); }

std::expected<std::unique_ptr<Mount>, std::string> Mount::create(Disk&, const std::string&, Fd) {
  return std::unexpected<std::string>(kWithoutFuse);
}

SyncCaller caller_of(fuse_req*) { std::abort(); }
void answer_sync(fuse_req*, int) { std::abort(); }

}  // namespace harness::faults

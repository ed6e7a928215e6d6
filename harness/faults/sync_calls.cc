#include "harness/faults/sync_calls.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <linux/seccomp.h>
#include <poll.h>
#include <seccomp.h>
#include <sys/ioctl.h>
#include <sys/statvfs.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include <utility>
#include "harness/base/call_filter.h"

namespace harness::faults {
namespace {

pid_t start_flusher(const std::string& mounted_folder) {
  const pid_t child = fork();
  if (child != 0) return child;
  closefrom(0);  // a copy of the FUSE device would keep the mount, and this process, waiting after the server's end
  const int folder = open(mounted_folder.c_str(), O_RDONLY | O_CLOEXEC);
  syncfs(folder);
  // syncfs only queues the writes. Requests are served in order, so they are done when this one is answered.
  struct statvfs ignored = {};
  fstatvfs(folder, &ignored);
  _exit(0);
}

}  // namespace

tl::expected<Fd, std::string> intercept_sync_calls() {
  const auto filter = compile_filter({{SYS_sync, SCMP_ACT_NOTIFY}, {SYS_syncfs, SCMP_ACT_NOTIFY}}, SCMP_ACT_ALLOW);
  if (!filter) return tl::unexpected(filter.error());
  // Since Linux 5.19 a call that the server has taken can wait through signals, as a real sync does.
  constexpr unsigned long kWaitThroughSignals = 1 << 5;
  for (const unsigned long flag : {kWaitThroughSignals, 0UL}) {
    if (Fd listener{install_filter(*filter, SECCOMP_FILTER_FLAG_NEW_LISTENER | flag)}) return listener;
  }
  return errno_error("installing a seccomp filter");
}

std::unique_ptr<SyncCall> SyncCall::receive(Fd& listener, const std::string& folder) {
  pollfd state = {.fd = listener.get(), .events = POLLIN, .revents = 0};
  poll(&state, 1, 0);
  if ((state.revents & POLLHUP) != 0) listener.close();
  seccomp_notif call = {};
  if (state.revents != POLLIN || ioctl(listener.get(), SECCOMP_IOCTL_NOTIF_RECV, &call) != 0) return nullptr;
  return std::make_unique<SyncCall>(Fd(fcntl(listener.get(), F_DUPFD_CLOEXEC, 0)), call, folder);
}

SyncCall::SyncCall(Fd listener, const seccomp_notif& call, const std::string& folder)
    : listener_(std::move(listener)),
      call_(call),
      flusher_(start_flusher(fmt::format("/proc/{}/root{}", call.pid, folder))) {}

SyncCall::~SyncCall() {
  if (flusher_ > 0) waitpid(flusher_, nullptr, 0);
}

bool SyncCall::is_flushed() {
  if (flusher_ > 0 && waitpid(flusher_, nullptr, WNOHANG) != 0) flusher_ = 0;
  return flusher_ <= 0;
}

bool SyncCall::is_awaited() const { return seccomp_notify_id_valid(listener_.get(), call_.id) == 0; }

void SyncCall::reply(int error) const {
  seccomp_notif_resp response = {.id = call_.id, .val = 0, .error = -error, .flags = 0};
  ioctl(listener_.get(), SECCOMP_IOCTL_NOTIF_SEND, &response);
}

}  // namespace harness::faults

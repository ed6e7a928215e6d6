#include "harness/hosts/injector/sync_calls.h"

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

#include "harness/base/moves.h"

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

std::expected<Fd, std::string> intercept_sync_calls() {
  const auto filter = compile_move_filter({{SYS_sync, SCMP_ACT_NOTIFY}, {SYS_syncfs, SCMP_ACT_NOTIFY}});
  if (!filter) return std::unexpected(filter.error());
  if (Fd listener = install_listener(*filter)) return listener;
  return errno_error("installing a seccomp filter");
}

std::unique_ptr<SyncCall> SyncCall::receive(Fd& socket, const std::string& folder) {
  pollfd state = {.fd = socket.get(), .events = POLLIN, .revents = 0};
  if (poll(&state, 1, 0) <= 0) return nullptr;
  seccomp_notif call = {};
  Parcel parcel = receive_parcel(socket.get(), sizeof call);
  if (parcel.text.copy(reinterpret_cast<char*>(&call), sizeof call) == sizeof call)
    return std::make_unique<SyncCall>(std::move(parcel.descriptors[0]), call, folder);
  socket.close();
  return nullptr;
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

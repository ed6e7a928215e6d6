// Names the system calls of a node at which a schedule can make it crash (nemesis/crash_point.h), or an inspector can
// stop it (inspector.h).
#include <sys/stat.h>
#include <sys/syscall.h>

#include <algorithm>

#include "harness/simulation/linux/kernel.h"
#include "harness/virtual_time/calls.h"
#include "harness/virtual_time/transfers.h"

namespace harness::servers {
namespace {

using PointCall = nemesis::CrashPoint::Call;

struct PointRow {
  long number;
  PointCall call;
  int descriptor = kNone, path = kNone;  // the arguments that name the file
};
constexpr PointRow kPointRows[] = {
    {SYS_write, PointCall::kWrite, 0},
    {SYS_writev, PointCall::kWrite, 0},
    {SYS_pwrite64, PointCall::kWrite, 0},
    {SYS_pwritev, PointCall::kWrite, 0},
    {SYS_pwritev2, PointCall::kWrite, 0},
    {SYS_sendto, PointCall::kWrite, 0},
    {SYS_sendmsg, PointCall::kWrite, 0},
    {SYS_sendfile, PointCall::kWrite, 0},
    {SYS_splice, PointCall::kWrite, 2},
    {SYS_copy_file_range, PointCall::kWrite, 2},
    {SYS_io_submit, PointCall::kWrite},
    {SYS_fsync, PointCall::kSync, 0},
    {SYS_fdatasync, PointCall::kSync, 0},
    {SYS_syncfs, PointCall::kSync, 0},
    {SYS_sync, PointCall::kSync},
    {SYS_msync, PointCall::kSync},
    {SYS_rename, PointCall::kRename, kNone, 0},
    {SYS_renameat, PointCall::kRename, 0, 1},
    {SYS_renameat2, PointCall::kRename, 0, 1},
    {SYS_unlink, PointCall::kUnlink, kNone, 0},
    {SYS_rmdir, PointCall::kUnlink, kNone, 0},
    {SYS_unlinkat, PointCall::kUnlink, 0, 1},
};

}  // namespace

std::optional<nemesis::CrashPoint> point_before(Kernel& kernel, const vtime::Call& call) {
  const auto* row = std::ranges::find(kPointRows, call.tracee.call(), &PointRow::number);
  if (row == std::end(kPointRows)) return std::nullopt;
  if (row->descriptor == kNone && row->path == kNone) return nemesis::CrashPoint{.call = row->call};
  if (row->path == kNone) {
    const ino_t inode =
        row->descriptor == 0 ? inode_of_socket(call.first_status()) : inode_of_socket(call.descriptor(row->descriptor));
    if (const Socket* socket = kernel.tcp.find(inode)) {
      if (socket->remote.is_loopback()) return std::nullopt;
      return nemesis::CrashPoint{.call =
                                     socket->remote.ip == Network::kClients ? PointCall::kAnswer : PointCall::kSend};
    }
  }
  const std::string name = kernel.disk->name_of(
      row->path == kNone ? call.descriptor(row->descriptor)
                         : open_as(call, row->descriptor, call.tracee.text_at(call.tracee.argument(row->path)), false));
  return name.empty() ? std::nullopt : std::optional(nemesis::CrashPoint{.call = row->call, .file = name});
}

std::optional<NodeMoment> moment_of_write(const Inspection& inspection, const vtime::Call& call) {
  constexpr size_t kMaxPart = 1 << 20;
  const vtime::Tracee& tracee = call.tracee;
  if (tracee.call() != SYS_write && tracee.call() != SYS_writev && tracee.call() != SYS_pwrite64) return std::nullopt;
  const auto goes_to = [&written = call.first_status()](const std::filesystem::path& file) {
    struct stat status {};
    return ::stat(file.c_str(), &status) == 0 && status.st_dev == written.st_dev && status.st_ino == written.st_ino;
  };
  const bool is_log = goes_to(inspection.log);
  if (!is_log && !goes_to(inspection.assertions)) return std::nullopt;
  NodeMoment moment{is_log ? NodeMoment::Kind::kLog : NodeMoment::Kind::kAssertions};
  const vtime::Buffer given{tracee.argument(1), tracee.argument(2)};
  for (const vtime::Buffer& part : tracee.call() == SYS_writev ? buffers_in(tracee, given) : std::vector{given}) {
    std::string bytes(std::min(part.size, kMaxPart), '\0');
    if (tracee.read(part.begin, bytes.data(), bytes.size())) moment.text += bytes;
  }
  return moment;
}

}  // namespace harness::servers

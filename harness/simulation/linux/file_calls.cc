// The calls that change files on a host's disk. Each change is logged before the kernel makes it.
#include <fcntl.h>
#include <fmt/format.h>
#include <linux/openat2.h>
#include <sys/stat.h>
#include <sys/statfs.h>
#include <sys/statvfs.h>
#include <sys/syscall.h>
#include <sys/uio.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <climits>
#include <limits>
#include <string_view>

#include "harness/simulation/linux/kernel.h"
#include "harness/virtual_time/calls.h"
#include "harness/virtual_time/transfers.h"

namespace harness::servers {
namespace {

using vtime::Call;
using vtime::Outcome;
using Condition = Disk::Condition;

uint64_t argument_or(const Call& call, int index, uint64_t otherwise) {
  return index == kNone ? otherwise : call.tracee.argument(index);
}

off_t size_of(const faults::SharedFile& file) { return ::lseek(file->fd.get(), 0, SEEK_END); }

bool is_writable(const Fd& descriptor) { return (::fcntl(descriptor.get(), F_GETFL) & O_ACCMODE) != O_RDONLY; }

bool lacks_room(Disk& disk, const faults::SharedFile& file) {
  return disk.fails_by(Condition::kFillDisk, {FileEffect::Call::kWrite, {file->inode}});
}

void touch(Disk& disk, const Call& call, std::optional<ino_t> inode) {
  if (inode) disk.touch(*inode, vtime::to_timespec(call.scheduler.read_clock(CLOCK_REALTIME)));
}

// ---- Contents

Handled on_any_write(Kernel& kernel, const Call& call, int argument, off_t offset, uint64_t size, uint64_t flags = 0) {
  const auto synced = log_write(*kernel.disk, call, {call.descriptor(argument), offset, size, flags});
  if (!synced) return call.answer(-synced.error());
  if (!*synced) return {};
  if (call.tracee.call() == SYS_splice) return kernel.refuse("splices into a file that is open with O_DSYNC");
  const long written = call.tracee.run_instead(call.tracee);
  return written <= 0 ? Outcome::kAnswered : begin_sync(kernel, call, {.files = {(*synced)->inode}, .result = written});
}

// The write that fills a disk may store a part of its bytes.
Handled write_part(Disk& disk, const Call& call, off_t offset, vtime::Buffer bytes) {
  if (disk.condition() != Condition::kFillDisk) return {};
  const Fd descriptor = call.descriptor(0);
  const faults::SharedFile file = disk.file_of(descriptor);
  const int mode = ::fcntl(descriptor.get(), F_GETFL);
  if (!file || bytes.size == 0 || !is_writable(descriptor) || (mode & (O_DSYNC | O_DIRECT)) != 0) return {};
  const off_t end = size_of(file);
  if ((mode & O_APPEND) == 0 && (offset < 0 ? ::lseek(descriptor.get(), 0, SEEK_CUR) : offset) != end) return {};
  const off_t room = disk.last_room(end, static_cast<off_t>(std::min<size_t>(bytes.size, INT_MAX)));
  if (room == 0 || !lacks_room(disk, file)) return {};
  touch(disk, call, file->inode);
  disk.before_change(file, end, room);
  call.run_instead(offset < 0 ? SYS_write : SYS_pwrite64,
                   {call.tracee.argument(0), bytes.begin, static_cast<uint64_t>(room), static_cast<uint64_t>(offset)});
  return Outcome::kAnswered;
}

template <int kOffset>
Handled on_write(Kernel& kernel, const Call& call) {
  const auto offset = static_cast<off_t>(argument_or(call, kOffset, ~0ul));
  const vtime::Buffer bytes{call.tracee.argument(1), call.tracee.argument(2)};
  if (const Handled cut = write_part(*kernel.disk, call, offset, bytes)) return cut;
  return on_any_write(kernel, call, 0, offset, bytes.size);
}

template <int kOffset, int kFlags>
Handled on_writev(Kernel& kernel, const Call& call) {
  const auto offset = static_cast<off_t>(argument_or(call, kOffset, ~0ul));
  const uint64_t flags = argument_or(call, kFlags, 0);
  const auto parts = vtime::buffers_in(call.tracee, {call.tracee.argument(1), call.tracee.argument(2)});
  if (const Handled cut = parts.empty() || flags != 0 ? Handled() : write_part(*kernel.disk, call, offset, parts[0]))
    return cut;
  uint64_t size = 0;
  for (const vtime::Buffer& part : parts) size += part.size;
  return on_any_write(kernel, call, 0, offset, size, flags);
}

Handled on_send_to_file(Kernel& kernel, const Call& call) {
  return on_any_write(kernel, call, 0, -1, call.tracee.argument(3));
}

Handled on_copy(Kernel& kernel, const Call& call) {
  const vtime::Address offset = call.tracee.argument(3);
  return on_any_write(kernel, call, 2, offset == 0 ? -1 : call.tracee.get<off_t>(offset), call.tracee.argument(4));
}

Handled log_new_size(Disk& disk, const Call& call, const faults::SharedFile& file, off_t size) {
  if (file) touch(disk, call, file->inode);
  if (!file || !disk.logs() || size < 0 || size == size_of(file)) return {};
  const off_t before = size_of(file);
  if (size > before && lacks_room(disk, file)) return call.answer(-ENOSPC);
  disk.before_change(file, size, std::max<off_t>(0, before - size), true);
  return {};
}

Handled on_ftruncate(Kernel& kernel, const Call& call) {
  return log_new_size(*kernel.disk, call, kernel.disk->file_of(call.descriptor(0)),
                      static_cast<off_t>(call.tracee.argument(1)));
}

// Nothing is set aside, because that would be memory.
Handled on_fallocate(Kernel& kernel, const Call& call) {
  const vtime::Tracee& tracee = call.tracee;
  const faults::SharedFile file = kernel.disk->file_of(call.descriptor(0));
  const auto offset = static_cast<off_t>(tracee.argument(2)),
             end = static_cast<off_t>(tracee.argument(2) + tracee.argument(3));
  if (!file || offset < 0 || end <= offset || !is_writable(call.descriptor(0))) return {};
  if ((tracee.int_argument(1) & ~FALLOC_FL_KEEP_SIZE) != 0) {
    if (kernel.disk->logs()) kernel.disk->before_change(file, offset, end - offset);
    return {};
  }
  if (end <= size_of(file)) return call.answer(0);
  if (tracee.int_argument(1) != 0) return call.answer(lacks_room(*kernel.disk, file) ? -ENOSPC : 0);
  if (const Handled full = log_new_size(*kernel.disk, call, file, end)) return full;
  return call.answer(::ftruncate(call.descriptor(0).get(), end) == 0 ? 0 : -errno);
}

// ---- Names

// The path from the root of the program, which may have called chroot(2). Links of /proc are followed here, because
// openat2(2) does not follow them.
std::filesystem::path absolute_path(const std::filesystem::path& own, int from, std::filesystem::path path) {
  std::filesystem::path link = from == AT_FDCWD ? "cwd" : fmt::format("fd/{}", from);
  if (path.is_absolute()) {
    constexpr std::string_view kFolders[] = {"/proc/self/fd/", "/proc/thread-self/fd/", "/dev/fd/"};
    const std::string text = path;
    const auto* folder = std::ranges::find_if(kFolders, [&text](auto each) { return text.starts_with(each); });
    if (folder == std::end(kFolders)) return path;
    const size_t end = std::min(text.find('/', folder->size()), text.size());
    link = "fd/" + text.substr(folder->size(), end - folder->size());
    path = std::filesystem::path(text.substr(end)).relative_path();
  }
  std::error_code ignored;
  const auto start = read_symlink(own / link, ignored).lexically_relative(read_symlink(own / "root", ignored));
  return path.empty() ? start : start / path;
}

std::string path_in(const Call& call, int argument) { return call.tracee.text_at(argument_or(call, argument, 0)); }

// The entry of a folder that a call names. It has no folder if that is not on the disk.
struct Entry : faults::Name {
  struct stat status = {};      // zeros if it does not exist
  bool must_be_folder = false;  // the path ends in a slash
  uint64_t mount = 0;           // through which the node sees the folder
  bool is_read_only = false;    // that mount

  Entry(Disk& disk, const Call& call, int folder_argument, int path_argument) {
    std::string given = path_in(call, path_argument);
    must_be_folder = given.ends_with('/');
    const std::filesystem::path path = given.erase(given.find_last_not_of('/') + 1);
    name = path.filename();
    if (name.empty() || name == "." || name == "..") return;
    const Fd seen = open_as(call, folder_argument, path.parent_path());
    folder = disk.file_of(seen);
    if (!folder) return;
    struct statvfs about {};
    is_read_only = ::fstatvfs(seen.get(), &about) == 0 && (about.f_flag & ST_RDONLY) != 0;
    mount = mount_of(seen);
    look();
  }

  void look() {
    if (folder) ::fstatat(folder->fd.get(), name.c_str(), &status, AT_SYMLINK_NOFOLLOW);
  }
  bool exists() const { return status.st_ino != 0; }
  bool is_folder() const { return S_ISDIR(status.st_mode); }
};

Handled create(Disk& disk, const Call& call, Entry entry) {
  if (!entry.folder || entry.exists()) return {};
  if (disk.fails_by(Condition::kFillDisk, {FileEffect::Call::kCreate, entry.place()})) return call.answer(-ENOSPC);
  if (call.tracee.run_instead(call.tracee) < 0) return Outcome::kAnswered;
  if (disk.logs()) disk.unsynced().created(entry);
  entry.look();
  touch(disk, call, entry.folder->inode);
  if (entry.is_folder() || entry.status.st_nlink == 1) touch(disk, call, entry.status.st_ino);
  return Outcome::kAnswered;
}

template <int kFolder, int kPath>
Handled on_create(Kernel& kernel, const Call& call) {
  return create(*kernel.disk, call, Entry(*kernel.disk, call, kFolder, kPath));
}

template <int kFolder, int kPath, int kFlags>
Handled on_open(Kernel& kernel, const Call& call) {
  Disk& disk = *kernel.disk;
  uint64_t flags = argument_or(call, kFlags, O_CREAT | O_TRUNC);
  if (call.tracee.call() == SYS_openat2) flags = call.tracee.get<uint64_t>(flags);
  if ((flags & (O_CREAT | O_TRUNC)) == 0) return {};
  const Entry entry(disk, call, kFolder, kPath);
  if (!entry.exists()) return (flags & O_CREAT) != 0 ? create(disk, call, entry) : Handled();
  if ((flags & (O_TRUNC | O_EXCL)) != O_TRUNC || entry.is_folder()) return {};
  return log_new_size(disk, call, disk.file_of(open_as(call, kFolder, path_in(call, kPath))), 0);
}

Handled on_truncate(Kernel& kernel, const Call& call) {
  Disk& disk = *kernel.disk;
  return log_new_size(disk, call, disk.file_of(open_as(call, kNone, path_in(call, 0))),
                      static_cast<off_t>(call.tracee.argument(1)));
}

// The kernel refuses to remove a disk, or anything on the disk of another node.
void note_removal_of_disk(const Kernel& kernel, const Fd& removed) {
  std::error_code ignored;
  const auto path = std::filesystem::read_symlink(fmt::format("/proc/self/fd/{}", removed.get()), ignored);
  if (is_within(path, Sandbox::kFolder)) kernel.note_removal(path);
}

// The log carries out removals and renames itself. Those that must fail are left to the kernel.
template <int kFolder, int kPath, int kFlags>
Handled on_remove(Kernel& kernel, const Call& call) {
  const Entry entry(*kernel.disk, call, kFolder, kPath);
  if (!entry.folder && entry.name != ".")
    note_removal_of_disk(kernel, open_as(call, kFolder, path_in(call, kPath), false));
  const bool of_folder = call.tracee.call() == SYS_rmdir || (argument_or(call, kFlags, 0) & AT_REMOVEDIR) != 0;
  if (!entry.exists() || entry.is_folder() != of_folder || (entry.must_be_folder && !of_folder)) return {};
  if (entry.is_read_only) return {};
  touch(*kernel.disk, call, entry.folder->inode);
  if (!kernel.disk->logs()) return {};
  return call.answer(-kernel.disk->unsynced().remove(entry, of_folder));
}

void announce_move(const Kernel& kernel, const Call& call) {
  seccomp_notif move = {};
  move.pid = static_cast<uint32_t>(call.tracee.id());
  move.data.nr = static_cast<int>(call.tracee.call());
  for (int i = 0; i < std::ssize(move.data.args); ++i) move.data.args[i] = call.tracee.argument(i);
  kernel.note_move(move);
}

template <int kFolder, int kPath>
Handled on_link(Kernel& kernel, const Call& call) {
  announce_move(kernel, call);
  return on_create<kFolder, kPath>(kernel, call);
}

template <int kOldFolder, int kOld, int kNewFolder, int kNew, int kFlags>
Handled on_rename(Kernel& kernel, const Call& call) {
  const Entry from(*kernel.disk, call, kOldFolder, kOld), to(*kernel.disk, call, kNewFolder, kNew);
  const auto flags = static_cast<unsigned>(argument_or(call, kFlags, 0));
  if (!from.folder || !to.folder) announce_move(kernel, call);
  if (!from.exists() || !to.folder || from.status.st_ino == to.status.st_ino) return {};
  if ((from.must_be_folder || to.must_be_folder) && !from.is_folder()) return {};
  if (from.mount != to.mount || from.is_read_only) return {};
  for (const Entry* entry : {&from, &to}) touch(*kernel.disk, call, entry->folder->inode);
  if (!kernel.disk->logs()) return {};
  if (flags > RENAME_NOREPLACE) return kernel.refuse("exchanges the names of two files");
  if (to.exists() && to.is_folder() != from.is_folder()) return {};
  const int error = kernel.disk->unsynced().rename(from, to, flags == 0);
  if (error == ENOTEMPTY) return {};  // the kernel may have an earlier reason
  return call.answer(-error);
}

// ---- Times, links and free space

Handled on_utimensat(Kernel& kernel, const Call& call) {
  touch(*kernel.disk, call, kernel.disk->inode_of(open_as(call, 0, path_in(call, 1))));
  return {};
}

template <int kFolder, int kPath, int kResult, int kFlags = kNone>
Handled on_stat(Kernel& kernel, const Call& call) {
  const bool follows = call.tracee.call() != SYS_lstat && (argument_or(call, kFlags, 0) & AT_SYMLINK_NOFOLLOW) == 0;
  const auto status = kernel.disk->status_of(open_as(call, kFolder, path_in(call, kPath), follows));
  if (!status) return {};
  if (call.tracee.run_instead(call.tracee) != 0) return Outcome::kAnswered;
  const bool extended = call.tracee.call() == SYS_statx;
  static_assert(sizeof(statx_timestamp) == sizeof(timespec));
  const std::vector<timespec> times(extended ? 4 : 3, status->st_mtim);
  const size_t first = extended ? offsetof(struct statx, stx_atime) : offsetof(struct stat, st_atim);
  call.tracee.write(call.tracee.argument(kResult) + first, times.data(), times.size() * sizeof(timespec));
  const size_t links = extended ? offsetof(struct statx, stx_nlink) : offsetof(struct stat, st_nlink);
  call.tracee.put(call.tracee.argument(kResult) + links, static_cast<uint32_t>(status->st_nlink));
  return Outcome::kAnswered;
}

template <int kFolder, int kPath>
Handled on_statfs(Kernel& kernel, const Call& call) {
  if (kernel.disk->condition() != Condition::kFillDisk) return {};
  if (!kernel.disk->inode_of(open_as(call, kFolder, path_in(call, kPath)))) return {};
  if (call.tracee.run_instead(call.tracee) != 0) return Outcome::kAnswered;
  auto space = call.tracee.get<struct statfs>(call.tracee.argument(1));
  space.f_bfree = space.f_bavail = 0;
  call.tracee.put(call.tracee.argument(1), space);
  return Outcome::kAnswered;
}

constexpr KernelHandler kFileHandlers[] = {
    {SYS_utimensat, on_utimensat},
    {SYS_stat, on_stat<kNone, 0, 1>},
    {SYS_lstat, on_stat<kNone, 0, 1>},
    {SYS_fstat, on_stat<0, kNone, 1>},
    {SYS_newfstatat, on_stat<0, 1, 2, 3>},
    {SYS_statx, on_stat<0, 1, 4, 2>},
    {SYS_write, on_write<kNone>},
    {SYS_pwrite64, on_write<3>},
    {SYS_sendfile, on_send_to_file},
    {SYS_writev, on_writev<kNone, kNone>},
    {SYS_pwritev, on_writev<3, kNone>},
    {SYS_pwritev2, on_writev<3, 5>},
    {SYS_copy_file_range, on_copy},
    {SYS_splice, on_copy},
    {SYS_ftruncate, on_ftruncate},
    {SYS_truncate, on_truncate},
    {SYS_fallocate, on_fallocate},
    {SYS_statfs, on_statfs<kNone, 0>},
    {SYS_fstatfs, on_statfs<0, kNone>},
    {SYS_creat, on_open<kNone, 0, kNone>},
    {SYS_open, on_open<kNone, 0, 1>},
    {SYS_openat, on_open<0, 1, 2>},
    {SYS_openat2, on_open<0, 1, 2>},
    {SYS_mkdir, on_create<kNone, 0>},
    {SYS_mkdirat, on_create<0, 1>},
    {SYS_mknod, on_create<kNone, 0>},
    {SYS_mknodat, on_create<0, 1>},
    {SYS_link, on_link<kNone, 1>},
    {SYS_linkat, on_link<2, 3>},
    {SYS_symlink, on_create<kNone, 1>},
    {SYS_symlinkat, on_create<1, 2>},
    {SYS_unlink, on_remove<kNone, 0, kNone>},
    {SYS_rmdir, on_remove<kNone, 0, kNone>},
    {SYS_unlinkat, on_remove<0, 1, 2>},
    {SYS_rename, on_rename<kNone, 0, kNone, 1, kNone>},
    {SYS_renameat, on_rename<0, 1, 2, 3, kNone>},
    {SYS_renameat2, on_rename<0, 1, 2, 3, 4>},
};

}  // namespace

std::span<const KernelHandler> file_handlers() { return kFileHandlers; }

Fd open_as(const Call& call, int folder_argument, const std::filesystem::path& given, bool follows) {
  const auto from = static_cast<int>(argument_or(call, folder_argument, static_cast<uint64_t>(AT_FDCWD)));
  if (given.empty() && from != AT_FDCWD) return call.descriptor(folder_argument);
  const std::filesystem::path own = fmt::format("/proc/{}", call.tracee.id()), path = absolute_path(own, from, given);
  const Fd root(::open((own / "root").c_str(), O_PATH | O_CLOEXEC));
  const open_how how{O_PATH | O_CLOEXEC | (follows ? 0U : O_NOFOLLOW), 0, RESOLVE_IN_ROOT};
  long opened = 0;
  do {  // a rename anywhere on the machine can disturb it
    opened = ::syscall(SYS_openat2, root.get(), path.c_str(), &how, sizeof how);
  } while (opened < 0 && errno == EAGAIN);
  return Fd(static_cast<int>(opened));
}

std::expected<faults::SharedFile, int> log_write(Disk& disk, const Call& call, FileWrite write) {
  auto& [descriptor, offset, size, flags] = write;
  const std::optional<ino_t> inode = disk.inode_of(descriptor);
  touch(disk, call, inode);
  const faults::SharedFile file = inode && disk.logs() ? disk.file_of(descriptor) : nullptr;
  if (!file || size == 0 || !is_writable(descriptor)) return nullptr;
  const int mode = ::fcntl(descriptor.get(), F_GETFL);
  const auto length = static_cast<off_t>(std::min<uint64_t>(size, INT_MAX));
  if ((mode & O_APPEND) != 0 || (flags & RWF_APPEND) != 0) offset = size_of(file);
  if (offset < 0) offset = ::lseek(descriptor.get(), 0, SEEK_CUR);
  if (offset > size_of(file) - length && lacks_room(disk, file)) return std::unexpected(ENOSPC);
  if (offset > std::numeric_limits<off_t>::max() - length) return nullptr;  // the kernel rejects it
  disk.before_change(file, offset, length);
  return (mode & O_DSYNC) != 0 || (flags & (RWF_DSYNC | RWF_SYNC)) != 0 ? file : nullptr;
}

}  // namespace harness::servers

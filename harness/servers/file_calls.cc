// The calls that change or sync files on a host's disk. Each change is logged before the kernel makes it.
#include <fcntl.h>
#include <fmt/format.h>
#include <linux/openat2.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/sysmacros.h>
#include <sys/uio.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <climits>
#include <cstdio>
#include <fstream>

#include "harness/servers/kernel.h"
#include "harness/vtime/calls.h"

namespace harness::servers {
namespace {

using vtime::Call;
using vtime::Outcome;
using Condition = Disk::Condition;
constexpr int kNone = -1;  // in place of the index of an argument that a call does not have

uint64_t argument_or(const Call& call, int index, uint64_t otherwise) {
  return index == kNone ? otherwise : call.tracee.argument(index);
}

off_t size_of(const faults::SharedFile& file) { return ::lseek(file->fd.get(), 0, SEEK_END); }

void touch(Disk& disk, const Call& call, std::optional<ino_t> inode) {
  if (inode) disk.touch(*inode, vtime::to_timespec(call.scheduler.read_clock(CLOCK_REALTIME)));
}

// ---- Syncs

// The thread waits, and then makes its call again. So what it syncs is durable only at the end.
Handled await_disk(Kernel& kernel, const Call& call) {
  Disk& disk = *kernel.disk;
  if (!disk.logs()) return {};
  const auto [until, is_new] = kernel.waiting_until.try_emplace(call.tracee.id());
  if (is_new) until->second = call.scheduler.now + disk.next_sync_time();
  if (is_new) disk.disturbs_by(Condition::kHangDisk);
  if (disk.condition() == Condition::kHangDisk) until->second = call.after(std::chrono::milliseconds(50));
  if (until->second > call.scheduler.now) return call.repeat_after({.until = until->second});
  kernel.waiting_until.erase(until);
  // sync(2) cannot report an error.
  return call.tracee.call() != SYS_sync && disk.disturbs_by(Condition::kFailDisk) ? Handled(call.answer(-EIO))
                                                                                  : Handled();
}

Handled on_fsync(Kernel& kernel, const Call& call) {
  const faults::SharedFile file = kernel.disk->file_of(call.descriptor(0));
  if (!file) return {};
  if (const Handled waits = await_disk(kernel, call)) return waits;
  call.tracee.call() == SYS_syncfs ? kernel.disk->unsynced().write_back() : kernel.disk->unsynced().sync(file->inode);
  return call.answer(0);
}

Handled on_sync(Kernel& kernel, const Call& call) {
  if (const Handled waits = await_disk(kernel, call)) return waits;
  kernel.disk->unsynced().write_back();
  return call.answer(0);
}

Handled on_mmap(Kernel& kernel, const Call& call) {
  if (const faults::SharedFile file = kernel.disk->file_of(call.descriptor(4)))
    kernel.disk->note_mapping(file->inode, (call.tracee.int_argument(2) & PROT_WRITE) != 0);
  return {};
}

// The files of the disk that are shared in the memory which the first two arguments name.
std::vector<ino_t> mapped_files(const Disk& disk, const Call& call) {
  std::vector<ino_t> inodes;
  if (!disk.has_mappings()) return inodes;
  std::ifstream maps(fmt::format("/proc/{}/maps", call.tracee.id()));
  for (std::string line; std::getline(maps, line);) {
    uint64_t begin = 0, end = 0, inode = 0;
    unsigned major = 0, minor = 0;
    if (std::sscanf(line.c_str(), "%lx-%lx %*3cs %*x %x:%x %lu", &begin, &end, &major, &minor, &inode) == 5 &&
        makedev(major, minor) == disk.device() && end > call.tracee.argument(0) &&
        begin < call.tracee.argument(0) + call.tracee.argument(1))
      inodes.push_back(inode);
  }
  return inodes;
}

Handled on_mprotect(Kernel& kernel, const Call& call) {
  for (const ino_t inode : mapped_files(*kernel.disk, call)) kernel.disk->note_mapping(inode, true);
  return {};
}

Handled on_msync(Kernel& kernel, const Call& call) {
  if ((call.tracee.int_argument(2) & MS_SYNC) == 0) return {};
  if (const Handled waits = await_disk(kernel, call)) return waits;
  for (const ino_t inode : mapped_files(*kernel.disk, call)) kernel.disk->unsynced().sync(inode);
  return {};
}

// ---- Contents

// `offset` is negative for the descriptor's own position. `flags` are those of pwritev2(2).
Handled log_write(Kernel& kernel, const Call& call, int argument, off_t offset, uint64_t size, uint64_t flags = 0) {
  Disk& disk = *kernel.disk;
  const Fd descriptor = call.descriptor(argument);
  const std::optional<ino_t> inode = disk.inode_of(descriptor);
  touch(disk, call, inode);
  const faults::SharedFile file = inode && disk.logs() ? disk.file_of(descriptor) : nullptr;
  if (!file || size == 0) return {};
  const int mode = ::fcntl(descriptor.get(), F_GETFL);
  const auto length = static_cast<off_t>(std::min<uint64_t>(size, INT_MAX));
  if ((mode & O_APPEND) != 0 || (flags & RWF_APPEND) != 0) offset = size_of(file);
  if (offset < 0) offset = ::lseek(descriptor.get(), 0, SEEK_CUR);
  const bool syncs = (mode & O_DSYNC) != 0 || (flags & (RWF_DSYNC | RWF_SYNC)) != 0;
  if (const Handled waits = syncs ? await_disk(kernel, call) : Handled()) return waits;
  if (offset > size_of(file) - length && disk.disturbs_by(Condition::kFillDisk)) return call.answer(-ENOSPC);
  syncs ? disk.unsynced().sync(file->inode) : disk.unsynced().before_change(file, offset, length);
  return {};
}

template <int kSize, int kOffset>
Handled on_write(Kernel& kernel, const Call& call) {
  return log_write(kernel, call, 0, static_cast<off_t>(argument_or(call, kOffset, ~0ul)), call.tracee.argument(kSize));
}

template <int kOffset, int kFlags>
Handled on_writev(Kernel& kernel, const Call& call) {
  std::vector<iovec> parts(std::min<size_t>(call.tracee.argument(2), IOV_MAX));
  call.tracee.read(call.tracee.argument(1), parts.data(), parts.size() * sizeof(iovec));
  uint64_t size = 0;
  for (const iovec& part : parts) size += part.iov_len;
  return log_write(kernel, call, 0, static_cast<off_t>(argument_or(call, kOffset, ~0ul)), size,
                   argument_or(call, kFlags, 0));
}

Handled on_copy(Kernel& kernel, const Call& call) {
  const vtime::Address offset = call.tracee.argument(3);
  return log_write(kernel, call, 2, offset == 0 ? -1 : call.tracee.get<off_t>(offset), call.tracee.argument(4));
}

Handled log_new_size(Disk& disk, const Call& call, const faults::SharedFile& file, off_t size) {
  if (file) touch(disk, call, file->inode);
  if (!file || !disk.logs() || size < 0 || size == size_of(file)) return {};
  const off_t before = size_of(file);
  if (size > before && disk.disturbs_by(Condition::kFillDisk)) return call.answer(-ENOSPC);
  disk.unsynced().before_change(file, size, std::max<off_t>(0, before - size), true);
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
  if (!file || offset < 0 || end <= offset) return {};
  if ((tracee.int_argument(1) & ~FALLOC_FL_KEEP_SIZE) != 0) {
    if (kernel.disk->logs()) kernel.disk->unsynced().before_change(file, offset, end - offset);
    return {};
  }
  if (tracee.int_argument(1) != 0 || end <= size_of(file)) return call.answer(0);
  if (const Handled full = log_new_size(*kernel.disk, call, file, end)) return full;
  return call.answer(::ftruncate(call.descriptor(0).get(), end) == 0 ? 0 : -errno);
}

// ---- Names

// Opens a path as the program would. A link such as `current -> /dev/shm/n1/data/v2` leads elsewhere for the harness.
Fd open_as(const Call& call, int folder_argument, std::filesystem::path path, bool follows = true) {
  const auto from = static_cast<int>(argument_or(call, folder_argument, static_cast<uint64_t>(AT_FDCWD)));
  if (path.empty() && from != AT_FDCWD) return call.descriptor(folder_argument);
  const std::filesystem::path own = fmt::format("/proc/{}", call.tracee.id());
  std::error_code ignored;
  if (path.is_relative())
    path = read_symlink(own / (from == AT_FDCWD ? "cwd" : fmt::format("fd/{}", from)), ignored) / path;
  const Fd root(::open((own / "root").c_str(), O_PATH | O_CLOEXEC));
  const open_how how{O_PATH | O_CLOEXEC | (follows ? 0U : O_NOFOLLOW), 0, RESOLVE_IN_ROOT};
  long opened = 0;
  do {  // a rename anywhere on the machine can disturb it
    opened = ::syscall(SYS_openat2, root.get(), path.c_str(), &how, sizeof how);
  } while (opened < 0 && errno == EAGAIN);
  return Fd(static_cast<int>(opened));
}

std::string path_in(const Call& call, int argument) { return call.tracee.text_at(argument_or(call, argument, 0)); }

// The entry of a folder that a call names. It has no folder if that is not on the disk.
struct Entry : faults::Name {
  struct stat status = {};  // zeros if it does not exist

  Entry(Disk& disk, const Call& call, int folder_argument, int path_argument) {
    std::string given = path_in(call, path_argument);
    const std::filesystem::path path = given.erase(given.find_last_not_of('/') + 1);
    name = path.filename();
    if (name.empty() || name == "." || name == "..") return;
    folder = disk.file_of(open_as(call, folder_argument, path.parent_path()));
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
  if (disk.disturbs_by(Condition::kFillDisk)) return call.answer(-ENOSPC);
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
  if (!entry.exists() || entry.is_folder() != of_folder) return {};
  touch(*kernel.disk, call, entry.folder->inode);
  if (!kernel.disk->logs()) return {};
  return call.answer(-kernel.disk->unsynced().remove(entry, of_folder));
}

template <int kOldFolder, int kOld, int kNewFolder, int kNew, int kFlags>
Handled on_rename(Kernel& kernel, const Call& call) {
  const Entry from(*kernel.disk, call, kOldFolder, kOld), to(*kernel.disk, call, kNewFolder, kNew);
  const auto flags = static_cast<unsigned>(argument_or(call, kFlags, 0));
  if (!from.exists() || !to.folder || from.status.st_ino == to.status.st_ino) return {};
  for (const Entry* entry : {&from, &to}) touch(*kernel.disk, call, entry->folder->inode);
  if (!kernel.disk->logs()) return {};
  if (flags > RENAME_NOREPLACE) return kernel.refuse("exchanges the names of two files");
  if (to.exists() && to.is_folder() != from.is_folder()) return {};
  return call.answer(-kernel.disk->unsynced().rename(from, to, flags == 0));
}

// ---- Times

Handled on_utimensat(Kernel& kernel, const Call& call) {
  touch(*kernel.disk, call, kernel.disk->inode_of(open_as(call, 0, path_in(call, 1))));
  return {};
}

template <int kFolder, int kPath, int kResult, int kFlags = kNone>
Handled on_stat(Kernel& kernel, const Call& call) {
  const bool follows = call.tracee.call() != SYS_lstat && (argument_or(call, kFlags, 0) & AT_SYMLINK_NOFOLLOW) == 0;
  const auto time = kernel.disk->time_of(open_as(call, kFolder, path_in(call, kPath), follows));
  if (!time) return {};
  if (call.tracee.run_instead(call.tracee) != 0) return Outcome::kAnswered;
  const bool extended = call.tracee.call() == SYS_statx;
  static_assert(sizeof(statx_timestamp) == sizeof(timespec));
  const std::vector<timespec> times(extended ? 4 : 3, *time);
  const size_t first = extended ? offsetof(struct statx, stx_atime) : offsetof(struct stat, st_atim);
  call.tracee.write(call.tracee.argument(kResult) + first, times.data(), times.size() * sizeof(timespec));
  return Outcome::kAnswered;
}

constexpr KernelHandler kFileHandlers[] = {
    {SYS_utimensat, on_utimensat},
    {SYS_stat, on_stat<kNone, 0, 1>},
    {SYS_lstat, on_stat<kNone, 0, 1>},
    {SYS_fstat, on_stat<0, kNone, 1>},
    {SYS_newfstatat, on_stat<0, 1, 2, 3>},
    {SYS_statx, on_stat<0, 1, 4, 2>},
    {SYS_write, on_write<2, kNone>},
    {SYS_pwrite64, on_write<2, 3>},
    {SYS_sendfile, on_write<3, kNone>},
    {SYS_writev, on_writev<kNone, kNone>},
    {SYS_pwritev, on_writev<3, kNone>},
    {SYS_pwritev2, on_writev<3, 5>},
    {SYS_copy_file_range, on_copy},
    {SYS_splice, on_copy},
    {SYS_ftruncate, on_ftruncate},
    {SYS_truncate, on_truncate},
    {SYS_fallocate, on_fallocate},
    {SYS_fsync, on_fsync},
    {SYS_fdatasync, on_fsync},
    {SYS_syncfs, on_fsync},
    {SYS_sync, on_sync},
    {SYS_mmap, on_mmap},
    {SYS_mprotect, on_mprotect},
    {SYS_msync, on_msync},
    {SYS_creat, on_open<kNone, 0, kNone>},
    {SYS_open, on_open<kNone, 0, 1>},
    {SYS_openat, on_open<0, 1, 2>},
    {SYS_openat2, on_open<0, 1, 2>},
    {SYS_mkdir, on_create<kNone, 0>},
    {SYS_mkdirat, on_create<0, 1>},
    {SYS_link, on_create<kNone, 1>},
    {SYS_linkat, on_create<2, 3>},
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

}  // namespace harness::servers

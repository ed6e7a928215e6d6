#include "harness/hosts/injector/mount.h"

#include <dirent.h>
#include <fcntl.h>
#include <fmt/format.h>
#include <fuse_lowlevel.h>
#include <linux/fuse.h>
#include <sched.h>
#include <stdio.h>
#include <sys/mount.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <climits>
#include <cstdint>
#include <cstdlib>
#include <unordered_map>
#include <utility>
#include <vector>

#include "harness/base/privileges.h"
#include "harness/hosts/injector/disk.h"

namespace harness::faults {
namespace {

// How long the kernel may cache names and attributes. The cache cannot become stale: while the node runs, all changes
// to the folder go through this mount.
constexpr double kCacheSeconds = 1;

std::string proc_path(const Fd& fd) { return fmt::format("/proc/self/fd/{}", fd.get()); }

int error_of(ssize_t result) { return result < 0 ? errno : 0; }

struct stat file_status(const OpenFile& file) {
  struct stat status = {};
  fstat(file.fd.get(), &status);
  return status;
}

struct FolderEntry {
  std::string name;
  struct stat status;
};
using Listing = std::vector<FolderEntry>;

class FuseMount final : public Mount {
 public:
  FuseMount(Disk& disk, SharedFile root) : disk_(disk) { known_[FUSE_ROOT_ID] = {std::move(root), 1}; }
  ~FuseMount() override {
    if (session_ != nullptr) fuse_session_destroy(session_);
    std::free(buffer_.mem);
  }

  bool start(Fd device) {
    char program[] = "harness-faults";
    char* argv[] = {program};
    fuse_args arguments = FUSE_ARGS_INIT(1, argv);
    const fuse_lowlevel_ops handlers = operations();
    session_ = fuse_session_new(&arguments, &handlers, sizeof handlers, this);
    fuse_opt_free_args(&arguments);
    fcntl(device.get(), F_SETFL, O_NONBLOCK);
    return session_ != nullptr &&
           fuse_session_mount(session_, fmt::format("/dev/fd/{}", device.release()).c_str()) == 0;
  }

  int fd() const override { return fuse_session_fd(session_); }

  bool serve() override {
    const int size = fuse_session_receive_buf(session_, &buffer_);
    if (size <= 0) return size == -EAGAIN || size == -EINTR || size == -ENOENT;
    // Most versions of libfuse do not know the request for O_TMPFILE. It has the form of a creation with the name "/".
    constexpr uint32_t kTmpfile = 51;
    if (uint32_t& opcode = static_cast<fuse_in_header*>(buffer_.mem)->opcode; opcode == kTmpfile) opcode = FUSE_CREATE;
    fuse_session_process_buf(session_, &buffer_);
    return true;
  }

 private:
  // A file that the kernel has looked up. It is identified by its real inode number.
  struct Known {
    SharedFile file;
    uint64_t lookups = 0;
  };

  // Wraps a member function as a C callback.
  template <auto method, typename... Arguments>
  static void call(fuse_req_t request, Arguments... arguments) {
    (static_cast<FuseMount*>(fuse_req_userdata(request))->*method)(request, arguments...);
  }

  static fuse_lowlevel_ops operations() {
    fuse_lowlevel_ops handlers = {};
    // Switches off two FUSE capabilities. As a result, the kernel sends O_TRUNC as a separate size change, and keeps
    // its cached pages when a file's modification time changes.
    handlers.init = [](void*, fuse_conn_info* connection) {
      connection->want &= ~unsigned{FUSE_CAP_ATOMIC_O_TRUNC | FUSE_CAP_AUTO_INVAL_DATA};
      // With this capability, the kernel sends no sync after an asynchronous write with O_DIRECT and O_DSYNC.
      connection->want &= ~unsigned{FUSE_CAP_ASYNC_DIO};
      connection->max_background = UINT16_MAX;  // so that no request overtakes the writing of mapped pages
    };
    handlers.lookup = call<&FuseMount::look_up>;
    handlers.forget = call<&FuseMount::forget>;
    handlers.getattr = call<&FuseMount::get_attributes>;
    handlers.setattr = call<&FuseMount::set_attributes>;
    handlers.mknod = call<&FuseMount::make_node>;
    handlers.create = call<&FuseMount::make_unnamed_file>;
    handlers.mkdir = call<&FuseMount::make_folder>;
    handlers.symlink = call<&FuseMount::make_symlink>;
    handlers.link = call<&FuseMount::make_link>;
    handlers.readlink = call<&FuseMount::read_link>;
    handlers.unlink = call<&FuseMount::remove<false>>;
    handlers.rmdir = call<&FuseMount::remove<true>>;
    handlers.rename = call<&FuseMount::rename>;
    handlers.open = call<&FuseMount::open_file>;
    handlers.read = call<&FuseMount::read>;
    handlers.write = call<&FuseMount::write>;
    handlers.fallocate = call<&FuseMount::allocate>;
    handlers.fsync = call<&FuseMount::sync>;
    handlers.fsyncdir = call<&FuseMount::sync>;
    handlers.opendir = call<&FuseMount::open_folder>;
    handlers.readdir = call<&FuseMount::read_folder>;
    handlers.releasedir = call<&FuseMount::close_folder>;
    handlers.statfs = call<&FuseMount::report_space>;
    return handlers;
  }

  const SharedFile& file(fuse_ino_t id) const { return known_.at(id).file; }
  int fd_of(fuse_ino_t id) const { return file(id)->fd.get(); }
  static bool is_hidden(fuse_ino_t folder, const char* name) {
    return folder == FUSE_ROOT_ID && name == Unsynced::kTrash;
  }

  // ---- Names

  // Returns the descriptor that is shared by everyone who opens this file. A regular file is opened for reading and, if
  // possible, writing. For other kinds of files, the descriptor `path` is reused.
  static SharedFile open_for_all(Fd path, const struct stat& status) {
    for (const int mode : {O_RDWR, O_RDONLY}) {
      Fd contents(S_ISREG(status.st_mode) ? open(proc_path(path).c_str(), mode | O_CLOEXEC) : -1);
      if (contents) return std::make_shared<OpenFile>(OpenFile{status.st_ino, std::move(contents)});
    }
    return std::make_shared<OpenFile>(OpenFile{status.st_ino, std::move(path)});
  }

  // Counts one lookup of the file, and returns what the kernel needs to know of it.
  fuse_entry_param entry_for(Fd path) {
    fuse_entry_param entry = {};
    fstat(path.get(), &entry.attr);
    disk_.unsynced().hide_links_in_trash(entry.attr);
    entry.ino = entry.attr.st_ino + FUSE_ROOT_ID + 1;
    entry.attr_timeout = entry.entry_timeout = kCacheSeconds;
    Known& known = known_[entry.ino];
    if (known.lookups++ == 0) known.file = open_for_all(std::move(path), entry.attr);
    return entry;
  }

  void look_up(fuse_req_t request, fuse_ino_t folder, const char* name) {
    if (is_hidden(folder, name)) return (void)fuse_reply_err(request, ENOENT);
    Fd path(openat(fd_of(folder), name, O_PATH | O_NOFOLLOW | O_CLOEXEC));
    if (!path) return (void)fuse_reply_err(request, errno);
    const fuse_entry_param entry = entry_for(std::move(path));
    fuse_reply_entry(request, &entry);
  }

  void forget(fuse_req_t request, fuse_ino_t id, uint64_t lookups) {
    if (id != FUSE_ROOT_ID && (known_.at(id).lookups -= lookups) == 0) known_.erase(id);
    fuse_reply_none(request);
  }

  // Adds an entry to a folder by calling `make`. A new file is owned by the user who made the request; a hard link
  // keeps its owner.
  template <typename Make>
  void add_name(fuse_req_t request, fuse_ino_t folder, const char* name, bool is_new_file, const Make& make) {
    if (is_hidden(folder, name)) return (void)fuse_reply_err(request, EPERM);
    if (disk_.refuses({FileEffect::Call::kCreate, {file(folder)->inode, name}}))
      return (void)fuse_reply_err(request, ENOSPC);
    if (make() != 0) return (void)fuse_reply_err(request, errno);
    const fuse_ctx* caller = fuse_req_ctx(request);
    if (is_new_file) (void)!fchownat(fd_of(folder), name, caller->uid, caller->gid, AT_SYMLINK_NOFOLLOW);
    disk_.unsynced().created({file(folder), name});
    look_up(request, folder, name);
  }

  void make_node(fuse_req_t request, fuse_ino_t folder, const char* name, mode_t mode, dev_t device) {
    add_name(request, folder, name, true, [&] { return mknodat(fd_of(folder), name, mode, device); });
  }

  void make_unnamed_file(fuse_req_t request, fuse_ino_t folder, const char* name, mode_t mode, fuse_file_info* info) {
    if (name[0] != '/') return (void)fuse_reply_err(request, ENOSYS);  // the kernel then uses make_node()
    if (disk_.refuses({FileEffect::Call::kCreate, {}})) return (void)fuse_reply_err(request, ENOSPC);
    Fd made(openat(fd_of(folder), ".", O_TMPFILE | O_RDWR | O_CLOEXEC, mode));
    if (!made) return (void)fuse_reply_err(request, errno);
    (void)!fchown(made.get(), fuse_req_ctx(request)->uid, fuse_req_ctx(request)->gid);
    const fuse_entry_param entry = entry_for(std::move(made));
    fuse_reply_create(request, &entry, info);
  }

  void make_folder(fuse_req_t request, fuse_ino_t folder, const char* name, mode_t mode) {
    add_name(request, folder, name, true, [&] { return mkdirat(fd_of(folder), name, mode); });
  }

  void make_symlink(fuse_req_t request, const char* target, fuse_ino_t folder, const char* name) {
    add_name(request, folder, name, true, [&] { return symlinkat(target, fd_of(folder), name); });
  }

  void make_link(fuse_req_t request, fuse_ino_t id, fuse_ino_t folder, const char* name) {
    add_name(request, folder, name, false,
             [&] { return linkat(AT_FDCWD, proc_path(file(id)->fd).c_str(), fd_of(folder), name, AT_SYMLINK_FOLLOW); });
  }

  void read_link(fuse_req_t request, fuse_ino_t id) {
    char target[PATH_MAX + 1] = {};
    if (readlinkat(fd_of(id), "", target, PATH_MAX) < 0) return (void)fuse_reply_err(request, errno);
    fuse_reply_readlink(request, target);
  }

  template <bool is_folder>
  void remove(fuse_req_t request, fuse_ino_t folder, const char* name) {
    fuse_reply_err(request, disk_.unsynced().remove({file(folder), name}, is_folder));
  }

  void rename(fuse_req_t request, fuse_ino_t folder, const char* name, fuse_ino_t new_folder, const char* new_name,
              unsigned flags) {
    if (is_hidden(new_folder, new_name)) return (void)fuse_reply_err(request, EPERM);
    if (flags != 0 && flags != RENAME_NOREPLACE) return (void)fuse_reply_err(request, EINVAL);
    fuse_reply_err(request, disk_.unsynced().rename({file(folder), name}, {file(new_folder), new_name}, flags == 0));
  }

  // ---- Attributes

  void get_attributes(fuse_req_t request, fuse_ino_t id, fuse_file_info*) {
    struct stat status = file_status(*file(id));
    disk_.unsynced().hide_links_in_trash(status);
    fuse_reply_attr(request, &status, kCacheSeconds);
  }

  int resize(fuse_ino_t id, off_t size) {
    const off_t old_size = file_status(*file(id)).st_size;
    if (size > old_size && disk_.refuses({FileEffect::Call::kWrite, {file(id)->inode}})) return ENOSPC;
    if (size != old_size)
      disk_.unsynced().before_change(file(id), size, std::max<off_t>(0, old_size - size), size < old_size);
    return error_of(ftruncate(fd_of(id), size));
  }

  void set_attributes(fuse_req_t request, fuse_ino_t id, struct stat* wanted, int which, fuse_file_info*) {
    const auto has = [which](int bits) { return (which & bits) != 0; };
    const auto time = [&has](int given, int now, timespec value) {
      return has(now) ? timespec{0, UTIME_NOW} : has(given) ? value : timespec{0, UTIME_OMIT};
    };
    const std::string path = proc_path(file(id)->fd);
    int error = has(FUSE_SET_ATTR_SIZE) ? resize(id, wanted->st_size) : 0;
    if (error == 0 && has(FUSE_SET_ATTR_MODE)) error = error_of(chmod(path.c_str(), wanted->st_mode));
    if (error == 0 && has(FUSE_SET_ATTR_UID | FUSE_SET_ATTR_GID)) {
      error = error_of(fchownat(fd_of(id), "", has(FUSE_SET_ATTR_UID) ? wanted->st_uid : static_cast<uid_t>(-1),
                                has(FUSE_SET_ATTR_GID) ? wanted->st_gid : static_cast<gid_t>(-1), AT_EMPTY_PATH));
    }
    if (error == 0 && has(FUSE_SET_ATTR_ATIME | FUSE_SET_ATTR_MTIME)) {
      const timespec times[] = {time(FUSE_SET_ATTR_ATIME, FUSE_SET_ATTR_ATIME_NOW, wanted->st_atim),
                                time(FUSE_SET_ATTR_MTIME, FUSE_SET_ATTR_MTIME_NOW, wanted->st_mtim)};
      error = error_of(utimensat(AT_FDCWD, path.c_str(), times, 0));
    }
    if (error != 0) return (void)fuse_reply_err(request, error);
    get_attributes(request, id, nullptr);
  }

  void report_space(fuse_req_t request, fuse_ino_t id) {
    struct statvfs space = {};
    if (fstatvfs(fd_of(id), &space) != 0) return (void)fuse_reply_err(request, errno);
    if (disk_.is_full()) space.f_bfree = space.f_bavail = 0;
    fuse_reply_statfs(request, &space);
  }

  // ---- Contents

  void open_file(fuse_req_t request, fuse_ino_t, fuse_file_info* info) {
    info->keep_cache = 1;
    fuse_reply_open(request, info);
  }

  void read(fuse_req_t request, fuse_ino_t id, size_t size, off_t offset, fuse_file_info*) {
    std::string bytes(size, '\0');
    const ssize_t got = pread(fd_of(id), bytes.data(), size, offset);
    if (got < 0) return (void)fuse_reply_err(request, errno);
    fuse_reply_buf(request, bytes.data(), static_cast<size_t>(got));
  }

  bool has_no_room(fuse_ino_t id, off_t end) {
    return disk_.is_full() && end > file_status(*file(id)).st_size &&
           disk_.refuses({FileEffect::Call::kWrite, {file(id)->inode}});
  }

  void write(fuse_req_t request, fuse_ino_t id, const char* bytes, size_t size, off_t offset, fuse_file_info*) {
    const auto length = static_cast<off_t>(size);
    if (has_no_room(id, offset + length)) return (void)fuse_reply_err(request, ENOSPC);
    disk_.unsynced().before_change(file(id), offset, length);
    const ssize_t written = pwrite(fd_of(id), bytes, size, offset);
    if (written < 0) return (void)fuse_reply_err(request, errno);
    fuse_reply_write(request, static_cast<size_t>(written));
  }

  void allocate(fuse_req_t request, fuse_ino_t id, int mode, off_t offset, off_t length, fuse_file_info*) {
    if (has_no_room(id, offset + length)) return (void)fuse_reply_err(request, ENOSPC);
    const bool erases = (mode & ~FALLOC_FL_KEEP_SIZE) != 0;
    disk_.unsynced().before_change(file(id), offset, erases ? length : 0);
    fuse_reply_err(request, error_of(fallocate(fd_of(id), mode, offset, length)));
  }

  void sync(fuse_req_t request, fuse_ino_t id, int, fuse_file_info*) { disk_.sync(*this, request, file(id)->inode); }

  // ---- Folders

  void open_folder(fuse_req_t request, fuse_ino_t, fuse_file_info* info) {
    info->fh = ++last_listing_;
    fuse_reply_open(request, info);
  }

  int list(fuse_ino_t id, Listing& listing) const {
    DIR* folder = opendir(proc_path(file(id)->fd).c_str());
    if (folder == nullptr) return errno;
    listing.clear();
    while (const dirent* entry = readdir(folder)) {
      if (is_hidden(id, entry->d_name)) continue;
      listing.push_back({entry->d_name, {}});
      listing.back().status.st_ino = entry->d_ino;
      listing.back().status.st_mode = DTTOIF(entry->d_type);
    }
    closedir(folder);
    return 0;
  }

  void read_folder(fuse_req_t request, fuse_ino_t id, size_t size, off_t offset, fuse_file_info* info) {
    Listing& listing = listings_[info->fh];
    if (const int error = offset == 0 ? list(id, listing) : 0) return (void)fuse_reply_err(request, error);
    std::string reply(size, '\0');
    size_t used = 0;
    for (auto i = static_cast<size_t>(offset); i < listing.size(); ++i) {
      const size_t needed = fuse_add_direntry(request, reply.data() + used, size - used, listing[i].name.c_str(),
                                              &listing[i].status, static_cast<off_t>(i) + 1);
      if (needed > size - used) break;
      used += needed;
    }
    fuse_reply_buf(request, reply.data(), used);
  }

  void close_folder(fuse_req_t request, fuse_ino_t, fuse_file_info* info) {
    listings_.erase(info->fh);
    fuse_reply_err(request, 0);
  }

  Disk& disk_;
  fuse_session* session_ = nullptr;
  fuse_buf buffer_ = {};
  std::unordered_map<fuse_ino_t, Known> known_;
  std::unordered_map<uint64_t, Listing> listings_;  // the entries of each open folder
  uint64_t last_listing_ = 0;
};

}  // namespace

std::expected<Fd, std::string> mount_over(const std::string& folder) {
  Fd device(open("/dev/fuse", O_RDWR | O_CLOEXEC));
  if (!device) return std::unexpected(why_no_fuse(errno));
  const auto refused = [](const std::string& step) {
    const bool by_apparmor = errno == EACCES;  // Docker's profile forbids all mounts
    const std::string error = errno_text(step);
    return std::unexpected(error + (by_apparmor ? container_remedy("--security-opt apparmor=unconfined") : ""));
  };
  if (unshare(CLONE_NEWNS) != 0 || mount("none", "/", nullptr, MS_REC | MS_SLAVE, nullptr) != 0) {
    return refused("making a mount namespace");
  }
  const std::string options = fmt::format("fd={},rootmode={:o},user_id={},group_id={},allow_other,default_permissions",
                                          device.get(), S_IFDIR, geteuid(), getegid());
  if (mount("harness-faults", folder.c_str(), "fuse", MS_NOSUID | MS_NODEV, options.c_str()) != 0) {
    return refused("mounting FUSE over " + folder);
  }
  return device;
}

std::expected<std::unique_ptr<Mount>, std::string> Mount::create(Disk& disk, const std::string& folder, Fd device) {
  auto root = std::make_shared<OpenFile>(OpenFile{0, Fd(open(folder.c_str(), O_PATH | O_DIRECTORY | O_CLOEXEC))});
  if (!root->fd) return errno_error(folder);
  root->inode = file_status(*root).st_ino;
  auto mount = std::make_unique<FuseMount>(disk, std::move(root));
  if (!mount->start(std::move(device))) return std::unexpected(std::string("libfuse cannot serve the mount"));
  return mount;
}

SyncCaller caller_of(fuse_req* request) { return {fuse_req_ctx(request)->pid, fuse_req_interrupted(request) != 0}; }

void answer_sync(fuse_req* request, int error) { fuse_reply_err(request, error); }

}  // namespace harness::faults

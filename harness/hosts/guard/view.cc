#include "harness/hosts/guard/view.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <sched.h>
#include <sys/mount.h>
#include <sys/syscall.h>
#include <sys/xattr.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstdint>
#include <fstream>
#include <map>
#include <set>

#include "harness/base/privileges.h"
#include "harness/hosts/guard/entries.h"
#include "harness/hosts/guard/foreign_files.h"
#include "harness/hosts/guard/mounts.h"

namespace harness {
namespace {

namespace fs = std::filesystem;

constexpr off_t kMaxStandInBytes = 1 << 20;
constexpr unsigned kWholeTree = 0x8000 | AT_NO_AUTOMOUNT;  // AT_RECURSIVE

// While the view is built, the root is the file system of the layers, with the machine and the view mounted on it.
fs::path on_machine(const fs::path& path) { return "/machine" + path.native(); }
fs::path in_view(const fs::path& path) { return "/view" + path.native(); }
fs::path stand_in_of(const fs::path& path) { return fmt::format("/{}{}", kStandIns, path.native()); }

// Unlike a remount, mount_setattr(2) needs no knowledge of the flags that a user namespace may not clear.
bool make_read_only(const fs::path& path) {
  constexpr uint64_t kReadOnly = 1;
  const uint64_t attributes[4] = {kReadOnly};
  return ::syscall(SYS_mount_setattr, AT_FDCWD, path.c_str(), kWholeTree, attributes, sizeof attributes) == 0;
}

Fd open_own_mounts() { return open_to_read("/proc/self/ns/mnt"); }

enum class Cover { kOverlay, kReadOnly, kNone };

std::map<fs::path, Cover> read_mount_points() {
  static const std::set<std::string> kOfTheKernel = {"proc", "devpts", "mqueue", "hugetlbfs", "cgroup", "cgroup2"};
  std::map<fs::path, Cover> points;
  for (const auto& [point, mount] : read_mounts()) {
    const bool read_only = mount.read_only || point == "/dev" || is_within(point, "/sys") || mount.type == "devtmpfs" ||
                           mount.type == "autofs";
    points[point] = kOfTheKernel.contains(mount.type) ? Cover::kNone : read_only ? Cover::kReadOnly : Cover::kOverlay;
  }
  return points;
}

class ViewBuilder {
 public:
  explicit ViewBuilder(const GuardScope& scope) : scope_(scope), mount_points_(read_mount_points()) {}

  // Moves this process into the view, and returns the root of the layers.
  std::expected<Fd, std::string> build(const GuardScope::Paths& of_nodes) {
    const GuardScope::Paths foreign = knows_other_users() ? GuardScope::Paths() : find_writable_among_foreign(scope_);
    if (Status entered = enter_layers(); !entered) return std::unexpected(entered.error());
    Fd layers = open_to_read("/");
    privileged_ = ::setxattr("/", "trusted.probe", "", 0, 0) == 0;
    for (const fs::path& path : foreign) make_stand_in(path);
    Status done = cover("/");
    for (const fs::path& path : scope_.may_change) done = done.and_then([&] { return pass(path); });
    if (std::ranges::any_of(scope_.may_change, [&](const fs::path& path) { return is_within(scope_.results, path); }))
      done = done.and_then([&] { return cover(scope_.results); });
    for (const fs::path& path : scope_.outputs) done = done.and_then([&] { return pass(path); });
    for (const fs::path& path : scope_.images) done = done.and_then([&] { return pass(path); });
    for (const fs::path& path : of_nodes) done = done.and_then([&] { return pass(path); });
    // No connection reaches a socket through an overlay.
    for (const fs::path& path : scope_.sockets) done = done.and_then([&] { return pass_read_only(path); });
    if (!done) return std::unexpected(done.error());
    if (::chdir("/view") != 0 || ::syscall(SYS_pivot_root, ".", ".") != 0 || ::umount2(".", MNT_DETACH) != 0)
      return errno_error("entering the overlays");
    return layers;
  }

 private:
  static bool knows_other_users() {
    uint64_t inside = 0, outside = 0, count = 0;
    std::ifstream ranges("/proc/self/uid_map");
    return !(ranges >> inside >> outside >> count) || count > 1;
  }

  // Any folder would do as the first mount point, since pivot_root(2) moves the mount away from it.
  static Status enter_layers() {
    if (::unshare(CLONE_NEWNS) != 0 || ::mount(nullptr, "/", nullptr, MS_REC | MS_PRIVATE, nullptr) != 0 ||
        ::mount("layers", "/proc", "tmpfs", 0, "mode=755") != 0 || ::chdir("/proc") != 0)
      return std::unexpected(errno_text("mounting a tmpfs") + container_remedy("--security-opt apparmor=unconfined"));
    for (const char* folder : {"machine", "view", "proc", kOverlays}) ::mkdir(folder, 0755);
    if (::syscall(SYS_pivot_root, ".", "machine") != 0) return errno_error("pivot_root");
    if (::mount("/machine/proc", "/proc", nullptr, MS_BIND | MS_REC, nullptr) != 0) return errno_error("binding /proc");
    return {};
  }

  // Also makes those of the folders above it. Returns false for what cannot be copied, or is too large.
  static bool make_stand_in(const fs::path& path) {
    if (entry_status(stand_in_of(path))) return true;
    const auto status = entry_status(on_machine(path));
    if (!status || (path != "/" && !make_stand_in(path.parent_path()))) return false;
    const mode_t mode = status->st_mode;
    return (S_ISDIR(mode) || S_ISLNK(mode) || (S_ISREG(mode) && status->st_size <= kMaxStandInBytes)) &&
           copy_entry(on_machine(path), stand_in_of(path));
  }

  // The mount points below `folder` that have no other one between.
  GuardScope::Paths mounts_below(const fs::path& folder) const {
    GuardScope::Paths below;
    for (auto each = mount_points_.upper_bound(folder); each != mount_points_.end(); ++each) {
      if (!is_within(each->first, folder)) break;
      if (below.empty() || !is_within(each->first, below.back())) below.push_back(each->first);
    }
    return below;
  }

  // Mounts the machine's `path` in the view, unprotected. Unlike mount(2), this triggers no automount.
  static Status pass(const fs::path& path) {
    constexpr unsigned kClone = 1, kFromDescriptor = 4;
    const Fd tree(static_cast<int>(::syscall(SYS_open_tree, AT_FDCWD, on_machine(path).c_str(), kClone | kWholeTree)));
    if (tree && ::syscall(SYS_move_mount, tree.get(), "", AT_FDCWD, in_view(path).c_str(), kFromDescriptor) == 0)
      return {};
    return errno_error("binding " + path.string());
  }

  // What has vanished, or is out of this user's reach, is left out.
  static Status pass_read_only(const fs::path& path) {
    return !pass(path) || make_read_only(in_view(path)) ? Status() : errno_error("making read-only " + path.string());
  }

  // Shows `path` and all below it in the view, protected.
  Status cover(const fs::path& path) {
    if (scope_.is_silent(path)) return pass_read_only(path);
    const auto listed = mount_points_.find(path);
    const Cover how = listed == mount_points_.end() ? Cover::kOverlay : listed->second;
    const auto status = entry_status(on_machine(path));
    if (!status) return {};
    if (how == Cover::kNone) return pass(path);
    GuardScope::Paths below = mounts_below(path);
    Status done;
    if (how == Cover::kReadOnly || !S_ISDIR(status->st_mode)) {
      done = pass_read_only(path);
    } else {
      // A user namespace gets no overlay of a folder with mounts below it, because that would show what they hide.
      const bool whole = privileged_ || below.empty();
      if (!whole) below = make_stand_ins_in(path, below);
      done = mount_overlay(path, whole);
      const auto is_inside = [&path](const fs::path& used) { return is_within(used, path); };
      if (!done && std::ranges::none_of(scope_.used, is_inside)) done = pass_read_only(path);
    }
    for (const fs::path& each : below) done = done.and_then([&] { return cover(each); });
    return done;
  }

  // Makes stand-ins for all entries of `folder`. Returns those that are only mount points, and have yet to be covered.
  GuardScope::Paths make_stand_ins_in(const fs::path& folder, GuardScope::Paths known) const {
    std::set<fs::path> entries;
    for (const std::string& name : entry_names(on_machine(folder))) entries.insert(folder / name);
    known.insert(known.end(), scope_.used.begin(), scope_.used.end());  // this user may be unable to list the folder
    for (const fs::path& path : known) {
      if (path != folder && is_within(path, folder)) entries.insert(folder / *path.lexically_relative(folder).begin());
    }
    GuardScope::Paths left;
    for (const fs::path& path : entries) {
      if (scope_.is_silent(path) && make_stand_in(folder)) ::mkdir(stand_in_of(path).c_str(), 0755);
      const bool copied = make_stand_in(path);
      if (!copied) ::mknod(stand_in_of(path).c_str(), S_IFREG, 0);
      if (std::error_code ignored; !copied || is_directory(symlink_status(stand_in_of(path), ignored)))
        left.push_back(path);
    }
    return left;
  }

  // Without `whole`, the overlay shows only the stand-ins.
  Status mount_overlay(const fs::path& path, bool whole) {
    const std::string own = fmt::format("/{}/{}", kOverlays, overlays_++);
    const bool ready = make_stand_in(path) && ::mkdir(own.c_str(), 0755) == 0 &&
                       ::mkdir((own + "/work").c_str(), 0755) == 0 && copy_entry(stand_in_of(path), own + "/upper");
    // Descriptors name the lower layers, because a path may contain the separators of the options.
    const Fd stand_ins(::open(stand_in_of(path).c_str(), O_PATH | O_CLOEXEC));
    const Fd machine(::open(on_machine(path).c_str(), O_PATH | O_CLOEXEC));
    std::string options = fmt::format("lowerdir=/proc/self/fd/{}", stand_ins.get());
    if (whole) options += fmt::format(":/proc/self/fd/{}", machine.get());
    // xino keeps the inode numbers of folders the same in every run.
    options += fmt::format(",upperdir={0}/upper,workdir={0}/work,index=off,metacopy=off,xino=on,{1}", own,
                           privileged_ ? "redirect_dir=on" : "userxattr");
    if (!ready || ::mount("overlay", in_view(path).c_str(), "overlay", 0, options.c_str()) != 0 ||
        ::symlink(path.c_str(), (own + "/path").c_str()) != 0)
      return errno_error("mounting an overlay on " + path.string());
    return {};
  }

  const GuardScope& scope_;
  const std::map<fs::path, Cover> mount_points_;
  bool privileged_ = false;  // root of the machine, not just of a user namespace
  int overlays_ = 0;
};

std::expected<View, std::string> enter_new_view(const GuardScope& scope, const View::Nodes& nodes) {
  auto layers = ViewBuilder(scope).build(nodes.are_on_machine ? nodes.folders : GuardScope::Paths());
  if (!layers) return std::unexpected(layers.error());
  if (Status prepared = nodes.prepare ? nodes.prepare() : Status(); !prepared) return std::unexpected(prepared.error());
  View view{std::move(*layers), open_own_mounts(), {}};
  for (const fs::path& own : nodes.folders) {
    const auto is_safe = [&own](const fs::path& folder) { return folder == own || make_read_only(folder); };
    if (::setns(view.of_clients.get(), CLONE_NEWNS) != 0 || ::unshare(CLONE_NEWNS) != 0 ||
        !std::ranges::all_of(nodes.folders, is_safe) || (nodes.prepare_each && !nodes.prepare_each()))
      return errno_error("creating the mount namespace for " + own.string());
    view.of_nodes.push_back({open_own_mounts(), Fd(::open(own.parent_path().c_str(), O_PATH | O_CLOEXEC))});
  }
  return view;
}

}  // namespace

std::expected<View, std::string> View::create(const GuardScope& scope, const Nodes& nodes) {
  const Fd home = open_own_mounts(), working_directory(::open(".", O_PATH | O_CLOEXEC));
  const Fd root(::open("/", O_PATH | O_CLOEXEC));
  // setns(2) also leaves a chroot.
  const auto go_home = [&] {
    const bool back = ::setns(home.get(), CLONE_NEWNS) == 0 && ::fchdir(root.get()) == 0 && ::chroot(".") == 0;
    (void)!::fchdir(working_directory.get());
    return back;
  };
  if (!go_home()) return errno_error("entering a mount namespace");
  auto view = enter_new_view(scope, nodes);
  if (!go_home()) return errno_error("leaving the overlays");
  return view;
}

std::string View::descriptors() const {
  std::string numbers = fmt::format("{} {}", layers.get(), of_clients.get());
  for (const OfNode& each : of_nodes) numbers += fmt::format(" {} {}", each.mounts.get(), each.above.get());
  return numbers;
}

}  // namespace harness

#include "harness/hosts/images/enter.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <grp.h>
#include <sched.h>
#include <sys/mount.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <cstdlib>
#include <fstream>
#include <map>

#include "harness/base/assertion_files.h"
#include "harness/base/moves.h"
#include "harness/hosts/guard/entries.h"
#include "harness/hosts/images/roots.h"
#include "harness/hosts/names.h"

namespace harness {
namespace {

namespace fs = std::filesystem;

constexpr char kAssertionsInImage[] = "/.harness/assertions";

// Shows the machine's file or folder `source` as `path` in the image.
Status bind_into(const fs::path& root, const fs::path& source, const fs::path& path) {
  std::error_code ignored;  // mount() then says what is wrong
  const fs::path point = in_image(root, path);
  const bool is_folder = is_directory(source, ignored);
  create_directories(is_folder ? point : point.parent_path(), ignored);
  if (!is_folder) ::mknod(point.c_str(), S_IFREG | 0644, 0);
  if (::mount(source.c_str(), point.c_str(), nullptr, MS_BIND | MS_REC, nullptr) == 0) return {};
  return errno_error(fmt::format("mounting {} on {} in the image", source.string(), path.string()));
}

bool copy_entries_of(const fs::path& from, const fs::path& to) {
  for (const std::string& name : entry_names(from)) {
    if (!copy_entry(from / name, to / name)) return false;
    std::error_code ignored;
    if (is_directory(symlink_status(from / name, ignored)) && !copy_entries_of(from / name, to / name)) return false;
  }
  return true;
}

// An empty data folder begins as a copy of the image's `model`, as a new volume of Docker does.
Status fill_new_volume(const fs::path& volume, const fs::path& model, const ImageUser& user) {
  if (!entry_names(volume).empty()) return {};
  const bool is_new = ::mkdir(volume.c_str(), 0755) == 0;
  const auto status = entry_status(model);
  if (status) ::chmod(volume.c_str(), status->st_mode & 07777);
  // Without root all files have one owner, and this fails.
  if (user.id != 0) (void)!::chown(volume.c_str(), user.id, user.groups.front());
  if (user.id == 0 && status) (void)!::chown(volume.c_str(), status->st_uid, status->st_gid);
  if (!is_new && entry_names(model).empty()) return {};
  // The store is not to blame if a power cut takes these files.
  if (copy_entries_of(model, volume) && ::syncfs(open_to_read(volume.c_str()).get()) == 0) return {};
  const auto error = errno_error("copying the image's files to " + volume.string());
  std::error_code ignored;
  for (const std::string& name : entry_names(volume)) remove_all(volume / name, ignored);
  return error;
}

// The folders of the node's disk, and the files that its target file mounts. One may lie inside another.
Status mount_own_files(const ImageLaunch& launch, const fs::path& root) {
  std::map<std::string, fs::path> mounts = launch.mounts;
  for (size_t i = 0; i < launch.data_in_image.size(); ++i) {
    const std::string& path = launch.data_in_image[i];
    const std::string part = launch.data_in_image.size() == 1 ? "" : std::to_string(i + 1);
    const fs::path link = root.native() + kLinkToData + part, volume = mounts[path] = launch.data / part;
    // A command must not put mount points into a folder that its node has yet to fill.
    if (launch.joins_node && !(entry_status(link) && entry_status(volume)))
      return std::unexpected(std::string("the node has not started yet"));
    if (launch.joins_node) continue;
    if (Status filled = fill_new_volume(volume, in_image(root, path), launch.user); !filled) return filled;
    (void)!::symlink(path.c_str(), link.c_str());  // a restart finds it there
  }
  for (const auto& [path, source] : mounts) {
    if (Status bound = bind_into(root, source, path); !bound) return bound;
  }
  return {};
}

// The simulator does all this itself, and gives a place no link to a network.
Status settle_on_real_host(const ImageLaunch& launch, const fs::path& root) {
  const fs::path network = launch.place / kNetworkInPlace, memory = launch.place / "shm";
  if (!entry_status(network)) return {};
  if (launch.joins_node) {
    std::string name;
    std::ifstream(launch.place / kHostNameInPlace) >> name;
    if (::setns(open_to_read(network.c_str()).get(), CLONE_NEWNET) != 0 || !take_host_name(name))
      return errno_error("entering the host " + name);
  }
  write_proc("/proc/sys/net/ipv4/ip_unprivileged_port_start", "0");  // as Docker does
  ::mkdir(memory.c_str(), 0);
  ::chmod(memory.c_str(), 01777);
  return bind_into(root, memory, "/dev/shm");
}

Status mount_for_image(const ImageLaunch& launch, const fs::path& root) {
  if (::unshare(CLONE_NEWNS) != 0 || ::mount(nullptr, "/", nullptr, MS_REC | MS_PRIVATE, nullptr) != 0)
    return errno_error("making a mount namespace");
  Status done;
  const fs::path assertions = launch.place.parent_path().parent_path() / kAssertionsFolder;
  const std::pair<fs::path, fs::path> mounts[] = {{"/proc", "/proc"},
                                                  {"/sys", "/sys"},
                                                  {"/dev", "/dev"},
                                                  {"/etc/hosts", "/etc/hosts"},
                                                  {launch.place / kHostNameInPlace, "/etc/hostname"},
                                                  {launch.folder, kFolderInImage},
                                                  {assertions, kAssertionsInImage}};
  for (const auto& [source, path] : mounts) {
    if (done && entry_status(source)) done = bind_into(root, source, path);
  }
  ::chmod(assertions.c_str(), 01777);  // the program may become another user
  // As in a container, /proc/1 is the program itself. That is impossible only where /proc hides process 1.
  (void)bind_into(root, "/proc/self", "/proc/1");
  return done.and_then([&] { return settle_on_real_host(launch, root); }).and_then([&] {
    return mount_own_files(launch, root);
  });
}

// Nothing of the user's shell gets into the image, but what the harness itself has set does.
void replace_environment(const ImageLaunch& launch) {
  std::map<std::string, std::string> values;
  for (const std::string& each : launch.environment)
    values[each.substr(0, each.find('='))] = each.substr(each.find('=') + 1);
  if (const char* file = std::getenv(kAssertionVariable))
    values[kAssertionVariable] = kAssertionsInImage / fs::path(file).filename();
  // Virtual time appends one entry to each of these lists (harness/virtual_time/environment.cc).
  const char* preloaded = std::getenv("LD_PRELOAD");
  if (preloaded != nullptr && std::string_view(preloaded).find("/proc/self/fd/") != std::string_view::npos) {
    for (const auto& [name, separator] :
         {std::pair("LD_PRELOAD", ':'), {"ASAN_OPTIONS", ':'}, {"JAVA_TOOL_OPTIONS", ' '}}) {
      const char* inherited = std::getenv(name);
      const std::string list = inherited == nullptr ? "" : inherited;
      if (!values[name].empty()) values[name] += separator;
      values[name] += list.substr(list.rfind(separator) + 1);
    }
  }
  ::clearenv();
  for (const auto& [name, value] : values) ::setenv(name.c_str(), value.c_str(), 1);
}

// Without root there is only one id. A further user namespace shows it as the user's, who then owns all files.
Status become_image_user(const ImageUser& user) {
  const gid_t group = user.groups.front();
  if (has_other_users()) {
    (void)::setgroups(user.groups.size(), user.groups.data());  // a user namespace may forbid it
    if (::setgid(group) == 0 && ::setuid(user.id) == 0) return {};
  } else if ((user.id == 0 && group == 0) ||
             (::unshare(CLONE_NEWUSER) == 0 && write_proc("/proc/self/setgroups", "deny") &&
              write_proc("/proc/self/gid_map", fmt::format("{} 0 1", group)) &&
              write_proc("/proc/self/uid_map", fmt::format("{} 0 1", user.id)))) {
    return {};
  }
  return errno_error(fmt::format("becoming the user {}:{}", user.id, group));
}

}  // namespace

Status enter_image(const ImageLaunch& launch) {
  ::umask(022);
  const fs::path root = launch.place / kRootInPlace;
  if (Status mounted = mount_for_image(launch, root); !mounted) return mounted;
  if (::chdir(root.c_str()) != 0 || ::syscall(SYS_pivot_root, ".", ".") != 0 || ::umount2(".", MNT_DETACH) != 0)
    return errno_error("entering the image");
  std::error_code ignored;
  const fs::path working_directory = "/" / fs::path(launch.working_directory);
  create_directories(working_directory, ignored);
  if (::chdir(working_directory.c_str()) != 0) return errno_error("entering " + working_directory.string());
  // Images often log to /dev/stderr, which another user can open only if the pipe behind it allows that.
  for (const int stream : {STDOUT_FILENO, STDERR_FILENO}) {
    if (struct stat status{}; ::fstat(stream, &status) == 0 && S_ISFIFO(status.st_mode)) ::fchmod(stream, 0622);
  }
  replace_environment(launch);
  return become_image_user(launch.user);
}

}  // namespace harness

#include "harness/simulation/linux/sandbox.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <sched.h>
#include <sys/mount.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <climits>
#include <fstream>
#include <map>
#include <sstream>
#include <string_view>

#include "harness/base/init_shield.h"
#include "harness/base/privileges.h"
#include "harness/base/subprocess.h"
#include "harness/hosts/names.h"
#include "harness/simulation/linux/interfaces.h"

namespace harness::servers {
namespace {

Status mount_disks(const std::vector<std::string>& hosts) {
  const auto in_memory = [](const std::string& folder) {
    ::mkdir(folder.c_str(), 0755);
    return ::mount("disk", folder.c_str(), "tmpfs", MS_NOSUID | MS_NODEV, "size=4g") == 0;
  };
  if (::mount(nullptr, "/", nullptr, MS_REC | MS_PRIVATE, nullptr) == 0 && in_memory(Sandbox::kFolder) &&
      std::ranges::all_of(hosts, [&](const std::string& host) { return in_memory(Sandbox::kFolder + ("/" + host)); }))
    return {};
  if (errno != EACCES && errno != EPERM) return errno_error(fmt::format("mounting the disks on {}", Sandbox::kFolder));
  return std::unexpected(errno_text("mounting the disks") + container_remedy("--security-opt apparmor=unconfined"));
}

// Programs that size themselves by these files often fail without them. They agree with harness/vtime.
const std::map<std::string, std::string> kMadeUpFiles = {
    {"/proc/cpuinfo",
     "processor\t: 0\nmodel name\t: simulated\ncpu MHz\t\t: 1000.000\nphysical id\t: 0\ncore id\t\t: 0\n\n"},
    {"/proc/meminfo",
     "MemTotal: 8388608 kB\nMemFree: 4194304 kB\nMemAvailable: 4194304 kB\nBuffers: 0 kB\nCached: 0 kB\n"
     "SwapTotal: 0 kB\nSwapFree: 0 kB\n"},
    {"/sys/devices/system/cpu/online", "0\n"},
    {"/sys/devices/system/cpu/possible", "0\n"}};

// A file that this machine lacks stays missing.
void make_files_up(const std::vector<std::string>& hosts, const ImageSetup& images) {
  char machine[HOST_NAME_MAX + 1] = {};
  ::gethostname(machine, HOST_NAME_MAX);
  auto files = kMadeUpFiles;
  for (size_t i = 0; i < hosts.size(); ++i)
    files["/etc/hosts"] += hosts_table({{Sandbox::ip_of(i), images.names_of(hosts[i])}});
  files["/etc/hosts"] += fmt::format("127.0.0.1 localhost {}\n", machine);
  for (const auto& [path, text] : files) {
    const std::string own = fmt::format("{}/.{}", Sandbox::kFolder, path.substr(path.rfind('/') + 1));
    std::ofstream(own) << text;
    ::chmod(own.c_str(), 0644);  // a program may change its user
    ::mount(own.c_str(), path.c_str(), nullptr, MS_BIND, nullptr);
  }
}

using Told = std::expected<std::string, std::string>;

void tell(const Fd& socket, const Told& told) { send_parcel(socket.get(), told ? "+" + *told : "-" + told.error()); }

Told hear(const Fd& socket) {
  const std::string text = receive_parcel(socket.get(), PATH_MAX).text;
  if (text.empty()) return std::unexpected(std::string("the process that makes the namespaces has ended"));
  return text[0] == '+' ? Told(text.substr(1)) : std::unexpected(text.substr(1));
}

// Ends in the mount namespace of the clients. It tells the harness about the view, and then about the disks.
int make_mounts(const Fd& harness, const std::vector<std::string>& hosts, const std::optional<GuardScope>& scope,
                const ImageSetup& images) {
  const auto prepare = [&](bool in_view) {
    return mount_disks(hosts).and_then([&] {
      make_files_up(hosts, images);
      cover_streams_of_init();
      return mount_places(images, hosts, std::filesystem::path(Sandbox::kFolder) / kPlacesFolder, in_view);
    });
  };
  View::Nodes nodes{.folders = {}, .are_on_machine = false, .prepare = [&prepare] { return prepare(true); }};
  for (const std::string& host : hosts) nodes.folders.push_back(std::filesystem::path(Sandbox::kFolder) / host);
  const auto view = scope ? View::create(*scope, nodes) : std::unexpected(std::string());
  tell(harness, view.transform(&View::descriptors));
  const Status ready = !view                                               ? prepare(false)
                       : ::setns(view->of_clients.get(), CLONE_NEWNS) == 0 ? Status()
                                                                           : errno_error("entering the overlays");
  tell(harness, ready ? Told() : std::unexpected(ready.error()));
  return hear(harness) ? 0 : 1;
}

// Runs in a copy of the harness, which is killed when the harness has opened its namespaces.
int make_namespaces(const Fd& harness, bool rootless, const std::vector<std::string>& hosts,
                    const std::optional<GuardScope>& scope, const ImageSetup& images) {
  const uid_t user = ::geteuid();
  const gid_t group = ::getegid();
  const bool made = ::unshare((rootless ? CLONE_NEWUSER : 0) | CLONE_NEWNS | CLONE_NEWNET | CLONE_NEWIPC) == 0;
  tell(harness, made ? Told() : std::unexpected(why_no_namespaces(errno)));
  if (!made || !hear(harness)) return 1;
  const Status is_root = rootless ? become_root_inside(user, group) : Status();
  const auto networks = is_root.and_then([&hosts] { return make_networks_of_hosts(hosts.size()); });
  tell(harness, networks.transform([](const std::vector<Fd>& all) {
    std::string numbers;
    for (const Fd& each : all) numbers += fmt::format("{} ", each.get());
    return numbers;
  }));
  return networks ? make_mounts(harness, hosts, scope, images) : 1;
}

sockaddr_un address_of(const std::filesystem::path& file) {
  sockaddr_un address{AF_UNIX, {}};
  file.native().copy(address.sun_path, sizeof address.sun_path - 1);
  return address;
}

}  // namespace

std::expected<Sandbox, std::string> Sandbox::create(const std::vector<std::string>& hosts,
                                                    const std::optional<GuardScope>& scope, const ImageSetup& images) {
  auto ends = open_socket_pair(SOCK_SEQPACKET);
  if (!ends) return std::unexpected(ends.error());
  const bool rootless = !may_make_networks();
  auto maker =
      Subprocess::start_copy([&] { return make_namespaces(ends->theirs, rootless, hosts, scope, images); }, {});
  if (!maker) return std::unexpected(maker.error());
  ends->theirs.close();
  const pid_t id = maker->started().value_or(0);
  const Told made = hear(ends->ours).and_then([&](const std::string&) {
    if (rootless) share_all_ids(id);
    tell(ends->ours, {});
    return hear(ends->ours);
  });
  if (!made) return std::unexpected(made.error());
  const Told view = hear(ends->ours);
  if (const Told disks = hear(ends->ours); !disks) return std::unexpected(disks.error());

  Sandbox sandbox;
  for (const std::string_view kind : {"user", "mnt", "net", "ipc"}) {
    if (kind == "user" && !rootless) continue;
    const std::string file = fmt::format("/proc/{}/ns/{}", id, kind);
    if (!sandbox.namespaces_.emplace_back(open_to_read(file.c_str()))) return errno_error(file);
  }
  std::istringstream networks(*made);
  for (std::string number; networks >> number;) {
    const std::string file = fmt::format("/proc/{}/fd/{}", id, number);
    if (!sandbox.networks_.emplace_back(open_to_read(file.c_str()))) return errno_error(file);
  }
  for (const std::string& host : hosts) sandbox.host_names_.push_back(images.names_of(host).front());
  sandbox.working_directory_ = std::filesystem::current_path();
  sandbox.folder_ = open_to_read(fmt::format("/proc/{}/root{}", id, kFolder).c_str());
  if (scope) {
    auto guard = view ? FileGuard::adopt(id, *view, *scope)
                      : FileGuard::read_only(*scope, {sandbox.own_path(".")}, view.error());
    if (!guard) return std::unexpected(guard.error());
    sandbox.guard_ = std::move(*guard);
  }
  for (const int type : {SOCK_STREAM, SOCK_SEQPACKET}) {
    Door& door = sandbox.doors_[type];
    door.listener = Fd(::socket(AF_UNIX, type | SOCK_NONBLOCK | SOCK_CLOEXEC, 0));
    const sockaddr_un name = address_of(fmt::format("/proc/self/fd/{}/.door{}", sandbox.folder_.get(), type));
    if (::bind(door.listener.get(), reinterpret_cast<const sockaddr*>(&name), sizeof name) != 0 ||
        ::listen(door.listener.get(), 1) != 0)
      return errno_error("making a socket in the namespaces");
    door.file = Fd(::open(name.sun_path, O_PATH | O_CLOEXEC));
  }
  return sandbox;
}

bool Sandbox::makes_up(const std::string& file) { return kMadeUpFiles.contains(file); }

std::string Sandbox::show(const std::map<std::string, std::string>& files) const {
  const auto known = static_cast<size_t>(std::ranges::find(shown_, files) - shown_.begin());
  const bool serves_again = known < shown_.size() && files.contains("");  // an old folder might vanish while it is open
  const size_t place = serves_again ? known : times_written_++ % shown_.size();
  const std::string name = fmt::format("/.shown{}", place);
  if (serves_again) return kFolder + name;
  shown_[place] = files;
  const std::string own = fmt::format("/proc/self/fd/{}{}", folder_.get(), name);
  std::error_code ignored;  // the program then fails to open it
  std::filesystem::remove_all(own, ignored);
  const mode_t mask = ::umask(022);  // a program may have changed its user
  for (const auto& [rest, text] : files) {
    std::filesystem::create_directories(std::filesystem::path(own + rest).parent_path(), ignored);
    std::ofstream(own + rest) << text;
  }
  ::umask(mask);
  return kFolder + name;
}

bool Sandbox::enter(std::optional<size_t> host) const {
  if (!std::ranges::all_of(namespaces_, [](const Fd& each) { return ::setns(each.get(), 0) == 0; })) return false;
  if (host && guard_.has_view() && ::setns(guard_.view().of_nodes[*host].mounts.get(), CLONE_NEWNS) != 0) return false;
  if ((host && ::setns(networks_[*host].get(), CLONE_NEWNET) != 0) || !forbid_signals_to_init()) return false;
  if (host) take_host_name(host_names_[*host]);  // if the machine refuses, a run can still do without
  (void)!::chdir(working_directory_.c_str());    // else it is /
  // Servers size their tables by this limit.
  rlimit files{};
  ::getrlimit(RLIMIT_NOFILE, &files);
  files.rlim_cur = files.rlim_max = std::min<rlim_t>(files.rlim_max, 16'384);
  return ::setrlimit(RLIMIT_NOFILE, &files) == 0;
}

std::filesystem::path Sandbox::disk_of(size_t host, const std::string& name) const {
  return fmt::format("/proc/self/fd/{}/{}", (guard_.has_view() ? guard_.view().of_nodes[host].above : folder_).get(),
                     name);
}

std::filesystem::path Sandbox::own_path(const std::string& name) const {
  return fmt::format("/proc/self/fd/{}/{}", folder_.get(), name);
}

Fd Sandbox::far_end_of(const Fd& socket) const {
  int type = SOCK_STREAM;
  socklen_t size = sizeof type;
  ::getsockopt(socket.get(), SOL_SOCKET, SO_TYPE, &type, &size);
  const Door& door = doors_.at(type);
  const sockaddr_un name = address_of(fmt::format("/proc/self/fd/{}", door.file.get()));
  if (::connect(socket.get(), reinterpret_cast<const sockaddr*>(&name), sizeof name) != 0) return {};
  return Fd(::accept4(door.listener.get(), nullptr, nullptr, SOCK_NONBLOCK | SOCK_CLOEXEC));
}

}  // namespace harness::servers

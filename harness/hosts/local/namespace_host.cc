#include "harness/hosts/local/namespace_host.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <sched.h>
#include <signal.h>
#include <sys/mount.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <climits>
#include <cstdlib>
#include <cstring>

#include "harness/base/init_shield.h"
#include "harness/base/moves.h"
#include "harness/base/privileges.h"
#include "harness/hosts/agent/agent.h"
#include "harness/hosts/local/star.h"
#include "harness/hosts/names.h"

namespace harness {
namespace {

using Way = LocalHosts::Way;

uint64_t namespaces_of(Way way) {
  switch (way) {
    case Way::kRootless:
      return CLONE_NEWUSER | CLONE_NEWNET;
    case Way::kRoot:
      return CLONE_NEWNET;
    case Way::kLoopback:
      return 0;
  }
  return 0;
}

// Like fork(), but the child starts in new namespaces. It bypasses the C library's fork handling, which is harmless in
// a single-threaded process.
pid_t fork_into(uint64_t namespaces) {
  return static_cast<pid_t>(syscall(SYS_clone, namespaces | SIGCHLD, 0, 0, 0, 0));
}

constexpr const char* kNoProc = "/proc cannot be mounted";

// The machine's later mounts still propagate to the new namespace.
bool unshare_mounts() {
  return unshare(CLONE_NEWNS) == 0 && mount("none", "/", nullptr, MS_REC | MS_SLAVE, nullptr) == 0;
}

// Returns this process's mount namespace, unless entering it would lead out of a chroot.
Fd open_mounts_with_same_root() {
  Fd mounts = open_to_read("/proc/self/ns/mnt");
  const Fd root = open_to_read("/"), working_directory(open(".", O_PATH | O_CLOEXEC));
  struct stat before {
  }, after{};
  const bool entered = stat("/", &before) == 0 && setns(mounts.get(), CLONE_NEWNS) == 0 && stat("/", &after) == 0;
  (void)!(fchdir(root.get()) == 0 && chroot(".") == 0 && fchdir(working_directory.get()) == 0);
  return entered && before.st_dev == after.st_dev && before.st_ino == after.st_ino ? std::move(mounts) : Fd();
}

// Mounts a /proc for the caller's PID namespace.
bool mount_own_proc() { return mount("proc", "/proc", "proc", MS_NOSUID | MS_NODEV | MS_NOEXEC, nullptr) == 0; }

// Translates `pid` into the PID namespace of the /proc mount `proc`. Returns 0 if the process has ended.
pid_t pid_in(const Fd& proc, pid_t pid) {
  const Fd handle(static_cast<int>(syscall(SYS_pidfd_open, pid, 0)));
  const Fd about(openat(proc.get(), fmt::format("self/fdinfo/{}", handle.get()).c_str(), O_RDONLY | O_CLOEXEC));
  char text[512] = {};
  (void)!read(about.get(), text, sizeof text - 1);
  const char* line = std::strstr(text, "\nPid:");
  return line == nullptr ? 0 : std::max(0, std::atoi(line + std::strlen("\nPid:")));
}

class NamespaceHostProcess {
 public:
  NamespaceHostProcess(const NamespaceHost::Setup& setup, bool process_namespace, int socket)
      : setup_(setup), process_namespace_(process_namespace), socket_(socket) {}

  [[noreturn]] void run(uid_t user, gid_t group) {
    const Channel channel(socket_, socket_);
    const Status ready = settle_down(user, group);
    const auto told =
        channel.send(!ready ? Message{"error", ready.error()}
                            : Message{view_ ? "guarded" : "unguarded", view_ ? view_->descriptors() : view_.error(),
                                      std::to_string(unguarded_mounts_.get()), std::to_string(image_places_.get())});
    if (ready && told) serve_harness(channel, agent_setup());
    _exit(0);
  }

 private:
  Status settle_down(uid_t user, gid_t group) {
    leave_the_terminal();
    close_inherited();
    if (setup_.way == Way::kRootless) {
      (void)Channel(socket_, socket_).receive();  // waits for share_all_ids()
      if (Status s = become_root_inside(user, group); !s) return s;
    }
    const bool has_own_mounts = unshare_mounts();
    if (setup_.guard) view_ = has_own_mounts ? make_view() : errno_error("creating a mount namespace");
    if (Status shown = view_ ? Status() : show_without_view(has_own_mounts); !shown) return shown;
    std::error_code ignored;
    const std::filesystem::path from_outside = std::filesystem::canonical("/proc/self", ignored);
    if (process_namespace_) {
      outside_proc_ = open_to_read("/proc");
      if (!has_own_mounts || !mount_own_proc()) return std::unexpected(kNoProc);
    }
    if (view_) start_watching_moves();
    return setup_.way == Way::kLoopback ? Status() : build_network().transform([&] { link_networks(from_outside); });
  }

  // Mounts the names and the images of the hosts. If the machine refuses the names, a run can still do without them.
  Status show_names_and_images(bool in_view) {
    std::vector<NamedAddress> addresses;
    std::vector<std::string> nodes;
    for (const Host& host : setup_.hosts) {
      addresses.push_back({host.ip, setup_.images.names_of(host.name)});
      nodes.push_back(host.name);
    }
    if (setup_.way != Way::kLoopback) (void)cover_hosts_file(addresses);
    cover_streams_of_init();
    const std::filesystem::path places = place_of(setup_.hosts.front(), "");
    return mount_places(setup_.images, nodes, places, in_view).transform([&] {
      image_places_ = open_to_read(places.c_str());
    });
  }

  // Clients keep this mount namespace, since the one of the nodes gets another /proc.
  Status show_without_view(bool has_own_mounts) {
    if (has_own_mounts) {
      if (Status shown = show_names_and_images(false); !shown) return shown;
      unguarded_mounts_ = open_mounts_with_same_root();
      if (!unshare_mounts()) return errno_error("creating a mount namespace");
    }
    if (unguarded_mounts_ || setup_.images.roots().empty()) return {};
    return std::unexpected("images need a mount namespace, which cannot be created here" +
                           container_remedy("--security-opt apparmor=unconfined"));
  }

  // Commands that run in a node's image join its network. `own` is this process in the machine's /proc.
  void link_networks(const std::filesystem::path& own) const {
    for (size_t i = 0; i < namespaces_.size(); ++i) {
      if (!setup_.images.runs(setup_.hosts[i].name)) continue;
      (void)!symlinkat((own / "fd" / std::to_string(namespaces_[i].get())).c_str(), image_places_.get(),
                       (setup_.hosts[i].name + "/" + kNetworkInPlace).c_str());
    }
  }

  // Clients and commands are outside the PID namespace, so they keep the machine's /proc.
  std::expected<View, std::string> make_view() {
    View::Nodes nodes;
    std::error_code ignored;
    for (const Host& host : setup_.hosts) nodes.folders.push_back(canonical(host.directory, ignored));
    nodes.prepare = [this] { return show_names_and_images(true); };
    if (process_namespace_) nodes.prepare_each = mount_own_proc;
    return View::create(*setup_.guard, nodes);
  }

  // The watching needs threads, so it gets a process of its own. If that fails, the nodes run unwatched.
  void start_watching_moves() {
    auto ends = open_socket_pair(SOCK_SEQPACKET);
    auto filter = compile_move_filter();
    if (!ends || !filter) return;
    const auto watch = [&] {
      std::error_code ignored;
      const std::filesystem::path disks = canonical(setup_.hosts.front().directory.parent_path(), ignored);
      for (Parcel node; !(node = receive_parcel(ends->theirs.get(), NAME_MAX)).text.empty();)
        watch_moves(std::move(node.descriptors[0]), disks / node.text);
      return 0;
    };
    if (auto process = Subprocess::start_copy(watch, {}); process && process->started())
      watcher_.emplace(MoveWatcher{std::move(*process), std::move(ends->ours), std::move(*filter)});
  }

  // Runs in a node's process before exec. `harness-faults run` needs the only listener, and watches the moves itself.
  bool hand_moves_to_watcher(const std::string& host, const std::vector<std::string>& argv) const {
    if (!watcher_ || mounts_faulty_disk(argv)) return true;
    const Fd listener = install_listener(watcher_->filter);
    return !listener || send_parcel(watcher_->socket.get(), host, listener.get());
  }

  AgentSetup agent_setup() const {
    AgentSetup agent{.machines = {{kHub, {}}}, .folder = setup_.folder, .limits = setup_.limits};
    for (size_t i = 0; i < setup_.hosts.size(); ++i) {
      const std::string& node = setup_.hosts[i].name;
      const auto before_exec = [this, node, host_name = setup_.images.names_of(node).front()](const auto& argv) {
        if (setup_.way != Way::kLoopback) take_host_name(host_name);  // as with /etc/hosts, a run can do without
        return (process_namespace_ || forbid_signals_to_init()) && hand_moves_to_watcher(node, argv);
      };
      agent.machines[node] = {.network_namespace = namespaces_.empty() ? -1 : namespaces_[i].get(),
                              .listen_fd = setup_.hosts[i].listen_fd,
                              .mount_namespace = view_ ? view_->of_nodes[i].mounts.get() : -1,
                              .before_exec = before_exec};
    }
    if (process_namespace_) agent.outside_pid = [this](pid_t pid) { return pid_in(outside_proc_, pid); };
    return agent;
  }

  // Detaches from the terminal's process group, so that Ctrl-C does not reach the nodes. Only the harness ends them.
  static void leave_the_terminal() {
    setsid();
    reset_signals();
    signal(SIGPIPE, SIG_IGN);
    prctl(PR_SET_NAME, "namespace-host");
    // If the harness has died already, this has no effect. This process then exits when it finds its socket closed.
    prctl(PR_SET_PDEATHSIG, SIGKILL);
  }

  void close_inherited() {
    std::vector<int> keep = {STDERR_FILENO, socket_};
    for (const Host& host : setup_.hosts) keep.push_back(host.listen_fd);
    std::sort(keep.begin(), keep.end());
    int next = 0;
    for (const int fd : keep) {
      if (fd > next) close_range(static_cast<unsigned>(next), static_cast<unsigned>(fd - 1), 0);
      next = fd + 1;
    }
    close_range(static_cast<unsigned>(next), ~0U, 0);
    (void)open("/dev/null", O_RDONLY);  // fill descriptors 0 and 1, so that no later file gets these numbers
    (void)open("/dev/null", O_WRONLY);
  }

  Status build_network() {
    // iptables-legacy locks a file in /run, which an ordinary user may not create. No other program changes this
    // namespace's rules, so any lock file will do.
    setenv("XTABLES_LOCKFILE", "/dev/null", 1);
    unsetenv("HOSTNAME");  // the machine's, which a node's shell would take for its own
    std::vector<std::string> addresses;
    for (const Host& host : setup_.hosts) addresses.push_back(host.ip);
    auto namespaces = build_star(addresses);
    if (!namespaces) return std::unexpected(namespaces.error());
    namespaces_ = std::move(*namespaces);
    return {};
  }

  const NamespaceHost::Setup& setup_;
  const bool process_namespace_;
  const int socket_;
  Fd outside_proc_, unguarded_mounts_, image_places_;
  std::expected<View, std::string> view_ = std::unexpected(std::string());  // without an error if none is wanted
  std::vector<Fd> namespaces_;
  struct MoveWatcher {
    Subprocess process;
    Fd socket;
    FilterCode filter;
  };
  std::optional<MoveWatcher> watcher_;
};

std::expected<std::unique_ptr<NamespaceHost>, std::string> fork_namespace_host(const NamespaceHost::Setup& setup,
                                                                               bool process_namespace) {
  auto ends = open_socket_pair(SOCK_STREAM);
  if (!ends) return std::unexpected(ends.error());
  auto& [ours, theirs] = *ends;
  const uid_t user = geteuid();
  const gid_t group = getegid();
  const pid_t pid = fork_into(namespaces_of(setup.way) | (process_namespace ? CLONE_NEWPID : 0));
  if (pid < 0) return std::unexpected(why_no_namespaces(errno));
  if (pid == 0) NamespaceHostProcess(setup, process_namespace, theirs.get()).run(user, group);
  theirs.close();

  auto child = std::make_unique<NamespaceHost>(pid, std::move(ours));
  if (setup.way == Way::kRootless) {
    share_all_ids(pid);
    (void)child->channel().send({"go on"});
  }
  const auto ready = child->channel().receive();
  if (!ready) return std::unexpected("the process that creates the hosts exited before it was ready");
  if (ready->at(0) == "error") return std::unexpected(ready->at(1));
  if (ready->at(0) == "guarded") {
    auto guard = FileGuard::adopt(pid, ready->at(1), *setup.guard);
    if (!guard) return std::unexpected(guard.error());
    child->guard = std::move(*guard);
  } else {
    child->why_no_view = ready->at(1);
  }
  const auto borrow = [pid](const std::string& fd) {
    return open_to_read(fmt::format("/proc/{}/fd/{}", pid, fd).c_str());
  };
  child->unguarded_mounts = borrow(ready->at(2));
  child->image_places = borrow(ready->at(3));
  return child;
}

}  // namespace

std::expected<std::unique_ptr<NamespaceHost>, std::string> NamespaceHost::spawn(const Setup& setup) {
  auto child = fork_namespace_host(setup, setup.way != Way::kLoopback);
  if (child || child.error() != kNoProc) return child;
  return fork_namespace_host(setup, false);
}

NamespaceHost::~NamespaceHost() {
  // close() would not end the connection, because a forked child may hold a copy of the socket.
  shutdown(socket_.get(), SHUT_RDWR);
  // The namespace host is the first of its PID namespace, so waitpid() returns only after all others in it have ended.
  while (waitpid(pid_, nullptr, 0) < 0 && errno == EINTR) {
  }
}

Status NamespaceHost::enter_hub(Way way) const {
  const auto enter = [this](const char* kind, int type) -> Status {
    const std::string path = fmt::format("/proc/{}/ns/{}", pid_, kind);
    const Fd fd(open(path.c_str(), O_RDONLY | O_CLOEXEC));
    if (!fd || setns(fd.get(), type) != 0) return errno_error("entering " + path);
    return {};
  };
  if (way == Way::kLoopback) return {};
  if (way == Way::kRootless) {
    if (Status s = enter("user", CLONE_NEWUSER); !s) return s;
  }
  return enter("net", CLONE_NEWNET);
}

}  // namespace harness

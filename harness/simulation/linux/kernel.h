// What a server needs of Linux beyond harness/vtime: sockets, a disk, and a machine that looks the same in every run.
// There is one for each program.
#pragma once

#include <sys/socket.h>

#include <chrono>
#include <expected>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "harness/base/moves.h"
#include "harness/hosts/hosts.h"
#include "harness/simulation/linux/disk.h"
#include "harness/simulation/linux/inspector.h"
#include "harness/simulation/linux/tcp.h"
#include "harness/simulation/linux/udp.h"
#include "harness/virtual_time/supervisor.h"

namespace harness::servers {

// Nothing leaves the call to the next handler, and at last to harness/vtime.
using Handled = std::optional<vtime::Outcome>;

// A sync that is under way.
struct Sync {
  std::vector<ino_t> files = {};  // none for the whole disk
  long result = 0;                // of the call, if the disk does not fail
  long call = 0;
  faults::Unsynced::Number before = 0;
  Duration until{0};  // on the program's clock
};

struct AioContext;  // aio_calls.cc

// How a node or a sidecar reaches the Inspector of its run.
struct Inspection {
  std::function<bool(NodeMoment)> stops_at;  // adds the name and the time to the moment
  std::function<void(const vtime::Released&)> on_stop;
  std::filesystem::path log, assertions;  // the harness's paths to the pipe and to the file
};

struct Kernel : vtime::Extension {
  Kernel(World& its_world, const Sandbox& its_sandbox, Tcp& its_tcp, Udp& its_udp, Disk* its_disk)
      : world(its_world), sandbox(its_sandbox), tcp(its_tcp), udp(its_udp), disk(its_disk) {}

  const std::vector<CallRule>& rules() const override;
  Handled handle(const vtime::Call& call) override;
  void note_denial(const std::string& what) override { withhold(what); }
  void note_exec(pid_t process, const std::string& path) override;
  void note_crash(const std::string& function) override { crashed_in = function; }
  bool may_be_stalled() const override { return on_stall != nullptr; }
  void note_stall(const vtime::Stall& stall) override;
  std::chrono::seconds max_busy_time() const override { return recovery_time.value_or(std::chrono::seconds(20)); }
  // Returns false unless the process takes this signal from a signalfd.
  bool write_to_signalfd(pid_t process, int signal, pid_t sender);
  std::chrono::milliseconds send_timeout(const Fd& descriptor) override {
    const Socket* socket = tcp.find(inode_of_socket(descriptor));
    return std::chrono::milliseconds(socket == nullptr ? 0 : socket->option(SOL_SOCKET, SO_SNDTIMEO));
  }
  bool is_inspected() const override { return inspection.has_value(); }
  bool holds_at_end(const std::string& program, int code, int signal) override {
    return holds_at(
        {signal == 0 ? NodeMoment::Kind::kExit : NodeMoment::Kind::kSignal, program, signal == 0 ? code : signal});
  }
  bool holds_at(NodeMoment moment) { return is_held = inspection && inspection->stops_at(std::move(moment)); }
  std::optional<Inspection> inspection;
  bool is_held = false;  // it is to be handed over to the inspector

  vtime::Outcome refuse(const std::string& what);  // "uses io_uring"
  std::string refusal;                             // to put after the program's name
  // Notes on the time line what a node was denied. Returns true the first time.
  std::function<bool(const std::string&)> withhold = [](const std::string&) { return false; };
  // Notes that a node tried to remove the folder above its {data}, or something on another node's disk.
  std::function<void(const std::string&)> note_removal = [](const std::string&) {};
  std::function<void(const seccomp_notif&)> note_move = [](const seccomp_notif&) {};  // before a rename or a link
  std::function<void(const vtime::Stall&)> on_stall;  // only a node has one, if its run stalls threads
  const Hosts::CallWatcher* watcher = nullptr;        // only a node has one, and it may be empty
  bool is_at_crash_point = false;
  std::string held_call;      // at a crash point before a call: that call, as in "rename new"
  bool has_accepted = false;  // it has asked for a connection, so its start is over
  std::string crashed_in;
  std::optional<std::chrono::seconds> recovery_time;  // only a node that was restarted has one

  World& world;
  const Sandbox& sandbox;
  Tcp& tcp;
  Udp& udp;
  Disk* const disk;            // null for clients and commands
  std::optional<size_t> host;  // its index; nothing for clients and commands
  const std::shared_ptr<SocketUser> user = std::make_shared<SocketUser>();

  uint64_t calls = 0;
  pid_t last_caller = 0;                                          // since its first start has ended
  std::map<std::pair<pid_t, std::string>, std::string> executed;  // by process and file name: the first such path
  bool listens_on_unix = false, connects_to_unix = false, uses_tcp = false, uses_udp = false;
  std::map<pid_t, Duration> waiting_until;  // by thread that will repeat its call; on the program's clock
  // By thread and stack pointer, since a signal handler may make calls while its thread waits.
  std::map<std::pair<pid_t, uint64_t>, Sync> syncs;
  Duration exact_naps_until{0};  // on the program's clock
  struct SignalDescriptor {
    uint64_t signals;
    Fd far;
  };
  std::map<pid_t, SignalDescriptor> signal_descriptors;  // by process
  uint64_t signals_of_timers = 0;
  std::map<std::pair<pid_t, uint64_t>, std::shared_ptr<AioContext>> aio_contexts;  // by process and address
};

struct KernelHandler {
  long number;
  Handled (*handle)(Kernel&, const vtime::Call&);
};
std::span<const KernelHandler> proc_handlers();      // proc_files.cc
std::span<const KernelHandler> datagram_handlers();  // datagram_calls.cc
std::span<const KernelHandler> socket_handlers();    // socket_calls.cc
std::span<const KernelHandler> option_handlers();    // socket_options.cc
std::span<const KernelHandler> stream_handlers();    // stream_calls.cc
// These are only for a program with a disk.
std::span<const KernelHandler> file_handlers();  // file_calls.cc
std::span<const KernelHandler> sync_handlers();  // sync_calls.cc
std::span<const KernelHandler> aio_handlers();   // aio_calls.cc

inline constexpr int kNone = -1;  // in place of the index of an argument that a call does not have
// Opens a path as the program would. A link such as `current -> /dev/shm/n1/data/v2` leads elsewhere for the harness.
Fd open_as(const vtime::Call& call, int folder_argument, const std::filesystem::path& given, bool follows = true);
std::optional<nemesis::CrashPoint> point_before(Kernel& kernel, const vtime::Call& call);          // call_points.cc
std::optional<NodeMoment> moment_of_write(const Inspection& inspection, const vtime::Call& call);  // call_points.cc

// A write to a descriptor. `offset` is negative for the descriptor's own position. `flags` are those of pwritev2(2).
struct FileWrite {
  const Fd& descriptor;
  off_t offset;
  uint64_t size, flags = 0;
};
// Call it before the write is made. Returns the file if the write must also sync it, or else null; or an errno.
std::expected<faults::SharedFile, int> log_write(Disk& disk, const vtime::Call& call, FileWrite write);

// The thread waits for the disk by making its call again and again, and continue_sync() answers the last one.
vtime::Outcome begin_sync(Kernel& kernel, const vtime::Call& call, Sync sync);
bool is_syncing(const Kernel& kernel, const vtime::Call& call);
Handled continue_sync(Kernel& kernel, const vtime::Call& call);
long end_sync(Disk& disk, const Sync& sync);  // makes it durable, and returns the result of its call
inline constexpr std::chrono::milliseconds kLookAtHungDisk{50};

// Makes the call return a new Unix socket, and returns a copy of that. `flags` are those of accept4(2).
Fd return_unix_socket(const vtime::Call& call, int flags, int type = SOCK_STREAM);

}  // namespace harness::servers

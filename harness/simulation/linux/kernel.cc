#include "harness/simulation/linux/kernel.h"

#include <fcntl.h>
#include <sys/file.h>
#include <sys/signalfd.h>
#include <sys/socket.h>
#include <sys/syscall.h>

#include <algorithm>
#include <cerrno>
#include <csignal>
#include <filesystem>

#include "harness/virtual_time/calls.h"
#include "harness/virtual_time/launch.h"
#include "harness/virtual_time/thread_state.h"

namespace harness::servers {
namespace {

using vtime::Call;
using vtime::Outcome;

// A node that asks for it at its start has shown that it can do without. Any other might fail for our reasons.
Handled on_io_uring(Kernel& kernel, const Call& call) {
  return kernel.withhold("io_uring") && !kernel.disk->is_in_first_start() ? kernel.refuse("uses io_uring")
                                                                          : call.answer(-ENOSYS);
}

constexpr char kSignalNotByKill[] = "uses a signalfd to read a signal that was not sent to it by kill()";

// Only its owner can poll a signalfd. So it becomes a socket, and kill() writes to that.
Handled on_signalfd(Kernel& kernel, const Call& call) {
  const auto signals = call.tracee.get<uint64_t>(call.tracee.argument(1));
  constexpr uint64_t kNotByKill = vtime::signal_bit(SIGCHLD) | vtime::signal_bit(SIGALRM);
  if (call.tracee.int_argument(0) >= 0 || (signals & kNotByKill) != 0) return Outcome::kUnsupported;
  if ((signals & (kernel.signals_of_timers | vtime::signal_state_of(call.tracee.id()).pending)) != 0)
    return kernel.refuse(kSignalNotByKill);
  std::erase_if(kernel.signal_descriptors, [](const auto& each) { return events_of(each.second.far) != 0; });
  if (kernel.signal_descriptors.contains(call.process.id)) return kernel.refuse("opens a second signalfd");
  kernel.signal_descriptors[call.process.id] = {
      signals, kernel.sandbox.far_end_of(return_unix_socket(call, call.tracee.int_argument(3)))};
  return Outcome::kAnswered;
}

uint64_t bit_or_nothing(int signal) { return signal < 1 || signal > 64 ? 0 : vtime::signal_bit(signal); }

// For a signal that would reach the kernel, where no signalfd of ours shows it.
Handled refuse_if_awaited(Kernel& kernel, int signal) {
  const auto awaits = [signal](const auto& each) { return (each.second.signals & bit_or_nothing(signal)) != 0; };
  return std::ranges::any_of(kernel.signal_descriptors, awaits) ? Handled(kernel.refuse(kSignalNotByKill)) : Handled();
}

template <int kSignal>
Handled on_other_signal(Kernel& kernel, const Call& call) {
  return refuse_if_awaited(kernel, call.tracee.int_argument(kSignal));
}

Handled on_timer_create(Kernel& kernel, const Call& call) {
  const auto event = call.tracee.get<sigevent>(call.tracee.argument(1));
  if (event.sigev_notify == SIGEV_NONE) return {};
  kernel.signals_of_timers |= bit_or_nothing(event.sigev_signo);
  return refuse_if_awaited(kernel, event.sigev_signo);
}

template <int kSignal>
Handled on_signal(Kernel& kernel, const Call& call) {
  if (call.tracee.int_argument(0) <= 0) return on_other_signal<kSignal>(kernel, call);  // to a group
  const bool written =
      kernel.write_to_signalfd(call.scheduler.real_id(call.tracee.int_argument(0)), call.tracee.int_argument(kSignal),
                               call.scheduler.shown_id(call.process.id));
  return written ? Handled(call.answer(0)) : Handled();
}

// Go's monitor thread naps for 20 µs whenever anything happens, which would be most of the calls of a Go program.
Handled on_nap(Kernel& kernel, const Call& call) {
  using namespace std::chrono_literals;
  if (vtime::to_nanos(call.timespec_at(call.tracee.argument(0))) != 20us ||
      call.scheduler.now < kernel.exact_naps_until)
    return {};
  call.tracee.answer(0);
  return call.park({.until = call.after(10ms), .is_stretched = true});
}

// Waits for the lock of a file by asking for it every millisecond, since another program may hold it.
Handled on_lock(Kernel& /*kernel*/, const Call& call) {
  const int given = call.tracee.int_argument(1);
  const int at_once = call.tracee.call() == SYS_flock ? given | LOCK_NB
                      : given == F_SETLKW             ? F_SETLK
                      : given == F_OFD_SETLKW         ? F_OFD_SETLK
                                                      : given;
  if (at_once == given) return {};
  if (call.run_instead(call.tracee.call(), {call.tracee.argument(0), static_cast<uint64_t>(at_once)}) != -EAGAIN)
    return Outcome::kAnswered;
  return call.repeat_after({.until = call.after(std::chrono::milliseconds(1)), .signals_end_call = true});
}

constexpr KernelHandler kMachineHandlers[] = {
    {SYS_io_uring_setup, on_io_uring},
    {SYS_flock, on_lock},
    {SYS_fcntl, on_lock},
    {SYS_signalfd4, on_signalfd},
    {SYS_kill, on_signal<1>},
    {SYS_tgkill, on_signal<2>},
    {SYS_tkill, on_other_signal<1>},
    {SYS_pidfd_send_signal, on_other_signal<1>},
    {SYS_rt_sigqueueinfo, on_other_signal<1>},
    {SYS_rt_tgsigqueueinfo, on_other_signal<2>},
    {SYS_timer_create, on_timer_create},
    {SYS_nanosleep, on_nap},
    {SYS_shmget, [](Kernel&, const Call&) -> Handled { return Outcome::kPassed; }},  // the sandbox has its own
};

// In the order in which they see a call.
std::vector<KernelHandler> handlers_for(bool has_disk) {
  std::vector<KernelHandler> all;
  const auto add = [&all](std::initializer_list<std::span<const KernelHandler>> tables) {
    for (const auto table : tables) all.insert(all.end(), table.begin(), table.end());
  };
  add({kMachineHandlers, proc_handlers(), datagram_handlers(), socket_handlers(), option_handlers(),
       stream_handlers()});
  if (has_disk) add({file_handlers(), sync_handlers(), aio_handlers()});
  std::ranges::stable_sort(all, {}, &KernelHandler::number);
  return all;
}

std::vector<CallRule> rules_for(const std::vector<KernelHandler>& handlers) {
  // A stop costs more than most calls, and servers often poll without waiting.
  std::vector<CallRule> rules = {{SYS_epoll_wait, SCMP_ACT_ALLOW, {{3, SCMP_CMP_EQ, 0, 0}}},
                                 {SYS_epoll_pwait, SCMP_ACT_ALLOW, {{3, SCMP_CMP_EQ, 0, 0}}}};
  for (const KernelHandler& handler : handlers) rules.push_back({handler.number, SCMP_ACT_TRACE(0)});
  // This is fstat(2), which has no path to translate. An earlier rule for the call overrides it.
  rules.push_back({SYS_newfstatat, SCMP_ACT_ALLOW, {{3, SCMP_CMP_MASKED_EQ, AT_EMPTY_PATH, AT_EMPTY_PATH}}});
  return rules;
}

// At a node's first start, a shell script and its tools often create the database. They need not survive a crash.
bool is_installing(const Call& call) {
  std::error_code ignored;
  const auto program =
      std::filesystem::read_symlink("/proc/" + std::to_string(call.process.id) + "/exe", ignored).filename();
  return &call.process != &call.scheduler.processes().front() || program == "bash" || program == "dash" ||
         program == "busybox";
}

Handled dispatch(Kernel& kernel, const Call& call) {
  static const auto kOfClients = handlers_for(false), kOfNodes = handlers_for(true);
  if (is_syncing(kernel, call)) return continue_sync(kernel, call);
  const long number = call.tracee.call();
  for (const KernelHandler& handler :
       std::ranges::equal_range(kernel.disk == nullptr ? kOfClients : kOfNodes, number, {}, &KernelHandler::number)) {
    if (const Handled handled = handler.handle(kernel, call)) return handled;
  }
  if (vtime::is_denied(number)) kernel.withhold(vtime::name_of_call(number));
  return {};
}

}  // namespace

const std::vector<CallRule>& Kernel::rules() const {
  static const auto kOfClients = rules_for(handlers_for(false)), kOfNodes = rules_for(handlers_for(true));
  return disk == nullptr ? kOfClients : kOfNodes;
}

// A version manager's shim has the name of the program that it executes in the end.
void Kernel::note_exec(pid_t process, const std::string& path) {
  constexpr uint64_t kCallsOfAStart = 2'000;  // an interpreter starts in about the time of so many supervised calls
  world.work += kCallsOfAStart;
  const std::string& first =
      executed.try_emplace({process, std::filesystem::path(path).filename()}, path).first->second;
  std::error_code error;
  if (first != path && !std::filesystem::equivalent(first, path, error) && !error) world.wrappers[first] = path;
}

// Go's monitor thread needs two naps to hand the work of a stalled thread to another one.
void Kernel::note_stall(const vtime::Stall& stall) {
  exact_naps_until = stall.at + std::chrono::microseconds(100);
  on_stall(stall);
}

Handled Kernel::handle(const Call& call) {
  ++calls;
  if (watcher != nullptr && !recovery_time && !disk->is_in_first_start()) {
    world.has_threads = world.has_threads || (last_caller != 0 && last_caller != call.tracee.id());
    last_caller = call.tracee.id();
  }
  has_accepted = has_accepted || call.tracee.call() == SYS_accept || call.tracee.call() == SYS_accept4;
  ++world.work;
  const bool is_watched = !is_at_crash_point && watcher != nullptr && *watcher;
  auto point = is_watched ? point_before(*this, call) : std::nullopt;
  if (point && disk->is_in_first_start() && is_installing(call)) point.reset();
  if (point && !is_syncing(*this, call)) is_at_crash_point = (*watcher)(user->name, *point);
  if (point && is_at_crash_point) {
    const std::string words = nemesis::to_words(*point);
    held_call = words.substr(words.find(' ') + 1);
  }
  if (is_at_crash_point) return call.repeat_after({});  // it waits for good
  if (const auto write = inspection ? moment_of_write(*inspection, call) : std::nullopt; write && holds_at(*write))
    return Outcome::kUnsupported;
  const Handled handled = dispatch(*this, call);
  if (point && handled != Outcome::kLeft) {
    point->is_after = true;  // the kernel executes a passed call before any other
    is_at_crash_point = (*watcher)(user->name, *point);
  }
  return handled;
}

bool Kernel::write_to_signalfd(pid_t process, int signal, pid_t sender) {
  const auto found = signal_descriptors.find(process);
  if (found == signal_descriptors.end() || (found->second.signals & bit_or_nothing(signal)) == 0) return false;
  signalfd_siginfo info{};
  info.ssi_signo = static_cast<uint32_t>(signal);
  info.ssi_pid = static_cast<uint32_t>(sender);
  return ::send(found->second.far.get(), &info, sizeof info, MSG_NOSIGNAL) >= 0 || errno == EAGAIN;
}

Outcome Kernel::refuse(const std::string& what) {
  refusal = what + ", which the simulated world does not provide";
  return Outcome::kUnsupported;
}

}  // namespace harness::servers

#include "harness/virtual_time/supervisor.h"

#include <elf.h>
#include <sched.h>
#include <sys/prctl.h>
#include <sys/ptrace.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <cassert>
#include <csignal>
#include <filesystem>
#include <thread>

#include "harness/base/printable.h"
#include "harness/base/privileges.h"
#include "harness/virtual_time/argument_table.h"
#include "harness/virtual_time/calls.h"
#include "harness/virtual_time/injection.h"
#include "harness/virtual_time/launch.h"
#include "harness/virtual_time/spin.h"
#include "harness/virtual_time/stalls.h"
#include "harness/virtual_time/symbols.h"
#include "harness/virtual_time/thread_state.h"
#include "harness/virtual_time/transfers.h"
#include "harness/virtual_time/watchdog.h"

namespace harness::vtime {
namespace {

using namespace std::chrono_literals;

// If a thread's sleep ends within this time, run() keeps going instead of returning to its caller. Language runtimes
// use such short sleeps to hand work between threads.
constexpr Nanos kHorizon = 1ms;
// Each clock read advances a program's virtual time, so the program can get ahead of the time passed to run(). run()
// stops running the program when it is ahead by more than this.
constexpr Nanos kMostLead = 10ms;
constexpr int kAnswersPerTurn = 200;
// One call of run() in this many checks the program's CPU time. The watchdog's timer is not enough, because a short
// run() returns before the timer fires.
constexpr uint64_t kRunsPerCheck = 64;
// The supervisor gives up on a program that makes this many intercepted system calls without ever going idle. That many
// calls take a few seconds.
constexpr uint64_t kMostStopsWithoutRest = 250'000;
// Servers make databases, or load thousands of classes, before they first wait.
constexpr uint64_t kServersMostStops = 2'500'000;
// How often the supervisor checks on a thread that runs without reaching a ptrace stop. kTickForFullPipes replaces
// kTick once a write has blocked on a full pipe.
constexpr Nanos kTick = 10ms, kTickForFullPipes = 250us;
// How often it looks whether such a thread of a server spins. A look takes up to 0.2 s if the thread computes.
constexpr Nanos kSpinProbeInterval = 1s;
// The pause of a thread that keeps spinning doubles up to this time, since each probe is expensive.
constexpr Nanos kMaxSpinPause = 64ms;

// Binds the calling thread to the processor that it is on, and lets `ticker` interrupt its waits. Tracer and tracee
// take turns, which is several times faster on one processor than on two.
class Tracing {
 public:
  Tracing(const cpu_set_t& afterwards, const Ticker& ticker, Nanos tick) : afterwards_(afterwards), ticker_(ticker) {
    bind(0);
    ticker_.start(tick);
  }
  ~Tracing() {
    ticker_.stop();
    ::sched_setaffinity(0, sizeof afterwards_, &afterwards_);
  }

  void bring_along(Thread& thread) const {
    if (std::exchange(thread.processor, processor_) != processor_) bind(thread.tracee.id());
  }

 private:
  void bind(pid_t thread) const {
    cpu_set_t one;
    CPU_ZERO(&one);
    CPU_SET(static_cast<size_t>(processor_), &one);
    ::sched_setaffinity(thread, sizeof one, &one);
  }

  const cpu_set_t& afterwards_;
  const Ticker& ticker_;
  const int processor_ = ::sched_getcpu();
};

bool is_writing_call(long call) {
  return call == SYS_write || call == SYS_writev || call == SYS_sendto || call == SYS_sendmsg || call == SYS_sendfile;
}

// Threads are numbered within their process, since their ids differ between runs.
std::string name_of(const Thread& thread, const Scheduler& scheduler) {
  int number = 0;
  for (const Thread& each : scheduler.threads()) {
    number += each.process == thread.process;
    if (&each == &thread) break;
  }
  const std::string own = name_of_thread(thread.tracee.id()), program = name_of_thread(thread.process->id);
  return on_one_line("thread " + std::to_string(number) + (own == program ? "" : " (\"" + own + "\")") + " of " +
                     program);
}

// A server may run one program in many processes.
std::string name_among_processes(const Thread& thread, Scheduler& scheduler) {
  const std::list<Process>& all = scheduler.processes();
  const auto number = 1 + std::distance(all.begin(), std::ranges::find(all, thread.process->id, &Process::id));
  return name_of(thread, scheduler) + (all.size() == 1 ? "" : " (process " + std::to_string(number) + ")");
}

std::string describe(const Thread& thread, const Scheduler& scheduler) {
  const long call = sleeping_call_of(thread.tracee.id()).value_or(thread.tracee.call());
  return name_of(thread, scheduler) + (call < 0 ? "" : ", last call " + name_of_call(call));
}

class PtraceSupervisor final : public Supervisor {
 public:
  // clock_error_ is a small clock offset derived from the seed. Without it all nodes would start at the same
  // nanosecond, and programs that seed a random generator with the time would all draw the same numbers.
  PtraceSupervisor(pid_t first, pid_t subreaper, uint64_t seed, Extension* extension)
      : scheduler_(seed, subreaper),
        stalls_(scheduler_, sim::draw(seed, {4}), extension,
                [this](const Thread& each) { return name_among_processes(each, scheduler_); }),
        first_(first),
        extension_(extension),
        clock_error_(static_cast<int64_t>(sim::draw(seed, {1}) % 100'000)),
        watchdog_(extension == nullptr ? Watchdog::kTimeout
                                       : std::max(Watchdog::kTimeout, extension->max_busy_time())) {
    if (extension != nullptr && sim::draw(seed, {2}) % 2 == 0) scheduler_.shuffle_threads(sim::draw(seed, {3}));
    ::sched_getaffinity(0, sizeof processors_, &processors_);
    scheduler_.add_thread(first, scheduler_.add_process(first, nullptr));
  }

  ~PtraceSupervisor() override {
    std::list<Process>& processes = scheduler_.processes();
    for (const Process& process : processes) {
      // Kills through the pidfd if possible. If something else has already killed the process, its id may belong to a
      // new process, but its pidfd cannot.
      if (process.pidfd) ::syscall(SYS_pidfd_send_signal, process.pidfd.get(), SIGKILL, nullptr, 0);
      if (!process.pidfd) ::kill(process.id, SIGKILL);
    }
    while (!processes.empty()) scheduler_.reap(processes.front());
  }

  bool has_ticker() const { return static_cast<bool>(ticker_); }
  void continue_after_stop() override { scheduler_.continue_after_stop(); }
  void set_stalls(std::optional<StallRule> rule) override { stalls_.set(rule); }
  void signal_all(int signal, const std::function<bool(pid_t)>& deliver_otherwise) override {
    siginfo_t info{};  // kill(2) would show our id, which differs between runs
    info.si_signo = signal;
    info.si_code = SI_QUEUE;
    for (const Process& process : scheduler_.processes()) {
      if (!deliver_otherwise(process.id)) ::syscall(SYS_rt_sigqueueinfo, process.id, signal, &info);
    }
    scheduler_.note_signal();
  }
  bool is_alive() override { return scheduler_.find_process(first_) != nullptr; }
  bool has_processes() override { return !scheduler_.processes().empty(); }
  Released release() override { return release_processes(scheduler_, last_thread_); }

  std::string describe_last_thread() override {
    const auto is_last = [this](const Thread& each) { return each.tracee.id() == last_thread_; };
    const auto found = std::ranges::find_if(scheduler_.threads(), is_last);
    return found == scheduler_.threads().end() ? "" : describe(*found, scheduler_);
  }

  std::vector<std::string> describe_threads() override {
    std::vector<std::string> all;
    for (const Thread& thread : scheduler_.threads()) all.push_back(describe(thread, scheduler_));
    return all;
  }

  Rest run(const Clocks& clocks, const std::function<bool()>& exchange_bytes) override {
    assert(std::this_thread::get_id() == tracer_ && "the kernel lets only one thread trace a program");
    assert(clocks.monotonic >= last_run_ && "the monotonic clock never goes back, whatever fault it has");
    if (!refusal_.empty()) return {std::nullopt, refusal_};
    const Nanos uptime = clocks.origin + clock_error_;
    const Nanos now = uptime + clocks.monotonic;
    scheduler_.now = std::max(scheduler_.now, now);
    scheduler_.wall_offset = clocks.wall + clock_error_ - now;
    exchange_ = &exchange_bytes;
    watchdog_.pay_for_time(clocks.monotonic - std::exchange(last_run_, clocks.monotonic));
    const Nanos until = run_threads(now);
    if (++runs_ % kRunsPerCheck == 0 && refusal_.empty()) check_processor_time();
    // It may be waiting for that thread, so this is no endless loop of its own.
    if (is_busy_ && scheduler_.has_stalled_thread()) {
      refusal_ += ", while one of its threads is stalled";
      is_busy_ = false;
    }
    return {until == kNever || !refusal_.empty() ? std::nullopt : std::optional(until - uptime), refusal_,
            scheduler_.now - uptime, is_busy_};
  }

 private:
  // Runs the threads, and returns the virtual time at which the program wants to run again.
  Nanos run_threads(Nanos now) {
    std::optional<Tracing> tracing;  // often no thread has anything to do
    do {
      scheduler_.note_changed_descriptors();
      while (refusal_.empty() && scheduler_.now <= now + kMostLead) {
        Thread* thread = scheduler_.next(now + kHorizon);
        if (thread == nullptr) break;
        if (!tracing) tracing.emplace(processors_, ticker_, tick_);
        tracing->bring_along(*thread);
        take_turn(*thread);
      }
    } while (exchange());
    if (scheduler_.now > now + kMostLead) return scheduler_.now;
    stops_without_rest_ = 0;
    return scheduler_.next_deadline();
  }

  void check_processor_time() {
    refusal_ = watchdog_.check_processor_time(scheduler_.processes());
    is_busy_ = !refusal_.empty();
  }

  void note_if_fatal(const Thread& thread, const siginfo_t& info) {
    constexpr uint64_t kOfProcessor =
        signal_bit(SIGSEGV) | signal_bit(SIGBUS) | signal_bit(SIGILL) | signal_bit(SIGFPE);
    const uint64_t signal = signal_bit(info.si_signo) & kOfProcessor;
    if (extension_ == nullptr || signal == 0) return;
    // A handler may print a report, and then send the signal again.
    if (info.si_code > 0) last_fault_ = {thread.process, thread.tracee.registers.rip};
    if (last_fault_.first == thread.process && (signal_state_of(thread.tracee.id()).caught & signal) == 0)
      extension_->note_crash(code_at(thread.tracee.id(), last_fault_.second).function);
  }

  // The thread is about to exit with `code`, or to get `signal`.
  bool is_held_at_end(const Thread& thread, int code, int signal) {
    if (extension_ == nullptr || !extension_->is_inspected()) return false;
    const SignalState state = signal_state_of(thread.tracee.id());
    if (signal != 0 && ((state.caught | state.without_effect) & signal_bit(signal)) != 0) return false;
    std::error_code ignored;
    const auto program = std::filesystem::read_symlink("/proc/" + std::to_string(thread.tracee.id()) + "/exe", ignored);
    return extension_->holds_at_end(program.filename(), code, signal);
  }

  Outcome refuse(std::string why) {
    refusal_ = std::move(why);
    return Outcome::kLeft;
  }

  void refuse_call(long call) {
    refuse("calls " + name_of_call(call) + " in a way that virtual time does not provide");
  }

  void take_turn(Thread& thread) {
    signal_to_deliver_ = 0;
    last_thread_ = thread.tracee.id();
    for (int answers = 0; answers < kAnswersPerTurn;) {
      if (const uint64_t most = extension_ == nullptr ? kMostStopsWithoutRest : kServersMostStops;
          ++stops_without_rest_ > most) {
        refuse("is still busy after " + std::to_string(most) + " system calls without a rest");
        is_busy_ = true;
        return;
      }
      if (thread.exits && thread.tracee.id() == thread.process->id) return end_first_thread(thread);
      if (std::exchange(thread.forks, false) && thread.tracee.run_to_call_boundary()) {
        Call{scheduler_, thread}.show_returned_id();
      }
      const std::optional<int> status = run_until_stop(thread);
      const bool was_preempted = status && std::exchange(thread.spin_pause, 0s) > 0s;
      const Outcome outcome = status ? on_status(thread, *status) : Outcome::kLeft;
      if (outcome == Outcome::kUnsupported) refuse_call(thread.tracee.call());
      if (outcome == Outcome::kAnswered) ++answers;
      if (outcome == Outcome::kLeft || outcome == Outcome::kUnsupported) return;
      // It may have released a lock for which another thread waits, and would take that again at once.
      if (was_preempted && outcome == Outcome::kAnswered) break;
    }
    scheduler_.requeue(thread);
  }

  // Resumes the thread, and returns the wait status of its next stop. Returns nothing if the watchdog gives up on the
  // program first, or if the thread spins and has lost its turn.
  std::optional<int> run_until_stop(Thread& thread) {
    volatile ClockPage* page = thread.process->clock.get();
    if (page != nullptr) {
      page->monotonic = scheduler_.now.count();
      page->wall_offset = scheduler_.wall_offset.count();
      page->readings = 0;
    }
    is_write_interrupted_ = false;
    stalls_.resume(thread, std::exchange(signal_to_deliver_, 0));
    std::optional<int> status = thread.tracee.own_status();
    bool spins = false;
    Nanos waited = thread.has_spun ? kSpinProbeInterval : 0s;
    while (!status && refusal_.empty() && !(status = thread.tracee.next_status(thread.process->id))) {
      const bool computes = look_at(thread);
      if (!computes || extension_ == nullptr || scheduler_.threads().size() < 2 ||
          (waited += tick_) < kSpinProbeInterval)
        continue;
      waited = 0s;
      const SpinProbe probe = probe_for_spin(thread.tracee, thread.process->id);
      status = probe.status;
      spins = thread.has_spun = probe.spins;
    }
    watchdog_.note_stop();
    if (page != nullptr) {
      const uint64_t readings = std::min(uint64_t{page->readings}, ClockPage::kReadingsPerYield);
      scheduler_.now += Nanos(ClockPage::kReadingTime * static_cast<int64_t>(readings));
    }
    if (!spins) return status;
    thread.spin_pause = std::clamp<Nanos>(2 * thread.spin_pause, 1ms, kMaxSpinPause);
    scheduler_.park(thread, {.until = scheduler_.now + thread.spin_pause});
    return std::nullopt;
  }

  // Checks on a thread that has run for a while without a ptrace stop. If it is computing or blocked, the watchdog
  // decides whether to give up on the program. Returns whether it is computing.
  //
  // The exception is a thread that is blocked in a write, which the supervisor does not intercept because writes are
  // too frequent. That thread has filled a pipe. The harness drains the pipe, or else interrupts the writer so that the
  // reader can run. This is deterministic, because the pipe fills at the same byte in every run.
  bool look_at(Thread& thread) {
    const std::optional<long> call = sleeping_call_of(thread.tracee.id());
    if (!call) {
      check_processor_time();
    } else if (*call == SYS_select || *call == SYS_pselect6) {
      refuse_call(*call);  // poll() has reported a hang-up for which select() does not wake
    } else if (!is_writing_call(*call)) {
      refusal_ = watchdog_.check_sleep(*call);
    } else {
      if (std::exchange(tick_, kTickForFullPipes) != kTickForFullPipes) ticker_.start(tick_);
      if (!exchange()) interrupt_write(thread);
    }
    return !call;
  }

  void interrupt_write(const Thread& thread) {
    is_write_interrupted_ = true;
    ::ptrace(PTRACE_INTERRUPT, thread.tracee.id(), 0L, 0L);
  }

  bool exchange() {
    const bool moved = (*exchange_)();
    if (moved) watchdog_.pay_for_output();
    return moved;
  }

  Outcome on_status(Thread& thread, int status) {
    if (!WIFSTOPPED(status)) return on_end(thread);
    thread.tracee.load_registers();
    switch (const int event = status >> 16) {
      case PTRACE_EVENT_SECCOMP:  // before the first exec, system calls are the harness's own, so let them through
        if (thread.process->clock == nullptr) return Outcome::kPassed;
        if (thread.tracee.call() != SYS_exit_group) return on_call({scheduler_, thread});
        return is_held_at_end(thread, thread.tracee.int_argument(0) & 0xff, 0) ? refuse("is held") : Outcome::kPassed;
      case PTRACE_EVENT_EXEC:
        return on_exec(thread);
      case PTRACE_EVENT_CLONE:
      case PTRACE_EVENT_FORK:
      case PTRACE_EVENT_VFORK:
        return on_birth(thread, event == PTRACE_EVENT_VFORK);
      case PTRACE_EVENT_STOP:
        return on_interrupt(thread);
      default:
        if (WSTOPSIG(status) == (SIGTRAP | 0x80)) return on_call_boundary(thread);
        if (WSTOPSIG(status) == SIGSEGV && answer_rdtsc(thread.tracee)) return Outcome::kAnswered;
        if (is_held_at_end(thread, 0, WSTOPSIG(status))) return refuse("is held");
        signal_to_deliver_ = WSTOPSIG(status);
        if (siginfo_t info{}; ::ptrace(PTRACE_GETSIGINFO, thread.tracee.id(), 0L, &info) == 0) {
          note_if_fatal(thread, info);
          info = Call{scheduler_, thread}.with_shown_sender(info);
          ::ptrace(PTRACE_SETSIGINFO, thread.tracee.id(), 0L, &info);
        }
        return Outcome::kPassed;
    }
  }

  Outcome on_call(const Call& call) {
    if (extension_ != nullptr) watchdog_.pay_for_call();
    if (const auto denied = denied_argument(call.tracee)) {
      if (extension_ != nullptr) extension_->note_denial(denied->what);
      return call.answer(-denied->error);
    }
    return stalls_.around(call, [this, &call] {
      const std::optional<Outcome> outcome = extension_ == nullptr ? std::nullopt : extension_->handle(call);
      return outcome ? *outcome : handle_call(call);
    });
  }

  Outcome on_call_boundary(Thread& thread) {
    if (!is_write_interrupted_) return stalls_.on_call_boundary(thread);
    interrupt_write(thread);  // this stop has taken the place of the one for on_interrupt()
    return Outcome::kPassed;
  }

  Outcome on_interrupt(Thread& thread) {
    Wait wait{.what = Wait::For::kDescriptors};
    const bool writes = is_writing_call(thread.tracee.call());
    if (!writes || !wait.add_descriptor(*thread.process, thread.tracee.int_argument(0), POLLOUT))
      return Outcome::kPassed;
    const bool has_begun = static_cast<long>(thread.tracee.registers.rax) > 0;
    if (has_begun && thread.tracee.call() != SYS_sendfile) wait.move_rest = write_rest;
    if (extension_ != nullptr) time_full_stream(wait);
    scheduler_.park(thread, std::move(wait));
    return Outcome::kLeft;
  }

  void time_full_stream(Wait& wait) {
    scheduler_.now += 1ms;  // or endless output would stop the clock
    const Nanos limit = extension_->send_timeout(wait.borrowed.front());
    if (limit > 0ms) wait.until = scheduler_.now + limit;
    wait.on_timeout = time_transfer_out;
  }

  Outcome on_exec(Thread& thread) {
    constexpr uint64_t kSegmentOf64BitCode = 0x33;
    constexpr size_t kRandomBytes = 16;
    if (thread.tracee.registers.cs != kSegmentOf64BitCode) return refuse("is no 64-bit program");
    scheduler_.leave_alone(thread);
    scheduler_.timers.remove_if([&thread](const Timer& timer) {
      return timer.process == thread.process->id && timer.kind == Timer::Kind::kPosix;
    });
    Injection injection(thread.tracee);
    auto page = injection.replace_vdso(thread.process->pidfd, extension_ != nullptr && extension_->may_be_stalled());
    if (!page) return thread.tracee.is_stopped() ? refuse("cannot be supervised: " + page.error()) : Outcome::kPassed;
    thread.process->clock = std::move(*page);
    injection.call(SYS_prctl, {PR_SET_TSC, PR_TSC_SIGSEGV});
    scheduler_.fill_randomly(thread.tracee, thread.tracee.get<Address>(injection.auxiliary_value(AT_RANDOM)),
                             kRandomBytes);
    if (extension_ != nullptr) {
      const auto path = thread.tracee.get<Address>(injection.auxiliary_value(AT_EXECFN));
      extension_->note_exec(thread.process->id, thread.tracee.text_at(path));
    }
    return Outcome::kPassed;
  }

  // If the tracee faulted at RDTSC or RDTSCP, emulates the instruction with virtual time and returns true. These
  // instructions fault because the supervisor sets PR_SET_TSC.
  bool answer_rdtsc(Tracee& tracee) {
    user_regs_struct& registers = tracee.registers;
    const auto code = tracee.get<uint32_t>(registers.rip);
    const bool rdtsc = (code & 0xffff) == 0x310f, rdtscp = (code & 0xffffff) == 0xf9010f;
    if (!rdtsc && !rdtscp) return false;
    const auto cycles = static_cast<uint64_t>(scheduler_.read_clock(CLOCK_MONOTONIC).count());
    registers.rax = cycles & UINT32_MAX;
    registers.rdx = cycles >> 32;
    if (rdtscp) registers.rcx = 0;
    registers.rip += rdtsc ? 2 : 3;
    tracee.store_registers();
    return true;
  }

  Outcome on_birth(Thread& parent, bool by_vfork) {
    const auto id = static_cast<pid_t>(parent.tracee.event_message());
    if (id == 0 || !WIFSTOPPED(Tracee(id).await_status())) return Outcome::kPassed;  // the child or parent was killed
    const bool is_thread = ::tgkill(parent.process->id, id, 0) == 0;
    scheduler_.add_thread(id, is_thread ? *parent.process : scheduler_.add_process(id, parent.process));
    parent.forks = !is_thread;
    if (!by_vfork) return Outcome::kAnswered;
    scheduler_.park(parent, {.what = Wait::For::kExec, .child = id});
    return Outcome::kLeft;
  }

  // Lets a process's main thread exit, and polls until it has. waitpid() cannot be used, because it reports the main
  // thread only after all other threads have ended.
  void end_first_thread(Thread& thread) {
    thread.tracee.resume();
    while (!has_ended(thread.tracee.id())) std::this_thread::sleep_for(50us);
    after_exit_of(thread);
  }

  void after_exit_of(Thread& thread) {
    Process& process = *thread.process;
    scheduler_.remove_thread(thread);
    if (scheduler_.count_threads(process) == 0) return scheduler_.reap(process);
    scheduler_.wake_joiners();
  }

  Outcome on_end(Thread& thread) {
    Process& process = *thread.process;
    if (thread.exits) {
      after_exit_of(thread);
    } else {
      process.end_is_reported = thread.tracee.id() == process.id;
      scheduler_.remove_thread(thread);
      scheduler_.reap(process);
    }
    return Outcome::kLeft;
  }

  Scheduler scheduler_;
  Stalls stalls_;
  const std::thread::id tracer_ = std::this_thread::get_id();
  const pid_t first_;
  Extension* const extension_;
  const Nanos clock_error_;
  cpu_set_t processors_ = {};  // the processors on which the calling thread may run
  Watchdog watchdog_;
  Nanos last_run_{0};
  uint64_t runs_ = 0;
  Ticker ticker_;
  Nanos tick_ = kTick;
  const std::function<bool()>* exchange_ = nullptr;
  int signal_to_deliver_ = 0;  // the signal that the running thread gets when it is resumed
  std::pair<const Process*, uint64_t>
      last_fault_{};  // the process and the instruction that last made the processor raise a signal
  pid_t last_thread_ = 0;
  uint64_t stops_without_rest_ = 0;
  std::string refusal_;
  bool is_busy_ = false;
  bool is_write_interrupted_ = false;  // since the running thread was resumed
};

// Tests whether this machine allows supervising, by running /bin/true. Returns the error, or "" on success.
std::string try_supervising() {
  const Fd nothing = open_to_append("/dev/null");
  auto started = Supervisor::start({"/bin/true"}, {.output = nothing.get(), .errors = nothing.get()}, 0);
  if (!started) return started.error();
  const std::string refusal = started->supervisor->run({}, [] { return false; }).refusal;
  started->supervisor.reset();
  if (!refusal.empty()) return "a test program " + refusal;
  if (const auto executed = started->program.started(); !executed) return executed.error().text;
  const Subprocess::End end = started->program.kill();
  return end.code == 0 && end.signal == 0 ? "" : "a test program crashed";
}

}  // namespace

const std::string& why_unavailable() {
  static const std::string kWhy = [] {
    if (std::string why = why_no_memory_access(); !why.empty()) return why;
    const std::string error = try_supervising();
    return error.empty()
               ? ""
               : "this machine does not let the harness trace programs (" + error + ")" + tracing_remedy(error);
  }();
  return kWhy;
}

std::expected<Supervisor::Started, std::string> Supervisor::start(const std::vector<std::string>& argv,
                                                                  const Subprocess::Options& options, uint64_t seed,
                                                                  Extension* extension) {
  auto launched = launch(argv, options, extension == nullptr ? nullptr : &extension->rules());
  if (!launched) return std::unexpected(launched.error());
  auto supervisor = std::make_unique<PtraceSupervisor>(launched->id, launched->program.subreaper(), seed, extension);
  if (!supervisor->has_ticker()) return errno_error("timer_create");
  return Started{std::move(launched->program), std::move(supervisor)};
}

}  // namespace harness::vtime

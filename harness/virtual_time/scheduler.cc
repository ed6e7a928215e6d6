#include "harness/virtual_time/scheduler.h"

#include <sys/syscall.h>
#include <unistd.h>

#include <algorithm>
#include <cassert>
#include <cerrno>
#include <climits>

#include "harness/virtual_time/injection.h"
#include "harness/virtual_time/thread_state.h"

namespace harness::vtime {
namespace {

// While some threads are runnable, the scheduler looks for threads to wake only once in this many scheduling decisions.
constexpr uint64_t kTurnsPerLook = 16;

// Returns by how much virtual time advances after `vain_calls` consecutive system calls that did nothing, such as empty
// polls. The amount grows up to 1 ms per call. Without it, a thread that polls in a loop would keep virtual time from
// passing.
Nanos penalty_for(int vain_calls) {
  constexpr int kFree = 64, kMostMicroseconds = 1000;
  return std::chrono::microseconds(std::clamp(vain_calls - kFree, 0, kMostMicroseconds));
}

bool any_ready(std::vector<pollfd>& descriptors) {
  return !descriptors.empty() && TEMP_FAILURE_RETRY(::poll(descriptors.data(), descriptors.size(), 0)) > 0;
}

}  // namespace

bool Wait::add_descriptor(const Process& process, int descriptor, short events) {
  return add_descriptor(borrow_descriptor(process.pidfd, descriptor), events);
}

bool Wait::add_descriptor(Fd copy, short events) {
  if (!copy) return false;
  descriptors.push_back({copy.get(), events, 0});
  borrowed.push_back(std::move(copy));
  return true;
}

bool Wait::has_ready_descriptor() { return any_ready(descriptors); }

Scheduler::Scheduler(uint64_t seed, pid_t subreaper)
    : random_(seed), next_shown_id_(kFirstShownId + static_cast<pid_t>(random_.below(kFirstShownId / 2))) {
  real_ids_[shown_ids_[subreaper] = 2 * kFirstShownId - 1] = subreaper;
}

pid_t Scheduler::shown_id(pid_t real) const { return shown_ids_.contains(real) ? shown_ids_.at(real) : real; }

pid_t Scheduler::real_id(pid_t shown) const {
  if (shown < 0 && shown != INT_MIN) return -real_id(-shown);
  return real_ids_.contains(shown) ? real_ids_.at(shown) : shown;
}

void Scheduler::drop_closed_timers() {
  timers.remove_if([this](const Timer& timer) {
    if (!timer.event || timer.is_behind(timer.last_seen.first, timer.last_seen.second)) return false;
    for (const Process& process : processes_) {
      std::error_code gone;
      for (std::filesystem::directory_iterator info(descriptor_info(process.id, 0).parent_path(), gone), end;
           info != end; info.increment(gone)) {
        timer.last_seen = {process.id, std::stoi(info->path().filename())};
        if (timer.is_behind(process.id, timer.last_seen.second)) return false;
      }
    }
    return true;
  });
}

Nanos Scheduler::read_clock(int clock) {
  now += Nanos(ClockPage::kReadingTime);
  return is_wall_clock(clock) ? now + wall_offset : now;
}

long Scheduler::fill_randomly(const Tracee& tracee, Address to, size_t size) {
  constexpr size_t kMost = 32 << 20;  // the most bytes per call, as in older kernels
  size = std::min(size, kMost);
  std::vector<uint64_t> numbers((size + sizeof(uint64_t) - 1) / sizeof(uint64_t));
  for (uint64_t& number : numbers) number = random_.next();
  return tracee.write(to, numbers.data(), size) ? static_cast<long>(size) : -EFAULT;
}

// ---- Processes and threads

Process& Scheduler::add_process(pid_t id, const Process* parent) {
  for (Process& process : processes_) process.is_childless = false;
  real_ids_[shown_ids_[id] = next_shown_id_++] = id;
  return processes_.emplace_back(Process{.id = id,
                                         .pidfd = Fd(static_cast<int>(::syscall(SYS_pidfd_open, id, 0))),
                                         .clock = parent == nullptr ? nullptr : parent->clock});
}

void Scheduler::add_thread(pid_t id, Process& process) {
  requeue(threads_.emplace_back(Thread{.tracee = Tracee(id), .process = &process}));
}

void Scheduler::remove_thread(Thread& thread) {
  std::erase(ready_, &thread);
  std::erase(waiting_, &thread);
  threads_.remove_if([&thread](const Thread& each) { return &each == &thread; });
}

void Scheduler::reap(Process& process) {
  for (auto next_one = threads_.begin(); next_one != threads_.end();) {
    Thread& thread = *next_one++;
    if (thread.process != &process) continue;
    if (thread.tracee.id() != process.id) thread.tracee.await_end();
    remove_thread(thread);
  }
  if (!process.end_is_reported) Tracee(process.id).await_end();
  timers.remove_if([&process](const Timer& timer) { return timer.process == process.id; });
  wake_if([&process](Thread& thread) {
    if (thread.wait.what != Wait::For::kChild) return thread.wait.child == process.id;
    thread.tracee.repeat_call();
    return true;
  });
  wake_joiners();
  note_signal();  // the end of a process sends SIGCHLD to its parent
  note_changed_descriptors();
  processes_.remove_if([&process](const Process& each) { return &each == &process; });
}

void Scheduler::reap_killed() {
  for (auto next_one = processes_.begin(); next_one != processes_.end();) {
    Process& process = *next_one++;
    const auto thread = std::find_if(threads_.begin(), threads_.end(),
                                     [&process](const Thread& each) { return each.process == &process; });
    if (thread == threads_.end() || !thread->tracee.is_stopped()) reap(process);
  }
}

void Scheduler::forget_threads() {
  ready_.clear();
  waiting_.clear();
  threads_.clear();
}

void Scheduler::leave_alone(Thread& thread) {
  const Process& process = *thread.process;
  for (auto next_one = threads_.begin(); next_one != threads_.end();) {
    Thread& other = *next_one++;
    if (other.process != &process || &other == &thread) continue;
    // Do not wait for the main thread: the kernel reports no exit for it when another thread calls exec.
    if (other.tracee.id() != process.id) other.tracee.await_end();
    remove_thread(other);
  }
  wake_if([&process](const Thread& each) { return each.wait.child == process.id; });
}

Process* Scheduler::find_process(pid_t id) {
  const auto found =
      std::find_if(processes_.begin(), processes_.end(), [id](const Process& each) { return each.id == id; });
  return found == processes_.end() ? nullptr : &*found;
}

size_t Scheduler::count_threads(const Process& process) const {
  return static_cast<size_t>(std::count_if(threads_.begin(), threads_.end(),
                                           [&process](const Thread& each) { return each.process == &process; }));
}

// ---- Waiting

void Scheduler::requeue(Thread& thread) {
  assert(queued() < threads_.size() && "only a new or running thread joins the queue");
  ready_.push_back(&thread);
}

void Scheduler::park(Thread& thread, Wait wait) {
  assert(queued() + 1 == threads_.size() && "exactly one thread runs, and only that one begins to wait");
  if (wait.until > now) {
    thread.vain_calls = 0;
  } else {
    thread.vain_calls = std::min(thread.vain_calls, INT32_MAX - 1) + 1;
    wait.until = now + penalty_for(thread.vain_calls);
  }
  thread.wait = std::move(wait);
  waiting_.push_back(&thread);
}

// Wakes the threads for which `condition` is true, in the order in which they began to wait. `condition` may also set
// the result of the thread's system call.
template <typename Condition>
int Scheduler::wake_if(const Condition& condition) {
  size_t kept = 0;
  for (Thread* thread : waiting_) {
    if (condition(*thread)) {
      ready_.push_back(thread);
    } else {
      waiting_[kept++] = thread;
    }
  }
  const auto woken = static_cast<int>(waiting_.size() - kept);
  waiting_.resize(kept);
  return woken;
}

// Shared memory may be mapped at any page of any process, so a shared futex also wakes all who wait at the same offset
// of some page. If that is other memory, the wake-up is spurious, which futexes allow. These waiters do not count
// towards `most`, so that a spurious wake-up never replaces a real one.
int Scheduler::wake_futex(const Process& process, Address futex, bool shared, int most, uint32_t bits) {
  return wake_if([&](Thread& thread) {
    const Wait& wait = thread.wait;
    if (wait.what != Wait::For::kFutex || (wait.futex_bits & bits) == 0) return false;
    const bool may_be_same = shared && wait.futex_shared && (wait.futex - futex) % PAGE_SIZE == 0;
    if (thread.process == &process && wait.futex == futex ? most-- <= 0 : !may_be_same) return false;
    thread.tracee.answer(0);
    return true;
  });
}

void Scheduler::wake_joiners() {
  wake_if([](Thread& thread) {
    const Wait& wait = thread.wait;
    if (!wait.futex_shared) return false;
    if (thread.tracee.get<uint32_t>(wait.futex) == wait.futex_value) return false;
    thread.tracee.answer(0);
    return true;
  });
}

void Scheduler::continue_after_stop() {
  wake_if([](Thread& thread) {
    if (!thread.wait.ends_after_stop) return false;
    thread.tracee.answer(-EINTR);
    thread.wait = {};
    return true;
  });
}

void Scheduler::end_stretched_sleeps() {
  for (Thread* thread : waiting_) {
    if (thread->wait.is_stretched) thread->wait.until = std::min(thread->wait.until, now + kTimerSlack);
  }
}

void Scheduler::end_stalls() {
  wake_if([](const Thread& thread) { return thread.wait.what == Wait::For::kStall; });
}

bool Scheduler::has_stalled_thread() const {
  return std::ranges::any_of(threads_, [](const Thread& each) { return each.wait.what == Wait::For::kStall; });
}

void Scheduler::report_time_left(const Thread& thread) const {
  const Wait& wait = thread.wait;
  if (wait.time_left == 0 || wait.until == kNever) return;
  timespec left = to_timespec(std::max(Nanos(0), wait.until - now - kTimerSlack));
  if (wait.time_left_in_microseconds) left.tv_nsec /= 1000;
  thread.tracee.put(wait.time_left, left);
}

void Scheduler::poll_descriptors() {
  if (std::exchange(polled_at_change_, changes_) == changes_) return;
  const auto is_idle = [this](const Thread* each) {
    return each->wait.descriptors.empty() || each->wait.idle_at_change == changes_;
  };
  if (std::ranges::all_of(waiting_, is_idle)) return;
  polled_.clear();
  for (const Thread* thread : waiting_) {
    polled_.insert(polled_.end(), thread->wait.descriptors.begin(), thread->wait.descriptors.end());
  }
  if (!any_ready(polled_)) return;
  auto polled = polled_.begin();
  wake_if([&](Thread& thread) {
    const auto first = std::exchange(polled, polled + std::ssize(thread.wait.descriptors));
    thread.ready_at_change = changes_;
    return std::any_of(first, polled, [](const pollfd& each) { return each.revents != 0; });
  });
}

void Scheduler::wake_due() {
  if (timers.next() <= now) drop_closed_timers();
  if (timers.fire(now)) {
    note_signal();
    note_changed_descriptors();
  }
  poll_descriptors();
  wake_if([this](Thread& thread) {
    if (thread.wait.until > now) return false;
    if (thread.wait.what == Wait::For::kDescriptors) report_time_left(thread);
    if (thread.wait.on_timeout != nullptr) thread.wait.on_timeout(thread.tracee);
    thread.wait = {};
    return true;
  });
}

// Ends the thread's wait if a signal is pending for it. Most calls then go to the kernel, which interrupts or restarts
// them. Those with a time are answered here, because in the kernel they might wait in real time.
bool Scheduler::interrupt(Thread& thread) {
  constexpr long kRestartIfHandlerSaysSo = -512;  // the kernel's ERESTARTSYS
  const Wait& wait = thread.wait;
  Tracee& tracee = thread.tracee;
  const SignalState state = signal_state_of(tracee.id());
  if (state.pending != 0) signals_may_be_pending_ = true;
  const uint64_t harmless = wait.blocked_signals.value_or(state.blocked) | state.without_effect;
  if (wait.what == Wait::For::kExec || (state.pending & (~harmless | wait.awaited_signals)) == 0) return false;
  report_time_left(thread);
  if (wait.what == Wait::For::kTime || (wait.what == Wait::For::kFutex && wait.until != kNever)) {
    tracee.answer(-EINTR);
  } else if (wait.what == Wait::For::kChild || wait.signals_end_call) {
    if (wait.signals_end_call) tracee.registers.rip += 2;  // undoes repeat_call()
    tracee.registers.rax = static_cast<uint64_t>(kRestartIfHandlerSaysSo);
    tracee.store_registers();
  } else if ((state.pending & wait.awaited_signals & state.blocked) != 0) {
    tracee.repeat_call();  // so that its handler sees the signal's sender
    tracee.answer(tracee.call());
  }
  thread.wait = {};
  return true;
}

// Linux gives a signal for a process to its main thread if it can, and Python relies on that. Here the first thread to
// run takes it.
bool Scheduler::offer_signals_to_main_threads() {
  if (!std::exchange(signal_is_new_, false)) return false;
  const int woken =
      wake_if([this](Thread& thread) { return thread.tracee.id() == thread.process->id && interrupt(thread); });
  std::rotate(ready_.begin(), ready_.end() - woken, ready_.end());
  return woken > 0;
}

// Wakes one waiting thread that has a pending signal. Call this only when no thread is runnable; a runnable thread
// could take the signal first.
bool Scheduler::wake_for_signal() {
  if (!std::exchange(signals_may_be_pending_, false)) return false;
  bool found = false;
  wake_if([&](Thread& thread) { return !found && (found = interrupt(thread)); });
  return found;
}

Thread* Scheduler::next(Nanos horizon) {
  assert(queued() == threads_.size() && "between two turns each thread is either ready or waiting");
  while (true) {
    if (ready_.empty() || ++turns_ % kTurnsPerLook == 0) wake_due();
    const bool signalled = offer_signals_to_main_threads();
    if (ready_.empty() && !wake_for_signal()) {
      const Nanos deadline = next_deadline();
      assert(deadline > now && "all that is due has been woken, so time moves forward");
      if (deadline > horizon) return nullptr;
      now = deadline;
      continue;
    }
    if (shuffle_ && ready_.size() > 1 && !signalled) std::swap(ready_.front(), ready_[shuffle_->below(ready_.size())]);
    Thread* thread = ready_.front();
    ready_.pop_front();
    if (thread->wait.what == Wait::For::kDescriptors) {
      if (thread->ready_at_change != changes_ && !thread->wait.has_ready_descriptor()) {
        waiting_.push_back(thread);  // another thread has used the descriptor, so it is no longer ready
        continue;
      }
      if (thread->wait.move_rest != nullptr && !thread->wait.move_rest(thread->tracee, thread->wait)) {
        waiting_.push_back(thread);
        note_changed_descriptors();
        continue;
      }
      if (thread->wait.on_ready) thread->wait.on_ready(thread->tracee, thread->wait.borrowed.front());
      report_time_left(*thread);
      thread->vain_calls = 0;
    }
    thread->wait = {};
    note_changed_descriptors();
    return thread;
  }
}

Nanos Scheduler::next_deadline() const {
  Nanos first = timers.next();
  for (const Thread* thread : waiting_) first = std::min(first, thread->wait.until);
  return first;
}

}  // namespace harness::vtime

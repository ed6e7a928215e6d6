// The scheduler of one supervised program. It tracks the program's processes, threads and virtual clock, and chooses
// which thread runs next.
//
// Only the thread that next() returned is running; all others are stopped. A thread that would block in the kernel
// waits here instead, at the entry of its system call. Nothing depends on real time or on the kernel's ids, so the same
// inputs give the same order of threads.
#pragma once

#include <poll.h>
#include <sys/types.h>

#include <chrono>
#include <deque>
#include <functional>
#include <list>
#include <map>
#include <memory>
#include <optional>
#include <vector>

#include "harness/base/random.h"
#include "harness/base/system_calls.h"
#include "harness/virtual_time/clock_page.h"
#include "harness/virtual_time/timers.h"
#include "harness/virtual_time/tracee.h"

namespace harness::vtime {

struct Process {
  pid_t id = 0;
  Fd pidfd;
  std::shared_ptr<volatile ClockPage> clock;  // null until the process has called exec
  Nanos processor_time{0};                    // the CPU time used, as of the watchdog's last check
  bool is_childless = false;                  // the kernel has said so, and no process has begun since
  bool end_is_reported = false;               // waitpid() has reported the end of the process
};

struct Wait {
  enum class For {
    kTurn,         // the thread's system call has been answered, and the thread only waits to be scheduled
    kTime,         // the thread sleeps until a time
    kStall,        // the thread is held until a time; a signal ends that, and leaves its system call as it is
    kFutex,        //
    kDescriptors,  // the thread waits until a descriptor is ready; then its intercepted system call goes to the kernel
    kSignal,       //
    kChild,        // the thread waits at the exit of its system call, and repeats it when a process ends
    kExec,         // after vfork(), the thread waits until the child executes a program or ends
  };
  For what = For::kTurn;
  Nanos until = kNever;
  void (*on_timeout)(Tracee&) = nullptr;  // answers the thread's system call when the wait times out

  bool is_stretched = false;  // the thread has asked for a much shorter sleep
  Address time_left = 0;  // the address of the timespec or timeval in which the system call reports its remaining time
  bool time_left_in_microseconds = false;

  Address futex = 0;
  uint32_t futex_value = 0;
  uint32_t futex_bits = 0;
  bool futex_shared = false;  // the futex is shared between processes, or with the kernel

  std::vector<Fd> borrowed = {};
  std::vector<pollfd> descriptors = {};  // the supervisor's copies of the descriptors waited for
  uint64_t idle_at_change = 0;           // the value of Scheduler::changes_ at which none of them was ready
  // For a call that returns only when all bytes are moved: moves more, and returns false if the thread must wait again.
  bool (*move_rest)(Tracee&, Wait&) = nullptr;
  // Called just before the thread goes on with its call, which it may answer instead.
  std::function<void(Tracee&, const Fd& first)> on_ready = nullptr;
  bool ends_after_stop = false;  // with EINTR, when the process was stopped and continues

  std::optional<uint64_t> blocked_signals = {};  // the signal mask during the system call, if the call sets one
  uint64_t awaited_signals = 0;
  bool signals_end_call = false;  // for Call::repeat_after() at the exit of a call: a signal ends it, as on Linux
  pid_t child = 0;                // for kExec: the child process that the thread waits for

  // Adds a descriptor to wait for. Returns false if the process has no such descriptor.
  bool add_descriptor(const Process& process, int descriptor, short events);
  bool add_descriptor(Fd copy, short events);
  bool has_ready_descriptor();
};

struct Thread {
  Tracee tracee;
  Process* process = nullptr;
  Wait wait = {};
  // The value of Scheduler::changes_ when the thread's descriptors were last polled. If it is still the same, they need
  // not be polled again.
  uint64_t ready_at_change = 0;
  int vain_calls = 0;         // consecutive system calls that did nothing: empty polls, yields, zero-length sleeps
  unsigned ready_calls = 0;   // how many system calls found a descriptor ready
  Nanos spin_pause{0};        // how long it was last preempted in a spin; 0 if it has made a system call since
  bool has_spun = false;      // when it was last probed
  bool exits = false;         // the thread has called exit(2), which ends only this thread
  bool forks = false;         // the thread is about to return from a call that made a process
  long unfinished_call = -1;  // during stalls: the intercepted call that returns when the thread is resumed
  bool was_stalled_before_call = false;  // it repeats that call next
  int processor = -1;                    // the processor to which the thread is bound
};

class Scheduler {
 public:
  // `subreaper` is the parent of the program's first process.
  Scheduler(uint64_t seed, pid_t subreaper);

  // ---- Supervised programs see "shown ids" of processes, which are the same in every run. They are larger than any
  // real id, so the two cannot be confused. An id that has no counterpart is returned as it is.
  static constexpr pid_t kFirstShownId = 0x0040'0000;
  static bool is_shown_id(pid_t id) { return id >= kFirstShownId && id < 2 * kFirstShownId; }
  pid_t shown_id(pid_t real) const;
  pid_t real_id(pid_t shown) const;  // also of a process group, whose id is negated

  // ---- Time and randomness
  Nanos now{0};          // the monotonic clock
  Nanos wall_offset{0};  // the wall clock minus the monotonic clock
  Nanos read_clock(int clock);
  // Fills memory of the tracee with pseudo-random bytes derived from the seed, and returns the size or a negative
  // errno.
  long fill_randomly(const Tracee& tracee, Address to, size_t size);
  Timers timers;
  // Forgets each timerfd that all processes have closed. Our own descriptor would keep it in their epoll sets.
  void drop_closed_timers();

  // ---- Processes and threads, in order of creation. A new thread is ready to run.
  Process& add_process(pid_t id, const Process* parent);
  void add_thread(pid_t id, Process& process);
  void remove_thread(Thread& thread);
  // Waits for the end of a process that is dying or whose threads have all ended, and removes it.
  void reap(Process& process);
  void reap_killed();
  void forget_threads();  // when they are no longer traced
  // Removes all other threads of this thread's process. Call this after exec, which has ended those threads.
  void leave_alone(Thread& thread);
  std::list<Process>& processes() { return processes_; }
  const std::list<Thread>& threads() const { return threads_; }
  Process* find_process(pid_t id);
  size_t count_threads(const Process& process) const;

  // ---- Waiting
  // The running thread gives up its turn, and waits.
  void park(Thread& thread, Wait wait);
  // The running thread gives up its turn, but stays ready to run.
  void requeue(Thread& thread);
  // Returns how many threads were woken.
  int wake_futex(const Process& process, Address futex, bool shared, int most, uint32_t bits);
  // Wakes the threads that wait for one that has exited, in pthread_join() or for a robust mutex. The kernel signals
  // that exit by changing their futex.
  void wake_joiners();
  void continue_after_stop();
  void end_stretched_sleeps();
  void end_stalls();
  bool has_stalled_thread() const;
  void note_signal() { signals_may_be_pending_ = signal_is_new_ = true; }
  void note_changed_descriptors() { ++changes_; }
  // The running thread has found no descriptor of `wait` ready, and parks next.
  void note_polled(Wait& wait) const { wait.idle_at_change = changes_; }

  // The next thread to run. If all threads wait, the clock advances, at most to `horizon`. Null if no thread can run by
  // then.
  Thread* next(Nanos horizon);
  Nanos next_deadline() const;
  // From now on any thread that is ready may be the next, and not only the one that has waited longest.
  void shuffle_threads(uint64_t seed) { shuffle_.emplace(seed); }

 private:
  template <typename Condition>
  int wake_if(const Condition& condition);
  size_t queued() const { return ready_.size() + waiting_.size(); }
  void wake_due();
  void poll_descriptors();
  bool interrupt(Thread& thread);
  bool offer_signals_to_main_threads();  // returns whether one takes a signal, and so runs next
  bool wake_for_signal();
  void report_time_left(const Thread& thread) const;

  sim::Random random_;
  std::optional<sim::Random> shuffle_;
  pid_t next_shown_id_;
  std::map<pid_t, pid_t> shown_ids_, real_ids_;  // they outlive a process, as its zombie and its group do
  std::list<Process> processes_;
  std::list<Thread> threads_;
  std::deque<Thread*> ready_;
  std::vector<Thread*> waiting_;
  uint64_t turns_ = 0;
  // changes_ counts the events that may have changed whether a descriptor is ready: a thread ran, a timer fired, or
  // input arrived.
  uint64_t changes_ = 1, polled_at_change_ = 0;
  std::vector<pollfd> polled_;
  bool signals_may_be_pending_ = false, signal_is_new_ = false;
};

}  // namespace harness::vtime

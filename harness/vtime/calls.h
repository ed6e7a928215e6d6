// The system calls at which a supervised thread is stopped, and what is done in their place. All other calls go to the
// kernel unseen: files, memory and writes are real.
#pragma once

#include <span>
#include <vector>

#include "harness/vtime/scheduler.h"

namespace harness::vtime {

// What becomes of the thread after a call.
enum class Outcome {
  kPassed,       // the thread runs on, and the kernel makes the call, which will not wait
  kAnswered,     // the thread runs on with the result that the supervisor gave it
  kLeft,         // the thread's turn is over: it waits in the scheduler, or is gone
  kUnsupported,  // the program cannot run on virtual time
};

// A thread that is stopped at the entry of a system call.
struct Call {
  Scheduler& scheduler;
  Thread& thread;
  Tracee& tracee = thread.tracee;
  Process& process = *thread.process;

  Outcome answer(long result) const;
  Outcome park(Wait wait) const;
  // Answers a call that found nothing to do, and lets other threads run before the calling thread continues.
  Outcome answer_in_vain(long result) const;

  // These functions turn a duration into a deadline on the monotonic clock.
  Nanos after(Nanos time) const;
  Nanos after_timespec(Address time) const;  // kNever if the address is null
  Nanos at(Nanos time, bool on_wall_clock) const;
};

struct Handler {
  long number;
  Outcome (*handle)(const Call&);
  // If true, the call stops the thread only when the call's first argument is a shown id, that is, a made-up process id
  // (scheduler.h).
  bool only_with_shown_id = false;
};

std::span<const Handler> descriptor_handlers();  // descriptor_calls.cc
std::span<const Handler> process_handlers();     // process_calls.cc
std::span<const Handler> time_handlers();        // time_calls.cc
std::vector<Handler> all_handlers();

Outcome handle_call(const Call& call);

}  // namespace harness::vtime

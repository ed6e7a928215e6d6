// Holds single threads of a program for a while, as a busy machine does, so that others run in between.
//
// A thread can be held at these moments: before a system call that the supervisor intercepts, when such a call
// returns, after it has read a clock, and after pthread_mutex_unlock(). The choice depends on the millisecond, on the
// kind of the moment, and on how many of that kind the millisecond has had. So it stays the same if a schedule loses
// other operations or other stalls.
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <string>

#include "harness/virtual_time/callers.h"
#include "harness/virtual_time/calls.h"
#include "harness/virtual_time/supervisor.h"

namespace harness::vtime {

class Stalls {
 public:
  using NameThread = std::function<std::string(const Thread&)>;
  // `extension` may be null only if no rule is ever set.
  Stalls(Scheduler& scheduler, uint64_t seed, Extension* extension, NameThread name_thread)
      : scheduler_(scheduler), seed_(seed), extension_(extension), name_thread_(std::move(name_thread)) {}

  void set(std::optional<StallRule> rule);

  // Lets `handle` treat an intercepted call, unless the thread is held first.
  Outcome around(const Call& call, const std::function<Outcome()>& handle);
  // Resumes a thread. If it is to be held when its call returns, it stops there, and on_call_boundary() must be called.
  void resume(Thread& thread, int signal);
  Outcome on_call_boundary(Thread& thread);

 private:
  struct Chosen {
    long call;
    uint64_t drawn;
  };

  uint64_t key();  // of the current millisecond
  std::optional<Chosen> choose(long call, bool is_after);
  std::optional<Outcome> on_request(const Call& call);
  // Reports the stall, and returns the wait for it.
  Wait hold(const Thread& thread, uint64_t drawn, const std::string& moment, Frame frame);

  Scheduler& scheduler_;
  const uint64_t seed_;
  Extension* const extension_;
  const NameThread name_thread_;
  std::optional<StallRule> rule_;
  uint64_t key_ = 0;
  std::map<uint64_t, uint64_t> counted_;  // by kind: the moments of system calls since the key has changed
  std::optional<Chosen> at_return_;       // of the thread that runs
  Callers callers_;
};

}  // namespace harness::vtime

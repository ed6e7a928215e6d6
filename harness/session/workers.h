// Threads for the checkers, which start none themselves.
#pragma once

#include <atomic>
#include <cstddef>
#include <functional>

#include "checkers/judging.h"

namespace harness {

// At most `threads` threads work at any time, even if calls are concurrent or nested. A caller works too, and borrows
// the threads that are idle.
class Workers {
 public:
  // If `threads` is 0, there are as many threads as the machine has cores.
  explicit Workers(size_t threads);

  size_t threads() const { return threads_; }

  // Calls work(0) … work(count - 1), each once, started in that order, and returns when all are done. If any throws,
  // the first exception is thrown again here after the others have ended.
  void for_each(size_t count, const std::function<void(size_t)>& work);

 private:
  size_t borrow(size_t wanted);

  const size_t threads_;
  std::atomic<size_t> idle_;  // threads that can be borrowed
};

// Gives the checkers threads, a clock and ctrl-C. `workers` must outlive `how`.
void lend_machine(checkers::Judging& how, Workers& workers);

}  // namespace harness

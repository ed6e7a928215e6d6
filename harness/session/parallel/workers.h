// Provides threads for the checkers. The checkers never start threads themselves.
#pragma once

#include <atomic>
#include <cstddef>
#include <functional>

#include "checkers/check_options.h"

namespace harness {

// A limit on parallel work: at most `threads` threads work at any time, even if calls are concurrent or nested. The
// calling thread takes part in the work.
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
  std::atomic<size_t> idle_;  // how many more threads may be started within the limit
};

// Gives the checkers threads, a clock and a way to notice ctrl-C. `workers` must outlive `how`.
void lend_machine(checkers::CheckOptions& how, Workers& workers);

}  // namespace harness

// Finds out from /proc when a program has nothing left to do. This is for machines that have no supervisor
// (harness/vtime/supervisor.h). A program that waits for a timer of its own seems to rest, too (own_timers.h).
#pragma once

#include <string>
#include <vector>

#include "harness/base/subprocess.h"

namespace harness::maelstrom {

class RestDetector {
 public:
  explicit RestDetector(const Subprocess& program);

  // A program rests when two looks in a row find every thread of every descendant asleep, and none ran in between.
  enum class Look { kBusy, kLookAgain, kRests };
  Look look();
  void forget_last_look() { turns_before_.clear(); }

 private:
  struct Thread {
    std::string folder;  // the thread's folder in /proc, with a slash at its end
    bool first = false;  // whether it is the first thread of its process
    // The thread's files `status` and `children` in /proc are kept open, because they are read for each message. They
    // are not kept open if there are too many threads.
    Fd status;
    Fd children;
    size_t child_count = 0;
    long counted_at = -1;  // how often the thread had run when its children were last counted
  };

  // How often each thread has been on a processor. Empty if one of them is running, ready to run, or new.
  std::vector<long> turns();
  bool has_new_processes(const std::vector<long>& turns);
  void list_threads();

  const Subprocess& program_;
  const Fd adopted_;      // the file of /proc that lists the children of the program's keeper
  size_t processes_ = 0;  // how many processes there were when the threads were last listed
  std::vector<Thread> threads_;
  std::vector<long> turns_before_;
};

}  // namespace harness::maelstrom

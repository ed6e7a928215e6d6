// Lines to and from a program, through pipes or a socket. Nothing here waits. Nodes, client programs, models and
// reconcilers are all reached this way, in real time and in the simulated world.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "harness/base/system_calls.h"

namespace harness {

class LineChannel {
 public:
  static constexpr size_t kLongestAnswerMb = 16;

  LineChannel() = default;
  // Takes our ends of the program's output and input, and makes them non-blocking. With an input, SIGPIPE is ignored.
  explicit LineChannel(Fd output, Fd input = {});

  // Reads once. Appends the lines that are now complete to `lines`, without their '\n'. Returns false if there was
  // nothing to read.
  bool read(std::vector<std::string>& lines);
  int output() const { return output_.get(); }
  bool closed() const { return closed_; }                   // true once every writer has closed its end
  size_t unfinished() const { return unfinished_.size(); }  // bytes of a line whose end has not come yet
  bool overlong() const { return unfinished() > kLongestAnswerMb << 20; }

  // Queues a line. Queued lines are sent by flush(), or once there are many, which wakes the program less often. Bytes
  // that the program cannot accept yet stay queued. If it has closed its input, they are dropped.
  void write(std::string_view line);
  bool flush();  // returns whether the queue became shorter
  int input() const { return input_.get(); }
  size_t unsent() const { return queued_.size() - sent_; }
  bool has_dropped() const { return has_dropped_; }
  bool has_read_all() const;
  void close_input() { input_.close(); }

 private:
  Fd output_, input_;
  std::string unfinished_, queued_;
  size_t sent_ = 0;  // the bytes at the front of queued_ that the program already has
  bool closed_ = false, has_dropped_ = false;
};

}  // namespace harness

// Forked worker processes that report to their parent in lines of text. Simulated runs happen in such children, so that
// a run that crashes (a failed assertion in a node) ends only one child, and the parent can report the crash.
#pragma once

#include <chrono>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "harness/base/line_program.h"

namespace harness {

// The child's end of the pipe to its parent.
class ParentPipe {
 public:
  explicit ParentPipe(int fd) : fd_(fd) {}
  // Writes `line` and a '\n' to the parent. Exits the child if that fails.
  void write_line(const std::string& line) const;

 private:
  int fd_;
};

// The destructor kills the children that still run, and their descendants.
class Children {
 public:
  // Forks a child that calls `work` and exits. Returns the child's id: 0, 1, … The calling process must have only one
  // thread.
  size_t start(const std::function<void(const ParentPipe&)>& work);

  // A child wrote a line, or it exited.
  struct Event {
    size_t worker = 0;  // the child's id, as start() returned it
    std::string line;   // empty if the child exited
    bool ended = false;
    int signal = 0;  // the signal that killed the child, or 0
  };
  // Waits up to `timeout` for events. Returns none if the time passes first.
  std::vector<Event> poll(std::chrono::milliseconds timeout);
  bool any_running() const;
  void kill_all();

 private:
  void read_from(size_t worker, std::vector<Event>& events);
  std::vector<std::unique_ptr<LineProgram>> children_;  // indexed by the child's id; null once the child has exited
};

}  // namespace harness

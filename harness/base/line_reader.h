// Reads whole lines from a pipe or a socket.
#pragma once

#include <string>
#include <vector>

#include "harness/base/system_calls.h"

namespace harness {

class LineReader {
 public:
  LineReader() = default;
  explicit LineReader(Fd fd);  // makes `fd` non-blocking

  // Reads once and never waits. Appends the lines that are now complete to `lines`, without their '\n'. Returns false
  // if there was nothing to read.
  bool read(std::vector<std::string>& lines);

  int fd() const { return fd_.get(); }
  bool closed() const { return closed_; }                   // true once every writer has closed its end
  size_t unfinished() const { return unfinished_.size(); }  // bytes of a line whose end has not come yet

 private:
  Fd fd_;
  std::string unfinished_;
  bool closed_ = false;
};

}  // namespace harness

// Walks up the stack of a stopped thread, to name the program's own function in which the thread stands.
#pragma once

#include <map>
#include <string>
#include <utility>

#include "harness/virtual_time/unwinding.h"

namespace harness::vtime {

class Callers {
 public:
  // The innermost function that belongs neither to the C library nor to the standard library of C++, Rust or Go. For
  // interpreted code it is a function of the interpreter. Without symbols it is the name of a file, or empty.
  std::string own_function(const Tracee& tracee, Frame frame);

 private:
  std::map<std::pair<std::string, Address>, std::string> functions_;  // by file and offset, since a search is slow
};

}  // namespace harness::vtime

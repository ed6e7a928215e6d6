// The field `stalls` in the record that ends the fault stall-threads (docs/reference/files.md).
#pragma once

#include <chrono>
#include <string>
#include <vector>

#include "checkers/history.h"

namespace harness {

struct ThreadStall {
  std::string node;
  std::string thread;                  // as in `thread 2 ("raft") of etcd`
  std::string moment;                  // as in "before write"
  std::string function;                // empty if it is not known
  std::chrono::nanoseconds length{0};  // a signal, or the end of the fault, cuts it short
  std::chrono::nanoseconds age{0};     // how long before the record it began
};

// Adds the field to the value of a record, unless there are no stalls.
void add_stalls(checkers::Value& value, const std::vector<ThreadStall>& stalls);
std::vector<ThreadStall> stalls_in(const checkers::Event& record);

// "thread 2 of store on n1 is held for up to 3.1 ms before write, in serve(void*)"
std::string in_words(const ThreadStall& stall);

}  // namespace harness

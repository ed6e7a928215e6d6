// Ends the process after a system call without which it cannot go on.
#pragma once

#include <cstdio>
#include <cstdlib>

namespace raft_server {

template <typename Result>
Result check(Result result, const char* call) {
  if (result >= 0) return result;
  std::perror(call);
  std::exit(EXIT_FAILURE);
}

}  // namespace raft_server

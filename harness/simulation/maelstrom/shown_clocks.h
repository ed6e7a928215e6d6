// What the harness tells the library that it preloads into a node (clock_library.cc).
#pragma once

#include <cstdint>

namespace harness::maelstrom {

// All times are in nanoseconds.
struct ShownClocks {
  // The variable that has the number of the descriptor from which this structure can be mapped.
  static constexpr const char* kVariable = "DYNAMOCS_CLOCKS";

  int64_t monotonic = 0;
  int64_t wall_offset = 0;  // the wall clock minus the monotonic clock
  int64_t released_at = 0;  // on the real monotonic clock. Unless it is 0, the clocks have followed real time since
};

}  // namespace harness::maelstrom

// Ends the load of a long run while there is still enough memory to check its history.
#pragma once

#include <optional>
#include <string>

#include "harness/base/loop.h"
#include "harness/base/memory.h"

namespace harness {

class MemoryGuard {
 public:
  // Polled during the main phase. It measures at most once per Loop::kTick of real time.
  bool load_must_end();
  bool has_ended_load() const { return at_end_.has_value(); }
  // Explains why the load took only `length`. Requires has_ended_load().
  std::string note(std::chrono::milliseconds length) const;

 private:
  std::optional<int64_t> resident_at_start_;
  std::optional<MemoryState> at_end_;
  SteadyClock::time_point next_measurement_;
};

}  // namespace harness

// When the nodes' logs had which size. That gives their lines a time, whatever their format.
#pragma once

#include <cstdint>
#include <filesystem>
#include <fstream>
#include <string>
#include <string_view>
#include <vector>

#include "checkers/history.h"

namespace harness {

// A file beside the logs. Each line is "n1 4096 1500000000": n1.log had reached 4,096 bytes at that time, in
// nanoseconds of the clock that clock_zero_ns in results.json refers to.
inline constexpr std::string_view kLogTimesFile = "log-times.txt";

struct LogGrowth {
  std::string name;
  uintmax_t size = 0;
  checkers::Nanos time{0};  // since `zero`
};

inline std::vector<LogGrowth> read_log_growth(const std::filesystem::path& run, checkers::Nanos zero) {
  std::vector<LogGrowth> all;
  std::ifstream file(run / "nodes" / kLogTimesFile);
  LogGrowth next;
  for (int64_t time = 0; file >> next.name >> next.size >> time && time >= 0;) {
    next.time = checkers::Nanos(time) - zero;
    all.push_back(next);
  }
  return all;
}

}  // namespace harness

// Reads the nodes' logs, and gives each line its time.
#pragma once

#include <cstddef>
#include <cstdint>
#include <filesystem>
#include <optional>
#include <string>
#include <vector>

#include "checkers/history.h"

namespace harness {

// So much of the logs goes into a report. Stories quote from the same parts, so the page has each line that they quote.
inline constexpr size_t kMaxLogBytes = size_t{2} << 20;

struct LogExcerpt {
  struct Line {
    uintmax_t offset = 0;
    std::string text;
    std::optional<checkers::Nanos> time = {};  // empty if it was not recorded
  };
  std::string name;  // "n1"
  std::vector<Line> lines = {};
  uintmax_t cut_bytes = 0;  // how much was left out in the middle
  size_t cut_at = 0;        // the position in `lines` before which it was left out
};

// One for each log in `run`/nodes that is not empty. Times count from `zero`. The logs share `bytes` equally,
// and a longer one keeps its beginning and its end.
std::vector<LogExcerpt> read_log_excerpts(const std::filesystem::path& run, checkers::Nanos zero,
                                          size_t bytes = kMaxLogBytes);

}  // namespace harness

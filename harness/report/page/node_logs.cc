#include "harness/report/page/node_logs.h"

#include "harness/report/page/columns.h"

namespace harness {

checkers::Value read_log_lines(const std::filesystem::path& run, checkers::Nanos zero) {
  checkers::List all;
  for (const LogExcerpt& log : read_log_excerpts(run, zero)) {
    checkers::List lines;
    for (const auto& [offset, text, time] : log.lines) {
      lines.emplace_back(
          checkers::List{time ? checkers::Value(int64_t{*time / std::chrono::microseconds(1)}) : checkers::Value(),
                         cut_after(text, kMaxLogLineBytes)});
    }
    all.emplace_back(checkers::Map{{"name", log.name},
                                   {"lines", std::move(lines)},
                                   {"cut_bytes", static_cast<int64_t>(log.cut_bytes)},
                                   {"cut_at", static_cast<int64_t>(log.cut_at)}});
  }
  return all;
}

}  // namespace harness

#include "harness/report/operations_table.h"

#include <fmt/format.h>

#include <algorithm>
#include <numeric>

#include "harness/base/duration.h"

namespace harness {

using checkers::Value;

namespace {

// The details of a checker's result, or null if the checker did not run.
const Value& details_of(const checkers::Judgement& judgement, std::string_view checker) {
  static const Value kNone;
  for (const checkers::Result& result : judgement.results) {
    if (result.checker == checker) return result.details;
  }
  return kNone;
}

// A table with a title above each column. The first column is left-aligned, and the others are right-aligned.
class AlignedRows {
 public:
  explicit AlignedRows(std::vector<std::string> titles) : rows_{std::move(titles)} {}
  void add(std::vector<std::string> row) { rows_.push_back(std::move(row)); }

  // Leaves out the columns with these titles, one after another, until the table can fit into `width`.
  void spare(int width, std::initializer_list<std::string_view> titles) {
    for (const std::string_view title : titles) {
      if (kLeastWidth + width_of_figures(column_widths()) <= width) return;
      const auto column = std::find(rows_[0].begin(), rows_[0].end(), title) - rows_[0].begin();
      for (auto& row : rows_) row.erase(row.begin() + column);
    }
  }

  void print(Terminal& terminal) const {
    std::vector<int> widths = column_widths();
    // In a narrow window, the first column shrinks and its text is wrapped.
    widths[0] = std::min(widths[0], std::max(terminal.width() - width_of_figures(widths), kLeastWidth));
    terminal.print_line("");
    for (size_t r = 0; r < rows_.size(); ++r) {
      std::string line = "  " + wrap(on_one_line(rows_[r][0]), 2, 2 + widths[0]);
      const size_t last_line = line.rfind('\n') + 1;  // 0 if the text has only one line
      line = line.substr(0, last_line) + pad(line.substr(last_line), 2 + widths[0]);
      for (size_t i = 1; i < rows_[r].size(); ++i) line += "  " + pad_left(rows_[r][i], widths[i]);
      line.erase(line.find_last_not_of(' ') + 1);
      terminal.print_line(terminal.paint(r == 0 ? Colour::kDim : Colour::kNone, line));
    }
  }

 private:
  std::vector<int> column_widths() const {
    std::vector<int> widths(rows_[0].size(), 0);
    for (const auto& row : rows_) {
      for (size_t i = 0; i < row.size(); ++i) widths[i] = std::max(widths[i], width_of(row[i]));
    }
    return widths;
  }

  // The width of all columns but the first, with the margin and the gaps.
  static int width_of_figures(const std::vector<int>& widths) {
    return std::accumulate(widths.begin() + 1, widths.end(), 2 * static_cast<int>(widths.size()));
  }

  static constexpr int kLeastWidth = 9;
  std::vector<std::vector<std::string>> rows_;
};

std::string latency(const Value& quantiles, std::string_view name) {
  if (quantiles[name].is_null()) return "–";
  return to_text(std::chrono::nanoseconds(quantiles[name].integer()));
}

std::string percent(int64_t part, int64_t all) {
  if (all == 0) return "–";
  // The share is never rounded up to 100 %.
  double share = static_cast<double>(part) * 100 / static_cast<double>(all);
  return fmt::format("{:.1f} %", part == all ? 100.0 : std::min(share, 99.9));
}

void print_operations(Terminal& terminal, const Value& stats) {
  AlignedRows table({"operation", "count", "ok", "fail", "info", "answered", "p50", "p95", "p99", "max"});
  for (const auto& [f, row] : stats.map()) {
    const Value& quantiles = row["latency_ns"];
    table.add({clip(f, Terminal::kTextColumns), with_commas(row["count"].integer()), with_commas(row["ok"].integer()),
               with_commas(row["fail"].integer()), with_commas(row["info"].integer()),
               percent(row["ok"].integer(), row["count"].integer()), latency(quantiles, "p50"),
               latency(quantiles, "p95"), latency(quantiles, "p99"), latency(quantiles, "max")});
  }
  table.spare(terminal.width(), {"p95", "ok", "max"});
  table.print(terminal);
}

void print_places(Terminal& terminal, const Value& places) {
  AlignedRows table({"client's node in", "operations", "answered", ""});
  int64_t all = 0;
  int64_t answered = 0;
  for (const auto& [place, row] : places.map()) {
    all += row["operations"].integer();
    answered += row["answered"].integer();
    table.add({place, with_commas(row["operations"].integer()), with_commas(row["answered"].integer()),
               percent(row["answered"].integer(), row["operations"].integer())});
  }
  if (places.map().size() > 1) table.add({"total", with_commas(all), with_commas(answered), percent(answered, all)});
  table.print(terminal);
}

// Prints availability over time as a one-line bar chart. Each bar covers one or more seconds, and its height is the
// share of operations that were answered.
void print_seconds(Terminal& terminal, const Value& seconds) {
  const auto most_blocks = static_cast<size_t>(std::min(terminal.width() - 12, 60));
  const std::vector<std::string_view> blocks = {"▁", "▂", "▃", "▄", "▅", "▆", "▇", "█"};
  const checkers::List &operations = seconds["operations"].list(), &answered = seconds["answered"].list();
  if (operations.size() < 2) return;
  const size_t width = (operations.size() + most_blocks - 1) / most_blocks;
  std::string line;
  double lowest = 2;
  std::string least;
  for (size_t begin = 0; begin < operations.size(); begin += width) {
    int64_t all = 0, done = 0;
    for (size_t second = begin; second < std::min(begin + width, operations.size()); ++second) {
      all += operations[second].integer();
      done += answered[second].integer();
    }
    const size_t highest = blocks.size() - 1;  // the highest block is used only for 100 %
    const size_t height =
        all == done ? highest
                    : std::min(static_cast<size_t>(done) * blocks.size() / static_cast<size_t>(all), highest - 1);
    line += all == 0 ? " " : blocks[height];
    const double share = all == 0 ? 1 : static_cast<double>(done) / static_cast<double>(all);
    if (share >= lowest) continue;
    lowest = share;
    least = fmt::format("{} at {} s", percent(done, all), begin);
  }
  terminal.print_line("");
  const std::string legend =
      (width == 1 ? "per second" : fmt::format("per {} seconds", width)) + (lowest < 1 ? ", lowest " + least : "");
  const bool fits = 14 + width_of(line) + width_of(legend) <= terminal.width();
  terminal.print_line("  " + terminal.paint(Colour::kDim, "answered") + "  " + line + (fits ? "  " : pad("\n", 13)) +
                      legend);
}

}  // namespace

void print_operations_table(Terminal& terminal, const checkers::Judgement& judgement) {
  const Value& stats = details_of(judgement, "stats");
  if (!stats.map().empty()) print_operations(terminal, stats);
  const Value& availability = details_of(judgement, "availability");
  if (availability.map().empty()) return;
  print_places(terminal, availability["places"]);
  print_seconds(terminal, availability["seconds"]);
}

}  // namespace harness

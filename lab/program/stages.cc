#include "lab/program/stages.h"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <regex>
#include <sstream>
#include <vector>

namespace harness::lab {

namespace {

struct MarkedLine {
  enum class Kind { kCode, kBegin, kEnd } kind = Kind::kCode;
  std::string code;
  int added_by = 0;
  std::optional<int> removed_by;
};

// Returns nothing for a mistyped marker, which would otherwise hand a part of the solution to students.
std::optional<MarkedLine> parse_markers(const std::string& text) {
  static const std::regex kBlock(R"(\s*(?:#|//) \[(\d\d?)\] (begin|end)\s*)");
  static const std::regex kBefore(R"(^(\s*)(?:#|//) \[before (\d\d?)\](?: |$))");
  static const std::regex kTrailing(R"((\S)\s+(?:#|//) \[(\d\d?)\]\s*$)");
  static const std::regex kAny(R"((?:#|//)\s*\[\s*[A-Za-z]*\s*\d+\s*\])");
  MarkedLine line;
  line.code = text;
  if (text.find('[') == std::string::npos) return line;
  std::smatch match;
  if (std::regex_match(text, match, kBlock)) {
    line.kind = match[2] == "begin" ? MarkedLine::Kind::kBegin : MarkedLine::Kind::kEnd;
    line.added_by = std::stoi(match[1]);
    return line;
  }
  if (std::regex_search(text, match, kBefore)) {
    line.removed_by = std::stoi(match[2]);
    line.code = match.suffix().length() == 0 ? "" : match.str(1) + match.suffix().str();
  }
  if (std::regex_search(line.code, match, kTrailing)) {
    line.added_by = std::stoi(match[2]);
    line.code = match.prefix().str() + match.str(1);
  }
  if (std::regex_search(line.code, kAny)) return std::nullopt;
  return line;
}

// Joins the lines that are present, and merges the runs of empty lines around those that are not.
std::string join_present(const std::vector<std::optional<std::string>>& lines) {
  std::string text;
  size_t run = 0, longest = 0;
  for (const auto& line : lines) {
    run = line && line->empty() ? run + 1 : 0;
    longest = std::max(longest, run);
    if (!line || line->empty()) continue;
    text.append(text.empty() ? 0 : longest, '\n').append(*line).append("\n");
    longest = 0;
  }
  return text;
}

}  // namespace

std::expected<std::string, std::string> stage_of(const std::string& source, int solved) {
  struct Block {
    int exercise;
    size_t line;
  };
  std::vector<Block> open;
  std::vector<std::optional<std::string>> lines;
  const auto bad = [](size_t line, const char* why) { return std::unexpected(fmt::format("line {}: {}", line, why)); };
  std::istringstream in(source);
  for (std::string text; std::getline(in, text);) {
    lines.emplace_back();
    const auto line = parse_markers(text);
    if (!line) return bad(lines.size(), "a marker must be [N] after code, [N] begin, [N] end, or [before N] CODE");
    if (line->kind == MarkedLine::Kind::kBegin) {
      open.push_back({line->added_by, lines.size()});
    } else if (line->kind == MarkedLine::Kind::kEnd) {
      if (open.empty() || open.back().exercise != line->added_by)
        return bad(lines.size(), "this end does not match the innermost begin");
      open.pop_back();
    } else if (line->added_by <= solved && (!line->removed_by || line->removed_by > solved) &&
               std::ranges::all_of(open, [solved](const Block& block) { return block.exercise <= solved; })) {
      lines.back() = line->code;
    }
  }
  if (!open.empty()) return bad(open.back().line, "this block has no end");
  return join_present(lines);
}

}  // namespace harness::lab

#include "harness/run/base/node_log.h"

#include <fnmatch.h>

#include <algorithm>
#include <deque>
#include <fstream>
#include <string_view>

#include "harness/base/read_file.h"
#include "harness/hosts/hosts.h"

namespace harness {

namespace {

// The first lines of crash reports, as patterns of fnmatch(3) for the whole line. Their words alone are not enough:
// stores also log the errors of their users' requests. `word` spares most lines the slow comparison.
constexpr struct {
  std::string_view word;
  const char* line;
} kLastWords[] = {
    {"Sanitizer", "?(==+([0-9])==)@(ERROR|WARNING): +([A-Za-z])Sanitizer: !(memory layout*)"},
    {"DATA RACE", "WARNING: DATA RACE"},                                                                // Go
    {"runtime error", "+([! ])@(.[ch]?([ch]|pp|xx)|.tcc|.inc|/+([a-z_])):+([0-9:]) runtime error: *"},  // UBSan
    {"Assertion", "?(+([! ]): )+([! ]):+([0-9]): *Assertion [`']*' failed."},  // glibc, libstdc++
    {"Assertion", "Assertion failed: *@(: +([0-9])[)]|, line +([0-9])?(.))"},  // musl, BSD
    {"Assertion", "*InnoDB: Assertion failure in file * line +([0-9])"},
    {"Assertion", "?(Exception in thread * )java.lang.AssertionError?(: *)"},
    {"Assertion", "AssertionError ?ERR_ASSERTION?: *"},  // Node.js
    {"terminate called", "terminate called @(after throwing|without an active exception|recursively)*"},
    {"REDIS BUG", "=== REDIS BUG REPORT START*"},
};

// Enough for the stack of a sanitizer's report.
constexpr int kReportLines = 25;

// As std::getline, but without colour codes and without the CR that a terminal puts before the line end.
bool read_plain_line(std::istream& in, std::string& line) {
  if (!std::getline(in, line)) return false;
  size_t kept = 0;
  for (size_t at = 0; at < line.size(); ++at) {
    const bool is_code = line[at] == '\x1b' && line[at + 1] == '[';
    if (is_code) at = std::min(line.find_first_not_of("0123456789;", at + 2), line.size());
    if (!is_code) line[kept++] = line[at];
  }
  line.resize(kept);
  if (line.ends_with('\r')) line.pop_back();
  return true;
}

bool has_last_words(const std::string& line, const std::string& before) {
  constexpr size_t kLongestReportLine = 2'000;  // fnmatch recurses for each character
  // Python's report is the line that ends an indented traceback.
  if (before.starts_with("  ") && (line == "AssertionError" || line.starts_with("AssertionError: "))) return true;
  return line.size() <= kLongestReportLine &&
         std::any_of(std::begin(kLastWords), std::end(kLastWords), [&line](const auto& each) {
           return line.find(each.word) != std::string::npos && fnmatch(each.line, line.c_str(), FNM_EXTMATCH) == 0;
         });
}

}  // namespace

std::string crash_report(const std::filesystem::path& log, const std::vector<std::string>& findings,
                         std::streamoff from, std::streamoff to) {
  std::ifstream in(log);
  in.seekg(from);
  std::string line, before;
  const auto is_in_line = [&line](const std::string& text) { return line.find(text) != std::string::npos; };
  while (read_plain_line(in, line) && !has_last_words(line, before) &&
         std::none_of(findings.begin(), findings.end(), is_in_line)) {
    before.swap(line);
  }
  if (!in || in.rdbuf()->pubseekoff(0, std::ios::cur) - std::ssize(line) > to) return "";
  std::string report = line;
  for (int i = 1; i < kReportLines && read_plain_line(in, line); ++i) report += "\n" + line;
  return report;
}

std::string log_tail(const std::filesystem::path& log, size_t lines, std::streamoff from) {
  std::ifstream in(log);
  in.seekg(from);
  std::deque<std::string> last;
  for (std::string line; read_plain_line(in, line);) {
    last.push_back(line);
    if (last.size() > lines) last.pop_front();
  }
  std::string tail;
  for (const std::string& each : last) tail += (tail.empty() ? "" : "\n") + each;
  return tail;
}

std::string log_ends(const std::filesystem::path& folder, const std::vector<std::string>& nodes) {
  constexpr size_t kMostNodes = 3, kLines = 15;
  std::string text;
  const auto add = [&](const std::string& name, bool also_empty) {
    const std::filesystem::path log = folder / (name + ".log");
    const std::string tail = log_tail(log, kLines);
    if (!tail.empty()) text += "\nthe end of " + name + ".log:\n" + tail;
    if (tail.empty() && also_empty) text += "\n" + name + ".log is empty";
  };
  for (size_t i = 0; i < std::min(nodes.size(), kMostNodes); ++i) {
    add(nodes[i], true);
    add(storage_of(nodes[i]), false);
  }
  add("clients", false);
  return text;
}

std::expected<std::vector<checkers::NodeLog>, std::string> read_logs(const std::filesystem::path& run) {
  std::vector<checkers::NodeLog> logs;
  std::error_code ignored;
  for (const auto& entry : std::filesystem::directory_iterator(run / "nodes", ignored)) {
    if (entry.path().extension() != ".log") continue;
    auto text = read_file(entry.path());
    if (!text) return std::unexpected(text.error());
    logs.push_back({entry.path().stem().string(), std::move(*text)});
  }
  std::sort(logs.begin(), logs.end(), [](const auto& a, const auto& b) { return a.node < b.node; });
  return logs;
}

}  // namespace harness

#include "harness/report/page/node_logs.h"

#include <algorithm>
#include <fstream>
#include <map>
#include <string>
#include <vector>

#include "harness/report/log_growth.h"
#include "harness/report/page/columns.h"

namespace harness {
namespace {

// One log, as the parts of it that go into the page.
class LogExcerpt {
 public:
  LogExcerpt(const std::filesystem::path& path, uintmax_t size, size_t budget) {
    std::ifstream file(path, std::ios::binary);
    if (size <= budget) {
      add_lines(read(file, 0, size), 0);
      return;
    }
    // Both halves are cut at a line break, if they have one.
    std::string head = read(file, 0, budget / 2), tail = read(file, size - budget / 2, budget / 2);
    if (const size_t end = head.rfind('\n'); end != std::string::npos) head.resize(end + 1);
    tail.erase(0, tail.find('\n') + 1);
    add_lines(head, 0);
    cut_at_ = lines_.size();
    cut_bytes_ = size - head.size() - tail.size();
    add_lines(tail, size - tail.size());
  }

  // Gives the time to all lines that begin within the first `size` bytes, and have none yet.
  void had_reached(uintmax_t size, checkers::Nanos time) {
    for (; timed_ < lines_.size() && lines_[timed_].offset < size; ++timed_) lines_[timed_].time = time;
  }

  checkers::Value to_value(const std::string& name) const {
    checkers::List lines;
    for (size_t i = 0; i < lines_.size(); ++i) {
      const int64_t microseconds = lines_[i].time / std::chrono::microseconds(1);
      lines.emplace_back(
          checkers::List{i < timed_ ? checkers::Value(microseconds) : checkers::Value(), lines_[i].text});
    }
    return checkers::Map{{"name", name},
                         {"lines", std::move(lines)},
                         {"cut_bytes", static_cast<int64_t>(cut_bytes_)},
                         {"cut_at", static_cast<int64_t>(cut_at_)}};
  }

 private:
  struct Line {
    uintmax_t offset;
    std::string text;
    checkers::Nanos time{0};
  };

  static std::string read(std::ifstream& file, uintmax_t offset, size_t bytes) {
    std::string text(bytes, '\0');
    file.seekg(static_cast<std::streamoff>(offset));
    text.resize(static_cast<size_t>(file.read(text.data(), static_cast<std::streamsize>(bytes)).gcount()));
    return text;
  }

  void add_lines(const std::string& text, uintmax_t offset) {
    for (size_t begin = 0, end = 0; begin < text.size(); begin = end + 1) {
      end = std::min(text.find('\n', begin), text.size());
      if (end > begin) lines_.push_back({offset + begin, cut_after(text.substr(begin, end - begin), kMaxLogLineBytes)});
    }
  }

  std::vector<Line> lines_;
  size_t timed_ = 0;  // so many of the first lines have a time
  size_t cut_at_ = 0;
  uintmax_t cut_bytes_ = 0;
};

}  // namespace

checkers::Value read_log_lines(const std::filesystem::path& run, checkers::Nanos zero) {
  std::map<std::filesystem::path, uintmax_t> sizes;
  std::error_code error, ignored;
  for (std::filesystem::directory_iterator entry(run / "nodes", error), end; !error && entry != end;
       entry.increment(error)) {
    if (entry->path().extension() != ".log" || entry->is_symlink(ignored) || !entry->is_regular_file(ignored)) continue;
    if (const uintmax_t size = entry->file_size(ignored); !ignored && size > 0) sizes.emplace(entry->path(), size);
  }
  std::map<std::string, LogExcerpt> logs;
  for (const auto& [path, size] : sizes)
    logs.try_emplace(path.stem().string(), path, size, kMaxLogBytes / sizes.size());
  for (const LogGrowth& each : read_log_growth(run, zero)) {
    if (const auto log = logs.find(each.name); log != logs.end()) log->second.had_reached(each.size, each.time);
  }
  checkers::List all;
  for (const auto& [its_name, log] : logs) all.push_back(log.to_value(its_name));
  return all;
}

}  // namespace harness

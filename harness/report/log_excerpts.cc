#include "harness/report/log_excerpts.h"

#include <algorithm>
#include <fstream>
#include <map>

#include "harness/report/log_growth.h"

namespace harness {
namespace {

std::string read_part(std::ifstream& file, uintmax_t offset, size_t bytes) {
  std::string text(bytes, '\0');
  file.seekg(static_cast<std::streamoff>(offset));
  text.resize(static_cast<size_t>(file.read(text.data(), static_cast<std::streamsize>(bytes)).gcount()));
  return text;
}

void add_part(LogExcerpt& log, const std::string& text, uintmax_t offset) {
  for (size_t begin = 0, end = 0; begin < text.size(); begin = end + 1) {
    end = std::min(text.find('\n', begin), text.size());
    if (end > begin) log.lines.push_back({offset + begin, text.substr(begin, end - begin)});
  }
}

LogExcerpt read_excerpt(const std::filesystem::path& path, uintmax_t size, size_t budget) {
  LogExcerpt log{path.stem().string()};
  std::ifstream file(path, std::ios::binary);
  if (size <= budget) {
    add_part(log, read_part(file, 0, size), 0);
    return log;
  }
  // Both halves are cut at a line break, if they have one.
  std::string head = read_part(file, 0, budget / 2), tail = read_part(file, size - budget / 2, budget / 2);
  if (const size_t end = head.rfind('\n'); end != std::string::npos) head.resize(end + 1);
  tail.erase(0, tail.find('\n') + 1);
  add_part(log, head, 0);
  log.cut_at = log.lines.size();
  log.cut_bytes = size - head.size() - tail.size();
  add_part(log, tail, size - tail.size());
  return log;
}

// A line gets the time at which the log first reached beyond its beginning.
void add_times(LogExcerpt& log, const std::vector<LogGrowth>& growth) {
  auto line = log.lines.begin();
  for (const LogGrowth& each : growth) {
    for (; each.name == log.name && line != log.lines.end() && line->offset < each.size; ++line) line->time = each.time;
  }
}

}  // namespace

std::vector<LogExcerpt> read_log_excerpts(const std::filesystem::path& run, checkers::Nanos zero, size_t bytes) {
  std::map<std::filesystem::path, uintmax_t> sizes;
  std::error_code error, ignored;
  for (std::filesystem::directory_iterator entry(run / "nodes", error), end; !error && entry != end;
       entry.increment(error)) {
    if (entry->path().extension() != ".log" || entry->is_symlink(ignored) || !entry->is_regular_file(ignored)) continue;
    if (const uintmax_t size = entry->file_size(ignored); !ignored && size > 0) sizes.emplace(entry->path(), size);
  }
  const std::vector<LogGrowth> growth = read_log_growth(run, zero);
  std::vector<LogExcerpt> logs;
  for (const auto& [path, size] : sizes)
    add_times(logs.emplace_back(read_excerpt(path, size, bytes / sizes.size())), growth);
  std::ranges::sort(logs, {}, &LogExcerpt::name);
  return logs;
}

}  // namespace harness

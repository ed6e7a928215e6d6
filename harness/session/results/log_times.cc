#include "harness/session/results/log_times.h"

#include <utility>

#include "harness/report/log_growth.h"

namespace harness {

void LogTimes::look_at(const std::string& process) {
  if (finished_) return;
  std::error_code missing;
  const uintmax_t size = std::filesystem::file_size(folder_ / (process + ".log"), missing);
  if (missing || std::exchange(sizes_[process], size) == size) return;
  if (!file_.is_open()) file_.open(folder_ / kLogTimesFile);
  file_ << process << ' ' << size << ' ' << std::chrono::nanoseconds(loop_.now().time_since_epoch()).count() << '\n';
}

void LogTimes::look_at_all() {
  for (const auto& [process, size] : sizes_) look_at(process);
}

void LogTimes::poll(const std::map<std::string, std::filesystem::path>& logs) {
  for (const auto& [process, path] : logs) sizes_.emplace(process, 0);
  timer_.emplace(loop_, [this] {
    look_at_all();
    timer_->arm(Loop::kTick);
  });
  timer_->arm(Loop::kTick);
}

void LogTimes::finish() {
  if (timer_) look_at_all();
  timer_.reset();
  file_.close();
  finished_ = true;
}

}  // namespace harness

#include "harness/simulation/maelstrom/message_log.h"

#include <fmt/format.h>

namespace harness::maelstrom {

void MessageLog::add(std::chrono::nanoseconds time, std::string_view type, std::string_view message,
                     std::optional<uintmax_t> log_size) {
  const std::string size = log_size ? fmt::format(",\"log_size\":{}", *log_size) : "";
  const std::string line =
      fmt::format("{{\"type\":\"{}\",\"time\":{}{},\"message\":{}}}\n", type, time.count(), size, message);
  if (left_out_ > 0 || line.size() > room_) {
    ++left_out_;
    return;
  }
  room_ -= line.size();
  out_ << line;
}

std::string MessageLog::flush() {
  if (!out_.flush()) return "it could not be written";
  return left_out_ == 0 ? "" : fmt::format("it reached its size limit, so the last {} lines are missing", left_out_);
}

}  // namespace harness::maelstrom

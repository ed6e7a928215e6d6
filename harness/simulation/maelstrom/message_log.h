// messages.jsonl of a run (docs/reference/files.md): each message when a node sends it, and when a node receives it.
#pragma once

#include <chrono>
#include <filesystem>
#include <fstream>
#include <optional>
#include <string_view>

namespace harness::maelstrom {

class MessageLog {
 public:
  static constexpr size_t kMostBytes = size_t{256} << 20;
  explicit MessageLog(const std::filesystem::path& file, size_t most_bytes = kMostBytes)
      : out_(file), room_(most_bytes) {}

  // Logs a message. `type` is "send" or "receive", and `message` is a line of JSON. `log_size` is the size of the
  // receiver's log, which tells the lines that it wrote before the message from those that it wrote after it.
  void add(std::chrono::nanoseconds time, std::string_view type, std::string_view message,
           std::optional<uintmax_t> log_size = {});
  // Writes what is buffered. Returns an error if messages could not be written, and otherwise "".
  std::string flush();

 private:
  std::ofstream out_;
  size_t room_;
  size_t left_out_ = 0;
};

}  // namespace harness::maelstrom

// messages.jsonl of a run (docs/files.md): each message as a node wrote it, and as a node was handed it.
#pragma once

#include <chrono>
#include <filesystem>
#include <fstream>
#include <string_view>

namespace harness::maelstrom {

class MessageLog {
 public:
  static constexpr size_t kMostBytes = size_t{256} << 20;
  explicit MessageLog(const std::filesystem::path& file, size_t most_bytes = kMostBytes)
      : out_(file), room_(most_bytes) {}

  // `type`: send or receive. `message`: a line of JSON.
  void add(std::chrono::nanoseconds time, std::string_view type, std::string_view message);
  // Empty, or why the file lacks some.
  std::string flush();

 private:
  std::ofstream out_;
  size_t room_;
  size_t left_out_ = 0;
};

}  // namespace harness::maelstrom

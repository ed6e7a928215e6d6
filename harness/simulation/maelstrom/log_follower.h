// Follows a growing file line by line, like `tail -f`.
#pragma once

#include <filesystem>
#include <fstream>
#include <string>
#include <utility>
#include <vector>

namespace harness::maelstrom {

class LogFollower {
 public:
  explicit LogFollower(std::filesystem::path file) : file_(std::move(file)) {}

  // The whole lines since the last call. The file need not be there yet.
  std::vector<std::string> new_lines() {
    if (!in_.is_open()) in_.open(file_);
    in_.clear();
    std::vector<std::string> lines;
    for (std::string piece; std::getline(in_, piece);) {
      begun_ += piece;
      if (!in_.eof()) lines.push_back(std::exchange(begun_, {}));
    }
    return lines;
  }

 private:
  std::filesystem::path file_;
  std::ifstream in_;
  std::string begun_;  // a line whose end has not been written yet
};

}  // namespace harness::maelstrom

// Writes a node's change log (change_log.h) to a file through a shared memory mapping. A change costs no system call,
// and survives a kill of the process.
#pragma once

#include <expected>
#include <filesystem>
#include <string>
#include <string_view>

#include "node/runtime/runtime.h"

namespace node {

class ChangeLogFile {
 public:
  static constexpr size_t kMostBytes = size_t{1} << 30;

  // Opens the file for appending. The error names the file and the reason.
  static std::expected<ChangeLogFile, std::string> open(const std::filesystem::path& path, size_t most = kMostBytes);
  ~ChangeLogFile();
  ChangeLogFile(ChangeLogFile&& other) noexcept;
  ChangeLogFile& operator=(ChangeLogFile&&) = delete;

  // Appends to the file. The first call that hits the size limit or a full disk returns false. Later calls write
  // nothing.
  bool append(std::string_view bytes);

 private:
  ChangeLogFile(int fd, size_t most) : fd_(fd), most_(most) {}
  bool map(size_t from);

  int fd_ = -1;  // -1: logging has stopped
  size_t most_ = 0;
  char* window_ = nullptr;
  size_t begins_ = 0;  // file offset of the mapped window
  size_t end_ = 0;     // file offset after the last entry
};

// Wraps a step function so that it writes the node's change log to `file`.
Runtime::Step logged(Runtime::Step step, const Options& options, ChangeLogFile file);

}  // namespace node

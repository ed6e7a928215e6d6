// Writes through a mapping make no system call. So the harness keeps a copy of each file that is mapped for writing,
// and finds them by comparing the two, whenever it matters.
#pragma once

#include <sys/types.h>

#include <limits>
#include <string>
#include <utility>

#include "harness/hosts/injector/unsynced.h"

namespace harness::servers {

struct FileRange {
  off_t begin = 0, end = std::numeric_limits<off_t>::max();
};

class MappedFile {
 public:
  static constexpr off_t kLargest = faults::Unsynced::kMaxBytes;  // a larger file is not compared

  explicit MappedFile(faults::SharedFile file) : file_(std::move(file)) {}

  // Logs each page of the range that has changed. The first call only takes the copy.
  void log_changes(faults::Unsynced& log, FileRange range = {});
  // Call before a system call changes the range, or sets the size to its beginning. The caller logs that change.
  void before_call(faults::Unsynced& log, FileRange range, bool truncates);

  bool is_too_large() const { return is_too_large_; }

 private:
  std::string read(FileRange range) const;

  const faults::SharedFile file_;
  std::string copy_;
  FileRange outdated_;  // the part of the copy that must be read again, without logging it
  bool is_too_large_ = false;
};

}  // namespace harness::servers

// Reads the write-ahead logs of storage versions 1 and 2, when a data directory is upgraded. Such a file is a sequence
// of frames of any length, each with the log's number, a length, a checksum and a batch.
#pragma once

#include <array>
#include <expected>
#include <string>

#include "node/runtime/log_file.h"

namespace node {

// Returns the items of all logs with a number above `kept`, oldest first, and the highest number so far. A missing file
// counts as empty.
std::expected<LogFile::Content, std::string> read_old_logs(const std::array<std::string, 2>& paths, uint64_t kept);

}  // namespace node

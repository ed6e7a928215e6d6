#include "node/runtime/old_logs.h"

#include <fmt/format.h>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <filesystem>
#include <fstream>
#include <iterator>
#include <utility>

#include "node/base/bytes.h"
#include "node/base/hash.h"
#include "node/runtime/storage.h"

namespace node {

namespace {

struct OldFrame {
  uint64_t log = 0;  // 0 if the frame is not intact
  std::string_view batch = {};
};

// Reads the next frame. Also skips one with a wrong checksum, as far as its length says.
OldFrame take_old_frame(Reader& r) {
  const uint64_t log = r.fixed64(), length = r.fixed64(), checksum = r.fixed64();
  const char* start = r.take(length);
  if (!r.ok() || length == 0 || hash64({start, length}, log) != checksum) return {};
  return {log, {start, length}};
}

std::expected<LogFile::Content, std::string> read_old_log(const std::string& path, uint64_t kept) {
  LogFile::Content content;
  std::error_code code;
  const uintmax_t size = std::filesystem::file_size(path, code);
  if (code == std::errc::no_such_file_or_directory) return content;
  std::string bytes(code ? 0 : size, '\0');
  if (code || !std::ifstream(path, std::ios::binary).read(bytes.data(), std::ssize(bytes))) {
    return std::unexpected(fmt::format("cannot read {}: {}", path, code ? code.message() : strerror(errno)));
  }
  Reader r(bytes);
  size_t end = 0;
  for (OldFrame frame = take_old_frame(r); frame.log != 0; frame = take_old_frame(r)) {
    if (content.number != 0 && frame.log != content.number) break;
    if (!decode_batch(frame.batch, content.items)) return damaged_storage(path, "a batch of writes is malformed");
    content.number = frame.log;
    end = bytes.size() - r.left();
  }
  // A crash tears only the last frame. The bytes beyond the next one are never searched: they are the remains of older
  // logs, whose values may look like frames.
  if (const OldFrame next = take_old_frame(r); next.log > kept && (end == 0 || next.log == content.number)) {
    return damaged_storage(path, fmt::format("the writes at byte {} have a wrong checksum", end));
  }
  return content;
}

}  // namespace

std::expected<LogFile::Content, std::string> read_old_logs(const std::array<std::string, 2>& paths, uint64_t kept) {
  std::array logs = {read_old_log(paths[0], kept), read_old_log(paths[1], kept)};
  for (const auto& log : logs) {
    if (!log) return log;
  }
  if (logs[1]->number < logs[0]->number) std::swap(logs[0], logs[1]);
  LogFile::Content all{std::max(kept, logs[1]->number), {}};
  for (auto& log : logs) {
    if (log->number > kept) std::ranges::move(log->items, std::back_inserter(all.items));
  }
  return all;
}

}  // namespace node

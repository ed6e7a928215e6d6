// One file of the write-ahead log (write_ahead_log.h): a sequence of batches, in blocks of 512 bytes.
//
//   bytes  content of a block
//   8      the checksum of the rest of the block, and of its position
//   8      the number of the log. The file is reused for later logs, which have higher numbers
//   4      the position of the batch's first block
//   4      the length of the batch
//   488    the next part of the batch, padded with zeros
//
// Headers lie at fixed positions, so no stored value can be mistaken for one, and reading takes one pass.
//
// A disk writes a block whole or not at all. So a crash leaves every block intact: it is new, from an older log, or
// still blank (all zeros). A batch that lacks a block was never acknowledged. A wrong checksum is always damage, also
// in the last batch. At least one block follows the log, so a file that was truncated is recognised too.
#pragma once

#include <cstdint>
#include <expected>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "node/runtime/fd.h"
#include "node/testing/runtime_hooks.h"
#include "node/wire/effects.h"

namespace node {

std::string encode_batch(const std::vector<Persist>& batch);
// Appends the batch's items to `items`. Returns false if it is malformed.
bool decode_batch(std::string_view bytes, std::vector<Persist>& items);

class LogFile {
 public:
  static constexpr size_t kBytes = size_t{8} << 20;

  // Makes a file without a log, in place of any other. The caller must sync the directory.
  static std::expected<void, std::string> create(const std::string& path);
  static std::expected<LogFile, std::string> open(const std::string& path, RuntimeHooks hooks = RuntimeHooks());
  // Whether the file exists, and begins with an intact block of a log.
  static bool holds_log(const std::string& path);

  struct Content {
    uint64_t number = 0;         // of the newest log in the file; 0: there is none
    std::vector<Persist> items;  // of that log's complete batches, in order
  };
  // Syncs and reads the file. The items of a log whose number is at most `kept` are not needed, and are left out. Fails
  // if damage may have hidden a batch of a later log.
  std::expected<Content, std::string> read(uint64_t kept) const;

  // Starts a new log in this file. The old log stays readable until the first new batch is written.
  void begin(uint64_t number) {
    number_ = number;
    end_ = 0;
  }
  uint64_t number() const { return number_; }
  const std::string& path() const { return path_; }
  bool fits(size_t bytes) const { return end_ + bytes <= kBytes; }  // roughly: the file may grow a little beyond that
  // Appends an encoded batch, and returns once it is on disk.
  std::expected<void, std::string> append(std::string_view batch);

 private:
  LogFile(Fd fd, std::string path) : fd_(std::move(fd)), path_(std::move(path)) {}
  std::unexpected<std::string> failure(const char* doing) const;
  bool write_and_sync(std::string_view bytes, size_t at) const;

  Fd fd_;
  std::string path_;
  RuntimeHooks hooks_;
  uint64_t number_ = 0;
  size_t end_ = 0;
  size_t filled_ = 0;  // the size of the file
};

}  // namespace node

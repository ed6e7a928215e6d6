// A write-ahead log in front of an underlying storage (`beneath`) whose commits are expensive. A batch is durable once
// it is appended to a log file and synced. When that file is full, its contents go to the underlying storage in one
// large background commit, while a second file takes new batches.
//
// After a crash, both files may hold items that the underlying storage lacks. read() returns the stored items with the
// logs applied on top. To know which logs to apply, the underlying storage keeps the number of the last log committed
// to it. That storage must return each table sorted by key.
#pragma once

#include <array>
#include <cstdint>
#include <future>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <tl/expected.hpp>
#include <utility>
#include <vector>

#include "node/runtime/fd.h"
#include "node/runtime/storage.h"
#include "node/testing/runtime_hooks.h"

namespace node {

// One log file: a sequence of frames, each with the log's number, a length, a checksum and items. The file is reused
// for later logs, which have higher numbers.
class LogFile {
 public:
  static constexpr size_t kBytes = size_t{8} << 20;

  // Creates the file if it is missing.
  static tl::expected<LogFile, std::string> open(const std::string& path, RuntimeHooks hooks = RuntimeHooks());

  // The result of read(), which syncs the file first. Holds the number of the newest log in the file (0: none), and the
  // items of that log's intact frames, in order.
  struct Content {
    uint64_t number = 0;
    std::vector<Persist> items;
    size_t end = 0;                 // of those frames, in bytes
    uint64_t number_after_gap = 0;  // the log of the first intact frame after that; 0: there is none
  };
  tl::expected<Content, std::string> read() const;

  // Starts a new log in this file. The old log stays readable until the first new frame is written.
  void begin(uint64_t number) {
    number_ = number;
    end_ = 0;
  }
  uint64_t number() const { return number_; }
  const std::string& path() const { return path_; }
  bool fits(size_t bytes) const { return end_ + bytes <= kBytes; }
  // Returns once the frame is on disk.
  tl::expected<void, std::string> append(std::string_view frame);
  std::string frame(const std::vector<Persist>& batch) const;

 private:
  LogFile(Fd fd, std::string path) : fd_(std::move(fd)), path_(std::move(path)) {}
  tl::unexpected<std::string> failure(const char* doing) const;
  bool sync() const;

  Fd fd_;
  std::string path_;
  RuntimeHooks hooks_;
  uint64_t number_ = 0;
  size_t end_ = 0;
  size_t filled_ = 0;  // the size of the file
};

class WriteAheadLog : public Storage {
 public:
  // The log files are kept in `directory`, which must exist.
  static tl::expected<std::unique_ptr<Storage>, std::string> open(const std::string& directory,
                                                                  std::unique_ptr<Storage> beneath,
                                                                  RuntimeHooks hooks = RuntimeHooks());
  ~WriteAheadLog() override;

  tl::expected<void, std::string> read(const Take& take) override;
  tl::expected<void, std::string> commit(const std::vector<Persist>& batch) override;
  std::string describe() const override { return beneath_->describe(); }

 private:
  using Done = tl::expected<void, std::string>;
  using Where = std::pair<Table, std::string>;
  struct InReadingOrder {
    bool operator()(const Where& a, const Where& b) const;
  };
  // The newest value per key; nullopt: erased.
  using Items = std::map<Where, std::optional<std::string>, InReadingOrder>;

  WriteAheadLog(std::array<LogFile, 2> logs, std::unique_ptr<Storage> beneath)
      : logs_(std::move(logs)), beneath_(std::move(beneath)) {}
  LogFile& log() { return logs_[active_]; }
  // The result of gather_unkept(), which loads the uncommitted logs (those numbered above `kept`) into items_. `last`
  // is the highest log number so far. `both` is true if both files held an uncommitted log.
  struct Unkept {
    uint64_t last = 0;
    bool both = false;
  };
  tl::expected<Unkept, std::string> gather_unkept(uint64_t kept);
  Done change_logs();
  Done commit_beneath(const Items& items, const std::vector<Persist>& batch, uint64_t through) const;
  void commit_in_background(uint64_t through);
  Done await_commit();
  void gather(const std::vector<Persist>& batch);

  std::array<LogFile, 2> logs_;
  size_t active_ = 0;
  Items items_;               // the contents of the active log
  std::future<Done> commit_;  // the background commit of the other log
  std::unique_ptr<Storage> beneath_;
};

}  // namespace node

// A write-ahead log in front of an underlying storage (`beneath`) whose commits are expensive. A batch is durable once
// it is appended to a log file (log_file.h) and synced. When that file is full, its contents go to the underlying
// storage in one large background commit, while a second file takes new batches.
//
// After a crash, both files may hold items that the underlying storage lacks. read() returns the stored items with the
// logs applied on top. To know which logs to apply, the underlying storage keeps the number of the last log committed
// to it. Logs are numbered without gaps, so it is noticed if that storage has lost a commit. It must return each table
// sorted by key.
#pragma once

#include <array>
#include <cstdint>
#include <expected>
#include <future>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "node/runtime/log_file.h"
#include "node/runtime/storage.h"
#include "node/testing/runtime_hooks.h"

namespace node {

class WriteAheadLog : public Storage {
 public:
  static std::array<std::string, 2> paths_in(const std::string& directory);
  // The item of the underlying storage which says that it contains all logs up to number `through`.
  static Persist mark(uint64_t through);
  static constexpr const char* kMarkKey = "logs kept";  // in Table::kState

  // The log files must exist in `directory`, and `beneath` must have a mark.
  static std::expected<std::unique_ptr<Storage>, std::string> open(const std::string& directory,
                                                                   std::unique_ptr<Storage> beneath,
                                                                   RuntimeHooks hooks = RuntimeHooks());
  ~WriteAheadLog() override;

  std::expected<void, std::string> read(const Take& take) override;
  void note_damaged(Table table, const std::string& key) override { damaged_.emplace(table, key); }
  std::expected<void, std::string> commit(const std::vector<Persist>& batch) override;
  std::string describe() const override { return beneath_->describe(); }

 private:
  using Done = std::expected<void, std::string>;
  using Where = std::pair<Table, std::string>;
  struct InReadingOrder {
    bool operator()(const Where& a, const Where& b) const;
  };
  // The newest value per key; nullopt: erased.
  using Items = std::map<Where, std::optional<std::string>, InReadingOrder>;

  WriteAheadLog(std::array<LogFile, 2> logs, std::unique_ptr<Storage> beneath)
      : logs_(std::move(logs)), beneath_(std::move(beneath)) {}
  LogFile& log() { return logs_[active_]; }
  // The result of gather_unkept(), which loads the uncommitted logs (those numbered above `kept`) into items_.
  struct Unkept {
    uint64_t last = 0;  // the highest log number so far
    size_t count = 0;   // of uncommitted logs
  };
  std::expected<Unkept, std::string> gather_unkept(uint64_t kept);
  Done change_logs();
  Done commit_beneath(const Items& items, const std::vector<Persist>& batch, uint64_t through) const;
  void commit_in_background(uint64_t through);
  Done await_commit();
  void gather(const std::vector<Persist>& batch);

  std::array<LogFile, 2> logs_;
  size_t active_ = 0;
  Items items_;               // the contents of the active log
  std::set<Where> damaged_;   // the items of the underlying storage that have a wrong checksum
  std::future<Done> commit_;  // the background commit of the other log
  std::unique_ptr<Storage> beneath_;
};

}  // namespace node

#include "node/runtime/write_ahead_log.h"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>

#include "node/base/bytes.h"
#include "node/runtime/checksums.h"

namespace node {

namespace {

constexpr size_t kMaxKeyBytes = 511;

}  // namespace

std::array<std::string, 2> WriteAheadLog::paths_in(const std::string& directory) {
  return {directory + "/log.0", directory + "/log.1"};
}

Persist WriteAheadLog::mark(uint64_t through) {
  std::string number;
  Writer(number).fixed64(through);
  return {0, Table::kState, kMarkKey, std::move(number)};
}

std::expected<std::unique_ptr<Storage>, std::string> WriteAheadLog::open(const std::string& directory,
                                                                         std::unique_ptr<Storage> beneath,
                                                                         RuntimeHooks hooks) {
  const std::array<std::string, 2> paths = paths_in(directory);
  std::expected<LogFile, std::string> first = LogFile::open(paths[0], hooks);
  if (!first) return std::unexpected(first.error());
  std::expected<LogFile, std::string> second = LogFile::open(paths[1], hooks);
  if (!second) return std::unexpected(second.error());
  std::array<LogFile, 2> logs = {std::move(*first), std::move(*second)};
  return std::unique_ptr<Storage>(new WriteAheadLog(std::move(logs), std::move(beneath)));
}

WriteAheadLog::~WriteAheadLog() {
  if (commit_.valid()) commit_.wait();
}

std::expected<void, std::string> WriteAheadLog::read(const Take& take) {
  std::vector<StoredItem> state;  // the items of the state table; they are emitted only after the logs have been read
  std::expected<Unkept, std::string> unkept;
  bool laying = false, has_checksums = false, hides_damage = false;
  auto newer = items_.begin();
  // Passes to `take` the logged items that sort before `where`, or all remaining ones if `where` is null.
  const auto up_to = [&](const Where* where) {
    for (; newer != items_.end() && (where == nullptr || InReadingOrder()(newer->first, *where)); ++newer) {
      if (newer->second) take({newer->first.first, newer->first.second, *newer->second});
    }
  };
  const auto lay = [&](StoredItem item) {
    if (newer == items_.end()) return take(std::move(item));
    Where where{item.table, std::move(item.key)};
    up_to(&where);
    if (newer == items_.end() || newer->first != where) {
      return take({where.first, std::move(where.second), std::move(item.value)});
    }
    // Nobody else sees this item. If its key is damaged, the log does not replace it, but hides that another has gone.
    const bool is_mark = where == Where{Table::kState, kChecksumsKey};
    hides_damage |= has_checksums && !is_mark && !has_checksum({where.first, where.second, std::move(item.value)});
    if (newer->second) take({where.first, std::move(where.second), *newer->second});
    ++newer;
  };
  const auto begin_to_lay = [&] {
    laying = true;
    std::optional<uint64_t> kept;
    std::erase_if(state, [&](const StoredItem& item) {
      has_checksums |= item.key == kChecksumsKey;
      if (item.key != kMarkKey) return false;
      kept = Reader(item.value).fixed64();
      return true;
    });
    unkept = kept ? gather_unkept(*kept) : damaged_storage(describe(), "the number of the last log is missing");
    newer = items_.begin();
    for (StoredItem& item : state) lay(std::move(item));
  };
  Done done = beneath_->read([&](StoredItem item) {
    if (item.table == Table::kState) return state.push_back(std::move(item));
    if (!laying) begin_to_lay();
    lay(std::move(item));
  });
  if (!done) return done;
  if (!laying) begin_to_lay();
  if (!unkept) return std::unexpected(unkept.error());
  if (hides_damage) return damaged_storage(describe(), "an item that the log replaces has a wrong checksum");
  up_to(nullptr);
  if (unkept->count > 0) {
    commit_in_background(unkept->last);
    if (unkept->count == logs_.size()) {  // Neither file can be reused until this commit ends.
      if (done = await_commit(); !done) return done;
    }
  }
  log().begin(unkept->last + 1);
  return {};
}

bool WriteAheadLog::InReadingOrder::operator()(const Where& a, const Where& b) const {
  const auto rank = [](Table table) { return std::find(kReadingOrder.begin(), kReadingOrder.end(), table); };
  return a.first != b.first ? rank(a.first) < rank(b.first) : a.second < b.second;
}

std::expected<WriteAheadLog::Unkept, std::string> WriteAheadLog::gather_unkept(uint64_t kept) {
  std::array<LogFile::Content, 2> contents;
  for (size_t i = 0; i < logs_.size(); ++i) {
    std::expected<LogFile::Content, std::string> content = logs_[i].read(kept);
    if (!content) return std::unexpected(content.error());
    contents[i] = std::move(*content);
  }
  active_ = contents[1].number < contents[0].number ? 1 : 0;  // the file with the older log
  if (active_ == 1) std::swap(contents[0], contents[1]);
  Unkept unkept{kept};
  for (LogFile::Content& content : contents) {
    if (content.number <= kept) continue;
    if (content.number != ++unkept.last) {
      return damaged_storage(describe(), fmt::format("the writes of log number {} are missing", unkept.last));
    }
    ++unkept.count;
    for (Persist& item : content.items) items_[{item.table, std::move(item.key)}] = std::move(item.value);
  }
  return unkept;
}

std::expected<void, std::string> WriteAheadLog::commit(const std::vector<Persist>& batch) {
  if (batch.empty()) return {};
  if (log().number() == 0) {  // read() has not run yet; run it now, so that existing logs are applied first
    if (Done done = read([](const StoredItem&) {}); !done) return done;
  }
  const std::string bytes = encode_batch(batch);
  const bool odd =
      std::any_of(batch.begin(), batch.end(), [](const Persist& p) { return p.key.size() > kMaxKeyBytes; });
  size_t repairs = 0;
  if (!damaged_.empty()) {
    for (const Persist& item : batch) repairs += damaged_.erase({item.table, item.key});
  }
  // Write directly to the underlying storage if the batch is large, or if a key is too long. The underlying storage
  // reports the error for such a key. A repair goes there too, because read() refuses damage that the log covers.
  if (odd || repairs > 0 || bytes.size() > LogFile::kBytes / 4) {
    if (Done done = await_commit(); !done) return done;
    if (Done done = commit_beneath(items_, batch, log().number()); !done) return done;
    items_.clear();
    log().begin(log().number() + 1);
    return log().append({});  // the new log's number shows that this commit was made
  }
  if (!log().fits(bytes.size())) {
    if (Done done = change_logs(); !done) return done;
  }
  // Throttle writes if the active log is more than half full while the other log is still being committed. Otherwise
  // the active log could fill up first, and all writes would stall until clients time out. The delay is at most one
  // microsecond per byte of the batch.
  if (commit_.valid() && !log().fits(LogFile::kBytes / 2)) commit_.wait_for(std::chrono::microseconds(bytes.size()));
  if (Done done = log().append(bytes); !done) return done;
  gather(batch);
  return {};
}

void WriteAheadLog::gather(const std::vector<Persist>& batch) {
  for (const Persist& item : batch) items_[{item.table, item.key}] = item.value;
}

WriteAheadLog::Done WriteAheadLog::change_logs() {
  if (Done done = await_commit(); !done) return done;
  const uint64_t through = log().number();
  commit_in_background(through);
  active_ = 1 - active_;
  log().begin(through + 1);
  return {};
}

void WriteAheadLog::commit_in_background(uint64_t through) {
  commit_ = std::async(std::launch::async, [this, through, items = std::exchange(items_, {})] {
    return commit_beneath(items, {}, through);
  });
}

WriteAheadLog::Done WriteAheadLog::await_commit() { return commit_.valid() ? commit_.get() : Done(); }

// Commits `items` and then `batch` to the underlying storage, in one transaction. The transaction also records that the
// storage now contains all logs up to number `through`.
WriteAheadLog::Done WriteAheadLog::commit_beneath(const Items& items, const std::vector<Persist>& batch,
                                                  uint64_t through) const {
  std::vector<Persist> all;
  all.reserve(items.size() + batch.size() + 1);
  for (const auto& [where, value] : items) all.push_back({0, where.first, where.second, value});
  all.insert(all.end(), batch.begin(), batch.end());
  all.push_back(mark(through));
  return beneath_->commit(all);
}

}  // namespace node

#include "node/runtime/write_ahead_log.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <chrono>
#include <cstring>

#include "node/base/bytes.h"
#include "node/base/hash.h"

namespace node {

namespace {

constexpr size_t kHeadBytes = 24;  // a frame's header: log number, length, checksum
constexpr size_t kStep = size_t{1} << 20;
constexpr size_t kMaxKeyBytes = 511;
// The key, in Table::kState, that stores the number of the last log committed to the underlying storage.
constexpr const char* kLogsKept = "logs kept";

// Repeats pread or pwrite until all bytes are transferred. On failure returns false, with errno set.
template <typename Call, typename Byte>
bool transfer_all(Call call, int fd, Byte* bytes, size_t size, size_t at) {
  while (size > 0) {
    const ssize_t count = call(fd, bytes, size, static_cast<off_t>(at));
    if (count < 0 && errno == EINTR) continue;
    if (count <= 0) return false;
    bytes += count;
    size -= static_cast<size_t>(count);
    at += static_cast<size_t>(count);
  }
  return true;
}

void encode(Writer& w, const Persist& item) {
  w.u64(static_cast<uint64_t>(item.table));
  w.string(item.key);
  w.u64(item.value.has_value());
  if (item.value) w.string(*item.value);
}

bool decode_items(std::string_view bytes, std::vector<Persist>& items) {
  for (Reader r(bytes); !r.done();) {
    Persist item;
    const uint64_t table = r.u64();
    item.table = static_cast<Table>(table);
    item.key = r.string();
    if (r.u64() != 0) item.value = r.string();
    if (!r.ok() || table >= kTables.size()) return false;
    items.push_back(std::move(item));
  }
  return true;
}

struct Frame {
  uint64_t number;
  std::string_view items;
};

// The intact frame at the start of `bytes`, if there is one.
std::optional<Frame> frame_at(std::string_view bytes) {
  constexpr uint64_t kMaxLogNumber = uint64_t{1} << 32;  // spares most checksums of what only looks like a header
  Reader r(bytes);
  const uint64_t number = r.fixed64(), length = r.fixed64(), checksum = r.fixed64();
  if (number == 0 || number > kMaxLogNumber || length == 0 || length > r.left() || checksum == 0) return std::nullopt;
  const std::string_view items = bytes.substr(kHeadBytes, length);
  return hash64(items, number) == checksum ? std::optional(Frame{number, items}) : std::nullopt;
}

}  // namespace

// ---- One file

tl::expected<LogFile, std::string> LogFile::open(const std::string& path, RuntimeHooks hooks) {
  LogFile log(Fd(::open(path.c_str(), O_RDWR | O_CREAT | O_CLOEXEC, 0644)), path);
  if (!log.fd_) return log.failure("open");
  const off_t size = lseek(log.fd_.get(), 0, SEEK_END);
  if (size < 0) return log.failure("measure");
  log.hooks_ = hooks;
  log.filled_ = static_cast<size_t>(size);
  return log;
}

tl::unexpected<std::string> LogFile::failure(const char* doing) const {
  return tl::unexpected(fmt::format("cannot {} {}: {}", doing, path_, strerror(errno)));
}

std::string LogFile::frame(const std::vector<Persist>& batch) const {
  std::string items;
  Writer body(items);
  for (const Persist& item : batch) encode(body, item);
  std::string frame;
  frame.reserve(kHeadBytes + items.size());
  Writer head(frame);
  head.fixed64(number_);
  head.fixed64(items.size());
  head.fixed64(hash64(items, number_));
  return frame += items;
}

tl::expected<void, std::string> LogFile::append(std::string_view frame) {
  // Extend the file with zeros in large steps. Most appends then overwrite existing blocks, so their syncs need not
  // write file metadata.
  if (const size_t end = end_ + frame.size(); end > filled_) {
    const std::string zeros(std::max(kStep, end - filled_), '\0');
    if (!transfer_all(pwrite, fd_.get(), zeros.data(), zeros.size(), filled_)) return failure("write");
    filled_ += zeros.size();
  }
  if (!transfer_all(pwrite, fd_.get(), frame.data(), frame.size(), end_) || !sync()) return failure("write");
  end_ += frame.size();
  return {};
}

// Reads the frames of the log. Stops at the first frame that has a wrong checksum (torn by a crash) or a different log
// number (left over from an older log). A frame is synced before the next is written, so a crash tears only the last.
tl::expected<LogFile::Content, std::string> LogFile::read() const {
  // Sync first: a killed process may have left writes that are only in the page cache.
  if (fdatasync(fd_.get()) != 0) return failure("sync");
  std::string bytes(filled_, '\0');
  if (!transfer_all(pread, fd_.get(), bytes.data(), bytes.size(), 0)) return failure("read");
  Content content;
  std::string_view rest = bytes;
  while (const std::optional<Frame> frame = frame_at(rest)) {
    if (content.number != 0 && frame->number != content.number) break;
    if (!decode_items(frame->items, content.items)) return tl::unexpected(path_ + " holds what is no item");
    content.number = frame->number;
    rest.remove_prefix(kHeadBytes + frame->items.size());
  }
  content.end = bytes.size() - rest.size();
  for (; rest.size() > kHeadBytes; rest.remove_prefix(1)) {
    if (const std::optional<Frame> frame = frame_at(rest)) {
      content.number_after_gap = frame->number;
      break;
    }
  }
  return content;
}

bool LogFile::sync() const {
  if (hooks_.skips_sync()) return true;
  return fdatasync(fd_.get()) == 0;
}

// ---- Two log files in front of a storage

tl::expected<std::unique_ptr<Storage>, std::string> WriteAheadLog::open(const std::string& directory,
                                                                        std::unique_ptr<Storage> beneath,
                                                                        RuntimeHooks hooks) {
  tl::expected<LogFile, std::string> first = LogFile::open(directory + "/log.0", hooks);
  if (!first) return tl::unexpected(first.error());
  tl::expected<LogFile, std::string> second = LogFile::open(directory + "/log.1", hooks);
  if (!second) return tl::unexpected(second.error());
  // A file just made survives power loss only once its directory is synced too.
  const Fd fd(::open(directory.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC));
  if (!fd || fsync(fd.get()) != 0) return tl::unexpected(fmt::format("cannot sync {}: {}", directory, strerror(errno)));
  std::array<LogFile, 2> logs = {std::move(*first), std::move(*second)};
  return std::unique_ptr<Storage>(new WriteAheadLog(std::move(logs), std::move(beneath)));
}

WriteAheadLog::~WriteAheadLog() {
  if (commit_.valid()) commit_.wait();
}

tl::expected<void, std::string> WriteAheadLog::read(const Take& take) {
  std::vector<StoredItem> state;  // the items of the state table; they are emitted only after the logs have been read
  tl::expected<Unkept, std::string> unkept;
  bool laying = false;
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
    if (newer->second) take({where.first, std::move(where.second), *newer->second});
    ++newer;
  };
  const auto begin_to_lay = [&] {
    laying = true;
    uint64_t kept = 0;
    std::erase_if(state, [&](const StoredItem& item) {
      if (item.key != kLogsKept) return false;
      kept = Reader(item.value).fixed64();
      return true;
    });
    unkept = gather_unkept(kept);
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
  if (!unkept) return tl::unexpected(unkept.error());
  up_to(nullptr);
  if (!items_.empty()) {
    commit_in_background(unkept->last);
    if (unkept->both) {  // If both files held uncommitted logs, neither can be reused until this commit ends.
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

tl::expected<WriteAheadLog::Unkept, std::string> WriteAheadLog::gather_unkept(uint64_t kept) {
  std::array<LogFile::Content, 2> contents;
  for (size_t i = 0; i < logs_.size(); ++i) {
    tl::expected<LogFile::Content, std::string> content = logs_[i].read();
    if (!content) return tl::unexpected(content.error());
    if (content->number_after_gap > kept && content->number_after_gap >= content->number) {
      return damaged_storage(logs_[i].path(), fmt::format("the writes at byte {} have a wrong checksum", content->end));
    }
    contents[i] = std::move(*content);
  }
  active_ = contents[1].number < contents[0].number ? 1 : 0;  // the file with the older log
  if (active_ == 1) std::swap(contents[0], contents[1]);
  for (LogFile::Content& content : contents) {
    if (content.number <= kept) continue;
    for (Persist& item : content.items) items_[{item.table, std::move(item.key)}] = std::move(item.value);
  }
  return Unkept{std::max(kept, contents[1].number), contents[0].number > kept};
}

tl::expected<void, std::string> WriteAheadLog::commit(const std::vector<Persist>& batch) {
  if (batch.empty()) return {};
  if (log().number() == 0) {  // read() has not run yet; run it now, so that existing logs are applied first
    if (Done done = read([](const StoredItem&) {}); !done) return done;
  }
  std::string frame = log().frame(batch);
  const bool odd =
      std::any_of(batch.begin(), batch.end(), [](const Persist& p) { return p.key.size() > kMaxKeyBytes; });
  // Write directly to the underlying storage if the batch is large, or if a key is too long. The underlying storage
  // reports the error for such a key.
  if (odd || frame.size() > LogFile::kBytes / 4) {
    if (Done done = await_commit(); !done) return done;
    if (Done done = commit_beneath(items_, batch, log().number()); !done) return done;
    items_.clear();
    log().begin(log().number() + 1);
    return {};
  }
  if (!log().fits(frame.size())) {
    if (Done done = change_logs(); !done) return done;
    frame = log().frame(batch);
  }
  // Throttle writes if the active log is more than half full while the other log is still being committed. Otherwise
  // the active log could fill up first, and all writes would stall until clients time out. The delay is at most one
  // microsecond per byte of the batch.
  if (commit_.valid() && !log().fits(LogFile::kBytes / 2)) commit_.wait_for(std::chrono::microseconds(frame.size()));
  if (Done done = log().append(frame); !done) return done;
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
  std::string mark;
  Writer(mark).fixed64(through);
  all.push_back({0, Table::kState, kLogsKept, std::move(mark)});
  return beneath_->commit(all);
}

}  // namespace node

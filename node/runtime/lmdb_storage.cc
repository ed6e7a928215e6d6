#include "node/runtime/lmdb_storage.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <lmdb.h>
#include <sys/file.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <filesystem>
#include <optional>
#include <system_error>
#include <utility>
#include <vector>

#include "node/base/bytes.h"
#include "node/base/hash.h"
#include "node/runtime/crash_guard.h"
#include "node/runtime/fd.h"
#include "node/runtime/old_logs.h"
#include "node/runtime/write_ahead_log.h"

namespace node {

namespace {

constexpr std::array<const char*, kTables.size()> kTableNames = {"records", "hints", "state"};
constexpr size_t kSmallestMapBytes = size_t{64} << 20;
constexpr const char* kFile = "data.mdb";
// These two items lie in LMDB's main database, beside the tables. The version applies to the write-ahead logs too.
constexpr std::string_view kVersionName = "version", kSumName = "sum";
constexpr int kExitAtStart = 255, kExitLater = 75;

struct CloseEnvironment {
  void operator()(MDB_env* env) const { mdb_env_close(env); }
};
using Environment = std::unique_ptr<MDB_env, CloseEnvironment>;

struct AbortTransaction {
  void operator()(MDB_txn* txn) const { mdb_txn_abort(txn); }
};
using Transaction = std::unique_ptr<MDB_txn, AbortTransaction>;

struct CloseCursor {
  void operator()(MDB_cursor* cursor) const { mdb_cursor_close(cursor); }
};
using Cursor = std::unique_ptr<MDB_cursor, CloseCursor>;

MDB_val view(std::string_view bytes) { return {bytes.size(), const_cast<char*>(bytes.data())}; }
std::string_view bytes_in(const MDB_val& value) { return {static_cast<const char*>(value.mv_data), value.mv_size}; }

// What a value adds to the sum. Only its checksum counts, the last eight bytes: a record with other damage is discarded
// and repaired, and need not keep the node from starting.
uint64_t summand_of(std::string_view value) { return hash64(value.substr(std::max<size_t>(value.size(), 8) - 8)); }

CrashGuard guard_against_damage(const std::string& directory, int exit_code) {
  return {damaged_storage(directory, "LMDB cannot follow the pages of data.mdb").error(), exit_code};
}

// Returns the message for an LMDB error code. LMDB reports a full disk as an I/O error, so this function checks the
// free space to tell the two apart.
std::string reason(const std::string& directory, int rc) {
  constexpr uintmax_t kFull = 1u << 20;
  std::error_code ignored;
  const bool full = rc == EIO && std::filesystem::space(directory, ignored).available < kFull;
  return mdb_strerror(full ? ENOSPC : rc);
}

std::unexpected<std::string> trouble(const std::string& what, const std::string& why) {
  return std::unexpected(fmt::format("data directory {}: {}", what, why));
}

// Syncs a directory. A file that was just created survives a power loss only once its directory is synced too.
std::expected<void, std::string> sync_directory(const std::string& directory) {
  const Fd fd(open(directory.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC));
  if (!fd || fsync(fd.get()) != 0) return trouble(directory, fmt::format("cannot be synced: {}", strerror(errno)));
  return {};
}

// Whether the items of a database lie within their pages, and apart from each other. LMDB reads a page on which they do
// not, but overruns its buffer when it writes to it.
bool has_sound_layout(MDB_txn* txn, MDB_dbi database) {
  MDB_stat stat{};
  MDB_cursor* raw = nullptr;
  if (mdb_stat(txn, database, &stat) != 0 || mdb_cursor_open(txn, database, &raw) != 0) return false;
  const Cursor cursor(raw);
  const bool pages_are_aligned = getpagesize() % stat.ms_psize == 0;  // unless the file is from another kind of machine
  std::vector<std::pair<uintptr_t, uintptr_t>> spans;
  for (MDB_val key{}, value{}; mdb_cursor_get(raw, &key, &value, MDB_NEXT) == 0;) {
    const auto begin = reinterpret_cast<uintptr_t>(key.mv_data);
    const bool is_inline = reinterpret_cast<uintptr_t>(value.mv_data) == begin + key.mv_size;
    const size_t bytes = key.mv_size + (is_inline ? value.mv_size : 0);
    if (key.mv_size == 0 || (pages_are_aligned && begin % stat.ms_psize + bytes > stat.ms_psize)) return false;
    spans.emplace_back(begin, begin + bytes);
  }
  std::ranges::sort(spans);
  return std::ranges::adjacent_find(spans, [](auto& one, auto& next) { return one.second > next.first; }) ==
         spans.end();
}

class LmdbStorage : public Storage {
 public:
  LmdbStorage(std::string directory, size_t map_bytes, Fd lock, Environment env)
      : directory_(std::move(directory)), map_bytes_(map_bytes), lock_(std::move(lock)), env_(std::move(env)) {}

  // If LMDB has overrun a buffer on a damaged page, that may show only when the buffer is freed.
  ~LmdbStorage() override {
    const CrashGuard guard = guard_against_damage(directory_, kExitLater);
    env_.reset();
  }

  // Opens the tables. Brings a new directory, or one of an earlier version, into the current format.
  std::expected<void, std::string> open() {
    if (auto sound = check_own_databases(); !sound) return sound;
    MDB_txn* raw = nullptr;
    if (const int rc = mdb_txn_begin(env_.get(), nullptr, 0, &raw)) return failure("begin a transaction", rc);
    Transaction txn(raw);
    if (auto known = read_format(raw); !known) return known;
    for (size_t at = 0; at < tables_.size(); ++at) {
      unsigned flags = 0;
      int rc = mdb_dbi_open(raw, kTableNames[at], is_current_ ? 0 : MDB_CREATE, &tables_[at]);
      if (rc == 0) rc = mdb_dbi_flags(raw, tables_[at], &flags);
      if (rc != 0 && !is_current_) return failure("open a table", rc);
      if (rc != 0 || flags != 0) return damage(fmt::format("has no intact table \"{}\"", kTableNames[at]));
    }
    if (const int rc = mdb_txn_commit(txn.release())) return failure("commit", rc);
    // A killed process may have left writes that are only in the page cache.
    if (const int rc = mdb_env_sync(env_.get(), 1)) return failure("sync", rc);
    return is_current_ ? std::expected<void, std::string>() : upgrade();
  }

  std::expected<void, std::string> read(const Take& take) override {
    const CrashGuard guard = guard_against_damage(directory_, kExitAtStart);
    MDB_txn* raw = nullptr;
    if (const int rc = mdb_txn_begin(env_.get(), nullptr, MDB_RDONLY, &raw)) return failure("begin reading", rc);
    const Transaction txn(raw);
    uint64_t sum = 0;
    for (const Table table : kReadingOrder) {
      if (auto done = read_table(raw, table, take, sum); !done) return done;
    }
    if (is_current_ && sum != sum_) return damage("holds other items than were written: their sum is wrong");
    sum_ = sum;
    return {};
  }

  std::expected<void, std::string> commit(const std::vector<Persist>& batch) override {
    const CrashGuard guard = guard_against_damage(directory_, kExitLater);
    MDB_txn* raw = nullptr;
    if (const int rc = mdb_txn_begin(env_.get(), nullptr, 0, &raw)) return failure("begin a transaction", rc);
    Transaction txn(raw);
    uint64_t sum = sum_;
    for (const Persist& persist : batch) {
      if (const int rc = write(raw, persist, sum)) return failure("write", rc);
    }
    if (const int rc = is_current_ ? write_format(raw, sum) : 0) return failure("write", rc);
    if (const int rc = mdb_txn_commit(txn.release())) return failure("commit", rc);
    sum_ = sum;
    return {};
  }

  std::string describe() const override {
    return fmt::format("lmdb in {}, {} MiB at most", directory_, map_bytes_ >> 20);
  }

 private:
  MDB_dbi handle(Table table) const { return tables_[static_cast<size_t>(table)]; }

  // The sum does not cover the two databases in which LMDB lists its free pages and its tables.
  std::expected<void, std::string> check_own_databases() const {
    constexpr MDB_dbi kFreePages = 0, kMain = 1;
    MDB_txn* raw = nullptr;
    if (const int rc = mdb_txn_begin(env_.get(), nullptr, MDB_RDONLY, &raw)) return failure("begin reading", rc);
    const Transaction txn(raw);
    if (!has_sound_layout(raw, kFreePages)) return damage("has no intact list of free pages");
    if (!has_sound_layout(raw, kMain)) return damage("has no intact list of tables");
    return {};
  }

  // The sum marks the current format. The version alone could not: one flipped bit would make the logs look old.
  std::expected<void, std::string> read_format(MDB_txn* txn) {
    MDB_val version_name = view(kVersionName), version = view("1"), sum_name = view(kSumName), sum{};
    int rc = mdb_dbi_open(txn, nullptr, 0, &main_);
    if (rc == 0) rc = mdb_get(txn, main_, &version_name, &version);
    if (rc != 0 && rc != MDB_NOTFOUND) return failure("read", rc);
    const auto known = check_storage_version(bytes_in(version), kDirectoryVersion);
    if (!known) return trouble(directory_, known.error());
    is_current_ = mdb_get(txn, main_, &sum_name, &sum) == 0;
    if (is_current_) {
      sum_ = Reader(bytes_in(sum)).fixed64();
    } else if (bytes_in(version) == std::to_string(kDirectoryVersion) ||
               std::ranges::any_of(WriteAheadLog::paths_in(directory_), LogFile::holds_log)) {
      return damage("has lost the sum of its items");
    }
    return {};
  }

  int write_format(MDB_txn* txn, uint64_t sum) const {
    const auto put = [&](std::string_view name, std::string_view bytes) {
      MDB_val key = view(name), value = view(bytes);
      return mdb_put(txn, main_, &key, &value, 0);
    };
    std::string encoded;
    Writer(encoded).fixed64(sum);
    const int rc = put(kVersionName, std::to_string(kDirectoryVersion));
    return rc != 0 ? rc : put(kSumName, encoded);
  }

  // Moves the contents of any old logs into LMDB, replaces their files, and only then stores the new version. Each step
  // may be repeated after a crash.
  std::expected<void, std::string> upgrade() {
    uint64_t kept = 0;
    auto done = read([&](const StoredItem& item) {
      if (item.table == Table::kState && item.key == WriteAheadLog::kMarkKey) kept = Reader(item.value).fixed64();
    });
    if (!done) return done;
    const std::array<std::string, 2> paths = WriteAheadLog::paths_in(directory_);
    std::expected<LogFile::Content, std::string> old = read_old_logs(paths, kept);
    if (!old) return std::unexpected(old.error());
    const Persist mark = WriteAheadLog::mark(old->number);
    old->items.push_back(mark);
    if (old->number > kept) done = commit(old->items);
    for (const std::string& path : paths) {
      if (done) done = LogFile::create(path);
    }
    if (done) done = sync_directory(directory_);
    if (!done) return done;
    is_current_ = true;
    return commit({mark});
  }

  std::expected<void, std::string> read_table(MDB_txn* txn, Table table, const Take& take, uint64_t& sum) const {
    MDB_cursor* raw = nullptr;
    if (const int rc = mdb_cursor_open(txn, handle(table), &raw)) return failure("open a cursor", rc);
    const Cursor cursor(raw);
    std::error_code ignored;
    const uintmax_t file_bytes = std::filesystem::file_size(directory_ + "/" + kFile, ignored);
    MDB_val key{}, value{};
    size_t in_order = 0;
    int rc = mdb_cursor_get(raw, &key, &value, MDB_FIRST);
    for (std::string_view before; rc == 0; rc = mdb_cursor_get(raw, &key, &value, MDB_NEXT)) {
      if (value.mv_size > file_bytes) return damage("has an item that is larger than the file");
      if (bytes_in(key) <= before) return damage(fmt::format("has only {} items in order in a table", in_order));
      ++in_order;
      before = bytes_in(key);
      sum += summand_of(bytes_in(value));
      take({table, std::string(before), std::string(bytes_in(value))});
    }
    if (rc != MDB_NOTFOUND) return failure("read", rc);
    if (MDB_stat stat{}; mdb_stat(txn, handle(table), &stat) != 0 || stat.ms_entries != in_order) {
      return damage(fmt::format("has {} items in a table, and should have {}", in_order, stat.ms_entries));
    }
    return {};
  }

  // Writes or erases one item, and updates `sum`. Returns LMDB's error code.
  int write(MDB_txn* txn, const Persist& item, uint64_t& sum) const {
    MDB_val key = view(item.key), value{};
    const int rc = mdb_get(txn, handle(item.table), &key, &value);
    if (rc != 0 && rc != MDB_NOTFOUND) return rc;
    if (rc == 0) sum -= summand_of(bytes_in(value));
    if (!item.value) return rc == 0 ? mdb_del(txn, handle(item.table), &key, nullptr) : 0;
    sum += summand_of(*item.value);
    value = view(*item.value);
    return mdb_put(txn, handle(item.table), &key, &value, 0);
  }

  std::unexpected<std::string> damage(const std::string& what) const {
    return damaged_storage(directory_, fmt::format("{} {}", kFile, what));
  }

  std::unexpected<std::string> failure(const char* doing, int rc) const {
    if (rc == MDB_CORRUPTED || rc == MDB_PAGE_NOTFOUND) return damage(fmt::format("is refused: {}", mdb_strerror(rc)));
    std::string text = fmt::format("lmdb in {}: cannot {}: {}", directory_, doing, reason(directory_, rc));
    if (rc == MDB_MAP_FULL) text += fmt::format(" ({} MiB)", map_bytes_ >> 20);
    return std::unexpected(std::move(text));
  }

  std::string directory_;
  size_t map_bytes_;
  Fd lock_;  // the lock on the directory; released after the LMDB environment is closed
  Environment env_;
  MDB_dbi main_ = 0;
  std::array<MDB_dbi, kTables.size()> tables_{};
  bool is_current_ = false;  // false until upgrade() has ended
  uint64_t sum_ = 0;
};

// Creates the directory and any missing parents, and syncs them.
std::expected<void, std::string> make_directory(const std::filesystem::path& directory) {
  std::error_code code;
  if (directory.empty() || std::filesystem::is_directory(directory, code)) return {};
  const std::filesystem::path parent = directory.parent_path();
  if (auto made = make_directory(parent); !made) return made;
  std::filesystem::create_directory(directory, code);
  if (code) return trouble(directory, "cannot be made: " + code.message());
  return sync_directory(parent.empty() ? "." : parent.string());
}

std::expected<Fd, std::string> lock_directory(const std::string& directory) {
  if (auto made = make_directory(directory); !made) return std::unexpected(made.error());
  Fd lock(open((directory + "/lock").c_str(), O_RDWR | O_CREAT | O_CLOEXEC, 0644));
  if (!lock) return trouble(directory, fmt::format("cannot open its file lock: {}", strerror(errno)));
  if (flock(lock.get(), LOCK_EX | LOCK_NB) != 0) {
    if (errno != EWOULDBLOCK) return trouble(directory, fmt::format("cannot be locked: {}", strerror(errno)));
    return trouble(directory, "in use by another node; every node needs a directory of its own");
  }
  return lock;
}

struct Opened {
  Environment env;
  size_t map_bytes;
};

std::expected<Opened, std::string> open_environment(const std::string& directory, const std::string& name,
                                                    size_t map_bytes) {
  const std::string file = directory + "/" + name;
  while (true) {
    MDB_env* raw = nullptr;
    if (const int rc = mdb_env_create(&raw)) return trouble(directory, reason(directory, rc));
    Environment env(raw);
    mdb_env_set_maxdbs(raw, kTables.size());
    mdb_env_set_mapsize(raw, map_bytes);
    // MDB_NOLOCK is safe, because our own lock keeps other processes out, and only one thread at a time calls LMDB.
    // LMDB's own locking is unsuitable: it identifies processes by pid, and nodes in separate pid namespaces can have
    // the same pid.
    const int rc = mdb_env_open(raw, file.c_str(), MDB_NOSUBDIR | MDB_NOTLS | MDB_NOLOCK, 0644);
    if (rc == 0) return Opened{std::move(env), map_bytes};
    if (rc != ENOMEM) return trouble(directory, fmt::format("cannot open data.mdb: {}", reason(directory, rc)));
    if (map_bytes / 2 < kSmallestMapBytes) {
      return trouble(directory, fmt::format("cannot reserve {} MiB of address space for data.mdb: {} (see ulimit -v)",
                                            map_bytes >> 20, mdb_strerror(rc)));
    }
    map_bytes /= 2;
  }
}

// Creates the LMDB file under a temporary name, and renames the file when it is complete. Otherwise a power cut could
// leave a file whose first pages are half written, which LMDB could never open.
std::expected<void, std::string> make_file(const std::string& directory, size_t map_bytes) {
  const std::string unfinished = std::string(kFile) + ".new";
  const std::filesystem::path folder(directory);
  std::error_code code;
  if (std::filesystem::exists(folder / kFile, code)) return {};
  std::filesystem::remove(folder / unfinished, code);
  {
    const std::expected<Opened, std::string> opened = open_environment(directory, unfinished, map_bytes);
    if (!opened) return std::unexpected(opened.error());
    if (const int rc = mdb_env_sync(opened->env.get(), 1)) return trouble(directory, reason(directory, rc));
  }
  std::filesystem::rename(folder / unfinished, folder / kFile, code);
  if (code) return trouble(directory, fmt::format("cannot make {}: {}", kFile, code.message()));
  return sync_directory(directory);
}

}  // namespace

std::expected<std::unique_ptr<Storage>, std::string> open_lmdb_storage(const LmdbOptions& options) {
  const std::string& directory = options.directory;
  std::expected<Fd, std::string> lock = lock_directory(directory);
  if (!lock) return std::unexpected(lock.error());
  if (const auto made = make_file(directory, options.map_bytes); !made) return std::unexpected(made.error());
  const CrashGuard guard = guard_against_damage(directory, kExitAtStart);
  std::expected<Opened, std::string> opened = open_environment(directory, kFile, options.map_bytes);
  if (!opened) return std::unexpected(opened.error());
  auto lmdb = std::make_unique<LmdbStorage>(directory, opened->map_bytes, std::move(*lock), std::move(opened->env));
  if (const auto ready = lmdb->open(); !ready) return std::unexpected(ready.error());
  return WriteAheadLog::open(directory, std::move(lmdb), RuntimeHooks(options.bug));
}

}  // namespace node

#include "node/runtime/lmdb_storage.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <lmdb.h>
#include <sys/file.h>

#include <cerrno>
#include <cstring>
#include <filesystem>
#include <system_error>
#include <utility>

#include "node/runtime/fd.h"
#include "node/runtime/write_ahead_log.h"

namespace node {

namespace {

constexpr std::array<const char*, kTables.size()> kTableNames = {"records", "hints", "state"};
constexpr size_t kSmallestMapBytes = size_t{64} << 20;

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

MDB_val view(const std::string& bytes) { return {bytes.size(), const_cast<char*>(bytes.data())}; }
std::string copy(const MDB_val& value) { return {static_cast<const char*>(value.mv_data), value.mv_size}; }

// Returns the message for an LMDB error code. LMDB reports a full disk as an I/O error, so this function checks the
// free space to tell the two apart.
std::string reason(const std::string& directory, int rc) {
  constexpr uintmax_t kFull = 1u << 20;
  std::error_code ignored;
  const bool full = rc == EIO && std::filesystem::space(directory, ignored).available < kFull;
  return mdb_strerror(full ? ENOSPC : rc);
}

class LmdbStorage : public Storage {
 public:
  using Tables = std::array<MDB_dbi, kTables.size()>;

  LmdbStorage(std::string directory, size_t map_bytes, Fd lock, Environment env, Tables tables)
      : directory_(std::move(directory)),
        map_bytes_(map_bytes),
        lock_(std::move(lock)),
        env_(std::move(env)),
        tables_(tables) {}

  tl::expected<void, std::string> read(const Take& take) override {
    MDB_txn* raw = nullptr;
    if (const int rc = mdb_txn_begin(env_.get(), nullptr, MDB_RDONLY, &raw)) return failure("begin reading", rc);
    const Transaction txn(raw);
    for (const Table table : kReadingOrder) {
      MDB_cursor* raw_cursor = nullptr;
      if (const int rc = mdb_cursor_open(raw, handle(table), &raw_cursor)) return failure("open a cursor", rc);
      const Cursor cursor(raw_cursor);
      MDB_val key{}, value{};
      int rc = mdb_cursor_get(raw_cursor, &key, &value, MDB_FIRST);
      // Damage to LMDB's own pages can hide items, or misplace later writes. No checksum of an item shows that.
      size_t in_order = 0;
      for (MDB_val before{}; rc == 0; rc = mdb_cursor_get(raw_cursor, &key, &value, MDB_NEXT)) {
        in_order += in_order == 0 || mdb_cmp(raw, handle(table), &before, &key) < 0;
        before = key;
        take({table, copy(key), copy(value)});
      }
      if (rc != MDB_NOTFOUND) return failure("read", rc);
      if (MDB_stat stat{}; mdb_stat(raw, handle(table), &stat) != 0 || stat.ms_entries != in_order) {
        return damaged_storage(directory_, fmt::format("a table of data.mdb has {} items in order, and should have {}",
                                                       in_order, stat.ms_entries));
      }
    }
    return {};
  }

  tl::expected<void, std::string> commit(const std::vector<Persist>& batch) override {
    MDB_txn* raw = nullptr;
    if (const int rc = mdb_txn_begin(env_.get(), nullptr, 0, &raw)) return failure("begin a transaction", rc);
    Transaction txn(raw);
    for (const Persist& persist : batch) {
      MDB_val key = view(persist.key);
      int rc = 0;
      if (persist.value) {
        MDB_val value = view(*persist.value);
        rc = mdb_put(raw, handle(persist.table), &key, &value, 0);
      } else {
        rc = mdb_del(raw, handle(persist.table), &key, nullptr);
        if (rc == MDB_NOTFOUND) rc = 0;
      }
      if (rc != 0) return failure("write", rc);
    }
    if (const int rc = mdb_txn_commit(txn.release())) return failure("commit", rc);
    return {};
  }

  std::string describe() const override {
    return fmt::format("lmdb in {}, {} MiB at most", directory_, map_bytes_ >> 20);
  }

 private:
  MDB_dbi handle(Table table) const { return tables_[static_cast<size_t>(table)]; }

  tl::unexpected<std::string> failure(const char* doing, int rc) const {
    std::string text = fmt::format("lmdb in {}: cannot {}: {}", directory_, doing, reason(directory_, rc));
    if (rc == MDB_MAP_FULL) text += fmt::format(" ({} MiB)", map_bytes_ >> 20);
    return tl::unexpected(std::move(text));
  }

  std::string directory_;
  size_t map_bytes_;
  Fd lock_;  // the lock on the directory; released after the LMDB environment is closed
  Environment env_;
  Tables tables_;
};

tl::unexpected<std::string> trouble(const std::string& what, const std::string& why) {
  return tl::unexpected(fmt::format("data directory {}: {}", what, why));
}

// Syncs a directory. A file that was just created survives a power loss only once its directory is synced too.
tl::expected<void, std::string> sync_directory(const std::string& directory) {
  const Fd fd(open(directory.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC));
  if (!fd || fsync(fd.get()) != 0) return trouble(directory, fmt::format("cannot be synced: {}", strerror(errno)));
  return {};
}

// Creates the directory and any missing parents, and syncs them.
tl::expected<void, std::string> make_directory(const std::filesystem::path& directory) {
  std::error_code code;
  if (directory.empty() || std::filesystem::is_directory(directory, code)) return {};
  const std::filesystem::path parent = directory.parent_path();
  if (auto made = make_directory(parent); !made) return made;
  std::filesystem::create_directory(directory, code);
  if (code) return trouble(directory, "cannot be made: " + code.message());
  return sync_directory(parent.empty() ? "." : parent.string());
}

tl::expected<Fd, std::string> lock_directory(const std::string& directory) {
  if (auto made = make_directory(directory); !made) return tl::unexpected(made.error());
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

constexpr const char* kFile = "data.mdb";

tl::expected<Opened, std::string> open_environment(const std::string& directory, const std::string& name,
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

// Checks the data directory's format version, and raises it to the current one. The version applies to the write-ahead
// logs too. It is stored in LMDB's main database next to the table names.
tl::expected<void, std::string> note_version(const std::string& directory, MDB_txn* txn) {
  static const std::string kName = "version", kCurrent = std::to_string(kStorageVersion);
  MDB_dbi names = 0;
  MDB_val key = view(kName), version{};
  int rc = mdb_dbi_open(txn, nullptr, 0, &names);
  if (rc == 0) rc = mdb_get(txn, names, &key, &version);
  if (rc == 0) {
    if (const auto known = check_storage_version(copy(version)); !known) return trouble(directory, known.error());
    if (copy(version) == kCurrent) return {};
  }
  version = view(kCurrent);
  if (rc == 0 || rc == MDB_NOTFOUND) rc = mdb_put(txn, names, &key, &version, 0);
  if (rc != 0) return trouble(directory, fmt::format("cannot note the version of its format: {}", mdb_strerror(rc)));
  return {};
}

// Opens the tables, creating and committing any that are missing.
tl::expected<LmdbStorage::Tables, std::string> open_tables(const std::string& directory, MDB_env* env) {
  MDB_txn* raw = nullptr;
  if (const int rc = mdb_txn_begin(env, nullptr, 0, &raw)) return trouble(directory, reason(directory, rc));
  Transaction txn(raw);
  if (const auto noted = note_version(directory, raw); !noted) return tl::unexpected(noted.error());
  LmdbStorage::Tables tables{};
  for (const Table table : kTables) {
    const auto at = static_cast<size_t>(table);
    if (const int rc = mdb_dbi_open(raw, kTableNames[at], MDB_CREATE, &tables[at])) {
      return trouble(directory, fmt::format("cannot open table {}: {}", kTableNames[at], mdb_strerror(rc)));
    }
  }
  if (const int rc = mdb_txn_commit(txn.release())) return trouble(directory, reason(directory, rc));
  return tables;
}

// Creates the LMDB file under a temporary name, and renames the file when it is complete. Otherwise a power cut could
// leave a file whose first pages are half written, which LMDB could never open.
tl::expected<void, std::string> make_file(const std::string& directory, size_t map_bytes) {
  const std::string unfinished = std::string(kFile) + ".new";
  const std::filesystem::path folder(directory);
  std::error_code code;
  if (std::filesystem::exists(folder / kFile, code)) return {};
  std::filesystem::remove(folder / unfinished, code);
  {
    const tl::expected<Opened, std::string> opened = open_environment(directory, unfinished, map_bytes);
    if (!opened) return tl::unexpected(opened.error());
    if (const auto tables = open_tables(directory, opened->env.get()); !tables) return tl::unexpected(tables.error());
  }
  std::filesystem::rename(folder / unfinished, folder / kFile, code);
  if (code) return trouble(directory, fmt::format("cannot make {}: {}", kFile, code.message()));
  return sync_directory(directory);
}

}  // namespace

tl::expected<std::unique_ptr<Storage>, std::string> open_lmdb_storage(const LmdbOptions& options) {
  const std::string& directory = options.directory;
  tl::expected<Fd, std::string> lock = lock_directory(directory);
  if (!lock) return tl::unexpected(lock.error());
  if (const auto made = make_file(directory, options.map_bytes); !made) return tl::unexpected(made.error());
  tl::expected<Opened, std::string> opened = open_environment(directory, kFile, options.map_bytes);
  if (!opened) return tl::unexpected(opened.error());
  const auto tables = open_tables(directory, opened->env.get());
  if (!tables) return tl::unexpected(tables.error());
  // Sync first: a killed process may have left writes that are only in the page cache.
  if (const int rc = mdb_env_sync(opened->env.get(), 1)) {
    return trouble(directory, fmt::format("cannot be synced: {}", mdb_strerror(rc)));
  }

  return WriteAheadLog::open(
      directory,
      std::make_unique<LmdbStorage>(directory, opened->map_bytes, std::move(*lock), std::move(opened->env), *tables),
      RuntimeHooks(options.bug));
}

}  // namespace node

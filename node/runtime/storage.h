// The interface of persistent storage. The core holds all data in memory, so storage is read only once, at start-up,
// and afterwards only receives batches of writes.
//
// Calls come one at a time, from any thread: first read(), then commit(). Implementations may block.
#pragma once

#include <array>
#include <chrono>
#include <expected>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "node/node.h"

namespace node {

class Storage {
 public:
  virtual ~Storage() = default;

  // read() calls `take` once for each stored item. If read() fails, `take` may have received only some of the items.
  using Take = std::function<void(StoredItem)>;
  virtual std::expected<void, std::string> read(const Take& take) = 0;

  // Called for each item of read() that has a wrong checksum (checksums.h).
  virtual void note_damaged(Table /*table*/, const std::string& /*key*/) {}

  // Applies the whole batch in order, or fails and applies none of it. A committed batch survives kill -9. It survives
  // power loss only if the disk and the implementation guarantee that. After an error, commit() is not called again.
  virtual std::expected<void, std::string> commit(const std::vector<Persist>& batch) = 0;

  // If this returns a duration, commit() is called with an empty batch after that much idle time, so that the storage
  // can check its connection.
  virtual std::optional<std::chrono::milliseconds> longest_silence() const { return std::nullopt; }
  // Called from any thread when the node shuts down. commit() should then give up waiting as early as it can.
  virtual void hurry() {}
  // False for a storage that keeps nothing. It then gets no batches, and every write counts as persisted at once.
  virtual bool remembers() const { return true; }
  // Describes the storage for the log, for example "lmdb in /var/lib/n1, 65536 MiB at most".
  virtual std::string describe() const = 0;
};

// The versions of the storage formats (docs/reference/files.md). The version is stored beside the items. Data without a
// stored version counts as version 1.
inline constexpr int kDirectoryVersion = 3, kRedisVersion = 2;
// Fails if `found` is not a version number, or is newer than `known`.
std::expected<void, std::string> check_storage_version(std::string_view found, int known);

// The order in which read() returns the tables. The state comes first, because it says how to read the others.
inline constexpr std::array kReadingOrder = {Table::kState, Table::kRecords, Table::kHints};
// The error for damage that the node cannot repair by itself, with the remedy.
std::unexpected<std::string> damaged_storage(std::string_view where, std::string_view what);

// Returns a storage that keeps nothing, so a restarted node has lost all its data.
std::unique_ptr<Storage> make_memory_storage();

}  // namespace node

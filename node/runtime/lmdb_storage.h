// Storage in a directory: LMDB with one named database per table, behind a write-ahead log (write_ahead_log.h). LMDB's
// map only reserves address space; the file grows as it fills.
//
// LMDB's pages have no checksums. Damage to them can hide items, or bring back their older copies, which the checksum
// of an item (checksums.h) does not show. So each commit also stores a sum over the checksums of all items, and read()
// verifies that sum, the number of items and their order.
#pragma once

#include <cstddef>
#include <expected>
#include <memory>
#include <string>

#include "node/runtime/storage.h"
#include "node/testing/bugs.h"

namespace node {

struct LmdbOptions {
  std::string directory;  // made if missing
  // The size limit of the database. If the process may not reserve that much address space (ulimit -v), the size is
  // halved repeatedly, down to 64 MiB.
  size_t map_bytes = size_t{64} << 30;
  Bug bug = Bug::kNone;
};

// Opens and locks the directory. The lock lasts until the storage is destroyed or the process dies. The error names the
// directory and the problem, for example that another node uses it.
std::expected<std::unique_ptr<Storage>, std::string> open_lmdb_storage(const LmdbOptions& options);

}  // namespace node

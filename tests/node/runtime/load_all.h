// Loads, in one call, everything that a storage holds.
#pragma once

#include <expected>
#include <string>
#include <utility>
#include <vector>

#include "node/runtime/storage.h"

namespace node {

inline std::expected<std::vector<StoredItem>, std::string> load_all(Storage& storage) {
  std::vector<StoredItem> items;
  auto done = storage.read([&](StoredItem item) { items.push_back(std::move(item)); });
  if (!done) return std::unexpected(done.error());
  return items;
}

}  // namespace node

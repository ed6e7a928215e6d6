// A storage key is a key prefixed with its slot ("\x2a\x01cart:17"), so that the keys of a slot are adjacent. StoredKey
// pairs a storage key with its hash, so that a request computes the hash only once.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "node/ring/ring.h"

namespace node {

std::string storage_key(Slot slot, const std::string& key);
Slot slot_of_storage_key(std::string_view storage_key);
std::string key_of_storage_key(std::string_view storage_key);

struct StoredKey {
  StoredKey() = default;
  StoredKey(std::string storage_key);  // implicit on purpose: the string and the StoredKey denote the same key
  static StoredKey of(const std::string& key) { return StoredKey(storage_key(slot_of(key), key)); }
  void assign(std::string_view key);  // becomes the storage key of `key`, reusing this object's buffer

  // The slot in the key's first two bytes. The value is masked to the range of slots, because in a hint's key those two
  // bytes hold a hash.
  Slot slot() const { return slot_of_storage_key(bytes) & (kSlots - 1); }

  std::string bytes;
  uint64_t hash = 0;
};

}  // namespace node

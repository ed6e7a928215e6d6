#include "node/replica/stored_key.h"

#include <utility>

#include "node/base/hash.h"

namespace node {

std::string storage_key(Slot slot, const std::string& key) {
  return std::string{static_cast<char>(slot >> 8), static_cast<char>(slot & 0xff)} + key;
}

std::string key_of_storage_key(std::string_view storage_key) { return std::string(storage_key.substr(2)); }

StoredKey::StoredKey(std::string storage_key) : bytes(std::move(storage_key)), hash(hash64(bytes)) {}

void StoredKey::assign(std::string_view key) {
  const Slot slot = slot_of(key);
  if (bytes.size() != key.size() + 2) bytes.resize(key.size() + 2);
  bytes[0] = static_cast<char>(slot >> 8);
  bytes[1] = static_cast<char>(slot & 0xff);
  key.copy(bytes.data() + 2, key.size());
  hash = hash64(bytes);
}

}  // namespace node

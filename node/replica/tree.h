// A map from keys to items, stored in the leaves of one Merkle tree per slot (Dynamo §4.7). Two nodes find their
// differences by comparing digests from the root of each slot downwards.
//
// A leaf with too many items splits into sixteen, by the next four bits of the key's hash. A branch's digest is the XOR
// of the digests below it. So a write updates one number per level, and nothing is ever rebuilt. A digest also depends
// only on the set of items, so trees of different shapes can be compared.
#pragma once

#include <array>
#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <tuple>
#include <vector>

#include "node/base/time.h"
#include "node/options.h"
#include "node/replica/stored_key.h"
#include "node/ring/region.h"

namespace node {

class Tree {
 public:
  struct Item {            // an Item is valid until the tree next changes
    uint64_t hash = 0;     // hash of the key
    uint64_t digest = 0;   // hash of key and bytes
    std::string_view key;  // a storage key
    std::string_view bytes;
  };

  // An item that owns its memory. The struct is small, and the key and value share one allocation, to reduce cache
  // misses in lookups.
  struct Kept {
    Kept(const StoredKey& key, std::string_view bytes);
    std::string_view key() const { return {text.get(), key_size}; }
    std::string_view bytes() const { return {text.get() + key_size, bytes_size}; }
    Item item() const { return {hash, digest, key(), bytes()}; }
    bool is(const StoredKey& other) const { return hash == other.hash && key() == other.bytes; }

    uint64_t hash = 0;
    uint64_t digest = 0;
    std::unique_ptr<char[]> text;  // the key, followed by the bytes
    uint32_t key_size = 0;
    uint32_t bytes_size = 0;
  };

  explicit Tree(size_t leaf_items = Limits{}.leaf_items);
  ~Tree();

  std::optional<Item> find(const StoredKey& key) const;
  // Prefetches the memory that find() will need for these keys. One lookup has three cache misses in a row; prefetching
  // lets the misses of all the keys overlap.
  void prefetch(std::span<const StoredKey> keys) const;
  void put(Kept item, uint64_t digest, Instant now);
  void erase(const StoredKey& key, Instant now);

  size_t size() const { return size_; }
  size_t bytes() const { return bytes_; }  // total size of keys and values
  uint64_t digest(Slot slot) const { return digests_[slots_[slot]]; }
  bool empty(Slot slot) const { return root_of(slot).count == 0; }
  // The first non-empty slot at or after `slot`, or kSlots if there is none.
  unsigned next_filled(unsigned slot) const;
  uint64_t digest(const Region& region) const;
  Instant changed(Slot slot) const { return changed_[slots_[slot]]; }  // the time of the slot's last change
  // The slots that were changed since the last call, in ascending order.
  std::vector<Slot> take_changed();
  size_t count(const Region& region) const;
  // The hash and the digest of each item of the region, sorted.
  std::vector<std::pair<uint64_t, uint64_t>> digests_of_keys(const Region& region) const;

  // Calls visit(item) for each item of the region in the order of hash and key, until `visit` returns false.
  template <typename Visit>
  bool each(const Region& region, Visit visit) const {
    const Branch& branch = closest(region);
    return each_below(branch, region, visit);
  }
  // Calls visit(item) for the items in the slot of `key`, until `visit` returns false. Starts at the position of `key`,
  // which need not exist. A key that consists of the slot number alone starts at the slot's first item.
  template <typename Visit>
  bool each_in_slot_from(const StoredKey& key, Visit visit) const {
    return each({key.slot(), 0, 0}, [&](const Item& item) {
      return (key.bytes.size() > kSlotBytes && std::tie(item.hash, item.key) < std::tie(key.hash, key.bytes)) ||
             visit(item);
    });
  }
  // Calls visit(item) for all items from `key` on, across slots, until `visit` returns false. An empty key starts at
  // the first item.
  template <typename Visit>
  bool each_from(const std::string& key, Visit visit) const {
    const StoredKey from = key.size() < kSlotBytes ? storage_key(0, "") : key;
    if (!each_in_slot_from(from, visit)) return false;
    for (unsigned slot = next_filled(from.slot() + 1u); slot < kSlots; slot = next_filled(slot + 1)) {
      if (!each({static_cast<Slot>(slot), 0, 0}, visit)) return false;
    }
    return true;
  }

 private:
  struct Branch {
    uint64_t digest = 0;
    size_t count = 0;
    std::vector<Kept> items;                           // in a leaf: sorted by hash and key
    std::unique_ptr<std::array<Branch, 16>> children;  // null in a leaf
  };

  static constexpr size_t kSlotBytes = 2;
  static unsigned nibble(uint64_t hash, unsigned depth) { return static_cast<unsigned>(hash >> (60 - 4 * depth)) & 15; }
  // The index of the key in `items`, or the index at which it would be inserted.
  static size_t place_of(const std::vector<Kept>& items, uint64_t hash, std::string_view key);
  const Branch& leaf_of(const StoredKey& key) const;
  Branch& branch_of(Slot slot);
  void change(Slot slot, uint64_t digest, Instant now);
  void mark(Slot slot, bool holds);
  // The deepest branch that contains the region. If that branch is a leaf, it may also hold items outside the region.
  const Branch& closest(const Region& region) const;
  static void split(Branch& leaf, unsigned depth);

  template <typename Visit>
  static bool each_below(const Branch& branch, const Region& region, Visit& visit) {
    if (branch.children == nullptr) {
      for (const Kept& kept : branch.items) {
        if (region.contains(kept.hash) && !visit(kept.item())) return false;
      }
      return true;
    }
    for (const Branch& child : *branch.children) {
      if (!each_below(child, region, visit)) return false;
    }
    return true;
  }

  size_t leaf_items_;
  const Branch& root_of(Slot slot) const { return roots_[slots_[slot]]; }

  std::vector<uint16_t> slots_;  // for each slot, the index of its root
  std::vector<Branch> roots_;    // the first stays empty, and stands for all slots that never held an item
  // The root digest of each slot, stored contiguously because anti-entropy scans all of them.
  std::vector<uint64_t> digests_{0};  // these two have an entry for each root
  std::vector<Instant> changed_{Instant{0}};
  std::vector<uint64_t> holds_;  // a bit for each slot that holds something
  std::vector<uint64_t> news_;   // a bit for each slot that has changed since the last take_changed()
  bool has_news_ = false;
  size_t size_ = 0;
  size_t bytes_ = 0;
};

}  // namespace node

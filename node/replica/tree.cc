#include "node/replica/tree.h"

#include <algorithm>
#include <bit>
#include <cassert>
#include <utility>

namespace node {

namespace {
constexpr unsigned kWord = 64;

// Prefetches only the first few cache lines and the last line; the hardware prefetcher takes care of the rest of a long
// read. Inlining is forced, because g++ would otherwise remove the call as having no effect.
[[gnu::always_inline]] inline void prefetch_bytes(const void* begin, size_t size) {
  constexpr size_t kLine = 64, kMost = 8 * kLine;
  const auto* bytes = static_cast<const char*>(begin);
  for (size_t at = 0; at < std::min(size, kMost); at += kLine) __builtin_prefetch(bytes + at);
  if (size > 0) __builtin_prefetch(bytes + size - 1);
}
}  // namespace

Tree::Kept::Kept(const StoredKey& key, std::string_view bytes)
    : hash(key.hash),
      text(std::make_unique_for_overwrite<char[]>(key.bytes.size() + bytes.size())),
      key_size(static_cast<uint32_t>(key.bytes.size())),
      bytes_size(static_cast<uint32_t>(bytes.size())) {
  std::copy(bytes.begin(), bytes.end(), std::copy(key.bytes.begin(), key.bytes.end(), text.get()));
}

Tree::Tree(size_t leaf_items)
    : leaf_items_(leaf_items), slots_(kSlots), roots_(1), holds_(kSlots / kWord, 0), news_(kSlots / kWord, 0) {}
Tree::~Tree() = default;

Tree::Branch& Tree::branch_of(Slot slot) {
  if (slots_[slot] == 0) {
    slots_[slot] = static_cast<uint16_t>(roots_.size());
    roots_.emplace_back();
    digests_.emplace_back(0);
    changed_.emplace_back(0);
  }
  return roots_[slots_[slot]];
}

void Tree::change(Slot slot, uint64_t digest, Instant now) {
  assert(slots_[slot] != 0 && "the shared root stays empty");
  digests_[slots_[slot]] ^= digest;
  changed_[slots_[slot]] = now;
  has_news_ = true;
  news_[slot / kWord] |= uint64_t{1} << slot % kWord;
}

void Tree::mark(Slot slot, bool holds) {
  const uint64_t bit = uint64_t{1} << slot % kWord;
  uint64_t& word = holds_[slot / kWord];
  word = holds ? word | bit : word & ~bit;
}

unsigned Tree::next_filled(unsigned slot) const {
  while (slot < kSlots) {
    const uint64_t here = holds_[slot / kWord] >> slot % kWord;
    if (here != 0) return slot + static_cast<unsigned>(std::countr_zero(here));
    slot += kWord - slot % kWord;
  }
  return kSlots;
}

std::vector<Slot> Tree::take_changed() {
  std::vector<Slot> slots;
  if (!std::exchange(has_news_, false)) return slots;
  for (size_t word = 0; word < news_.size(); ++word) {
    for (uint64_t bits = std::exchange(news_[word], 0); bits != 0; bits &= bits - 1) {
      slots.push_back(static_cast<Slot>(word * kWord + static_cast<size_t>(std::countr_zero(bits))));
    }
  }
  return slots;
}

// Finds the key's position by a linear scan. A leaf is small and usually not in the CPU cache. A scan fetches its cache
// lines in parallel, while a binary search would wait for one cache miss after another.
size_t Tree::place_of(const std::vector<Kept>& items, uint64_t hash, std::string_view key) {
  size_t place = 0;
  for (const Kept& kept : items) place += kept.hash < hash;
  while (place < items.size() && items[place].hash == hash && items[place].key() < key) ++place;
  return place;
}

const Tree::Branch& Tree::leaf_of(const StoredKey& key) const {
  const Branch* branch = &root_of(key.slot());
  for (unsigned depth = 0; branch->children != nullptr; ++depth) branch = &(*branch->children)[nibble(key.hash, depth)];
  return *branch;
}

void Tree::prefetch(std::span<const StoredKey> keys) const {
  for (const StoredKey& key : keys) prefetch_bytes(&root_of(key.slot()), sizeof(Branch));
  for (const StoredKey& key : keys) {
    const std::vector<Kept>& items = leaf_of(key).items;
    prefetch_bytes(items.data(), items.size() * sizeof(Kept));
  }
  for (const StoredKey& key : keys) {
    for (const Kept& kept : leaf_of(key).items) {
      if (kept.hash == key.hash) prefetch_bytes(kept.text.get(), size_t{kept.key_size} + kept.bytes_size);
    }
  }
}

std::optional<Tree::Item> Tree::find(const StoredKey& key) const {
  const std::vector<Kept>& items = leaf_of(key).items;
  const size_t place = place_of(items, key.hash, key.bytes);
  if (place == items.size() || !items[place].is(key)) return std::nullopt;
  return items[place].item();
}

void Tree::put(Kept item, uint64_t digest, Instant now) {
  const uint64_t hash = item.hash;
  const Slot slot = slot_of_storage_key(item.key()) & (kSlots - 1);  // as StoredKey::slot()
  Branch& root = branch_of(slot);
  Branch* leaf = &root;
  unsigned depth = 0;
  while (leaf->children != nullptr) leaf = &(*leaf->children)[nibble(hash, depth++)];
  const size_t place = place_of(leaf->items, hash, item.key());
  const bool known =
      place < leaf->items.size() && leaf->items[place].hash == hash && leaf->items[place].key() == item.key();
  const uint64_t change = known ? digest ^ leaf->items[place].digest : digest;
  this->change(slot, change, now);
  if (root.count == 0) mark(slot, true);
  Branch* branch = &root;
  for (unsigned above = 0;; branch = &(*branch->children)[nibble(hash, above++)]) {
    branch->digest ^= change;
    branch->count += !known;
    if (branch == leaf) break;
  }
  item.digest = digest;
  if (known) {
    bytes_ += size_t{item.bytes_size} - leaf->items[place].bytes_size;
    leaf->items[place] = std::move(item);
  } else {
    ++size_;
    bytes_ += size_t{item.key_size} + item.bytes_size;
    leaf->items.insert(leaf->items.begin() + static_cast<std::ptrdiff_t>(place), std::move(item));
  }
  if (leaf->items.size() > leaf_items_ && depth < Region::kDeepest) split(*leaf, depth);
}

void Tree::split(Branch& leaf, unsigned depth) {
  leaf.children = std::make_unique<std::array<Branch, 16>>();
  for (Kept& kept : leaf.items) {
    Branch& child = (*leaf.children)[nibble(kept.hash, depth)];
    child.digest ^= kept.digest;
    ++child.count;
    child.items.push_back(std::move(kept));
  }
  leaf.items = std::vector<Kept>();
}

void Tree::erase(const StoredKey& key, Instant now) {
  const std::optional<Item> old = find(key);
  if (!old) return;
  const uint64_t digest = old->digest;
  --size_;
  bytes_ -= key.bytes.size() + old->bytes.size();
  Branch* branch = &branch_of(key.slot());
  change(key.slot(), digest, now);
  if (branch->count == 1) mark(key.slot(), false);
  for (unsigned depth = 0;; ++depth) {
    branch->digest ^= digest;
    --branch->count;
    if (branch->children == nullptr) break;
    branch = &(*branch->children)[nibble(key.hash, depth)];
  }
  branch->items.erase(branch->items.begin() +
                      static_cast<std::ptrdiff_t>(place_of(branch->items, key.hash, key.bytes)));
}

const Tree::Branch& Tree::closest(const Region& region) const {
  const Branch* branch = &root_of(region.slot);
  for (unsigned depth = 0; depth < region.depth && branch->children != nullptr; ++depth) {
    branch = &(*branch->children)[nibble(region.prefix, depth)];
  }
  return *branch;
}

uint64_t Tree::digest(const Region& region) const {
  const Branch& branch = closest(region);
  if (branch.children != nullptr) return branch.digest;  // an inner branch covers exactly the region
  uint64_t digest = 0;
  for (const Kept& kept : branch.items) {
    if (region.contains(kept.hash)) digest ^= kept.digest;
  }
  return digest;
}

std::vector<std::pair<uint64_t, uint64_t>> Tree::digests_of_keys(const Region& region) const {
  std::vector<std::pair<uint64_t, uint64_t>> digests;
  each(region, [&](const Item& item) {
    digests.emplace_back(item.hash, item.digest);
    return true;
  });
  std::ranges::sort(digests);
  return digests;
}

size_t Tree::count(const Region& region) const {
  const Branch& branch = closest(region);
  if (branch.children != nullptr) return branch.count;
  return static_cast<size_t>(std::count_if(branch.items.begin(), branch.items.end(),
                                           [&](const Kept& kept) { return region.contains(kept.hash); }));
}

}  // namespace node

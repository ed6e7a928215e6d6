// A table of records. Each key has a visible state, which is on disk and may be shown to others, and possibly staged
// states, which are still being written. The next write builds on the latest state. States are kept encoded, so they
// can be stored and sent without conversion.
#pragma once

#include <cstdint>
#include <deque>
#include <optional>
#include <string>
#include <string_view>
#include <unordered_map>

#include "node/causality/encoded_record.h"
#include "node/causality/record.h"
#include "node/replica/journal.h"
#include "node/replica/tree.h"

namespace node {

class RecordTable {
 public:
  // `leaf_items` is the size at which a leaf of the tree splits (tree.h).
  RecordTable(Table table, Journal& journal, size_t leaf_items) : table_(table), journal_(journal), tree_(leaf_items) {}

  // Adds a record read from storage at start-up. Returns false if it is malformed.
  bool load(const StoredKey& key, std::string_view bytes);
  // The visible state; empty if there is none. The bytes are valid until the next change.
  std::string_view visible_bytes(const StoredKey& key) const;
  Record visible(const StoredKey& key) const;
  // The key's newest state, whether or not it is on disk yet. The next write builds on this state.
  std::string_view latest_bytes(const StoredKey& key) const;
  Record latest(const StoredKey& key) const;
  // Whether the key's state on disk has this digest, and no write of the key is pending.
  bool unchanged_since(const StoredKey& key, uint64_t digest) const;
  // Merges an encoded record into the key's latest state. Returns the journal number that must be on disk before the
  // merge is acknowledged. That is the number of a new write, or of a pending write that already contains the delta.
  // Returns 0 if the delta is already on disk, and nullopt if it is malformed.
  std::optional<uint64_t> merge(Turn& turn, Timers& timers, const StoredKey& key, std::string_view delta);
  // Replaces the key's state without merging.
  uint64_t replace(Turn& turn, Timers& timers, const StoredKey& key, const Record& record);
  void erase(Turn& turn, Timers& timers, const StoredKey& key);
  // Immediately hides the records that are being erased, without waiting for the erasure to reach the disk.
  void hide_erased(Instant now);

  // Makes the writes up to journal number `through` visible. Called once they are on disk.
  void show(uint64_t through, Instant now);

  const Tree& tree() const { return tree_; }  // holds the visible states
  std::vector<Slot> take_changed() { return tree_.take_changed(); }
  size_t size() const { return tree_.size(); }
  bool empty() const { return tree_.size() == 0 && staged_.empty(); }  // no records, and no pending writes
  size_t bytes() const { return tree_.bytes(); }
  // The number of record digests computed so far. A digest is computed when a record is loaded or becomes visible.
  // Changing a slot's owners computes none.
  uint64_t hashed() const { return hashed_; }

 private:
  struct Staged {
    uint64_t number;
    uint64_t before;  // journal number of the previous pending write with the same key hash; 0: none
    StoredKey key;
    bool erased;
    std::string bytes;
  };
  const Staged* newest(const StoredKey& key) const;  // the key's newest pending write, or null
  void put(const StoredKey& key, std::string_view bytes, Instant now);
  uint64_t stage(Turn& turn, Timers& timers, const StoredKey& key, std::optional<std::string> bytes,
                 std::string_view news = {});

  Table table_;
  Journal& journal_;
  Tree tree_;
  EncodedRecord newer_;  // scratch space for merge()
  uint64_t hashed_ = 0;
  std::deque<Staged> staged_;  // sorted by number
  // Key hash → journal number of the newest pending write; never iterated.
  std::unordered_map<uint64_t, uint64_t> staging_;
};

}  // namespace node

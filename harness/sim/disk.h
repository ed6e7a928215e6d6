// A simulated disk. What the node asked for becomes durable in batches, each all or nothing, in order, one after
// another (the group commit of a storage thread); a crash keeps what was durable, and perhaps the batch that was on its
// way, whose success nobody heard of: it is in the memory of the kernel, and the next crash takes it away unless the
// node syncs what it finds at its start.
//
// Faults: held (no batch is taken up: a disk that hangs), slow (each sync takes longer), broken (every sync fails:
// full, or an I/O error), torn (a crash leaves the beginning of the batch that was on its way, as a store without
// atomic batches would: the record at which the power failed is gone, not garbled, as behind a checksum). Left out:
// disks that say that they have synced and have not, bits that rot, reads that fail; the node reads its disk only at
// its start.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "node/wire/effects.h"

namespace harness::sim {

using node::Persist;
using node::StoredItem;

class Disk {
 public:
  void write(Persist persist) {
    disturbed_ += held_ ? 1 : 0;
    waiting_.push_back(std::move(persist));
  }

  // Takes up the next batch. False if there is nothing to do, or a batch is still on its way, or the disk is held.
  bool begin_sync();
  // The batch is durable. Returns the number through which everything is.
  uint64_t finish_sync();
  // So many writes of the batch on its way survive, from its first on; kAll of it.
  void crash(size_t survivors);
  static constexpr size_t kAll = SIZE_MAX;
  // What survived the last crash is on disk.
  void sync_found() { unsynced_.clear(); }
  size_t batch() const { return syncing_.size(); }
  const std::vector<Persist>& syncing() const { return syncing_; }

  // While held, no batch is taken up.
  void hold(bool held) {
    if (held && !held_) disturbed_ += waiting_.size();
    held_ = held;
  }
  // From now on every sync fails for this reason; empty: it works again.
  void breaks(std::string reason) { broken_ = std::move(reason); }
  const std::string& broken() const { return broken_; }
  void slow_down(int factor) { slowness_ = factor; }
  int slowness() const { return slowness_; }
  // Writes since the last call that were held back, slowed down, or lost to a failing or torn sync.
  uint64_t take_disturbed() { return std::exchange(disturbed_, 0); }
  void count_lost(size_t writes) { disturbed_ += writes; }

  void replace(const std::vector<StoredItem>& image);  // what was on its way is gone, too
  void erase() { replace({}); }
  // A copy of what is durable now, to be put back later.
  void keep_image() { kept_ = durable_; }
  void put_back_image() {
    durable_ = kept_;
    unsynced_.clear();
  }
  // The first number that is not durable; 0 if all are.
  uint64_t first_pending() const;
  std::vector<StoredItem> image() const;
  // What is durable under this key; null: nothing.
  const std::string* find(node::Table table, const std::string& key) const;
  // The same, or what is on its way there.
  const std::string* latest(node::Table table, const std::string& key) const;

 private:
  using Where = std::pair<node::Table, std::string>;
  void commit(size_t count, bool synced);

  using Items = std::map<Where, std::string>;
  Items durable_;
  Items kept_;
  std::map<Where, std::optional<std::string>> unsynced_;  // what was there before
  std::vector<Persist> waiting_;
  std::vector<Persist> syncing_;
  bool held_ = false;
  int slowness_ = 1;
  std::string broken_;
  uint64_t disturbed_ = 0;
};

}  // namespace harness::sim

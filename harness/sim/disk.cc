#include "harness/sim/disk.h"

#include <algorithm>

namespace harness::sim {

bool Disk::begin_sync() {
  if (held_ || waiting_.empty() || !syncing_.empty()) return false;
  syncing_.swap(waiting_);
  if (slowness_ > 1) disturbed_ += syncing_.size();
  return true;
}

uint64_t Disk::finish_sync() {
  const uint64_t through = syncing_.back().number;
  commit(kAll, true);
  return through;
}

void Disk::crash(size_t survivors) {
  for (auto& [where, before] : unsynced_) {
    if (before) {
      durable_[where] = std::move(*before);
    } else {
      durable_.erase(where);
    }
  }
  unsynced_.clear();
  commit(survivors, false);
  waiting_.clear();
  held_ = false;
}

void Disk::commit(size_t count, bool synced) {
  count = std::min(count, syncing_.size());
  for (size_t i = 0; i < count; ++i) {
    Persist& persist = syncing_[i];
    Where where{persist.table, std::move(persist.key)};
    if (synced) {
      unsynced_.erase(where);
    } else {
      const auto before = durable_.find(where);
      unsynced_.try_emplace(where, before == durable_.end() ? std::nullopt : std::optional(before->second));
    }
    if (persist.value) {
      durable_[std::move(where)] = std::move(*persist.value);
    } else {
      durable_.erase(where);
    }
  }
  syncing_.clear();
}

void Disk::replace(const std::vector<StoredItem>& image) {
  durable_.clear();
  unsynced_.clear();
  syncing_.clear();
  for (const StoredItem& item : image) durable_[{item.table, item.key}] = item.value;
}

uint64_t Disk::first_pending() const {
  if (!syncing_.empty()) return syncing_.front().number;
  return waiting_.empty() ? 0 : waiting_.front().number;
}

const std::string* Disk::find(node::Table table, const std::string& key) const {
  const auto found = durable_.find({table, key});
  return found == durable_.end() ? nullptr : &found->second;
}

const std::string* Disk::latest(node::Table table, const std::string& key) const {
  for (const std::vector<Persist>* writes : {&waiting_, &syncing_}) {
    const auto found = std::find_if(writes->rbegin(), writes->rend(),
                                    [&](const Persist& write) { return write.table == table && write.key == key; });
    if (found != writes->rend()) return found->value ? &*found->value : nullptr;
  }
  return find(table, key);
}

std::vector<StoredItem> Disk::image() const {
  std::vector<StoredItem> items;
  items.reserve(durable_.size());
  for (const auto& [where, value] : durable_) items.push_back({where.first, where.second, value});
  return items;
}

}  // namespace harness::sim

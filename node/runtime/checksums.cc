#include "node/runtime/checksums.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "node/base/bytes.h"
#include "node/base/hash.h"

namespace node {

namespace {

constexpr size_t kChecksumBytes = 8;
constexpr size_t kMigratedAtOnce = 16u << 20;  // bytes

uint64_t checksum_of(Table table, std::string_view key, std::string_view value) {
  return hash64(value, hash64(key, static_cast<uint64_t>(table)));
}

Persist with_checksum(Table table, const std::string& key, std::string_view value) {
  std::string bytes;
  bytes.reserve(value.size() + kChecksumBytes);
  Writer(bytes += value).fixed64(checksum_of(table, key, value));
  return {0, table, key, std::move(bytes)};
}

class Checksums : public Storage {
 public:
  Checksums(std::unique_ptr<Storage> beneath, RuntimeHooks hooks) : beneath_(std::move(beneath)), hooks_(hooks) {}

  std::expected<void, std::string> read(const Take& take) override {
    std::vector<StoredItem> state;  // held back, because the mark may be any of them
    bool has_mark = false;
    std::vector<Persist> migrated;
    const auto verified = [&](StoredItem item) {
      bool intact = has_checksum(item);
      if (!intact && !has_mark) {
        migrated.push_back(with_checksum(item.table, item.key, item.value));
        return item;
      }
      if (!intact) beneath_->note_damaged(item.table, item.key);
      hooks_.ignore_checksum(intact);
      item.value.resize(item.value.size() - std::min(item.value.size(), kChecksumBytes));
      item.damaged = !intact;
      return item;
    };
    auto done = beneath_->read([&](StoredItem item) {
      if (item.table != Table::kState) return take(verified(std::move(item)));
      if (item.key != kChecksumsKey) return state.push_back(std::move(item));
      has_mark = true;
    });
    if (!done) return done;
    for (StoredItem& item : state) {
      item = verified(std::move(item));
      if (item.damaged)
        return damaged_storage(describe(), fmt::format("the item \"{}\" has a wrong checksum", item.key));
      take(std::move(item));
    }
    // The mark has no checksum of its own. With a damaged key, it looks like the only item that lacks one, and empty.
    if (migrated.size() == 1 && migrated[0].table == Table::kState && migrated[0].value->size() == kChecksumBytes) {
      return damaged_storage(describe(), fmt::format("the item \"{}\" has no checksum", migrated[0].key));
    }
    return has_mark ? done : migrate(std::move(migrated));
  }

  std::expected<void, std::string> commit(const std::vector<Persist>& batch) override {
    std::vector<Persist> stored;
    stored.reserve(batch.size());
    for (const Persist& item : batch) {
      stored.push_back(item.value ? with_checksum(item.table, item.key, *item.value) : item);
    }
    return beneath_->commit(stored);
  }

  std::optional<std::chrono::milliseconds> longest_silence() const override { return beneath_->longest_silence(); }
  void hurry() override { beneath_->hurry(); }
  std::string describe() const override { return beneath_->describe(); }

 private:
  std::expected<void, std::string> migrate(std::vector<Persist> items) {
    std::vector<Persist> batch;
    size_t bytes = 0;
    for (Persist& item : items) {
      bytes += item.value->size();
      batch.push_back(std::move(item));
      if (bytes < kMigratedAtOnce) continue;
      bytes = 0;
      if (auto done = beneath_->commit(std::exchange(batch, {})); !done) return done;
    }
    batch.push_back({0, Table::kState, std::string(kChecksumsKey), ""});
    return beneath_->commit(batch);
  }

  const std::unique_ptr<Storage> beneath_;
  const RuntimeHooks hooks_;
};

}  // namespace

bool has_checksum(const StoredItem& item) {
  if (item.value.size() < kChecksumBytes) return false;
  const std::string_view all = item.value, value = all.substr(0, all.size() - kChecksumBytes);
  return Reader(all.substr(value.size())).fixed64() == checksum_of(item.table, item.key, value);
}

std::unique_ptr<Storage> with_checksums(std::unique_ptr<Storage> beneath, RuntimeHooks hooks) {
  return std::make_unique<Checksums>(std::move(beneath), hooks);
}

}  // namespace node

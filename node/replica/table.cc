#include "node/replica/table.h"

#include <algorithm>
#include <cassert>

#include "node/base/hash.h"

namespace node {

bool RecordTable::load(const StoredKey& key, std::string_view bytes) {
  Record record;
  if (!newer_.read(bytes) && !Record::decode(bytes, record)) return false;
  put(key, bytes, Instant{0});
  return true;
}

std::string_view RecordTable::visible_bytes(const StoredKey& key) const {
  const auto item = tree_.find(key);
  return item ? item->bytes : std::string_view();
}

Record RecordTable::visible(const StoredKey& key) const { return Record::decoded(visible_bytes(key)); }

const RecordTable::Staged* RecordTable::newest(const StoredKey& key) const {
  if (staged_.empty()) return nullptr;
  if (const Staged& last = staged_.back(); last.key.hash == key.hash && last.key.bytes == key.bytes) return &last;
  const auto waiting = staging_.find(key.hash);
  if (waiting == staging_.end()) return nullptr;
  for (uint64_t number = waiting->second; number > 0 && number >= staged_.front().number;) {
    const Staged& staged = *std::lower_bound(staged_.begin(), staged_.end(), number,
                                             [](const Staged& s, uint64_t n) { return s.number < n; });
    if (staged.key.bytes == key.bytes) return &staged;
    number = staged.before;
  }
  return nullptr;
}

std::string_view RecordTable::latest_bytes(const StoredKey& key) const {
  const Staged* staged = newest(key);
  return staged == nullptr ? visible_bytes(key) : staged->bytes;
}

Record RecordTable::latest(const StoredKey& key) const { return Record::decoded(latest_bytes(key)); }

bool RecordTable::unchanged_since(const StoredKey& key, uint64_t digest) const {
  const auto item = tree_.find(key);
  return item && item->digest == digest && newest(key) == nullptr;
}

std::optional<uint64_t> RecordTable::merge(Turn& turn, Timers& timers, const StoredKey& key, std::string_view delta) {
  const auto as_it_is = [&] {
    const Staged* staged = newest(key);
    return staged == nullptr ? 0 : staged->number;
  };
  const std::string_view before = latest_bytes(key);
  if (newer_.read(delta)) {
    std::string joined;
    switch (newer_.merge_into(before, joined)) {
      case EncodedRecord::Joined::kSame:
        return as_it_is();
      case EncodedRecord::Joined::kNews:
        return stage(turn, timers, key, std::move(joined), delta);
      case EncodedRecord::Joined::kUnclear:
        break;
    }
  }
  Record news;
  if (!Record::decode(delta, news)) return std::nullopt;
  Record latest = Record::decoded(before);
  return latest.merge(news) ? stage(turn, timers, key, latest.encode(), delta) : as_it_is();
}

uint64_t RecordTable::replace(Turn& turn, Timers& timers, const StoredKey& key, const Record& record) {
  return stage(turn, timers, key, record.encode());
}

void RecordTable::erase(Turn& turn, Timers& timers, const StoredKey& key) { stage(turn, timers, key, std::nullopt); }

void RecordTable::hide_erased(Instant now) {
  for (Staged& staged : staged_) {
    staged.erased = staged.erased || newest(staged.key)->erased;
    if (staged.erased) tree_.erase(staged.key, now);
  }
}

uint64_t RecordTable::stage(Turn& turn, Timers& timers, const StoredKey& key, std::optional<std::string> bytes,
                            std::string_view news) {
  const uint64_t number = journal_.write(turn, timers, table_, key.bytes, bytes, bytes == news ? "" : news);
  assert((staged_.empty() || staged_.back().number < number) && "states become visible in the order of their writes");
  uint64_t& newest = staging_[key.hash];
  staged_.push_back({number, newest, key, !bytes, std::move(bytes).value_or("")});
  newest = number;
  return number;
}

void RecordTable::put(const StoredKey& key, std::string_view bytes, Instant now) {
  // Include the key in the digest. A slot's digest is the XOR of its records' digests, so equal records under two keys
  // would otherwise cancel out.
  uint64_t digest = hash64(bytes, key.hash);
  journal_.hooks.spoil_digest(bytes, digest);
  ++hashed_;
  tree_.put(key, bytes, digest, now);
}

void RecordTable::show(uint64_t through, Instant now) {
  while (!staged_.empty() && staged_.front().number <= through) {
    Staged staged = std::move(staged_.front());
    staged_.pop_front();
    auto waiting = staging_.find(staged.key.hash);
    if (waiting->second == staged.number) staging_.erase(waiting);
    if (staged.erased) {
      tree_.erase(staged.key, now);
    } else {
      put(staged.key, staged.bytes, now);
    }
  }
}

}  // namespace node

#include "node/runtime/redis_image.h"

#include <fmt/format.h>

#include <set>
#include <utility>

#include "node/runtime/storage.h"

namespace node {

namespace {

// write_image() fills Redis hashes under these temporary names, and then atomically renames them to replace the old
// hashes.
constexpr std::array<std::string_view, 3> kNewNames = {"dynamo:records:new", "dynamo:hints:new", "dynamo:state:new"};

constexpr std::string_view kVersionKey = "dynamo:version";

constexpr size_t kCommandsAtOnce = 4096;  // pipeline depth in write_image()

size_t index_of(Table table) { return static_cast<size_t>(table); }

}  // namespace

// ---- Batches

RedisResult<void> RedisImage::commit(const std::vector<Persist>& batch) {
  const RedisResult<Sizes> held = transact(batch);
  if (!held) return std::unexpected(held.error());
  for (const Persist& persist : batch) {
    auto& image = image_[index_of(persist.table)];
    if (persist.value) {
      image.insert_or_assign(persist.key, *persist.value);
    } else {
      image.erase(persist.key);
    }
  }
  if (!read_ || *held == sizes()) return {};
  link_.log("has lost a part of what it held, or was given more");
  return write_back();
}

RedisImage::Sizes RedisImage::sizes() const { return {image_[0].size(), image_[1].size(), image_[2].size()}; }

// Sends the batch, joining consecutive writes or deletions in one table into one command. Returns the number of
// commands.
size_t RedisImage::write(const std::vector<Persist>& batch) {
  constexpr size_t kMostWords = 256;
  size_t commands = 0;
  for (auto item = batch.begin(); item != batch.end(); ++commands) {
    const Table table = item->table;
    const bool sets = item->value.has_value();
    RedisLink::Command words{sets ? "HSET" : "HDEL", kRedisHashes[index_of(table)]};
    do {
      words.push_back(item->key);
      if (const auto& value = item->value) words.push_back(*value);
    } while (++item != batch.end() && item->table == table && item->value.has_value() == sets &&
             words.size() < kMostWords);
    link_.send(words);
  }
  return commands;
}

// Commits the batch, and returns the size of each Redis hash afterwards. An unexpected size shows that Redis has lost
// data, for example by eviction or FLUSHALL.
RedisResult<RedisImage::Sizes> RedisImage::transact(const std::vector<Persist>& batch) {
  link_.send({"MULTI"});
  const size_t writes = write(batch);
  for (const std::string_view hash : kRedisHashes) link_.send({"HLEN", hash});
  link_.send({"EXEC"});
  Sizes held{};
  const auto done = link_.receive(writes + held.size() + 2);
  if (!done) return std::unexpected(done.error());
  if (done->list.size() != writes + held.size()) return std::unexpected(RedisTrouble{"EXEC did not do all"});
  for (size_t table = 0; table < held.size(); ++table)
    held[table] = static_cast<size_t>(done->list[writes + table].number);
  return held;
}

// ---- Reading

// Makes sure that Redis holds data of the current version, and nothing else.
RedisResult<void> RedisImage::prepare() {
  const auto found = link_.ask({"GET", kVersionKey});
  if (!found) return std::unexpected(found.error());
  if (found->kind != RedisReply::Kind::kNil) {
    if (const auto known = check_storage_version(found->text, kRedisVersion); !known)
      return std::unexpected(RedisTrouble{known.error()});
  }
  if (auto done = discard_unfinished_image(); !done) return done;  // first, because even the version needs memory
  const std::string current = std::to_string(kRedisVersion);
  if (found->text == current) return {};
  return link_.ask({"SET", kVersionKey, current}).transform([](const RedisReply&) {});
}

RedisResult<void> RedisImage::read() {
  if (auto ready = prepare(); !ready) return ready;
  for (const Table table : kTables) {
    Items& image = image_[index_of(table)];
    image.clear();
    const auto take = [&image](std::string key, std::string value) { image[std::move(key)] = std::move(value); };
    if (auto done = scan(table, take); !done) return done;
  }
  read_ = true;
  return {};
}

// Calls `take` for every item of the table in Redis. HSCAN may return an item twice.
RedisResult<void> RedisImage::scan(Table table, const std::function<void(std::string key, std::string value)>& take) {
  std::string cursor = "0";
  do {
    auto page = link_.ask({"HSCAN", kRedisHashes[index_of(table)], cursor, "COUNT", "4000"});
    if (!page) return std::unexpected(page.error());
    cursor = page->list[0].text;
    std::vector<RedisReply>& pairs = page->list[1].list;
    for (size_t i = 0; i + 1 < pairs.size(); i += 2) take(std::move(pairs[i].text), std::move(pairs[i + 1].text));
  } while (cursor != "0");
  return {};
}

// ---- Writing back

// Restores Redis from this node's in-memory copy of the data. Normally writes only the items that differ, because a
// full rewrite briefly doubles Redis's memory. If most items differ, rewrites everything.
RedisResult<void> RedisImage::write_back() {
  if (auto done = discard_unfinished_image(); !done) return done;
  RedisResult<void> result;
  if (hooks_.takes_over_write_back(*this, result)) return result;
  const auto differences = find_differences();
  if (!differences) return std::unexpected(differences.error());
  const auto [records, hints, state] = sizes();
  if (!differences->empty()) {
    const bool most = differences->size() > (records + hints + state) / 2;
    if (auto done = most ? write_image() : write(*differences); !done) return done;
  }
  link_.log(fmt::format("holds {} records and {} hints again: {} items were written back", records, hints,
                        differences->size()));
  return {};
}

RedisResult<void> RedisImage::write(const std::vector<Difference>& differences) {
  link_.send({"MULTI"});
  for (const auto& [table, key, value] : differences) {
    const std::string_view hash = kRedisHashes[index_of(table)];
    value != nullptr ? link_.send({"HSET", hash, key, *value}) : link_.send({"HDEL", hash, key});
  }
  link_.send({"SET", kVersionKey, std::to_string(kRedisVersion)});
  link_.send({"EXEC"});
  return link_.receive(differences.size() + 3).transform([](const RedisReply&) {});
}

RedisResult<std::vector<RedisImage::Difference>> RedisImage::find_differences() {
  std::vector<Difference> differences;
  for (const Table table : kTables) {
    const auto held = compare(table, differences);
    if (!held) return std::unexpected(held.error());
    const auto size = link_.ask({"HLEN", kRedisHashes[index_of(table)]});
    if (!size) return std::unexpected(size.error());
    if (static_cast<size_t>(size->number) == *held) continue;
    if (auto done = find_extra_keys(table, differences); !done) return std::unexpected(done.error());
  }
  return differences;
}

// Compares one table in Redis with the in-memory copy (the image). Appends to `differences` each item that is missing
// or different in Redis. Returns how many of the image's keys exist in Redis.
RedisResult<size_t> RedisImage::compare(Table table, std::vector<Difference>& differences) {
  constexpr size_t kKeysAtOnce = 1000, kBytesAtOnce = size_t{4} << 20;
  const auto& image = image_[index_of(table)];
  size_t held = 0;
  for (auto next = image.begin(); next != image.end();) {
    const auto first = next;
    RedisLink::Command words = {"HMGET", kRedisHashes[index_of(table)]};
    for (size_t bytes = 0; next != image.end() && words.size() < kKeysAtOnce && bytes < kBytesAtOnce; ++next) {
      words.push_back(next->first);
      bytes += next->second.size();
    }
    const auto values = link_.ask(words);
    if (!values) return std::unexpected(values.error());
    size_t at = 0;
    for (auto item = first; item != next; ++item, ++at) {
      const RedisReply& value = values->list[at];
      const bool there = value.kind != RedisReply::Kind::kNil;
      held += there;
      if (!there || value.text != item->second) {
        differences.push_back({table, item->first, &item->second});
      }
    }
  }
  return held;
}

// Appends to `differences` the keys that exist in Redis but not in the node's in-memory copy.
RedisResult<void> RedisImage::find_extra_keys(Table table, std::vector<Difference>& differences) {
  std::set<std::string> extra;  // a set, because HSCAN may return a key twice
  auto done = scan(table, [&](std::string key, const std::string&) {
    if (!items(table).contains(key)) extra.insert(std::move(key));
  });
  for (const std::string& key : extra) differences.push_back({table, key, nullptr});
  return done;
}

// Frees the memory of what an interrupted write_image() has left. Looks first, so that a Redis without such remains can
// be read while it refuses writes.
RedisResult<void> RedisImage::discard_unfinished_image() {
  auto reply = link_.ask({"EXISTS", kNewNames[0], kNewNames[1], kNewNames[2]});
  if (reply && reply->number > 0) reply = link_.ask({"DEL", kNewNames[0], kNewNames[1], kNewNames[2]});
  return reply.transform([](const RedisReply&) {});
}

// Replaces Redis's contents with the node's in-memory copy. The replacement is atomic, even if the node or Redis dies
// meanwhile.
RedisResult<void> RedisImage::write_image() {
  size_t sent = 0;
  for (size_t table = 0; table < kTables.size(); ++table) {
    for (const auto& [key, value] : image_[table]) {
      link_.send({"HSET", kNewNames[table], key, value});
      if (++sent < kCommandsAtOnce) continue;
      if (auto taken = link_.receive(std::exchange(sent, 0)); !taken) return std::unexpected(taken.error());
    }
  }
  link_.send({"MULTI"});
  for (size_t table = 0; table < kTables.size(); ++table) {
    if (image_[table].empty()) {
      link_.send({"DEL", kRedisHashes[table]});
    } else {
      link_.send({"RENAME", kNewNames[table], kRedisHashes[table]});
    }
  }
  link_.send({"SET", kVersionKey, std::to_string(kRedisVersion)});
  link_.send({"EXEC"});
  return link_.receive(sent + kTables.size() + 3).transform([](const RedisReply&) {});
}

}  // namespace node

#include "harness/dynamo/simulation/redis.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace harness::sim {

using node::RedisReply;

namespace {

// The most fields that one scan command returns. The argument COUNT is only a hint, and is ignored.
constexpr size_t kScannedAtOnce = 64;

RedisReply text_reply(std::string text) { return {RedisReply::Kind::kText, std::move(text)}; }
RedisReply error_reply(std::string text) { return {RedisReply::Kind::kError, std::move(text)}; }
RedisReply number_reply(auto number) {
  return {.kind = RedisReply::Kind::kNumber, .number = static_cast<int64_t>(number)};
}
RedisReply list_reply(std::vector<RedisReply> list) {
  return {.kind = RedisReply::Kind::kList, .list = std::move(list)};
}

bool takes_memory(const std::string& command) { return command == "HSET" || command == "SET"; }
bool changes_keys(const std::string& command) {
  return takes_memory(command) || command == "HDEL" || command == "DEL" || command == "RENAME";
}

size_t bytes_of_hash(const Redis::Hash& hash) {
  size_t bytes = 0;
  for (const auto& [field, value] : hash) bytes += field.size() + value.size();
  return bytes;
}

}  // namespace

size_t Redis::bytes_of(const Keys& keys) {
  size_t bytes = 0;
  for (const auto& [name, hash] : keys) bytes += bytes_of_hash(hash);
  return bytes;
}

void Redis::set(State state) {
  if (state.lazy != state_.lazy) synced_ = state.lazy ? std::optional(keys_) : std::nullopt;
  state_ = std::move(state);
}

void Redis::start(node::Instant loaded) {
  if (std::exchange(running_, true)) return;
  ++starts_;
  loaded_ = loaded;
}

void Redis::kill() {
  running_ = false;
  clients_.clear();
  if (synced_) keys_ = *synced_;
}

void Redis::replace_disk(Keys keys) {
  keys_ = std::move(keys);
  if (synced_) synced_ = keys_;
}

void Redis::evict() {
  const auto smaller = [](const auto& a, const auto& b) { return bytes_of_hash(a.second) < bytes_of_hash(b.second); };
  if (!keys_.empty()) keys_.erase(std::max_element(keys_.begin(), keys_.end(), smaller));
}

int64_t Redis::connect(node::Instant now) {
  clients_[++last_client_].spoke = now;
  return last_client_;
}

std::optional<RedisReply> Redis::execute(node::Instant now, int64_t client, const Words& words) {
  const auto found = clients_.find(client);
  if (found == clients_.end()) return std::nullopt;
  Client& asker = found->second;
  asker.spoke = now;
  const std::string& command = words.front();
  if (command == "CLIENT") return about_clients(now, client, words);
  if (command == "INFO" || command == "CONFIG") return about_settings(words);
  if (command == "EXEC") return exec(asker);
  if (command == "MULTI") asker.in_multi = true;
  if (command == "MULTI" || command == "SELECT") return text_reply("OK");
  if (std::string refusal = refusal_of(now, command); !refusal.empty()) {
    asker.aborted = asker.in_multi;
    return error_reply(std::move(refusal));
  }
  if (!asker.in_multi) return changes_keys(command) ? write(words) : read(words);
  asker.queued.push_back(words);
  return text_reply("QUEUED");
}

std::string Redis::refusal_of(node::Instant now, const std::string& command) const {
  if (now < loaded_) return "LOADING the dataset is still being loaded";
  if (takes_memory(command) && state_.room != SIZE_MAX && bytes_of(keys_) > state_.room)
    return "OOM used memory exceeds maxmemory";
  return changes_keys(command) || state_.refusal.starts_with("MASTERDOWN") ? state_.refusal : "";
}

RedisReply Redis::about_clients(node::Instant now, int64_t client, const Words& words) {
  if (words[1] == "ID") return number_reply(client);
  if (words[1] == "KILL") return number_reply(clients_.erase(std::stoll(words.back())));
  if (words[1] == "SETNAME") {
    clients_[client].name = words.back();
    return text_reply("OK");
  }
  std::string list;
  for (const auto& [id, each] : clients_) {
    list += fmt::format("id={} name={} idle={} db=0\n", id, each.name, (now - each.spoke) / std::chrono::seconds(1));
  }
  return text_reply(list);
}

RedisReply Redis::about_settings(const Words& words) const {
  if (words.front() == "INFO") {
    return text_reply(
        fmt::format("run_id:{}\r\nmaxmemory_policy:{}\r\n", starts_, state_.evicts ? "allkeys-lru" : "noeviction"));
  }
  const Hash settings = {
      {"appendonly", "yes"}, {"appendfsync", "always"}, {"no-appendfsync-on-rewrite", state_.lazy ? "yes" : "no"}};
  const auto found = settings.find(words.back());
  return found == settings.end() ? list_reply({}) : list_reply({text_reply(found->first), text_reply(found->second)});
}

RedisReply Redis::exec(Client& client) {
  const Client before = std::exchange(client, {client.spoke, client.name});
  if (before.aborted) return error_reply("EXECABORT a command was refused");
  std::vector<RedisReply> replies;
  for (const Words& words : before.queued) replies.push_back(changes_keys(words.front()) ? write(words) : read(words));
  if (state_.evicts) evict();
  return list_reply(std::move(replies));
}

RedisReply Redis::read(const Words& words) const {
  static const Hash kNoFields;
  const std::string& command = words.front();
  const auto key = words.size() > 1 ? keys_.find(words[1]) : keys_.end();
  const Hash& hash = key == keys_.end() ? kNoFields : key->second;
  const auto value_of = [&hash](const std::string& field) {
    const auto found = hash.find(field);
    return found == hash.end() ? RedisReply() : text_reply(found->second);
  };
  if (command == "GET") return value_of("");
  if (command == "HLEN") return number_reply(hash.size());
  if (command == "EXISTS") {
    return number_reply(
        std::count_if(words.begin() + 1, words.end(), [&](auto& name) { return keys_.contains(name); }));
  }
  std::vector<RedisReply> found;
  if (command == "HMGET") {
    std::transform(words.begin() + 2, words.end(), std::back_inserter(found), value_of);
    return list_reply(std::move(found));
  }
  if (command != "HSCAN") return error_reply("ERR " + command + " is not simulated");
  // A cursor is ">" followed by the name of the next field. The ">" keeps a cursor distinct from "0", which starts and
  // ends a scan.
  auto next = hash.lower_bound(words[2].substr(1));
  for (; next != hash.end() && found.size() < 2 * kScannedAtOnce; ++next) {
    found.push_back(text_reply(next->first));
    found.push_back(text_reply(next->second));
  }
  return list_reply({text_reply(next == hash.end() ? "0" : ">" + next->first), list_reply(std::move(found))});
}

RedisReply Redis::write(const Words& words) {
  const std::string& command = words.front();
  if (command == "SET") {
    keys_[words[1]] = {{"", words[2]}};
    return text_reply("OK");
  }
  if (command == "RENAME") {
    const auto moved = keys_.extract(words[1]);
    if (moved.empty()) return error_reply("ERR no such key");
    keys_[words[2]] = std::move(moved.mapped());
    return text_reply("OK");
  }
  size_t count = 0;
  if (command == "DEL") {
    for (size_t i = 1; i < words.size(); ++i) count += keys_.erase(words[i]);
    return number_reply(count);
  }
  Hash& hash = keys_[words[1]];
  if (command == "HSET") {
    for (size_t i = 2; i + 1 < words.size(); i += 2) count += hash.insert_or_assign(words[i], words[i + 1]).second;
  } else {
    for (size_t i = 2; i < words.size(); ++i) count += hash.erase(words[i]);
  }
  if (hash.empty()) keys_.erase(words[1]);
  return number_reply(count);
}

}  // namespace harness::sim

#include "node/runtime/redis_storage.h"

#include <fmt/format.h>
#include <hiredis/hiredis.h>
#include <sys/time.h>
#include <sys/un.h>

#include <algorithm>
#include <array>
#include <atomic>
#include <charconv>
#include <cstdlib>
#include <functional>
#include <set>
#include <sstream>
#include <thread>
#include <unordered_map>
#include <utility>
#include <vector>

#include "node/runtime/log.h"

namespace node {

namespace {

using std::chrono::milliseconds;
using Clock = std::chrono::steady_clock;
using Command = std::vector<std::string_view>;

constexpr std::string_view kClientName = "dynamo-node";
constexpr std::array<std::string_view, 3> kHashes = {"dynamo:records", "dynamo:hints", "dynamo:state"};
// The image is written back beside the old hashes, which it then replaces in one step.
constexpr std::array<std::string_view, 3> kNewNames = {"dynamo:records:new", "dynamo:hints:new", "dynamo:state:new"};

constexpr std::string_view kVersionKey = "dynamo:version";

constexpr milliseconds kFirstPause{5};
constexpr milliseconds kLongestPause{250};
constexpr milliseconds kSilence{250};             // of the node; then it asks whether Redis is still there
constexpr milliseconds kStart{3000};              // to be there at all when the node starts
constexpr milliseconds kLongestRefusal{600'000};  // a state that passes may last so long: LOADING, READONLY …
constexpr milliseconds kWatched{3000};            // a node that lives has said something by then; a killed one is gone
constexpr int kSilentSeconds = 5;                 // and one that has said nothing for so long is dead
constexpr size_t kCommandsAtOnce = 4096;          // while the image is written back

// What Redis answers while it cannot do something that it will be able to do again.
constexpr std::array<std::string_view, 8> kPassing = {"LOADING",    "BUSY",     "MISCONF",     "READONLY",
                                                      "NOREPLICAS", "TRYAGAIN", "CLUSTERDOWN", "MASTERDOWN"};

struct FreeContext {
  void operator()(redisContext* context) const { redisFree(context); }
};
struct FreeReply {
  void operator()(redisReply* reply) const { freeReplyObject(reply); }
};
using ReplyPtr = std::unique_ptr<redisReply, FreeReply>;

struct Trouble {
  enum class Kind {
    kLasting,   // another try does not help
    kAway,      // nothing is heard of Redis
    kRefusing,  // Redis is there, and says that it cannot do this now
  };
  std::string what;
  Kind kind = Kind::kLasting;
};
template <class T>
using Result = tl::expected<T, Trouble>;

std::string_view text_of(const redisReply& reply) { return {reply.str, reply.len}; }

// Why the reply is none.
Result<void> check(const redisReply& reply) {
  if (reply.type == REDIS_REPLY_ERROR) {
    const std::string what(text_of(reply));
    const bool passes = std::find(kPassing.begin(), kPassing.end(), what.substr(0, what.find(' '))) != kPassing.end();
    return tl::unexpected(Trouble{what, passes ? Trouble::Kind::kRefusing : Trouble::Kind::kLasting});
  }
  for (size_t i = 0; i < reply.elements; ++i) {
    if (Result<void> element = check(*reply.element[i]); !element) return element;
  }
  return {};
}

// What follows `label` up to the end of the line, or of the word.
std::string_view after(std::string_view text, std::string_view label, const char* end) {
  const size_t at = text.find(label);
  if (at == std::string_view::npos) return {};
  text.remove_prefix(at + label.size());
  return text.substr(0, text.find_first_of(end));
}

size_t index_of(Table table) { return static_cast<size_t>(table); }

class RedisStorage : public Storage {
 public:
  explicit RedisStorage(RedisOptions options) : options_(std::move(options)) {}

  tl::expected<void, std::string> open() {
    if (auto there = persevere([this] { return read_settings(); }, std::min(kStart, options_.patience)); !there)
      return there;
    const auto began = Clock::now();
    return persevere([this, began] { return find_no_other_node(began); },
                     kStart + std::chrono::seconds(kSilentSeconds));
  }

  tl::expected<void, std::string> read(const Take& take) override {
    if (auto done = persevere([this] { return read_image(); }, options_.patience); !done) return done;
    loaded_ = true;
    auto spoke = Clock::now();
    for (const Table table : kTables) {
      for (const auto& [key, value] : image_[index_of(table)]) {
        take({table, key, value});
        if (Clock::now() - spoke < kSilence) continue;
        if (auto done = commit({}); !done) return done;  // whoever takes its items slowly is not dead
        spoke = Clock::now();
      }
    }
    return {};
  }

  // Sent again after a loss: to write the same twice does no harm.
  tl::expected<void, std::string> commit(const std::vector<Persist>& batch) override {
    if (auto done = persevere([&] { return transact(batch); }, options_.patience); !done) return done;
    for (const Persist& persist : batch) {
      auto& image = image_[index_of(persist.table)];
      if (persist.value) {
        image.insert_or_assign(persist.key, *persist.value);
      } else {
        image.erase(persist.key);
      }
    }
    if (!loaded_ || sizes_ == image_sizes()) return {};
    log("has lost a part of what it held, or was given more");
    return persevere([this] { return mend(); }, options_.patience);
  }

  void hurry() override { hurried_ = true; }

  std::optional<milliseconds> longest_silence() const override { return kSilence; }

  std::string describe() const override { return fmt::format("redis at {}, {}", options_.address.text(), durability_); }

 private:
  // ---- Tries, until one succeeds, one fails for good, or patience with a silent Redis is at its end.
  tl::expected<void, std::string> persevere(const std::function<Result<void>()>& action, milliseconds patience) {
    const auto began = Clock::now();
    auto heard = began;
    for (milliseconds pause = kFirstPause;; pause = std::min(2 * pause, kLongestPause)) {
      Result<void> done = connect();
      if (done) done = action();
      if (done) {
        if (std::exchange(complained_, false)) log("is back");
        return {};
      }
      connection_.reset();
      const Trouble& trouble = done.error();
      const bool refuses = trouble.kind == Trouble::Kind::kRefusing && !hurried_;
      const auto deadline = refuses ? began + kLongestRefusal : heard + patience;
      if (trouble.kind == Trouble::Kind::kLasting || Clock::now() + pause > deadline) {
        return tl::unexpected(fmt::format("redis at {}: {}", options_.address.text(), trouble.what));
      }
      if (refuses) heard = Clock::now();
      if ((loaded_ || refuses) && !std::exchange(complained_, true)) {
        log((refuses ? "is waited for: " : "is away: ") + trouble.what);
      }
      std::this_thread::sleep_for(pause);
    }
  }

  void log(const std::string& text) const {
    log_line(options_.name, fmt::format("redis at {} {}", options_.address.text(), text));
  }

  // ---- One connection

  Result<void> connect() {
    if (connection_) return {};
    const RedisAddress& address = options_.address;
    const timeval limit{options_.patience.count() / 1000, options_.patience.count() % 1000 * 1000};
    connection_.reset(address.path.empty() ? redisConnectWithTimeout(address.host.c_str(), address.port, limit)
                                           : redisConnectUnixWithTimeout(address.path.c_str(), limit));
    if (!connection_) return tl::unexpected(Trouble{"no memory for a connection"});
    if (connection_->err != 0) return lost();
    redisSetTimeout(connection_.get(), limit);
    if (auto named = ask({"CLIENT", "SETNAME", kClientName}); !named) return tl::unexpected(named.error());
    if (auto selected = ask({"SELECT", std::to_string(address.database)}); !selected) {
      return tl::unexpected(selected.error());
    }
    const auto info = ask({"INFO", "server"});
    if (!info) return tl::unexpected(info.error());
    const std::string run_id(after(text_of(**info), "run_id:", "\r\n"));
    if (loaded_) {
      // Whoever was silent for too long may have been taken for dead.
      if (Result<void> alone = find_no_other_node(Clock::now()); !alone) return alone;
      if (run_id != run_id_) {
        log("is another process than before");
        if (Result<void> mended = mend(); !mended) return mended;
      }
    }
    run_id_ = run_id;
    return {};
  }

  tl::unexpected<Trouble> lost() const { return tl::unexpected(Trouble{connection_->errstr, Trouble::Kind::kAway}); }

  void send(const Command& words) {
    word_starts_.clear();
    word_sizes_.clear();
    for (const std::string_view word : words) {
      word_starts_.push_back(word.data());
      word_sizes_.push_back(word.size());
    }
    redisAppendCommandArgv(connection_.get(), static_cast<int>(words.size()), word_starts_.data(), word_sizes_.data());
  }

  // The last reply to `count` requests, if none of them is an error.
  Result<ReplyPtr> receive(size_t count) {
    ReplyPtr last;
    Result<void> all;
    for (size_t i = 0; i < count; ++i) {
      void* raw = nullptr;
      if (redisGetReply(connection_.get(), &raw) != REDIS_OK) return lost();
      last.reset(static_cast<redisReply*>(raw));
      if (all) all = check(*last);
    }
    if (!all) return tl::unexpected(all.error());
    return last;
  }

  Result<ReplyPtr> ask(const Command& words) {
    send(words);
    return receive(1);
  }

  void write(Table table, std::string_view key, const std::string* value) {
    const std::string_view hash = kHashes[index_of(table)];
    if (value != nullptr) {
      send({"HSET", hash, key, *value});
    } else {
      send({"HDEL", hash, key});
    }
  }

  // Neighbours that do the same to the same table go as one command. Returns how many commands were sent.
  size_t write(const std::vector<Persist>& batch) {
    constexpr size_t kMostWords = 256;
    size_t commands = 0;
    for (auto item = batch.begin(); item != batch.end(); ++commands) {
      const Table table = item->table;
      const bool sets = item->value.has_value();
      Command words{sets ? "HSET" : "HDEL", kHashes[index_of(table)]};
      do {
        words.push_back(item->key);
        if (const auto& value = item->value) words.push_back(*value);
      } while (++item != batch.end() && item->table == table && item->value.has_value() == sets &&
               words.size() < kMostWords);
      send(words);
    }
    return commands;
  }

  // Also tells how much each table holds then: eviction or a FLUSHALL show there.
  Result<void> transact(const std::vector<Persist>& batch) {
    send({"MULTI"});
    const size_t writes = write(batch);
    for (const std::string_view hash : kHashes) send({"HLEN", hash});
    send({"EXEC"});
    const auto done = receive(writes + kHashes.size() + 2);
    if (!done) return tl::unexpected(done.error());
    const redisReply& replies = **done;
    if (replies.elements != writes + kHashes.size()) return tl::unexpected(Trouble{"EXEC did not do all"});
    for (size_t table = 0; table < sizes_.size(); ++table) {
      sizes_[table] = static_cast<size_t>(replies.element[writes + table]->integer);
    }
    return {};
  }

  // ---- The image

  Result<void> read_version() {
    const auto found = ask({"GET", kVersionKey});
    if (!found) return tl::unexpected(found.error());
    if ((*found)->type == REDIS_REPLY_NIL) return note_version();
    return check_storage_version(text_of(**found)).map_error([](const std::string& why) { return Trouble{why}; });
  }

  Result<void> note_version() {
    return ask({"SET", kVersionKey, std::to_string(kStorageVersion)}).map([](const ReplyPtr&) {});
  }

  Result<void> read_image() {
    if (auto known = read_version(); !known) return known;
    for (const Table table : kTables) {
      auto& image = image_[index_of(table)];
      image.clear();
      const auto take = [&image](std::string_view key, std::string_view value) {
        image.insert_or_assign(std::string(key), std::string(value));
      };
      if (auto done = scan(table, take); !done) return done;
    }
    return {};
  }

  // An item may come twice.
  Result<void> scan(Table table, const std::function<void(std::string_view key, std::string_view value)>& take) {
    std::string cursor = "0";
    do {
      const auto page = ask({"HSCAN", kHashes[index_of(table)], cursor, "COUNT", "4000"});
      if (!page) return tl::unexpected(page.error());
      cursor = text_of(*(*page)->element[0]);
      const redisReply& pairs = *(*page)->element[1];
      for (size_t i = 0; i + 1 < pairs.elements; i += 2)
        take(text_of(*pairs.element[i]), text_of(*pairs.element[i + 1]));
    } while (cursor != "0");
    return {};
  }

  using Sizes = std::array<size_t, kTables.size()>;
  Sizes image_sizes() const {
    Sizes sizes{};
    for (size_t table = 0; table < sizes.size(); ++table) sizes[table] = image_[table].size();
    return sizes;
  }

  // An item that Redis does not hold as the image does. No value: the image has none.
  struct Difference {
    Table table;
    std::string key;
    const std::string* value;
  };

  // Makes what Redis holds the image again, in one step. What it has need not be written: for a second image beside it
  // there may be no memory.
  Result<void> mend() {
    const auto found = find_differences();
    if (!found) return tl::unexpected(found.error());
    const std::vector<Difference>& differences = *found;
    const Sizes sizes = image_sizes();
    if (!differences.empty()) {
      const size_t all = sizes[0] + sizes[1] + sizes[2];
      if (Result<void> done = differences.size() > all / 2 ? write_image() : write(differences); !done) return done;
    }
    log(fmt::format("holds {} records and {} hints again: {} items were written back", sizes[0], sizes[1],
                    differences.size()));
    return {};
  }

  Result<void> write(const std::vector<Difference>& differences) {
    send({"MULTI"});
    for (const Difference& difference : differences) write(difference.table, difference.key, difference.value);
    send({"SET", kVersionKey, std::to_string(kStorageVersion)});
    send({"EXEC"});
    return receive(differences.size() + 3).map([](const ReplyPtr&) {});
  }

  Result<std::vector<Difference>> find_differences() {
    std::vector<Difference> differences;
    for (const Table table : kTables) {
      const auto held = compare(table, differences);
      if (!held) return tl::unexpected(held.error());
      const auto size = ask({"HLEN", kHashes[index_of(table)]});
      if (!size) return tl::unexpected(size.error());
      if (static_cast<size_t>((*size)->integer) == *held) continue;
      if (auto done = find_strangers(table, differences); !done) return tl::unexpected(done.error());
    }
    return differences;
  }

  // How many keys of the image Redis holds, with whatever value.
  Result<size_t> compare(Table table, std::vector<Difference>& differences) {
    constexpr size_t kKeysAtOnce = 1000, kBytesAtOnce = size_t{4} << 20;
    const auto& image = image_[index_of(table)];
    size_t held = 0;
    for (auto next = image.begin(); next != image.end();) {
      const auto first = next;
      Command words = {"HMGET", kHashes[index_of(table)]};
      for (size_t bytes = 0; next != image.end() && words.size() < kKeysAtOnce && bytes < kBytesAtOnce; ++next) {
        words.push_back(next->first);
        bytes += next->second.size();
      }
      const auto values = ask(words);
      if (!values) return tl::unexpected(values.error());
      size_t at = 0;
      for (auto item = first; item != next; ++item, ++at) {
        const redisReply& value = *(*values)->element[at];
        held += value.type != REDIS_REPLY_NIL;
        if (value.type == REDIS_REPLY_NIL || text_of(value) != item->second) {
          differences.push_back({table, item->first, &item->second});
        }
      }
    }
    return held;
  }

  // Keys that the image does not have.
  Result<void> find_strangers(Table table, std::vector<Difference>& differences) {
    std::set<std::string> strangers;  // a key may come twice
    auto done = scan(table, [&](std::string_view key, std::string_view) {
      std::string name(key);
      if (image_[index_of(table)].count(name) == 0) strangers.insert(std::move(name));
    });
    for (const std::string& stranger : strangers) differences.push_back({table, stranger, nullptr});
    return done;
  }

  // All of it or nothing, whoever dies meanwhile.
  Result<void> write_image() {
    send({"DEL", kNewNames[0], kNewNames[1], kNewNames[2]});
    size_t sent = 1;
    for (size_t table = 0; table < kTables.size(); ++table) {
      for (const auto& [key, value] : image_[table]) {
        send({"HSET", kNewNames[table], key, value});
        if (++sent < kCommandsAtOnce) continue;
        if (auto taken = receive(std::exchange(sent, 0)); !taken) return tl::unexpected(taken.error());
      }
    }
    send({"MULTI"});
    for (size_t table = 0; table < kTables.size(); ++table) {
      if (image_[table].empty()) {
        send({"DEL", kHashes[table]});
      } else {
        send({"RENAME", kNewNames[table], kHashes[table]});
      }
    }
    send({"SET", kVersionKey, std::to_string(kStorageVersion)});
    send({"EXEC"});
    return receive(sent + kTables.size() + 3).map([](const ReplyPtr&) {});
  }

  // ---- At the start

  // A connection is the lock: it ends with the process that holds it, but not with a host that lost its power. So a
  // node that lives speaks all the time, and the connection of one that does not is closed. `since`: when this was
  // asked first.
  Result<void> find_no_other_node(Clock::time_point since) {
    const auto self = ask({"CLIENT", "ID"});
    if (!self) return tl::unexpected(self.error());
    const auto list = ask({"CLIENT", "LIST"});
    if (!list) return tl::unexpected(list.error());
    std::istringstream lines{std::string(text_of(**list))};
    for (std::string line; std::getline(lines, line);) {
      const auto field = [&line](std::string_view label) { return std::string(after(line, label, " ")); };
      const std::string id = field("id=");
      if (field(" name=") != kClientName || field(" db=") != std::to_string(options_.address.database) ||
          id == std::to_string((*self)->integer)) {
        continue;
      }
      const int silent = std::atoi(field(" idle=").c_str());
      if (silent >= kSilentSeconds) {
        if (const auto closed = ask({"CLIENT", "KILL", "ID", id}); !closed) return tl::unexpected(closed.error());
        log(fmt::format("had a connection of a node that was silent for {} s; it is closed", silent));
        continue;
      }
      const bool lives = silent < 2 && Clock::now() - since > kWatched;
      return tl::unexpected(Trouble{"in use by another node; every node needs a Redis of its own",
                                    lives ? Trouble::Kind::kLasting : Trouble::Kind::kAway});
    }
    return {};
  }

  // How Redis is set, as far as it tells: with some settings it cannot keep what a node promises.
  Result<void> read_settings() {
    const auto info = ask({"INFO"});
    if (!info) return tl::unexpected(info.error());
    const std::string policy(after(text_of(**info), "maxmemory_policy:", "\r\n"));
    if (policy.starts_with("allkeys-")) {
      return refused("maxmemory-policy " + policy, "noeviction",
                     "it deletes acknowledged data when its memory is full");
    }
    if (after(text_of(**info), "redis_mode:", "\r\n") == "cluster") {
      return refused("cluster-enabled yes", "no", "what a node writes at once would have to be on one of its shards");
    }
    const auto setting = [this](std::string_view name) -> Result<std::string> {
      const auto reply = ask({"CONFIG", "GET", name});
      if (!reply) return tl::unexpected(reply.error());
      return (*reply)->elements == 2 ? std::string(text_of(*(*reply)->element[1])) : "";
    };
    const auto append_only = setting("appendonly"), sync = setting("appendfsync"),
               lazy = setting("no-appendfsync-on-rewrite");
    for (const auto* each : {&append_only, &sync, &lazy}) {
      if (*each) continue;
      if (each->error().kind != Trouble::Kind::kLasting) return tl::unexpected(each->error());
      durability_ = "which does not tell what it keeps: " + each->error().what;
      return {};
    }
    if (*append_only == "yes" && *sync != "no" && *lazy == "yes") {
      return refused("no-appendfsync-on-rewrite yes", "no",
                     fmt::format("appendfsync {} does not hold while it rewrites its file", *sync));
    }
    durability_ = describe(*append_only == "yes", *sync);
    return {};
  }

  static tl::unexpected<Trouble> refused(const std::string& setting, std::string_view instead, const std::string& why) {
    return tl::unexpected(Trouble{fmt::format("its setting {} is refused: {}. Set it to {}", setting, why, instead)});
  }

  static std::string describe(bool append_only, const std::string& sync) {
    if (!append_only) return "appendonly no: when it restarts, only this node's memory has what was acknowledged";
    if (sync == "always") return "appendfsync always: what is acknowledged survives power loss";
    return fmt::format("appendfsync {}: power loss, or a kill of it, may undo {} of what was acknowledged", sync,
                       sync == "everysec" ? "up to two seconds" : "an unknown part");
  }

  const RedisOptions options_;
  std::unique_ptr<redisContext, FreeContext> connection_;
  std::vector<const char*> word_starts_;  // kept for their memory
  std::vector<size_t> word_sizes_;
  std::string run_id_;  // of the process that holds the image
  std::string durability_;
  bool loaded_ = false;
  bool complained_ = false;
  std::atomic<bool> hurried_ = false;
  Sizes sizes_{};                                                                   // of its tables, as Redis told last
  std::array<std::unordered_map<std::string, std::string>, kTables.size()> image_;  // by table
};

}  // namespace

std::string RedisAddress::text() const {
  return (path.empty() ? fmt::format("{}:{}", host, port) : path) + (database == 0 ? "" : fmt::format("/{}", database));
}

tl::expected<RedisAddress, std::string> parse_redis_url(std::string_view url) {
  constexpr std::string_view kUnix = "redis+unix://", kTcp = "redis://";
  const auto wrong = [url](std::string_view why) {
    return tl::unexpected(fmt::format("'{}' is no redis://HOST:PORT[/DB] and no redis+unix:///PATH: {}", url, why));
  };
  const auto number = [](std::string_view text, int most) {
    int value = -1;
    const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), value);
    return error == std::errc() && end == text.data() + text.size() && value <= most ? value : -1;
  };
  RedisAddress address;
  if (url.substr(0, kUnix.size()) == kUnix) {
    address.path = url.substr(kUnix.size());
    if (address.path.empty() || address.path[0] != '/') return wrong("the path does not begin with /");
    constexpr size_t kMostBytes = sizeof sockaddr_un::sun_path - 1;
    if (address.path.size() > kMostBytes) {
      return wrong(fmt::format("the path has {} bytes, at most {} are possible", address.path.size(), kMostBytes));
    }
    return address;
  }
  if (url.substr(0, kTcp.size()) != kTcp) return wrong("it begins otherwise");
  url.remove_prefix(kTcp.size());
  const size_t slash = url.find('/');
  const std::string_view place = url.substr(0, slash);
  const size_t colon = place.rfind(':');
  if (colon == std::string_view::npos || colon == 0) return wrong("no HOST:PORT");
  address.host = place.substr(0, colon);
  address.port = number(place.substr(colon + 1), 65535);
  if (address.port < 1) return wrong("the port is none of 1 to 65535");
  if (slash != std::string_view::npos) address.database = number(url.substr(slash + 1), 1 << 20);
  if (address.database < 0) return wrong("the database is no number");
  return address;
}

tl::expected<std::unique_ptr<Storage>, std::string> open_redis_storage(RedisOptions options) {
  auto storage = std::make_unique<RedisStorage>(std::move(options));
  if (auto opened = storage->open(); !opened) return tl::unexpected(opened.error());
  return storage;
}

}  // namespace node

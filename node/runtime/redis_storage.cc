#include "node/runtime/redis_storage.h"

#include <fmt/format.h>
#include <hiredis/hiredis.h>
#include <sys/time.h>
#include <sys/un.h>

#include <charconv>
#include <thread>
#include <utility>
#include <vector>

#include "node/runtime/log.h"
#include "node/runtime/redis_keeper.h"

namespace node {

namespace {

RedisReply reply_of(const redisReply& raw) {
  using Kind = RedisReply::Kind;
  if (raw.type == REDIS_REPLY_NIL) return {};
  if (raw.type == REDIS_REPLY_INTEGER) return {.kind = Kind::kNumber, .number = raw.integer};
  if (raw.type != REDIS_REPLY_ARRAY)
    return {raw.type == REDIS_REPLY_ERROR ? Kind::kError : Kind::kText, {raw.str, raw.len}};
  RedisReply reply{Kind::kList};
  reply.list.reserve(raw.elements);
  for (size_t i = 0; i < raw.elements; ++i) reply.list.push_back(reply_of(*raw.element[i]));
  return reply;
}

class HiredisLink : public RedisLink {
 public:
  explicit HiredisLink(RedisOptions options) : options_(std::move(options)) {}

  RedisResult<void> connect() override {
    const RedisAddress& address = options_.address;
    const timeval limit{options_.timeout.count() / 1000, options_.timeout.count() % 1000 * 1000};
    connection_.reset(address.path.empty() ? redisConnectWithTimeout(address.host.c_str(), address.port, limit)
                                           : redisConnectUnixWithTimeout(address.path.c_str(), limit));
    if (!connection_) return std::unexpected(RedisTrouble{"no memory for a connection"});
    if (connection_->err != 0) return lost();
    redisSetTimeout(connection_.get(), limit);
    return {};
  }

  void close() override { connection_.reset(); }

  void send(const Command& words) override {
    word_starts_.clear();
    word_sizes_.clear();
    for (const std::string_view word : words) {
      word_starts_.push_back(word.data());
      word_sizes_.push_back(word.size());
    }
    redisAppendCommandArgv(connection_.get(), static_cast<int>(words.size()), word_starts_.data(), word_sizes_.data());
  }

  RedisResult<RedisReply> next_reply() override {
    void* raw = nullptr;
    if (redisGetReply(connection_.get(), &raw) != REDIS_OK) return lost();
    RedisReply reply = reply_of(*static_cast<redisReply*>(raw));
    freeReplyObject(raw);
    return reply;
  }

  Instant now() const override { return std::chrono::steady_clock::now().time_since_epoch(); }

  void log(const std::string& text) override {
    log_line(options_.name, fmt::format("redis at {} {}", options_.address.text(), text));
  }

 private:
  std::unexpected<RedisTrouble> lost() const {
    return std::unexpected(RedisTrouble{connection_->errstr, RedisTrouble::Kind::kAway});
  }

  const RedisOptions options_;
  std::unique_ptr<redisContext, void (*)(redisContext*)> connection_{nullptr, redisFree};
  std::vector<const char*> word_starts_;  // this vector and word_sizes_ are reused to avoid allocations
  std::vector<size_t> word_sizes_;
};

std::expected<void, std::string> retry_until_done(const std::function<RedisKeeper::Try()>& attempt) {
  while (true) {
    const RedisKeeper::Try tried = attempt();
    if (!tried) return std::unexpected(tried.error());
    const std::optional<Duration> pause = *tried;
    if (!pause) return {};
    std::this_thread::sleep_for(*pause);
  }
}

class RedisStorage : public Storage {
 public:
  explicit RedisStorage(const RedisOptions& options)
      : where_(options.address.text()), link_(options), keeper_(link_, options) {}

  std::expected<void, std::string> open() {
    return retry_until_done([this] { return keeper_.open(); });
  }

  std::expected<void, std::string> read(const Take& take) override {
    if (auto done = retry_until_done([this] { return keeper_.read(); }); !done) return done;
    Instant spoke = link_.now();
    for (const Table table : kReadingOrder) {
      for (const auto& [key, value] : keeper_.image().items(table)) {
        take({table, key, value});
        if (link_.now() - spoke < RedisKeeper::kSilence) continue;
        // Keep-alive, so that other nodes see that this Redis is in use.
        if (auto done = commit({}); !done) return done;
        spoke = link_.now();
      }
    }
    return {};
  }

  std::expected<void, std::string> commit(const std::vector<Persist>& batch) override {
    return retry_until_done([&] { return keeper_.commit(batch); });
  }

  void hurry() override { keeper_.hurry(); }
  std::optional<std::chrono::milliseconds> longest_silence() const override { return RedisKeeper::kSilence; }
  std::string describe() const override { return fmt::format("redis at {}, {}", where_, keeper_.durability()); }

 private:
  const std::string where_;
  HiredisLink link_;
  RedisKeeper keeper_;
};

}  // namespace

std::string RedisAddress::text() const {
  return (path.empty() ? fmt::format("{}:{}", host, port) : path) + (database == 0 ? "" : fmt::format("/{}", database));
}

std::expected<RedisAddress, std::string> parse_redis_url(std::string_view url) {
  constexpr std::string_view kUnix = "redis+unix://", kTcp = "redis://";
  const auto wrong = [url](std::string_view why) {
    return std::unexpected(fmt::format("'{}' is no redis://HOST:PORT[/DB] and no redis+unix:///PATH: {}", url, why));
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

std::unique_ptr<RedisLink> make_redis_link(const RedisOptions& options) {
  return std::make_unique<HiredisLink>(options);
}

std::expected<std::unique_ptr<Storage>, std::string> open_redis_storage(const RedisOptions& options) {
  auto storage = std::make_unique<RedisStorage>(options);
  if (auto opened = storage->open(); !opened) return std::unexpected(opened.error());
  return storage;
}

}  // namespace node

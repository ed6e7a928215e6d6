#include "harness/dynamo/simulation/redis_host.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <array>
#include <utility>

namespace harness::sim {

using node::RedisKeeper;
using node::RedisTrouble;

namespace {

enum RedisPurpose : uint64_t { kLoadingTime = 200, kLastCommand, kWhichRefusal };

constexpr uint64_t kLongestLoadMs = 100;
constexpr std::array kRefusals = {"MISCONF unable to save to disk", "READONLY this server is a replica",
                                  "NOREPLICAS too few replicas to write", "MASTERDOWN the link to the master is down"};

std::string hash_of_table(node::Table table) { return std::string(node::kRedisHashes[static_cast<size_t>(table)]); }

}  // namespace

RedisHost::RedisHost(World& world, int node, node::RedisOptions options)
    : world_(world), node_(node), options_(std::move(options)), timer_(world.queue(), [this] { next_attempt(); }) {
  world_.store_in(node_, this);
}

RedisHost::~RedisHost() { world_.store_in(node_, nullptr); }

// ---- Faults

void RedisHost::start_node() {
  start_redis();
  if (stage_ != Stage::kDown) return;
  stage_ = Stage::kOpening;
  unplugged_ = false;
  try_start();
}

void RedisHost::kill_node() { stage_ == Stage::kRunning ? world_.crash(node_) : node_ends(); }

void RedisHost::node_ends() {
  if (stage_ == Stage::kRunning && !world_.paused(node_)) {
    break_off_soon();
    (void)keeper_->commit(world_.disk(node_).syncing());
    commands_left_.reset();
  }
  close();
  keeper_.reset();
  stage_ = Stage::kDown;
  due_ = false;
  timer_.disarm();
  copy_redis_to_disk();
}

void RedisHost::start_redis() {
  const uint64_t takes = redis_.on_disk().empty() ? 0 : world_.draw_now(kLoadingTime, node_) % kLongestLoadMs;
  redis_.start(now() + std::chrono::milliseconds(takes));
}

void RedisHost::kill_redis(bool lose_data) {
  if (stage_ == Stage::kRunning) {
    break_off_soon();
    batch_is_due();
    commands_left_.reset();
  }
  redis_.kill();
  needs_check_ = true;
  if (lose_data) redis_.replace_disk({});
  emptied_ = emptied_ || lose_data;
  if (stage_ != Stage::kRunning) copy_redis_to_disk();
}

void RedisHost::take_disk() {
  redis_.kill();
  redis_.replace_disk(acknowledged({}));
}

bool RedisHost::inflict(Fault fault) {
  const bool restarts = redis_.running() &&
                        (fault == Fault::kLruStorage || fault == Fault::kLazyStorage || fault == Fault::kTightStorage);
  if (restarts) kill_redis(false);
  Redis::State state = redis_.state();
  switch (fault) {
    case Fault::kGoodStorage:
      state = {};
      tight_ = false;
      break;
    case Fault::kStallStorage:
      state.refusal = kRefusals[world_.draw_now(kWhichRefusal, node_) % kRefusals.size()];
      break;
    case Fault::kLruStorage:
      state.evicts = true;
      break;
    case Fault::kLazyStorage:
      state.lazy = true;
      break;
    case Fault::kTightStorage:
      tight_ = true;
      break;
    case Fault::kEvictStorage:
      to_evict_ = true;
      break;
    case Fault::kUnplug:
      unplugged_ = true;
      break;
    default:  // not a fault of Redis
      break;
  }
  redis_.set(std::move(state));
  if (restarts) start_redis();
  needs_check_ = true;
  return restarts;
}

void RedisHost::count_if_failed(const RedisKeeper::Try& tried) {
  const bool badly_set = is_unsafe() || tight_ || !redis_.state().refusal.empty();
  if (badly_set && (!tried || tried->has_value())) ++failed_tries_;
}

// Arranges for the node's next write to Redis to be interrupted after a random number of commands. Usually the number
// is small, to hit an ordinary batch. Sometimes it is larger, to hit a rewrite of all the node's data.
void RedisHost::break_off_soon() {
  const uint64_t drawn = world_.draw_now(kLastCommand, node_);
  commands_left_ = (drawn >> 8) % (drawn % 2 == 0 ? 8 : 64);
}

// Sets maxmemory to 1.5 times the size of the node's data, plus 1 KiB.
void RedisHost::make_room(const std::vector<Persist>& batch) {
  constexpr size_t kLeastRoom = 1024;
  Redis::State state = redis_.state();
  state.room = kLeastRoom + std::max(Redis::bytes_of(acknowledged({})), Redis::bytes_of(acknowledged(batch))) * 3 / 2;
  redis_.set(std::move(state));
}

// ---- The node's storage thread

void RedisHost::batch_is_due() {
  due_ = world_.disk(node_).batch() > 0;
  next_attempt();
}

void RedisHost::next_attempt() {
  if (world_.paused(node_)) return timer_.arm(std::chrono::milliseconds(10));
  stage_ == Stage::kRunning ? try_commit() : try_start();
}

void RedisHost::try_start() {
  if (keeper_ == nullptr) keeper_ = std::make_unique<RedisKeeper>(static_cast<RedisLink&>(*this), options_);
  if (tight_) make_room({});
  const RedisKeeper::Try tried = stage_ == Stage::kOpening ? keeper_->open() : keeper_->read();
  count_if_failed(tried);
  if (!tried) {
    if (redis_.running() && !is_unsafe())
      world_.broke(node_,
                   "failed to restart although its Redis is healthy and no other node uses it. The node gave up with "
                   "the error \"" +
                       tried.error() + "\"");
    keeper_.reset();
    stage_ = Stage::kOpening;
    return timer_.arm(RedisKeeper::kSilence);
  }
  if (const std::optional<Duration> pause = *tried) return timer_.arm(*pause);
  if (std::exchange(stage_, Stage::kReading) == Stage::kOpening) return try_start();
  std::vector<StoredItem> image;
  for (const node::Table table : node::kTables) {
    for (const auto& [key, value] : keeper_->image().items(table)) image.push_back({table, key, value});
  }
  world_.replace_disk(node_, image, false);
  check_disk({});
  stage_ = Stage::kRunning;
  timer_.arm(RedisKeeper::kSilence);
  world_.start(node_);
}

// Names the hashes that take up memory beside the node's tables, as a sentence to append; or "".
static std::string surplus_in_words(const Redis::Keys& held, const Redis::Keys& wanted) {
  std::vector<std::string> names;
  for (const auto& [name, hash] : held) {
    if (!hash.contains("") && std::ranges::count(node::kTables, name, hash_of_table) == 0) names.push_back(name);
  }
  if (names.empty()) return "";
  return fmt::format(". Redis held {} bytes for {} bytes of data, because the node was writing a second copy to {}",
                     Redis::bytes_of(held), Redis::bytes_of(wanted), fmt::join(names, ", "));
}

void RedisHost::try_commit() {
  static const std::vector<Persist> kNoBatch;
  const std::vector<Persist>& batch = due_ ? world_.disk(node_).syncing() : kNoBatch;
  const bool undisturbed = redis_.running() && !commands_left_;
  if (tight_) make_room(batch);
  // Make Redis evict one of the node's tables only at a moment when the node will notice at once. The node is not
  // designed to handle evictions at other times.
  const bool evicts = undisturbed && !needs_check_ && redis_.serves(now()) && std::exchange(to_evict_, false);
  if (evicts) {
    redis_.evict();
    ++evictions_;
  }
  const RedisKeeper::Try tried = keeper_->commit(batch);
  count_if_failed(tried);
  if (!tried) {
    if (undisturbed)
      world_.broke(node_, "exited on a Redis error, although it should have kept running. The error was: " +
                              tried.error() + surplus_in_words(redis_.on_disk(), acknowledged(batch)));
    return world_.fail_disk(node_, tried.error());
  }
  timer_.arm(tried->value_or(RedisKeeper::kSilence));
  if (tried->has_value()) return;
  if (needs_check_ || evicts) check_disk(batch);
  needs_check_ = is_unsafe();
  emptied_ = due_ = false;
  if (!batch.empty()) world_.batch_is_durable(node_);
}

// ---- Comparing acknowledged writes with Redis's contents

Redis::Keys RedisHost::acknowledged(const std::vector<Persist>& batch) const {
  Redis::Keys keys;
  for (StoredItem& item : world_.disk(node_).image()) keys[hash_of_table(item.table)][item.key] = std::move(item.value);
  for (const Persist& persist : batch) {
    Redis::Hash& hash = keys[hash_of_table(persist.table)];
    if (persist.value) {
      hash[persist.key] = *persist.value;
    } else {
      hash.erase(persist.key);
    }
  }
  std::erase_if(keys, [](const auto& key) { return key.second.empty(); });
  return keys;
}

void RedisHost::check_disk(const std::vector<Persist>& batch) {
  Redis::Keys wanted = acknowledged(batch), held = redis_.on_disk();
  const char* why = redis_.state().evicts ? "Redis was configured to evict keys, and the node used it anyway"
                    : redis_.state().lazy ? "Redis was configured not to sync, and the node used it anyway"
                                          : "After a fault of Redis, the node went on without writing that data again";
  for (const node::Table table : node::kTables) {
    const std::string hash = hash_of_table(table);
    if (wanted[hash] == held[hash]) continue;
    world_.broke(node_,
                 "acknowledged data that its Redis storage does not have on disk (Redis key " + hash + "). " + why);
  }
}

void RedisHost::copy_redis_to_disk() {
  std::vector<StoredItem> image;
  for (const node::Table table : node::kTables) {
    const auto hash = redis_.on_disk().find(hash_of_table(table));
    if (hash == redis_.on_disk().end()) continue;
    for (const auto& [key, value] : hash->second) image.push_back({table, key, value});
  }
  world_.replace_disk(node_, image, std::exchange(emptied_, false));
}

// ---- The connection

node::RedisResult<void> RedisHost::connect() {
  if (!redis_.running()) return std::unexpected(RedisTrouble{"Connection refused", RedisTrouble::Kind::kAway});
  client_ = redis_.connect(now());
  return {};
}

void RedisHost::close() {
  if (!unplugged_) redis_.close(client_);
  client_ = 0;
  replies_.clear();
}

void RedisHost::send(const Command& words) {
  if (commands_left_ == 0u) return;
  std::optional<node::RedisReply> reply = redis_.execute(now(), client_, {words.begin(), words.end()});
  // An interrupted write loses the reply to its last command.
  const bool last = commands_left_ && --*commands_left_ == 0;
  if (reply && !last) replies_.push_back(std::move(*reply));
}

node::RedisResult<node::RedisReply> RedisHost::next_reply() {
  if (replies_.empty()) return std::unexpected(RedisTrouble{"Connection reset by peer", RedisTrouble::Kind::kAway});
  node::RedisReply reply = std::move(replies_.front());
  replies_.pop_front();
  return reply;
}

}  // namespace harness::sim

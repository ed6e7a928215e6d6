#include "node/runtime/redis_storage.h"

#include <gtest/gtest.h>
#include <hiredis/hiredis.h>

#include <condition_variable>
#include <csignal>
#include <filesystem>
#include <mutex>
#include <string>

#include "node/runtime/storage_thread.h"
#include "tests/node/runtime/load_all.h"
#include "tests/node/runtime/redis_server.h"

namespace node {
namespace {

using std::chrono::milliseconds;

std::string refusal(std::string_view url) {
  const auto address = parse_redis_url(url);
  return address ? "accepted: " + address->text() : address.error().substr(address.error().rfind(": ") + 2);
}

TEST(RedisUrl, NamesAPlaceOrIsRefusedWithTheReason) {
  EXPECT_EQ(refusal("redis://127.0.0.1:6379"), "accepted: 127.0.0.1:6379");
  EXPECT_EQ(refusal("redis://db.example:1/7"), "accepted: db.example:1/7");
  EXPECT_EQ(refusal("redis+unix:///run/redis.sock"), "accepted: /run/redis.sock");
  EXPECT_EQ(refusal("rocksdb"), "it begins otherwise");
  EXPECT_EQ(refusal("redis://localhost"), "no HOST:PORT");
  EXPECT_EQ(refusal("redis://:6379"), "no HOST:PORT");
  EXPECT_EQ(refusal("redis://a:65536"), "the port is none of 1 to 65535");
  EXPECT_EQ(refusal("redis://a:6379/x"), "the database is no number");
  EXPECT_EQ(refusal("redis+unix://socket"), "the path does not begin with /");
  EXPECT_EQ(refusal("redis+unix:///" + std::string(200, 'x')), "the path has 201 bytes, at most 107 are possible");
}

std::unique_ptr<Storage> open(const RedisServer& server, milliseconds timeout = milliseconds(10'000)) {
  server.ask("PING");  // wait for the server, which may take longer than `timeout` to start
  auto storage =
      open_redis_storage({.address = server.address(), .name = "n1", .timeout = timeout, .allow_unsynced = true});
  if (!storage) throw std::runtime_error(storage.error());
  if (auto image = load_all(**storage); !image) throw std::runtime_error(image.error());
  return std::move(*storage);
}

std::vector<Persist> item(uint64_t number, const std::string& key, const std::string& value) {
  return {{number, Table::kRecords, key, value}};
}

TEST(RedisStorage, SaysWhatItsRedisKeeps) {
  EXPECT_NE(open(RedisServer("always"))->describe().find("appendfsync always: what is acknowledged survives power"),
            std::string::npos);
  EXPECT_NE(open(RedisServer("everysec"))->describe().find("may undo up to two seconds"), std::string::npos);
  EXPECT_NE(open(RedisServer(""))->describe().find("only this node's memory has"), std::string::npos);
}

TEST(RedisStorage, RefusesARedisThatDoesNotSyncEveryWrite) {
  for (const char* sync : {"", "no", "everysec"}) {
    const RedisServer server(sync);
    const auto storage = open_redis_storage({.address = server.address(), .name = "n1"});
    ASSERT_FALSE(storage) << sync;
    EXPECT_NE(storage.error().find("appendfsync always, or accept the risk with --allow-unsynced"), std::string::npos);
  }
}

TEST(RedisStorage, RefusesARedisThatHidesItsSettings) {
  const RedisServer server;
  ASSERT_EQ(server.ask("ACL SETUSER default -config"), "OK");
  const auto storage = open_redis_storage({.address = server.address(), .name = "n1"});
  ASSERT_FALSE(storage);
  EXPECT_NE(storage.error().find("does not tell whether it syncs"), std::string::npos) << storage.error();
}

// If a node's Redis storage is wiped, the node writes its data back.
TEST(RedisStorage, WritesItsImageBackWhenRedisLostIt) {
  RedisServer server("");
  const auto storage = open(server);
  ASSERT_TRUE(storage->commit(item(1, "a", "1")));
  ASSERT_TRUE(storage->commit({{2, Table::kHints, "h", "x"}, {3, Table::kHints, "h", std::nullopt}}));
  server.kill();
  server.start();
  ASSERT_TRUE(storage->commit(item(4, "b", "2")));
  EXPECT_EQ(server.ask("HLEN dynamo:records"), "2");
  EXPECT_EQ(server.ask("HGET dynamo:records a"), "1");
  EXPECT_EQ(server.ask("DBSIZE"), "2") << "records and the version of the format: nothing else is left over";
  EXPECT_EQ(server.ask("GET dynamo:version"), "2");
}

TEST(RedisStorage, WhatRedisFoundOnItsDiskGivesWayToTheImage) {
  RedisServer server;
  const auto storage = open(server);
  ASSERT_TRUE(storage->commit(item(1, "a", "old")));
  ASSERT_TRUE(storage->commit({{2, Table::kHints, "h", "x"}}));
  ASSERT_TRUE(storage->commit(item(3, "a", "new")));
  // Simulate a Redis that loses its last second of writes in the crash.
  server.ask("HSET dynamo:records a old");
  server.ask("HSET dynamo:records never there");
  server.kill();
  server.start();
  ASSERT_TRUE(storage->commit({{4, Table::kHints, "h", std::nullopt}}));
  EXPECT_EQ(server.ask("HGETALL dynamo:records"), "[a new]");
  EXPECT_EQ(server.ask("EXISTS dynamo:hints"), "0");
}

TEST(RedisStorage, AStartFreesTheMemoryOfAnInterruptedRewrite) {
  const RedisServer server;
  server.ask("SETRANGE dynamo:hints:new 20000000 x");
  server.ask("CONFIG SET maxmemory 10000000");
  EXPECT_TRUE(open(server)->commit(item(1, "a", "1")));
  EXPECT_EQ(server.ask("DBSIZE"), "2") << "records and the version of the format";
}

TEST(RedisStorage, ARestartedRedisLosesTheRemainsOfARewriteAlsoIfNothingDiffers) {
  RedisServer server;
  const auto storage = open(server);
  ASSERT_TRUE(storage->commit(item(1, "a", "1")));
  ASSERT_EQ(server.ask("HSET dynamo:records:new a 1"), "1");
  server.kill();
  server.start();
  ASSERT_TRUE(storage->commit({}));
  EXPECT_EQ(server.ask("EXISTS dynamo:records:new"), "0");
}

TEST(RedisStorage, ARedisThatRefusesWritesCanBeReadAtTheStart) {
  const RedisServer server;
  ASSERT_TRUE(open(server)->commit(item(1, "a", "1")));
  server.ask("CONFIG SET min-replicas-to-write 1");
  const auto storage = open_redis_storage({.address = server.address(), .name = "n1"});
  ASSERT_TRUE(storage) << storage.error();
  (*storage)->hurry();  // or a refused write would be repeated for ten minutes
  EXPECT_EQ(load_all(**storage).value().size(), 1u);
}

TEST(RedisStorage, AnImageOfManyPagesComesBackWhole) {
  RedisServer server("");
  constexpr int kItems = 20'000;
  {
    const auto storage = open(server);
    std::vector<Persist> batch;
    for (int i = 1; i <= kItems; ++i) {
      batch.push_back({static_cast<uint64_t>(i), Table::kRecords, "key" + std::to_string(i), std::string(100, 'v')});
    }
    ASSERT_TRUE(storage->commit(batch));
    server.kill();
    server.start();
    ASSERT_TRUE(storage->commit({}));
    EXPECT_EQ(server.ask("HLEN dynamo:records"), std::to_string(kItems));
  }
  auto again = open_redis_storage({.address = server.address(), .name = "n1", .allow_unsynced = true});
  ASSERT_TRUE(again) << again.error();
  EXPECT_EQ(load_all(**again).value().size(), static_cast<size_t>(kItems));
}

TEST(RedisStorage, AnEmptyRedisThatComesBackBeforeTheImageIsReadIsNoReasonToWrite) {
  RedisServer server;
  ASSERT_TRUE(open(server)->commit(item(1, "a", "1")));
  auto storage = open_redis_storage({.address = server.address(), .name = "n1"});
  ASSERT_TRUE(storage) << storage.error();
  server.kill();
  server.start();
  EXPECT_EQ(load_all(**storage).value().size(), 1u);
  EXPECT_EQ(server.ask("HGETALL dynamo:records"), "[a 1]");
}

TEST(RedisStorage, ARedisThatIsAwayAtTheStartGetsTheSameTimeout) {
  RedisServer server;
  server.kill();
  const auto began = std::chrono::steady_clock::now();
  EXPECT_FALSE(open_redis_storage({.address = server.address(), .name = "n1", .timeout = milliseconds(3'500)}));
  EXPECT_GT(std::chrono::steady_clock::now() - began, milliseconds(3'200));
}

TEST(RedisStorage, PatienceWithARedisThatIsAwayOrStuckEnds) {
  RedisServer server;
  {
    const auto storage = open(server, milliseconds(100));
    server.kill();
    const auto result = storage->commit(item(1, "a", "1"));
    ASSERT_FALSE(result);
    EXPECT_EQ(result.error(), "redis at " + server.address().text() + ": Connection refused");
  }
  server.start();
  server.ask("PING");
  const auto storage = open(server, milliseconds(100));
  server.signal(SIGSTOP);
  EXPECT_FALSE(storage->commit(item(1, "a", "1")));
}

TEST(RedisStorage, WhatRedisRefusesIsNotTriedAgain) {
  RedisServer server;
  const auto storage = open(server);
  server.ask("CONFIG SET maxmemory 1");
  const auto result = storage->commit({{1, Table::kRecords, "a", "1"}, {2, Table::kRecords, "b", "2"}});
  ASSERT_FALSE(result);
  EXPECT_NE(result.error().find("OOM"), std::string::npos) << result.error();
  EXPECT_EQ(server.ask("EXISTS dynamo:records"), "0") << "a failed batch leaves nothing behind";
}

// ---- The Redis settings that the storage requires

std::string refusal_with(const std::string& setting) {
  const RedisServer server;
  server.ask("CONFIG SET " + setting);
  const auto storage = open_redis_storage({.address = server.address(), .name = "n1"});
  return storage ? "accepted" : storage.error();
}

TEST(RedisStorage, SettingsThatBreakItsPromiseAreRefusedByName) {
  EXPECT_NE(refusal_with("maxmemory-policy allkeys-lru").find("maxmemory-policy allkeys-lru is refused"),
            std::string::npos);
  EXPECT_NE(refusal_with("no-appendfsync-on-rewrite yes").find("no-appendfsync-on-rewrite yes is refused"),
            std::string::npos);
  EXPECT_EQ(refusal_with("maxmemory-policy volatile-lru"), "accepted") << "nothing of a node's expires";
}

TEST(RedisStorage, ARedisThatComesBackWithSuchASettingIsWrittenNothing) {
  RedisServer server;
  const auto storage = open(server, milliseconds(300));
  server.kill();
  server.start();
  server.ask("CONFIG SET no-appendfsync-on-rewrite yes");
  storage->hurry();  // otherwise the commit would wait for an operator to fix the setting
  const auto result = storage->commit(item(1, "a", "1"));
  ASSERT_FALSE(result);
  EXPECT_NE(result.error().find("no-appendfsync-on-rewrite yes is refused"), std::string::npos) << result.error();
  EXPECT_EQ(server.ask("EXISTS dynamo:records"), "0");
}

// Expects the storage to keep retrying while Redis answers with `error`, and to succeed once the Redis command `end`
// has removed the cause.
void expect_timeout(const RedisServer& server, StorageThread& thread, const std::string& error, const char* end) {
  constexpr int kTries = 8;  // together, 8 tries take longer than the timeout for an unresponsive Redis
  const auto refused = [&, label = "errorstat_" + error + ":count="] {
    const std::string errors = server.ask("INFO errorstats");
    const size_t at = errors.find(label);
    return at == std::string::npos ? 0 : std::stoi(errors.substr(at + label.size()));
  };
  thread.submit(item(1, "a", "1"));
  while (refused() < kTries) std::this_thread::yield();
  EXPECT_TRUE(thread.collect().empty()) << end;
  server.ask(end);
  thread.wait_until_idle();
  const std::vector<Input> outcomes = thread.collect();
  ASSERT_EQ(outcomes.size(), 1u);
  EXPECT_TRUE(std::holds_alternative<Persisted>(outcomes[0])) << end;
  EXPECT_EQ(server.ask("HGETALL dynamo:records"), "[a 1]");
}

TEST(RedisStorage, WaitsForReplicasThatRedisLacks) {
  const RedisServer server;
  StorageThread thread(open(server, milliseconds(100)), [] {});
  server.ask("CONFIG SET min-replicas-to-write 1");
  expect_timeout(server, thread, "NOREPLICAS", "CONFIG SET min-replicas-to-write 0");
}

TEST(RedisStorage, WaitsForADiskThatRedisCannotSaveTo) {
  const RedisServer server;
  StorageThread thread(open(server, milliseconds(100)), [] {});
  const std::filesystem::path socket = server.address().path;
  // A directory with the name of Redis's dump file makes saving fail.
  std::filesystem::create_directory(socket.parent_path() / "dump.rdb");
  const std::unique_ptr<redisContext, void (*)(redisContext*)> context(redisConnectUnix(socket.c_str()), redisFree);
  freeReplyObject(redisCommand(context.get(), "CONFIG SET save %s", "3600 1"));
  server.ask("BGSAVE");
  while (server.ask("INFO persistence").find("rdb_last_bgsave_status:err") == std::string::npos) {
    std::this_thread::yield();
  }
  expect_timeout(server, thread, "MISCONF", "CONFIG SET stop-writes-on-bgsave-error no");
}

TEST(RedisStorage, ANodeThatEndsDoesNotWaitForThemToPass) {
  const RedisServer server;
  StorageThread thread(open(server, milliseconds(100)), [] {});
  server.ask("CONFIG SET min-replicas-to-write 1");
  thread.submit(item(1, "a", "1"));
  thread.hurry();
  thread.wait_until_idle();
  const std::vector<Input> outcomes = thread.collect();
  ASSERT_EQ(outcomes.size(), 1u);
  EXPECT_NE(std::get<PersistFailed>(outcomes[0]).reason.find("NOREPLICAS"), std::string::npos);
}

TEST(RedisStorage, WhatIsDeletedBeneathItComesBack) {
  const RedisServer server;
  const auto storage = open(server);
  ASSERT_TRUE(storage->commit({{1, Table::kRecords, "a", "1"}, {2, Table::kHints, "h", "x"}}));
  server.ask("FLUSHALL");
  ASSERT_TRUE(storage->commit({}));
  EXPECT_EQ(server.ask("HGETALL dynamo:records"), "[a 1]");
  server.ask("DEL dynamo:hints");
  ASSERT_TRUE(storage->commit(item(3, "b", "2")));
  EXPECT_EQ(server.ask("HGETALL dynamo:hints"), "[h x]");
  EXPECT_EQ(server.ask("HLEN dynamo:records"), "2");
}

// After Redis restarts, the node must write back only what Redis lacks. Redis may not have the memory for a second copy
// of all the data.
TEST(RedisStorage, ARestartedRedisThatHasAllIsWrittenNothing) {
  RedisServer server;
  const auto storage = open(server);
  std::vector<Persist> batch;
  for (uint64_t i = 1; i <= 2000; ++i) {
    batch.push_back({i, Table::kRecords, "key" + std::to_string(i), std::string(1000, 'v')});
  }
  ASSERT_TRUE(storage->commit(batch));
  server.ask("HDEL dynamo:records key7");
  server.kill();
  server.start();
  server.ask("CONFIG SET maxmemory 5mb");
  const auto done = storage->commit(item(2001, "last", "x"));
  EXPECT_TRUE(done) << done.error();
  EXPECT_EQ(server.ask("HLEN dynamo:records"), "2001");
}

// If a node's host loses power, Redis keeps the dead node's connection open for minutes. That connection must not keep
// a new node from starting.
TEST(RedisStorage, APredecessorThatIsSilentIsTakenForDead) {
  const RedisServer server;
  server.ask("PING");
  const std::unique_ptr<redisContext, void (*)(redisContext*)> dead(redisConnectUnix(server.address().path.c_str()),
                                                                    redisFree);
  ASSERT_EQ(dead->err, 0);
  const std::unique_ptr<void, void (*)(void*)> named(redisCommand(dead.get(), "CLIENT SETNAME dynamo-node"),
                                                     freeReplyObject);
  const auto storage = open_redis_storage({.address = server.address(), .name = "n1"});
  ASSERT_TRUE(storage) << storage.error();
  const std::unique_ptr<void, void (*)(void*)> reply(redisCommand(dead.get(), "PING"), freeReplyObject);
  EXPECT_EQ(reply, nullptr) << "its connection is closed: should it live after all, it hears of it";
}

// If Redis loses data while the node is idle, the node must notice the loss and write the data back.
TEST(RedisStorage, LooksAfterRedisWhileThereIsNothingToCommit) {
  RedisServer server("");
  StorageThread thread(open(server), [] {});
  thread.submit(item(1, "a", "1"));
  thread.wait_until_idle();
  server.kill();
  server.start();
  while (server.ask("HGET dynamo:records a") != "1") std::this_thread::yield();
}

TEST(RedisStorage, ARedisThatStaysAwayFailsTheStorageEvenWhenNothingIsCommitted) {
  RedisServer server;
  std::mutex mutex;
  std::condition_variable woken;
  bool awake = false;
  StorageThread thread(open(server, milliseconds(50)), [&] {
    const std::lock_guard lock(mutex);
    awake = true;
    woken.notify_all();
  });
  thread.submit(item(1, "a", "1"));
  thread.wait_until_idle();
  thread.collect();
  server.kill();
  for (std::vector<Input> outcomes; outcomes.empty(); outcomes = thread.collect()) {
    std::unique_lock lock(mutex);
    woken.wait(lock, [&] { return std::exchange(awake, false); });
    outcomes = thread.collect();
    if (outcomes.empty()) continue;
    EXPECT_EQ(std::get<PersistFailed>(outcomes.back()).from, 2u);
    break;
  }
}

}  // namespace
}  // namespace node

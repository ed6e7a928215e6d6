// The simulated Redis must answer as a real one does.
#include "harness/dynamo/simulation/redis.h"

#include <gtest/gtest.h>

#include "harness/base/shell.h"
#include "tests/node/runtime/redis_server.h"

namespace harness::sim {
namespace {

// A reply as comparable text. An error is cut to its first word, because the node reads only that word.
std::string gist_of(const node::RedisReply& reply) {
  if (reply.kind == node::RedisReply::Kind::kError) return "-" + reply.text.substr(0, reply.text.find(' '));
  std::string gist =
      "[" + std::to_string(static_cast<int>(reply.kind)) + " " + reply.text + std::to_string(reply.number);
  for (const node::RedisReply& element : reply.list) gist += gist_of(element);
  return gist + "]";
}

class SimulatedRedis : public testing::Test {
 protected:
  void SetUp() override {
    real_.ask("PING");
    ASSERT_TRUE(link_->connect());
    simulated_.start({});
    client_ = simulated_.connect({});
    expect_alike({"HSET h a 1 b 2"});
  }

  // Sends the commands to the real and the simulated Redis, and expects equal replies. Returns the last reply.
  std::string expect_alike(const std::vector<std::string>& lines) {
    std::string real;
    for (const std::string& line : lines) {
      const Redis::Words words = words_of(line);
      link_->send({words.begin(), words.end()});
      real = gist_of(link_->next_reply().value());
      EXPECT_EQ(gist_of(simulated_.execute({}, client_, words).value()), real) << line;
    }
    return real;
  }

  void expect_refusal(const Redis::State& state, const std::string& error) {
    simulated_.set(state);
    EXPECT_EQ(expect_alike({"CLIENT SETNAME x", "SELECT 0", "HLEN h", "MULTI", "HSET h c 3"}), error);
    EXPECT_EQ(expect_alike({"EXEC"}), "-EXECABORT");
    expect_alike({"HMGET h a c", "HDEL h a", "CONFIG GET appendonly"});
  }

  node::RedisServer real_;
  std::unique_ptr<node::RedisLink> link_ = node::make_redis_link({.address = real_.address(), .name = "n1"});
  Redis simulated_;
  int64_t client_ = 0;
};

TEST_F(SimulatedRedis, AnswersAsARealOneDoes) {
  expect_alike({"GET v", "SET v 1", "GET v", "HSET h b 3 c 4", "HMGET h a x b", "HSCAN h 0 COUNT 9", "HSCAN none 0"});
  expect_alike(
      {"MULTI", "HDEL h a x", "RENAME h g", "HLEN h", "HLEN g", "EXEC", "HDEL g b c", "RENAME g h", "DEL g v"});
  expect_alike({"CONFIG GET appendfsync", "CONFIG GET no-appendfsync-on-rewrite", "CLIENT KILL ID 999"});
}

TEST_F(SimulatedRedis, LacksReplicasAsARealOneDoes) {
  real_.ask("CONFIG SET min-replicas-to-write 1");
  expect_refusal({.refusal = "NOREPLICAS"}, "-NOREPLICAS");
}

TEST_F(SimulatedRedis, IsFullAsARealOneIs) {
  real_.ask("CONFIG SET maxmemory 1");
  expect_refusal({.room = 1}, "-OOM");
}

}  // namespace
}  // namespace harness::sim

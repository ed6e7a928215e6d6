// Decides how a node uses Redis: it checks the server's settings, checks that no other node uses the server, and
// schedules retries. It never sleeps. Each call makes one attempt, and returns the delay before the next attempt.
//
// If Redis reports a temporary problem (loading, disk full, too few replicas), retries go on for a long time. If Redis
// does not answer, retries end soon. Unsafe settings are rejected at start-up. If Redis restarts with unsafe settings,
// the node writes nothing until they are fixed.
#pragma once

#include <atomic>
#include <functional>
#include <optional>
#include <string>

#include "node/runtime/redis_image.h"
#include "node/runtime/redis_storage.h"

namespace node {

class RedisKeeper {
 public:
  // The result of an attempt: nullopt if it succeeded, a delay after which to repeat the call, or an error if storage
  // has failed for good.
  using Try = std::expected<std::optional<Duration>, std::string>;
  // After this time without a batch, the caller commits an empty batch. The empty commit detects changes in Redis, and
  // shows that this node is alive.
  static constexpr std::chrono::milliseconds kSilence{250};

  RedisKeeper(RedisLink& link, RedisOptions options)
      : link_(link), options_(std::move(options)), hooks_(options_.bug), image_(link, hooks_) {}

  // Call open(), then read(), then commit() for each batch.
  Try open();
  Try read();
  Try commit(const std::vector<Persist>& batch);

  const RedisImage& image() const { return image_; }
  const std::string& durability() const { return durability_; }  // describes what this Redis keeps after a crash
  // Makes retries give up sooner: temporary Redis errors then get the same short time limit as a Redis that does not
  // answer. Called at shutdown, from any thread.
  void hurry() { hurried_ = true; }

 private:
  struct Waiting {
    Instant began;
    Instant heard;  // when Redis last answered
    Duration pause;
  };

  Try attempt(const std::function<RedisResult<void>()>& action, Duration timeout);
  RedisResult<void> connect();
  RedisResult<void> find_no_other_node(Instant since);
  RedisResult<std::string> read_settings();
  std::unexpected<RedisTrouble> refused(std::string why) const;

  RedisLink& link_;
  const RedisOptions options_;
  const RuntimeHooks hooks_;
  RedisImage image_;
  std::optional<Waiting> waiting_;  // set if the previous attempt failed
  std::optional<Instant> reached_;  // when Redis was first reached with safe settings
  std::string run_id_;              // run_id of the Redis process that holds this node's data
  std::string greeted_;             // run_id of the last Redis process mentioned in the log
  std::string durability_;
  bool connected_ = false;
  std::string complaint_;  // the last log line about the current problem
  std::atomic<bool> hurried_ = false;
};

}  // namespace node

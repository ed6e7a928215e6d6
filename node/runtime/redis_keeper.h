// Keeps a node's image in a Redis through all that happens to a server: decides which Redis can be trusted, who may use
// it, and how long a trouble is waited for. It never waits itself: a call is one try, and says when to make the next.
//
// A Redis that answers that it cannot do something now (it loads, its disk is full, it lacks replicas) is waited for;
// one that is silent is not, for long. Settings with which Redis could not keep its word are refused at the start; a
// Redis that comes back with them is written nothing until they are changed.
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
  // Nothing: it is done. A time: make the same call again after it. Error: the storage has failed, and why.
  using Try = tl::expected<std::optional<Duration>, std::string>;
  // After so long without a batch an empty one is due: it shows a Redis that has changed, and that this node lives.
  static constexpr std::chrono::milliseconds kSilence{250};

  RedisKeeper(RedisLink& link, RedisOptions options)
      : link_(link), options_(std::move(options)), image_(link, options_.bug) {}

  // In this order.
  Try open();
  Try read();
  Try commit(const std::vector<Persist>& batch);

  const RedisImage& image() const { return image_; }
  const std::string& durability() const { return durability_; }  // of the Redis that was opened, in words
  void hurry() { hurried_ = true; }  // from any thread: a Redis that refuses is waited for no longer than a silent one

 private:
  struct Waiting {
    Instant began;
    Instant heard;  // of Redis, last
    Duration pause;
  };

  Try attempt(const std::function<RedisResult<void>()>& action, Duration patience);
  RedisResult<void> connect();
  RedisResult<void> find_no_other_node(Instant since);
  RedisResult<std::string> read_settings();
  tl::unexpected<RedisTrouble> refused(const std::string& setting, std::string_view instead,
                                       const std::string& why) const;

  RedisLink& link_;
  const RedisOptions options_;
  RedisImage image_;
  std::optional<Waiting> waiting_;  // the try before has failed
  std::optional<Instant> reached_;  // when Redis was first found fit
  std::string run_id_;              // of the process that holds the image
  std::string greeted_;             // run_id of the last one that the log tells of
  std::string durability_;
  bool connected_ = false;
  std::string complaint_;  // in the log, about the trouble that lasts
  std::atomic<bool> hurried_ = false;
};

}  // namespace node

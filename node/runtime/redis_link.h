// All that storage in a Redis needs of the world: a connection, a clock and a log. A node has them from hiredis and the
// system (redis_storage.h); the simulated world has its own, so that the same code meets its faults.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <tl/expected.hpp>
#include <vector>

#include "node/base/time.h"

namespace node {

struct RedisReply {
  enum class Kind { kNil, kText, kNumber, kList, kError };
  Kind kind = Kind::kNil;
  std::string text = {};  // of an error, too
  int64_t number = 0;
  std::vector<RedisReply> list = {};
};

struct RedisTrouble {
  enum class Kind {
    kLasting,   // another try does not help
    kAway,      // nothing is heard of Redis
    kRefusing,  // Redis is there, and cannot do this now
  };
  std::string what;
  Kind kind = Kind::kLasting;
};
template <class T>
using RedisResult = tl::expected<T, RedisTrouble>;

class RedisLink {
 public:
  using Command = std::vector<std::string_view>;

  virtual ~RedisLink() = default;
  virtual RedisResult<void> connect() = 0;
  virtual void close() = 0;
  virtual void send(const Command& words) = 0;       // at the latest when a reply is awaited
  virtual RedisResult<RedisReply> next_reply() = 0;  // an error that Redis answers is a reply here
  virtual Instant now() const = 0;
  virtual void log(const std::string& text) = 0;  // the rest of a sentence about this Redis: "is back"

  // The last reply to `count` commands, if none of them is an error.
  RedisResult<RedisReply> receive(size_t count);
  RedisResult<RedisReply> ask(const Command& words);
};

}  // namespace node

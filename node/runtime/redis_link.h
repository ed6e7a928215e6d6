// The I/O that the Redis storage needs: a connection, a clock and a log. A real node implements it with hiredis
// (redis_storage.h). The simulator has its own implementation, so that the same storage code is tested under faults.
#pragma once

#include <cstdint>
#include <expected>
#include <string>
#include <string_view>
#include <vector>

#include "node/base/time.h"

namespace node {

struct RedisReply {
  enum class Kind { kNil, kText, kNumber, kList, kError };
  Kind kind = Kind::kNil;
  std::string text = {};  // the value for kText, or the message for kError
  int64_t number = 0;
  std::vector<RedisReply> list = {};
};

struct RedisTrouble {
  enum class Kind {
    kLasting,   // permanent: retrying does not help
    kAway,      // Redis does not answer
    kRefusing,  // Redis answers with a temporary error
  };
  std::string what;
  Kind kind = Kind::kLasting;
};
template <class T>
using RedisResult = std::expected<T, RedisTrouble>;

class RedisLink {
 public:
  using Command = std::vector<std::string_view>;

  virtual ~RedisLink() = default;
  virtual RedisResult<void> connect() = 0;
  virtual void close() = 0;
  virtual void send(const Command& words) = 0;       // may buffer the command until next_reply()
  virtual RedisResult<RedisReply> next_reply() = 0;  // an error reply from Redis is returned as a value
  virtual Instant now() const = 0;
  // Logs a line that consists of this Redis's name followed by `text`, for example "is back".
  virtual void log(const std::string& text) = 0;

  // Reads `count` replies. Returns the last one, or the first error among them.
  RedisResult<RedisReply> receive(size_t count);
  RedisResult<RedisReply> ask(const Command& words);
};

}  // namespace node

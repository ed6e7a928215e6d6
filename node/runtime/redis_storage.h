// Stores the node's data in a Redis server that no other node uses. A batch counts as on disk once Redis has answered,
// so durability depends on Redis's appendfsync setting. This file does the socket I/O and sleeps between retries. The
// retry policy is in redis_keeper.h.
#pragma once

#include <chrono>
#include <expected>
#include <memory>
#include <string>
#include <string_view>

#include "node/runtime/redis_link.h"
#include "node/runtime/storage.h"
#include "node/testing/bugs.h"

namespace node {

// redis://HOST:PORT, redis://HOST:PORT/DB or redis+unix:///PATH
struct RedisAddress {
  std::string host;
  int port = 0;
  std::string path;  // path of a Unix socket, instead of host and port
  int database = 0;

  std::string text() const;  // "127.0.0.1:6379" or the path, for log and error messages
};
std::expected<RedisAddress, std::string> parse_redis_url(std::string_view url);

struct RedisOptions {
  RedisAddress address;
  std::string name;  // this node's name, for log lines
  // Storage fails if Redis is unreachable or silent for longer than this.
  std::chrono::milliseconds timeout{10'000};
  bool allow_unsynced = false;  // as Process::allow_unsynced
  Bug bug = Bug::kNone;
};

std::unique_ptr<RedisLink> make_redis_link(const RedisOptions& options);  // the returned link is not connected yet

// Opens the storage in Redis. An error gives the address and the reason, for example that Redis is unreachable or used
// by another node.
std::expected<std::unique_ptr<Storage>, std::string> open_redis_storage(const RedisOptions& options);

}  // namespace node

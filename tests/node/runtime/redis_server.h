// A private redis-server for one test, on a Unix socket in a temporary directory. The destructor stops the server and
// removes the directory.
#pragma once

#include <sys/types.h>

#include <string>

#include "node/runtime/redis_storage.h"

namespace node {

class RedisServer {
 public:
  // `sync` is the server's setting `appendfsync`. If `sync` is "", the server keeps no append-only file.
  explicit RedisServer(const std::string& sync = "always");
  ~RedisServer();
  RedisServer(const RedisServer&) = delete;
  RedisServer& operator=(const RedisServer&) = delete;

  void start();
  void signal(int number) const;
  void kill();  // kills the server, and waits for its process to end
  void wipe();  // deletes the server's files

  RedisAddress address() const;
  std::string url() const { return "redis+unix://" + directory_ + "/socket"; }
  // Sends one command over a new connection, waiting for the server to be up. Arrays are returned as "[a b]".
  std::string ask(const std::string& command) const;

 private:
  const std::string sync_;
  std::string directory_;
  pid_t pid_ = 0;
};

}  // namespace node

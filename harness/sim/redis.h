// A simulated Redis with appendfsync always: the commands that a node's storage uses, and the states in which a real
// one refuses them or does not keep its word. A test sends the same commands to a real one, and compares.
//
// Left out: other databases than 0, expiry, the memory that clients' buffers take.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "node/runtime/redis_link.h"

namespace harness::sim {

class Redis {
 public:
  using Words = std::vector<std::string>;
  using Hash = std::map<std::string, std::string>;
  using Keys = std::map<std::string, Hash>;  // a string is a hash with one field, whose name is empty

  struct State {
    bool evicts = false;  // maxmemory-policy allkeys-lru, and memory is full: each transaction costs the largest key
    bool lazy = false;    // no-appendfsync-on-rewrite yes, and a rewrite runs: nothing is synced
    std::string refusal = {};  // the error that every write gets; MASTERDOWN: every read, too
    size_t room = SIZE_MAX;    // maxmemory, in bytes of fields and values
  };
  const State& state() const { return state_; }
  void set(State state);

  bool running() const { return running_; }
  void start(node::Instant loaded);  // answers LOADING until then
  void kill();                       // as by a power failure: connections and what was not synced are gone
  bool serves(node::Instant now) const { return running_ && now >= loaded_ && state_.refusal.empty(); }
  const Keys& on_disk() const { return synced_ ? *synced_ : keys_; }
  void replace_disk(Keys keys);  // while it does not run
  void evict();                  // the largest key

  int64_t connect(node::Instant now);  // while it runs; returns the client's id
  void close(int64_t client) { clients_.erase(client); }
  // Nothing: the connection is closed.
  std::optional<node::RedisReply> execute(node::Instant now, int64_t client, const Words& words);

  static size_t bytes_of(const Keys& keys);

 private:
  struct Client {
    node::Instant spoke{0};
    std::string name = {};
    bool in_multi = false;
    bool aborted = false;  // a command since MULTI was refused
    std::vector<Words> queued = {};
  };
  std::string refusal_of(node::Instant now, const std::string& command) const;
  node::RedisReply about_clients(node::Instant now, int64_t client, const Words& words);
  node::RedisReply about_settings(const Words& words) const;
  node::RedisReply exec(Client& client);
  node::RedisReply read(const Words& words) const;
  node::RedisReply write(const Words& words);

  State state_;
  bool running_ = false;
  node::Instant loaded_{0};
  int starts_ = 0;
  Keys keys_;
  std::optional<Keys> synced_;  // while it is lazy
  std::map<int64_t, Client> clients_;
  int64_t last_client_ = 0;
};

}  // namespace harness::sim

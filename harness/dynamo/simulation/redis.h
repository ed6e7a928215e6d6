// A simulated Redis with `appendfsync always`. It has the commands that a node's storage uses, and the states in which
// a real Redis refuses them or loses data. tests/harness/dynamo/simulation/redis_test.cc compares it with a real one.
//
// Not modelled: databases other than 0, expiry, and the memory of client buffers.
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
  // Redis's data by key. A string is stored as a hash with one field, whose name is empty.
  using Keys = std::map<std::string, Hash>;

  struct State {
    bool evicts = false;       // models allkeys-lru with memory full: each transaction evicts the largest key
    bool lazy = false;         // models no-appendfsync-on-rewrite during an AOF rewrite: nothing is synced
    std::string refusal = {};  // if set, every write fails with this error; MASTERDOWN also fails reads
    size_t room = SIZE_MAX;    // maxmemory, in bytes of fields and values
  };
  const State& state() const { return state_; }
  void set(State state);

  bool running() const { return running_; }
  void start(node::Instant loaded);  // answers LOADING until the time `loaded`
  void kill();                       // like a power failure: loses connections and unsynced data
  bool serves(node::Instant now) const { return running_ && now >= loaded_ && state_.refusal.empty(); }
  const Keys& on_disk() const { return synced_ ? *synced_ : keys_; }
  void replace_disk(Keys keys);  // only while Redis is down
  void evict();                  // evicts the largest key

  int64_t connect(node::Instant now);  // only while Redis runs; returns the client's id
  void close(int64_t client) { clients_.erase(client); }
  // Returns the reply, or nothing if the client's connection is closed.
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
  // The keys on disk. Set only in the `lazy` state, in which the disk lags behind the keys in memory.
  std::optional<Keys> synced_;
  std::map<int64_t, Client> clients_;
  int64_t last_client_ = 0;
};

}  // namespace harness::sim

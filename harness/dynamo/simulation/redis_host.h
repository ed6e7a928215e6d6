// A simulated node that stores its data in a simulated Redis. It uses the same storage code as a real node, the class
// RedisKeeper (node/runtime/redis_keeper.h).
//
// The node also has a simulated Disk, which tracks the acknowledged writes: a batch becomes durable there when the
// RedisKeeper reports success. While the node is down, that Disk mirrors Redis. Two rules are checked:
//   - Whenever the RedisKeeper reports success, Redis's disk holds exactly what was acknowledged.
//   - The node gives up only if Redis is unreachable, or if it finds unsafe Redis settings when it starts. A failed
//     start is retried, as a supervisor would do.
//
// A write to Redis takes no virtual time, so a crash could never interrupt one by chance. To cover that case, the node
// makes one last write before each crash of the node or of Redis. That write is cut off after a random number of
// commands.
#pragma once

#include <deque>
#include <memory>
#include <utility>

#include "harness/dynamo/simulation/redis.h"
#include "harness/simulation/world/world.h"
#include "nemesis/action.h"
#include "node/runtime/redis_keeper.h"

namespace harness::sim {

class RedisHost : private StorageServer, private node::RedisLink {
 public:
  using Fault = nemesis::FaultEvent::Action;

  RedisHost(World& world, int node, node::RedisOptions options);
  ~RedisHost() override;
  RedisHost(const RedisHost&) = delete;
  RedisHost& operator=(const RedisHost&) = delete;

  void start_node();  // starts Redis, then starts the node once the node has opened its storage
  void kill_node();
  void start_redis();
  void kill_redis(bool lose_data);
  void take_disk();           // copies the node's simulated Disk to Redis; the node and Redis must both be down
  bool inflict(Fault fault);  // returns whether the fault restarted Redis

  // These functions each return a count since their last call. One counts the node's attempts to start or to write that
  // failed while Redis was misconfigured. The other counts the node's tables that Redis evicted.
  uint64_t take_failed_tries() { return std::exchange(failed_tries_, 0); }
  uint64_t take_evictions() { return std::exchange(evictions_, 0); }

 private:
  enum class Stage { kDown, kOpening, kReading, kRunning };

  void batch_is_due() override;
  void node_ends() override;

  node::RedisResult<void> connect() override;
  void close() override;
  void send(const Command& words) override;
  node::RedisResult<node::RedisReply> next_reply() override;
  Instant now() const override { return world_.queue().now(); }
  void log(const std::string& /*text*/) override {}

  void next_attempt();
  void try_start();
  void try_commit();
  void count_if_failed(const node::RedisKeeper::Try& tried);
  void break_off_soon();
  void make_room(const std::vector<Persist>& batch);
  void check_disk(const std::vector<Persist>& batch);
  void copy_redis_to_disk();
  Redis::Keys acknowledged(const std::vector<Persist>& batch) const;
  bool is_unsafe() const { return redis_.state().evicts || redis_.state().lazy; }

  World& world_;
  const int node_;
  const node::RedisOptions options_;
  EventQueue::Timer timer_;
  Redis redis_;
  std::unique_ptr<node::RedisKeeper> keeper_;
  Stage stage_ = Stage::kDown;
  bool due_ = false;  // the current batch of the node's disk waits to be committed to Redis

  int64_t client_ = 0;
  std::deque<node::RedisReply> replies_;
  std::optional<uint64_t> commands_left_;  // Redis commands left until the current write is interrupted

  bool tight_ = false;
  bool to_evict_ = false;
  bool unplugged_ = false;    // Redis does not notice when the node's connection closes
  bool emptied_ = false;      // Redis has lost its data, and has not got it back yet
  bool needs_check_ = false;  // a fault has struck since Redis's disk was last checked
  uint64_t failed_tries_ = 0;
  uint64_t evictions_ = 0;
};

}  // namespace harness::sim

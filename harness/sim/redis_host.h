// A simulated node that stores in a simulated Redis, through the code that a real one uses
// (node/runtime/redis_keeper.h).
//
// The node's disk in the world stands for what was acknowledged: a batch is durable there when the keeper says so.
// While the node is down it holds what Redis does. Two rules are watched:
//   - whenever the keeper says that it is done, the disk of Redis holds exactly what was acknowledged;
//   - the node gives up only on a Redis that is away, or at its start on one whose settings it must refuse. Such a
//   start
//     is tried again, as by a supervisor.
//
// A try takes no time. So that a crash of either side can fall into one, it comes after a last try that breaks off
// behind a drawn number of commands.
#pragma once

#include <deque>
#include <memory>
#include <utility>

#include "harness/sim/redis.h"
#include "harness/sim/world.h"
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

  void start_node();  // after Redis, and as soon as its storage is open
  void kill_node();
  void start_redis();
  void kill_redis(bool lose_data);
  void take_disk();           // both are down, and the node's disk in the world was replaced: Redis has the same
  bool inflict(Fault fault);  // true if that has restarted Redis

  // Since the last call: the node's tries to start or to store that failed while Redis was badly set; evicted tables.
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
  Instant now() const override { return world_.now(); }
  void log(const std::string& /*text*/) override {}

  void go_on();
  void try_start();
  void try_commit();
  void count_if_failed(const node::RedisKeeper::Try& tried);
  void break_off_soon();
  void make_room(const std::vector<Persist>& batch);
  void check_disk(const std::vector<Persist>& batch);
  void mirror();
  Redis::Keys acknowledged(const std::vector<Persist>& batch) const;
  bool is_unsafe() const { return redis_.state().evicts || redis_.state().lazy; }

  World& world_;
  const int node_;
  const node::RedisOptions options_;
  const World::TimerId timer_;
  Redis redis_;
  std::unique_ptr<node::RedisKeeper> keeper_;
  Stage stage_ = Stage::kDown;
  bool due_ = false;  // the batch that the disk is at

  int64_t client_ = 0;
  std::deque<node::RedisReply> replies_;
  std::optional<uint64_t> commands_left_;  // of a try that breaks off

  bool tight_ = false;
  bool to_evict_ = false;
  bool unplugged_ = false;  // the connection outlives the node
  bool emptied_ = false;    // Redis has lost its data, and not got it back yet
  bool hurt_ = false;       // since its disk was last compared
  uint64_t failed_tries_ = 0;
  uint64_t evictions_ = 0;
};

}  // namespace harness::sim

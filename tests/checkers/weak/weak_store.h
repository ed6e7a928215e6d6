// An in-memory model of a weakly consistent store. It does at random whatever its design allows, and shares no code
// with the checkers.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "checkers/history.h"
#include "workloads/workload.h"

namespace weak {

using checkers::Nanos;

inline constexpr Nanos kSettle = std::chrono::seconds(2);

enum class Resolution : uint8_t {
  kKeepAll,  // observed-remove, sums, siblings
  kUnion,
  kWallClock,
  kHybridClock,
  kVersions,  // a write gets the highest version that it has seen, plus one
};

enum class Bug : uint8_t {
  kNone,
  kAdditionReplacesAll,
  kRemovalEmpties,
  kRemovalIgnored,
  kVersionsComparedAsText,
  kOwnVersionsOnly,
  kClockBeyondItsError,
  kNoSync,
  kDropsSomeWrites,
  kCountsTwice,
  kCacheOutlivesSettleTime,
  kReadsOneReplica,
  kRemovalsNotLogged,
  kPurgesTombstones,
};

struct Design {
  std::string workload;
  Resolution resolution = Resolution::kKeepAll;
  size_t nodes = 3, copies = 3;
  bool quorums = false;           // operations ask a majority of the replicas, and not just one
  bool caches = false;            // nodes repeat their answer to a read for a while
  bool stand_ins = false;         // a node that reaches too few replicas uses its own copy, and keeps that for ever
  bool forwards = false;          // nodes pass some requests on
  bool local_base = false;        // a write is based on the node's own copy, without a read
  bool read_repair_only = false;  // what a partition has dropped is never sent again
  bool whole_seconds = false;     // of timestamps
  bool deletes = false;           // registers are deleted, too
  bool skips_absent = false;      // a deletion that finds no value leaves no tombstone
  bool tells_found = false;       // the answer to a removal says whether it has found anything
  Bug bug = Bug::kNone;

  bool has_items() const { return workload == "cart" || workload == "set"; }
  bool removes() const { return has_items() || deletes; }
  bool has_timestamps() const { return resolution >= Resolution::kWallClock; }
  bool has_fresh_reads() const { return quorums && !caches && !stand_ins; }
  checkers::Guarantees declaration() const;  // the strongest that the design keeps
};

// Runs actions in the order of virtual time.
class Timeline {
 public:
  Nanos now() const { return now_; }
  void after(Nanos delay, std::function<void()> action) { due_.emplace(now_ + delay, std::move(action)); }
  void pass(Nanos time);

 private:
  Nanos now_{0};
  std::multimap<Nanos, std::function<void()>> due_;
};

inline Nanos up_to(Nanos time, workloads::Random& random) { return Nanos(1 + random.below(time.count())); }

class Store {
 public:
  Store(const Design& design, Timeline& time, workloads::Random& random);

  // These have no effect and no result if the node reaches too few replicas.
  std::optional<checkers::Value> read(const std::string& key, size_t node);
  // Returns the tags or the siblings that the write has replaced.
  std::optional<checkers::List> write(const workloads::Operation& operation, size_t node);

  void partition(uint64_t one_side) { one_side_ = one_side; }  // one bit for each node
  void heal();
  void shift_clock(size_t node, Nanos by) { nodes_[node].clock_offset += by; }
  void cut_power();
  void lose_disk(size_t node) { nodes_[node].copies.clear(); }

 private:
  using Entries = std::map<std::string, checkers::Value>;  // the arguments of writes, by their tags
  using Copy = std::set<size_t>;                           // positions in versions_
  struct Version {
    Entries entries;                     // the whole value; with kKeepAll, only what the write has added
    std::set<std::string> removed = {};  // with kKeepAll
    Copy base = {};
    int64_t stamp = 0;
    Nanos written{0};
    bool is_removal = false;
  };
  struct Node {
    std::map<std::string, Copy> copies;
    std::map<std::string, std::pair<Nanos, Copy>> cache;
    std::map<std::string, int64_t> writes;
    Nanos clock_offset{0};
  };

  bool reaches(size_t from, size_t to) const { return (one_side_ >> from & 1) == (one_side_ >> to & 1); }
  bool is_replica(const std::string& key, size_t node) const;
  size_t coordinator(size_t node);
  std::vector<size_t> replicas_to_ask(const std::string& key, size_t node);
  Copy merge(const std::string& key, const std::vector<size_t>& nodes);
  void spread(const std::string& key, size_t from);
  void purge(const std::string& key, size_t tombstone);
  int64_t stamp(const std::string& key, size_t node, const Copy& seen);
  Entries resolve(const Copy& copy) const;
  checkers::Value as_answer(const Entries& entries) const;

  const Design design_;
  Timeline& time_;
  workloads::Random& random_;
  const Nanos max_lag_;
  std::vector<Node> nodes_;
  std::vector<Version> versions_;
  uint64_t one_side_ = 0;
};

}  // namespace weak

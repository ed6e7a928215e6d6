// The calls through which tests change what a node does. switches.h explains the four kinds of change, and this folder
// holds all their code.
//
// Outside this folder a hook is one line, in one of two forms:
//
//   hooks.lower_quorum(needed);                     may change its arguments
//   if (hooks.takes_over_repair(request)) return;   may skip or replace the code that follows
//
// In production a hook does nothing and returns false. So the correct node is the code without those lines, and a
// reader can skip them. tests/docs/minimal_node_test.py checks their form.
//
// Each class has the hooks of one part of the node; node_hooks.h and runtime_hooks.h have two more.
#pragma once

#include <algorithm>
#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "node/base/error.h"
#include "node/base/timers.h"
#include "node/testing/non_expanding.h"
#include "node/testing/switches.h"
#include "node/wire/command.h"
#include "node/wire/effects.h"
#include "node/wire/message.h"

namespace node {

class Coordinator;
class Paxos;
class RecordTable;
class Replica;
struct Applied;
struct Change;
struct Coordinating;
struct Request;
struct Step;
struct StoredKey;

// What a hook has put off until later. All hooks share one kind of timer, and NodeHooks::on_due() handles it.
struct Delayed {
  enum class What : uint64_t { kAnswer, kPersisted, kPersist };
  What what;
  uint64_t number;  // identifies the answer, or the journal write

  Timer timer() const { return {Timer::Kind::kTestHook, number << 2 | static_cast<uint64_t>(what)}; }
  static Delayed of(const Timer& timer) { return {static_cast<What>(timer.request & 3), timer.request >> 2}; }
};

// The hooks of the replica, and of the background work that shares it.
class ReplicaHooks {
 public:
  explicit ReplicaHooks(const Options& options) : on_(options) {}

  // ---- replica/ and client/
  void reuse_request_ids(const Options& options, Actor& incarnation) const;
  void show_early(const RecordTable& records, const StoredKey& key, std::string_view& shown) const;
  void ignore_staged(const RecordTable& records, const StoredKey& key, std::string_view& base) const;
  void treat_as_read(Access& access) const;

  // ---- handoff/
  void withhold_hints(bool& sends) const { sends = sends && !on_.has_plugin(plugin::Role::kHints); }
  // Tests of hinted handoff need a node to keep what belongs to other nodes. Passing it on would hide that a hint was
  // delivered to the wrong node.
  bool skips_readdressing() const { return on_.planted(Bug::kMisdeliverHints) || on_.has_plugin(plugin::Role::kHints); }
  void misdirect_hint(const Replica& replica, Instant now, NodeIndex& to) const;
  void expire_hints(Turn& turn, Replica& replica) const;
  void keep_delivered_hint(const RequestId& id, bool& drops) const { drops &= !on_.rare_path("deliver-again", id.n); }

  // ---- antientropy/
  bool skips_slot(Slot slot) const { return on_.planted(Bug::kSkipRange) && slot >= kSkippedFrom; }
  void shorten_range(unsigned& end) const;
  bool takes_over_reaping() const { return on_.has_plugin(plugin::Role::kTombstones); }
  void reap_early(unsigned& slots, bool& all_up, Duration& min_age) const;
  void ask_nobody(std::vector<NodeIndex>& voters) const;

  // ---- reconfiguration/
  void trust_old_disk(bool& old) const;
  void finish_join_early(Turn& turn, const Replica& replica, Paxos& paxos, const Change& change,
                         const Step& step) const;
  void serve_before_fetching(bool& gained) const;
  bool keeps_misplaced() const { return skips_readdressing() || on_.has_plugin(plugin::Role::kTables); }
  // Erases the records of the slots in `asked` without waiting until their homes have them.
  bool drops_early(auto& asked, auto drop) const {
    if (!on_.planted(Bug::kJoinLosesRange)) return false;
    for (const auto& entry : std::exchange(asked, {})) drop(entry.first);
    return true;
  }

 private:
  static constexpr unsigned kSkippedFrom = kSlots / 4 * 3;

  TestSwitches on_;
  mutable std::map<std::string, Instant> hints_seen_;  // for Bug::kExpireHints: since when each hint has been kept
};

// The hooks of the journal, and of the tables that write to it.
class JournalHooks {
 public:
  explicit JournalHooks(const Options& options) : on_(options) {}

  // Keeps the write from storage until release(). May pretend that it is on disk, by advancing `on_disk`.
  bool holds_back(Turn& turn, Timers& timers, Persist& persist, uint64_t& on_disk);
  void release(Turn& turn, uint64_t through);  // emits the writes that were held back, up to number `through`
  void spoil_digest(std::string_view bytes, uint64_t& digest) const;

 private:
  TestSwitches on_;
  std::deque<Persist> held_back_;
};

// The hook of one request. CoordinatorHooks::begin() switches it on.
struct RequestHooks {
  // Counts every copy towards W, also several on one node.
  template <typename Copies, typename Counts>
  void recount(const Copies& copies, Counts counts, size_t& holders) const {
    if (counts_copies) holders = static_cast<size_t>(std::count_if(copies.begin(), copies.end(), counts));
  }

  bool counts_copies = false;
};

class CoordinatorHooks {
 public:
  CoordinatorHooks(Coordinator& coordinator, const Options& options) : coordinator_(coordinator), on_(options) {}

  // ---- coordinator.cc
  void begin(Request& request) const;
  void shorten_hint_timeout(const Turn& turn, Request& request) const;
  // With non-expanding quorums, a request never contacts more replicas than those picked at its start.
  bool ignores_new_epoch() const { return on_.non_expanding(); }

  // ---- reading.cc
  void narrow_read(const Turn& turn, Request& request, std::vector<NodeIndex>& targets) const;
  bool skips_repair() const { return on_.non_expanding(); }
  void spoil_repair(const Request& request, std::string& repaired) const;
  bool takes_over_repair(const Request& request) const;
  bool awaits_other_repair(const Request& request) const;

  // ---- writing.cc
  void lower_quorum(size_t& needed) const;
  void skip_forwarding(const Request& request, NodeIndex& home) const;
  void ignore_quorum(const Command& command, const Record*& seen) const;
  void replace_base(const std::string& key, Record& local) const;
  void spoil_write(const Command& command, const Record& local, const Record* seen, const Coordinating& by,
                   Result<Applied>& applied);
  bool takes_over_write(Turn& turn, Request& request, const Record& delta);
  void narrow_write(const Turn& turn, const Request& request, std::vector<NodeIndex>& homes) const;

  // ---- forwarding.cc
  bool lets_anyone_coordinate() const { return on_.non_expanding(); }
  void forward_twice(Turn& turn, const Request& request);
  bool repeats_write(Turn& turn, const Request& request);

  // ---- For NodeHooks and a student's plug-in
  void on_loaded() { found_data_ = true; }
  // Replaces the built-in read repair if it is set. It is called when the answers to a read differ, and must call
  // on_repaired() to release the reply to the client.
  std::function<void(const Request& request)> repair_elsewhere;
  void on_repaired(Turn& turn, uint64_t request);

 private:
  void keep_few(const Turn& turn, const Request& request, size_t enough, std::vector<NodeIndex>& homes) const;

  Coordinator& coordinator_;
  TestSwitches on_;
  NonExpanding experiment_;
  std::map<std::string, uint64_t> write_counts_;  // by key; Bug::kReuseActor derives the next dot from this count
  bool found_data_ = false;                       // the node started with records or hints on its disk
};

}  // namespace node

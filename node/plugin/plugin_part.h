// Runs a student's plug-in (part.h) inside the node. This class implements plugin::Node on top of the replica, and
// reports events to the plug-in.
#pragma once

#include <deque>
#include <memory>
#include <utility>
#include <vector>

#include "node/coordinator/coordinator.h"
#include "node/plugin/part.h"
#include "node/reconfiguration/membership.h"

namespace node {

class PluginPart : private plugin::Node {
 public:
  PluginPart(Turn& turn, Replica& replica, Coordinator& coordinator, Membership& membership);

  void tick(Turn& turn);
  void on_message(Turn& turn, NodeIndex from, const PartMessage& message);
  void on_synced(Turn& turn, uint64_t through);
  void on_other_table(Turn& turn, NodeIndex from, uint64_t epoch);
  bool hears(Turn& turn, uint64_t epoch, bool request);
  // These two surround each Replica::settle(). The first runs a plug-in that replaces the journal. The second makes
  // the deferred calls into the plug-in: on_read(), and the callbacks passed to when_stored().
  void before_settle(Turn& turn);
  void after_settle(Turn& turn);

 private:
  using Name = plugin::Name;
  using Key = plugin::Key;
  using State = plugin::State;

  Name name() const override { return replica_.options().name; }
  int64_t now_ms() const override { return turn_->now / std::chrono::milliseconds(1); }
  std::vector<Name> others() const override { return names_of(replica_.others()); }
  bool is_up(const Name& node) const override;
  std::vector<Name> homes(const Key& key) const override;
  bool is_home(const Name& node, const Key& key) const override;
  void send(const Name& to, const plugin::Message& message) override;
  std::vector<Key> keys() const override;
  State stored(const Key& key) const override { return State(replica_.records.visible_bytes(StoredKey::of(key))); }
  State latest(const Key& key) const override { return State(replica_.records.latest_bytes(StoredKey::of(key))); }
  void merge(const Key& key, const State& state) override;
  void overwrite(const Key& key, const State& state) override;
  void erase(const Key& key) override;
  void when_stored(plugin::Action then) override { waiting_.emplace_back(replica_.journal.newest(), std::move(then)); }
  State join(const State& a, const State& b) const override;
  bool is_tombstone(const State& state) const override;
  uint64_t hash(const std::string& text) const override;
  std::vector<plugin::Note> notes() const override;
  State latest_note(const Name& home, const Key& key) const override;
  void erase_note(const Name& home, const Key& key) override;
  void sync(uint64_t through) override { replica_.journal.hooks.release(*turn_, through); }
  void show(uint64_t through) override;
  std::vector<Name> next_homes(const Key& key) const override;
  void send_table(const Name& to) override;

  void act(Turn& turn, const Name& from, const plugin::Action& action);
  void note_read(const Request& request);
  void run_journal();
  std::vector<Name> names_of(std::span<const NodeIndex> nodes) const;

  Replica& replica_;
  Coordinator& coordinator_;
  Membership& membership_;
  const plugin::Role role_;
  Turn* turn_;  // the context of the node's current step; valid only during calls into the plug-in
  // Queued calls to the plug-in's on_read(). They run later, because the plug-in would otherwise re-enter the
  // coordinator.
  std::deque<plugin::Action> reads_;
  std::deque<std::pair<uint64_t, plugin::Action>> waiting_;  // when_stored callbacks, with their journal numbers
  uint64_t last_change_ = 0;                                 // the last journal number reported to the plug-in
  // Acknowledgements that the plug-in has released for sending (see Part::on_promise).
  std::vector<Continuation> promised_;
  std::unique_ptr<plugin::Part> part_;
};

}  // namespace node

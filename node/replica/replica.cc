#include "node/replica/replica.h"

#include <fmt/format.h>

#include <algorithm>
#include <cassert>

#include "node/base/hash.h"
#include "node/base/holds.h"
#include "node/replica/operations.h"

namespace node {

std::vector<std::string> keys_of(const RecordTable& table, size_t most) {
  std::vector<std::string> keys;
  table.tree().each_from("", [&](const Tree::Item& item) {
    keys.emplace_back(item.key);
    return keys.size() < most;
  });
  return keys;
}

Replica::Replica(const Options& options, Actor incarnation, Instant now)
    : hooks(options),
      liveness(options.suspect_after, now),
      meter(now),
      profiles(options.name, hash64(incarnation.to_string())),
      journal(options),
      records(Table::kRecords, journal, options.limits.leaf_items),
      hints(Table::kHints, journal, options.limits.leaf_items),
      options_(options),
      self_(nodes_.add(options.name)),
      incarnation_(incarnation),
      request_incarnation_(incarnation) {
  hooks.reuse_request_ids(options, request_incarnation_);
  counters.since = now;
  if (options.join.empty()) {
    set_table(RoutingTable::first(options));
  } else {
    // The names of the members given with --join are not known yet, so their addresses serve as names.
    for (const std::string& contact : options.join) contacts_.push_back(nodes_.add(contact));
    set_table({});
  }
}

void Replica::adopt(Turn& turn, RoutingTable table) {
  // Ignore a routing table that is not newer than ours. Also ignore the table of another cluster, which either omits
  // this node or has a different cluster name. Membership::on_table() decides that for a lone founder.
  if (table.epoch <= std::max(table_.epoch, adopted_) || table.find(name(self_)) == nullptr) return;
  if (!table_.cluster.is_null() && table.cluster != table_.cluster && !is_lone_founder()) return;
  adopted_ = table.epoch;
  // Erase all data when this node starts to join. Data left from an earlier membership is no longer needed, and may
  // contain keys that have been deleted since.
  const auto joins = [&](const RoutingTable& t) {
    const Member* me = t.find(name(self_));
    return me != nullptr && me->state == Member::State::kJoining;
  };
  if (joins(table) && !joins(table_)) forget(turn, SIZE_MAX);
  if (before_adopt) before_adopt(turn, table);
  const std::string bytes = table.encode();
  journal.when(journal.write(turn, timers, Table::kState, kTableKey, bytes),
               Install{std::make_unique<RoutingTable>(std::move(table))});
}

void Replica::forget(Turn& turn, size_t most) {
  for (const std::string& key : keys_of(records, most)) drop(turn, key);
  for (const std::string& key : keys_of(hints, most)) drop_hint(turn, key);
}

std::vector<NodeIndex> Replica::remaining_homes(Slot slot) const {
  std::vector<NodeIndex> homes = layout_.at(slot).preference_list;
  std::erase_if(homes, [&](NodeIndex node) { return !is_home(slot, node) || !stays(node); });
  return homes;
}

std::vector<Slot> Replica::misplaced_slots() const {
  std::vector<Slot> slots;
  for (unsigned slot = records.tree().next_filled(0); slot < kSlots;) {
    const Placement& placement = layout_.at(static_cast<Slot>(slot));
    const bool is_misplaced = !placement.is_home(self_);
    if (is_misplaced) slots.push_back(static_cast<Slot>(slot));
    slot = records.tree().next_filled(is_misplaced ? slot + 1 : placement.end);
  }
  return slots;
}

bool Replica::member() const { return me_ != nullptr && (me_->before() || me_->after()); }

// Follows one write at a time on its way to the disk. The wait is counted in heartbeats, which leave out a pause of the
// process.
//
// Writes avoid a stalled node, so its disk may look idle although it is still slow. Such a node therefore times writes
// of its own. A client's write can wait for three commits: the running one, its own, and a replica's. So the stall ends
// when writes take at most a third of the timeout, and not before several in a row have.
void Replica::watch_storage(Turn& turn) {
  constexpr int kQuickWrites = 4;
  const Duration tick = options_.heartbeat_interval;
  bool now = stalled();
  if (journal.visible_through() < watched_.write) {
    watched_.waited += tick;
    now = now || is_storage_overdue();
  } else {
    const bool quick = watched_.waited + tick <= std::max(options_.request_timeout / 3, tick);
    watched_.quick_in_a_row = now && quick ? watched_.quick_in_a_row + 1 : 0;
    now = now && watched_.quick_in_a_row < kQuickWrites;
    if (now) journal.write(turn, timers, Table::kState, kProbeKey, "");
    watched_.write = journal.newest();
    watched_.waited = {};
  }
  if (now == stalled()) return;
  liveness.set_stalled(self_, now);
  turn.effects.push_back(LogLine{now ? "storage has stalled; writes go to other nodes" : "storage takes writes again"});
}

uint64_t Replica::delay_of(NodeIndex node) const {
  constexpr uint64_t kClearlyUs = 10'000;
  if (liveness.stalled(node)) return UINT32_MAX;
  const Profile* profile = profiles.of(name(node));
  return profile == nullptr ? 0 : profile->load.delay_us / kClearlyUs;
}

bool Replica::leaving() const { return me_ != nullptr && !me_->after(); }

std::string Replica::table_digest() const { return fmt::format("{:016x}", table_.digest()); }

void Replica::install(RoutingTable table) {
  assert(table.epoch > table_.epoch && "epochs only grow");
  set_table(std::move(table));
}

void Replica::set_table(RoutingTable table) {
  table_ = std::move(table);
  me_ = table_.find(name(self_));
  layout_ = table_.members.empty() ? Layout() : Layout(table_, nodes_);
  const Quorums all = table_.quorums();
  replicas_ = std::min(static_cast<size_t>(all.n), std::max(table_.count_before(), table_.count_after()));
  if (table_.epoch > 0) {  // the cluster's N, R, W and ring override this node's settings
    options_.replicas = static_cast<int>(replicas_);
    options_.read_quorum = std::min(std::max(all.r, options_.asked.read_quorum), options_.replicas);
    options_.write_quorum = std::min(std::max(all.w, options_.asked.write_quorum), options_.replicas);
    options_.ring = table_.ring;
  }
  others_.clear();
  lost_.clear();
  staying_.clear();
  for (const Member& member : table_.members) {
    const NodeIndex node = nodes_.index(member.name);
    if (member.state == Member::State::kLost) lost_.insert(node);
    if (member.after()) staying_.insert(node);
    if (node != self_ && (member.before() || member.after())) others_.push_back(node);
  }
  liveness.grow(nodes_.size(), self_);
  const size_t turns = (others_.size() + options_.heartbeat_fanout - 1) / options_.heartbeat_fanout;
  liveness.take_turns(options_.heartbeat_interval * (std::max<size_t>(turns, 1) - 1));
}

void Replica::send(Turn& turn, NodeIndex to, const RequestId& id, const Body& body) { send(turn, {&to, 1}, id, body); }

void Replica::send(Turn& turn, std::span<const NodeIndex> to, const RequestId& id, const Body& body) {
  if (to.empty()) return;
  Packet packet = encode(name(self_), id, table_.epoch, body);
  const bool is_heartbeat = holds<Heartbeat>(body);
  counters.messages_sent += to.size();
  counters.message_bytes_sent += to.size() * packet.size();
  for (const NodeIndex node : to.first(to.size() - 1))
    turn.effects.emplace_back(Send{name(node), packet, is_heartbeat});
  turn.effects.emplace_back(Send{name(to.back()), std::move(packet), is_heartbeat});
}

uint64_t Replica::merge(Turn& turn, const std::string& key, const Record& delta) {
  return *merge(turn, StoredKey::of(key), delta.encode());
}

uint64_t Replica::replace(Turn& turn, const std::string& key, const Record& record) {
  return records.replace(turn, timers, StoredKey::of(key), record);
}

bool Replica::keep_hint(Turn& turn, NodeIndex home, const StoredKey& key, std::string_view delta, uint64_t& number) {
  const bool too_late = home != self_ && liveness.silence(home, turn.now) > options_.max_hint_age;
  if (too_late || leaving() || hints.bytes() > options_.max_hint_bytes) return false;
  const std::optional<uint64_t> kept = hints.merge(turn, timers, hint_key(name(home), key.bytes), delta);
  if (!kept) return false;
  ++counters.hints_kept;
  has_stray_hint = has_stray_hint || (!stays(home) && !is_home(key.slot(), home));
  number = *kept;
  return true;
}

void Replica::pass_on(Turn& turn, NodeIndex home, const StoredKey& key, std::string_view record) {
  home == self_ ? merge(turn, key, record) : hints.merge(turn, timers, hint_key(name(home), key.bytes), record);
}

bool Replica::keeps_hint_of(const std::string& storage_key) const {
  if (hints.empty()) return false;
  const auto& names = nodes_.names();
  return std::any_of(names.begin(), names.end(),
                     [&](const std::string& home) { return !hints.latest(hint_key(home, storage_key)).empty(); });
}

void Replica::reap(Turn& turn, const std::string& storage_key) {
  reaped_dots_ = std::max(reaped_dots_, records.latest(storage_key).context.last(incarnation_));
  ++counters.reaped;
  records.erase(turn, timers, storage_key);
}

void Replica::drop(Turn& turn, const std::string& storage_key) {
  const Record record = records.latest(storage_key);
  const bool ours = record.context.last(incarnation_) > 0 || record.find(incarnation_) != nullptr;
  if (ours && before_drop) before_drop(key_of_storage_key(storage_key), record);
  records.erase(turn, timers, storage_key);
}

void Replica::forget_until(Turn& turn, uint64_t time_ms) {
  forgotten_ms = time_ms;
  std::string bytes;
  Writer(bytes).u64(time_ms);
  journal.write(turn, timers, Table::kState, kForgottenKey, bytes);
}

std::string Replica::shown(const StoredKey& key, const ReadRequest& read) const {
  std::string_view bytes = records.visible_bytes(key);
  hooks.show_early(records, key, bytes);
  const bool leaves_out = read.without_values && bytes.size() >= Options::kLargeRecordBytes;
  const bool with_hints = read.hints && hints.size() > 0;
  if (!leaves_out && !with_hints) return std::string(bytes);
  Record record = leaves_out ? Record::without_values(bytes) : Record::decoded(bytes);
  bool differs = leaves_out;
  for (const std::string& home : nodes_.names()) {
    if (with_hints) differs |= record.merge(hints.visible(hint_key(home, key.bytes)));
  }
  return differs ? record.encode() : std::string(bytes);
}

Record Replica::building_on(const StoredKey& key, const Command& write) const {
  std::string_view bytes = records.latest_bytes(key);
  hooks.ignore_staged(records, key, bytes);
  if (is_home(key.slot(), self_)) return decode_for(write, bytes, options_.merge);
  Record record = Record::decoded(bytes);
  for (const std::string& home : nodes_.names()) record.merge(hints.latest(hint_key(home, key.bytes)));
  return record;
}

const std::vector<Continuation>& Replica::settle(Turn& turn) {
  journal.release(turn, timers);
  const uint64_t through = journal.visible_through();
  records.show(through, turn.now);
  hints.show(through, turn.now);
  journal.take_due(due_);
  return due_;
}

std::string Replica::hint_prefix(const std::string& home) {
  std::string bytes;
  Writer(bytes).fixed64(hash64(home));
  return bytes;
}

std::string Replica::hint_key(const std::string& home, const std::string& storage_key) {
  return hint_prefix(home) + storage_key;
}

std::string Replica::storage_key_of_hint(const std::string& hint_key) { return hint_key.substr(8); }

NodeIndex Replica::home_of_hint(const std::string& hint_key) const {
  for (NodeIndex node = 0; node < nodes_.size(); ++node) {
    if (hint_key.compare(0, 8, hint_prefix(name(node))) == 0) return node;
  }
  return Ring::kNobody;
}

}  // namespace node

#include "node/plugin/plugin_part.h"

#include "node/antientropy/reaper.h"
#include "node/base/hash.h"

namespace node {

namespace {

// Returns the cause that the change log records for a write by a student's plug-in with the given role.
Cause::Kind cause_of(plugin::Role role) {
  switch (role) {
    case plugin::Role::kRepair:
      return Cause::Kind::kRepair;
    case plugin::Role::kHints:
    case plugin::Role::kTables:
      return Cause::Kind::kHandoff;
    case plugin::Role::kTrees:
      return Cause::Kind::kSync;
    case plugin::Role::kTombstones:
      return Cause::Kind::kReap;
    case plugin::Role::kJournal:
      break;
  }
  return Cause::Kind::kOther;
}

// Decodes a state. A malformed state counts as empty.
Record record_of_state(const plugin::State& state) {
  Record record;
  return Record::decode(state, record) ? record : Record();
}

std::string key_of_note(const plugin::Name& home, const plugin::Key& key) {
  return Replica::hint_key(home, StoredKey::of(key).bytes);
}

}  // namespace

PluginPart::PluginPart(Turn& turn, Replica& replica, Coordinator& coordinator, Membership& membership)
    : replica_(replica),
      coordinator_(coordinator),
      membership_(membership),
      role_(replica.options().plug->role),
      turn_(&turn) {
  part_ = replica.options().plug->make(*this);
  if (role_ == plugin::Role::kRepair)
    coordinator.hooks.repair_elsewhere = [this](const Request& request) { note_read(request); };
}

// ---- Events for the plug-in

void PluginPart::act(Turn& turn, const Name& from, const plugin::Action& action) {
  turn_ = &turn;
  const Cause before = std::exchange(turn.cause, {cause_of(role_), from});
  action();
  turn.cause = before;
}

void PluginPart::tick(Turn& turn) {
  if (replica_.member()) act(turn, "", [this] { part_->on_tick(); });
}

void PluginPart::on_message(Turn& turn, NodeIndex from, const PartMessage& message) {
  const Name sender = replica_.name(from);
  act(turn, sender, [&] { part_->on_message(sender, {message.kind, message.key, message.state, message.numbers}); });
}

void PluginPart::on_synced(Turn& turn, uint64_t through) {
  act(turn, "", [&] { part_->on_synced(through); });
}

void PluginPart::on_other_table(Turn& turn, NodeIndex from, uint64_t epoch) {
  act(turn, "", [&] { part_->on_other_table(replica_.name(from), epoch, replica_.table().epoch); });
}

bool PluginPart::hears(Turn& turn, uint64_t epoch, bool request) {
  bool heard = false;
  act(turn, "", [&] { heard = part_->hears({epoch, replica_.table().epoch, request}); });
  return heard;
}

void PluginPart::note_read(const Request& request) {
  std::vector<plugin::Answer> answers;
  for (const Request::Answer& answer : request.answers) {
    answers.push_back({replica_.name(answer.node), answer.record, replica_.is_home(request.key.slot(), answer.node)});
  }
  reads_.emplace_back([this, key = request.command.key, answers = std::move(answers), n = request.id.n] {
    part_->on_read(key, answers, [this, n] { coordinator_.hooks.on_repaired(*turn_, n); });
  });
}

void PluginPart::run_journal() {
  Journal& journal = replica_.journal;
  while (last_change_ < journal.newest()) part_->on_change(++last_change_);
  for (Journal::Wait& wait : journal.take_all()) {
    const auto untold = std::make_shared<std::optional<Continuation>>(std::move(wait.then));
    part_->on_promise(wait.number, [this, untold] {
      if (auto then = std::exchange(*untold, std::nullopt)) promised_.push_back(std::move(*then));
    });
  }
  for (Continuation& then : std::exchange(promised_, {})) journal.when(0, std::move(then));
}

void PluginPart::before_settle(Turn& turn) {
  if (role_ == plugin::Role::kJournal) act(turn, "", [this] { run_journal(); });
}

void PluginPart::after_settle(Turn& turn) {
  while (true) {
    for (; !reads_.empty(); reads_.pop_front()) act(turn, "", reads_.front());
    if (waiting_.empty() || waiting_.front().first > replica_.journal.visible_through()) return;
    act(turn, "", waiting_.front().second);
    waiting_.pop_front();
  }
}

// ---- The cluster

std::vector<plugin::Name> PluginPart::names_of(std::span<const NodeIndex> nodes) const {
  std::vector<Name> names;
  for (const NodeIndex node : nodes) {
    if (!replica_.lost(node)) names.push_back(replica_.name(node));
  }
  return names;
}

bool PluginPart::is_up(const Name& node) const {
  const NodeIndex index = replica_.nodes().index(node);
  return index != Directory::kNobody && replica_.up(index, turn_->now);
}

std::vector<plugin::Name> PluginPart::homes(const Key& key) const {
  const Placement& placement = replica_.placement(key);
  return names_of({placement.preference_list.data(), placement.homes});
}

std::vector<plugin::Name> PluginPart::next_homes(const Key& key) const {
  return names_of(replica_.placement(key).owners.back());
}

bool PluginPart::is_home(const Name& node, const Key& key) const {
  return replica_.placement(key).is_home(replica_.nodes().index(node));
}

void PluginPart::send(const Name& to, const plugin::Message& message) {
  const NodeIndex node = replica_.nodes().index(to);
  if (node == Directory::kNobody || node == replica_.self()) return;
  replica_.send(*turn_, node, {}, PartMessage{message.kind, message.key, message.state, message.numbers});
}

void PluginPart::send_table(const Name& to) {
  const NodeIndex node = replica_.nodes().index(to);
  if (node != Directory::kNobody) membership_.tell_table(*turn_, node);
}

// ---- Records and hints

std::vector<plugin::Key> PluginPart::keys() const {
  std::vector<Key> all = keys_of(replica_.records, SIZE_MAX);
  for (Key& key : all) key = key_of_storage_key(key);
  return all;
}

void PluginPart::merge(const Key& key, const State& state) {
  if (!key.empty() && key.size() <= Options::kMaxKeyBytes) replica_.merge(*turn_, StoredKey::of(key), state);
}

void PluginPart::overwrite(const Key& key, const State& state) {
  Record record = record_of_state(join(latest(key), state));
  record.siblings = record_of_state(state).siblings;
  if (!record.empty()) merge(key, record.encode());
}

// Erases a key's record. Does nothing while a new routing table is being written to disk, because the new table may
// make this node an owner of the key again.
void PluginPart::erase(const Key& key) {
  const State state = latest(key);
  if (state.empty() || replica_.awaits_table()) return;
  const std::string stored_key = StoredKey::of(key).bytes;
  role_ == plugin::Role::kTombstones ? replica_.reap(*turn_, stored_key) : replica_.drop(*turn_, stored_key);
}

plugin::State PluginPart::join(const State& a, const State& b) const {
  Record both = record_of_state(a);
  both.merge(record_of_state(b));
  return both.empty() ? State() : both.encode();
}

bool PluginPart::is_tombstone(const State& state) const { return node::is_tombstone(state); }

uint64_t PluginPart::hash(const std::string& text) const { return hash64(text); }

std::vector<plugin::Note> PluginPart::notes() const {
  std::vector<plugin::Note> all;
  for (const std::string& key : keys_of(replica_.hints, SIZE_MAX)) {
    const NodeIndex home = replica_.home_of_hint(key);
    if (home == Directory::kNobody) continue;
    all.push_back({replica_.name(home), key_of_storage_key(Replica::storage_key_of_hint(key)),
                   State(replica_.hints.visible_bytes(key))});
  }
  return all;
}

plugin::State PluginPart::latest_note(const Name& home, const Key& key) const {
  const std::string hint = key_of_note(home, key);
  State latest(replica_.hints.latest_bytes(hint));
  // The node goes on sending a delivered hint until it is gone from the disk, and a crash would bring it back.
  const auto stored = replica_.hints.tree().find(hint);
  return latest.empty() && stored && role_ == plugin::Role::kTombstones ? State(stored->bytes) : latest;
}

void PluginPart::erase_note(const Name& home, const Key& key) {
  if (!latest_note(home, key).empty()) replica_.drop_hint(*turn_, key_of_note(home, key));
}

void PluginPart::show(uint64_t through) {
  if (role_ == plugin::Role::kJournal) replica_.journal.persisted(std::min(through, replica_.journal.newest()));
}

}  // namespace node

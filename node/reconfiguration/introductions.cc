#include "node/reconfiguration/introductions.h"

#include <algorithm>
#include <utility>

#include "node/base/contains.h"

namespace node {

namespace {

constexpr const char* kAgeKey = "~age";        // storage key of our disk's age, a counter that detects rollbacks
constexpr const char* kOtherAgeKey = "~age:";  // key prefix for the peers' disk ages; the peer's name follows
constexpr Duration kGrowInterval = std::chrono::seconds(1);
// The interval between Hello messages to a peer that has not yet learnt our disk's current age counter.
constexpr Duration kTellInterval = std::chrono::seconds(1);
// The interval between Hello messages to a peer that already knows our disk's current age counter.
constexpr Duration kRepeatInterval = std::chrono::seconds(10);

// Describes N, the ring and the members as text, for comparing nodes' initial settings. Empty after epoch 1.
std::string settings_of(const RoutingTable& table) {
  if (table.epoch != 1) return "";
  std::string members;
  for (const Member& member : table.members) {
    members += (members.empty() ? "" : ",") + member.name;
    if (member.weight != Member::kOrdinary) members += "*" + std::to_string(member.weight) + "%";
  }
  return "N=" + std::to_string(table.replicas) + ", ring " + table.ring.to_string() + ", members " + members;
}

}  // namespace

bool Introductions::load(const std::string& key, const std::string& value) {
  Reader r(value);
  if (key == kAgeKey) {
    found_age_ = r.u64();
    old_image_.found(r.u64());
  } else if (key == Replica::kForgottenKey) {
    replica_.forgotten_ms = r.u64();
  } else if (key.starts_with(kOtherAgeKey)) {
    DiskAge& disk = loaded_[key.substr(std::string_view(kOtherAgeKey).size())];
    disk.disk = Actor::decode(r);
    disk.life = Actor::decode(r);
    disk.age = r.u64();
  }
  return r.ok();
}

void Introductions::begin(Turn& turn) {
  age_ = age_on_disk_ = found_age_;
  found_disk_ = voters_.disk();
  if (found_age_ > 0) old_image_.begin(turn);
  // Increment the disk's age counter at every start. If the disk is later restored from an older backup, peers see that
  // the counter went down. This matters because the backup lacks the Paxos votes that this node casts from now on.
  grow(turn);
}

void Introductions::begin_epoch(Turn&) {
  digest_ = replica_.table().digest();
  settings_ = settings_of(replica_.table());
  for (Other& one : others_) one.told = kNever, one.differs = false;
  // An old disk image has an old routing table, so the members of every later table are witnesses too.
  std::vector<NodeIndex>& silent = replica_.guard.silent_witnesses = replica_.others();
  std::erase_if(silent, [this](NodeIndex node) { return found_age_ == 0 || other(node).introduced; });
  alone_.clear();
  refused_.clear();
}

Introductions::Other& Introductions::other(NodeIndex node) {
  while (others_.size() <= node) {
    Other& added = others_.emplace_back();
    const auto known = loaded_.find(replica_.name(static_cast<NodeIndex>(others_.size() - 1)));
    if (known != loaded_.end()) added.disk = known->second;
  }
  return others_[node];
}

// ---- Sending Hello

void Introductions::meet(Turn& turn, NodeIndex node) {
  other(node).knows_us = false;
  tell(turn, node);
}

bool Introductions::met(Turn& turn, NodeIndex node) {
  if (node == replica_.self() || other(node).introduced) return true;
  if (turn.now - other(node).told >= replica_.options().heartbeat_interval) tell(turn, node);
  return false;
}

void Introductions::tick(Turn& turn) {
  size_t told = 0;
  // In a large cluster Hellos are repeated less often, so that traffic per node stays constant.
  const auto turns =
      static_cast<int>(std::max<size_t>(1, replica_.others().size() / replica_.options().heartbeat_fanout));
  const bool first = !std::exchange(greeted_, true);  // the first tick also sends Hello to silent peers
  for (const NodeIndex node : replica_.others()) {
    const Other& one = other(node);
    const Duration pause = one.knows_us ? kRepeatInterval * turns : kTellInterval;
    if (turn.now - one.told < pause || !(first || replica_.liveness.hears(node, turn.now))) continue;
    tell(turn, node);
    if (++told == replica_.options().heartbeat_fanout) return;
  }
}

void Introductions::tell(Turn& turn, NodeIndex to) {
  Other& one = other(to);
  one.told = turn.now;
  Hello hello;
  hello.mine = {voters_.disk(), replica_.incarnation(), age_on_disk_};
  hello.found_age = found_age();
  hello.yours = one.disk;
  hello.forgotten_ms = replica_.forgotten_ms;
  hello.digest = digest_;
  hello.settings = settings_;
  replica_.send(turn, to, {}, std::move(hello));
}

// ---- Disk ages

void Introductions::grow(Turn& turn) {
  std::string bytes;
  Writer w(bytes);
  w.u64(++age_);
  w.u64(static_cast<uint64_t>(std::max<int64_t>(turn.wall_ms(), 0)));
  being_written_ = replica_.journal.write(turn, replica_.timers, Table::kState, kAgeKey, bytes);
  changes_ = replica_.journal.changes();
  grown_ = turn.now;
}

void Introductions::settle(Turn& turn) {
  if (being_written_ > 0 && replica_.journal.visible_through() >= being_written_) {
    being_written_ = 0;
    age_on_disk_ = age_;
    for (Other& one : others_) one.knows_us = false;
    // Send the disk's new age counter to only a few peers now. tick() sends it to the others later.
    const size_t few = replica_.options().heartbeat_fanout;
    for (size_t i = 0; i < std::min(few, replica_.others().size()); ++i) {
      if (replica_.liveness.hears(replica_.others()[i], turn.now)) tell(turn, replica_.others()[i]);
    }
  }
  if (being_written_ > 0 || changes_ == replica_.journal.changes() || turn.now - grown_ < kGrowInterval) return;
  grow(turn);
}

void Introductions::remember(Turn& turn, NodeIndex node, const DiskAge& disk) {
  other(node).disk = disk;
  std::string bytes;
  Writer w(bytes);
  disk.disk.encode(w);
  disk.life.encode(w);
  w.u64(disk.age);
  replica_.journal.write(turn, replica_.timers, Table::kState, kOtherAgeKey + replica_.name(node), bytes);
}

// ---- Receiving Hello

void Introductions::on_hello(Turn& turn, NodeIndex from, uint64_t epoch, const Hello& hello) {
  Other& one = other(from);
  one.introduced = true;
  // Any Hello clears `may_resurrect`, the flag that our disk may hold keys that were deleted long ago. This is safe
  // even if the Hello reveals that our disk was rolled back, because the code below then stops using the disk's
  // records.
  replica_.guard.may_resurrect = false;
  if (hello.forgotten_ms > replica_.forgotten_ms) replica_.forget_until(turn, hello.forgotten_ms);
  compare(turn, from, epoch, hello);

  const DiskAge ours{voters_.disk(), replica_.incarnation(), age_on_disk_};
  one.knows_us = hello.yours == ours;
  const bool another_life = hello.yours.disk == ours.disk && hello.yours.life != ours.life;
  // If the peer remembers a different disk ID for this node, we may be running on a copy of an earlier disk. Treat that
  // as a rollback. The peer may merely not have learnt our new disk ID yet, but an unnecessary recovery is harmless.
  const bool another_disk = !hello.yours.disk.is_null() && hello.yours.disk != ours.disk && found_age() > 0;
  bool old = another_disk || (another_life && hello.yours.age > found_age_);
  replica_.hooks.trust_old_disk(old);
  if (old) {
    turn.effects.push_back(LogLine{
        "this disk is an old image of itself: " + replica_.name(from) + " remembers " +
        (another_disk ? "another one that came after it"
                      : "it at age " + std::to_string(hello.yours.age) + ", and it had " + std::to_string(found_age_)) +
        "; it is filled again like a lost one"});
    voters_.take_another_disk(turn);
    old_image_.recognise(turn);
    grow(turn);
  }

  const bool same_disk = hello.mine.disk == one.disk.disk;
  const bool outdated = same_disk ? hello.mine.life != one.disk.life && hello.found_age < one.disk.age
                                  : !one.disk.disk.is_null() && hello.found_age > 0;
  if (outdated) return meet(turn, from);  // our Hello tells the peer that its disk was rolled back
  // Store the first disk ID that a peer reports only once the peer has persisted that ID (age > 0). A peer that crashes
  // before persisting it restarts with a new ID. We would mistake the changed ID for a rollback of its disk, and the
  // peer would lose its Paxos vote.
  DiskAge theirs = hello.mine;
  if (theirs.age == 0 && one.disk.disk.is_null()) theirs.disk = {};
  if (theirs == one.disk || (same_disk && theirs.age < one.disk.age)) return;
  remember(turn, from, theirs);
  tell(turn, from);
}

// Compares the peer's routing table with ours, if both have the same epoch.
//
// In epoch 1, each node derives its table from its own settings, so the tables can differ. This node then serves
// clients only if most of the members that it has heard from, itself included, have its table.
//
// Later tables are agreed by Paxos, so they can differ only between separate clusters.
void Introductions::compare(Turn& turn, NodeIndex from, uint64_t epoch, const Hello& hello) {
  Other& one = other(from);
  if (epoch != replica_.table().epoch) return;
  const bool differs = epoch == 1 ? hello.settings != settings_ : hello.digest != digest_;
  if (!std::exchange(one.differs, differs) && differs) {
    const std::string what = epoch == 1 ? ": it was started with " + hello.settings + ", this node with " + settings_
                                        : " of epoch " + std::to_string(epoch);
    turn.effects.push_back(LogLine{replica_.name(from) + " has another routing table" + what});
    one.settings = hello.settings;
  }
  size_t same = 1, others = 0;
  std::string theirs;
  for (const NodeIndex node : replica_.others()) {
    const Other& that = other(node);
    if (that.differs) theirs = replica_.name(node) + " was started with " + that.settings;
    (that.differs ? others : same) += that.introduced;
  }
  alone_.clear();
  if (epoch == 1 && others >= same) alone_ = theirs + ", this node with " + settings_;
}

// Handles a peer's refusal to accept our connection. Two reasons can make this node stop serving clients:
//   - "name taken": another node uses our name;
//   - "not a member", if our routing table has no cluster name yet.
// Other refusals, such as one from another cluster, are ignored.
void Introductions::on_refusal(const std::string& why, Instant now) {
  const bool taken = why.starts_with(kNameTaken);
  if (!taken && !(why.starts_with(kNoMember) && replica_.table().cluster.is_null())) return;
  name_taken_ = taken;
  refused_ = why.substr(why.find(' ') + 1);
  refused_at_ = now;
}

void Introductions::refuse_clients(Turn& turn, std::string why) {
  if (why != alone_) turn.effects.push_back(LogLine{why});
  alone_ = std::move(why);
}

std::string Introductions::why_not_serving(Instant now) const {
  constexpr Duration kAskedAgainWithin = std::chrono::seconds(1);
  if (refused_.empty() || now - refused_at_ >= kAskedAgainWithin) return alone_;
  const std::vector<NodeIndex>& others = replica_.others();
  const bool heard = std::any_of(others.begin(), others.end(), [&](NodeIndex node) { return replica_.up(node, now); });
  return name_taken_ && heard ? alone_ : refused_;
}

std::vector<std::string> Introductions::members_not_ready() const {
  std::vector<std::string> names;
  for (const NodeIndex node : replica_.others()) {
    const bool agrees = node < others_.size() && others_[node].introduced && !others_[node].differs;
    if (!agrees) names.push_back(replica_.name(node));
  }
  return names;
}

}  // namespace node

#include "node/node.h"

#include <algorithm>
#include <map>
#include <optional>
#include <vector>

#include "node/antientropy/merkle_sync.h"
#include "node/antientropy/reaper.h"
#include "node/antientropy/recovery.h"
#include "node/client/client_api.h"
#include "node/handoff/handoff.h"
#include "node/mend/mended_part.h"
#include "node/reconfiguration/heartbeats.h"
#include "node/reconfiguration/membership.h"
#include "node/test_hooks.h"

namespace node {

struct Node::Core {
  Core(const Options& options, const Actor& incarnation, Instant now)
      : replica(options, incarnation, now),
        handoff(replica),
        merkle_sync(replica),
        recovery(replica, merkle_sync),
        old_image(replica, recovery),
        reaper(replica),
        coordinator(replica),
        transfer(replica),
        misplaced(replica),
        membership(replica, transfer, misplaced, old_image),
        heartbeats(replica, membership),
        client_api(replica, coordinator, handoff, membership) {
    replica.before_drop = [this](const std::string& key, const Record& record) { coordinator.remember(key, record); };
    replica.before_adopt = [this](Turn& turn, const RoutingTable& table) {
      if (transfer.is_cut_short_by(table)) recovery.mark_incomplete(turn);
    };
  }

  void load(Turn& turn, std::vector<StoredItem>& image, bool more);
  bool load(StoredItem& item);
  void begin(Turn& turn);
  void begin_epoch(Turn& turn);
  void on_message(Turn& turn, const PeerMessage& input);
  bool fits(Turn& turn, NodeIndex from, const Message& message);
  bool doubts_disk(Turn& turn, NodeIndex asker, const Message& question);
  void on_hello(Turn& turn, NodeIndex from, uint64_t epoch, const Hello& hello);
  void on_body(Turn& turn, NodeIndex from, const RequestId& id, Body& body);
  bool on_sync(Turn& turn, NodeIndex from, const RequestId& id, Body& body);
  bool on_change(Turn& turn, NodeIndex from, Body& body);
  void on_link(Turn& turn, const LinkChanged& link);
  void on_read(Turn& turn, NodeIndex from, const RequestId& id, const ReadRequest& read);
  void on_write(Turn& turn, NodeIndex from, const RequestId& id, const WriteRequest& write);
  void on_disk_failure(Turn& turn, const PersistFailed& failure);
  void on_due(Turn& turn, Instant due, const Timer& timer);
  void on_persisted(Turn& turn, uint64_t through);
  bool compares_replicas() const;
  void settle(Turn& turn);
  void set_alarm(Turn& turn);

  Replica replica;
  Handoff handoff;
  MerkleSync merkle_sync;
  Recovery recovery;
  OldImage old_image;
  Reaper reaper;
  Coordinator coordinator;
  Transfer transfer;
  MisplacedRecords misplaced;
  Membership membership;
  Heartbeats heartbeats;
  ClientApi client_api;
  std::unique_ptr<MendedPart> part;  // null: all parts are its own
  struct Question {
    NodeIndex from = Ring::kNobody;
    RequestId id;
    ReadRequest read;
  };
  std::map<uint64_t, Question> to_answer_late;  // by number of the timer
  uint64_t late_answers = 0;
  std::vector<StoredKey> prefetched;  // kept for its memory
  std::string second_door;
  bool loading = true;
  Instant alarm{-1};
  bool halted = false;
  bool owner_known = false;  // the disk says whose it is
};

namespace {

constexpr const char* kOwnerKey = "~owner";  // in Table::kState: the name of the node whose disk it is

// Nobody waits for it any more: its turn came after the deadline of the request that it belongs to.
bool expired(const Turn& turn, Instant arrived, const Body& body) {
  uint64_t left_ms = 0;
  if (const auto* write = std::get_if<WriteRequest>(&body)) left_ms = write->left_ms;
  if (const auto* read = std::get_if<ReadRequest>(&body)) left_ms = read->left_ms;
  return left_ms > 0 && arrived > Instant{0} && turn.now - arrived > std::chrono::milliseconds(left_ms);
}

// When to do again what all nodes do every `interval`: at the same moment of the wall clock, as far as clocks agree. An
// idle node then wakes once for all that its peers have to say, and not once for each of them. (No promise depends on
// clocks: one that jumps makes a wait half as long or half as long again.)
Instant together(const Turn& turn, Duration interval) {
  const Instant next = turn.now + interval - Duration(turn.wall) % interval;
  return next - turn.now < interval / 2 ? next + interval : next;
}

// Why this node's data changes, if the message changes it.
Cause::Kind cause_of(const Message& message) {
  using Kind = Cause::Kind;
  if (const auto* write = std::get_if<WriteRequest>(&message.body)) {
    return write->left_ms > 0 ? Kind::kCopy : Kind::kHandoff;  // only a client's request has a deadline
  }
  if (std::holds_alternative<Repair>(message.body)) return message.id.n > 0 ? Kind::kRepair : Kind::kSync;
  if (std::holds_alternative<WriteReply>(message.body)) return Kind::kHandoff;
  if (std::holds_alternative<MisplacedKnown>(message.body)) return Kind::kHandoff;
  if (std::holds_alternative<SyncPage>(message.body)) return Kind::kRefill;
  if (std::holds_alternative<Fetched>(message.body)) return Kind::kTransfer;
  if (std::holds_alternative<Reap>(message.body) || std::holds_alternative<ReapAgree>(message.body)) return Kind::kReap;
  return Kind::kOther;
}

Cause::Kind cause_of(const Timer& timer) {
  if (timer.kind == Timer::Kind::kReap) return Cause::Kind::kReap;
  return timer.kind == Timer::Kind::kHandoff ? Cause::Kind::kHandoff : Cause::Kind::kOther;
}

// The answer is right only if this node's disk is what it was: that is so for votes, for strict reads, and where it
// hands on what it holds. From an old image deleted keys would come back.
bool relies_on_disk(const Body& body) {
  if (const auto* read = std::get_if<ReadRequest>(&body)) return !read->hints;
  return std::holds_alternative<Prepare>(body) || std::holds_alternative<Accept>(body) ||
         std::holds_alternative<SyncGroups>(body) || std::holds_alternative<SyncSlots>(body) ||
         std::holds_alternative<SyncBranches>(body) || std::holds_alternative<SyncLeaves>(body) ||
         std::holds_alternative<SyncWant>(body) || std::holds_alternative<SyncPull>(body) ||
         std::holds_alternative<Fetch>(body) || std::holds_alternative<MisplacedKnown>(body);
}

std::string_view likely_key(const Input& input) {
  if (const auto* message = std::get_if<PeerMessage>(&input)) return key_of(message->packet);
  const auto* request = std::get_if<ClientRequest>(&input);
  return request != nullptr && request->words.size() > 1 ? request->words[1] : std::string_view();
}

// Work that a client's request made for this node.
bool is_request(const Body& body) {
  return std::holds_alternative<WriteRequest>(body) || std::holds_alternative<ReadRequest>(body) ||
         std::holds_alternative<Forward>(body);
}

}  // namespace

void Node::Core::load(Turn& turn, std::vector<StoredItem>& image, bool more) {
  for (StoredItem& item : image) {
    if (item.table == Table::kState && item.key == kOwnerKey && item.value != replica.options().name) {
      turn.effects.push_back(Halt{255, "this disk is that of " + item.value + ", not of " + replica.options().name});
      halted = true;
      return;
    }
    if (load(item)) continue;
    turn.effects.push_back(Halt{75, "a stored record cannot be read (key " + to_hex(item.key) + ")"});
    halted = true;
    return;
  }
  loading = more;
  if (!more) begin(turn);
}

void Node::Core::begin(Turn& turn) {
  const Options& options = replica.options();
  if (options.mended != nullptr) part = std::make_unique<MendedPart>(turn, replica, coordinator, membership);
  if (!owner_known) {
    replica.journal.write(turn, replica.timers, Table::kState, kOwnerKey, replica.options().name);
  }
  replica.liveness.begin(turn.now);
  replica.profiles.begin(turn.wall, second_door);
  membership.voters.begin(turn);
  if (!replica.whole) replica.former_life_over = turn.now + options.request_timeout;
  membership.introductions.begin(turn);
  begin_epoch(turn);
  replica.timers.add(turn.now, {Timer::Kind::kHeartbeat});
  replica.timers.add(turn.now + options.gossip_interval, {Timer::Kind::kGossip});
  replica.timers.add(turn.now + options.handoff_interval, {Timer::Kind::kHandoff});
  replica.timers.add(turn.now + Reaper::kInterval, {Timer::Kind::kReap});
  if (compares_replicas()) {
    replica.timers.add(turn.now + options.anti_entropy_interval, {Timer::Kind::kAntiEntropy});
  }
}

bool Node::Core::compares_replicas() const {
  return replica.options().anti_entropy && !replica.hooks.planted(Bug::kNoAntiEntropy) &&
         !replica.hooks.mended(mend::Role::kTrees);
}

bool Node::Core::load(StoredItem& item) {
  if (item.table == Table::kState) {
    if (item.key == Paxos::kStateKey) return membership.paxos.load(item.value);
    if (item.key == Voters::kDiskKey) return membership.voters.load_disk(item.value);
    if (item.key == Voters::kFounderKey) return membership.voters.load_founder(item.value);
    if (item.key == Recovery::kWhole) replica.whole = true;
    if (item.key == kOwnerKey) return owner_known = true;
    if (item.key.starts_with(OldImage::kAsideKey)) return old_image.load(item.key, std::move(item.value)), true;
    if (item.key.front() == Journal::kAside) return membership.introductions.load(item.key, item.value);
    if (item.key != Replica::kTableKey) return true;
    Reader r(item.value);
    RoutingTable table = RoutingTable::decode(r);
    if (!r.done()) return false;
    replica.install(std::move(table));  // whatever the command line says
    return true;
  }
  const bool hint = item.table == Table::kHints;
  if (hint && replica.hooks.planted(Bug::kForgetHints)) return true;
  RecordTable& table = hint ? replica.hints : replica.records;
  if (item.key.size() < (hint ? 10u : 2u)) return false;
  const bool recalled = replica.hooks.planted(Bug::kReuseActor) && !hint;
  const std::string name = recalled ? key_of_storage_key(item.key) : "";
  StoredKey key(std::move(item.key));
  if (!table.load(key, item.value)) {
    item.key = std::move(key.bytes);
    return false;
  }
  if (recalled) coordinator.recall(name, replica.records.visible(StoredKey::of(name)));
  return true;
}

void Node::Core::begin_epoch(Turn& turn) {
  merkle_sync.begin_epoch();
  transfer.is_cut_short_by(replica.table()) ? recovery.begin_anew(turn) : recovery.begin_epoch(turn);
  transfer.begin_epoch(turn);
  misplaced.begin_epoch();
  handoff.begin_epoch();
  coordinator.begin_epoch(turn);
  membership.introductions.begin_epoch(turn);
  membership.begin_epoch(turn);
}

void Node::Core::on_message(Turn& turn, const PeerMessage& input) {
  Message message;
  if (!decode(input.packet, message)) return;
  // These two may come from somebody who is not known here.
  if (auto* news = std::get_if<NewTable>(&message.body)) return membership.on_table(turn, news->table);
  if (auto* wish = std::get_if<Join>(&message.body)) return membership.on_join(turn, *wish);
  if (expired(turn, input.arrived, message.body)) {
    ++replica.counters.expired;
    return;
  }
  NodeIndex from = replica.nodes().index(message.from);
  if (from == Ring::kNobody || !fits(turn, from, message)) return;
  if (is_request(message.body)) replica.meter.count_peer();
  turn.cause = {cause_of(message), message.from};
  if (const auto* hello = std::get_if<Hello>(&message.body)) return on_hello(turn, from, message.epoch, *hello);
  const bool greets = !membership.introductions.may_never_greet(message.epoch);
  if (greets && relies_on_disk(message.body) && doubts_disk(turn, from, message)) return;
  on_body(turn, from, message.id, message.body);
  if (!greets && std::holds_alternative<ReadReply>(message.body)) coordinator.on_witness(turn, from);
}

// Somebody who has not spoken yet may know that it is an old image. Or the asker has a table by which we own what we
// have not fetched.
bool Node::Core::doubts_disk(Turn& turn, NodeIndex asker, const Message& question) {
  if (!membership.introductions.met(turn, asker)) return true;
  const auto* read = std::get_if<ReadRequest>(&question.body);
  if (read == nullptr) return false;
  const Slot slot = slot_of(read->key);
  if (question.epoch > replica.table().epoch && transfer.lacks(slot)) return true;
  const Options& options = replica.options();
  return replica.lacks_witnesses(slot, static_cast<size_t>(options.read_quorum),
                                 static_cast<size_t>(options.write_quorum));
}

void Node::Core::on_hello(Turn& turn, NodeIndex from, uint64_t epoch, const Hello& hello) {
  const bool was_whole = replica.whole;
  membership.introductions.on_hello(turn, from, epoch, hello);
  if (was_whole && !replica.whole) coordinator.begin_epoch(turn);  // reads have counted on what the disk had
  coordinator.on_witness(turn, from);
}

// Is the message to be heard, though its sender's routing table is another than ours? Whoever is behind is told.
bool Node::Core::fits(Turn& turn, NodeIndex from, const Message& message) {
  const uint64_t ours = replica.table().epoch;
  if (const auto* heartbeat = std::get_if<Heartbeat>(&message.body)) {
    membership.on_heartbeat(turn, from, *heartbeat, message.epoch == ours);
    if (message.epoch == ours) heartbeats.vouch(*heartbeat, from, turn.now);
  }
  if (message.epoch == ours) return true;
  const bool older = message.epoch < ours;
  const Body& body = message.body;
  const bool request = std::holds_alternative<WriteRequest>(body) || std::holds_alternative<ReadRequest>(body);
  const bool answer = std::holds_alternative<WriteReply>(body) || std::holds_alternative<ReadReply>(body);
  const bool harmless = std::holds_alternative<Repair>(body) || std::holds_alternative<Forward>(body) ||
                        std::holds_alternative<ForwardReply>(body) || std::holds_alternative<Heartbeat>(body) ||
                        std::holds_alternative<Gossip>(body) || std::holds_alternative<Hello>(body);
  if (replica.hooks.mended(mend::Role::kTables)) {
    part->on_other_table(turn, from, message.epoch);
    return harmless || ((request || answer) && part->hears(turn, message.epoch, request));
  }
  if (older) {
    const bool planted = replica.hooks.planted(Bug::kStaleTable);
    if (!planted) membership.tell_table(turn, from);
    // Whoever counts on an older table would miss the owners of a newer one (reconfiguration/transfer.h).
    return harmless || answer || (request && planted);
  }
  if (!std::holds_alternative<Heartbeat>(body) && membership.may_speak_to(from, turn.now)) heartbeats.send(turn, from);
  // What it acknowledges now it took before it had the newer table, but perhaps wrote after new owners had asked it for
  // all that it holds. Once we have that table too, it is asked again.
  return harmless || request || (answer && replica.hooks.planted(Bug::kStaleTable));
}

void Node::Core::on_body(Turn& turn, NodeIndex from, const RequestId& id, Body& body) {
  if (auto* heartbeat = std::get_if<Heartbeat>(&body)) {
    heartbeats.on_heartbeat(turn, from, *heartbeat);
  } else if (auto* write = std::get_if<WriteRequest>(&body)) {
    on_write(turn, from, id, *write);
  } else if (auto* written = std::get_if<WriteReply>(&body)) {
    const bool background = id.incarnation == replica.request_incarnation() && !written->refused &&
                            (handoff.delivered(turn, id) || misplaced.acknowledged(turn, id));
    if (!background) coordinator.on_write_reply(turn, from, id, written->refused);
  } else if (auto* read = std::get_if<ReadRequest>(&body)) {
    on_read(turn, from, id, *read);
  } else if (auto* holds = std::get_if<ReadReply>(&body)) {
    coordinator.on_read_reply(turn, from, id, std::move(holds->record));
  } else if (auto* repair = std::get_if<Repair>(&body)) {
    const StoredKey key = StoredKey::of(repair->key);
    if (replica.is_home(key.slot(), replica.self())) replica.merge(turn, key, repair->record);
  } else if (auto* forward = std::get_if<Forward>(&body)) {
    client_api.on_forward(turn, from, id, *forward);
  } else if (auto* answer = std::get_if<ForwardReply>(&body)) {
    coordinator.on_forward_reply(turn, id, std::move(answer->resp));
  } else if (!on_sync(turn, from, id, body)) {
    on_change(turn, from, body);
  }
}

bool Node::Core::on_sync(Turn& turn, NodeIndex from, const RequestId& id, Body& body) {
  if (auto* groups = std::get_if<SyncGroups>(&body)) {
    merkle_sync.on_groups(turn, from, *groups);
  } else if (auto* slots = std::get_if<SyncSlots>(&body)) {
    merkle_sync.on_slots(turn, from, *slots);
  } else if (auto* branches = std::get_if<SyncBranches>(&body)) {
    merkle_sync.on_branches(turn, from, *branches);
  } else if (auto* leaves = std::get_if<SyncLeaves>(&body)) {
    merkle_sync.on_leaves(turn, from, *leaves);
  } else if (auto* want = std::get_if<SyncWant>(&body)) {
    merkle_sync.on_want(turn, from, *want);
  } else if (auto* gossip = std::get_if<Gossip>(&body)) {
    heartbeats.on_gossip(turn, from, *gossip);
  } else if (auto* pull = std::get_if<SyncPull>(&body)) {
    recovery.on_pull(turn, from, *pull);
  } else if (auto* page = std::get_if<SyncPage>(&body)) {
    recovery.on_page(turn, from, *page);
  } else if (auto* ask = std::get_if<ReapAsk>(&body)) {
    reaper.on_ask(turn, from, id, *ask);
  } else if (auto* agree = std::get_if<ReapAgree>(&body)) {
    reaper.on_agree(turn, from, id, *agree);
  } else if (auto* reap = std::get_if<Reap>(&body)) {
    reaper.on_reap(turn, *reap);
  } else if (auto* mended = std::get_if<PartMessage>(&body)) {
    if (part) part->on_message(turn, from, *mended);
  } else {
    return false;
  }
  return true;
}

bool Node::Core::on_change(Turn& turn, NodeIndex from, Body& body) {
  if (auto* prepare = std::get_if<Prepare>(&body)) {
    membership.paxos.on_prepare(turn, from, *prepare);
  } else if (auto* promise = std::get_if<Promise>(&body)) {
    membership.paxos.on_promise(turn, from, *promise);
  } else if (auto* accept = std::get_if<Accept>(&body)) {
    membership.paxos.on_accept(turn, from, *accept);
  } else if (auto* accepted = std::get_if<Accepted>(&body)) {
    membership.paxos.on_accepted(turn, from, *accepted);
  } else if (auto* fetch = std::get_if<Fetch>(&body)) {
    transfer.on_fetch(turn, from, *fetch);
  } else if (auto* fetched = std::get_if<Fetched>(&body)) {
    transfer.on_fetched(turn, from, *fetched);
  } else if (auto* held = std::get_if<MisplacedHeld>(&body)) {
    misplaced.on_held(turn, from, *held);
  } else if (auto* known = std::get_if<MisplacedKnown>(&body)) {
    misplaced.on_known(turn, from, *known);
  } else {
    return false;
  }
  return true;
}

void Node::Core::on_link(Turn& turn, const LinkChanged& link) {
  if (!link.refusal.empty()) membership.introductions.on_refusal(link.refusal, turn.now);
  const NodeIndex peer = replica.nodes().index(link.peer);
  if (peer == Ring::kNobody || !replica.liveness.link(peer, link.up)) return;
  if (link.up) {
    heartbeats.send(turn, peer);  // it has missed some
  } else {
    coordinator.on_link_broken(turn, peer);
  }
}

void Node::Core::on_read(Turn& turn, NodeIndex from, const RequestId& id, const ReadRequest& read) {
  if (!replica.shows(read.hints) || replica.may_revive) return;
  // Of a strict quorum: where others stand in for who is late, they would show what they do not have.
  if (!read.hints && replica.hooks.rare_path("late-answer", id.n)) {
    to_answer_late[++late_answers] = {from, id, read};
    replica.timers.add(turn.now + TestHooks::kWhile * (5 + id.n % 32), {Timer::Kind::kLateAnswer, late_answers});
    return;
  }
  replica.send(turn, from, id, ReadReply{replica.shown(StoredKey::of(read.key), read.hints)});
}

void Node::Core::on_write(Turn& turn, NodeIndex from, const RequestId& id, const WriteRequest& write) {
  if (write.key.empty() || write.key.size() > Options::kMaxKeyBytes) return;
  const StoredKey key = StoredKey::of(write.key);
  uint64_t number = 0;
  if (write.home.empty()) {
    const std::optional<uint64_t> kept = replica.merge(turn, key, write.delta);
    if (!kept) return;
    number = *kept;
  } else {
    NodeIndex home = replica.nodes().index(write.home);
    if (home == Ring::kNobody || !replica.keep_hint(turn, home, key, write.delta, number)) {
      replica.send(turn, from, id, WriteReply{true});
      return;
    }
  }
  replica.journal.when(number, Acknowledge{from, id});
}

void Node::Core::on_persisted(Turn& turn, uint64_t through) {
  if (replica.hooks.mended(mend::Role::kJournal)) {
    part->on_synced(turn, through);
  } else if (replica.hooks.rare_path("show-late", through)) {
    replica.timers.add(turn.now + TestHooks::kWhile, {Timer::Kind::kShowLate, through});
  } else {
    replica.journal.persisted(through);
  }
}

void Node::Core::on_disk_failure(Turn& turn, const PersistFailed& failure) {
  coordinator.on_disk_failure(turn, failure.reason);
  turn.effects.push_back(Halt{75, "storage failed: " + failure.reason});
  halted = true;
}

void Node::Core::on_due(Turn& turn, Instant due, const Timer& timer) {
  const Options& options = replica.options();
  switch (timer.kind) {
    case Timer::Kind::kHeartbeat:
      replica.liveness.tick(turn.now, turn.now - due);
      replica.meter.measure(turn.now, turn.now - due);
      heartbeats.tick(turn);
      membership.introductions.tick(turn);
      membership.tick(turn);
      if (part) part->tick(turn);
      replica.timers.add(together(turn, options.heartbeat_interval), timer);
      break;
    case Timer::Kind::kGossip:
      heartbeats.gossip(turn);
      replica.timers.add(turn.now + options.gossip_interval, timer);
      break;
    case Timer::Kind::kAntiEntropy:
      merkle_sync.begin(turn);
      replica.timers.add(turn.now + options.anti_entropy_interval, timer);
      break;
    case Timer::Kind::kReconcile:
      handoff.deliver(turn);
      if (compares_replicas()) {
        merkle_sync.begin_with(turn, static_cast<NodeIndex>(timer.request));
      }
      break;
    case Timer::Kind::kHandoff:
      replica.background.tick(turn.now);
      handoff.deliver(turn);
      handoff.readdress(turn);
      misplaced.tick(turn);
      replica.timers.add(together(turn, options.handoff_interval), timer);
      break;
    case Timer::Kind::kRecovery:
      recovery.tick(turn);
      break;
    case Timer::Kind::kReap:
      reaper.tick(turn);
      replica.timers.add(turn.now + Reaper::kInterval, timer);
      break;
    case Timer::Kind::kRequestPatience:
      coordinator.on_patience(turn, timer.request);
      break;
    case Timer::Kind::kRequestDeadline:
      coordinator.on_deadline(turn, timer.request);
      break;
    case Timer::Kind::kLateAnswer: {
      const Question asked = std::move(to_answer_late[timer.request]);
      to_answer_late.erase(timer.request);
      replica.send(turn, asked.from, asked.id,
                   ReadReply{replica.shown(StoredKey::of(asked.read.key), asked.read.hints)});
      break;
    }
    case Timer::Kind::kShowLate:
      replica.journal.persisted(timer.request);
      break;
    case Timer::Kind::kLatePersist:
      replica.journal.release(turn, timer.request);
      break;
    case Timer::Kind::kTransfer:
      transfer.on_due(turn);
      break;
  }
}

// Says what the disk allows to be said. Saying it can write more, hence the loop; it ends, because each request has
// its own copy but once.
void Node::Core::settle(Turn& turn) {
  recovery.settle(turn);
  membership.introductions.settle(turn);
  const auto next = [&] { return part ? &part->settle(turn) : &replica.settle(turn.now); };
  for (const auto* due = next(); !due->empty(); due = next()) {
    for (const Continuation& then : *due) {
      if (const auto* acknowledge = std::get_if<Acknowledge>(&then)) {
        replica.send(turn, acknowledge->to, acknowledge->id, WriteReply{});
      } else if (const auto* copy = std::get_if<LocalCopy>(&then)) {
        coordinator.on_local_copy(turn, *copy);
      } else if (const auto* install = std::get_if<Install>(&then)) {
        if (install->table->epoch <= replica.table().epoch) continue;
        replica.install(*install->table);
        begin_epoch(turn);
      } else if (const auto* tell = std::get_if<Tell>(&then)) {
        replica.send(turn, tell->to, {}, *tell->body);
      } else if (const auto* page = std::get_if<PageKept>(&then)) {
        transfer.on_kept(turn, *page);
      }
    }
  }
}

void Node::Core::set_alarm(Turn& turn) {
  if (replica.timers.empty() || replica.timers.next() == alarm) return;
  alarm = replica.timers.next();
  turn.effects.push_back(SetAlarm{alarm});
}

Node::Node(Options options) : options_(with_rare_paths(std::move(options))) {}
Node::~Node() = default;

void Node::prefetch(std::span<const Input* const> inputs) {
  constexpr size_t kCachedRecords = 1000;  // so few stay in the cache by themselves
  if (core_ == nullptr || core_->replica.records.size() < kCachedRecords) return;
  std::vector<StoredKey>& keys = core_->prefetched;
  keys.resize(std::max(keys.size(), inputs.size()));
  size_t count = 0;
  for (const Input* input : inputs) {
    const std::string_view key = likely_key(*input);
    if (!key.empty() && key.size() <= Options::kMaxKeyBytes) keys[count++].assign(key);
  }
  core_->replica.records.tree().prefetch({keys.data(), count});
}

Effects Node::step(Instant now, WallTime wall, Input&& input) {
  constexpr size_t kFewEffects = 4;
  Turn turn{now, wall, {}};
  turn.effects.reserve(kFewEffects);
  if (auto* start = std::get_if<Start>(&input)) {
    core_ = std::make_unique<Core>(options_, Actor::incarnation(start->incarnation[0], start->incarnation[1]), now);
    core_->replica.whole = false;  // unless the disk says so
    core_->second_door = start->doors[1];
    core_->client_api.set_doors(start->doors);
    core_->load(turn, start->image, start->more);
  } else if (auto* stored = std::get_if<Stored>(&input); stored != nullptr && core_ != nullptr && core_->loading) {
    core_->load(turn, stored->image, stored->more);
  }
  if (core_ == nullptr || core_->halted || core_->loading) return std::move(turn.effects);
  if (std::holds_alternative<Alarm>(input)) core_->alarm = Instant{-1};
  // First what is due: after a pause, the node must notice that it was paused before it judges anybody by the silence.
  Timers& timers = core_->replica.timers;
  while (!timers.empty() && timers.next() <= now) {
    const Instant due = timers.next();
    const Timer timer = timers.pop();
    turn.cause = {cause_of(timer)};
    core_->on_due(turn, due, timer);
  }
  turn.cause = {};
  if (auto* came = std::get_if<ClientCame>(&input)) {
    core_->client_api.on_came(*came, now);
  } else if (auto* request = std::get_if<ClientRequest>(&input)) {
    core_->client_api.on_request(turn, std::move(*request));
    if (core_->client_api.heard_of_newer_table()) core_->heartbeats.ask_for_table(turn);
  } else if (auto* gone = std::get_if<ClientGone>(&input)) {
    core_->client_api.on_gone(gone->client);
  } else if (auto* refused = std::get_if<Refused>(&input)) {
    core_->replica.counters.busy += refused->requests;
    core_->replica.background.refused(refused->requests);
  } else if (auto* message = std::get_if<PeerMessage>(&input)) {
    core_->on_message(turn, *message);
  } else if (auto* link = std::get_if<LinkChanged>(&input)) {
    core_->on_link(turn, *link);
  } else if (auto* persisted = std::get_if<Persisted>(&input)) {
    core_->on_persisted(turn, persisted->through);
  } else if (auto* failed = std::get_if<PersistFailed>(&input)) {
    core_->on_disk_failure(turn, *failed);
  }
  core_->settle(turn);
  // By index: what an answer lets begin may be answered at once, and let others begin.
  for (size_t i = 0; i < turn.effects.size() && !core_->halted; ++i) {
    if (!std::holds_alternative<Reply>(turn.effects[i])) continue;
    const size_t before = turn.effects.size();
    core_->client_api.on_answered(turn, std::get<Reply>(turn.effects[i]));
    if (turn.effects.size() > before || core_->part) core_->settle(turn);
  }
  core_->set_alarm(turn);
  return std::move(turn.effects);
}

}  // namespace node

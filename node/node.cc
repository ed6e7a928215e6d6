#include "node/node.h"

#include <algorithm>
#include <optional>
#include <utility>
#include <vector>

#include "node/antientropy/merkle_sync.h"
#include "node/antientropy/reaper.h"
#include "node/base/holds.h"
#include "node/client/client_api.h"
#include "node/client/early_requests.h"
#include "node/handoff/handoff.h"
#include "node/handoff/misplaced.h"
#include "node/reconfiguration/heartbeats.h"
#include "node/reconfiguration/membership.h"
#include "node/replica/responder.h"
#include "node/testing/node_hooks.h"

namespace node {

struct Node::Core {
  Core(const Options& options, const Actor& incarnation, Instant now)
      : replica(options, incarnation, now),
        responder(replica),
        handoff(replica),
        merkle_sync(replica, handoff),
        transfer(replica, merkle_sync),
        old_image(replica, transfer),
        reaper(replica),
        coordinator(replica),
        misplaced(replica),
        membership(replica, transfer, old_image),
        heartbeats(replica, membership),
        client_api(replica, coordinator, handoff, membership),
        early_requests(client_api),
        hooks(replica, coordinator, membership) {
    replica.before_drop = [this](const std::string& key, const Record& record) { coordinator.remember(key, record); };
    replica.before_adopt = [this](Turn& turn, const RoutingTable& table) {
      if (membership.needs_refill(table)) transfer.mark_incomplete(turn);
    };
  }

  void load(Turn& turn, std::vector<StoredItem>& image, bool more);
  bool load(StoredItem& item);
  void begin(Turn& turn);
  void discard_damaged(Turn& turn);
  void begin_epoch(Turn& turn);
  void on_message(Turn& turn, std::string_view packet, Instant arrived);
  void prefetch(auto each_key);
  bool check_epoch(Turn& turn, NodeIndex from, const Message& message);
  bool may_answer(const ReadRequest& read, uint64_t epoch) const;
  void on_hello(Turn& turn, NodeIndex from, uint64_t epoch, const Hello& hello);
  void on_body(Turn& turn, NodeIndex from, Message& message);
  void on_link(Turn& turn, const LinkChanged& link);
  void on_disk_failure(Turn& turn, const PersistFailed& failure);
  void on_due(Turn& turn, Instant due, const Timer& timer);
  void on_input(Turn& turn, Input& input);
  bool compares_replicas() const;
  std::array<Fetcher*, 2> fetchers() { return {&transfer.fetcher, &client_api.snapshots.fetcher}; }
  void settle(Turn& turn);
  void set_alarm(Turn& turn);

  Replica replica;
  Responder responder;
  Handoff handoff;
  MerkleSync merkle_sync;
  Transfer transfer;
  OldImage old_image;
  Reaper reaper;
  Coordinator coordinator;
  MisplacedRecords misplaced;
  Membership membership;
  Heartbeats heartbeats;
  ClientApi client_api;
  EarlyRequests early_requests;
  NodeHooks hooks;
  std::vector<StoredKey> prefetched;  // scratch buffer, kept to avoid allocations
  std::vector<StoredItem> damaged;    // found while loading
  std::string second_address;
  bool loading = true;
  Instant alarm{-1};
  bool halted = false;
  bool owner_known = false;  // the disk already records which node owns it (kOwnerKey)
};

namespace {

constexpr const char* kOwnerKey = "~owner";  // in Table::kState: the name of the node that owns this disk

// Whether a peer's request has passed its deadline while queued here. If so, nobody is waiting for the answer.
bool expired(const Turn& turn, Instant arrived, const Body& body) {
  uint64_t left_ms = 0;
  if (const auto* write = std::get_if<WriteRequest>(&body)) left_ms = write->left_ms;
  if (const auto* read = std::get_if<ReadRequest>(&body)) left_ms = read->left_ms;
  return left_ms > 0 && arrived > Instant{0} && turn.now - arrived > std::chrono::milliseconds(left_ms);
}

// Returns when a periodic task should next run: at a multiple of `interval` on the wall clock. With this alignment all
// nodes send at about the same moment, so an idle node wakes once per interval instead of once per peer. If the wall
// clock jumps, one wait is up to half an interval longer or shorter.
Instant next_aligned_tick(const Turn& turn, Duration interval) {
  const Instant next = turn.now + interval - std::chrono::milliseconds(turn.wall_ms()) % interval;
  return next - turn.now < interval / 2 ? next + interval : next;
}

// Returns the cause to record in the change log for any changes that this message makes.
Cause::Kind cause_of(const Message& message) {
  if (const auto* write = std::get_if<WriteRequest>(&message.body)) {
    return write->left_ms > 0 ? Cause::Kind::kCopy : Cause::Kind::kHandoff;  // only a client's write has a deadline
  }
  if (holds<Repair>(message.body)) return message.id.n > 0 ? Cause::Kind::kRepair : Cause::Kind::kSync;
  if (holds<WriteReply, MisplacedKnown>(message.body)) return Cause::Kind::kHandoff;
  if (holds<Reap, ReapAgree>(message.body)) return Cause::Kind::kReap;
  return Cause::Kind::kOther;
}

Cause::Kind cause_of(const Timer& timer) {
  if (timer.kind == Timer::Kind::kReap || timer.kind == Timer::Kind::kReapMore) return Cause::Kind::kReap;
  return timer.kind == Timer::Kind::kHandoff ? Cause::Kind::kHandoff : Cause::Kind::kOther;
}

// Whether handling the message would be unsafe if this node's disk had been rolled back, for example to a backup. That
// applies to Paxos votes and strict reads. It also applies to messages that ask for this node's records, because old
// records could resurrect deleted keys.
bool relies_on_disk(const Body& body) {
  if (const auto* read = std::get_if<ReadRequest>(&body)) return !read->hints;
  return holds<Prepare, Accept, SyncGroups, SyncSlots, SyncBranches, SyncLeaves, SyncWant, Fetch, MisplacedKnown>(body);
}

// Whether the message is part of a client's request, and so counts towards this node's load.
bool is_request(const Body& body) { return holds<WriteRequest, ReadRequest, Forward>(body); }

}  // namespace

void Node::Core::load(Turn& turn, std::vector<StoredItem>& image, bool more) {
  for (StoredItem& item : image) {
    if (item.damaged) {
      damaged.push_back(std::move(item));
      continue;
    }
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
  hooks.begin(turn);
  if (!damaged.empty()) discard_damaged(turn);
  if (!owner_known) replica.journal.write(turn, replica.timers, Table::kState, kOwnerKey, options.name);
  // With N=1 a request needs no other node, so none would tell this one that its routing table is out of date.
  if (replica.replicas() == 1) early_requests.hold_until(turn.now + options.await_members);
  replica.liveness.begin(turn.now);
  replica.profiles.begin(turn.wall, second_address);
  membership.voters.begin(turn);
  if (!replica.guard.complete) replica.former_life_over = turn.now + options.request_timeout;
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

// The node now lacks writes that it may have acknowledged, so it recovers. Only the slots that differ are fetched.
void Node::Core::discard_damaged(Turn& turn) {
  replica.counters.damaged = damaged.size();
  turn.effects.push_back(
      LogLine{"damaged records, which are fetched again from other replicas: " + std::to_string(damaged.size()) +
              ", the first with the stored key " + to_hex(damaged.front().key)});
  replica.guard.complete = false;
  transfer.mark_incomplete(turn);
  for (const StoredItem& item : std::exchange(damaged, {})) {
    replica.journal.write(turn, replica.timers, item.table, item.key, std::nullopt);
  }
}

bool Node::Core::compares_replicas() const {
  if (hooks.skips_anti_entropy()) return false;
  return replica.options().anti_entropy;
}

bool Node::Core::load(StoredItem& item) {
  if (item.table == Table::kState) {
    if (item.key == Paxos::kStateKey) return membership.paxos.load(item.value);
    if (item.key == Voters::kDiskKey) return membership.voters.load_disk(item.value);
    if (item.key == Voters::kFounderKey) return membership.voters.load_founder(item.value);
    if (item.key == Transfer::kCompleteKey) replica.guard.complete = true;
    if (item.key == kOwnerKey) return owner_known = true;
    if (item.key.starts_with(OldImage::kAsideKey)) return old_image.load(item.key, std::move(item.value)), true;
    if (item.key.front() == Journal::kBookkeeping) return membership.introductions.load(item.key, item.value);
    if (item.key != Replica::kTableKey) return true;
    Reader r(item.value);
    RoutingTable table = RoutingTable::decode(r);
    if (!r.done()) return false;
    replica.set_table(std::move(table));  // the stored table overrides the command line
    return true;
  }
  if (hooks.ignores_stored(item)) return true;
  const bool hint = item.table == Table::kHints;
  RecordTable& table = hint ? replica.hints : replica.records;
  if (item.key.size() < (hint ? 10u : 2u)) return false;
  StoredKey key(std::move(item.key));
  if (!table.load(key, item.value)) {
    item.key = std::move(key.bytes);
    return false;
  }
  hooks.on_loaded();
  return true;
}

void Node::Core::begin_epoch(Turn& turn) {
  merkle_sync.begin_epoch();
  membership.needs_refill(replica.table()) ? transfer.recover(turn) : transfer.begin_epoch(turn);
  misplaced.begin_epoch();
  handoff.begin_epoch();
  membership.introductions.begin_epoch(turn);
  coordinator.begin_epoch(turn);
  membership.begin_epoch(turn);
}

void Node::Core::on_message(Turn& turn, std::string_view packet, Instant arrived) {
  Message message;
  if (halted || !decode(packet, message)) return;
  turn.cause.kind = Cause::Kind::kOther;
  turn.cause.peer.clear();
  // NewTable and Join may come from nodes that are not in the directory.
  if (auto* news = std::get_if<NewTable>(&message.body)) return membership.on_table(turn, news->table);
  if (auto* request = std::get_if<Join>(&message.body)) return membership.on_join(turn, *request);
  if (expired(turn, arrived, message.body)) {
    ++replica.counters.expired;
    return;
  }
  NodeIndex from = replica.nodes().index(message.from);
  if (from == Ring::kNobody || !check_epoch(turn, from, message)) return;
  if (is_request(message.body)) replica.meter.count_peer();
  turn.cause.kind = cause_of(message);
  if (replica.journal.detail == Start::Detail::kChange) turn.cause.peer = message.from;
  if (relies_on_disk(message.body) && !membership.introductions.met(turn, from)) return;
  const bool compares = holds<SyncGroups, SyncSlots, SyncBranches, SyncLeaves, SyncWant>(message.body);
  if (!compares || merkle_sync.compares_with(from, turn.now)) on_body(turn, from, message);
}

// Whether this node may answer a peer's read. `epoch` is the epoch of the peer's routing table. Before a strict read,
// other replicas must have confirmed in Hello messages that this node's disk was not rolled back.
bool Node::Core::may_answer(const ReadRequest& read, uint64_t epoch) const {
  const Slot slot = slot_of(read.key);
  ReadGuard::Read kind{.sloppy = read.hints, .for_peer = true};
  if (!kind.sloppy) {
    // The peer's routing table is newer than ours, and may already list this node as a full owner of the slot. Do not
    // answer until this node has fetched the slot's data.
    if (epoch > replica.table().epoch && transfer.lacks(slot)) return false;
    const Options& options = replica.options();
    kind.witnesses = ReadGuard::witnesses_for(static_cast<size_t>(options.read_quorum),
                                              static_cast<size_t>(options.write_quorum), replica.replicas());
  }
  return replica.guard.allows(replica.layout().at(slot), kind);
}

void Node::Core::on_hello(Turn& turn, NodeIndex from, uint64_t epoch, const Hello& hello) {
  const bool was_complete = replica.guard.complete;
  membership.introductions.on_hello(turn, from, epoch, hello);
  // If the Hello revealed that our disk was rolled back, restart the open reads: they may have used its stale data.
  if (was_complete && !replica.guard.complete) coordinator.begin_epoch(turn);
  if (std::erase(replica.guard.silent_witnesses, from) > 0) coordinator.continue_reads(turn, replica.self());
  if (epoch == replica.table().epoch) early_requests.hold_until(turn.now);
}

// Compares the message's epoch with ours, and returns whether to process the message. If the epochs differ, also makes
// sure that the node with the older routing table gets the newer table.
bool Node::Core::check_epoch(Turn& turn, NodeIndex from, const Message& message) {
  const uint64_t ours = replica.table().epoch;
  if (const auto* heartbeat = std::get_if<Heartbeat>(&message.body)) {
    membership.on_heartbeat(turn, from, *heartbeat, message.epoch == ours);
    if (message.epoch == ours) heartbeats.vouch(*heartbeat, from, turn.now);
  }
  if (message.epoch == ours) return true;
  const bool older = message.epoch < ours;
  const Body& body = message.body;
  const bool request = holds<WriteRequest, ReadRequest>(body);
  const bool answer = holds<WriteReply, ReadReply>(body);
  const bool harmless = holds<Repair, Forward, ForwardReply, Heartbeat, Gossip, Hello>(body);
  // Refuse requests that were sent under an older routing table. Their sender does not know the key's new replicas, so
  // those could miss a write (reconfiguration/transfer.h).
  //
  // Ignore answers from a peer with a newer routing table. The peer may have stored our write only after handing its
  // data to the key's new replicas, which would then lack the write. Our coordinator repeats the request once it has
  // the newer table.
  bool accepted = harmless || (older ? answer : request);
  if (hooks.takes_over_epochs(turn, from, message, accepted)) return accepted;
  if (older) {
    membership.tell_table(turn, from);
  } else if (!holds<Heartbeat>(body) && membership.may_speak_to(from, turn.now)) {
    heartbeats.send(turn, from);
  }
  return accepted;
}

void Node::Core::on_body(Turn& turn, NodeIndex from, Message& message) {
  const RequestId& id = message.id;
  const auto on_write = [&](const WriteRequest& write) {
    const bool is_news = responder.on_write(turn, from, id, write), is_hint = write.left_ms == 0;
    if (is_news && is_hint) merkle_sync.on_supplied(Ring::kNobody, write.delta.size(), turn.now);
  };
  const auto on_written = [&](const WriteReply& reply) {
    const bool is_ours = id.incarnation == replica.request_incarnation() && !reply.refused;
    if (is_ours && !handoff.on_written(turn, id)) coordinator.on_written(turn, from, id.n);
  };
  const auto on_read = [&](const ReadRequest& read) {
    if (!may_answer(read, message.epoch)) return;
    if (hooks.delays_answer(turn, from, id, read)) return;
    responder.on_read(turn, from, id, read);
  };
  const auto on_repair = [&](const Repair& repair) {
    if (responder.on_repair(turn, repair) && id.n == 0) merkle_sync.on_supplied(from, repair.record.size(), turn.now);
  };
  const auto on_fetched = [&](const Fetched& page) {
    for (Fetcher* fetcher : fetchers()) fetcher->on_fetched(turn, from, page);
  };
  if (hooks.takes_message(turn, from, message.body)) return;
  if (auto* reply = std::get_if<ReadReply>(&message.body)) {
    return coordinator.on_read_reply(turn, from, id, std::move(reply->record));
  }
  const Overloaded handlers{on_write,
                            on_written,
                            on_read,
                            on_repair,
                            on_fetched,
                            [](const auto&) {},
                            [&](const Forward& m) { client_api.on_forward(turn, from, id, m); },
                            [&](const ForwardReply& m) { coordinator.on_forward_reply(turn, id, m.resp); },
                            [&](const Heartbeat& m) { heartbeats.on_heartbeat(turn, from, m); },
                            [&](const Gossip& m) { heartbeats.on_gossip(turn, from, m); },
                            [&](const Hello& m) { on_hello(turn, from, message.epoch, m); },
                            [&](const SyncGroups& m) { merkle_sync.on_groups(turn, from, m); },
                            [&](const SyncSlots& m) { merkle_sync.on_slots(turn, from, m); },
                            [&](const SyncBranches& m) { merkle_sync.on_branches(turn, from, m); },
                            [&](const SyncLeaves& m) { merkle_sync.on_leaves(turn, from, m); },
                            [&](const SyncWant& m) { merkle_sync.on_want(turn, from, m); },
                            [&](const ReapAsk& m) { reaper.on_ask(turn, from, id, m); },
                            [&](const ReapAgree& m) { reaper.on_agree(turn, from, id, m); },
                            [&](const Reap& m) { reaper.on_reap(turn, m); },
                            [&](const Prepare& m) { membership.paxos.on_prepare(turn, from, m); },
                            [&](const Promise& m) { membership.paxos.on_promise(turn, from, m); },
                            [&](const Accept& m) { membership.paxos.on_accept(turn, from, m); },
                            [&](const Accepted& m) { membership.paxos.on_accepted(turn, from, m); },
                            [&](const Fetch& m) { replica.send(turn, from, {}, page_for(replica, from, m)); },
                            [&](const MisplacedHeld& m) { misplaced.on_held(turn, from, m); },
                            [&](const MisplacedKnown& m) { misplaced.on_known(turn, from, m); }};
  std::visit(handlers, std::as_const(message.body));
}

void Node::Core::on_link(Turn& turn, const LinkChanged& link) {
  if (!link.refusal.empty()) membership.introductions.on_refusal(link.refusal, turn.now);
  const NodeIndex peer = replica.nodes().index(link.peer);
  if (peer == Ring::kNobody || !replica.liveness.link(peer, link.up)) return;
  if (link.up) {
    heartbeats.send(turn, peer);  // the peer has missed our heartbeats while the link was down
    membership.on_link_up(turn, peer);
    coordinator.continue_reads(turn, peer);
  } else {
    coordinator.on_link_broken(turn, peer);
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
      replica.watch_storage(turn);
      heartbeats.tick(turn);
      coordinator.continue_reads(turn);
      membership.introductions.tick(turn);
      membership.tick(turn);
      hooks.tick(turn);
      replica.timers.add(next_aligned_tick(turn, options.heartbeat_interval), timer);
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
      handoff.tick(turn);
      if (compares_replicas()) merkle_sync.begin_with(turn, static_cast<NodeIndex>(timer.request));
      break;
    case Timer::Kind::kHandoff:
      replica.background.tick(turn.now);
      handoff.tick(turn);
      misplaced.tick(turn);
      replica.timers.add(next_aligned_tick(turn, options.handoff_interval), timer);
      break;
    case Timer::Kind::kReap:
      reaper.tick(turn);
      replica.timers.add(turn.now + Reaper::kInterval, timer);
      break;
    case Timer::Kind::kReapMore:
      reaper.begin_round(turn);
      break;
    case Timer::Kind::kHintTimeout:
      coordinator.on_hint_timeout(turn, timer.request);
      break;
    case Timer::Kind::kRequestDeadline:
      coordinator.on_deadline(turn, timer.request);
      break;
    case Timer::Kind::kTransfer:
      transfer.on_due(turn);
      break;
    case Timer::Kind::kTestHook:
      hooks.on_due(turn, timer);
      break;
  }
}

// Runs the actions that were waiting for a write to reach the disk. An action can queue more actions, so this loops
// until none is due. The loop ends because each request stores only a bounded number of copies on this node.
void Node::Core::settle(Turn& turn) {
  transfer.settle();
  membership.introductions.settle(turn);
  while (true) {
    hooks.before_settle(turn);
    const std::vector<Continuation>& due = replica.settle(turn);
    hooks.after_settle(turn);
    if (due.empty()) return;
    for (const Continuation& then : due) {
      if (const auto* acknowledge = std::get_if<Acknowledge>(&then)) {
        responder.on_stored(turn, *acknowledge);
      } else if (const auto* copy = std::get_if<LocalCopy>(&then)) {
        coordinator.on_local_copy(turn, *copy);
      } else if (const auto* install = std::get_if<Install>(&then)) {
        if (install->table->epoch <= replica.table().epoch) continue;
        replica.install(*install->table);
        begin_epoch(turn);
      } else if (const auto* tell = std::get_if<SendVote>(&then)) {
        replica.send(turn, tell->to, {}, *tell->body);
      } else if (const auto* page = std::get_if<PageKept>(&then)) {
        for (Fetcher* fetcher : fetchers()) fetcher->on_kept(turn, *page);
      }
    }
  }
}

void Node::Core::set_alarm(Turn& turn) {
  if (replica.timers.empty() || replica.timers.next() == alarm) return;
  alarm = replica.timers.next();
  turn.effects.push_back(SetAlarm{alarm});
}

Node::Node(Options options) {
  NodeHooks::shrink_limits(options);
  options_ = std::move(options);
}

Node::~Node() = default;

// `each_key` calls its argument for each key whose record will soon be needed.
void Node::Core::prefetch(auto each_key) {
  // With fewer records than this, all of them stay in the processor's cache, and prefetching is useless.
  constexpr size_t kCachedRecords = 1000;
  if (replica.records.size() < kCachedRecords) return;
  size_t count = 0;
  each_key([&](std::string_view key) {
    if (key.empty() || key.size() > Options::kMaxKeyBytes) return;
    if (count == prefetched.size()) prefetched.emplace_back();
    prefetched[count++].assign(key);
  });
  replica.records.tree().prefetch({prefetched.data(), count});
}

void Node::Core::on_input(Turn& turn, Input& input) {
  if (auto* request = std::get_if<ClientRequest>(&input)) {
    client_api.on_request(turn, std::move(*request));
    if (client_api.heard_of_newer_table()) heartbeats.ask_for_table(turn);
  } else if (const auto* message = std::get_if<PeerMessage>(&input)) {
    if (!message->more.empty()) {
      prefetch([message](auto add) { message->each_packet([&](std::string_view packet) { add(key_of(packet)); }); });
    }
    message->each_packet([&](std::string_view packet) { on_message(turn, packet, message->arrived); });
  } else if (const auto* persisted = std::get_if<Persisted>(&input)) {
    if (hooks.delays_persisted(turn, persisted->through)) return;
    replica.journal.persisted(persisted->through);
  } else if (const auto* came = std::get_if<ClientCame>(&input)) {
    client_api.on_came(*came, turn.now);
  } else if (const auto* gone = std::get_if<ClientGone>(&input)) {
    client_api.on_gone(gone->client);
  } else if (const auto* refused = std::get_if<Refused>(&input)) {
    replica.counters.busy += refused->requests;
    replica.background.refused(refused->requests);
  } else if (const auto* link = std::get_if<LinkChanged>(&input)) {
    on_link(turn, *link);
  } else if (const auto* failed = std::get_if<PersistFailed>(&input)) {
    on_disk_failure(turn, *failed);
  }
}

void Node::prefetch(std::span<const Input* const> inputs) {
  if (core_ == nullptr) return;
  core_->prefetch([inputs](auto add) {
    for (const Input* input : inputs) {
      const auto* request = std::get_if<ClientRequest>(input);
      if (request != nullptr && request->words.size() > 1) add(request->words[1]);
    }
  });
}

Effects Node::step(Instant now, WallTime wall, Input&& input, Effects spent) {
  constexpr size_t kFewEffects = 4;
  Turn turn{now, wall, std::move(spent)};
  turn.effects.clear();
  turn.effects.reserve(kFewEffects);
  if (auto* start = std::get_if<Start>(&input)) {
    core_ = std::make_unique<Core>(options_, Actor::incarnation(start->incarnation[0], start->incarnation[1]), now);
    // Assume that the data is incomplete until load() finds the "recovery finished" marker on disk.
    core_->replica.guard.complete = false;
    core_->replica.journal.detail = start->detail;
    core_->second_address = start->addresses[1];
    core_->client_api.set_addresses(start->addresses);
    core_->load(turn, start->image, start->more);
  } else if (auto* stored = std::get_if<Stored>(&input); stored != nullptr && core_ != nullptr && core_->loading) {
    core_->load(turn, stored->image, stored->more);
  }
  if (core_ == nullptr || core_->halted || core_->loading) return std::move(turn.effects);
  if (holds<Alarm>(input)) core_->alarm = Instant{-1};
  // Run the timers before handling the input. After a pause of this process, the failure detector must notice the pause
  // first, or it would consider the peers down.
  Timers& timers = core_->replica.timers;
  while (!timers.empty() && timers.next() <= now) {
    const Instant due = timers.next();
    const Timer timer = timers.pop();
    turn.cause = {cause_of(timer)};
    core_->on_due(turn, due, timer);
    turn.cause = {};
  }
  core_->early_requests.filter(turn, input);
  core_->on_input(turn, input);
  core_->settle(turn);
  core_->client_api.snapshots.settle(turn);
  // Iterate by index: a reply can start pipelined requests, which may append further replies.
  for (size_t i = 0; i < turn.effects.size() && !core_->halted; ++i) {
    const auto* reply = std::get_if<Reply>(&turn.effects[i]);
    if (reply != nullptr && core_->client_api.on_answered(turn, *reply)) core_->settle(turn);
  }
  core_->set_alarm(turn);
  return std::move(turn.effects);
}

}  // namespace node

#include "harness/dynamo/simulation/audit.h"

#include <algorithm>
#include <type_traits>
#include <utility>

#include "harness/dynamo/simulation/quorums.h"
#include "node/base/hash.h"
#include "node/reconfiguration/paxos.h"
#include "node/replica/replica.h"

namespace harness::sim {

using node::hash64;
using node::Record;
using node::Replica;

namespace {

// Limits on the memory of the invariant checks. The latest kCopiesKnown writes sent to each node are
// remembered, which covers minutes at the usual rates. A long run sends millions, but only recent ones still await an
// acknowledgement.
constexpr size_t kCopiesKnown = 1 << 14;
constexpr size_t kNamesKnown = 1 << 20;

uint64_t hash_of(const node::Actor& actor, uint64_t n, uint64_t seed) {
  static_assert(std::has_unique_object_representations_v<node::Dot>);
  const node::Dot dot{actor, n};
  return hash64({reinterpret_cast<const char*>(&dot), sizeof dot}, seed);
}

uint64_t hash_of(const node::Content& content) {
  if (const auto* plain = std::get_if<node::PlainValue>(&content)) {
    return hash64(plain->bytes, static_cast<uint64_t>(plain->wall));
  }
  if (const auto* line = std::get_if<node::CartLine>(&content)) {
    return hash64(line->item, static_cast<uint64_t>(line->quantity));
  }
  const auto& cart = std::get<node::WholeCart>(content);
  uint64_t hash = static_cast<uint64_t>(cart.wall);
  for (const node::CartEntry& entry : cart.entries) {
    hash = hash_of(entry.tag.actor, entry.tag.n, hash64(entry.line.item, hash));
  }
  return hash;
}

// The first fields of the Paxos state that a node stores (node/reconfiguration/paxos.h).
struct Vote {
  uint64_t epoch = 0;
  node::Ballot promised = {};
};
Vote read_vote(std::string_view bytes) {
  node::Reader r(bytes);
  const uint64_t epoch = r.u64();
  return {epoch, node::Ballot::decode(r)};
}

}  // namespace

const Audit::Copy* Audit::on_send(int from, int to, const node::Packet& packet) {
  const std::string_view kind = node::kind_of(packet);
  const bool vote = kind == "VOTE.PROMISE" || kind == "VOTE.ACCEPTED";
  if (kind != "WRITE" && kind != "WRITTEN" && !vote) return nullptr;
  node::Message message;
  if (!node::decode(packet, message)) return nullptr;
  if (auto* write = std::get_if<node::WriteRequest>(&message.body)) {
    std::deque<Copy>& copies = copies_[static_cast<size_t>(to)];
    if (copies.size() == kCopiesKnown) copies.pop_front();
    copies.push_back(
        {hash64(node::cause_of(packet)), node::StoredKey::of(write->key).bytes, std::string(write->delta)});
    if (write->home.empty()) return &copies.back();
  } else if (const auto* written = std::get_if<node::WriteReply>(&message.body)) {
    if (!written->refused) on_copy_kept(from, node::cause_of(packet));
  } else {
    on_vote(from, message);
  }
  return nullptr;
}

void Audit::on_persist(int node, const node::Persist& persist, uint64_t value_hash) {
  if (!persist.value) {
    // A node may hand a write on to the key's homes, and erase it, before its acknowledgement is due.
    if (persist.table != node::Table::kRecords) return;
    std::erase_if(copies_[static_cast<size_t>(node)],
                  [&](const Copy& copy) { return copy.key == persist.key && has_on_disk(node, copy); });
    return;
  }
  switch (persist.table) {
    case node::Table::kRecords:
      return on_record(node, persist.key, *persist.value, value_hash);
    case node::Table::kHints:
      return on_record(node, Replica::storage_key_of_hint(persist.key), *persist.value, value_hash);
    case node::Table::kState:
      if (persist.key == Replica::kTableKey) on_table(node, *persist.value);
      if (persist.key == node::Paxos::kStateKey) {
        const Vote vote = read_vote(*persist.value);
        promised_[hash_of(vote.promised.proposer, vote.promised.round, static_cast<uint64_t>(node))] = vote.epoch;
      }
      return;
  }
}

void Audit::on_early_answer(int node, const std::string& reply) {
  const bool coordinated = meta_field(reply, "\r\ncoordinator\r\n$") == nodes_[static_cast<size_t>(node)];
  if (coordinated && !meta_field(reply, "\r\ndown\r\n$").empty())
    broke_(node,
           "let a fallback answer for a home, although it had only just started and could not know that it is down");
}

Audit::Batch Audit::batch_in(const node::Packet& packet) {
  node::Message message;
  if (!node::decode(packet, message)) return {};
  if (const auto* write = std::get_if<node::WriteRequest>(&message.body)) {
    const bool is_hint = write->left_ms == 0 && !Record::decoded(write->delta).empty();
    if (is_hint) return {hash64(write->delta, hash64(write->key, message.epoch)), 1};
  }
  const auto* page = std::get_if<node::Fetched>(&message.body);
  // The network may duplicate the request for a page.
  return page != nullptr && !page->records.empty() ? Batch{hash64(packet), 2} : Batch();
}

// ---- Invariant: a node acknowledges only what is on its disk

void Audit::on_copy_kept(int node, std::string_view request) {
  // A node that has left the cluster erases its data, and nobody relies on its acknowledgements.
  if (outside_.count(node) > 0) return;
  const uint64_t hash = hash64(request);
  const std::deque<Copy>& copies = copies_[static_cast<size_t>(node)];
  bool known = false;
  for (auto copy = copies.rbegin(); copy != copies.rend(); ++copy) {  // it is nearly always one of the latest
    if (copy->request != hash) continue;
    if (has_on_disk(node, *copy)) return;
    known = true;
  }
  if (known) broke_(node, "acknowledged a replicated write before storing it on its disk");
}

// Returns true if the replicated write is on the node's disk, either in the key's record or in a hint. A hint counts
// whichever node it is meant for, because its target may have changed.
bool Audit::has_on_disk(int node, const Copy& copy) {
  const Disk& disk = disk_of_(node);
  const std::string* record = disk.find(node::Table::kRecords, copy.key);
  if (record != nullptr && encoded_.read(copy.delta)) {
    std::string joined;
    if (encoded_.merge_into(*record, joined) == node::EncodedRecord::Joined::kSame) return true;
  }
  Record all, delta;
  if (record != nullptr) Record::decode(*record, all);
  for (const std::string& home : nodes_) {
    const std::string* hint = disk.find(node::Table::kHints, Replica::hint_key(home, copy.key));
    Record hinted;
    if (hint != nullptr && Record::decode(*hint, hinted)) all.merge(hinted);
  }
  return Record::decode(copy.delta, delta) && !all.merge(delta);
}

void Audit::on_vote(int node, const node::Message& message) {
  node::Ballot told;
  if (const auto* promise = std::get_if<node::Promise>(&message.body)) {
    if (promise->promised != promise->ballot) return;  // the node refused the ballot, so it has nothing to store
    told = promise->ballot;
  } else if (const auto* accepted = std::get_if<node::Accepted>(&message.body)) {
    if (accepted->promised != accepted->ballot) return;
    told = accepted->ballot;
  }
  const auto promised = promised_.find(hash_of(told.proposer, told.round, static_cast<uint64_t>(node)));
  const std::string* bytes = disk_of_(node).find(node::Table::kState, node::Paxos::kStateKey);
  const Vote kept = bytes == nullptr ? Vote{} : read_vote(*bytes);
  // The Paxos promise counts as stored if the disk holds this ballot or a higher one, or any Paxos state of a later
  // epoch.
  const bool on_disk = promised != promised_.end() &&
                       (kept.epoch > promised->second || (kept.epoch == promised->second && kept.promised >= told));
  if (!on_disk) broke_(node, "sent a Paxos promise or vote that is not on its disk");
}

// ---- Invariant: no two updates get the same identifier

void Audit::on_record(int node, std::string_view storage_key, const std::string& bytes, uint64_t hash) {
  const uint64_t key = hash64(storage_key);
  hash ^= key;
  if (std::exchange(checked_[hash % checked_.size()], hash) == hash) return;
  // If clients chose the ids of all its updates, the record only has to be well-formed, and need not be decoded.
  const auto by_node = [](const node::Context::Run& run) { return run.actor.is_incarnation(); };
  if (encoded_.read(bytes) && std::ranges::none_of(encoded_.context().runs(), by_node)) return;
  Record record;
  if (!Record::decode(bytes, record)) return broke_(node, "wrote an invalid record to disk");
  for (const node::Sibling& sibling : record.siblings) {
    if (!sibling.dot.actor.is_incarnation()) continue;  // the client chose this update's id (its dot), not the node
    check_unique(node, hash_of(sibling.dot.actor, sibling.dot.n, key), hash_of(sibling.content),
                 "two different updates with the same dot (a version id, which must be unique)");
  }
  for (const node::Tally& tally : record.tallies) {
    if (!tally.actor.is_incarnation()) continue;
    check_unique(node, hash_of(tally.actor, tally.n, key + 1), hash_of({}, tally.plus, tally.minus),
                 "two counter totals with the same sequence number");
  }
  if (record.linear.empty()) return;
  const std::optional<std::string>& value = record.linear.value;
  check_unique(node, hash_of(record.linear.tag.actor, record.linear.tag.counter, key + 2), value ? hash64(*value) : 0,
               "two linearizable writes with the same tag");
}

void Audit::check_unique(int node, uint64_t name, uint64_t content, const char* what) {
  if (contents_.size() == kNamesKnown) contents_.clear();
  const auto known = contents_.try_emplace(name, content).first;
  if (known->second != content) broke_(node, std::string("has seen ") + what);
}

// ---- Invariant: each epoch has only one routing table

void Audit::on_table(int node, const std::string& bytes) {
  node::Reader r(bytes);
  const node::RoutingTable table = node::RoutingTable::decode(r);
  const node::Member* member = table.find(nodes_[static_cast<size_t>(node)]);
  if (member != nullptr && member->before()) {
    outside_.erase(node);
  } else {
    outside_.insert(node);
  }
  const Table found{hash64(bytes), table.count_before()};
  const auto known = tables_.try_emplace(table.epoch, found).first;
  if (known->second.hash != found.hash)
    broke_(node, "has a conflicting routing table for epoch " + std::to_string(table.epoch));
}

// Called when a disk is lost. Forgets each routing table whose epoch is no longer on a majority of disks. The nodes may
// then legitimately choose a different table for that epoch.
void Audit::on_lost_disk() {
  std::vector<uint64_t> heard;  // for each node, the highest epoch of a table or vote on its disk
  for (int node = 0; node < static_cast<int>(nodes_.size()); ++node) {
    heard.push_back(0);
    for (const char* key : {Replica::kTableKey, node::Paxos::kStateKey}) {
      const std::string* bytes = disk_of_(node).find(node::Table::kState, key);
      // A stored routing table and a stored Paxos state both begin with the epoch.
      if (bytes != nullptr) heard.back() = std::max(heard.back(), node::Reader(*bytes).u64());
    }
  }
  std::erase_if(tables_, [&](const auto& known) {
    const auto know = std::count_if(heard.begin(), heard.end(), [&](uint64_t epoch) { return epoch >= known.first; });
    return 2 * static_cast<size_t>(know) <= known.second.members;
  });
}

}  // namespace harness::sim

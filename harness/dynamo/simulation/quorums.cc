#include "harness/dynamo/simulation/quorums.h"

#include <algorithm>
#include <charconv>
#include <iterator>

#include "node/base/contains.h"
#include "node/base/hash.h"
#include "node/reconfiguration/transfer.h"
#include "node/replica/replica.h"

namespace harness::sim {

using node::Command;
using node::Record;

namespace {

constexpr size_t kCopiesRemembered = 4096;  // how many replicated writes are remembered per key

constexpr std::string_view kModeField = "\r\nmode\r\n$", kWField = "\r\nw\r\n$";

// The value in the reply to a GET with META.
std::string value_in(std::string_view reply) {
  constexpr std::string_view kBefore = "*2\r\n$";
  size_t length = 0;
  if (!reply.starts_with(kBefore)) return "";
  const char* const end = reply.data() + reply.size();
  const auto [stop, error] = std::from_chars(reply.data() + kBefore.size(), end, length);
  const size_t begin = static_cast<size_t>(stop - reply.data()) + 2;
  return error == std::errc() && begin + length <= reply.size() ? std::string(reply.substr(begin, length)) : "";
}

// Whether the delta contains the effect of this command.
bool contains_effect(const Record& delta, const Command& command) {
  if (command.identified()) {
    const node::Claim* claim = delta.linear.find(command.session);
    const node::Tally* tally = delta.find(command.session);
    return delta.context.contains(node::Dot{command.session, command.seq}) ||
           (tally != nullptr && tally->n == command.seq) || (claim != nullptr && claim->seq == command.seq);
  }
  if (command.value.empty()) return false;  // without a request id or a value, the command cannot be recognised
  return delta.linear.value == command.value ||
         std::any_of(delta.siblings.begin(), delta.siblings.end(), [&](const node::Sibling& sibling) {
           const auto* plain = std::get_if<node::PlainValue>(&sibling.content);
           return plain != nullptr && plain->bytes == command.value;
         });
}

}  // namespace

std::string_view meta_field(std::string_view reply, std::string_view before) {
  if (!reply.starts_with("*2\r\n")) return {};
  // Look for the name's first letter, which is much rarer than a line end.
  size_t at = reply.rfind(before[2]);
  while (at != std::string_view::npos && at > 2 && !reply.substr(at - 2).starts_with(before)) {
    at = reply.rfind(before[2], at - 1);
  }
  if (at == std::string_view::npos || at <= 2) return {};
  const size_t begin = reply.find("\r\n", at - 2 + before.size()) + 2;
  return reply.substr(begin, reply.find("\r\n", begin) - begin);
}

// ---- Which nodes own a key

void Quorums::on_start(const node::Options& options) {
  if (epoch_ == 0 && options.join.empty()) use(node::RoutingTable::first(options));
}

void Quorums::use(const node::RoutingTable& table) {
  if (table.epoch <= epoch_) return;
  epoch_ = table.epoch;
  in_transition_ = table.in_transition();
  has_seen_a_change_ |= in_transition_;
  for (auto& [node, until] : refetching_) {
    if (!in_transition_) until = std::min(until, epoch_);
  }
  layout_ = node::Layout(table, directory_);
  node_of_member_.clear();
  for (const std::string& name : directory_.names()) {
    const auto found = std::find(nodes_.begin(), nodes_.end(), name);
    const node::Member* member = table.find(name);
    const bool there = found != nodes_.end() && member != nullptr && member->state != node::Member::State::kLost;
    node_of_member_.push_back(there ? static_cast<int>(found - nodes_.begin()) : -1);
  }
}

std::vector<int> Quorums::owners_of(const node::StoredKey& key) const {
  std::vector<int> nodes;
  nodes.reserve(nodes_.size());
  for (const node::NodeIndex owner : layout_.at(key.slot()).owners.front()) {
    if (node_of_member_[owner] >= 0) nodes.push_back(node_of_member_[owner]);
  }
  return nodes;
}

uint64_t Quorums::stored_epoch(int node) const {
  const std::string* bytes = disk_of_(node).find(node::Table::kState, node::Replica::kTableKey);
  if (bytes == nullptr) return 1;
  node::Reader r(*bytes);
  return node::RoutingTable::decode(r).epoch;
}

bool Quorums::is_complete(int node) const {
  if (const auto late = refetching_.find(node); late != refetching_.end() && late->second <= epoch_) return false;
  return outdated_.count(node) == 0 &&
         disk_of_(node).find(node::Table::kState, node::Transfer::kCompleteKey) != nullptr;
}

// ---- Which nodes have a write

void Quorums::on_copy(const std::string& storage_key, const std::string& delta) {
  Sent& sent = copies_[storage_key];
  const uint64_t hash = node::hash64(delta);
  if (std::find(sent.hashes.begin(), sent.hashes.end(), hash) != sent.hashes.end()) return;
  sent.hashes[sent.count++ % kRecent] = hash;
  if (sent.deltas.size() == kCopiesRemembered) sent.deltas.pop_front();
  sent.deltas.push_back(delta);
}

bool Quorums::has_on_disk(int node, const node::StoredKey& key, const std::string& delta) {
  const std::string* record = disk_of_(node).find(node::Table::kRecords, key.bytes);
  if (record == nullptr) return false;
  std::string joined;
  if (asked_.read(delta) && asked_.merge_into(*record, joined) == node::EncodedRecord::Joined::kSame) return true;
  Record held, asked;
  return Record::decode(*record, held) && Record::decode(delta, asked) && !held.merge(asked);
}

Quorums::Spread Quorums::spread(const node::StoredKey& key, const std::string& delta) {
  Spread spread;
  for (const int node : owners_of(key)) {
    if (!is_complete(node)) continue;
    const bool has = has_on_disk(node, key, delta);
    spread.lacking += !has;
    spread.somewhere |= has;
  }
  return spread;
}

bool Quorums::is_on_quorum(const Write& write) {
  const size_t owners = layout_.at(write.key.slot()).owners.front().size();
  return std::any_of(write.deltas.begin(), write.deltas.end(), [&](const std::string& delta) {
    return spread(write.key, delta).lacking + std::min(write.needed, owners) <= owners;
  });
}

bool Quorums::lost(const Write& write) {
  return std::none_of(write.deltas.begin(), write.deltas.end(),
                      [&](const std::string& delta) { return spread(write.key, delta).somewhere; });
}

void Quorums::on_lost_disk() {
  for (auto& [key, writes] : acknowledged_) {
    std::erase_if(writes, [this](const Write& write) { return lost(write); });
  }
}

void Quorums::on_old_disk(int node) {
  outdated_.insert(node);
  on_lost_disk();
}

void Quorums::check_all(int node, const char* since) {
  for (auto& [key, writes] : acknowledged_) {
    std::erase_if(writes, [&](const Write& write) {
      if (is_on_quorum(write)) return false;
      broke_(node,
             std::string(since) + ", and now an acknowledged write is missing from more than N-W of its N replicas");
      return true;
    });
  }
}

// ---- Events

void Quorums::on_persist(int node, const node::Persist& persist) {
  if (persist.table == node::Table::kRecords && !persist.value) {
    on_erased(node, node::StoredKey(persist.key));
  }
  if (persist.table != node::Table::kState || !persist.value) return;
  auto& pending = pending_[static_cast<size_t>(node)];
  if (persist.key == node::Replica::kTableKey) {
    node::Reader r(*persist.value);
    use(node::RoutingTable::decode(r));
    if (refetching_.count(node) > 0 && stored_epoch(node) >= refetching_[node]) refetching_.erase(node);
    pending = {persist.number, "has a new routing table"};
  } else if (persist.key == node::Transfer::kCompleteKey) {
    outdated_.erase(node);
    const bool again = !ever_complete_.insert(node).second;
    if (again && (in_transition_ || stored_epoch(node) < epoch_))
      refetching_[node] = in_transition_ ? UINT64_MAX : epoch_;
    pending = {persist.number, "has finished refilling its disk"};
  }
}

// Called when the key's replicas have agreed to purge a tombstone. From now on, the writes that the tombstone deleted
// need not be on any disk.
void Quorums::on_erased(int node, const node::StoredKey& key) {
  const bool owns = node::contains(owners_of(key), node);
  const auto writes = acknowledged_.find(key.bytes);
  const std::string* bytes = disk_of_(node).latest(node::Table::kRecords, key.bytes);
  Record tombstone;
  if (!owns || writes == acknowledged_.end() || bytes == nullptr || !Record::decode(*bytes, tombstone)) return;
  std::erase_if(writes->second, [&](const Write& write) {
    return std::any_of(write.deltas.begin(), write.deltas.end(), [&](const std::string& delta) {
      Record seen;
      return Record::decode(delta, seen) && !Record(tombstone).merge(seen);
    });
  });
}

void Quorums::on_synced(int node, uint64_t through) {
  Pending& pending = pending_[static_cast<size_t>(node)];
  if (pending.number == 0 || pending.number > through) return;
  pending.number = 0;
  check_all(node, pending.what);
}

// Adds to `write.deltas` every record on a replica's disk that contains the command's effect. Watching the network is
// not enough to find these records: a coordinator sends no message to itself, and a retry may have been stored under
// another identifier.
void Quorums::add_held(Write& write, const Command& command) {
  for (const int node : owners_of(write.key)) {
    const std::string* bytes = disk_of_(node).find(node::Table::kRecords, write.key.bytes);
    Record record;
    if (bytes != nullptr && Record::decode(*bytes, record) && contains_effect(record, command))
      write.deltas.push_back(*bytes);
  }
}

void Quorums::on_answer(int node, const node::Words& request, const std::string& reply) {
  if (request.empty() || request.front() == "DEBUG") return;  // a dump is long, and has no metadata
  const std::string_view mode = meta_field(reply, kModeField);
  if (mode != "strict" && mode != "lin") return;
  auto command = node::parse_command(request, {});
  if (!command) return;
  const bool reads = command->is_read();
  if (reads && mode == "lin") command->value = value_in(reply);
  Write write{node::StoredKey::of(command->key), {}, 0};
  const size_t owners = layout_.at(write.key.slot()).owners.front().size();
  const std::string_view w = meta_field(reply, kWField);
  std::from_chars(w.data(), w.data() + w.size(), write.needed);
  if (mode == "lin") write.needed = owners / 2 + 1;
  const auto copies = copies_.find(write.key.bytes);
  if (copies == copies_.end()) return;
  const auto add_copy = [&](const std::string& delta) {
    Record record;
    if (!Record::decode(delta, record) || !contains_effect(record, *command)) return;
    if (reads) record.linear.claims.clear();
    write.deltas.push_back(reads ? record.encode() : delta);
  };
  const std::deque<std::string>& sent = copies->second.deltas;
  const auto recent = sent.end() - static_cast<ptrdiff_t>(std::min(kRecent, sent.size()));
  std::for_each(recent, sent.end(), add_copy);
  if (write.deltas.empty()) return;
  if (!is_on_quorum(write)) add_held(write, *command);
  // Also search the older deltas that were sent to replicas. The recent ones that matched may belong to later writes,
  // and match only because their causal context includes this write.
  if (!is_on_quorum(write)) std::for_each(sent.begin(), recent, add_copy);
  if (!is_on_quorum(write)) {
    return broke_(node, reads ? "answered a linearizable read with a value that is not stored on a majority"
                              : "acknowledged a write although fewer than W of the key's N replicas had stored it");
  }
  // Keep checking the write, unless every disk that had it was lost before the acknowledgement.
  if (!lost(write)) acknowledged_[write.key.bytes].push_back(std::move(write));
}

}  // namespace harness::sim

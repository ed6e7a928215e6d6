#include "node/handoff/handoff.h"

#include <utility>

namespace node {

void Handoff::begin_epoch() {
  flights_.clear();
  peers_.clear();
  last_of_before_ = replica_.journal.newest();
}

void Handoff::tick(Turn& turn) {
  replica_.hooks.expire_hints(turn, replica_);
  if (replica_.hints.size() > 0) {
    for (const NodeIndex node : replica_.others()) peers_.try_emplace(node);
  }
  for (auto& [node, peer] : peers_) {
    if (peer.last > 0 && turn.now >= peer.probe_due && replica_.up(node, turn.now)) send_probe(turn, node);
    send_batch(turn, node);
  }
  readdress(turn);
}

void Handoff::send_batch(Turn& turn, NodeIndex to, bool even_if_empty) {
  Peer& peer = peers_[to];
  if (!replica_.up(to, turn.now)) return peer.queued.clear();
  if (peer.last > 0) return;
  const size_t window = peer.window.bytes(replica_.options().limits);
  size_t bytes = 0, hints = 0;
  const auto fits = [&](const Tree::Item& item) {
    if (bytes >= window || !replica_.background.may(turn.now, item.key.size() + item.bytes.size())) return false;
    bytes += item.key.size() + item.bytes.size();
    return true;
  };
  for (; !peer.queued.empty(); peer.queued.pop_front()) {
    const std::optional<Tree::Item> record = replica_.records.tree().find(peer.queued.front());
    if (!record) continue;
    if (!fits(*record)) break;
    ++replica_.counters.synced;
    replica_.send(turn, to, {}, Repair{key_of_storage_key(record->key), std::string(record->bytes)});
  }
  bool takes_hints = replica_.stays(to) && !replica_.guard.may_resurrect;  // those for a leaving node are readdressed
  replica_.hooks.withhold_hints(takes_hints);
  const std::string prefix = Replica::hint_prefix(replica_.name(to));
  replica_.hints.tree().each({StoredKey(prefix).slot(), 0, 0}, [&](const Tree::Item& hint) {
    // Skip the hints for other nodes, and those that are being rewritten.
    if (!hint.key.starts_with(prefix) || !replica_.hints.unchanged_since(std::string(hint.key), hint.digest))
      return true;
    if (!takes_hints || hints++ == replica_.options().hint_batch || !fits(hint)) return false;
    send_hint(turn, to, hint);
    return true;
  });
  peer.probe = {};
  peer.probe_due = turn.now + replica_.options().request_timeout / 2;
  peer.is_full = bytes >= window;
  peer.window.on_sent(turn.now);
  if (peer.last == 0 && (bytes > 0 || even_if_empty)) send_probe(turn, to);  // nothing else in it is acknowledged
}

void Handoff::send_hint(Turn& turn, NodeIndex to, const Tree::Item& hint) {
  const RequestId id = replica_.new_request();
  const Flight& flight = flights_[id.n] = {to, std::string(hint.key), hint.digest};
  peers_[to].last = id.n;
  replica_.hooks.misdirect_hint(replica_, turn.now, to);
  replica_.send(turn, to, id,
                WriteRequest{key_of_storage_key(Replica::storage_key_of_hint(flight.hint_key)), "", hint.bytes});
}

void Handoff::send_probe(Turn& turn, NodeIndex to) {
  Peer& peer = peers_[to];
  if (peer.probe.n == 0) peer.probe = replica_.new_request();
  if (peer.last == 0) peer.last = peer.probe.n;
  peer.probe_due = turn.now + replica_.options().request_timeout / 2;
  flights_[peer.probe.n] = {to};
  replica_.send(turn, to, peer.probe, WriteRequest{"probe", "", Record().encode()});
}

bool Handoff::on_written(Turn& turn, const RequestId& id) {
  const auto entry = flights_.extract(id.n);
  if (entry.empty()) return false;
  const Flight& flight = entry.mapped();
  bool is_delivered = !flight.hint_key.empty() && replica_.hints.unchanged_since(flight.hint_key, flight.digest);
  replica_.hooks.keep_delivered_hint(id, is_delivered);
  if (is_delivered) {
    replica_.drop_hint(turn, flight.hint_key);
    ++replica_.counters.hints_delivered;
  }
  // A peer acknowledges background writes in their order (Responder::on_write), so the last one ends the batch.
  Peer& peer = peers_[flight.home];
  if (id.n < peer.last) return true;
  std::erase_if(flights_, [&](const auto& each) { return each.second.home == flight.home; });
  peer.last = 0;
  peer.window.on_answered(turn.now, peer.is_full);
  send_batch(turn, flight.home);
  return true;
}

// Replaces each hint whose home is leaving, or is no home any more, with a copy for each home that stays. Merging it
// only into this node's own record would not be safe: this node may be leaving, and the new owners may already have
// fetched its data.
void Handoff::readdress(Turn& turn) {
  if (std::exchange(replica_.has_stray_hint, false)) last_of_before_ = replica_.journal.newest();
  if (!last_of_before_ || !replica_.member()) return;
  if (replica_.hooks.skips_readdressing()) return;
  if (replica_.journal.visible_through() < *last_of_before_) return;
  last_of_before_.reset();
  for (const std::string& hint_key : keys_of(replica_.hints, SIZE_MAX)) {
    const StoredKey key = Replica::storage_key_of_hint(hint_key);
    const NodeIndex former = replica_.home_of_hint(hint_key);
    if (former != Directory::kNobody && replica_.is_home(key.slot(), former) && replica_.stays(former)) continue;
    const std::string hint(replica_.hints.latest_bytes(hint_key));
    const std::vector<NodeIndex> homes = replica_.remaining_homes(key.slot());
    if (hint.empty() || homes.empty()) continue;  // it is being dropped, or must wait for the next routing table
    for (const NodeIndex home : homes) replica_.pass_on(turn, home, key, hint);
    replica_.drop_hint(turn, hint_key);  // last, so that the copies reach the disk first
  }
}

}  // namespace node

#include "node/handoff/handoff.h"

namespace node {

void Handoff::deliver(Turn& turn) {
  // An answer that has not come after a request's time never will: offer again.
  for (auto it = flights_.begin(); it != flights_.end();) {
    if (turn.now - it->second.sent > replica_.options().request_timeout) {
      by_hint_.erase(it->second.hint_key);
      it = flights_.erase(it);
    } else {
      ++it;
    }
  }
  if (replica_.hints.size() == 0 || replica_.may_revive || replica_.hooks.mended(mend::Role::kHints)) return;
  for (NodeIndex home = 0; home < replica_.nodes().size(); ++home) {
    if (home == replica_.self() || !replica_.up(home, turn.now)) continue;
    if (replica_.stays(home)) deliver_to(turn, home);  // else see readdress()
  }
}

void Handoff::begin_epoch() {
  flights_.clear();
  by_hint_.clear();
  last_of_before_ = replica_.journal.newest();
}

void Handoff::readdress(Turn& turn) {
  if (!last_of_before_ || !replica_.member()) return;
  if (replica_.hooks.keeps_what_is_not_its_own()) return;
  if (replica_.journal.visible_through() < *last_of_before_) return;
  last_of_before_.reset();
  for (const std::string& hint_key : keys_of(replica_.hints, SIZE_MAX)) {
    const Slot slot = slot_of_storage_key(Replica::storage_key_of_hint(hint_key));
    const NodeIndex home = replica_.home_of_hint(hint_key);
    const bool good = home != Directory::kNobody && replica_.is_home(slot, home) && replica_.stays(home);
    if (!good) give_to_heirs(turn, hint_key);
  }
}

// Not a record of this node, though it may be a home itself: it may be leaving, and the new owners may have asked it
// for its data before.
void Handoff::give_to_heirs(Turn& turn, const std::string& hint_key) {
  const Record latest = replica_.hints.latest(hint_key);
  if (latest.empty()) return;  // it is being dropped
  const std::string stored = Replica::storage_key_of_hint(hint_key);
  const std::vector<NodeIndex> to = heirs(slot_of_storage_key(stored));
  if (to.empty()) return;  // until the next table
  for (const NodeIndex heir : to) {
    if (heir == replica_.self()) {
      replica_.merge(turn, key_of_storage_key(stored), latest);
    } else {
      replica_.hints.merge(turn, replica_.timers, Replica::hint_key(replica_.name(heir), stored), latest.encode());
    }
  }
  replica_.drop_hint(turn, hint_key);  // after that, also on disk
}

std::vector<NodeIndex> Handoff::heirs(Slot slot) const {
  const Placement& placement = replica_.layout().at(slot);
  std::vector<NodeIndex> homes(placement.walk.begin(),
                               placement.walk.begin() + static_cast<std::ptrdiff_t>(placement.homes));
  std::erase_if(homes, [this](NodeIndex home) { return !replica_.stays(home); });
  return homes;
}

// Bug::kMisdeliverHints: some other node that is up, if there is one.
NodeIndex Handoff::receiver(NodeIndex home, Instant now) const {
  if (!replica_.hooks.planted(Bug::kMisdeliverHints)) return home;
  for (NodeIndex node = 0; node < replica_.nodes().size(); ++node) {
    if (node != home && node != replica_.self() && replica_.up(node, now)) return node;
  }
  return home;
}

void Handoff::deliver_to(Turn& turn, NodeIndex home) {
  const std::string prefix = Replica::hint_prefix(replica_.name(home));
  size_t batch = 0;
  replica_.hints.tree().each({StoredKey(prefix).slot(), 0, 0}, [&](const Tree::Item& hint) {
    if (!hint.key.starts_with(prefix)) return true;  // of another home
    if (batch++ == replica_.options().hint_batch) return false;
    return offer(turn, hint, receiver(home, turn.now));
  });
}

// False: no more can be sent now.
bool Handoff::offer(Turn& turn, const Tree::Item& hint, NodeIndex to) {
  const std::string key(hint.key);
  if (by_hint_.count(key) > 0) return true;
  if (!replica_.background.may(turn.now, hint.key.size() + hint.bytes.size())) return false;
  RequestId id = replica_.new_request();
  flights_[id.n] = {key, hint.digest, turn.now};
  by_hint_[key] = id.n;
  replica_.send(turn, to, id,
                WriteRequest{key_of_storage_key(Replica::storage_key_of_hint(key)), "", std::string(hint.bytes)});
  return true;
}

bool Handoff::delivered(Turn& turn, const RequestId& id) {
  auto it = flights_.find(id.n);
  if (it == flights_.end()) return false;
  Flight flight = std::move(it->second);
  flights_.erase(it);
  by_hint_.erase(flight.hint_key);
  const bool again = replica_.hooks.rare_path("deliver-again", id.n);
  if (replica_.hints.unchanged_since(flight.hint_key, flight.digest) && !again) {
    replica_.drop_hint(turn, flight.hint_key);
    ++replica_.counters.hints_delivered;
  }
  return true;
}

}  // namespace node

// ReplicaHooks and JournalHooks (hooks.h).
#include <algorithm>
#include <utility>

#include "node/base/hash.h"
#include "node/reconfiguration/change.h"
#include "node/reconfiguration/paxos.h"
#include "node/replica/replica.h"
#include "node/testing/hooks.h"

namespace node {

void ReplicaHooks::reuse_request_ids(const Options& options, Actor& incarnation) const {
  if (on_.planted(Bug::kReuseRequestIds)) incarnation = Actor::incarnation(hash64(options.name), 1);
}

void ReplicaHooks::show_early(const RecordTable& records, const StoredKey& key, std::string_view& shown) const {
  if (on_.planted(Bug::kShowEarly)) shown = records.latest_bytes(key);
}

void ReplicaHooks::ignore_staged(const RecordTable& records, const StoredKey& key, std::string_view& base) const {
  if (on_.planted(Bug::kBuildOnDisk)) base = records.visible_bytes(key);
}

// Reads of one key do not wait for each other, so every pipelined request starts at once.
void ReplicaHooks::treat_as_read(Access& access) const {
  if (on_.planted(Bug::kBeginEarly)) access = Access::kRead;
}

// Picks another node that is up, if there is one.
void ReplicaHooks::misdirect_hint(const Replica& replica, Instant now, NodeIndex& to) const {
  if (!on_.planted(Bug::kMisdeliverHints)) return;
  for (NodeIndex node = 0; node < replica.nodes().size(); ++node) {
    if (node == to || node == replica.self() || !replica.up(node, now)) continue;
    to = node;
    return;
  }
}

void ReplicaHooks::expire_hints(Turn& turn, Replica& replica) const {
  if (!on_.planted(Bug::kExpireHints)) return;
  const std::map<std::string, Instant> before = std::exchange(hints_seen_, {});
  for (const std::string& key : keys_of(replica.hints, SIZE_MAX)) {
    const auto known = before.find(key);
    const Instant since = hints_seen_[key] = known == before.end() ? turn.now : known->second;
    if (turn.now - since > std::chrono::hours(3)) replica.drop_hint(turn, key);
  }
}

void ReplicaHooks::shorten_range(unsigned& end) const {
  if (on_.planted(Bug::kSkipRange)) end = std::min(end, kSkippedFrom);
}

void ReplicaHooks::reap_early(unsigned& slots, bool& all_up, Duration& min_age) const {
  if (!on_.planted(Bug::kReapEarly) && !on_.planted(Bug::kExpireTombstones)) return;
  slots = kSlots;
  all_up = true;
  min_age = on_.planted(Bug::kReapEarly) ? Duration{0} : std::chrono::hours(1);
}

void ReplicaHooks::ask_nobody(std::vector<NodeIndex>& voters) const {
  if (on_.planted(Bug::kReapEarly) || on_.planted(Bug::kExpireTombstones)) voters.clear();
}

void ReplicaHooks::trust_old_disk(bool& old) const {
  if (on_.planted(Bug::kTrustOldDisk)) old = false;
}

// A join that has to wait for the current change declares that change finished.
void ReplicaHooks::finish_join_early(Turn& turn, const Replica& replica, Paxos& paxos, const Change& change,
                                     const Step& step) const {
  if (!on_.planted(Bug::kJoinLosesRange) || change.kind != Change::Kind::kJoin) return;
  if (step.kind == Step::Kind::kWait && !paxos.proposing()) paxos.propose(turn, finished(replica.table()));
}

void ReplicaHooks::serve_before_fetching(bool& gained) const {
  if (on_.planted(Bug::kJoinLosesRange)) gained = false;
}

bool JournalHooks::holds_back(Turn& turn, Timers& timers, Persist& persist, uint64_t& on_disk) {
  constexpr Duration kLateness = std::chrono::milliseconds(500);
  if (on_.planted(Bug::kPersistLate)) {
    on_disk = persist.number;
    timers.add(turn.now + kLateness, Delayed{Delayed::What::kPersist, persist.number}.timer());
  } else if (!on_.has_plugin(plugin::Role::kJournal)) {
    return false;
  }
  held_back_.push_back(std::move(persist));
  return true;
}

void JournalHooks::release(Turn& turn, uint64_t through) {
  for (; !held_back_.empty() && held_back_.front().number <= through; held_back_.pop_front()) {
    turn.effects.push_back(std::move(held_back_.front()));
  }
}

// Leaves the key out of a record's digest.
void JournalHooks::spoil_digest(std::string_view bytes, uint64_t& digest) const {
  if (on_.planted(Bug::kDigestsCancel)) digest = hash64(bytes);
}

}  // namespace node

#include "node/antientropy/recovery.h"

#include <algorithm>
#include <utility>

namespace node {

namespace {

constexpr Duration kTick = std::chrono::milliseconds(50);

}  // namespace

void Recovery::begin_epoch(Turn& turn) {
  sources_.clear();
  if (replica_.guard.complete || last_write_ > 0) return;
  // Finish recovery at once if there is no data to fetch, because this node is alone or owns no slots. The node can
  // tell only once it has a routing table (epoch > 0).
  if (replica_.table().epoch > 0 && enough()) {
    end(turn);
    replica_.guard.complete = true;
  } else if (!std::exchange(timer_set_, true)) {
    replica_.timers.add(replica_.former_life_over, {Timer::Kind::kRecovery});
  }
}

void Recovery::end(Turn& turn) {
  if (before_end) before_end(turn, enough(true));
  last_write_ = replica_.journal.write(turn, replica_.timers, Table::kState, kCompleteKey, "");
}

void Recovery::mark_incomplete(Turn& turn) {
  replica_.journal.write(turn, replica_.timers, Table::kState, kCompleteKey, std::nullopt);
}

void Recovery::begin_anew(Turn& turn) {
  replica_.guard.complete = false;
  last_write_ = 0;
  mark_incomplete(turn);
  replica_.former_life_over = turn.now + replica_.options().request_timeout;
  begin_epoch(turn);
}

void Recovery::tick(Turn& turn) {
  timer_set_ = !replica_.guard.complete && last_write_ == 0;
  if (!timer_set_) return;
  if (turn.now < replica_.former_life_over) {
    return replica_.timers.add(replica_.former_life_over, {Timer::Kind::kRecovery});
  }
  replica_.timers.add(turn.now + kTick, {Timer::Kind::kRecovery});
  if (replica_.table().epoch == 0) return;
  if (enough()) return end(turn);
  for (NodeIndex peer = 0; peer < replica_.nodes().size(); ++peer) {
    if (merkle_sync_.shared(peer).empty() || !replica_.up(peer, turn.now)) continue;
    Source& source = sources_[peer];
    const bool lost = turn.now - source.asked > replica_.options().request_timeout;
    if (source.asked >= Instant{0} && !lost) continue;
    // Skip a replica whose data has all been fetched. If that replica was itself recovering at the time, fetch again,
    // because it may have more data now.
    if (source.finished && source.complete) continue;
    if (source.finished) source = Source{};
    ask(turn, peer, source);
  }
}

void Recovery::settle(Turn&) {
  if (last_write_ > 0 && replica_.journal.visible_through() >= last_write_) replica_.guard.complete = true;
}

void Recovery::ask(Turn& turn, NodeIndex peer, Source& source) {
  const Tree& tree = replica_.records.tree();
  const std::vector<Slot>& shared = merkle_sync_.shared(peer);
  SyncPull pull;
  pull.next = source.next;
  const Slot first = source.next.empty() ? 0 : slot_of_storage_key(source.next);
  for (auto slot = std::lower_bound(shared.begin(), shared.end(), first); slot != shared.end(); ++slot) {
    if (tree.empty(*slot)) continue;
    pull.digests.emplace_back(*slot, tree.digest(*slot));
    if (pull.digests.size() == replica_.options().limits.pull_digests) {
      pull.until = *slot;
      break;
    }
  }
  source.asked = turn.now;
  replica_.send(turn, peer, {}, std::move(pull));
}

void Recovery::on_pull(Turn& turn, NodeIndex from, const SyncPull& message) {
  const Tree& tree = replica_.records.tree();
  SyncPage page{replica_.incarnation(), replica_.guard.complete, message.next, "", {}};
  size_t bytes = 0;
  const size_t most = std::min(replica_.options().limits.page_bytes, replica_.background.rate() / 10);
  const auto take = [&](const Tree::Item& item) {
    if (bytes > most) {
      page.next = item.key;
      return false;
    }
    bytes += item.key.size() + item.bytes.size();
    page.records.emplace_back(key_of_storage_key(item.key), item.bytes);
    return true;
  };
  const std::vector<Slot>& shared = merkle_sync_.shared(from);
  const Slot first = message.next.size() < 2 ? 0 : slot_of_storage_key(message.next);
  auto theirs = message.digests.begin();
  bool all = true;
  for (unsigned next = tree.next_filled(first); all && next < kSlots && next <= message.until;
       next = tree.next_filled(next + 1)) {
    const auto slot = static_cast<Slot>(next);
    while (theirs != message.digests.end() && theirs->first < slot) ++theirs;
    const uint64_t digest = theirs != message.digests.end() && theirs->first == slot ? theirs->second : 0;
    if (tree.digest(slot) == digest || !std::ranges::binary_search(shared, slot)) continue;
    const bool goes_on = slot == first && message.next.size() > 2;
    all = tree.each_in_slot_from(goes_on ? message.next : storage_key(slot, ""), take);
  }
  if (all && message.until + 1 < kSlots) page.next = storage_key(static_cast<Slot>(message.until + 1), "");
  replica_.send(turn, from, {}, std::move(page));
}

void Recovery::on_page(Turn& turn, NodeIndex from, const SyncPage& message) {
  const auto found = sources_.find(from);
  if (replica_.guard.complete || found == sources_.end() || found->second.finished ||
      found->second.next != message.asked)
    return;
  Source& source = found->second;
  source.asked = Instant{-1};
  if (!source.incarnation.is_null() && source.incarnation != message.incarnation) {
    source = Source{};  // the peer has restarted, and may have lost its data
    return ask(turn, from, source);
  }
  source.complete = message.complete && (source.incarnation.is_null() || source.complete);
  source.incarnation = message.incarnation;
  for (const auto& [key, bytes] : message.records) {
    Record record;
    const bool ours = replica_.is_home(slot_of(key), replica_.self());
    if (ours && Record::decode(bytes, record)) replica_.merge(turn, key, record);
  }
  source.next = message.next;
  const std::vector<Slot>& shared = merkle_sync_.shared(from);
  source.finished = message.next.empty() || shared.empty() || shared.back() < slot_of_storage_key(message.next);
  if (!source.finished) ask(turn, from, source);
}

bool Recovery::pulled(NodeIndex peer, bool complete) const {
  const auto source = sources_.find(peer);
  return source != sources_.end() && source->second.finished && (source->second.complete || !complete);
}

bool Recovery::enough(bool only_complete) const {
  const size_t w = static_cast<size_t>(replica_.table().write_quorum);
  for (const Placement& placement : replica_.layout().placements()) {
    const std::vector<NodeIndex>& owners = placement.owners.front();
    if (std::find(owners.begin(), owners.end(), replica_.self()) == owners.end()) continue;
    const size_t n = owners.size();
    // An acknowledged write is on W of the N replicas, so any N-W+1 replicas together have all such writes. W is capped
    // at a majority, because MODE lin writes to only a majority even if W is larger.
    const size_t needed = n - std::min(w, n / 2 + 1) + 1;
    const auto count = [&](bool complete) {
      return static_cast<size_t>(
          std::count_if(owners.begin(), owners.end(), [&](NodeIndex owner) { return pulled(owner, complete); }));
    };
    // Do not wait for members that an operator has declared dead.
    const auto others = static_cast<size_t>(std::count_if(owners.begin(), owners.end(), [&](NodeIndex owner) {
      return owner != replica_.self() && !replica_.lost(owner);
    }));
    const bool enough_complete = count(true) >= (only_complete ? needed : std::min(needed, others));
    if (!enough_complete && (only_complete || count(false) < others)) return false;
  }
  return true;
}

}  // namespace node

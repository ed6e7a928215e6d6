// How a leader replicates its log, commits entries and answers reads.
#include <algorithm>

#include "tests/bench/raft_server/raft.h"

namespace raft_server {

void Raft::become_leader() {
  role_ = Role::kLeader;
  leader_ = self_;
  for (auto& [node, peer] : peers_) peer = {.next = log_.last_index() + 1, .heard = Clock::now()};
  log_.put(log_.last_index() + 1, {log_.term(), encode({})});  // commits the entries of earlier terms
  timer_ = Clock::now();
}

void Raft::on_heartbeat_timer() {
  const auto now = Clock::now();
  timer_ = now + kHeartbeat;
  int64_t reachable = 1;
  for (auto& [node, peer] : peers_) {
    if (now - peer.heard > kMaxElection) {
      peer.is_probing = true;
    } else {
      ++reachable;
    }
  }
  if (reachable <= network_.nodes() / 2) return step_down();
  for (const auto& [node, peer] : peers_) send_append(node);
}

void Raft::on_answer(const Message& message) {
  if (role_ != Role::kLeader) return;
  Progress& peer = peers_[message.from];
  peer.heard = Clock::now();
  peer.confirmed_round = std::max(peer.confirmed_round, message.round);
  if (message.type == Message::kAccepted) {
    peer.match = std::max(peer.match, message.index);
    if (peer.is_probing) peer.next = message.index + 1;
    peer.is_probing = false;
    return;
  }
  peer.is_probing = true;
  peer.next = std::min(peer.next, message.index + 1);
  const auto& [index, term, state] = log_.snapshot();
  if (peer.next > index) return send_append(message.from);
  if (peer.heard < peer.next_snapshot) return;
  peer.next_snapshot = peer.heard + kMinElection;
  send(message.from, {.type = Message::kSnapshot, .index = index, .index_term = term, .round = round_, .state = state});
}

// A node that lacks compacted entries rejects this, and then gets the snapshot.
void Raft::send_append(int64_t node) {
  Progress& peer = peers_[node];
  peer.next = std::max(peer.next, log_.snapshot().index + 1);
  peer.sent_round = round_;
  Message message{.type = Message::kAppend,
                  .index = peer.next - 1,
                  .index_term = log_.term_at(peer.next - 1),
                  .commit = commit_,
                  .round = round_};
  while (!peer.is_probing && peer.next <= log_.last_index()) message.entries.push_back(log_.at(peer.next++));
  send(node, std::move(message));
}

void Raft::replicate() {
  for (const auto& [node, peer] : peers_) {
    if (!peer.is_probing && (peer.next <= log_.last_index() || peer.sent_round < round_)) send_append(node);
  }
}

// The leader counts its whole log, so that must be synced.
void Raft::advance_commit() {
  const int64_t index = reached_by_majority(&Progress::match, log_.last_index());
  if (index > commit_ && log_.term_at(index) == log_.term()) commit_ = index;
}

// A read waits for the entries before it, and for a majority to confirm that this node led after the read arrived.
void Raft::answer_reads() {
  const int64_t confirmed = reached_by_majority(&Progress::confirmed_round, round_);
  while (!reads_.empty() && reads_.front().index <= applied_ && reads_.front().round <= confirmed) {
    network_.answer(reads_.front().request.connection, state_.execute(reads_.front().request.words));
    reads_.pop_front();
  }
}

int64_t Raft::reached_by_majority(int64_t Progress::*field, int64_t own) const {
  std::vector<int64_t> values{own};
  for (const auto& [node, peer] : peers_) values.push_back(peer.*field);
  std::ranges::sort(values);
  return values[(values.size() - 1) / 2];
}

}  // namespace raft_server

// How a follower takes entries and snapshots from its leader, and whether it may stand for election.
#include <unistd.h>

#include <algorithm>
#include <cstdio>

#include "tests/bench/raft_server/check.h"
#include "tests/bench/raft_server/raft.h"

namespace raft_server {

// Committed entries are the same on all nodes, so they are neither compared nor replaced.
void Raft::on_append(const Message& message) {
  if (distrusts_log_) return;
  if (message.index > commit_ && !log_.has(message.index, message.index_term)) {
    return send(leader_, {.type = Message::kRejected, .index = possible_match(message.index), .round = message.round});
  }
  int64_t matched = message.index;
  for (const auto& entry : message.entries) {
    ++matched;
    if (matched <= commit_ || log_.has(matched, entry.term)) continue;
    // A guard against the truncation of committed entries looks at the leader's commit index instead of this node's.
    // It takes the log for corrupt, and leaves it alone until the next restart.
    if (bug_ == Bug::kStopsAppending && matched <= std::min(log_.last_index(), message.commit)) {
      distrusts_log_ = true;
      return;
    }
    log_.put(matched, entry);
  }
  int64_t limit = matched;
  // The log may go on with entries of a former leader, which were never committed.
  if (bug_ == Bug::kCommitsStale) limit = log_.last_index();
  commit_ = std::max(commit_, std::min(message.commit, limit));
  send(leader_, {.type = Message::kAccepted, .index = matched, .round = message.round});
}

// Where the leader should try next: at the end of this log, or before the term that conflicts.
int64_t Raft::possible_match(int64_t rejected) const {
  if (rejected > log_.last_index()) return log_.last_index();
  int64_t index = rejected;
  while (index > commit_ && log_.term_at(index) == log_.term_at(rejected)) --index;
  return index;
}

void Raft::on_snapshot(const Message& message) {
  if (message.index > commit_ && !log_.has(message.index, message.index_term)) {
    // It waits until its own entries are applied. But the leader has compacted them, and will never confirm them.
    if (bug_ == Bug::kRefusesSnapshot && applied_ < log_.last_index()) return;
    State installed;
    // Members that were removed while this node was away stay in their sets.
    if (bug_ == Bug::kMergesSnapshot) installed = state_;
    installed.load(message.state);
    state_ = std::move(installed);
    log_.compact({message.index, message.index_term, state_.snapshot()});
    applied_ = message.index;
  }
  commit_ = std::max(commit_, message.index);
  send(leader_, {.type = Message::kAccepted, .index = message.index, .round = message.round});
}

bool Raft::recover_eligibility(const std::string& folder) const {
  if (bug_ != Bug::kNeverCampaigns) return true;
  // It sets aside a snapshot that a crash left unfinished, and will not lead while that is there. Nothing removes it.
  const std::string unfinished = folder + "/log.new", aside = folder + "/log.unfinished";
  if (access(unfinished.c_str(), F_OK) == 0) check(std::rename(unfinished.c_str(), aside.c_str()), "rename");
  return access(aside.c_str(), F_OK) != 0;
}

}  // namespace raft_server

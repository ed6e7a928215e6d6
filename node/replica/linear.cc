// Linearizable values (MODE lin). Each write gets a tag (logical timestamp) higher than all tags that it has read from
// a majority of the replicas. The value with the highest tag wins.
#include <algorithm>

#include "node/replica/operations.h"
#include "node/wire/resp.h"

namespace node {

namespace {

// Returns the sequence number and tag of the session's latest write, or null if there is none. Looks in both `local`
// and `seen`, because another replica may have coordinated the session's writes under an earlier routing table.
const Claim* claim_of(const Actor& session, const Linear& local, const Linear& seen) {
  const Claim* ours = local.find(session);
  const Claim* theirs = seen.find(session);
  return ours == nullptr || (theirs != nullptr && *ours < *theirs) ? theirs : ours;
}

// Returns the lowest counter for the tags (logical timestamps) of writes in this routing table epoch. It is higher than
// all counters of earlier epochs. Otherwise a write could take effect twice: its retry succeeds in the new epoch and is
// overwritten, and then its delayed first attempt arrives with a higher tag.
uint64_t first_counter(uint64_t epoch) { return (epoch - 1) << 32; }

// Every write sets this bit in its counter, and RESTORE clears it. Counters of different clusters say nothing about the
// order of their writes, and a restored value must never replace one that a client has written to this cluster.
constexpr uint64_t kWrittenHere = uint64_t{1} << 62;

uint64_t count_of(const Linear& linear) { return linear.tag.counter & ~kWrittenHere; }

// Keeps a key with many sessions from growing for ever. Clients do not retry for longer than reap_after, so claims
// that are older than a mark of that age can go.
void expire_claims(const Linear& local, const Coordinating& by, Linear& next) {
  constexpr size_t kFewClaims = 1024;
  const Claim* mark = local.find(Linear::mark());
  const auto now = static_cast<uint64_t>(std::max<int64_t>(by.wall, 0));
  if (local.claims.size() <= kFewClaims || (mark != nullptr && now < mark->seq + by.reap_after / WallTime(1))) return;
  if (mark != nullptr) next.claims.push_back({Linear::floor(), mark->tag.counter, mark->tag});
  next.claims.push_back({Linear::mark(), now, local.tag});
}

}  // namespace

void mark_as_restored(Linear& linear) {
  linear.tag.counter &= ~kWrittenHere;
  std::erase_if(linear.claims, [](const Claim& claim) { return claim.session.is_incarnation(); });
  for (Claim& claim : linear.claims) claim.tag.counter &= ~kWrittenHere;
}

// `local` includes the highest tag (logical timestamp) that this process has assigned to a write of the key, so no tag
// is assigned twice.
Result<Applied> apply_linear(const Command& command, const Record& local, const Record& seen, const Coordinating& by) {
  const Claim* claim = command.identified() ? claim_of(command.session, local.linear, seen.linear) : nullptr;
  if (claim != nullptr && claim->seq > command.seq) {
    return std::unexpected(Error{Error::Kind::kBadRequest, "session " + command.session.to_string() +
                                                               " has come to seq " + std::to_string(claim->seq) +
                                                               " on this key, and does not go back"});
  }
  Applied applied;
  Linear& next = applied.delta.linear;
  bool retried = claim != nullptr && claim->seq == command.seq;
  const uint64_t before =
      std::max({count_of(local.linear), count_of(seen.linear), first_counter(std::max<uint64_t>(by.epoch, 1))});
  next.tag = retried ? claim->tag : Tag{(before + 1) | kWrittenHere, by.actor};
  if (command.identified()) next.claims = {{command.session, command.seq, next.tag}};
  expire_claims(local.linear, by, next);
  if (command.kind == Command::Kind::kSet) {
    next.value = command.value;
    resp::status(applied.reply, "OK");
  } else {
    resp::integer(applied.reply, seen.linear.value ? 1 : 0);
  }
  return applied;
}

std::string answer_linear(const Record& merged) {
  std::string reply;
  if (merged.linear.value) {
    resp::bulk(reply, *merged.linear.value);
  } else {
    resp::null(reply);
  }
  return reply;
}

}  // namespace node

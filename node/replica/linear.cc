// Values in MODE lin. Each write takes a tag above all tags that it read from a majority, and the largest tag wins.
#include <algorithm>

#include "node/replica/operations.h"
#include "node/wire/resp.h"

namespace node {

namespace {

// The session's latest claim: from the local record, or from a replica that coordinated the session under an earlier
// routing table.
const Claim* claim_of(const Actor& session, const Linear& local, const Linear& seen) {
  const Claim* ours = local.find(session);
  const Claim* theirs = seen.find(session);
  return ours == nullptr || (theirs != nullptr && *ours < *theirs) ? theirs : ours;
}

// The first tag counter of an epoch, which is above all counters of earlier epochs. The reason: a former home may
// deliver a write late, after a retry of the write got a second tag at this node and was overwritten. The late copy
// must lose to everything written since.
uint64_t first_counter(uint64_t epoch) { return (epoch - 1) << 32; }

}  // namespace

// `local` includes the highest tag that this incarnation has given out for the key, so no tag is given out twice.
Result<Applied> apply_linear(const Command& command, const Record& local, const Record& seen, const Coordinating& by) {
  const Claim* claim = command.identified() ? claim_of(command.session, local.linear, seen.linear) : nullptr;
  if (claim != nullptr && claim->seq > command.seq) {
    return tl::unexpected(Error{Error::Kind::kBadRequest, "session " + command.session.to_string() +
                                                              " has come to seq " + std::to_string(claim->seq) +
                                                              " on this key, and does not go back"});
  }
  Applied applied;
  Linear& next = applied.delta.linear;
  bool retried = claim != nullptr && claim->seq == command.seq;
  const uint64_t before =
      std::max({local.linear.tag.counter, seen.linear.tag.counter, first_counter(std::max<uint64_t>(by.epoch, 1))});
  next.tag = retried ? claim->tag : Tag{before + 1, by.actor};
  if (command.identified()) next.claims = {{command.session, command.seq, next.tag}};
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

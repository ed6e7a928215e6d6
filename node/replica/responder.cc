#include "node/replica/responder.h"

namespace node {

void Responder::on_read(Turn& turn, NodeIndex from, const RequestId& id, const ReadRequest& read) {
  key_.assign(read.key);
  replica_.send(turn, from, id, ReadReply{replica_.shown(key_, read)});
}

bool Responder::on_write(Turn& turn, NodeIndex from, const RequestId& id, const WriteRequest& write) {
  // Writes wait in memory while storage is stalled. Beyond this size they are left to hints and anti-entropy.
  constexpr size_t kMaxBacklogBytes = 64u << 20;
  if (replica_.stalled() && replica_.journal.backlog().bytes > kMaxBacklogBytes) return false;
  if (write.key.empty() || write.key.size() > Options::kMaxKeyBytes) return false;
  key_.assign(write.key);
  if (write.home.empty()) {
    // Even if the delta is no news, the write that brought it may still be on its way to the disk.
    const std::optional<uint64_t> number = replica_.merge(turn, key_, write.delta);
    // A background write has no deadline. It is acknowledged in order, because its sender counts on that.
    if (number) replica_.journal.when(write.left_ms > 0 ? *number : replica_.journal.newest(), Acknowledge{from, id});
    return number > 0u;
  }
  // This node is a fallback. It keeps the delta apart from its own records, as a hint for the home (§4.6).
  uint64_t number = 0;
  const NodeIndex home = replica_.nodes().index(write.home);
  if (home != Ring::kNobody && replica_.keep_hint(turn, home, key_, write.delta, number)) {
    replica_.journal.when(number, Acknowledge{from, id});
  } else {
    replica_.send(turn, from, id, WriteReply{.refused = true});
  }
  return false;
}

void Responder::on_stored(Turn& turn, const Acknowledge& write) {
  replica_.send(turn, write.to, write.id, WriteReply{});
}

bool Responder::on_repair(Turn& turn, const Repair& repair) {
  key_.assign(repair.key);
  return replica_.is_home(key_.slot(), replica_.self()) && replica_.merge(turn, key_, repair.record) > 0u;
}

}  // namespace node

// Reads, including the read that precedes some writes: asking replicas, merging their answers, and read repair.
#include "node/coordinator/coordinator.h"

#include <algorithm>

namespace node {

void Coordinator::begin_read(Turn& turn, Request& request) {
  request.state = State::kReading;
  if (refuse_if_unavailable(turn, request, request.quorum.r, "R")) return;
  start_hint_timeout(turn, request);
  const Placement& placement = placement_of(request);
  std::vector<NodeIndex> targets;
  for (size_t i = 0; i < placement.homes; ++i) {
    bool skip = fallbacks_count(request) && !replica_.up(placement.preference_list[i], turn.now);
    if (!skip) targets.push_back(placement.preference_list[i]);
  }
  request.asked = targets;
  request.answers.reserve(targets.size());
  while (fallbacks_count(request) && request.asked.size() < placement.homes) {
    NodeIndex fallback = free_fallback(request, turn.now);
    if (fallback == Ring::kNobody) break;
    request.asked.push_back(fallback);
    targets.push_back(fallback);
  }
  hooks.narrow_read(turn, request, targets);
  ask(turn, request, std::move(targets));
}

void Coordinator::ask(Turn& turn, Request& request, std::vector<NodeIndex> nodes) {
  const bool sloppy = request.quorum.mode == Mode::kSloppy;
  const bool ourselves = std::erase(nodes, replica_.self()) > 0;
  replica_.send(turn, nodes, request.id, ReadRequest{request.command.key, sloppy, left(turn, request)});
  // Process this node's own answer last, because an answer may complete the request and destroy it.
  const size_t witnesses = ReadGuard::witnesses_for(request.quorum.r, request.quorum.w, replica_.replicas());
  if (!ourselves || !replica_.guard.allows(placement_of(request), {.sloppy = sloppy, .witnesses = witnesses})) return;
  request.doubtful = replica_.guard.may_resurrect;
  take_answer(turn, request, replica_.self(), replica_.shown(request.key, sloppy));
}

void Coordinator::on_witness(Turn& turn, NodeIndex member) {
  if (std::erase(replica_.guard.silent_witnesses, member) == 0) return;
  const NodeIndex self = replica_.self();
  for (const uint64_t n : requests_.numbers()) {
    Request* request = find(n);
    if (request == nullptr || request->state != State::kReading) continue;
    if (request->asked_node(self) && !request->answered_by(self)) ask(turn, *request, {self});
  }
}

void Coordinator::on_read_reply(Turn& turn, NodeIndex from, const RequestId& id, std::string record) {
  if (id.incarnation != replica_.request_incarnation()) return;  // the answer is for an earlier incarnation
  Request* request = find(id.n);
  if (request == nullptr || !request->asked_node(from) || request->answered_by(from)) return;
  take_answer(turn, *request, from, std::move(record));
}

void Coordinator::take_answer(Turn& turn, Request& request, NodeIndex node, std::string record) {
  if (!request.take(node, std::move(record))) return;
  bool is_read = request.command.is_read();
  if (request.state == State::kReading && request.enough_answers(placement_of(request))) finish_read(turn, request);
  // If this read was the first phase of a write, finish_read() may have destroyed `request`. So use `request` only for
  // a pure read.
  if (is_read) end_read(turn, request);
}

// Closes the read if the client has its reply and all asked nodes have answered.
void Coordinator::end_read(Turn& turn, Request& request) {
  if (request.state == State::kAnswered && request.answers.size() == request.asked.size()) close_read(turn, request);
}

// Ends a read without waiting for more answers. Replies to the client if that has not happened yet, and runs read
// repair on the replicas that answered.
void Coordinator::close_read(Turn& turn, Request& request) {
  if (request.state == State::kRepairing) answer_repaired(turn, request);
  repair(turn, request);
  done(request);
}

void Coordinator::finish_read(Turn& turn, Request& request) {
  if (!request.command.is_read()) {
    apply(turn, request, &request.merged);
    return;
  }
  Result<std::string> reply = answer_read(request.command, request.merged, replica_.options().merge);
  if (!reply) {
    fail(turn, request, reply.error());
    return;
  }
  request.reply = std::move(*reply);
  if (request.quorum.mode == Mode::kLin) {
    write_back(turn, request);
  } else if (!repairs(request) || !replica_.options().repair_first) {
    succeed(turn, request);
  } else {
    repair_before_answer(turn, request);
  }
}

// The second phase of a read in MODE lin. The value that was found may be on a minority only, so a later read could
// miss it. The value is therefore written to a majority before the reply.
void Coordinator::write_back(Turn& turn, Request& request) {
  Record found;
  found.linear = request.merged.linear;
  request.delta = found.encode();
  for (const Request::Answer& a : request.answers) {
    Record held;
    const bool decoded = a.record.empty() || Record::decode(a.record, held);
    if (decoded && held.linear == found.linear) request.copies.push_back({a.node, a.node, true});
  }
  if (request.enough_acknowledgements(placement_of(request), needed_writes(request))) {
    succeed(turn, request);
    return;
  }
  request.state = State::kReplicating;
  turn.cause = {Cause::Kind::kRepair};
  if (is_home(request, replica_.self()) && !request.has_copy_for(replica_.self())) {
    note_own_copy(request, replica_.self(), *replica_.merge(turn, request.key, request.delta));
  }
  replicate(turn, request);
}

bool Coordinator::repairs(const Request& request) const {
  if (hooks.skips_repair()) return false;
  return !request.agreed && !request.doubtful;
}

// Returns the record that read repair sends to stale replicas (Dynamo §5): the merge of all answers. The value is not
// sent as a new write, because a new write would get a new dot and create siblings.
std::string Coordinator::repair_record(const Request& request) const {
  std::string repaired = request.merged.encode();
  hooks.spoil_repair(request, repaired);
  return repaired;
}

std::vector<NodeIndex> Coordinator::behind(const Request& request, const std::string& repaired) const {
  std::vector<NodeIndex> homes;
  for (const Request::Answer& a : request.answers) {
    if (a.record != repaired && is_home(request, a.node)) homes.push_back(a.node);
  }
  return homes;
}

// Runs read repair on the replicas that answered, and only then replies to the client. Otherwise this read could return
// a write that few replicas have, and the next read could miss that write. The reply waits for at most hint_timeout, so
// a slow replica may still lack the write.
void Coordinator::repair_before_answer(Turn& turn, Request& request) {
  request.state = State::kRepairing;
  start_hint_timeout(turn, request);
  if (hooks.takes_over_repair(request)) return;
  turn.cause = {Cause::Kind::kRepair};
  request.delta = repair_record(request);
  for (const NodeIndex home : behind(request, request.delta)) {
    ++replica_.counters.repairs;
    if (home == replica_.self()) {
      note_own_copy(request, home, *replica_.merge(turn, request.key, request.delta));
    } else {
      hand_to(turn, request, home, home);
    }
  }
  // No replica needs repair; only fallback nodes were stale.
  if (request.all_acknowledged()) answer_repaired(turn, request);
}

void Coordinator::answer_repaired(Turn& turn, Request& request) {
  for (Request::Answer& a : request.answers) {
    if (request.has_acknowledged(a.node)) a.record = request.delta;
  }
  succeed(turn, request);
}

// Sends the merged record to the replicas that answered with stale data. Anti-entropy repairs those that did not
// answer.
void Coordinator::repair(Turn& turn, Request& request) {
  if (request.answers.size() < 2 || !repairs(request)) return;
  if (hooks.takes_over_repair(request)) return;
  const std::string repaired = repair_record(request);
  turn.cause = {Cause::Kind::kRepair};
  for (const NodeIndex home : behind(request, repaired)) {
    ++replica_.counters.repairs;
    if (home == replica_.self()) {
      replica_.merge(turn, request.key, repaired);
    } else {
      replica_.send(turn, home, request.id, Repair{request.command.key, repaired});
    }
  }
}

}  // namespace node

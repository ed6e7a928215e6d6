// Reads, including the read that precedes some writes: asking replicas, merging their answers, and read repair.
#include "node/coordinator/coordinator.h"

#include <algorithm>
#include <span>

namespace node {

void Coordinator::begin_read(Turn& turn, Request& request) {
  request.state = State::kReading;
  if (refuse_if_unavailable(turn, request, request.quorum.r, "R")) return;
  start_hint_timeout(turn, request);
  request.answers.reserve(placement_of(request).homes);
  std::vector<NodeIndex> targets = add_targets(request, turn.now);
  hooks.narrow_read(turn, request, targets);
  ask(turn, request, std::move(targets));
}

// Adds the nodes that the read should ask now to `asked`, and returns them. A strict read asks all homes. A sloppy read
// asks the first N nodes of the preference list that are up.
std::vector<NodeIndex> Coordinator::add_targets(Request& request, Instant now) const {
  const Placement& placement = placement_of(request);
  std::vector<NodeIndex> targets;
  targets.reserve(placement.homes);
  size_t wanted = placement.homes;
  for (const NodeIndex node : placement.preference_list) {
    if (fallbacks_count(request) && !replica_.up(node, now)) continue;
    if (!request.asked_node(node)) targets.push_back(node);
    if (--wanted == 0) break;
  }
  request.asked.insert(request.asked.end(), targets.begin(), targets.end());
  return targets;
}

void Coordinator::ask(Turn& turn, Request& request, std::vector<NodeIndex> nodes) {
  const bool sloppy = request.quorum.mode == Mode::kSloppy;
  const bool ourselves = std::erase(nodes, replica_.self()) > 0;
  // SET and DEL replace all values, so they only need to know which there are.
  const ReadRequest read{request.command.key, sloppy, left(turn, request), request.command.plain_write()};
  replica_.send(turn, nodes, request.id, read);
  // Process this node's own answer last, because an answer may complete the request and destroy it.
  const size_t witnesses = ReadGuard::witnesses_for(request.quorum.r, request.quorum.w, replica_.replicas());
  if (!ourselves || !replica_.guard.allows(placement_of(request), {.sloppy = sloppy, .witnesses = witnesses})) return;
  request.doubtful = replica_.guard.may_resurrect && request.quorum.mode != Mode::kLin;
  take_answer(turn, request, replica_.self(), replica_.shown(request.key, read));
}

void Coordinator::continue_reads(Turn& turn, NodeIndex again) {
  for (const uint64_t n : requests_.numbers()) {
    Request* request = find(n);
    if (request == nullptr || request->state != State::kReading) continue;
    const bool repeats = request->asked_node(again) && !request->answered_by(again);
    std::vector<NodeIndex> targets =
        fallbacks_count(*request) ? add_targets(*request, turn.now) : std::vector<NodeIndex>();
    if (repeats) targets.push_back(again);
    if (!targets.empty()) ask(turn, *request, std::move(targets));
    if (find(n) != nullptr && request->state == State::kReading) use_answers(turn, *request);
  }
}

void Coordinator::on_read_reply(Turn& turn, NodeIndex from, const RequestId& id, std::string record) {
  if (id.incarnation != replica_.request_incarnation()) return;  // the answer is for an earlier incarnation
  Request* request = find(id.n);
  if (request == nullptr || !request->asked_node(from) || request->answered_by(from)) return;
  take_answer(turn, *request, from, std::move(record));
}

void Coordinator::take_answer(Turn& turn, Request& request, NodeIndex node, std::string record) {
  if (request.take(node, std::move(record))) use_answers(turn, request);
}

// A fallback holds at most the latest writes of a key, and usually nothing. So it completes a quorum only if no further
// home can answer.
bool Coordinator::has_read_quorum(Request& request, Instant now) const {
  const Placement& placement = placement_of(request);
  request.down.clear();
  if (request.enough_answers(placement)) return true;
  for (const NodeIndex home : std::span(placement.preference_list).first(placement.homes)) {
    if (request.answered_by(home)) continue;
    if (!replica_.liveness.down(home, now)) return false;
    request.down.push_back(home);
  }
  return request.enough_answers(placement);
}

void Coordinator::use_answers(Turn& turn, Request& request) {
  if (request.state == State::kReading) {
    if (!has_read_quorum(request, turn.now)) return;
    if (!request.command.is_read()) return apply(turn, request, &request.merged);
    prepare_reply(turn, request);
  }
  if (!request.command.is_read()) return;
  if (needs_repair(request)) repair(turn, request);
  advance_read(turn, request);
}

// If the R answers differ, the reply waits for their repair. Otherwise this read could return a write that few replicas
// have, and the next read could miss that write.
void Coordinator::prepare_reply(Turn& turn, Request& request) {
  Result<std::string> reply = answer_read(request.command, request.merged, replica_.options().merge);
  if (!reply) return fail(turn, request, reply.error());
  request.reply = std::move(*reply);
  const bool waits = replica_.options().repair_first || request.quorum.mode == Mode::kLin;
  if (!waits || !needs_repair(request)) return succeed(turn, request);
  request.state = State::kRepairing;
  start_hint_timeout(turn, request);
}

bool Coordinator::needs_repair(const Request& request) const {
  if (hooks.skips_repair()) return false;
  return !request.agreed && !request.doubtful;
}

// Read repair (Dynamo §5): sends the merge of all answers to the homes that answered with something else. It is not a
// new write, which would get a new dot and create siblings. Anti-entropy repairs the homes that never answer.
void Coordinator::repair(Turn& turn, Request& request) {
  if (hooks.takes_over_repair(request)) return;
  turn.cause = {Cause::Kind::kRepair};
  request.delta = request.merged.encode();
  hooks.spoil_repair(request, request.delta);
  for (auto& [home, record] : request.answers) {
    if (record == request.delta || !is_home(request, home)) continue;
    record = request.delta;
    ++replica_.counters.repairs;
    if (home == replica_.self()) {
      note_own_copy(request, home, *replica_.merge(turn, request.key, request.delta));
    } else if (request.state == State::kRepairing) {
      hand_to(turn, request, home, home);
    } else {  // nobody waits for an acknowledgement
      replica_.send(turn, home, request.id, Repair{request.command.key, request.delta});
    }
  }
}

// Replies once R of the nodes that answered hold the result, and ends the read once all have answered.
void Coordinator::advance_read(Turn& turn, Request& request) {
  if (request.state == State::kRepairing) {
    if (hooks.awaits_other_repair(request)) return;
    if (request.enough_repaired(placement_of(request))) succeed(turn, request);
  }
  if (request.state == State::kAnswered && request.answers.size() == request.asked.size()) done(request);
}

}  // namespace node

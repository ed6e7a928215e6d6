#include "node/coordinator/coordinator.h"

#include <algorithm>
#include <cassert>

#include "node/wire/replies.h"
#include "node/wire/resp.h"

namespace node {

// ---- Beginning and ending a request

uint64_t Coordinator::left(const Turn& turn, const Request& request) {
  const auto time = std::chrono::duration_cast<std::chrono::milliseconds>(request.deadline - turn.now).count();
  return static_cast<uint64_t>(std::max<int64_t>(time, 1));
}

void Coordinator::begin(Turn& turn, const Asker& asker, Command&& command, const Words& words, const Quorum& quorum,
                        Duration timeout) {
  auto owned = std::make_unique<Request>();
  Request& request = *owned;
  request.id = replica_.new_request();
  request.asker = asker;
  request.command = std::move(command);
  request.key = StoredKey::of(request.command.key);
  request.quorum = quorum;
  hooks.begin(request);
  request.started = asker.arrived > Instant{0} ? asker.arrived : turn.now;
  request.deadline = request.started + timeout;
  requests_.add(std::move(owned));
  watch_deadline(turn, request);
  if (request.command.is_read()) {
    ++replica_.counters.reads;
    begin_read(turn, request);
  } else {
    ++replica_.counters.writes;
    begin_write(turn, request, words);
  }
}

void Coordinator::answer(Turn& turn, Replica& replica, const Asker& asker, std::string resp, size_t moved) {
  if (asker.peer == Ring::kNobody) {
    turn.effects.emplace_back(Reply{
        .client = asker.client, .ticket = asker.ticket, .resp = in_form_for(asker, std::move(resp)), .moved = moved});
  } else {
    replica.send(turn, asker.peer, asker.peer_request, ForwardReply{std::move(resp)});
  }
}

void Coordinator::fail(Turn& turn, Request& request, const Error& error) {
  if (error.kind == Error::Kind::kTimeout) ++replica_.counters.timeouts;
  if (error.kind == Error::Kind::kUnavailable) ++replica_.counters.unavailable;
  finish(turn, request, error_reply(error));
}

void Coordinator::abort(Turn& turn, Request& request, const Error& error) {
  fail(turn, request, error);
  done(request);
}

void Coordinator::succeed(Turn& turn, Request& request) {
  finish(turn, request, request.asker.meta ? meta_of(request) : std::move(request.reply));
}

void Coordinator::finish(Turn& turn, Request& request, std::string resp) {
  assert(request.state != State::kAnswered && "a request gets only one reply");
  // An earlier attempt forwarded this write to a replica, which may have executed it. So report any error as -TIMEOUT,
  // which means "outcome unknown".
  if (request.may_have_happened && resp.starts_with('-') && !resp.starts_with("-TIMEOUT")) {
    const std::string last = resp.substr(1, resp.find('\r') - 1);
    resp =
        error_reply(Error{Error::Kind::kTimeout, "the write may have happened through a home that was lost; " + last});
  }
  if (request.asker.peer == Ring::kNobody) {  // a forwarded request is counted by the node that forwarded it
    CommandStats& stats = replica_.counters.commands[request.command.name];
    if (resp.starts_with('-')) ++stats.failed;
    const auto took = std::chrono::duration_cast<std::chrono::microseconds>(turn.now - request.started);
    stats.microseconds.add(static_cast<uint64_t>(took.count()));
    replica_.background.served(took);
  }
  size_t moved = 0;
  for (const Request::Answer& each : request.answers) moved += each.record.size();
  answer(turn, replica_, request.asker, std::move(resp), moved);
  request.state = State::kAnswered;
  if (request.hint_deadline > Instant{0} && request.hint_deadline <= turn.now) end_soon(turn, request);
  while (!answered_.empty() && find(answered_.front()) == nullptr) answered_.pop_front();
  answered_.push_back(request.id.n);
}

bool Coordinator::has_room(Turn& turn, size_t waiting) {
  const size_t most = replica_.options().max_open_requests;
  while (requests_.size() + waiting >= most && !answered_.empty()) {
    stop_waiting(turn, answered_.front());
    answered_.pop_front();
  }
  return requests_.size() + waiting < most;
}

std::string Coordinator::meta_of(const Request& request) const {
  std::string acks, hints, down;
  const auto list = [this](std::string& names, NodeIndex node) {
    if (!names.empty()) names += ',';
    names += replica_.name(node);
  };
  const bool answered = request.command.is_read();
  for (const Request::Answer& a : request.answers) {
    if (answered) list(acks, a.node);
  }
  for (const Request::Copy& copy : request.copies) {
    if (answered || !copy.acknowledged) continue;
    list(copy.holder == copy.home ? acks : hints, copy.holder);
    if (copy.holder != copy.home) hints += ">" + replica_.name(copy.home);
  }
  for (const NodeIndex home : request.down) list(down, home);
  constexpr size_t kUsualMetaBytes = 200;
  std::string resp;
  resp.reserve(request.reply.size() + kUsualMetaBytes);
  resp::array(resp, 2);
  resp += request.reply;
  resp::fields(resp, {{"coordinator", replica_.name(replica_.self())},
                      {"mode", name_of(request.quorum.mode)},
                      {"r", std::to_string(request.quorum.r)},
                      {"w", std::to_string(request.quorum.w)},
                      {"acks", acks},
                      {"hints", hints},
                      {"down", down}});
  return resp;
}

bool Coordinator::refuse_if_unavailable(Turn& turn, Request& request, size_t needed, const char* what) {
  const Placement& placement = placement_of(request);
  bool homes_only = !fallbacks_count(request);
  const bool reads = request.state == State::kReading && *what == 'R';
  size_t candidates = 0;
  size_t reachable = 0;
  bool enough = !placement.preference_list.empty();
  for (size_t set = 0; set < placement.owners.size(); ++set) {
    const std::vector<NodeIndex>& nodes = homes_only ? placement.owners[set] : placement.preference_list;
    candidates = nodes.size();
    reachable = static_cast<size_t>(std::count_if(nodes.begin(), nodes.end(), [&](NodeIndex node) {
      const bool mute =
          node == replica_.self() && reads && !replica_.guard.takes_part(request.quorum.mode == Mode::kSloppy);
      return replica_.up(node, turn.now) && !mute;
    }));
    enough = reachable >= placement.needed(set, needed, *what == 'W');
    if (!enough) break;
  }
  if (enough) return false;
  abort(turn, request,
        {Error::Kind::kUnavailable, std::to_string(reachable) + " of the key's " + std::to_string(candidates) +
                                        (homes_only ? " homes" : " candidates") + " can be reached, " + what + " is " +
                                        std::to_string(needed)});
  return true;
}

bool Coordinator::fallbacks_count(const Request& request) const {
  return request.quorum.mode == Mode::kSloppy && replica_.options().hints;
}

bool Coordinator::keeps_hints(const Request& request) const {
  return request.quorum.mode != Mode::kLin && replica_.options().hints;
}

void Coordinator::start_hint_timeout(Turn& turn, Request& request) {
  request.hint_deadline = turn.now + replica_.options().hint_timeout;
  hooks.shorten_hint_timeout(turn, request);
  replica_.timers.add(request.hint_deadline, {Timer::Kind::kHintTimeout, request.id.n});
}

NodeIndex Coordinator::free_fallback(const Request& request, Instant now) const {
  const Placement& placement = placement_of(request);
  for (size_t i = placement.homes; i < placement.preference_list.size(); ++i) {
    NodeIndex node = placement.preference_list[i];
    if (!request.holds_copy(node) && replica_.can_store(node, now)) return node;
  }
  return Ring::kNobody;
}

// ---- The routing table changes

void Coordinator::begin_epoch(Turn& turn) {
  if (hooks.ignores_new_epoch()) return;
  for (uint64_t n : requests_.numbers()) {
    Request* request = find(n);
    if (request == nullptr) continue;
    if (coordinator_changed(*request)) {
      give_up(turn, *request);
    } else if (request->state == State::kReading || request->state == State::kRepairing) {
      read_again(turn, n);
    } else if (!request->copies.empty() && request->state != State::kPersisting && !request->command.is_read()) {
      replicate_again(turn, *request);
    }
  }
}

// Whether this node must stop coordinating the write because the routing table has changed. This affects only
// linearizable writes with a client-supplied ID, which must have a single coordinator. If the old and the new
// coordinator both handled such a write, they could give it different tags, and it would take effect twice.
bool Coordinator::coordinator_changed(const Request& request) const {
  const bool open = request.state != State::kForwarded && request.state != State::kAnswered;
  return open && has_one_home(request) && !may_coordinate(request, replica_.self());
}

void Coordinator::give_up(Turn& turn, Request& request) {
  const bool begun = request.state != State::kReading;
  abort(turn, request,
        {begun ? Error::Kind::kTimeout : Error::Kind::kUnavailable,
         std::string("the members have changed, and another home coordinates this session's writes of the key") +
             (begun ? "; the write may still happen" : "")});
}

Request& Coordinator::renumber(const Turn& turn, uint64_t n) {
  std::unique_ptr<Request> owned = requests_.take(n);
  Request& request = *owned;
  request.id = replica_.new_request();
  requests_.add(std::move(owned));
  watch_deadline(turn, request);
  return request;
}

// Restarts a read under a new routing table, and discards the answers so far. An answer from a node that was still
// joining may lack data, and under the new table that answer would count towards the quorum.
void Coordinator::read_again(Turn& turn, uint64_t n) {
  Request& request = renumber(turn, n);
  request.asked.clear();
  request.answers.clear();
  request.copies.clear();
  request.merged = {};
  request.agreed = true;
  request.doubtful = false;
  begin_read(turn, request);
}

// Continues a write under a new routing table. Recounts the copies already stored, using the new replica set, and sends
// the write to the new replicas. Also resends it to nodes that have not acknowledged it, since they may have refused it
// because of its old epoch.
void Coordinator::replicate_again(Turn& turn, Request& request) {
  for (const Request::Copy& copy : request.copies) {
    if (copy.acknowledged || copy.holder == replica_.self()) continue;
    const std::string home = copy.holder == copy.home ? "" : replica_.name(copy.home);
    replica_.send(turn, copy.holder, request.id,
                  WriteRequest{request.command.key, home, request.delta, left(turn, request)});
  }
  replicate(turn, request);
  maybe_acknowledge(turn, request);
}

// ---- Timeouts

// A timer outlives its request. So a distant deadline is approached in steps, or the timers of finished requests would
// pile up.
void Coordinator::watch_deadline(const Turn& turn, const Request& request) {
  const Instant at = std::min(request.deadline, turn.now + replica_.options().request_timeout);
  replica_.timers.add(at, {Timer::Kind::kRequestDeadline, request.id.n});
}

void Coordinator::on_hint_timeout(Turn& turn, uint64_t n) {
  Request* request = find(n);
  if (request == nullptr || turn.now < request->hint_deadline) return;
  if (request->command.is_read() && request->state != State::kReading) {
    // Only MODE lin waits any longer for a slow replica, so other reads can go back in time.
    if (request->state == State::kRepairing && request->quorum.mode == Mode::kLin) return;
    return stop_waiting(turn, n);
  }
  if (request->state != State::kReplicating && request->state != State::kAnswered) return;
  for (NodeIndex home : request->unacknowledged_homes()) hint_for(turn, *request, home);
  if (request->state == State::kAnswered) end_soon(turn, *request);
}

// An answered request still holds its values, so it waits only briefly for late nodes, whatever its TIMEOUT is.
void Coordinator::end_soon(const Turn& turn, Request& request) {
  request.deadline = std::min(request.deadline, turn.now + replica_.options().hint_timeout);
  watch_deadline(turn, request);
}

void Coordinator::on_deadline(Turn& turn, uint64_t n) {
  const Request* request = find(n);
  if (request != nullptr && turn.now < request->deadline) return watch_deadline(turn, *request);
  stop_waiting(turn, n);
}

void Coordinator::stop_waiting(Turn& turn, uint64_t n) {
  Request* request = find(n);
  if (request == nullptr) return;
  switch (request->state) {
    case State::kReading:
      fail(turn, *request,
           {Error::Kind::kTimeout, std::to_string(request->answers.size()) +
                                       " of R=" + std::to_string(request->quorum.r) + " answered in time"});
      break;
    case State::kForwarded:
      fail(turn, *request,
           {Error::Kind::kTimeout, "the home that coordinates did not answer; the write may still happen"});
      break;
    case State::kPersisting:
    case State::kReplicating:
      fail(turn, *request,
           {Error::Kind::kTimeout, std::to_string(request->acknowledgements()) +
                                       " of W=" + std::to_string(request->quorum.w) +
                                       " acknowledged in time; the write may still happen"});
      break;
    case State::kRepairing:
      if (request->quorum.mode == Mode::kLin) {
        fail(turn, *request, {Error::Kind::kTimeout, "what was read is not on a majority"});
      } else {
        succeed(turn, *request);
      }
      break;
    case State::kAnswered:
      break;
  }
  // Store a hint on this node for each replica that has not acknowledged the write. Skip a replica if a fallback node
  // has already acknowledged a hint for it.
  if (keeps_hints(*request) && !request->command.is_read()) {
    uint64_t number = 0;
    turn.cause = {Cause::Kind::kWrite};
    for (NodeIndex home : request->unacknowledged_homes()) {
      if (home != replica_.self()) replica_.keep_hint(turn, home, request->key, request->delta, number);
    }
  }
  done(*request);
}

void Coordinator::on_disk_failure(Turn& turn, const std::string& reason) {
  for (uint64_t n : requests_.numbers()) {
    Request& request = *find(n);
    if (request.state == State::kAnswered) continue;
    fail(turn, request, {Error::Kind::kTimeout, "the disk failed (" + reason + "); the write may still happen"});
  }
  requests_.clear();
}

}  // namespace node

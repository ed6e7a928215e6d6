// Writes: computing the delta, and sending it to the homes, or to fallbacks as hints.
#include "node/coordinator/coordinator.h"

#include <algorithm>
#include <cassert>
#include <span>

namespace node {

size_t Coordinator::needed_writes(const Request& request) const {
  size_t needed = request.quorum.w;
  hooks.lower_quorum(needed);
  return needed;
}

void Coordinator::begin_write(Turn& turn, Request& request, const Words& words) {
  const Placement& placement = placement_of(request);
  const bool ours = request.asker.peer == Ring::kNobody;
  const bool lin = request.quorum.mode == Mode::kLin;
  // Refuse the write while this node is recovering from a lost disk. The node has forgotten the tags (logical
  // timestamps) of earlier writes. It would give a retried write a new tag, and that write would take effect twice.
  if (has_one_home(request) && !replica_.guard.complete) {
    return abort(turn, request, {Error::Kind::kUnavailable, "this node is filling its lost disk again"});
  }
  NodeIndex home = ours ? best_coordinator(request, turn.now) : Ring::kNobody;
  hooks.skip_forwarding(request, home);
  if (home != Ring::kNobody && home != replica_.self()) return forward(turn, request, home, words);
  if (!may_coordinate(request, replica_.self()) && (ours || lin) && !fallbacks_count(request)) {
    return abort(
        turn, request,
        {Error::Kind::kUnavailable,
         has_one_home(request) ? "the home that coordinates this session's writes of the key cannot be reached"
                               : "none of the key's " + std::to_string(placement.homes) + " homes can be reached"});
  }
  if (refuse_if_unavailable(turn, request, needed_writes(request), "W")) return;
  if (request.command.reads_first()) {
    begin_read(turn, request);
  } else {
    apply(turn, request, nullptr);
  }
}

Coordinating Coordinator::coordinating(Turn& turn, const std::string& key, const Record& local) const {
  Coordinating by{replica_.incarnation(),
                  local.context.last(replica_.incarnation()) + 1,
                  {},
                  turn.wall.count(),
                  replica_.options().merge,
                  replica_.table().epoch,
                  replica_.options().reap_after};
  if (const Tally* tally = local.find(replica_.incarnation())) by.tally = *tally;
  by.next_n = std::max(by.next_n, replica_.reaped_dots() + 1);
  auto past = own_past_.find(key);
  if (past != own_past_.end()) {
    by.next_n = std::max(by.next_n, past->second.last_n + 1);
    by.tally = std::max(by.tally, past->second.tally);
  }
  return by;
}

void Coordinator::remember(const std::string& key, const Record& delta) {
  OwnPast& past = own_past_[key];
  past.last_n = std::max(past.last_n, delta.context.last(replica_.incarnation()));
  // Keep whichever counter totals are newer. Those in `delta` can be outdated: `delta` may be an old record that is
  // being dropped after a membership change, and this node may have coordinated more increments since.
  if (const Tally* tally = delta.find(replica_.incarnation())) past.tally = std::max(past.tally, *tally);
}

void Coordinator::apply(Turn& turn, Request& request, const Record* seen) {
  const bool forwarded = request.asker.peer != Ring::kNobody;
  turn.cause = {Cause::Kind::kWrite, forwarded ? replica_.name(request.asker.peer) : ""};
  const std::string& key = request.command.key;
  Record local = replica_.building_on(request.key, request.command);
  hooks.replace_base(key, local);
  hooks.ignore_quorum(request.command, seen);
  const Coordinating by = coordinating(turn, key, local);
  assert(!local.context.contains(Dot{by.actor, by.next_n}) && "a dot is never reused");
  Result<Applied> applied = apply_write(request.command, local, seen == nullptr ? local : *seen, by);
  hooks.spoil_write(request.command, local, seen, by, applied);
  if (!applied) return abort(turn, request, applied.error());
  if (applied->many_siblings) ++replica_.counters.many_siblings;
  request.copies.reserve(placement_of(request).homes);
  const Record& delta = applied->delta;
  request.delta = delta.encode();
  request.reply = std::move(applied->reply);
  std::string().swap(request.command.value);  // the delta has it
  if (hooks.takes_over_write(turn, request, delta)) return;
  request.state = State::kPersisting;
  if (is_home(request, replica_.self())) {
    note_own_copy(request, replica_.self(), *replica_.merge(turn, request.key, request.delta));
  } else {
    if (!keep_own_hint(turn, request, placement_of(request).preference_list.front())) {
      return abort(turn, request,
                   {Error::Kind::kUnavailable, "no home can be reached and the store of hints is full (" +
                                                   std::to_string(replica_.options().max_hint_bytes) + " bytes)"});
    }
    // Call remember() only after the hint has been stored. Otherwise an increment that failed because its hint was
    // refused would still be included in this node's later counter totals.
    remember(key, delta);
  }
}

bool Coordinator::keep_own_hint(Turn& turn, Request& request, NodeIndex home) {
  turn.cause = {Cause::Kind::kWrite};
  uint64_t number = 0;
  if (!replica_.keep_hint(turn, home, request.key, request.delta, number)) return false;
  note_own_copy(request, home, number);
  return true;
}

void Coordinator::note_own_copy(Request& request, NodeIndex home, uint64_t number) {
  request.copies.push_back({replica_.self(), home});
  replica_.journal.when(number, LocalCopy{request.id.n, home});
}

void Coordinator::hand_to(Turn& turn, Request& request, NodeIndex holder, NodeIndex home) {
  // A fallback node must not get two hints for the same write. Its acknowledgement does not say which hint it is for,
  // so it would count for both.
  assert((holder == home || !request.holds_copy(holder)) && "a fallback gets only one hint of a write");
  request.copies.push_back({holder, home});
  replica_.send(turn, holder, request.id,
                WriteRequest{request.command.key, holder == home ? std::string_view() : replica_.name(home),
                             request.delta, left(turn, request)});
}

void Coordinator::on_local_copy(Turn& turn, const LocalCopy& copy) {
  Request* request = find(copy.request);
  if (request == nullptr) return;
  for (Request::Copy& own : request->copies) {
    if (own.holder == replica_.self() && own.home == copy.home) own.acknowledged = true;
  }
  if (request->state == State::kPersisting) {
    request->state = State::kReplicating;
    replicate(turn, *request);
  }
  maybe_acknowledge(turn, *request);
}

void Coordinator::replicate(Turn& turn, Request& request) {
  assert(request.state != State::kPersisting && "a write is on the coordinator's disk before others get it");
  start_hint_timeout(turn, request);
  const Placement& placement = placement_of(request);
  reached_.clear();
  for (size_t i = 0; i < placement.homes; ++i) {
    NodeIndex home = placement.preference_list[i];
    if (request.has_copy_for(home)) continue;
    // In strict mode, also send the write to a home that seems down, because the message may still arrive.
    // A stalled home still gets it if no fallback is left.
    if (replica_.can_store(home, turn.now) || !fallbacks_count(request) ||
        (replica_.up(home, turn.now) && free_fallback(request, turn.now) == Ring::kNobody)) {
      request.copies.push_back({home, home});
      reached_.push_back(home);
    } else {
      hint_for(turn, request, home);
    }
  }
  hooks.narrow_write(turn, request, reached_);
  replica_.send(turn, reached_, request.id, WriteRequest{request.command.key, "", request.delta, left(turn, request)});
}

// Sends a hint for an unresponsive home to a fallback (Dynamo §4.6). If no fallback is left, this node keeps the hint.
void Coordinator::hint_for(Turn& turn, Request& request, NodeIndex home) {
  if (!keeps_hints(request)) return;
  NodeIndex fallback = free_fallback(request, turn.now);
  if (fallback == Ring::kNobody || fallback == replica_.self()) {
    keep_own_hint(turn, request, home);
    return;
  }
  hand_to(turn, request, fallback, home);
}

void Coordinator::on_written(Turn& turn, NodeIndex from, uint64_t n) {
  Request* request = find(n);
  if (request == nullptr) return;
  for (Request::Copy& copy : request->copies) {
    if (copy.holder == from) copy.acknowledged = true;
  }
  maybe_acknowledge(turn, *request);
}

void Coordinator::maybe_acknowledge(Turn& turn, Request& request) {
  if (request.command.is_read()) return advance_read(turn, request);
  const Placement& placement = placement_of(request);
  if (request.state == State::kReplicating && request.enough_acknowledgements(placement, needed_writes(request))) {
    succeed(turn, request);
    if (!keeps_hints(request)) return done(request);  // there is nothing to do for a home that misses the write
    for (const NodeIndex home : std::span(placement.preference_list).first(placement.homes)) {
      // In strict mode it was sent to homes that are down too. Their hints need not wait for the hint timeout.
      if (!fallbacks_count(request) && !replica_.up(home, turn.now) && !request.has_acknowledged(home))
        hint_for(turn, request, home);
    }
  }
  const auto has_it = [&](NodeIndex home) { return request.has_acknowledged(home); };
  const bool all = std::ranges::all_of(std::span(placement.preference_list).first(placement.homes), has_it);
  if (all && request.state == State::kAnswered) done(request);
}

}  // namespace node

// Forwarding: choosing the home that coordinates a write, and handling the failure or refusal of that home.
#include "node/coordinator/coordinator.h"

#include <algorithm>
#include <cassert>

#include "node/base/contains.h"
#include "node/base/hash.h"

namespace node {

// Whether the request must go to one fixed coordinator. This is true for a linearizable write with a client-supplied
// ID. Only the first attempt's coordinator is sure to know the write's tag (logical timestamp). Another node could give
// a retry a new tag, and the write would take effect twice.
bool Coordinator::has_one_home(const Request& request) const {
  return request.quorum.mode == Mode::kLin && request.command.identified();
}

bool Coordinator::coordinates(Slot slot) const {
  return contains(replica_.layout().at(slot).owners.front(), replica_.self()) && !replica_.stalled();
}

// Whether `node` may coordinate this write. Usually any replica of the key may. A linearizable write with a
// client-supplied ID has one fixed coordinator, which is chosen by hashing the name of the client's session.
bool Coordinator::may_coordinate(const Request& request, NodeIndex node) const {
  if (hooks.lets_anyone_coordinate()) return true;
  // Only current owners qualify. A replica that is still joining may not have the key's existing versions yet.
  const std::vector<NodeIndex>& owners = placement_of(request).owners.front();
  if (std::find(owners.begin(), owners.end(), node) == owners.end()) return false;
  if (!has_one_home(request)) return true;
  return owners[hash64(request.command.session.to_string()) % owners.size()] == node;
}

// Candidates must be allowed to coordinate the write, and be up and connected. The one with the lowest queueing delay
// wins; ties go to the first in the preference list.
NodeIndex Coordinator::best_coordinator(const Request& request, Instant now) const {
  if (may_coordinate(request, replica_.self()) && !replica_.stalled()) return replica_.self();
  const bool can_stand_in = fallbacks_count(request) && !replica_.stalled();
  const Placement& placement = placement_of(request);
  NodeIndex best = Ring::kNobody;
  uint64_t least = UINT64_MAX;
  for (size_t i = 0; i < placement.homes; ++i) {
    const NodeIndex home = placement.preference_list[i];
    if (!may_coordinate(request, home) || !replica_.up(home, now) || !replica_.liveness.linked(home)) continue;
    if (contains(request.unfit_homes, home) || (can_stand_in && replica_.liveness.stalled(home))) continue;
    const uint64_t delay = replica_.delay_of(home);
    if (delay >= least) continue;
    least = delay;
    best = home;
  }
  return best;
}

void Coordinator::forward(Turn& turn, Request& request, NodeIndex home, const Words& words) {
  assert(request.asker.peer == Ring::kNobody && home != replica_.self() && "forwarding cannot loop");
  request.state = State::kForwarded;
  request.coordinator = home;
  ++replica_.counters.forwards;
  auto left = std::chrono::duration_cast<std::chrono::milliseconds>(request.deadline - turn.now);
  Forward message{request.asker.meta, words};
  // Append the connection's current options to the forwarded command, because the receiving node does not know them. If
  // an option then appears twice, the last value wins.
  for (const std::string& word :
       {std::string("R"), std::to_string(request.quorum.r), std::string("W"), std::to_string(request.quorum.w),
        std::string("MODE"), std::string(name_of(request.quorum.mode)), std::string("TIMEOUT"),
        std::to_string(std::max<int64_t>(left.count(), 1))}) {
    message.words.push_back(word);
  }
  replica_.send(turn, home, request.id, std::move(message));
  if (request.words.empty()) request.words = words;
  hooks.forward_twice(turn, request);
}

// A write that was forwarded over the broken link may have been executed, or may be executed later. If the write is
// safe to repeat, it is forwarded again. Otherwise the client is told at once that the outcome is unknown.
void Coordinator::on_link_broken(Turn& turn, NodeIndex peer) {
  for (uint64_t n : requests_.numbers()) {
    Request* request = find(n);
    if (request == nullptr || request->state != State::kForwarded || request->coordinator != peer) continue;
    if (hooks.repeats_write(turn, *request)) continue;
    if (request->command.repeatable()) {
      forward_again(turn, n);
    } else {
      abort(turn, *request,
            {Error::Kind::kTimeout, "the connection to the home that coordinates broke; the write may still happen"});
    }
  }
}

void Coordinator::forward_again(Turn& turn, uint64_t n) {
  Request& request = renumber(turn, n);
  request.may_have_happened = true;
  const Words words = request.words;
  begin_write(turn, request, words);
}

void Coordinator::on_forward_reply(Turn& turn, const RequestId& id, std::string resp) {
  if (id.incarnation != replica_.request_incarnation()) return;
  Request* request = find(id.n);
  if (request == nullptr || request->state != State::kForwarded) return;
  if (resp.starts_with('-') && resp.starts_with("-" + to_line({Error::Kind::kUnavailable, std::string(kUnfitHome)}))) {
    request->unfit_homes.push_back(request->coordinator);
    if (best_coordinator(*request, turn.now) != Ring::kNobody || fallbacks_count(*request)) {
      const Words words = request->words;
      return begin_write(turn, renumber(turn, id.n), words);
    }
  }
  finish(turn, *request, std::move(resp));
  done(*request);
}

}  // namespace node

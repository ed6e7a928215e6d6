// CoordinatorHooks (hooks.h).
#include <algorithm>
#include <utility>

#include "node/coordinator/coordinator.h"
#include "node/testing/hooks.h"
#include "node/wire/resp.h"

namespace node {

namespace {

// Whether the command writes a plain value, and supersedes one that has a later wall clock time.
bool clock_is_behind(const Command& command, const Record& local, int64_t wall) {
  const bool versioned = command.kind == Command::Kind::kVput || command.kind == Command::Kind::kVdel;
  if (command.mode == Mode::kLin || !(versioned || command.plain_write())) return false;
  const Context superseded = versioned ? command.context.value_or(Context{}) : local.context;
  return std::any_of(local.siblings.begin(), local.siblings.end(), [&](const Sibling& sibling) {
    const auto* value = std::get_if<PlainValue>(&sibling.content);
    return value != nullptr && value->wall > wall && superseded.contains(sibling.dot);
  });
}

// Turns a write into one that succeeds and changes nothing. A write to a key of the wrong type still fails.
void throw_away(const Command& command, Result<Applied>& applied) {
  if (!applied && applied.error().kind == Error::Kind::kWrongType) return;
  Applied nothing;
  if (command.kind == Command::Kind::kVput) {
    resp::bulk(nothing.reply, Context{}.token());
  } else if (applied) {
    nothing.reply = std::move(applied->reply);
  }
  applied = std::move(nothing);
}

}  // namespace

void CoordinatorHooks::begin(Request& request) const { request.hooks.counts_copies = on_.planted(Bug::kCountCopies); }

void CoordinatorHooks::shorten_hint_timeout(const Turn& turn, Request& request) const {
  if (request.state != Request::State::kReading && on_.rare_path("no-patience", request.id.n)) {
    request.hint_deadline = turn.now;
  }
}

// Shortens the list `homes` to just enough replicas for the quorum. Different requests keep different replicas.
void CoordinatorHooks::keep_few(const Turn& turn, const Request& request, size_t enough,
                                std::vector<NodeIndex>& homes) const {
  const Replica& replica = coordinator_.replica_;
  const auto answers = [&](NodeIndex home) {
    return replica.up(home, turn.now) && (home != replica.self() || replica.guard.complete);
  };
  const bool all_answer = !homes.empty() && std::all_of(homes.begin(), homes.end(), answers);
  // Keep the full list if any replica may not answer, or if the slot is changing owners. With a shorter list, the
  // request could miss its quorum.
  if (!all_answer || coordinator_.placement_of(request).changes_hands()) return;
  const size_t there = request.acknowledgements();
  std::rotate(homes.begin(), homes.begin() + static_cast<std::ptrdiff_t>(request.id.n % homes.size()), homes.end());
  homes.resize(std::min(homes.size(), enough - std::min(enough, there)));
}

// ---- Reads

void CoordinatorHooks::narrow_read(const Turn& turn, Request& request, std::vector<NodeIndex>& targets) const {
  if (on_.non_expanding()) {
    targets = NonExpanding::draw(coordinator_.placement_of(request).owners.front(), request.quorum.r, request.id);
    request.asked = targets;
  }
  if (!coordinator_.fallbacks_count(request) && on_.rare_path("few-questions", request.id.n)) {
    keep_few(turn, request, request.quorum.r, targets);
  }
}

// Sends a record that has the causal context of all answers, but only the values of the first answer. The replicas then
// treat the other answers' values as overwritten, and discard them.
void CoordinatorHooks::spoil_repair(const Request& request, std::string& repaired) const {
  if (!on_.planted(Bug::kRepairWithFirstReply) || request.quorum.mode == Mode::kLin) return;
  Record record = request.merged;
  record.siblings = Record::decoded(request.answers.front().record).siblings;
  repaired = record.encode();
}

bool CoordinatorHooks::takes_over_repair(const Request& request) const {
  if (!awaits_other_repair(request)) return false;
  repair_elsewhere(request);
  return true;
}

bool CoordinatorHooks::awaits_other_repair(const Request& request) const {
  return repair_elsewhere && request.quorum.mode != Mode::kLin;
}

void CoordinatorHooks::on_repaired(Turn& turn, uint64_t n) {
  Request* request = coordinator_.find(n);
  if (request == nullptr || request->state != Request::State::kRepairing) return;
  coordinator_.succeed(turn, *request);
  coordinator_.advance_read(turn, *request);
}

// ---- Writes

void CoordinatorHooks::lower_quorum(size_t& needed) const {
  if (on_.planted(Bug::kAcknowledgeEarly)) needed = 1;
}

void CoordinatorHooks::skip_forwarding(const Request& request, NodeIndex& home) const {
  if (coordinator_.fallbacks_count(request) && on_.rare_path("stand-in", request.id.n)) home = Ring::kNobody;
}

void CoordinatorHooks::ignore_quorum(const Command& command, const Record*& seen) const {
  if (on_.planted(Bug::kDeleteAlone) && command.kind == Command::Kind::kDel && command.mode != Mode::kLin)
    seen = nullptr;
}

void CoordinatorHooks::replace_base(const std::string& key, Record& local) const {
  if (on_.non_expanding()) local = experiment_.building_on(key);
}

// Replaces `applied`, the correct result of apply_write(), with a wrong one.
void CoordinatorHooks::spoil_write(const Command& command, const Record& local, const Record* seen,
                                   const Coordinating& by, Result<Applied>& applied) {
  if (on_.planted(Bug::kClockDecides) && clock_is_behind(command, local, by.wall)) throw_away(command, applied);
  if (on_.planted(Bug::kDoubleIncrement) && command.kind == Command::Kind::kCounterIncr) {
    Command anonymous = command;
    anonymous.session = {};
    applied = apply_write(anonymous, local, seen == nullptr ? local : *seen, by);
  }
  if (on_.planted(Bug::kReuseActor) && !found_data_) {
    uint64_t& count = write_counts_[command.key];
    Coordinating forgetful = by;
    forgetful.next_n = std::max(count, coordinator_.replica_.reaped_dots()) + 1;
    applied = apply_write(command, local, seen == nullptr ? local : *seen, forgetful);
    if (applied && applied->delta.context.contains(Dot{by.actor, forgetful.next_n})) count = forgetful.next_n;
  }
}

// Sends the write to W homes that are chosen at random, and to no others.
bool CoordinatorHooks::takes_over_write(Turn& turn, Request& request, const Record& delta) {
  if (!on_.non_expanding()) return false;
  Replica& replica = coordinator_.replica_;
  experiment_.wrote(request.command.key, delta);
  request.state = Request::State::kReplicating;
  const std::vector<NodeIndex>& owners = coordinator_.placement_of(request).owners.front();
  for (NodeIndex home : NonExpanding::draw(owners, request.quorum.w, request.id)) {
    if (home == replica.self()) {
      coordinator_.note_own_copy(request, home, *replica.merge(turn, request.key, request.delta));
    } else {
      coordinator_.hand_to(turn, request, home, home);
    }
  }
  return true;
}

void CoordinatorHooks::narrow_write(const Turn& turn, const Request& request, std::vector<NodeIndex>& homes) const {
  if (on_.rare_path("few-copies", request.id.n)) keep_few(turn, request, coordinator_.needed_writes(request), homes);
}

// ---- Forwarding

void CoordinatorHooks::forward_twice(Turn& turn, const Request& request) {
  if (request.command.repeatable() && on_.rare_path("forward-again", request.id.n)) {
    coordinator_.forward_again(turn, request.id.n);
  }
}

// Forwards a write again whether or not it is safe to repeat.
bool CoordinatorHooks::repeats_write(Turn& turn, const Request& request) {
  if (!on_.planted(Bug::kRepeatIncrement)) return false;
  coordinator_.forward_again(turn, request.id.n);
  return true;
}

}  // namespace node

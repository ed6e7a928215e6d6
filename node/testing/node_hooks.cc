#include "node/testing/node_hooks.h"

#include <utility>

#include "node/base/hash.h"
#include "node/base/holds.h"

namespace node {

void NodeHooks::shrink_limits(Options& options) { options = with_rare_paths(std::move(options)); }

bool NodeHooks::ignores_stored(const StoredItem& item) const {
  return item.table == Table::kHints && on_.planted(Bug::kForgetHints);
}

void NodeHooks::on_loaded() { coordinator_.hooks.on_loaded(); }

void NodeHooks::begin(Turn& turn) {
  if (replica_.options().plug != nullptr) {
    part_ = std::make_unique<PluginPart>(turn, replica_, coordinator_, membership_);
  }
}

bool NodeHooks::skips_anti_entropy() const {
  return on_.planted(Bug::kNoAntiEntropy) || on_.has_plugin(plugin::Role::kTrees);
}

bool NodeHooks::takes_over_epochs(Turn& turn, NodeIndex from, const Message& message, bool& accepted) {
  const bool request = holds<WriteRequest, ReadRequest>(message.body);
  const bool answer = holds<WriteReply, ReadReply>(message.body);
  if (on_.has_plugin(plugin::Role::kTables)) {
    part_->on_other_table(turn, from, message.epoch);
    if (request || answer) accepted = part_->hears(turn, message.epoch, request);
    return true;
  }
  if (!on_.planted(Bug::kStaleTable)) return false;
  if (request || answer) accepted = true;
  return message.epoch < replica_.table().epoch;
}

bool NodeHooks::takes_message(Turn& turn, NodeIndex from, const Body& body) {
  const auto* message = std::get_if<PartMessage>(&body);
  if (message != nullptr && part_) part_->on_message(turn, from, *message);
  return message != nullptr;
}

bool NodeHooks::delays_answer(const Turn& turn, NodeIndex from, const RequestId& id, const ReadRequest& read) {
  // Coordinators that have counted equally many requests must not share their luck, or a key could go unanswered
  // through all of them.
  const uint64_t occasion = hash64(replica_.nodes().name(from), id.n);
  if (!on_.rare_path("late-answer", occasion)) return false;
  delayed_[++last_delayed_] = {from, id, read};
  replica_.timers.add(turn.now + TestSwitches::kWhile * (5 + occasion % 32),
                      Delayed{Delayed::What::kAnswer, last_delayed_}.timer());
  return true;
}

void NodeHooks::answer_late(Turn& turn, uint64_t number) {
  const Question asked = std::move(delayed_[number]);
  delayed_.erase(number);
  replica_.send(turn, asked.from, asked.id, ReadReply{replica_.shown(StoredKey::of(asked.read.key), asked.read)});
}

bool NodeHooks::delays_persisted(Turn& turn, uint64_t through) {
  if (on_.has_plugin(plugin::Role::kJournal)) {
    part_->on_synced(turn, through);
    return true;
  }
  if (!on_.rare_path("show-late", through)) return false;
  replica_.timers.add(turn.now + TestSwitches::kWhile, Delayed{Delayed::What::kPersisted, through}.timer());
  return true;
}

void NodeHooks::tick(Turn& turn) {
  if (part_) part_->tick(turn);
}

void NodeHooks::on_due(Turn& turn, const Timer& timer) {
  const auto [what, number] = Delayed::of(timer);
  switch (what) {
    case Delayed::What::kAnswer:
      return answer_late(turn, number);
    case Delayed::What::kPersisted:
      return replica_.journal.persisted(number);
    case Delayed::What::kPersist:
      return replica_.journal.hooks.release(turn, number);
  }
}

void NodeHooks::before_settle(Turn& turn) {
  if (part_) part_->before_settle(turn);
}

void NodeHooks::after_settle(Turn& turn) {
  if (part_) part_->after_settle(turn);
}

}  // namespace node

// The rows of a story that come from the change logs, and the reason that they give.
#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>

#include "checkers/explain.h"
#include "harness/dynamo/story/trail.h"
#include "harness/report/story/counts.h"
#include "harness/report/story/phrases.h"

namespace harness {
namespace {

using checkers::Operation;

// Increments without an id leave no trail. The logs show only how the totals grew.
void add_counts(Draft& draft, const std::vector<const Operation*>& increments) {
  if (increments.empty()) return;
  std::map<const Operation*, std::vector<std::string>> counted_by;
  for (const Operation* write : increments) counted_by[write];
  for (const auto& [change, amount, sum, write] : counts_of(*draft.selection.life, draft.selection.writes)) {
    if (!counted_by.contains(write)) continue;
    counted_by[write].push_back(fmt::format("{} at {}", change->node, checkers::seconds(change->time)));
    const std::string text = fmt::format("{} applies {:+}, which changes its copy of the counter from {} to {}",
                                         change->node, amount, sum - amount, sum);
    draft.add(Moment::Weight::kCause, change->time, Moment::Kind::kTaken, change->node, text).peer = change->cause.peer;
  }
  for (auto& [write, by] : counted_by) {
    if (by.size() < 2) continue;
    const std::string often = by.size() == 2 ? "twice" : fmt::format("{} times", by.size());
    by.erase(std::unique(by.begin(), by.end()), by.end());
    const std::string it = whose(Trace(*write));
    draft.story.conclusions.push_back(fmt::format("The change logs show that {} (event {}) was counted {}: by {}.", it,
                                                  write->invoked, often, all_of(by)));
    draft.clues.explained = true;
    // The checker could only guess.
    if (draft.is_violation())
      draft.story.anomaly = checkers::title_of_anomaly(to_string(
          write->argument().integer() > 0 ? Anomaly::kIncrementCountedTwice : Anomaly::kDecrementCountedTwice));
    const bool retried = write->field("attempts").list().size() > 1;
    if (draft.reason.empty())
      draft.reason =
          fmt::format("{} was {} counted {}, by {}", it, retried ? "retried and" : "sent once but", often, all_of(by));
  }
}

// Explains an item or a value that a replica got back after `removal`, or returns "". The tombstone of a deletion has
// no trail of its own, so this adds its rows.
std::string why_back(Draft& draft, const Trail& data, const Operation& removal) {
  const bool is_deletion = removal.is(checkers::Op::kDelete);
  const Trace tombstone(removal, draft.selection.cited);
  std::set<std::string> informed, reaped;
  for (const Change& change : data.life.changes) {
    if (change.time < removal.start() || change.time > draft.selection.end) continue;
    if (!is_deletion && tombstone.in(change.record, change.versions)) informed.insert(change.node);
    if (!change.home.empty()) continue;
    if (change.cause.kind == node::Cause::Kind::kReap && reaped.insert(change.node).second && is_deletion) {
      draft.add(Moment::Weight::kCause, change.time, Moment::Kind::kDropped, change.node,
                change.node + " forgets the deletion: it drops the tombstone");
    } else if (reaped.contains(change.node) && data.trace.in(change.record, change.versions)) {
      const std::string source = is_deletion || informed.contains(source_of(change)) ? "" : source_of(change);
      return fmt::format("{} dropped the tombstone, and at {} it got the {} back{}{}", change.node,
                         checkers::seconds(change.time), is_deletion ? "value" : "item", route_of(change),
                         source.empty() ? "" : fmt::format("; {} had never stored the removal", source));
    }
  }
  return "";
}

// Notes a node that held a write several times when the write was acknowledged without a quorum.
void note_double_copies(Draft& draft, const Trail& trail) {
  std::map<std::string, std::vector<std::string>> roles;
  for (const auto& [place, copy] : trail.copies) {
    if (copy.held())
      roles[place.first].push_back(place.second.empty() ? "as a replica" : "as a hint for " + place.second);
  }
  for (const std::string& node : trail.trace.write().acks()) {
    if (roles[node].size() < 2) continue;
    draft.story.conclusions.push_back(fmt::format(
        "Node {} had stored the write {}, but a node may count only once towards W.", node, all_of(roles[node])));
  }
}

// A read may show a write only when a write quorum has it, or the next read can miss it.
void note_early_read(Draft& draft, const Trail& trail) {
  if (!draft.subject.is(Anomaly::kNewThenOld) || draft.contradiction.kind != Contradiction::Kind::kWentBack) return;
  const Operation& read = *draft.contradiction.earlier;
  std::set<std::string> holders;
  for (const Change& change : trail.life.changes) {
    if (change.time <= read.end() && change.home.empty() && trail.trace.in(change.record, change.versions))
      holders.insert(change.node);
  }
  const int64_t quorum = trail.trace.write().field("w").integer();
  if (holders.empty() || std::ssize(holders) >= quorum) return;
  draft.story.conclusions.insert(
      draft.story.conclusions.begin(),
      fmt::format("The first read was answered when only {} had {}, and not yet a write quorum of {} replicas.",
                  all_of(std::vector(holders.begin(), holders.end())), trail.trace.name(), quorum));
}

}  // namespace

void add_replica_changes(Draft& draft) {
  if (draft.selection.life == nullptr) return;
  std::vector<const Operation*> writes = draft.selection.chosen, uncounted;
  std::erase_if(writes, [](const Operation* each) { return is_read(*each); });
  // The picture draws the lines of the first write.
  const Operation* central = draft.contradiction.write;
  std::ranges::stable_partition(writes, [central](const Operation* each) { return each == central; });
  std::vector<Trail> trails;
  for (const Operation* write : writes) {
    const KeyLife* life = life_of(draft.history, draft.lives, *write);
    if (life == nullptr) continue;
    const Trail& trail = trails.emplace_back(follow(draft, *write, *life, static_cast<int>(trails.size())));
    if (draft.contradiction.kind == Contradiction::Kind::kUndeleted) {
      if (write == central) draft.reason = why_back(draft, trail, *draft.contradiction.earlier);
    } else if (write == central) {
      // A value that a client may have deleted is rightly gone, which does not explain why an older one is back.
      const auto deletes_it = [write](const Operation* each) {
        return each->is(checkers::Op::kDelete) && !each->failed() && each->returned > write->invoked;
      };
      if (!draft.subject.is(Family::kRevival) || std::ranges::none_of(draft.selection.writes, deletes_it))
        draft.reason = tell_fate(draft, trail);
      note_early_read(draft, trail);
    } else if (draft.subject.is(Anomaly::kTooFewHolders)) {
      note_double_copies(draft, trail);
    } else if (trail.copies.empty() && write->argument().is_int()) {
      if (!write->failed()) uncounted.push_back(write);
    } else if (draft.contradiction.kind == Contradiction::Kind::kBack) {
      if (std::string why = why_back(draft, trail, *central); !why.empty()) draft.reason = std::move(why);
    } else if (central == nullptr || draft.contradiction.kind != Contradiction::Kind::kWentBack) {
      tell_fate(draft, trail);
    }
  }
  add_counts(draft, uncounted);
}

}  // namespace harness

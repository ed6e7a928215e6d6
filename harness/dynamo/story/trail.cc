#include "harness/dynamo/story/trail.h"

#include <fmt/format.h>

#include <algorithm>

#include "checkers/explain.h"
#include "harness/report/story/phrases.h"
#include "node/ring/ring.h"

namespace harness {
namespace {

using checkers::Operation;

void conclude(Draft& draft, const std::string& text) {
  draft.story.conclusions.push_back(capital(text) + ".");
  draft.clues.explained = !draft.subject.events.empty();
}

std::string the_write(const Trail& trail) { return trail.trace.removal() ? "the removal" : "the write"; }

std::string logs_show(const Trail& trail) {
  return fmt::format("the change logs show that process {}'s {}{}", trail.trace.write().invocation->process,
                     trail.trace.names_an_action() ? "" : "write of ", trail.trace.name());
}

// Notes that the node that answered `operation` had only just been restarted.
void note_fresh_node(Draft& draft, const Operation& operation) {
  constexpr std::chrono::milliseconds kRecently{500};
  for (auto band = draft.background.bands.rbegin(); band != draft.background.bands.rend(); ++band) {
    if (!operation.ok() || band->kind != "down" || band->node != operation.node() || band->to == nullptr) continue;
    const checkers::Nanos restart = band->to->time;
    if (restart > operation.end() || restart < operation.end() - kRecently) continue;
    draft.clues.restarts.emplace_back(band->node, restart);
    return draft.story.conclusions.push_back(
        fmt::format("The client got its {} from {}, only {} after that node was restarted.",
                    is_read(operation) ? "result" : "OK", band->node, checkers::duration(operation.end() - restart)));
  }
}

// Notes a restart that may have left the write's nodes confused. It is a fact, and not called the cause.
void note_restarts(Draft& draft, const Trail& trail) {
  const Operation& write = trail.trace.write();
  const std::string& coordinator = write.field("coordinator").string();
  for (auto change = trail.life.changes.rbegin(); change != trail.life.changes.rend(); ++change) {
    if (change->time > write.end() || change->node != coordinator || !change->home.empty()) continue;
    if (!change->restart || !change->record.empty()) continue;
    draft.clues.restarts.emplace_back(coordinator, change->time);
    return draft.story.conclusions.push_back(
        fmt::format("The write was coordinated by {}, which had restarted at {} without its earlier versions of {}.",
                    coordinator, checkers::seconds(change->time), draft.subject.key));
  }
  note_fresh_node(draft, write);
}

// Notes a write of the same key that the coordinator was still working on. It is a fact, and not called the cause.
void note_overlap(Draft& draft, const Trail& trail) {
  const Operation& write = trail.trace.write();
  const std::string& coordinator = write.field("coordinator").string();
  if (coordinator.empty() || !draft.clues.restarts.empty()) return;
  const auto other = std::ranges::find_if(draft.selection.writes, [&](const Operation* each) {
    return each != &write && each->ok() && each->field("coordinator").string() == coordinator &&
           each->invoked < write.returned && each->returned > write.invoked;
  });
  if (other == draft.selection.writes.end()) return;
  draft.selection.rivals.insert(*other);
  draft.story.conclusions.push_back(
      fmt::format("Its coordinator, {}, was handling another write of this key at the same time: {}.", coordinator,
                  whose(Trace(**other))));
}

// "n2 stored it under the same version id …", or "" if the first version with the write had a new id.
std::string reused_id(const Trail& trail) {
  std::map<std::string, const Change*> others;  // by id: where a version without the write first appeared
  for (const Change& change : trail.life.changes) {
    for (const checkers::Value& version : change.versions) {
      if (trail.trace.removal() || version["seq"].is_int()) return "";  // a counter's totals keep their id
      const std::string& id = version["id"].string();
      if (!trail.trace.in(change.record, checkers::List(1, version))) {
        others.try_emplace(id, &change);
        continue;
      }
      if (!others.contains(id)) return "";
      return fmt::format("{} stored it under the same version id (dot) as a write that {} had stored at {}",
                         change.node, others.at(id)->node, checkers::seconds(others.at(id)->time));
    }
  }
  return "";
}

// Notes a range of slots without repairs, if it is far wider than the average gap between two repairs.
void note_blind_spot(Draft& draft, const KeyLife& life) {
  constexpr int64_t kAverageGaps = 8;
  const int64_t width = life.unrepaired_end - life.unrepaired_begin;
  if (width < node::kSlots / 8) return;  // keys that share slots leave narrow gaps by chance
  if (width * std::min(life.repairs_of_all_keys, std::ssize(draft.background.operations.by_key())) <
      kAverageGaps * node::kSlots)
    return;
  conclude(draft, fmt::format("it repaired nothing in hash slots {} to {} ({} of the ring), where this key lies",
                              life.unrepaired_begin, life.unrepaired_end - 1, checkers::percent(width, node::kSlots)));
}

// How long anti-entropy had to bring a write to all replicas, as a clause that begins with ", and"; or "".
std::string left_unrepaired(Draft& draft, const Trail& trail) {
  if (draft.contradiction.kind != Contradiction::Kind::kDiverged || !draft.history.test.anti_entropy) return "";
  checkers::Nanos calm = trail.trace.write().end();
  for (const FaultBand& band : draft.background.bands) {
    if (band.from->time < draft.selection.end) calm = std::max(calm, (band.to != nullptr ? band.to : band.from)->time);
  }
  if (calm >= draft.selection.end) return "";
  const int64_t repairs = trail.life.repairs_of_all_keys;
  conclude(draft, repairs == 0
                      ? "anti-entropy repaired no record of any key in this run"
                      : fmt::format("anti-entropy was running: it made {} in this run, but missed this difference",
                                    checkers::count(repairs, "repair")));
  note_blind_spot(draft, trail.life);
  return fmt::format(", and anti-entropy did not repair that during {} without faults",
                     checkers::duration(draft.selection.end - calm));
}

// A write that no log shows was thrown away at once, or was not yet stored when its nodes went down.
std::string never_stored(Draft& draft, const Trail& trail) {
  const Operation& write = trail.trace.write();
  // A whole cart shows that an item is gone, but not which removal took it.
  const bool whole_carts =
      draft.background.promises.store.merges_by_union() || draft.background.promises.store.merges_by_time();
  if (!trail.trace.readable() || (trail.trace.removal() && whole_carts)) return "";
  if (!write.ok()) return "no node had stored " + the_write(trail);
  conclude(draft, logs_show(trail) + " was acknowledged, but never stored");
  draft.clues.clocks = trail.trace.replaceable() || draft.background.promises.store.merges_by_time();
  note_restarts(draft, trail);
  const bool restarted = !draft.clues.restarts.empty();
  for (const std::string& node : write.acks()) {
    const bool handled = std::ranges::any_of(trail.life.changes, [&](const Change& change) {
      return change.node == node && change.time >= write.start() && change.time <= write.end();
    });
    if (!handled) draft.clues.unsafe.emplace_back(node, write.start());
  }
  const auto outage = std::ranges::find_if(draft.background.bands, [&write](const FaultBand& band) {
    return band.kind == "down" && std::ranges::count(write.acks(), band.node) > 0 && band.from->time >= write.end() &&
           band.from->time < write.end() + std::chrono::seconds(1);
  });
  if (outage != draft.background.bands.end() && !restarted) {
    return fmt::format("no node had stored {} yet when {} went down, {} after acknowledging it", the_write(trail),
                       outage->node, checkers::duration(outage->from->time - write.end()));
  }
  if (write.acks().empty())
    return fmt::format("the store answered OK without storing {} on any replica", the_write(trail));
  note_overlap(draft, trail);
  return fmt::format("{} acknowledged {} without storing it", all_of(write.acks()), the_write(trail));
}

// Names last-write-wins if it took an addition away, which neither a restart nor a client can have done.
std::string dropped_by_the_merge(Draft& draft, const Trail& trail) {
  const Operation& write = trail.trace.write();
  if (!draft.background.promises.store.merges_by_time() || trail.loss.empty()) return "";
  if (trail.trace.removal() || item_of(write).empty()) return "";
  const bool maybe_wanted = std::ranges::any_of(draft.selection.writes, [&](const Operation* each) {
    return each != &write && each->returned > write.invoked && item_of(*each) == item_of(write);
  });
  if (!draft.subject.is(Family::kLoss) && (maybe_wanted || trail.replacer == nullptr)) return "";
  if (trail.replacer == nullptr && !draft.clues.restarts.empty()) return "";
  draft.clues.clocks = true;
  const std::string rival =
      trail.replacer == nullptr ? "another version" : "the version with " + whose(Trace(*trail.replacer));
  conclude(draft, fmt::format("Last-write-wins dropped {}: {} lacked it, and had the later timestamp",
                              whose(trail.trace), rival));
  if (trail.winner == nullptr) return "last-write-wins replaced it with a concurrent version that lacked it";
  return fmt::format("last-write-wins kept a version that {} wrote without having seen it", trail.winner->node);
}

// Returns the write that beat this one under last-write-wins, or null. The loser may still be on disk although reads no
// longer return it, because only the next write removes it.
const Operation* hidden_by(const Draft& draft, const Trail& trail) {
  const Trace& loser = trail.trace;
  const Operation* read = draft.selection.final_read;
  if (!draft.background.promises.store.merges_by_time() || read == nullptr || loser.in(*read)) return nullptr;
  const auto last = std::find_if(trail.life.changes.rbegin(), trail.life.changes.rend(), [&](const Change& change) {
    return change.home.empty() && loser.in(change.record, change.versions);
  });
  if (last == trail.life.changes.rend() || last->versions.size() < 2) return nullptr;
  checkers::List with_it;
  for (const checkers::Value& version : last->versions) {
    if (loser.in(last->record, checkers::List(1, version))) with_it.push_back(version);
  }
  const checkers::Versions losing(std::move(with_it));
  const std::vector<const Operation*>& writes = draft.selection.writes;
  const auto winner = std::find_if(writes.rbegin(), writes.rend(), [&](const Operation* write) {
    const Trace trace(*write);
    if (!trace.readable() || write->failed() || life_of(draft.history, draft.lives, *write) != &trail.life)
      return false;
    if (trace.in(last->record, losing)) return false;
    return trace.removal() ? !trace.in(*read) && write->end() > loser.write().start() : trace.in(*read);
  });
  return winner != writes.rend() ? *winner : nullptr;
}

// Returns the node's last dump if that dump lacks the hint `place`, and otherwise null.
const checkers::Dump* dump_without(const Draft& draft, const Trail::Place& place) {
  const checkers::Dump* last = nullptr;
  for (const checkers::Dump& dump : draft.history.dumps) {
    if (dump.node == place.first && dump.error.empty() && dump.time <= draft.selection.end) last = &dump;
  }
  const auto is_it = [&](const checkers::Record& hint) {
    return hint.key == draft.subject.key && hint.home == place.second;
  };
  return last == nullptr || std::ranges::any_of(last->hints, is_it) ? nullptr : last;
}

// A clause for each hint that still holds the write.
std::vector<std::string> remaining_hints(Draft& draft, const Trail& trail) {
  std::vector<std::string> hints;
  for (const auto& [place, copy] : trail.copies) {
    const auto& [node, home] = place;
    if (!copy.held() || home.empty()) continue;
    const checkers::Dump* const dump = dump_without(draft, place);
    if (dump == nullptr) {
      hints.push_back(fmt::format("{} had not handed off its hint for {}", node, home));
      continue;
    }
    draft.clues.unsafe.emplace_back(node, trail.trace.write().start());
    Moment& row =
        draft.add(Moment::Weight::kCause, dump->time, Moment::Kind::kLost, node,
                  fmt::format("{} no longer has its hint for {}, which held {}", node, home, trail.trace.name()));
    row.about = trail.number;
    row.hint_for = home;
    hints.push_back(fmt::format("{} had stored it as a hint for {}, but lost track of that hint", node, home));
  }
  return hints;
}

// Why `nodes` lack the write: "the write had not reached n2, and n1 had not handed off its hint for n2".
std::string why_absent(const Trail::Copies& copies, const std::vector<std::string>& nodes,
                       const std::vector<std::string>& hints, std::string_view it) {
  std::vector<std::string> clauses, unreached, reaped;
  for (const std::string& node : nodes) {
    const auto copy = copies.find({node, ""});
    if (copy == copies.end()) {
      unreached.push_back(node);
    } else if (copy->second.reaped) {
      reaped.push_back(node);
    } else if (clauses.empty()) {
      clauses.push_back(copy->second.loss);
    }
  }
  if (!reaped.empty()) clauses.push_back(all_of(reaped) + " dropped the tombstone");
  if (!unreached.empty()) {
    clauses.push_back(fmt::format("{} had not reached {}", it, all_of(unreached)));
    const auto lost_hint = std::ranges::find_if(copies, [&](const auto& each) {
      return !each.second.held() && !each.second.loss.empty() && std::ranges::count(unreached, each.first.second) > 0;
    });
    if (lost_hint != copies.end() && hints.empty()) clauses.push_back(lost_hint->second.loss);
  }
  if (!hints.empty()) clauses.push_back(hints.front());
  return checkers::join(clauses, ", and ");
}

// True if none of `nodes` ever had the write, and no hint for one of them was lost.
bool never_reached(const Trail::Copies& copies, const std::vector<std::string>& nodes) {
  return std::ranges::none_of(copies, [&nodes](const auto& each) {
    const auto& [node, home] = each.first;
    return std::ranges::count(nodes, home.empty() ? node : home) > 0 &&
           (home.empty() || (!each.second.held() && !each.second.loss.empty()));
  });
}

// The nodes that answered a strict read although they had stopped being replicas. A sloppy one may ask any node.
std::vector<std::string> former_replicas_behind(const Operation& read, const KeyLife& life) {
  if (read.field("mode").string() != "strict") return {};
  const std::vector<std::string> current = homes_at(life, read.start());
  std::vector<std::string> former = read.acks();
  std::erase_if(former, [&](const std::string& node) {
    return std::ranges::count(current, node) > 0 || std::ranges::none_of(life.homes, [&](const Homes& homes) {
             return homes.from < read.start() && std::ranges::count(homes.nodes, node) > 0;
           });
  });
  return former;
}

// What the replicas that answered the wrong read held when it began.
std::string state_behind_the_read(Draft& draft, const Trail& trail) {
  const Operation* read = draft.contradiction.read;
  if (read == nullptr || !is_read(*read) || read->final() || read->acks().empty()) return "";
  std::vector<std::string> having = read->acks();
  std::erase_if(having, [&](const std::string& node) { return !holds(trail.before_read, node); });
  if (having.empty()) {
    if (const std::vector<std::string> former = former_replicas_behind(*read, trail.life); !former.empty()) {
      return fmt::format("it was routed by an old table, and so asked the former {} {}",
                         former.size() == 1 ? "replica" : "replicas", all_of(former));
    }
    const std::string why = why_absent(trail.before_read, read->acks(), {}, the_write(trail));
    const bool never_had_it = never_reached(trail.before_read, read->acks());
    return fmt::format("it read from {}, {}", all_of(read->acks()),
                       never_had_it ? "which had not received " + the_write(trail) : "and " + why);
  }
  note_fresh_node(draft, *read);
  return fmt::format("its result did not match the replicas that it had asked: {} had already stored the write",
                     all_of(having));
}

}  // namespace

std::string tell_fate(Draft& draft, const Trail& trail) {
  if (trail.copies.empty()) return never_stored(draft, trail);
  if (std::string merge = dropped_by_the_merge(draft, trail); !merge.empty()) return merge;
  if (std::string reused = reused_id(trail); !reused.empty()) {
    conclude(draft, fmt::format("{} could not be told from an older write: {}", logs_show(trail), reused));
    note_restarts(draft, trail);
    note_overlap(draft, trail);
    return reused;
  }
  const std::vector<std::string> hints = remaining_hints(draft, trail);
  const std::vector<std::string> homes = homes_at(trail.life, draft.selection.end);
  std::vector<std::string> holders, without;
  for (const auto& [place, copy] : trail.copies) {
    if (copy.held() && place.second.empty()) holders.push_back(place.first);
  }
  std::ranges::set_difference(homes, holders, std::back_inserter(without));
  const std::string it = whose(trail.trace), &key = draft.subject.key;
  std::string at_the_read = state_behind_the_read(draft, trail);
  const bool is_central = &trail.trace.write() == draft.contradiction.write;  // then the sentence has the reason
  if (holders.empty() && hints.empty() && !trail.loss.empty()) {
    const std::string how = trail.copies.size() == 1 ? capital(trail.loss) : "For example, " + trail.loss;
    conclude(draft, fmt::format("{} was gone from every node by {}{}", logs_show(trail),
                                checkers::seconds(trail.last_loss), is_central ? "" : ". " + how));
    if (is_central) draft.clues.gone = trail.last_loss;
    return trail.loss + (trail.copies.size() == 1 ? "" : ", and no other node kept it either");
  }
  if (!without.empty()) {
    const std::string why = why_absent(trail.copies, without, hints, the_write(trail));
    const std::string where = holders.empty()
                                  ? "recorded on no replica of " + key
                                  : fmt::format("recorded on {}, but not on {}{}", all_of(holders),
                                                trail.stray != nullptr ? "the replica " : "", all_of(without));
    const bool says_no_more = (is_central && at_the_read.empty() && trail.stray == nullptr) ||
                              (hints.empty() && never_reached(trail.copies, without));
    const bool is_cited =
        draft.selection.cited.empty() || std::ranges::count(draft.selection.cited, &trail.trace.write()) > 0;
    if (is_cited || trail.replacer == nullptr || draft.story.conclusions.empty())
      conclude(draft, fmt::format("{} is {}{}", logs_show(trail), where, says_no_more ? "" : ", because " + why));
    if (!at_the_read.empty()) return at_the_read;
    if (trail.stray == nullptr) return why + left_unrepaired(draft, trail);
    return fmt::format("{} handed its hint off to {}, which is not a replica", trail.stray->cause.peer,
                       trail.stray->node);
  }
  if (const Operation* winner = trail.trace.removal() ? nullptr : hidden_by(draft, trail)) {
    draft.selection.rivals.insert(winner);
    draft.clues.clocks = true;
    conclude(draft, fmt::format("{} is in one version of {}, and {} in another. They were concurrent, and "
                                "last-write-wins shows only the later one",
                                it, key, whose(Trace(*winner))));
    return "last-write-wins preferred a concurrent version, with " + whose(Trace(*winner));
  }
  return at_the_read;
}

}  // namespace harness

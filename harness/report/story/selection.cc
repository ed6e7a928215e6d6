#include "harness/report/story/selection.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>

#include "checkers/counter/counter_blame.h"
#include "checkers/input.h"
#include "harness/report/story/counts.h"
#include "harness/report/story/divergence.h"
#include "harness/report/story/origin.h"
#include "harness/report/story/other_reads.h"
#include "harness/report/story/phrases.h"
#include "harness/report/story/trace.h"
#include "harness/systems/segregated_cart.h"

namespace harness {

using checkers::Event;
using checkers::Nanos;
using checkers::Operation;

namespace {

std::string stored_key(const checkers::History& history, const Operation& write) {
  return history.test.segregated_carts ? item_key(write.key(), item_of(write)) : write.key();
}

void choose_cited(Selection& s, const Subject& subject, const checkers::KeyOperations& of_key) {
  const auto named = [&](const Operation& operation) {
    const auto is = [&](const Event* event) {
      return event != nullptr &&
             std::find(subject.events.begin(), subject.events.end(), event->index) != subject.events.end();
    };
    return is(operation.invocation) || is(operation.completion);
  };
  for (const Operation* operation : of_key.operations) {
    s.all.push_back(operation);
    if (!is_read(*operation)) s.writes.push_back(operation);
    if (is_read(*operation) && operation->ok()) s.reads.push_back(operation);
    if (is_read(*operation) && operation->final() && operation->ok()) s.final_read = operation;
    const bool about =
        is_read(*operation) ? operation->final() : subject.item.empty() || item_of(*operation) == subject.item;
    if (subject.events.empty() ? about : named(*operation)) s.chosen.push_back(operation);
  }
}

// A checker cites the last write of a key, which often has nothing to do with the failure. This replaces it.
void choose_instead(Selection& s, const std::vector<const Operation*>& writes) {
  if (writes.empty()) return;
  std::erase_if(s.chosen, [](const Operation* each) { return !is_read(*each); });
  s.chosen.insert(s.chosen.begin(), writes.begin(), writes.end());
}

void choose_rivals(Selection& s, const Subject& subject) {
  const bool logged = s.life != nullptr;
  // The final reads repair the replicas, so these are compared as the first of them found them.
  const auto first_final = std::ranges::find_if(s.reads, &Operation::final);
  if (logged && first_final != s.reads.end()) s.end = std::min(s.end, (*first_final)->start());
  std::vector<const Operation*> writes;
  s.sides = logged ? rivals_on(homes_at(*s.life, s.end), *s.life, s.end, s.writes) : rivals_in(s.reads, s.writes);
  // The proof's own write is the best example.
  const auto is_traceable = [](const Operation* each) {
    return access_of(*each) == Access::kInsert || !item_of(*each).empty();
  };
  if (!logged && subject.is(Anomaly::kStaleReplica) && std::ranges::any_of(s.cited, is_traceable)) return;
  for (const auto& [write, having, lacking] : s.sides) {
    writes.push_back(write);
    if (logged) continue;  // the story follows the write through the logs
    s.conclusions.push_back(fmt::format("At the end, {} is visible in reads from {}, but not in reads from {}.",
                                        whose(Trace(*write)), all_of(having), all_of(lacking)));
  }
  if (!subject.is(Anomaly::kStaleReplica)) return choose_instead(s, writes);
  s.rivals.insert(writes.begin(), writes.end());  // here the cited write is one of the sides
}

bool choose_counted_twice(Selection& s) {
  std::map<const Operation*, int> times;
  for (const Count& each : counts_of(*s.life, s.writes)) times[each.write] += each.change->time <= s.end;
  // Two nodes may apply the same increment, which is harmless if they store it with its identity.
  const auto counted_twice = [&](const Operation* write) {
    const Trace trace(*write);
    const auto has_it = [&trace](const Change& change) { return trace.in(change.record, change.versions); };
    return times[write] > 1 && (write->session().empty() || std::ranges::count(s.chosen, write) > 0 ||
                                std::ranges::none_of(s.life->changes, has_it));
  };
  constexpr size_t kMaxShown = 3;
  std::vector<const Operation*> twice;
  for (const Operation* write : s.writes) {
    if (twice.size() < kMaxShown && counted_twice(write)) twice.push_back(write);
  }
  choose_instead(s, twice);
  return !twice.empty();
}

// The checker can only guess which increment a sum lacks, and the logs know.
void choose_missed_increment(Selection& s) {
  const auto read = std::find_if(s.cited.rbegin(), s.cited.rend(),
                                 [](const Operation* each) { return is_read(*each) && each->result().is_int(); });
  if (read == s.cited.rend()) return;
  // Only an update that would have brought the sum nearer to a right one explains it.
  const int64_t excess = s.wrong.contains(*read) ? s.wrong.at(*read).excess : 0;
  std::vector<const Operation*> suspects = s.writes;
  std::erase_if(suspects,
                [&](const Operation* each) { return excess != 0 && (each->argument().integer() > 0) == (excess > 0); });
  s.missed_increment = increment_missed_by(**read, *s.life, suspects);
  if (s.missed_increment != nullptr) choose_instead(s, {s.missed_increment});
}

// Adds the increments that made the cited sum wrong, if the logs show them.
void choose_increments(Selection& s, const Subject& subject) {
  const bool too_much =
      subject.is(Family::kWrongSum) || subject.is(Family::kRepetition) || subject.is(Family::kFailedWrite);
  const bool counted_twice = too_much && choose_counted_twice(s);
  if (subject.misses_a_write() || (subject.is(Family::kWrongSum) && !counted_twice)) choose_missed_increment(s);
}

// If the proof is about reads of a register, adds the writes of what they found.
void add_writers(Selection& s, const Subject& subject) {
  const bool cites_writes = !std::ranges::all_of(s.chosen, [](const Operation* each) { return is_read(*each); });
  if (cites_writes && s.life != nullptr && !subject.is(Anomaly::kNewThenOld)) return;
  for (const Operation* read : s.cited) {
    const bool has_one_value =
        has_seen_state(*read) && (s.life != nullptr || read->result().list().size() <= 1 || !is_read(*read));
    const Operation* write = has_one_value ? writer_of(*read, s) : nullptr;
    if (write != nullptr && std::ranges::count(s.chosen, write) == 0) s.chosen.push_back(write);
  }
}

// No sum has the failed updates. Adds the last few that would have moved it towards the value that `wrong` returned.
void add_failed_increments(Selection& s, const Operation& wrong) {
  constexpr size_t kMaxShown = 3;
  const int64_t excess = s.wrong.at(&wrong).excess;
  size_t shown = 0;
  for (auto each = s.writes.rbegin(); each != s.writes.rend() && excess != 0 && shown < kMaxShown; ++each) {
    const Operation& add = **each;
    if (!add.failed() || !checkers::was_sent(add) || add.invoked > wrong.returned ||
        !checkers::moves_counter(add, excess > 0))
      continue;
    ++shown;
    s.rivals.insert(&add);
  }
}

// Explains the sums that reads of a counter returned. If the nodes left no change logs, the story also gets the
// increments behind them.
void add_origins(Selection& s, const checkers::KeyOperations& of_key, const Background& background) {
  const checkers::Promises& promises = background.promises;
  const bool reads_are_fresh = promises.quorum_reads.status == checkers::Promise::Status::kPromised;
  const checkers::LostDisks lost_disks(background.history, background.operations.faults(), promises.replicas,
                                       promises.kill_loses_disk);
  const SumRules rules{promises.identified, &lost_disks};
  const std::vector<const Operation*> witnesses = s.chosen;
  for (const Operation* operation : witnesses) {
    const std::optional<Origin> origin = origin_of(*operation, of_key, rules);
    if (!origin) continue;
    if (!origin->sum.empty()) s.wrong.emplace(operation, *origin);
    const bool is_first_sum = !origin->sum.empty() && s.wrong.size() == 1;
    if (is_first_sum) {
      s.turn = turning_point_before(*operation, s.reads, is_right_sum(s.all, rules),
                                    [=](const Operation&, const Operation*) { return reads_are_fresh; });
      s.wrong.emplace(s.turn.wrong, origin_of(*s.turn.wrong, of_key, rules).value_or(Origin()));
    }
    if (s.life != nullptr) continue;
    for (const Operation* other : origin->operations) {
      if (std::find(s.chosen.begin(), s.chosen.end(), other) == s.chosen.end()) s.chosen.push_back(other);
    }
    // A long count is cut down to one place where it went wrong.
    if (const auto slip = is_first_sum ? slip_at(s.turn, of_key, rules) : std::nullopt) {
      if (origin->operations.empty()) choose_instead(s, slip->increments);
      s.slip = slip->text;
    }
    if (is_first_sum) add_failed_increments(s, *s.turn.wrong);
  }
  std::sort(s.chosen.begin(), s.chosen.end(), [](const auto* a, const auto* b) { return a->invoked < b->invoked; });
}

// A lock may have been free too early because a release of its holder took effect although it failed.
void add_failed_releases(Selection& s) {
  for (const Operation* acquire : s.cited) {
    if (!acquire->is(checkers::Op::kAcquire)) continue;
    const auto release = std::ranges::find_if(s.writes, [&](const Operation* each) {
      return each->is(checkers::Op::kRelease) && each->failed() && checkers::was_sent(*each) &&
             each->argument() == acquire->argument() && each->invoked > acquire->invoked &&
             each->invoked < s.cited.back()->returned;
    });
    if (release != s.writes.end()) s.rivals.insert(*release);
  }
}

// A proof may cite operations that are filed under another key, such as a poll of several logs.
void add_cited_of_other_keys(Selection& s, const Subject& subject, const checkers::Operations& operations) {
  for (const int64_t event : subject.events) {
    const auto found = std::ranges::lower_bound(operations.all(), event, {}, &Operation::invoked);
    if (found == operations.all().end() || found->invoked != event ||
        std::ranges::count(s.chosen, &*found) + std::ranges::count(s.cited, &*found) > 0)
      continue;
    s.chosen.push_back(&*found);
    s.cited.push_back(&*found);
  }
}

Nanos end_of_story(const Selection& s, const Subject& subject, const checkers::History& history) {
  if (subject.is(Anomaly::kTooFewHolders) && !s.cited.empty()) return s.cited.front()->end();
  // If a proof cites only writes, they contradict each other, unless one of them is missed at the end of the run.
  const bool among_writes = subject.found && !subject.is(Family::kLoss) && !subject.of_replicas();
  Nanos end{0};
  for (const Operation* operation : s.chosen) {
    if (is_read(*operation) || (among_writes && s.life == nullptr) || s.of_transactions)
      end = std::max(end, operation->end());
  }
  for (const checkers::Dump& dump : history.dumps) {
    if (subject.of_replicas() && dump.stage == "before-reads") end = dump.time;
  }
  return end == Nanos{0} && !history.events.empty() ? history.events.back().time : end;
}

}  // namespace

Selection select_operations(const Background& background, const Subject& subject, const Lives* lives) {
  Selection s;
  // The story of a quiet write needs no more than the reads around it.
  for (const checkers::KeyOperations& of_key : background.quiet_round.by_key()) {
    if (of_key.key != subject.key || subject.events.empty() ||
        subject.events.front() < of_key.operations.front()->invoked)
      continue;
    choose_cited(s, subject, of_key);
    s.cited = s.chosen;
    s.end = end_of_story(s, subject, background.history);
    return s;
  }
  for (const checkers::KeyOperations& of_key : background.operations.by_key()) {
    // Transactions are filed under the empty key, so they are looked up there even if the anomaly names a key.
    const bool transactions = of_key.key.empty() && access_of(*of_key.operations.front()) == Access::kTransaction;
    if (of_key.key != subject.key && !(transactions && !subject.events.empty())) continue;
    s.of_transactions = s.of_transactions || transactions;
    choose_cited(s, subject, of_key);
    // Of a loss that is allowed, only the write may be known.
    if (s.final_read != nullptr && subject.allowed && subject.events.size() == 1) s.chosen.push_back(s.final_read);
    s.cited = s.chosen;
    if (!s.writes.empty()) s.life = life_of(background.history, lives, *s.writes.front());
    if (!subject.events.empty()) add_origins(s, of_key, background);
  }
  add_cited_of_other_keys(s, subject, background.operations);
  s.end = end_of_story(s, subject, background.history);
  if (s.life == nullptr) add_failed_releases(s);
  if (subject.is(Family::kDivergence)) choose_rivals(s, subject);
  if (s.life != nullptr && subject.found) choose_increments(s, subject);
  if (subject.found) add_writers(s, subject);
  return s;
}

const Operation* writer_of(const Operation& read, const Selection& selection) {
  const auto last = std::ranges::find_last_if(selection.writes, [&read](const Operation* each) {
    return value_written(*each) && each != &read && !each->failed() && each->invoked < read.returned &&
           Trace(*each).in(read);
  });
  return last.empty() ? nullptr : last.front();
}

const KeyLife* life_of(const checkers::History& history, const Lives* lives, const Operation& write) {
  if (lives == nullptr) return nullptr;
  const auto life = lives->find(stored_key(history, write));
  return life == lives->end() ? nullptr : &life->second;
}

std::set<std::string> stored_keys(const Background& background, const std::string& key) {
  if (!background.history.test.segregated_carts) return {key};
  std::set<std::string> keys;
  for (const checkers::KeyOperations& of_key : background.operations.by_key()) {
    if (of_key.key != key) continue;
    for (const Operation* operation : of_key.operations) {
      if (!is_read(*operation)) keys.insert(stored_key(background.history, *operation));
    }
  }
  return keys;
}

}  // namespace harness

#include "checkers/collections/watch.h"

#include <fmt/format.h>

#include <algorithm>
#include <deque>
#include <map>
#include <optional>
#include <utility>

#include "checkers/collections/watch_feed.h"
#include "checkers/input.h"

namespace checkers {
namespace {

struct WatchTally {
  Findings findings;
  int64_t events = 0;
  int64_t watches = 0;
  int64_t compacted = 0;  // changes that a final watch asked for, and that the store no longer had
  Exemption shortened;    // watches that lack changes which a command may have compacted
  std::string unasked;    // the first claim of a compaction that no command explains
  int64_t late = 0;       // operations after disks were lost
  int64_t behind = 0;     // final watches that fell short while the harness was starved
};

Text describe_with_node(const Operation& operation) {
  Event call = *operation.invocation;
  if (call.f != "write") call.value = std::exchange(call.key, "");
  Operation renamed = operation;
  renamed.invocation = &call;
  Text text = mention(renamed) + through(operation);
  if (const Value& oldest = operation.result()["compacted"]; oldest.is_int())
    text += Text(" (that node had compacted only the revisions below {})", oldest.integer());
  return text;
}

// The commands of the target file's own faults. Any of them may be a compaction.
class FaultCommands {
 public:
  explicit FaultCommands(const std::vector<const Event*>& faults) {
    std::deque<const Event*> open;  // commands end in the order in which they were begun
    for (const Event* each : faults) {
      if (each->f != "begin") continue;
      if (!each->fields["done"].boolean()) {
        open.push_back(each);
      } else if (!open.empty()) {
        by_end_[each->index] = open.front();
        open.pop_front();
      }
    }
    if (!open.empty()) by_end_[kNever] = open.front();
  }

  // One that ran at some time between these two events, or null.
  const Event* between(int64_t first, int64_t last) const {
    const auto found = by_end_.upper_bound(first);
    return found != by_end_.end() && found->second->index < last ? found->second : nullptr;
  }

 private:
  std::map<int64_t, const Event*> by_end_;
};

class WatchedKey {
 public:
  WatchedKey(const CheckerInput& input, const KeyOperations& of_key, WatchTally& tally)
      : input_(input), name_(excerpt(to_json(of_key.key))), tally_(tally), feed_(describe_with_node, tally.findings) {
    for (const Operation* each : of_key.operations) {
      const bool late = input.lost_disks.excuse_since(*of_key.operations.front(), each->end());
      tally.late += late;
      if (each->is(Op::kWrite)) writes_[to_json(each->argument())].operation = each;
      if (each->ok() && !late) {
        answered_.push_back(each);
      } else if (each->is(Op::kDelete) && !each->failed()) {
        open_deletions_.push_back(each);
      }
    }
    std::ranges::sort(answered_, {}, &Operation::returned);
  }

  void check(const FaultCommands& commands) {
    for (const Operation* each : answered_) {
      if (each->is(Op::kWatch)) watches_.push_back(watch_of(*each));
      if (const Value& revision = each->result()["revision"]; revision.is_int() && !each->is(Op::kWatch))
        acknowledge({revision.integer(), each->key(), each->argument(), each});
    }
    for (const Watch& watch : watches_) {
      ++tally_.watches;
      for (const KeyChange& event : watch.responses.front().events) {
        ++tally_.events;
        if (!trace_to_its_write(event)) break;
      }
    }
    check_revisions();
    for (const Watch& watch : watches_) {
      feed_.check(watch);
      check_compaction(watch, commands);
    }
    check_final_watches();
  }

 private:
  struct Write {
    const Operation* operation = nullptr;
    std::optional<KeyChange> change;
  };

  static Watch watch_of(const Operation& operation) {
    const int64_t from = std::max(operation.argument()["from"].integer(), operation.result()["compacted"].integer());
    Watch watch{.operation = &operation, .key = operation.key(), .from = from, .responses = {{}}};
    for (const Value& event : operation.result()["events"].list()) {
      if (const List& pair = event.list(); pair.size() == 2)
        watch.responses.front().events.push_back({pair[0].integer(), operation.key(), pair[1], &operation});
    }
    return watch;
  }

  void acknowledge(const KeyChange& change) {
    if (!change.value.is_null()) writes_[to_json(change.value)] = {change.by, change};
    const KeyChange& first = feed_.add(change);
    if (first.by != change.by) report_shared_revision(change, first);
  }

  void report_shared_revision(const KeyChange& a, const KeyChange& b) {
    feed_.report(Anomaly::kSharedRevision, Text("Two changes of {} have revision {}", name_, a.revision), *a.by, b.by,
                 in_words(a) == in_words(b) ? Text("{A} and {B} are separate changes, yet both report {}", in_words(a))
                                            : Text("{A} reports {}, but {B} reports {}", in_words(a), in_words(b)));
  }

  // An event that an unanswered write explains becomes a known change. Returns false after a violation.
  bool trace_to_its_write(const KeyChange& event) {
    const auto wrong = [&](Anomaly anomaly, const Text& how, const Operation* other, const char* proof) {
      feed_.report(anomaly, Text("A watch of {} delivered {}, {}", name_, in_words(event), how), *event.by, other,
                   proof);
      return false;
    };
    const auto known = feed_.changes().find({event.revision, event.key});
    const bool is_new = known == feed_.changes().end();
    if (!is_new && !(known->second.value == event.value)) {
      report_shared_revision(event, known->second);
      return false;
    }
    // Deletions cannot be told apart, so the first that was delivered is matched with the first that began.
    Write deletion;
    if (event.value.is_null()) deletion.operation = is_new ? next_open_deletion() : known->second.by;
    Write& write = event.value.is_null() ? deletion : writes_[to_json(event.value)];
    if (write.operation == nullptr || write.operation->invoked > event.by->returned)
      return wrong(Anomaly::kEventFromNowhere, "although no client had made such a change", nullptr,
                   "No operation that began before {A} returned can have made that change");
    if (write.operation->failed())
      return wrong(Anomaly::kEventOfFailedWrite, "although that write was reported as failed", write.operation,
                   "{B} failed, so it must have no effect");
    if (write.change && write.change->revision != event.revision)
      return wrong(Anomaly::kWriteAtTwoRevisions, Text("but that write has revision {}", write.change->revision),
                   write.change->by, "The value was written once, yet {A} and {B} give it different revisions");
    write.change = feed_.add(event);
    return true;
  }

  const Operation* next_open_deletion() {
    return matched_deletions_ < open_deletions_.size() ? open_deletions_[matched_deletions_++] : nullptr;
  }

  // A change comes after all those that were acknowledged or delivered before it began.
  void check_revisions() {
    auto watch = watches_.begin();
    for (const Operation* each : answered_) {
      const int64_t revision = each->is(Op::kWatch) ? (watch++)->last_revision() : each->result()["revision"].integer();
      if (revision > newest_before(kNever).revision && feed_.changes().contains({revision, each->key()}))
        newest_[each->returned] = {revision, each};
    }
    auto open_deletion = open_deletions_.begin();
    for (const auto& [place, change] : feed_.changes()) {
      const bool is_guess = change.value.is_null() && change.by->is(Op::kWatch);
      const Operation& write = is_guess                 ? **open_deletion++
                               : change.value.is_null() ? *change.by
                                                        : *writes_.at(to_json(change.value)).operation;
      made_by_[change.revision] = &write;
      const Known known = newest_before(write.invoked);
      if (is_guess && known.by != nullptr && change.revision == known.revision)
        feed_.report(
            Anomaly::kEventFromNowhere,
            Text("A watch of {} delivered {}, although no client had made such a change", name_, in_words(change)),
            *known.by, nullptr,
            "The deletions that began before {A} returned are all needed to explain other revisions");
      if (known.by == nullptr || change.revision >= known.revision) continue;
      feed_.report(Anomaly::kRevisionGoesBack,
                   Text("The revision of {} went back from {} to {}", name_, known.revision, change.revision), write,
                   known.by,
                   Text("{B} returned revision {} before {A} began, yet {A}{} made {}", known.revision,
                        is_guess ? " or a later deletion" : "", in_words(change)));
    }
  }

  // A store may drop a change only if it was asked to compact after that change was made.
  void check_compaction(const Watch& watch, const FaultCommands& commands) {
    const Operation& asked = *watch.operation;
    const auto kept = made_by_.lower_bound(watch.from);
    if (kept == made_by_.begin() || std::prev(kept)->first < asked.argument()["from"].integer()) return;
    const auto [revision, write] = *std::prev(kept);
    const Event* command = commands.between(write->invoked, asked.returned);
    if (command == nullptr ? !tally_.unasked.empty() : tally_.shortened.count++ > 0) return;
    const std::string what = fmt::format("the watch of {} at event {} was told that revision {} had been compacted",
                                         name_, asked.invoked, revision);
    if (command == nullptr) {
      tally_.unasked = what + ", but no command had run since that change was made";
    } else {
      tally_.shortened.witness = prove(Anomaly::kCompactedRange, {},
                                       Text("{}, which is allowed: the command {} began at {}", what,
                                            command->value["fault"], seconds(command->time)),
                                       {.also = {write, &asked}});
    }
  }

  // Other watches may end early. After the time to settle, each node has to deliver what the watch waits for.
  void check_final_watches() {
    std::map<std::string, const Watch*> last_by_node;
    int64_t oldest = 0;
    for (const Watch& watch : watches_) {
      if (watch.operation->final()) last_by_node[watch.operation->node()] = &watch;
    }
    for (const auto& [node, watch] : last_by_node) {
      oldest = std::max(oldest, watch->from);
      const int64_t until = watch->operation->argument()["until"].integer();
      const auto awaited = feed_.changes().find({until, watch->key});
      if (awaited == feed_.changes().end() || until < watch->from || until <= watch->last_revision()) continue;
      if (input_.starved()) {
        ++tally_.behind;
        continue;
      }
      feed_.report(Anomaly::kMissingEvent, Text("A watch of {} never delivered {}", name_, in_words(awaited->second)),
                   *watch->operation, awaited->second.by,
                   "{B} reported that change.\n{A} waited for it in vain, after the store had had its time to settle");
    }
    tally_.compacted += std::distance(feed_.changes().begin(), feed_.changes().lower_bound({oldest, ""}));
  }

  struct Known {
    int64_t revision = 0;
    const Operation* by = nullptr;
  };
  Known newest_before(int64_t event) const {
    const auto later = newest_.lower_bound(event);
    return later == newest_.begin() ? Known() : std::prev(later)->second;
  }

  const CheckerInput& input_;
  const std::string name_;
  WatchTally& tally_;
  ChangeFeed feed_;
  std::vector<const Operation*> answered_;        // in the order in which they returned
  std::vector<Watch> watches_;                    // in the same order
  std::map<std::string, Write> writes_;           // by value
  std::vector<const Operation*> open_deletions_;  // of unknown outcome, in the order in which they began
  size_t matched_deletions_ = 0;
  std::map<int64_t, const Operation*> made_by_;  // by revision
  std::map<int64_t, Known> newest_;              // by the event at which the key's known revision rose
};

}  // namespace

Result check_watch(const CheckerInput& input) {
  Result result = result_of("watch", std::string(kWatchPromise));
  if (refuse_other_than("watch", input, result)) return result;
  WatchTally tally;
  const FaultCommands commands(input.operations.faults());
  ProgressMeter progress(input.options, "watch", input.operations.by_key().size());
  for (const KeyOperations& of_key : input.operations.by_key()) {
    if (!progress.advance()) return result;
    WatchedKey(input, of_key, tally).check(commands);
  }
  result.summary =
      tally.findings.count() > 0 ? fmt::format("{}; watches delivered {}", count(tally.findings.count(), "violation"),
                                               count(tally.events, "event"))
      : tally.events == 0        ? "no watch delivered an event"
                          : fmt::format("{} arrived in order, once and without gaps", count(tally.events, "event"));
  result.evidence = {{"events that watches delivered", tally.events}, {"watches", tally.watches}};
  result.conclude(result.evidence[0]);
  result.leave_out(Gap::kCompactedChanges, tally.compacted);
  result.leave_out(Gap::kOperationsAfterWipe, tally.late);
  result.leave_out(Gap::kBehindWhileStarved, tally.behind);
  if (tally.behind > 0) result.doubt(Unknown::kBusyMachine, kAdviceForBusyMachine);
  if (tally.shortened.count > 0) result.exemptions.push_back(std::move(tally.shortened));
  if (!tally.unasked.empty() && tally.findings.count() == 0) {
    result.summary = "changes may have been lost: " + tally.unasked;
    result.doubt(
        "if the store drops old changes by itself, switch that off, and compact with a [fault.NAME] command of the "
        "target file instead; otherwise the store has lost them");
  }
  tally.findings.move_into(result);
  return result;
}

}  // namespace checkers

// The checker `convergence`: all replicas must be equal once the faults are over. It compares dumps of the nodes' data,
// taken before the final reads. Reads are unsuitable for this: a quorum read can hide a lagging replica, and read
// repair changes the replicas.
#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <unordered_map>
#include <unordered_set>

#include "checkers/common/effects.h"
#include "checkers/common/looks.h"
#include "checkers/common/members.h"
#include "checkers/common/starved.h"
#include "checkers/explain.h"
#include "checkers/input.h"
#include "checkers/replicas/checks.h"
#include "checkers/replicas/convergence_times.h"
#include "checkers/replicas/final_reads.h"
#include "checkers/replicas/replicas.h"
#include "checkers/semantics/entries.h"

namespace checkers {
namespace {

constexpr std::string_view kBeforeReads = "before-reads", kAfterReads = "after-reads",
                           kAfterPowerCycle = "after-power-cycle";

// The last dump of each node in one stage of the run, and the nodes that have no dump.
struct Stage {
  std::vector<const Dump*> dumps;
  std::vector<std::string> missing;  // the nodes without a dump, each with the reason: "n3: connection refused"
  Nanos time{0};                     // the time of the first dump
  Nanos last{0};                     // the time of the last dump
};

Stage stage_of(const History& history, std::string_view name) {
  Stage stage;
  for (const std::string& node : members_at_end(history)) {
    const Dump* dump = history.dump(node, name);
    if (dump == nullptr || !dump->error.empty()) {
      const std::string why = dump == nullptr ? "no dump" : dump->error;
      stage.missing.push_back(why.starts_with(node + ": ") ? why : fmt::format("{}: {}", node, why));
      continue;
    }
    if (stage.dumps.empty() || dump->time < stage.time) stage.time = dump->time;
    stage.last = std::max(stage.last, dump->time);
    stage.dumps.push_back(dump);
  }
  return stage;
}

// How clients used one key.
struct KeyUse {
  const Operation* acknowledged = nullptr;  // the last acknowledged write
  const Operation* first = nullptr;
  bool read_before_dump = false;
  std::vector<const Operation*> final_reads;  // through each node, the first after the dumps
  const KeyCopies* dumped = nullptr;          // valid during compare()
};

// For another store. Its copies may be equal only because all of them are stale.
bool holds_what_is_read(const KeyUse& use, const Operation& final_read, int needed) {
  const Record read{"", versions_shown(final_read.result()), "", ""};
  if (use.dumped == nullptr) return read.versions.empty();
  const std::vector<Copy>& copies = use.dumped->copies;
  const auto equal = std::ranges::count_if(copies, [&](const Copy& copy) { return same_versions(*copy.record, read); });
  return equal >= std::min<int64_t>(needed, std::ssize(copies));
}

// What had ended when the replicas' time to converge began.
std::string_view what_ended(const CheckerInput& input) {
  const auto is_fault = [](const Event* record) { return !is_look(record->f) && effect_of(*record) != Effect::kUp; };
  return std::ranges::any_of(input.operations.faults(), is_fault) ? "faults" : "workload";
}

class Convergence {
 public:
  explicit Convergence(const CheckerInput& input) : input_(input), history_(input.history), gone_(input.history) {
    result_.checker = "convergence";
    result_.promise = input.promises.convergence.text;
  }

  Result check();

 private:
  void note_uses(const Stage& stage);
  void compare(const Stage& stage);
  void find_phantoms(const Stage& stage);
  void compare_power_cycle();
  void judge(const Stage& stage);
  void describe_time(const Stage& stage);
  Witness differing_witness(const KeyCopies& key, const KeyAgreement& found, int needed, const Stage& stage) const;
  Nanos healed(const Stage& stage) const;

  const CheckerInput& input_;
  const History& history_;
  RightlyGone gone_;
  std::unordered_map<std::string_view, KeyUse> uses_;
  Result result_;
  Findings differing_;
  // Violations that waiting longer would not fix. Examples are versions that nobody wrote, and data that changed when
  // all nodes were killed and restarted.
  Findings broken_;
  int64_t changed_by_restart_ = 0;  // the keys among broken_ that a restart changed
  int64_t compared_ = 0;
  std::set<std::string_view> unlike_reads_;
};

// Returns the time at which the last fault ended. If the history does not record that time, returns the end of the last
// client operation before the dumps.
Nanos Convergence::healed(const Stage& stage) const {
  if (const auto heal = history_.phase_time("heal")) return *heal;
  Nanos last{0};
  for (const Operation& operation : input_.operations.all()) {
    if (operation.end() < stage.time) last = std::max(last, operation.end());
  }
  return last;
}

void Convergence::note_uses(const Stage& stage) {
  for (const Operation& operation : input_.operations.all()) {
    KeyUse& use = uses_[operation.key()];
    if (use.first == nullptr) use.first = &operation;
    if (!operation.ok()) continue;
    if (!operation.is(Op::kRead)) {
      use.acknowledged = &operation;
    } else if (operation.start() < stage.time) {
      use.read_before_dump = true;
    } else if (std::ranges::count(use.final_reads, operation.node(), &Operation::node) == 0) {
      use.final_reads.push_back(&operation);
    }
  }
}

// The versions of `record` that at least one of `copies` lacks.
Record not_in_all(const Record& record, const std::vector<Copy>& copies) {
  std::vector<std::set<std::string>> held(copies.size());
  for (size_t i = 0; i < copies.size(); ++i) {
    for (const Value& version : copies[i].record->versions) held[i].insert(to_json(version));
  }
  List versions;
  for (const Value& version : record.versions) {
    const std::string text = to_json(version);
    if (!std::ranges::all_of(held, [&](const auto& each) { return each.contains(text); })) versions.push_back(version);
  }
  return {"", Versions(std::move(versions)), "", ""};
}

// Of a long record, lists only what sets it apart from the other copies.
std::string describe_copy(const Record& record, const std::vector<Copy>& copies) {
  constexpr size_t kMaxCommon = 3;
  const Record own = not_in_all(record, copies);
  const size_t common = record.versions.size() - own.versions.size();
  if (common <= kMaxCommon) return describe_versions(record);
  const auto is_same = [&](const Copy& copy) { return same_versions(record, *copy.record); };
  if (std::ranges::all_of(copies, is_same)) return fmt::format("{} entries", common);
  return fmt::format("{} the {} entries that all copies share",
                     own.versions.empty() ? "only" : describe_versions(own) + " and", common);
}

// For example " The copy on n1 lost [..].", of the first node whose copy has changed in its entries.
std::string first_change(const KeyCopies& before, const KeyCopies& after) {
  for (const Copy& was : before.copies) {
    for (const Copy& is : after.copies) {
      if (was.dump->node != is.dump->node) continue;
      const Record lost = not_in_all(*was.record, {is}), gained = not_in_all(*is.record, {was});
      std::vector<std::string> changes;
      if (!lost.versions.empty()) changes.push_back("lost the entries " + describe_versions(lost));
      if (!gained.versions.empty()) changes.push_back("gained the entries " + describe_versions(gained));
      if (!changes.empty()) return fmt::format(" The copy on {} {}.", is.dump->node, join(changes, " and "));
    }
  }
  return "";
}

// Describes what each node stores for the key, for example `n1, n2 hold [..]; n3 holds nothing`.
std::string who_holds_what(const KeyCopies& key, const std::vector<const Dump*>& dumps) {
  std::vector<std::pair<const Record*, std::vector<std::string>>> groups;
  std::vector<std::string> nothing;
  for (const Dump* dump : dumps) {
    const auto copy = std::find_if(key.copies.begin(), key.copies.end(), [&](const Copy& c) { return c.dump == dump; });
    if (copy == key.copies.end()) {
      nothing.push_back(dump->node);
      continue;
    }
    const auto group = std::find_if(groups.begin(), groups.end(),
                                    [&](const auto& g) { return same_versions(*g.first, *copy->record); });
    if (group == groups.end()) {
      groups.push_back({copy->record, {dump->node}});
    } else {
      group->second.push_back(dump->node);
    }
  }
  std::vector<std::string> parts;
  for (const auto& [record, nodes] : groups) {
    parts.push_back(
        fmt::format("{} hold{} {}", join(nodes), nodes.size() == 1 ? "s" : "", describe_copy(*record, key.copies)));
  }
  if (!nothing.empty())
    parts.push_back(fmt::format("{} hold{} no copy", join(nothing), nothing.size() == 1 ? "s" : ""));
  for (const Copy& hint : key.hints) {
    parts.push_back(fmt::format("{} keeps a hint for {} with {}", hint.dump->node, hint.record->home,
                                describe_versions(*hint.record)));
  }
  return join(parts, "; ");
}

// A sentence on one way in which the copies differ.
std::string one_difference(const KeyCopies& key, int needed, const std::vector<const Dump*>& dumps) {
  if (std::ssize(key.copies) < needed && key.hints.empty()) {
    std::vector<std::string> nodes;
    for (const Copy& copy : key.copies) nodes.push_back(copy.dump->node);
    return fmt::format("Yet the key is stored {}.", nodes.empty() ? "on no node" : "only on " + join(nodes, " and "));
  }
  for (const Copy& copy : key.copies) {
    const Record own = not_in_all(*copy.record, key.copies);
    if (own.versions.empty() || std::ssize(key.copies) < needed) continue;
    Value entry = own.versions[0];
    for (const Copy& each : key.copies) {  // of a client's totals in a counter, the newest is the missing one
      for (const Value& other : each.record->versions) {
        if (other["id"] == entry["id"] && other["seq"].integer() > entry["seq"].integer()) entry = other;
      }
    }
    std::vector<std::string> with, without;
    for (const Copy& each : key.copies)
      (std::ranges::count(each.record->versions, entry) > 0 ? with : without).push_back(each.dump->node);
    return fmt::format("Yet this entry is stored on {}, and not on {}: {}.", join(with, " and "), join(without, " or "),
                       entry["seq"].is_int() ? fmt::format("increment number {} of client session {}",
                                                           entry["seq"].integer(), entry["id"].string())
                                             : describe_version(entry));
  }
  return fmt::format("Instead, {}.", who_holds_what(key, dumps));
}

Witness Convergence::differing_witness(const KeyCopies& key, const KeyAgreement& found, int needed,
                                       const Stage& stage) const {
  Particulars particulars{.conclusion = Text("The copies of \"{}\" still differ at the end of the run.", key.key),
                          .key = std::string(key.key),
                          .also = {uses_.at(key.key).acknowledged}};
  const Text ended("The {} ended at {}", what_ended(input_), seconds(healed(stage)));
  if (found.state != KeyState::kTooFew) {
    particulars.replicas = {found.aside.dump->node};
    return prove(Anomaly::kUpdateHeldAside, {},
                 Text("{}, and the harness began to dump the replicas at {}.\nThen {} nodes held equal copies of "
                      "\"{}\", yet {} {} holds {}, which they lack and which no client removed or superseded: {}.",
                      ended, seconds(stage.time), found.holders, key.key,
                      found.aside.record->home.empty() ? "a further copy on" : "a hint on", found.aside.dump->node,
                      describe_version(*found.update), who_holds_what(key, stage.dumps)),
                 particulars);
  }
  for (const Copy& copy : key.copies) {
    if (found.agreed == nullptr || !same_versions(*copy.record, *found.agreed))
      particulars.replicas.push_back(copy.dump->node);
  }
  for (const Dump* dump : stage.dumps) {
    if (std::ranges::count(key.copies, dump, &Copy::dump) == 0) particulars.replicas.push_back(dump->node);
  }
  return prove(Anomaly::kReplicasDiffer, {},
               Text("{}, so by {} its {} replicas should have been equal.\n{}", ended, seconds(stage.time), needed,
                    one_difference(key, needed, stage.dumps)),
               particulars);
}

void Convergence::compare(const Stage& stage) {
  const int needed = copies_needed(history_.test, members_at_end(history_).size());
  // A node that could not be dumped may hold a matching copy. So each such node lowers the required number of matching
  // copies by one.
  const int visible = std::max(1, needed - static_cast<int>(stage.missing.size()));
  int64_t unacknowledged = 0, excused = 0;
  const std::vector<KeyCopies> keys = by_key(stage.dumps);
  ProgressMeter progress(input_.options, "convergence", keys.size());
  for (const KeyCopies& key : keys) {
    if (!progress.advance()) break;
    const auto use = uses_.find(key.key);
    if (use == uses_.end() || use->second.acknowledged == nullptr) {
      ++unacknowledged;
      continue;
    }
    use->second.dumped = &key;
    if (input_.lost_disks.excuse_difference(*use->second.first, stage.last)) {
      ++excused;
      continue;
    }
    ++compared_;
    const KeyAgreement found = agreement(key, visible, gone_);
    if (found.state == KeyState::kEqual) continue;
    differing_.add([&] { return differing_witness(key, found, visible, stage); });
  }
  int64_t cold = 0, acknowledged = 0;
  for (const auto& [key, use] : uses_) {
    acknowledged += use.acknowledged != nullptr;
    const auto is_held = [&, &used = use](const Operation* read) { return holds_what_is_read(used, *read, visible); };
    if (history_.test.guarantees && use.acknowledged != nullptr && !std::ranges::all_of(use.final_reads, is_held) &&
        !input_.lost_disks.excuse_difference(*use.first, stage.last))
      unlike_reads_.insert(key);
    cold += use.acknowledged != nullptr && !use.read_before_dump;
  }
  result_.evidence = {
      {"acknowledged keys", acknowledged}, {"keys compared", compared_}, {"cold keys (never read before)", cold}};
  result_.leave_out(Gap::kWipedKeys, excused);
  result_.details.set("unacknowledged keys, not judged", unacknowledged);
}

// Returns a text that is the same for two additions only if their items, quantities and tags are.
std::string addition_name(const Value& addition, const Value& tag) {
  std::string name;
  append_json(name, item_of(addition));
  append_json(name, addition["quantity"]);
  return name.append(1, ' ').append(tag.string());
}

// Reports stored versions that no client wrote, by looking up each register value and cart tag in the history. This
// check finds a corrupt copy even in runs that allow replicas to differ.
void Convergence::find_phantoms(const Stage& stage) {
  std::unordered_map<std::string_view, std::unordered_set<std::string>> attempted;
  for (const Operation& operation : input_.operations.all()) {
    if (operation.is(Op::kRead, Op::kRemove) || operation.failed()) continue;
    auto& of_key = attempted[operation.key()];
    if (operation.argument().is_string()) of_key.insert(operation.argument().string());
    const Value &argument = operation.argument(), &result = operation.result();
    if (argument["tag"].is_string()) of_key.insert(addition_name(argument, argument["tag"]));
    // The result often shares its memory with the argument.
    if (&result.map() != &argument.map() && result["tag"].is_string())
      of_key.insert(addition_name(result, result["tag"]));
  }
  const auto check = [&](const Dump& dump, const Record& record, const Value& update) {
    const auto of_key = attempted.find(record.key);
    if (of_key == attempted.end()) return;  // not a key of this workload
    const Value& tag = update["tag"].is_null() ? update["id"] : update["tag"];
    std::string name;
    if (item_of(update).is_string()) {
      name = addition_name(update, tag);
    } else if (update["value"].is_string()) {
      name = update["value"].string();
    } else {
      return;  // the checker `counter` judges a counter's totals
    }
    if (of_key->second.count(name) > 0) return;
    broken_.add([&] {
      return prove(Anomaly::kPhantomVersion, {},
                   Text("In the dump of {} at {}, \"{}\" holds {}, but no client wrote that value successfully.",
                        dump.node, seconds(dump.time), record.key, describe_version(update)),
                   {.key = record.key, .replicas = {dump.node}});
    });
  };
  size_t records_of_all = 0;
  for (const Dump* dump : stage.dumps) records_of_all += dump->records.size() + dump->hints.size();
  ProgressMeter progress(input_.options, "convergence: versions", records_of_all);
  for (const Dump* dump : stage.dumps) {
    for (const auto* records : {&dump->records, &dump->hints}) {
      for (const Record& record : *records) {
        if (!progress.advance()) return;
        for (const Value& version : record.versions) {
          if (!version["entries"].is_list()) check(*dump, record, version);
          for (const Value& entry : version["entries"].list()) check(*dump, record, entry);
        }
      }
    }
  }
}

void Convergence::compare_power_cycle() {
  if (input_.promises.power_cycle.status != Promise::Status::kPromised) return;
  const Stage second = stage_of(history_, kAfterReads), third = stage_of(history_, kAfterPowerCycle);
  if (third.dumps.empty() || second.dumps.empty()) return;
  if (!second.missing.empty() || !third.missing.empty()) {
    result_.details.set("power cycle not judged, not dumped",
                        join(third.missing.empty() ? second.missing : third.missing, "; "));
    return;
  }
  std::unordered_map<std::string_view, KeyCopies> after;
  for (KeyCopies& key : by_key(third.dumps)) after.emplace(key.key, std::move(key));
  const int needed = copies_needed(history_.test, members_at_end(history_).size());
  int64_t survived = 0;
  const std::vector<KeyCopies> keys = by_key(second.dumps);
  ProgressMeter progress(input_.options, "convergence: power cycle", keys.size());
  for (const KeyCopies& before : keys) {
    if (!progress.advance()) break;
    const KeyAgreement was = agreement(before, needed, gone_);
    if (was.state != KeyState::kEqual || was.agreed == nullptr || !is_live(*was.agreed))
      continue;  // skip deleted keys, and keys whose replicas differed before the nodes were restarted
    // Skip the key if a pending hint (hinted handoff) holds different versions of it. The nodes were dumped, killed,
    // restarted and dumped again. Delivering the hint could legally change the replicas between the two dumps.
    const auto under_way = [&](const Copy& hint) { return !same_versions(*hint.record, *was.agreed); };
    if (std::any_of(before.hints.begin(), before.hints.end(), under_way)) continue;
    const auto found = after.find(before.key);
    const KeyCopies none{before.key, {}, {}};
    const KeyCopies& now = found != after.end() ? found->second : none;
    const KeyAgreement is = agreement(now, needed, gone_);
    if (is.agreed != nullptr && is.holders >= needed && same_versions(*is.agreed, *was.agreed)) {
      ++survived;
      continue;
    }
    ++changed_by_restart_;
    broken_.add([&] {
      std::vector<std::string> changed;
      for (const Dump* dump : third.dumps) {
        const auto kept =
            std::find_if(now.copies.begin(), now.copies.end(), [&](const Copy& copy) { return copy.dump == dump; });
        if (kept == now.copies.end() || !same_versions(*kept->record, *was.agreed)) changed.push_back(dump->node);
      }
      const std::string change = first_change(before, now);
      return prove(Anomaly::kChangedByPowerCycle, {},
                   Text("Restarting all nodes changed the data of \"{}\".\nAfter the final reads, at {}, every node "
                        "was killed with SIGKILL and restarted.\nNo client wrote anything.{}",
                        before.key, seconds(second.time),
                        change.empty() ? Text("\nBefore the restart: {}.\nAfter it: {}.",
                                              who_holds_what(before, second.dumps), who_holds_what(now, third.dumps))
                                       : change),
                   {.key = std::string(before.key), .replicas = changed});
    });
  }
  result_.evidence.push_back({"keys that survived the power cycle", survived});
}

// Reports how long the replicas took to converge after the last fault ended. They count as converged at the start of
// the last unbroken series of polls that found them equal.
void Convergence::describe_time(const Stage& stage) {
  const Nanos heal = healed(stage);
  const Poll* first = nullptr;
  const Poll* equal_since = nullptr;
  for (const Poll& poll : history_.polls) {
    if (poll.time < heal || poll.time > stage.time) continue;
    if (first == nullptr) first = &poll;
    if (poll.differing > 0) {
      equal_since = nullptr;
    } else if (equal_since == nullptr) {
      equal_since = &poll;
    }
  }
  if (first != nullptr) result_.evidence.push_back({"keys that differed at the heal", first->differing});
  result_.details.set("time_to_converge_ns", to_value(convergence_times(input_, heal, stage.time)));
  if (equal_since != nullptr && differing_.count() == 0 && result_.verdict != Verdict::kUnknown) {
    const Nanos took = equal_since->time - heal;
    result_.details.set("converged_after_ns", static_cast<int64_t>(took.count()));
    if (broken_.count() > 0) return;  // the summary is about the violation
    result_.summary += fmt::format(", converged {} after the {} ended", duration(took), what_ended(input_));
    if (first->differing > 0) result_.summary += fmt::format(" ({} differed at first)", count(first->differing, "key"));
  }
}

Result Convergence::check() {
  const Stage stage = stage_of(history_, kBeforeReads);
  if (stage.dumps.empty()) {
    result_.summary = "no replica was dumped before the final reads";
    return std::move(result_);
  }
  note_uses(stage);
  compare(stage);
  if (!history_.test.guarantees) find_phantoms(stage);  // the reads of other stores show what their dumps show
  compare_power_cycle();

  judge(stage);
  describe_time(stage);
  return std::move(result_);
}

// Sets the verdict. Differing replicas are a violation only if they were given as much time to converge as the store
// says it needs, and the harness was not starved of CPU.
void Convergence::judge(const Stage& stage) {
  const Nanos waited = stage.last - healed(stage);
  const std::string differ = fmt::format("replicas of {} differ", count(differing_.count(), "key"));
  result_.details.set("differing keys", differing_.count());
  result_.summary = fmt::format("{} compared on {}", count(compared_, "key"),
                                count(static_cast<int64_t>(stage.dumps.size()), "node"));
  if (differing_.count() == 0) {
    result_.conclude({"keys whose replicas were compared", compared_});
    if (compared_ + broken_.count() == 0)
      result_.summary = result_.left_out.empty()
                            ? "nothing was checked: the replicas hold none of the keys that clients wrote"
                            : "nothing was checked: nodes may have lost the data of every key";
    if (!stage.missing.empty()) {
      result_.doubt(Unknown::kSetUp,
                    "look at the logs in the run's nodes/ folder to see why a node could not be dumped");
      result_.summary += "; the data of some nodes could not be fetched: " + join(stage.missing, "; ");
    } else if (!unlike_reads_.empty()) {
      result_.doubt(Unknown::kUnsettled,
                    "make the client's dump return the same data as a read, or raise settle_seconds, which also hides "
                    "real bugs that only delay a write");
      result_.summary += fmt::format(
          "; but the final reads of {}, such as \"{}\", differ from the dumps: the writes are stored elsewhere, "
          "arrived after the settle time, or are missing from the dumps",
          count(std::ssize(unlike_reads_), "key"), *unlike_reads_.begin());
    }
  } else if (input_.promises.convergence.status == Promise::Status::kExpected) {
    result_.verdict = Verdict::kReported;
    result_.summary += fmt::format("; {}, as expected: anti-entropy is off", differ);
  } else if (input_.starved()) {
    result_.verdict = Verdict::kUnknown;
    result_.summary += fmt::format("; {}, but {}", differ, starvation_of(history_));
  } else if (const auto unseen = members_in_doubt(history_); !unseen.empty()) {
    result_.doubt(Unknown::kSetUp, kAdviceForFailedChange);
    result_.summary +=
        fmt::format("; {}, but copies may be on {}, whose join was never confirmed", differ, join(unseen, ", "));
  } else if (waited < history_.test.convergence_limit) {
    result_.doubt(
        Unknown::kUnsettled,
        "run the test again so that replicas get the whole --convergence-limit to converge: the wait ends early if a "
        "node is down or the run is interrupted");
    result_.summary +=
        fmt::format("; {}, but only {} had passed since the {} ended, and replicas are allowed {} to converge", differ,
                    duration(waited), what_ended(input_), duration(history_.test.convergence_limit));
  } else {
    differing_.move_into(result_);
    result_.summary += fmt::format("; {} even {} after the {} ended", differ, duration(waited), what_ended(input_));
  }
  if (broken_.count() > 0) {
    broken_.move_into(result_);
    if (changed_by_restart_ > 0)
      result_.summary += fmt::format("; {} changed when the harness restarted all nodes after the final reads",
                                     count(changed_by_restart_, "key"));
    if (const int64_t phantoms = broken_.count() - changed_by_restart_; phantoms > 0)
      result_.summary += fmt::format("; nodes stored {} that no client had written", count(phantoms, "value"));
  }
}

}  // namespace

Result check_convergence(const CheckerInput& input) {
  if (!input.promises.dumps) return compare_final_reads(input);
  Result replicas = Convergence(input).check();
  if (!input.history.test.guarantees || replicas.verdict == Verdict::kInvalid) return replicas;
  // Equal replicas do not help clients that are served from a stale cache.
  Result reads = compare_final_reads(input);
  if (reads.verdict == Verdict::kInvalid) return reads;
  if (reads.verdict == Verdict::kUnknown && replicas.verdict == Verdict::kValid) return reads;
  for (const Untested& each : reads.gaps) {
    // Both comparisons count the keys that lost disks excuse.
    if (std::ranges::count(replicas.gaps, each.gap, &Untested::gap) == 0) replicas.leave_out(each.gap, each.count);
  }
  return replicas;
}

}  // namespace checkers

#include "harness/report/story/story.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <map>
#include <set>

#include "checkers/common/register_writes.h"
#include "checkers/explain.h"
#include "harness/base/printable.h"
#include "harness/report/story/causes.h"
#include "harness/report/story/counts.h"
#include "harness/report/story/divergence.h"
#include "harness/report/story/phrases.h"
#include "harness/report/story/selection.h"
#include "harness/report/story/trace.h"

namespace harness {

using checkers::Event;
using checkers::Nanos;
using checkers::Operation;
using checkers::Value;

namespace {

using Place = std::pair<std::string, std::string>;  // a node, and the home of its hint (empty: its own copy)

class Teller {
 public:
  Teller(const Background& background, const Subject& subject, const Lives* lives)
      : background_(background),
        history_(background.history),
        subject_(subject),
        lives_(lives),
        selection_(select_operations(background, subject, lives)),
        life_(selection_.life) {}

  Story tell() {
    const std::string key = subject_.key.empty() ? "the only key" : subject_.key;
    story_.title = subject_.item.empty() ? key : fmt::format("{} in {}", subject_.item, key);
    if (selection_.of_transactions)
      story_.title = checkers::count(static_cast<int64_t>(selection_.chosen.size()), "transaction");
    story_.among_clients = background_.nodes.empty() || selection_.of_transactions;
    if (!story_.among_clients) story_.nodes = background_.nodes;
    story_.timed = !history_.events.empty() && history_.events.back().time != Nanos{0};
    if (life_ != nullptr) story_.homes = life_->homes;
    story_.conclusions = selection_.conclusions;
    for (const Operation* operation : selection_.chosen) clients(*operation);
    // These join only now, so that the reads above are told by their values.
    for (const Operation* write : selection_.writers) clients(*selection_.chosen.emplace_back(write));
    for (const Operation* operation : selection_.chosen) {
      if (is_read(*operation) || life_ == nullptr) continue;
      ++about_;
      follow(*operation);
    }
    about_ = -1;
    for (const Operation* rival : selection_.rivals) {
      if (std::find(selection_.chosen.begin(), selection_.chosen.end(), rival) == selection_.chosen.end())
        clients(*rival);
    }
    count();
    clues_.explained = !story_.conclusions.empty() && !subject_.events.empty();
    if (!reassuring_.empty()) story_.conclusions.push_back(reassuring_);
    if (!story_.among_clients) messages();
    faults();
    name_the_cause();
    sort();
    cycle();
    if (!subject_.found.empty()) add(std::max(selection_.end, last_moment()), Moment::Kind::kFound, "", "", sentence());
    if (messages_left_out_ > 0) {
      add(last_moment(), Moment::Kind::kRemark, "", "",
          fmt::format("not shown: {}; see messages.jsonl", checkers::count(messages_left_out_, "other message")));
    }
    shorten();
    for (Moment& moment : story_.moments) moment.text = on_one_line(moment.text);
    for (std::string& conclusion : story_.conclusions) conclusion = on_one_line(conclusion);
    std::set<std::string> said;
    std::erase_if(story_.conclusions, [&](const std::string& each) { return !said.insert(each).second; });
    return std::move(story_);
  }

 private:
  // Sorts the story's entries by time. If the nodes left no logs, it uses the history's order instead, because the
  // history's times may be missing or run backwards.
  void sort() {
    const bool by_event = life_ == nullptr && background_.messages.empty();
    std::stable_sort(story_.moments.begin(), story_.moments.end(), [by_event](const Moment& a, const Moment& b) {
      return by_event ? a.event < b.event : a.time < b.time;
    });
  }

  Nanos last_moment() const {
    Nanos last{0};
    for (const Moment& moment : story_.moments) last = std::max(last, moment.time);
    return last;
  }

  std::string sentence() const {
    return subject_.found == "no order" ? "not linearizable: no order of the operations explains what clients saw"
                                        : subject_.found;
  }

  // The column in which an operation is drawn.
  std::string place_of(const Operation& operation, const std::string& node) {
    if (!story_.among_clients) return node;
    std::string process = std::to_string(operation.invocation->process);
    if (std::find(story_.nodes.begin(), story_.nodes.end(), process) == story_.nodes.end())
      story_.nodes.push_back(process);
    return process;
  }

  void add(Nanos time, Moment::Kind kind, const std::string& node, const std::string& peer, std::string text,
           int64_t event = -1) {
    story_.moments.push_back({time, kind, node, peer, std::move(text), event, about_});
  }

  // ---- What clients saw

  void clients(const Operation& operation) {
    std::string who = fmt::format("process {}", operation.invocation->process);
    for (const checkers::Dependency& each : subject_.cycle) {
      if (each.event == operation.invoked) who = fmt::format("{}: {}", each.name, who);
    }
    const std::string node = place_of(operation, operation.node());
    const std::string through = operation.node().empty() ? "" : " through " + operation.node();
    if (is_read(operation)) return read(operation, who, through);
    const std::string& first = operation.invocation->fields["node"].string();
    add(operation.start(), Moment::Kind::kAsked, place_of(operation, first), "",
        fmt::format("{} {}{}", who, request_of(operation), ways_of(operation)), operation.invocation->index);
    if (operation.completion == nullptr) return;
    const int64_t index = operation.completion->index;
    if (operation.ok()) {
      add(operation.end(), Moment::Kind::kAnswered, node, "", fmt::format("{} {}", who, answer_of(operation)), index);
    } else if (operation.failed()) {
      const std::string& why = operation.field("error").string();
      add(operation.end(), Moment::Kind::kFailed, node, "",
          fmt::format("{} is told that it failed{}", who, why.empty() ? "" : ": " + checkers::excerpt(why)), index);
    } else {
      add(operation.end(), Moment::Kind::kOpen, node, "",
          fmt::format("{} gets no definite answer: the operation may still take effect", who), index);
    }
  }

  void read(const Operation& operation, const std::string& who, const std::string& through) {
    if (!operation.ok()) return;
    const Value& result = operation.result();
    std::vector<std::string> there, missing;
    bool is_back = false, replaced = false;
    for (const Operation* write : selection_.chosen) {
      const Trace trace(*write);
      if (is_read(*write) || !result.is_list()) continue;
      is_back = is_back || (trace.removal() && trace.in(operation));
      if (trace.removal()) continue;
      const bool shown = trace.in(operation);
      // A write is not reported as missing from a read if a later write may have replaced it.
      if (!shown && trace.replaceable() && subject_.events.empty()) continue;
      (shown ? there : missing).push_back(trace.name());
      replaced = replaced || (!shown && checkers::writes_register(*write));
      if (!shown && write->ok() && write->returned < operation.invoked) missed_ = write;
    }
    std::string what = "finds " + text_of(result);
    if (replaced) {  // a register has no missing values; what matters is the value that it had instead
      std::vector<std::string> found;
      for (const Value& value : result.list()) found.push_back(text_of(value));
      what = fmt::format("finds {}, not {}", found.empty() ? "nothing" : all_of(found), all_of(missing));
    } else if (there.size() + missing.size() > 0) {
      what = missing.empty() ? "finds " + all_of(there)
                             : fmt::format("{} {} missing", all_of(missing), missing.size() == 1 ? "is" : "are");
    }
    // A counter's value is marked as wrong only if the checker's finding names this read.
    const bool wrong_sum = result.is_int() && life_ != nullptr && !subject_.events.empty();
    const bool wrong = wrong_sum || is_back || !missing.empty() || selection_.wrong.count(&operation) > 0;
    const std::string place = place_of(operation, operation.node());
    std::string text =
        fmt::format("{} reads{}{}{}, and {}", who, subject_.key.empty() ? "" : " ", subject_.key, through, what);
    if (story_.among_clients) {  // the picture shows each operation from its start to its end
      add(operation.start(), Moment::Kind::kAsked, place, "", who + " reads", operation.invocation->index);
      text = fmt::format("{}{}{}", who, missing.empty() || replaced ? " " : ": ", what);
    }
    add(operation.end(), wrong && !subject_.found.empty() ? Moment::Kind::kFound : Moment::Kind::kAnswered, place, "",
        std::move(text), operation.completion->index);
  }

  void cycle() {
    const auto operation_of = [this](const checkers::Dependency& of) {
      const auto found = std::ranges::find(selection_.chosen, of.event, &Operation::invoked);
      return found == selection_.chosen.end() ? nullptr : *found;
    };
    const auto column = [&](const checkers::Dependency& of) {
      return operation_of(of) == nullptr ? "" : place_of(*operation_of(of), "");
    };
    const Nanos end = last_moment();
    for (size_t i = 0; i < subject_.cycle.size(); ++i) {
      const auto &first = subject_.cycle[i], &next = subject_.cycle[(i + 1) % subject_.cycle.size()];
      const std::string reason = why_before(first.name, next.name, first.edge);
      add(end, Moment::Kind::kBefore, column(next), column(first),
          fmt::format("{} is before {}: {} ({})", first.name, next.name, reason, first.edge));
      const Operation* transaction = operation_of(first);
      story_.cycle.push_back({first.name, transaction == nullptr ? "" : steps_of(*transaction), first.edge, reason});
    }
  }

  // ---- Messages between nodes

  void messages() {
    const Deliveries deliveries =
        deliveries_for(background_.messages, selection_.chosen, std::max(selection_.end, last_moment()));
    messages_left_out_ = static_cast<int64_t>(deliveries.left_out);
    for (const Delivery& each : deliveries.shown) {
      const Message& message = *each.message;
      const std::string what = text_of(message), peer = message.from_client ? "" : message.from;
      for (const std::string& name : {peer, message.to}) {
        if (!name.empty() && std::find(story_.nodes.begin(), story_.nodes.end(), name) == story_.nodes.end())
          story_.nodes.push_back(name);  // unknown names are services, which get a column too
      }
      if (!message.received) {
        add(message.sent, Moment::Kind::kUndelivered, message.to, peer,
            fmt::format("{} sends {} to {}, and it never arrives", peer, what, message.to));
      } else if (message.from_client) {
        add(*message.received, Moment::Kind::kRepeated, message.to, "",
            fmt::format("the client repeats its request at {}: {}", message.to, what));
      } else {
        add(*message.received, each.repeated ? Moment::Kind::kRepeated : Moment::Kind::kDelivered, message.to, peer,
            fmt::format("{} receives {} from {}{}", message.to, what, peer, each.repeated ? " again" : ""));
      }
    }
  }

  // ---- What replicas did

  void follow(const Operation& write) {
    life_ = life_of(history_, lives_, write);
    const Trace trace(write);
    std::map<Place, bool> has;  // for each replica or hint that ever held the write: whether it still does
    std::map<Place, const Change*> before_it;
    std::string last_loss;
    replacer_ = nullptr;
    if (trace.readable()) {
      for (const Change& change : life_->changes) {
        if (change.time > selection_.end) break;
        const Change* earlier = std::exchange(before_it[{change.node, change.home}], &change);
        const bool now = trace.in(change.record, change.versions);
        const auto had = has.find({change.node, change.home});
        if (now == (had != has.end() && had->second)) continue;
        const bool first = has.empty();
        has[{change.node, change.home}] = now;
        if (now) {
          gained(trace, change, first);
        } else {
          if (replacer_ == nullptr) tell_the_winner(trace, change);
          lost(trace, change, earlier, has);
          suspect_an_outage(write, change);
          story_.moments.back().of_hint = !change.home.empty();
          if (story_.moments.back().kind == Moment::Kind::kLost)
            last_loss = fmt::format("{}: {}", checkers::seconds(change.time), story_.moments.back().text);
        }
      }
    }
    if (has.empty()) {
      if (write.argument().is_int() && !write.failed()) uncounted_.push_back(&write);
      if (write.argument().is_int()) return;
      // A whole cart shows that an item is gone, but not which removal took it.
      const bool whole_carts = history_.test.merge == "union" || history_.test.merge == "last-write-wins";
      if (write.ok() && trace.readable() && !(trace.removal() && whole_carts)) {
        story_.conclusions.push_back(
            fmt::format("{} was acknowledged, but no node ever stored it.", capital(whose(trace))));
        suspect_the_ackers(write);
      }
      return;
    }
    if (!last_loss.empty()) blame_the_merge(trace);
    conclude(trace, has, last_loss);
  }

  // If `loss` is the work of last-write-wins, tells where the winning cart came from. That may have been long before,
  // because both carts stay on disk until the next write.
  void tell_the_winner(const Trace& loser, const Change& loss) {
    if (history_.test.merge != "last-write-wins" || !subject_.found.starts_with("lost")) return;
    const Change* birth = birth_of_winner(*life_, loser.write(), loss);
    if (birth == nullptr) return;
    const auto makes_it = [birth](const Operation* each) {
      return each->start() <= birth->time && birth->time <= each->end() && !each->failed() &&
             (Trace(*each).removal() || Trace(*each).in(birth->record, birth->versions));
    };
    const auto write = std::find_if(selection_.writes.rbegin(), selection_.writes.rend(), makes_it);
    if (write != selection_.writes.rend()) selection_.rivals.insert(replacer_ = *write);
    const std::string hint = birth->home.empty() ? "" : fmt::format(", as a hint for {}", birth->home);
    add(birth->time, birth->home.empty() ? Moment::Kind::kTaken : Moment::Kind::kKept, birth->node, "",
        fmt::format("{} has never seen {}, and stores a second version of {} without it{}", birth->node, loser.name(),
                    subject_.key, hint));
  }

  // Notes the outage behind the loss that was just told. A hint that the first restart took stays on disk until another
  // one overwrites it.
  void suspect_an_outage(const Operation& write, const Change& loss) {
    if (loss.restart) clues_.restarts.emplace_back(loss.node, loss.time);
    const bool hint_lost = !loss.restart && !loss.home.empty() && story_.moments.back().kind == Moment::Kind::kLost;
    if (!hint_lost || history_.test.merge == "last-write-wins") return;
    const bool was_down = std::any_of(background_.bands.begin(), background_.bands.end(), [&](const FaultBand& band) {
      return band.kind == "down" && band.node == loss.node && band.from->time >= write.start() &&
             band.from->time <= loss.time;
    });
    if (was_down) clues_.unsafe.emplace_back(loss.node, write.start());
  }

  // A write that no log shows was thrown away at once, or was not yet stored when its nodes went down.
  void suspect_the_ackers(const Operation& write) {
    clues_.clocks = true;
    for (const std::string& node : write.acks()) {
      const bool handled = std::any_of(life_->changes.begin(), life_->changes.end(), [&](const Change& change) {
        return change.node == node && change.time >= write.start() && change.time <= write.end();
      });
      if (!handled) clues_.unsafe.emplace_back(node, write.start());
    }
  }

  // Names last-write-wins if it took an addition away, which neither a restart nor a client can have done.
  void blame_the_merge(const Trace& trace) {
    const Operation& write = trace.write();
    if (history_.test.merge != "last-write-wins" || trace.removal() || item_of(write).empty()) return;
    const bool maybe_wanted =
        std::any_of(selection_.writes.begin(), selection_.writes.end(), [&](const Operation* each) {
          return each != &write && each->returned > write.invoked && item_of(*each) == item_of(write);
        });
    if (!subject_.found.starts_with("lost") && (maybe_wanted || replacer_ == nullptr)) return;
    if (replacer_ == nullptr && !clues_.restarts.empty()) return;
    clues_.clocks = true;
    story_.conclusions.push_back(
        fmt::format("Last-write-wins dropped {}: {} lacked it, and counted as the later one.", whose(trace),
                    replacer_ == nullptr ? "another version" : "the version with " + whose(Trace(*replacer_))));
  }

  // Records that a node has received the write. `first` is true if no node had it before.
  void gained(const Trace& trace, const Change& change, bool first) {
    using Why = node::Cause::Kind;
    const std::string it = trace.removal() ? "the " + trace.name() : trace.name();
    const std::string& node = change.node;
    const std::string& peer = change.cause.peer;
    const std::string from = peer.empty() ? "" : " from " + peer;
    if (!change.home.empty()) {
      const std::string why = change.cause.kind == Why::kHandoff ? "" : ", which does not answer";
      return add(change.time, Moment::Kind::kKept, node, peer,
                 fmt::format("{} stores {}{} as a hint for {}{}", node, it, from, change.home, why));
    }
    std::string text = fmt::format("{} has {}", node, it);
    switch (change.cause.kind) {
      case Why::kWrite:
        text = fmt::format("{} stores {} and replicates it", node, it);
        if (!first && trace.write().field("attempts").list().size() > 1)
          text += ": the client has repeated its request";
        break;
      case Why::kCopy:
        text = fmt::format("{} gets {}{}", node, it, from);
        break;
      case Why::kHandoff:
        text = fmt::format("{} gets {}{} by hinted handoff", node, it, from);
        break;
      case Why::kRepair:
        text = fmt::format("{} gets {}{} by read repair", node, it, from);
        break;
      case Why::kSync:
        text = fmt::format("{} gets {}{} by anti-entropy", node, it, from);
        break;
      case Why::kRefill:
        text = fmt::format("{} gets {}{} while it refills its empty disk", node, it, from);
        break;
      case Why::kTransfer:
        text = fmt::format("{}, a new owner, fetches {}{}", node, it, from);
        break;
      case Why::kReap:
      case Why::kOther:
        if (change.restart) text = fmt::format("{} restarts with {}", node, it);
        break;
    }
    add(change.time, Moment::Kind::kTaken, node, peer, std::move(text));
  }

  void lost(const Trace& trace, const Change& change, const Change* earlier, const std::map<Place, bool>& has) {
    const std::string it = trace.removal() ? "the " + trace.name() : trace.name();
    const std::string& node = change.node;
    const std::string& peer = change.cause.peer;
    if (change.restart) {
      return add(change.time, Moment::Kind::kLost, node, "",
                 change.home.empty() ? fmt::format("{} restarts without {}", node, it)
                                     : fmt::format("{} restarts without its hint for {}: {}", node, change.home, it));
    }
    if (!change.home.empty()) {
      const auto home = has.find({change.home, ""});
      const bool there = home != has.end() && home->second;
      const std::string text = !change.record.empty()
                                   ? fmt::format("{} stores a newer hint for {}, without {}", node, change.home, it)
                               : there ? fmt::format("{} drops its hint, because {} now has {}", node, change.home, it)
                                       : fmt::format("{} loses its hint for {}: {}", node, change.home, it);
      return add(change.time, there ? Moment::Kind::kDropped : Moment::Kind::kLost, node, "", text);
    }
    if (change.cause.kind == node::Cause::Kind::kReap) {
      return add(change.time, Moment::Kind::kDropped, node, "",
                 fmt::format("{} forgets {}: it drops the tombstone", node, it));
    }
    if (change.versions.empty() && change.record.empty()) {
      return add(change.time, Moment::Kind::kDropped, node, "",
                 fmt::format("{} drops its copy: other nodes now own {}", node, subject_.key));
    }
    const std::string from = peer.empty() || change.cause.kind == node::Cause::Kind::kWrite ? "" : " from " + peer;
    add(change.time, Moment::Kind::kLost, node, peer,
        fmt::format("{} gets {}{}, and {} is no longer there", node, news_of(change, earlier), from, whose(trace)));
  }

  // Returns a name for the write that `change` brought to the node. `earlier` is the node's state before the change.
  std::string news_of(const Change& change, const Change* earlier) {
    for (const Operation* write : selection_.writes) {
      if (write->start() > change.time) break;
      const Trace trace(*write);
      if (!trace.readable() || !trace.in(change.record, change.versions)) continue;
      if (earlier != nullptr && trace.in(earlier->record, earlier->versions)) continue;
      selection_.rivals.insert(write);
      if (replacer_ == nullptr) replacer_ = write;
      return whose(trace);
    }
    return "another version";
  }

  void count() {
    if (uncounted_.empty()) return;
    std::map<const Operation*, std::vector<std::string>> counted_by;
    for (const Operation* write : uncounted_) counted_by[write];
    for (const auto& [change, amount, sum, write] : counts_of(*life_, selection_.writes)) {
      if (counted_by.count(write) == 0) continue;
      counted_by[write].push_back(fmt::format("{} at {}", change->node, checkers::seconds(change->time)));
      add(change->time, Moment::Kind::kTaken, change->node, change->cause.peer,
          fmt::format("{} counts {:+}: {} becomes {}", change->node, amount, sum - amount, sum));
    }
    for (auto& [write, by] : counted_by) {
      if (by.size() < 2) continue;
      const std::string often = by.size() == 2 ? "twice" : fmt::format("{} times", by.size());
      by.erase(std::unique(by.begin(), by.end()), by.end());
      story_.conclusions.push_back(fmt::format("{} of event {} was asked for once, and counted {}: by {}.",
                                               capital(whose(Trace(*write))), write->invoked, often, all_of(by)));
    }
  }

  void conclude(const Trace& trace, const std::map<Place, bool>& has, const std::string& last_loss) {
    std::vector<std::string> holders, kept, without;
    for (const auto& [place, holds] : has) {
      if (!holds) continue;
      const auto& [node, home] = place;
      if (home.empty()) {
        holders.push_back(node);
      } else {
        const checkers::Dump* const without_it = dump_without(place);
        if (without_it != nullptr) {
          clues_.unsafe.emplace_back(node, trace.write().start());
          add(without_it->time, Moment::Kind::kLost, node, "",
              fmt::format("{} has forgotten its hint for {}: {}", node, home, trace.name()));
        }
        kept.push_back(without_it != nullptr
                           ? fmt::format("{} has forgotten its hint for {}, which is still on its disk", node, home)
                           : fmt::format("{} has a hint for {}, and has not handed it off", node, home));
      }
    }
    const std::vector<std::string> homes = homes_at(*life_, selection_.end);
    std::set_difference(homes.begin(), homes.end(), holders.begin(), holders.end(), std::back_inserter(without));
    const std::string it = capital(whose(trace));
    // Builds the last part of the sentence about the write's fate. It lists the hints that still hold the write. If
    // there are none, it says how the last copy was lost.
    const std::string keepers = !kept.empty()       ? ": " + checkers::join(kept, "; ")
                                : last_loss.empty() ? ""
                                                    : fmt::format("; at {}", last_loss);
    std::vector<std::string> forgetful, unreached;
    for (const std::string& home : without) (has.contains({home, ""}) ? forgetful : unreached).push_back(home);
    const std::string absent = fmt::format("{} {}{}", it, why_absent(forgetful, unreached), keepers);
    std::string text;
    if (trace.removal()) {
      if (!without.empty()) text = absent;
    } else if (holders.empty() && kept.empty()) {
      text = fmt::format("{} is on no node any more{}{}", it, last_loss.empty() ? "" : "; the last copy was lost at ",
                         last_loss);
    } else if (holders.empty()) {
      text = absent;
    } else if (!without.empty()) {
      text = fmt::format("{} is on {}, and not on {}, {} of {}{}", it, all_of(holders), all_of(without),
                         without.size() == 1 ? "also a home" : "also homes", subject_.key, keepers);
    } else if (const Operation* winner = winner_over(trace)) {
      selection_.rivals.insert(winner);
      clues_.clocks = true;
      text = fmt::format(
          "{} is in one version of {}, and {} in another. They were concurrent, and last-write-wins shows only the "
          "later one",
          it, subject_.key, whose(Trace(*winner)));
    } else if (!subject_.found.empty()) {
      reassuring_ = fmt::format("{} is on {}: {}.", it,
                                homes.size() == 1 ? "the home of " + subject_.key : "all homes of " + subject_.key,
                                all_of(homes));
    }
    if (!text.empty()) story_.conclusions.push_back(text + ".");
  }

  // Returns the write that beat `loser` under last-write-wins, or null. `loser` may still be on disk although reads no
  // longer return it, because only the next write removes it.
  const Operation* winner_over(const Trace& loser) const {
    if (history_.test.merge != "last-write-wins" || selection_.final_read == nullptr ||
        loser.in(*selection_.final_read))
      return nullptr;
    const auto last = std::find_if(life_->changes.rbegin(), life_->changes.rend(), [&](const Change& change) {
      return change.home.empty() && loser.in(change.record, change.versions);
    });
    if (last == life_->changes.rend()) return nullptr;
    if (last->versions.size() < 2) return nullptr;
    checkers::List with_it;
    for (const Value& version : last->versions) {
      if (loser.in(last->record, checkers::List(1, version))) with_it.push_back(version);
    }
    const checkers::Versions losing(std::move(with_it));
    const auto winner = std::find_if(selection_.writes.rbegin(), selection_.writes.rend(), [&](const Operation* write) {
      const Trace trace(*write);
      if (!trace.readable() || write->failed() || life_of(history_, lives_, *write) != life_) return false;
      return trace.removal() ? !trace.in(*selection_.final_read) && !trace.in(last->record, losing) &&
                                   write->end() > loser.write().start()
                             : trace.in(*selection_.final_read) && !trace.in(last->record, losing);
    });
    return winner != selection_.writes.rend() ? *winner : nullptr;
  }

  // Returns the node's last dump (a snapshot of its data) if that dump lacks the hint `place`. Otherwise returns null.
  const checkers::Dump* dump_without(const Place& place) const {
    const checkers::Dump* last = nullptr;
    for (const checkers::Dump& dump : history_.dumps) {
      if (dump.node == place.first && dump.error.empty() && dump.time <= selection_.end) last = &dump;
    }
    const auto is_it = [&](const checkers::Record& hint) {
      return hint.key == subject_.key && hint.home == place.second;
    };
    return last == nullptr || std::any_of(last->hints.begin(), last->hints.end(), is_it) ? nullptr : last;
  }

  // ---- Faults

  void faults() {
    // Shows only faults up to the story's last entry. If the anomaly was found by comparing replicas, shows faults up
    // to that comparison (selection_.end).
    const Nanos over_at = subject_.of_replicas ? selection_.end : last_moment();
    clues_.operations = selection_.chosen;
    clues_.operations.insert(clues_.operations.end(), selection_.rivals.begin(), selection_.rivals.end());
    clues_.logged = life_ != nullptr;
    clues_.settled = over_at;
    // Only a read of a whole collection shows that an addition is gone.
    if (life_ == nullptr && missed_ != nullptr && missed_->f() == "add" && Trace(*missed_).readable() &&
        subject_.found.starts_with("lost"))
      clues_.settled = std::min(over_at, known_as_lost(*missed_, selection_.reads));
    story_.bands = faults_with_a_part(background_, story_, clues_);
    std::set<const Event*> told;
    for (const FaultBand& band : story_.bands) {
      told.insert(band.from);
      if (band.to != nullptr && band.to->time <= over_at) told.insert(band.to);
    }
    for (const Event* event : told)
      add(event->time, Moment::Kind::kFault, "", "", text_of_fault(*event, background_.nodes.size()), event->index);
  }

  // Says what the faults and messages suggest, where no log shows why a write is gone.
  void name_the_cause() {
    const auto write = std::find_if(selection_.chosen.rbegin(), selection_.chosen.rend(),
                                    [](const Operation* each) { return !is_read(*each) && each->ok(); });
    const bool gone = subject_.found.starts_with("lost") || subject_.found.starts_with("stale");
    if (!gone || write == selection_.chosen.rend() || (missed_ == nullptr && selection_.wrong.empty())) return;
    const std::string cause = likely_cause(history_.test, story_, clues_, missed_ != nullptr ? *missed_ : **write);
    if (!cause.empty()) story_.conclusions.push_back(cause);
  }

  void shorten() {
    std::vector<Moment>& moments = story_.moments;
    if (moments.size() <= kMostMoments) return;
    const size_t left_out = moments.size() - kMostMoments;
    const auto middle = moments.begin() + kMostMoments / 2;
    const Nanos time = middle->time;
    moments.erase(middle, middle + static_cast<std::ptrdiff_t>(left_out));
    moments.insert(moments.begin() + kMostMoments / 2,
                   {time, Moment::Kind::kRemark, "", "",
                    fmt::format("{} moments are left out here; --item or --op gives a shorter story", left_out), -1});
  }

  const Background& background_;
  const checkers::History& history_;
  const Subject& subject_;
  const Lives* const lives_;
  Selection selection_;
  const KeyLife* life_;                      // what the nodes held for the key of the current write
  std::vector<const Operation*> uncounted_;  // counter increments without a unique id
  const Operation* missed_ = nullptr;        // an acknowledged write of the story that a later read does not show
  const Operation* replacer_ = nullptr;      // the first write that took the place of the one that is being followed
  Clues clues_;
  int about_ = -1;
  int64_t messages_left_out_ = 0;
  std::string reassuring_;  // a conclusion that reports no problem; listed after all others
  Story story_;
};

}  // namespace

Background::Background(const checkers::History& all, const std::filesystem::path& run)
    : history(all), operations(all), nodes(nodes_of(all)), bands(fault_bands(all)), messages(read_messages(run)) {}

Story tell(const Background& background, const Subject& subject, const Lives* lives) {
  return Teller(background, subject, lives).tell();
}

}  // namespace harness

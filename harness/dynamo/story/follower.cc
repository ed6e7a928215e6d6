// Follows one write through the change logs: which node stored it, where from, and which one lost it.
#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <optional>
#include <set>

#include "checkers/common/effects.h"
#include "checkers/explain.h"
#include "harness/dynamo/story/heirs.h"
#include "harness/dynamo/story/trail.h"
#include "harness/report/story/divergence.h"
#include "harness/report/story/phrases.h"

namespace harness {
namespace {

using checkers::Operation;

std::string_view means_of(const Change& change) {
  using Why = node::Cause::Kind;
  switch (change.cause.kind) {
    case Why::kHandoff:
      return " by hinted handoff";
    case Why::kRepair:
      return " by read repair";
    case Why::kSync:
      return " by anti-entropy";
    case Why::kRefill:
      return " while refilling its empty disk";
    case Why::kTransfer:
      return " as a new replica";
    case Why::kCopy:
    case Why::kWrite:
    case Why::kReap:
    case Why::kOther:
      break;
  }
  return "";
}

}  // namespace

// The peer of a write only forwarded the request.
std::string source_of(const Change& change) {
  return change.cause.kind == node::Cause::Kind::kCopy || !means_of(change).empty() ? change.cause.peer : "";
}

std::string route_of(const Change& change) {
  const std::string source = source_of(change);
  return fmt::format("{}{}", source.empty() ? "" : " from " + source, means_of(change));
}

namespace {

std::string text_of_gain(const Trace& trace, const Change& change, bool first) {
  const std::string it = trace.names_an_action() ? "the " + trace.name() : trace.name();
  const std::string& node = change.node;
  if (change.restart)
    return fmt::format("{} restarts with {}{}", node, it, change.home.empty() ? "" : " as a hint for " + change.home);
  if (!change.home.empty()) {
    const std::string from = change.cause.peer.empty() ? "" : " from " + change.cause.peer;
    return fmt::format("{} stores {}{} as a hint for {}", node, it, from, change.home);
  }
  if (const std::string route = route_of(change); change.cause.kind != node::Cause::Kind::kWrite)
    return fmt::format("{} stores {}{}", node, it, route.empty() ? "" : ", copied" + route);
  const bool retried = !first && trace.write().field("attempts").list().size() > 1;
  return fmt::format("{} stores {} and replicates it{}", node, it, retried ? ": the client has retried" : "");
}

class Follower {
 public:
  Follower(Draft& draft, const Operation& write, const KeyLife& life, int number)
      : draft_(draft),
        trail_{Trace(write, draft.selection.cited), life, number},
        heirs_(trail_.trace, draft.contradiction.write == &write &&
                                     draft.contradiction.kind != Contradiction::Kind::kDiverged &&
                                     draft.contradiction.kind != Contradiction::Kind::kFailedSeen
                                 ? draft.selection.writes
                                 : std::vector<const Operation*>()) {}

  Trail follow() {
    const Operation* read = draft_.contradiction.read;
    std::map<Trail::Place, const Change*> before;
    for (const Change& change : trail_.life.changes) {
      if (change.time > draft_.selection.end || !trail_.trace.readable()) break;
      const Trail::Place place{change.node, change.home};
      const Change* earlier = std::exchange(before[place], &change);
      const Operation* holder = heirs_.holder_in(change);
      const bool now = holder != nullptr;
      if (!now && !trail_.copies.contains(place)) continue;
      const Operation* former = std::exchange(trail_.copies[place].holder, holder);
      held_as_ = now ? holder : former;
      if (former == &trail_.trace.write() && now) tell_the_heir(change);
      if (now == (former != nullptr)) continue;
      if (now) {
        gain(change);
      } else {
        trail_.last_loss = change.time;
        lose(change, earlier);
      }
      if (read != nullptr && change.time <= read->start()) trail_.before_read[place] = trail_.copies[place];
    }
    if (loss_row_ && is_central()) draft_.story.moments[*loss_row_].weight = Moment::Weight::kEssential;
    return std::move(trail_);
  }

 private:
  struct Loss {
    std::string row, clause;
    bool normal = false;  // a node is meant to drop a copy in this way
    std::string peer = {};
    std::optional<std::string> replaced_by = {};
  };

  // How much a loss says about its cause. The sentence names the first replacement that says most.
  enum class Telling { kAny, kReplaced, kReplacedByKnownMeans };
  Telling telling_of(const Change& change) const {
    if (change.restart || !change.home.empty()) return Telling::kAny;
    const bool is_vague = change.cause.kind == node::Cause::Kind::kCopy && trail_.replacer == nullptr &&
                          !change.versions.empty() && !comes_from_a_read(change);
    return is_vague ? Telling::kReplaced : Telling::kReplacedByKnownMeans;
  }

  // A coordinator sends the repairs that precede its answer as ordinary copies.
  bool comes_from_a_read(const Change& change) const {
    return change.cause.kind == node::Cause::Kind::kCopy &&
           std::ranges::any_of(draft_.selection.all, [&](const Operation* each) {
             return is_read(*each) && each->node() == change.cause.peer && each->start() <= change.time &&
                    change.time <= each->end();
           });
  }

  bool was_down_between(const std::string& node, checkers::Nanos from, checkers::Nanos to) const {
    return std::ranges::any_of(draft_.background.bands, [&](const FaultBand& band) {
      return band.kind == "down" && band.node == node && band.from->time >= from && band.from->time <= to;
    });
  }

  bool is_central() const {
    return draft_.contradiction.write == nullptr || draft_.contradiction.write == &trail_.trace.write();
  }

  Moment& add(const Change& change, Moment::Kind kind, const std::string& peer, std::string text) {
    const bool plain = kind == Moment::Kind::kTaken || kind == Moment::Kind::kDropped;
    const auto weight = !is_central() ? (plain ? Moment::Weight::kContext : Moment::Weight::kCarrier)
                                      : (plain ? Moment::Weight::kCarrier : Moment::Weight::kCause);
    const Operation* read = draft_.contradiction.read;
    const bool afterwards = read != nullptr && is_read(*read) && change.time > read->end();
    Moment& row =
        draft_.add(afterwards ? Moment::Weight::kContext : weight, change.time, kind, change.node, std::move(text));
    row.peer = peer;
    row.about = trail_.number;
    row.hint_for = change.home;
    return row;
  }

  void gain(const Change& change) {
    const bool first = gained_.empty(), again = gained_.contains({change.node, change.home});
    gained_[{change.node, change.home}] = change.time;
    Moment& row = add(change, change.home.empty() ? Moment::Kind::kTaken : Moment::Kind::kKept, change.cause.peer,
                      text_of_gain(Trace(*held_as_), change, first));
    if (!change.home.empty() || change.restart) return;
    constexpr std::chrono::milliseconds kClockError{50};  // between the logs of different machines
    const Operation& write = trail_.trace.write();
    if (!again && change.time > write.end() + kClockError && write.field("hints").integer() == 0 &&
        std::ranges::count(write.acks(), change.node) > 0)
      row.text += fmt::format("; it had said OK {} earlier, when that was not yet on its disk",
                              checkers::duration(change.time - write.end()));
    const auto has_the_node = [&change](const Homes& homes) {
      return std::ranges::count(homes.nodes, change.node) > 0;
    };
    if (change.cause.kind == node::Cause::Kind::kHandoff && trail_.stray == nullptr && is_central() &&
        !trail_.life.homes.empty() && std::ranges::none_of(trail_.life.homes, has_the_node)) {
      trail_.stray = &change;
      row.text += fmt::format(", although {} is not a replica of {}", change.node, draft_.subject.key);
      row.weight = Moment::Weight::kEssential;
    }
    if (removed_from_.contains(change.node) && !std::exchange(has_come_back_, true)) {
      row.text = fmt::format("{} gets {} back{}", change.node, it(), route_of(change));
      row.weight = Moment::Weight::kEssential;
    }
  }

  void lose(const Change& change, const Change* earlier) {
    // The row of the central write already says that this one is replaced or removed.
    const auto& [kind, read, central, seen] = draft_.contradiction;
    if (!is_central() && (kind == Contradiction::Kind::kBack || kind == Contradiction::Kind::kWentBack) &&
        Trace(*central, draft_.selection.cited).readable() &&
        Trace(*central, draft_.selection.cited).in(change.record, change.versions)) {
      if (change.home.empty()) removed_from_.insert(change.node);
      return;
    }
    if (trail_.replacer == nullptr && trail_.winner == nullptr) tell_the_winner(change);
    const Loss loss = change.home.empty() ? loss_of_copy(change, earlier) : loss_of_hint(change);
    Moment& row = add(change, loss.normal ? Moment::Kind::kDropped : Moment::Kind::kLost, loss.peer, loss.row);
    row.replaced_by = loss.replaced_by;
    if (change.cause.kind == node::Cause::Kind::kReap && is_central()) row.weight = Moment::Weight::kCause;
    trail_.copies[{change.node, change.home}].loss = loss.clause;
    trail_.copies[{change.node, change.home}].reaped = change.cause.kind == node::Cause::Kind::kReap;
    if (loss.normal) return;
    const Telling telling = telling_of(change);
    if (change.restart || telling_ == Telling::kAny || telling > telling_) {
      loss_row_ = draft_.story.moments.size() - 1;
      trail_.loss = fmt::format("at {} {}", checkers::seconds(change.time), loss.clause);
      telling_ = telling;
      if (change.cause.kind == node::Cause::Kind::kRepair && is_central()) tell_the_reader(change);
    }
    suspect_an_outage(change);
  }

  bool is_held_by_an_heir() const { return held_as_ != &trail_.trace.write(); }

  std::string it() const {
    if (is_held_by_an_heir()) return fmt::format("{} (which had replaced {})", name_of(*held_as_), trail_.trace.name());
    return trail_.trace.names_an_action() ? "the " + trail_.trace.name() : trail_.trace.name();
  }

  void tell_the_heir(const Change& change) {
    if (!is_held_by_an_heir() || !change.home.empty()) return;
    add(change, Moment::Kind::kTaken, change.cause.peer,
        fmt::format("{} stores {}, which correctly supersedes {}", change.node, name_of(*held_as_),
                    trail_.trace.name()));
  }

  // Whether a node that restarts without the write can have lost it only because it was not on disk.
  bool was_unsynced(const Change& restart) const {
    const auto harms_a_disk = [&restart](const FaultBand& band) {
      const bool only_stops = band.from->f == "kill" || band.from->f == "cut-power";
      return band.node == restart.node && band.kind == "down" && !only_stops && band.from->time <= restart.time;
    };
    return draft_.background.promises.store.storage == checkers::StoreModel::Storage::kDisk &&
           !checkers::expects(draft_.history.test, checkers::Effect::kDiskLost) &&
           std::ranges::none_of(draft_.background.bands, harms_a_disk);
  }

  // A node that recovers unsynced data after a crash must sync it before it relies on it.
  void tell_an_earlier_restart(const Change& loss) {
    for (const FaultBand& band : draft_.background.bands) {
      if (band.kind != "down" || band.node != loss.node || band.to == nullptr) continue;
      if (band.from->time < gained_.at({loss.node, ""}) || !was_down_between(loss.node, band.to->time, loss.time))
        continue;
      draft_.add(is_central() ? Moment::Weight::kCause : Moment::Weight::kContext, band.to->time, Moment::Kind::kTaken,
                 loss.node,
                 fmt::format("{} restarts after a crash, and recovers {}, which is still not synced to disk", loss.node,
                             it()));
      return;
    }
  }

  Loss loss_of_hint(const Change& change) const {
    const std::string &node = change.node, &home = change.home;
    if (change.restart) {
      return {fmt::format("{} restarts, and has lost its hint for {}, which held {}", node, home, it()),
              fmt::format("{} restarted without its hint for {}", node, home)};
    }
    const bool there = holds(trail_.copies, home);
    if (!change.record.empty()) {
      const bool restarted = !there && was_down_between(node, gained_.at({node, home}), change.time);
      return {fmt::format("{} stores a newer hint for {}, without {}", node, home, it()),
              fmt::format("{} replaced its hint for {}{} with one that lacked {}", node, home,
                          restarted ? ", stored before its restart," : "", it()),
              there};
    }
    if (there) return {fmt::format("{} drops its hint for {}, which now has {}", node, home, it()), "", true};
    return {fmt::format("{} drops its hint for {}, although {} does not have {}", node, home, home, it()),
            fmt::format("{} dropped its hint for {} before {} had received {}", node, home, home, it())};
  }

  Loss loss_of_copy(const Change& change, const Change* earlier) {
    const std::string& node = change.node;
    if (change.restart) {
      const bool unsynced = was_unsynced(change);
      const char* why = unsynced ? ", which it had not synced to disk" : "";
      if (unsynced) tell_an_earlier_restart(change);
      const bool said_ok = unsynced && std::ranges::count(held_as_->acks(), node) > 0;
      return {fmt::format("{} restarts without {}{}", node, it(), why),
              fmt::format("{} restarted without {}{}{}{}", node, trail_.trace.names_an_action() ? "" : "the write of ",
                          it(), why, said_ok ? ": it had said OK while that was only in memory" : "")};
    }
    if (change.cause.kind == node::Cause::Kind::kReap)
      return {fmt::format("{} forgets {}: it drops the tombstone", node, it()), node + " dropped the tombstone", true};
    if (change.versions.empty() && change.record.empty()) {
      const bool replica = std::ranges::count(homes_at(trail_.life, change.time), node) > 0;
      return {fmt::format("{} drops its copy{}", node, replica ? "" : "; it is not a replica of " + draft_.subject.key),
              node + " dropped its copy", true};
    }
    const Operation* rival = brought_by(change, earlier);
    if (rival == nullptr) return loss_without_rival(change, earlier);
    const std::string news = whose(Trace(*rival)) + route_of(change), basis = basis_of(*rival);
    const bool joins_the_winner = trail_.winner != nullptr && rival != trail_.replacer;
    return {fmt::format("{} stores {}{} {}", node, news,
                        joins_the_winner ? " in the version that won, and drops the one with" : ", which overwrites",
                        whose(Trace(*held_as_))),
            fmt::format("{} replaced {} with {}", node, it(), basis.empty() ? news : whose(Trace(*rival)) + basis),
            false, change.cause.peer, takes_away(*rival) ? "" : item_of(*rival)};
  }

  // `change` took the write away, and brought no other one.
  Loss loss_without_rival(const Change& change, const Change* earlier) {
    const std::string& node = change.node;
    if (const Operation* write = write_without_a_dot(change, earlier)) {
      draft_.selection.rivals.insert(write);
      if (write->is(checkers::Op::kDelete)) {  // it needs no dot
        return {fmt::format("{} applies {}, which removes {}", node, whose(Trace(*write)), it()),
                fmt::format("{} applied {}", node, whose(Trace(*write))), true};
      }
      const std::string what = whose(Trace(*write)) + " without advancing its version vector";
      return {fmt::format("{} applies {}, and its copy no longer has {}", node, what, it()),
              fmt::format("{} lost it by applying {}", node, what)};
    }
    const std::string route =
        comes_from_a_read(change)
            ? fmt::format(" with data that {} sent while it coordinated a read", change.cause.peer)
            : (source_of(change).empty() ? "" : " with data") + route_of(change);
    return {fmt::format("{}'s copy is overwritten{}, and no longer has {}{}", node, route, it(), values_left(change)),
            fmt::format("{}'s copy was overwritten{}, which {}", node, route,
                        trail_.trace.removal() ? "undid the removal"
                                               : "removed " + (is_held_by_an_heir() ? it() : "that write")),
            false, change.cause.peer, ""};
  }

  // What remains of a register after `change`, as a clause; "" for other data.
  std::string values_left(const Change& change) const {
    if (!trail_.trace.replaceable()) return "";
    std::vector<std::string> values;
    for (const checkers::Value& version : change.versions) values.push_back(plain_text(version["value"]));
    return values.empty() ? "; no value is left" : "; it now has only " + checkers::excerpt(all_of(values));
  }

  // A write of a register records which versions its client had read. Returns what is odd about those, or "".
  std::string basis_of(const Operation& rival) const {
    const checkers::Value& parents = rival.field("parents");
    for (const checkers::Value& parent : parents.list()) {
      const auto wrote_it = [&](const Operation* each) {
        return each->invoked < rival.returned && value_written(*each) == parent;
      };
      if (std::ranges::none_of(draft_.selection.writes, wrote_it))
        return fmt::format(", whose writer had just read {}, a value that nobody had written to this key",
                           plain_text(parent));
    }
    return parents.is_list() &&
                   std::ranges::count(parents.list(), value_written(*held_as_).value_or(checkers::Value())) == 0
               ? ", whose writer had not read " + it()
               : "";
  }

  // The write that the node coordinated in `change`, if that took no new dot although it adds a value; otherwise null.
  const Operation* write_without_a_dot(const Change& change, const Change* earlier) const {
    if (change.cause.kind != node::Cause::Kind::kWrite || earlier == nullptr ||
        earlier->record.context != change.record.context)
      return nullptr;
    std::vector<const Operation*> open = draft_.selection.writes;
    std::erase_if(open,
                  [&](const Operation* each) { return each->start() > change.time || each->end() < change.time; });
    const bool is_certain = open.size() == 1 && open[0]->field("coordinator").string() == change.node;
    return is_certain && (access_of(*open[0]) != Access::kRemove) ? open[0] : nullptr;
  }

  // The write that `change` brought to the node, or null. `earlier` is the node's state before the change.
  const Operation* brought_by(const Change& change, const Change* earlier) {
    for (const Operation* write : draft_.selection.writes) {
      if (write->start() > change.time) break;
      const Trace trace(*write);
      if (!trace.readable() || !trace.in(change.record, change.versions)) continue;
      if (earlier != nullptr && trace.in(earlier->record, earlier->versions)) continue;
      if (is_central() && trail_.replacer == nullptr) draft_.selection.rivals.insert(write);
      if (trail_.replacer == nullptr) trail_.replacer = write;
      return write;
    }
    return nullptr;
  }

  // If `loss` is the work of last-write-wins, shows where the winning cart came from. That may have been long before,
  // because both carts stay on disk until the next write.
  void tell_the_winner(const Change& loss) {
    if (!draft_.background.promises.store.merges_by_time()) return;
    if (draft_.is_violation() && !draft_.subject.is(Family::kLoss)) return;
    const Change* birth = trail_.winner = birth_of_winner(trail_.life, trail_.trace.write(), loss);
    if (birth == nullptr) return;
    const auto makes_it = [birth](const Operation* each) {
      return each->start() <= birth->time && birth->time <= each->end() && !each->failed() &&
             (Trace(*each).removal() || Trace(*each).in(birth->record, birth->versions));
    };
    const std::vector<const Operation*>& writes = draft_.selection.writes;
    const auto write = std::find_if(writes.rbegin(), writes.rend(), makes_it);
    if (write != writes.rend()) draft_.selection.rivals.insert(trail_.replacer = *write);
    if (!draft_.is_violation() && trail_.number > 0) return;  // the story of a whole key has that write's own rows
    const std::string hint = birth->home.empty() ? "" : fmt::format(", as a hint for {}", birth->home);
    draft_.add(Moment::Weight::kEssential, birth->time,
               birth->home.empty() ? Moment::Kind::kTaken : Moment::Kind::kKept, birth->node,
               fmt::format("{} has never seen {}, and stores a second version of {} without it{}", birth->node,
                           trail_.trace.name(), draft_.subject.key, hint));
  }

  // Shows the last read before `repair` through the node that sent it.
  void tell_the_reader(const Change& repair) {
    const std::vector<const Operation*>& reads = draft_.selection.reads;
    const auto read = std::find_if(reads.rbegin(), reads.rend(), [&repair](const Operation* each) {
      return each->start() <= repair.time && each->node() == repair.cause.peer;
    });
    if (read != reads.rend()) draft_.selection.rivals.insert(*read);
  }

  // A hint that the first restart took stays on disk until another one overwrites it.
  void suspect_an_outage(const Change& loss) {
    if (loss.restart) draft_.clues.restarts.emplace_back(loss.node, loss.time);
    if (loss.restart || loss.home.empty() || draft_.background.promises.store.merges_by_time()) return;
    const checkers::Nanos since = trail_.trace.write().start();
    if (was_down_between(loss.node, since, loss.time)) draft_.clues.unsafe.emplace_back(loss.node, since);
  }

  Draft& draft_;
  Trail trail_;
  Heirs heirs_;
  const Operation* held_as_ = nullptr;              // Copy::holder for the change at hand; for a loss, what was lost
  std::map<Trail::Place, checkers::Nanos> gained_;  // when each place last got the write
  std::set<std::string> removed_from_;  // the replicas on which the central write replaced or removed this one
  bool has_come_back_ = false;          // to one of those
  std::optional<size_t> loss_row_;      // the row of Trail::loss
  Telling telling_ = Telling::kAny;     // of Trail::loss
};

}  // namespace

Trail follow(Draft& draft, const Operation& write, const KeyLife& life, int number) {
  return Follower(draft, write, life, number).follow();
}

}  // namespace harness

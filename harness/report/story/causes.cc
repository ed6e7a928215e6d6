#include "harness/report/story/causes.h"

#include <algorithm>
#include <map>
#include <ranges>
#include <set>

#include "checkers/common/effects.h"
#include "harness/report/story/trace.h"

namespace harness {

using checkers::Effect;
using checkers::Nanos;
using checkers::Operation;
using checkers::Value;

namespace {

bool in_force(const FaultBand& band, Nanos from, Nanos to) {
  return band.from->time <= to && (band.to == nullptr || band.to->time >= from);
}

class Suspects {
 public:
  explicit Suspects(const Draft& draft) : draft_(draft), operations_(draft.selection.chosen) {
    const Story& story = draft.story;
    const Selection& selection = draft.selection;
    operations_.append_range(selection.rivals);
    for (const Homes& homes : story.homes) nodes_.insert(homes.nodes.begin(), homes.nodes.end());
    for (const Moment& moment : story.moments) {
      begin_ = std::min(begin_, moment.time);
      if (moment.event < 0) nodes_.insert({moment.node, moment.peer});
      lost_messages_ |= moment.kind == Moment::Kind::kUndelivered && moment.weight != Moment::Weight::kContext;
    }
    // Logs show what happened before the last right read. Without them, nothing is known to have gone wrong until then.
    // A sum that was never right may have gone wrong with its first update.
    if (!is_logged() && draft.contradiction.kind == Contradiction::Kind::kSum) begin_ = selection.all.front()->start();
    if (!is_logged() && selection.turn.right != nullptr) begin_ = selection.turn.right->start();
    for (const Operation* operation : operations_) {
      if (operation->final()) continue;  // it comes after all faults
      nodes_.insert(operation->node());
      for (const std::string& node : operation->acks()) nodes_.insert(node);
      for (const Value& attempt : operation->field("attempts").list()) nodes_.insert(attempt["node"].string());
    }
    const std::vector<FaultBand>& bands = draft.background.bands;
    for (const Clues::NodeAt& at : draft.clues.restarts) {
      const auto last = std::find_if(bands.rbegin(), bands.rend(), [&](const FaultBand& band) {
        return band.kind == "down" && band.node == at.first && band.from->time <= at.second;
      });
      if (last != bands.rend()) outages_.insert(&*last);
    }
    for (const Clues::NodeAt& at : draft.clues.unsafe) {
      const auto next = std::find_if(bands.begin(), bands.end(), [&](const FaultBand& band) {
        return band.kind == "down" && band.node == at.first && band.from->time >= at.second;
      });
      if (next != bands.end()) outages_.insert(&*next);
    }
    for (const Moment& moment : story.moments) {
      if (moment.kind == Moment::Kind::kKept) silences_.insert(last_silence(bands, moment.time));
    }
  }

  bool had_a_part(const FaultBand& band) const {
    if (silences_.contains(&band) || (outages_.contains(&band) && band.from->time <= settled_)) return true;
    // A store may go on answering from memory after its disk has failed a call.
    if (band.kind == "disk-bad" && !band.effects.empty() && in_force(band, written_, settled_)) return true;
    if (!in_force(band, begin_, settled_)) return false;
    const Effect effect = checkers::effect_of(*band.from);
    if (!is_logged()) return effect != Effect::kCut || may_have_lost_a_message(band);
    if (!hits_the_nodes(band)) return false;
    if (!draft_.clues.explained) return true;
    switch (effect) {
      case Effect::kJoins:
      case Effect::kLeaves:
      case Effect::kRemoved:
      case Effect::kStorageLost:
        return true;
      case Effect::kRepliesLost:
      case Effect::kClientsCut:
        return meets_an_operation(band, true);
      case Effect::kClockOff:
        return draft_.clues.clocks && meets_an_operation(band, false);
      default:
        return meets_an_operation(band, false) || meets(band, Moment::Kind::kKept);
    }
  }

  bool hits_the_nodes(const FaultBand& band) const {
    if (band.kind != "cut") return band.node.empty() || nodes_.contains(band.node);
    const checkers::List& cuts = band.from->value["cuts"].list();
    return std::any_of(cuts.begin(), cuts.end(), [&](const Value& cut) {
      return std::all_of(cut.list().begin(), cut.list().end(),
                         [&](const Value& end) { return nodes_.contains(end.string()); });
    });
  }

 private:
  bool is_logged() const { return draft_.selection.life != nullptr; }

  // The fault that explains a hint at `time`, or null. A node counts as silent for a while after the fault is over.
  const FaultBand* last_silence(const std::vector<FaultBand>& bands, Nanos time) const {
    const FaultBand* last = nullptr;
    for (const FaultBand& band : bands) {
      const bool silences = band.kind == "cut" || band.kind == "down" || band.kind == "paused" || band.kind == "slow";
      if (!silences || !in_force(band, time - std::chrono::seconds(1), time) || !hits_the_nodes(band)) continue;
      if (in_force(band, time, time)) return &band;
      last = &band;
    }
    return last;
  }

  bool may_have_lost_a_message(const FaultBand& cut) const {
    if (lost_messages_) return meets(cut, Moment::Kind::kUndelivered);
    if (messages_.empty() || cut.to == nullptr || messages_.back().sent < cut.to->time) return true;  // no log of it
    return std::any_of(messages_.begin(), messages_.end(), [&](const Message& each) {
      return !each.received && in_force(cut, each.sent, each.sent + std::chrono::seconds(1));
    });
  }

  bool meets(const FaultBand& band, Moment::Kind kind) const {
    return std::any_of(draft_.story.moments.begin(), draft_.story.moments.end(), [&](const Moment& moment) {
      return moment.kind == kind && moment.weight != Moment::Weight::kContext &&
             in_force(band, moment.time, moment.time + kUnderWay);
    });
  }

  // A client that misses an answer tries again, or gives up: its operation is `troubled`.
  bool meets_an_operation(const FaultBand& band, bool troubled) const {
    return std::any_of(operations_.begin(), operations_.end(), [&](const Operation* each) {
      if (each->final() || (troubled && each->ok() && each->field("attempts").list().size() < 2)) return false;
      return in_force(band, each->start(), each->end() + kUnderWay);
    });
  }

  // How long copies and messages are taken to be on their way.
  static constexpr std::chrono::milliseconds kUnderWay{20};

  const Draft& draft_;
  const Messages& messages_ = draft_.background.messages;
  const Nanos settled_ = settled_at(draft_), written_ = focus_of(draft_).first;
  std::vector<const Operation*> operations_;
  std::set<std::string> nodes_;
  std::set<const FaultBand*> outages_, silences_;
  Nanos begin_ = Nanos::max();
  bool lost_messages_ = false;
};

// A fault has a band for each of its nodes, and those are adjacent.
std::vector<const checkers::Event*> faults_with_a_band(const Background& background, const auto& counts) {
  std::vector<const checkers::Event*> faults;
  for (const FaultBand& band : background.bands) {
    if ((faults.empty() || faults.back() != band.from) && counts(band)) faults.push_back(band.from);
  }
  return faults;
}

}  // namespace

std::vector<const checkers::Event*> faults_with_a_part(const Draft& draft) {
  const Suspects suspects(draft);
  return faults_with_a_band(draft.background, [&suspects](const FaultBand& band) { return suspects.had_a_part(band); });
}

std::vector<const checkers::Event*> faults_before(const Background& background, Nanos time) {
  return faults_with_a_band(background, [time](const FaultBand& band) { return band.from->time <= time; });
}

std::pair<Nanos, Nanos> focus_of(const Draft& draft) {
  const std::vector<const Operation*>& chosen = draft.selection.chosen;
  const auto first = std::ranges::find_if_not(chosen, [](const Operation* each) { return is_read(*each); });
  for (const Operation* each : {draft.contradiction.write, first != chosen.end() ? *first : draft.contradiction.read}) {
    if (each != nullptr) return {each->start(), each->end()};
  }
  return {draft.shown_at(), draft.shown_at()};
}

// Without change logs, an addition is known to be gone once every node that is ever read has shown that for good.
Nanos settled_at(const Draft& draft) {
  const Operation* write = draft.contradiction.write;
  if (draft.selection.life != nullptr || draft.contradiction.kind != Contradiction::Kind::kMissing ||
      access_of(*write) != Access::kInsert || !draft.subject.is(Family::kLoss))
    return std::min(draft.shown_at(), draft.clues.gone);
  const Trace trace(*write);
  std::map<std::string, Nanos> missed;  // by node: the first miss since any read showed the write
  for (const Operation* read : draft.selection.reads) missed[read->node()] = Nanos::max();
  for (const Operation* read : draft.selection.reads | std::views::reverse) {
    if (read->invoked < write->returned || trace.in(*read)) break;
    missed[read->node()] = read->end();
  }
  Nanos last{0};
  for (const auto& [node, time] : missed) last = std::max(last, time);
  return std::min(draft.shown_at(), last);
}

}  // namespace harness

#include "harness/report/fault_bands.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>
#include <tuple>
#include <utility>

#include "checkers/common/effects.h"
#include "checkers/common/looks.h"
#include "checkers/explain.h"
#include "harness/base/printable.h"
#include "harness/hosts/file_effects.h"

namespace harness {

namespace {

using checkers::Effect;
using checkers::Event;
using checkers::History;
using checkers::Value;

struct Meaning {
  Effect effect;
  Effect begins;  // the kind of fault interval (band) that `effect` begins or ends
  bool ends;      // true: `effect` ends the band; false: it begins the band
  std::string_view text;
};
constexpr Meaning kMeanings[] = {
    {Effect::kDown, Effect::kDown, false, "down"},
    {Effect::kUp, Effect::kDown, true, ""},
    {Effect::kPaused, Effect::kPaused, false, "paused"},
    {Effect::kResumed, Effect::kPaused, true, ""},
    {Effect::kDiskLost, Effect::kDown, false, "down, disk lost"},
    {Effect::kRemoved, Effect::kDown, false, "removed permanently"},
    {Effect::kStorageLost, Effect::kStorageLost, false, "its storage server lost everything"},
    {Effect::kStorageBack, Effect::kStorageLost, true, ""},
    {Effect::kJoins, Effect::kJoins, false, "joins"},
    {Effect::kLeaves, Effect::kLeaves, false, "leaves"},
    {Effect::kRepliesLost, Effect::kRepliesLost, false, "some replies to clients are lost"},
    {Effect::kRepliesHeard, Effect::kRepliesLost, true, ""},
    {Effect::kClientsCut, Effect::kClientsCut, false, "cut off from clients"},
    {Effect::kClientsBack, Effect::kClientsCut, true, ""},
    {Effect::kSlow, Effect::kSlow, false, "slow or reordered"},
    {Effect::kFast, Effect::kSlow, true, ""},
    {Effect::kClockOff, Effect::kClockOff, false, "clock wrong"},
    {Effect::kClockTrue, Effect::kClockOff, true, ""},
    {Effect::kDiskBad, Effect::kDiskBad, false, "disk slow or failing"},
    {Effect::kDiskGood, Effect::kDiskBad, true, ""},
};

// These faults are more than their effect says.
const std::map<std::string_view, std::string_view> kTextsByName = {
    {"cut-power", "down, power cut"},           {"stall-threads", "threads stalled"},
    {"lose-messages", "messages lost"},         {"hold-messages", "messages held"},
    {"break-connections", "connections break"}, {"split-messages", "data in pieces"}};

// Returns the nodes that a fault targets. Our format is {"nodes":["n1"]}. Histories from other tools may also have
// ["n1"], "n1" or {"n1": anything}.
std::vector<std::string> targets_of(const History& history, const Value& value) {
  const Value& named = value["nodes"].is_list() ? value["nodes"] : value;
  std::vector<std::string> targets;
  if (named.is_string()) targets.push_back(named.string());
  for (const Value& node : named.list()) {
    if (node.is_string()) targets.push_back(node.string());
  }
  // A map's keys are taken as node names only in histories from other tools, such as Jepsen.
  const bool other = !value["nodes"].is_list() && history.test.nodes.empty();
  for (const auto& [node, what] : named.map()) {
    if (other) targets.push_back(node);
  }
  return targets;
}

using Cuts = std::set<std::pair<std::string, std::string>>;  // from, to

// Parses the cut links of a partition. Our format is {"cuts":[["n1","n2"]]}. Jepsen maps each node to the nodes that it
// cannot hear: [:isolated {"n2" #{"n1"}}].
Cuts cuts_of(const Value& value) {
  Cuts cuts;
  for (const Value& cut : value["cuts"].list()) {
    if (cut.list().size() == 2) cuts.emplace(cut.list()[0].string(), cut.list()[1].string());
  }
  if (value["cuts"].is_list()) return cuts;
  const Value& deaf = value.is_list() && !value.list().empty() ? value.list().back() : value;
  for (const auto& [node, unheard] : deaf.map()) {
    for (const Value& from : unheard.list()) cuts.emplace(from.string(), node);
  }
  return cuts;
}

// Splits the nodes into the sides of a partition, and returns each node's side number; the largest side comes first. A
// side is a group of nodes that all hear each other, and have no two-way link to a node outside the group. Returns an
// empty map if the nodes do not split in this way, as in a bridge partition.
std::map<std::string, int> sides_of(const std::vector<std::string>& nodes, const Cuts& cuts) {
  std::vector<std::vector<std::string>> groups;
  for (const std::string& node : nodes) {
    std::vector<std::string> group = nodes;
    std::erase_if(group, [&](const auto& other) {
      return cuts.contains({node, other}) || cuts.contains({other, node});
    });
    if (std::find(groups.begin(), groups.end(), group) == groups.end()) groups.push_back(std::move(group));
  }
  std::stable_sort(groups.begin(), groups.end(), [](const auto& a, const auto& b) { return a.size() > b.size(); });
  std::map<std::string, int> sides;
  for (size_t side = 0; side < groups.size(); ++side) {
    for (const std::string& node : groups[side]) {
      if (!sides.emplace(node, static_cast<int>(side)).second) return {};
    }
  }
  return sides;
}

class Bands {
 public:
  explicit Bands(const History& history) : history_(history), nodes_(nodes_of(history)) {}

  void add(const Event& event, bool done) {
    // A record has all effects since the record before it, also those of other faults.
    for (FileEffect& each : file_effects_in(event)) {
      const Effect of = each.kind == FileEffect::Kind::kFailed ? Effect::kDiskBad : Effect::kDown;
      const auto open = latest_.find({std::string(checkers::to_string(of)), each.node});
      if (open != latest_.end()) bands_[open->second].effects.push_back(std::move(each));
    }
    const Effect effect = checkers::effect_of(event);
    if (effect == Effect::kCut) return cut(event);
    if (effect == Effect::kWhole) return end("cut", nodes_, event, done);
    if (effect == Effect::kNone) return unknown(event, done);
    const auto* const meaning = std::ranges::find(kMeanings, effect, &Meaning::effect);
    if (meaning == std::end(kMeanings)) return;
    const bool is_of_threads = event.f == "stall-threads" || event.f == "resume-threads";  // links have their own end
    const std::string kind(is_of_threads ? "stalled" : checkers::to_string(meaning->begins));
    std::vector<std::string> targets = targets_of(history_, event.value);
    if (targets.empty()) targets = meaning->ends ? with_nobody(nodes_) : std::vector<std::string>{""};
    if (meaning->ends) return end(kind, targets, event, done);
    const auto own = kTextsByName.find(event.f);
    const std::string text(own != kTextsByName.end() ? own->second : meaning->text);
    for (const std::string& node : targets) begin(kind, node, event, text);
    // A join or a leave is shown as lasting until its command has finished.
    if (done && (effect == Effect::kJoins || effect == Effect::kLeaves)) {
      end(kind, targets, event, done);
      if (effect == Effect::kLeaves) {
        for (const std::string& node : targets) begin("down", node, event, "has left");
      }
    }
  }

  std::vector<FaultBand> take() { return std::move(bands_); }

 private:
  static std::vector<std::string> with_nobody(std::vector<std::string> nodes) {
    nodes.emplace_back();
    return nodes;
  }

  // Records a partition, which replaces any earlier partition.
  void cut(const Event& event) {
    const Cuts cuts = cuts_of(event.value);
    const std::map<std::string, int> sides = sides_of(nodes_, cuts);
    for (const std::string& node : nodes_) {
      std::vector<std::string> heard, hearing;
      for (const std::string& other : nodes_) {
        if (other == node) continue;
        if (cuts.count({other, node}) == 0) heard.push_back(other);
        if (cuts.count({node, other}) == 0) hearing.push_back(other);
      }
      if (heard.size() + 1 == nodes_.size() && hearing.size() + 1 == nodes_.size()) {
        end("cut", {node}, event, true);
        continue;
      }
      const auto names = [](const std::vector<std::string>& some) {
        return some.empty() ? "nobody" : checkers::join(some);
      };
      begin("cut", node, event,
            heard == hearing ? fmt::format("reaches {}", names(heard))
                             : fmt::format("hears {}, is heard by {}", names(heard), names(hearing)),
            sides.contains(node) ? std::optional(sides.at(node)) : std::nullopt);
    }
  }

  // Adds a band for a fault that we do not recognise, labelled with its name. A fault named "start…" lasts until the
  // matching "stop…", as in Jepsen.
  void unknown(const Event& event, bool done) {
    if (checkers::is_look(event.f)) return;
    if (const std::string& custom = event.value["fault"].string(); !custom.empty() && !history_.test.workload.empty()) {
      const std::string text = fmt::format("{} on {}", custom, checkers::join(targets_of(history_, event.value)));
      if (event.f == "begin" && !done) begin("fault " + text, "", event, text);
      if (event.f == "end") end("fault " + text, {""}, event, done);
      return;
    }
    constexpr std::string_view kStart = "start", kStop = "stop";
    if (event.f.starts_with(kStop)) return end("fault" + event.f.substr(kStop.size()), {""}, event, done);
    const std::string name = event.f.starts_with(kStart) ? event.f.substr(kStart.size()) : "-" + event.f;
    begin("fault" + name, "", event, event.value.is_string() ? event.value.string() : event.f);
    if (!event.f.starts_with(kStart)) end("fault" + name, {""}, event, done);
  }

  void begin(const std::string& kind, const std::string& node, const Event& at, const std::string& text,
             std::optional<int> side = {}) {
    // The history records each fault action twice, at its start and at its completion. Other actions may start in
    // between, also the one that ends it.
    int& under_way = under_way_[{at.f, node, text}];
    if (!at.fields["done"].boolean()) {
      ++under_way;
    } else if (under_way > 0) {
      --under_way;
      return;
    }
    const auto [place, is_new] = latest_.try_emplace({kind, node}, bands_.size());
    if (!is_new) {
      FaultBand& open = bands_[place->second];
      if (open.to == nullptr && open.text == text && open.side == side) return;  // it is in force already
      if (open.to == nullptr) open.to = &at;
      place->second = bands_.size();
    }
    bands_.push_back({node, kind.starts_with("fault") ? "fault" : kind, &at, nullptr, text, side});
  }

  void end(const std::string& kind, const std::vector<std::string>& nodes, const Event& at, bool done) {
    for (const std::string& node : nodes) {
      // The completion of an action ends the same band as its start, although a new one may have begun in between.
      const auto open = latest_.find({kind, node});
      const auto ending = ending_.extract({at.f, kind, node});
      const size_t place = done && ending ? ending.mapped() : open != latest_.end() ? open->second : SIZE_MAX;
      if (!done) ending_[{at.f, kind, node}] = place;
      // Of two actions that end one band, the first to complete has ended it.
      if (place == SIZE_MAX || (bands_[place].to != nullptr && bands_[place].to->fields["done"].boolean())) continue;
      bands_[place].to = &at;
      if (kind == "down" && !done) bands_[place].restarted = &at;
      if (done && open != latest_.end() && open->second == place) latest_.erase(open);
    }
  }

  const History& history_;
  std::vector<std::string> nodes_;
  std::vector<FaultBand> bands_;
  std::map<std::pair<std::string, std::string>, size_t> latest_;                // the open bands, by kind and node
  std::map<std::tuple<std::string, std::string, std::string>, int> under_way_;  // actions, by name, node and text
  // The bands that actions under way are ending, by the name of the action, kind and node.
  std::map<std::tuple<std::string, std::string, std::string>, size_t> ending_;
};

}  // namespace

std::vector<std::string> effects_in_words(const FaultBand& band) {
  constexpr size_t kMaxNamed = 4;
  // In the order of FileEffect::Kind.
  constexpr std::string_view kClauses[] = {"{0} ended after {1}", "the power cut undid {1} on {0}",
                                           "the power cut undid or tore {1} on {0}", "the disk of {0} failed {1}"};
  std::map<FileEffect::Kind, std::vector<std::string>> calls;
  for (const FileEffect& each : band.effects) {
    std::string words = calls_in_words(each);
    if (!each.next.empty()) words += fmt::format(", and before it had finished \"{}\"", each.next);
    if (each.is_starting) words += ", while it was starting";
    if (std::ranges::count(calls[each.kind], words) == 0) calls[each.kind].push_back(std::move(words));
  }
  std::vector<std::string> clauses;
  for (auto& [kind, all] : calls) {
    if (const size_t count = all.size(); count > kMaxNamed + 1) {
      all.resize(kMaxNamed);
      all.push_back(fmt::format("calls of {} other kinds or files", count - kMaxNamed));
    }
    const std::string last = all.back();
    all.pop_back();
    clauses.push_back(on_one_line(fmt::format(fmt::runtime(kClauses[static_cast<size_t>(kind)]), band.node,
                                              all.empty() ? last : checkers::join(all) + " and " + last)));
  }
  return clauses;
}

std::vector<std::pair<checkers::Nanos, ThreadStall>> stalls_during(const FaultBand& band, checkers::Nanos end) {
  std::vector<std::pair<checkers::Nanos, ThreadStall>> stalls;
  if (band.kind != "stalled" || band.to == nullptr) return stalls;
  for (ThreadStall& each : stalls_in(*band.to)) {
    const checkers::Nanos time = band.to->time - each.age;
    if (each.node == band.node && time <= end) stalls.emplace_back(time, std::move(each));
  }
  return stalls;
}

std::vector<std::string> nodes_of(const checkers::History& history) {
  std::vector<std::string> nodes = history.test.nodes;
  nodes.append_range(history.test.backends);
  std::set<std::string> known(nodes.begin(), nodes.end());
  std::set<std::string> others;
  for (const Event& event : history.events) {
    if (event.process != checkers::kNemesisProcess) continue;
    const Effect effect = checkers::effect_of(event);
    if (effect == Effect::kNone || effect == Effect::kWhole) continue;
    std::vector<std::string> named;
    if (effect == Effect::kCut) {
      for (const auto& [from, to] : cuts_of(event.value)) named.insert(named.end(), {from, to});
    } else {
      named = targets_of(history, event.value);
    }
    for (const std::string& name : named) {
      if (known.count(name) == 0) others.insert(name);
    }
  }
  nodes.insert(nodes.end(), others.begin(), others.end());
  return nodes;
}

std::vector<FaultBand> fault_bands(const checkers::History& history) {
  Bands bands(history);
  // Each fault action has two records: a start and a completion. Our histories mark the completion as done. In other
  // tools' histories, the completion is the next record with the same name.
  std::set<std::string> begun;
  for (const Event& event : history.events) {
    if (event.process != checkers::kNemesisProcess) continue;
    const bool second = !begun.insert(event.f).second;
    if (second) begun.erase(event.f);
    bands.add(event, event.fields["done"].boolean() || (history.test.workload.empty() && second));
  }
  return bands.take();
}

}  // namespace harness

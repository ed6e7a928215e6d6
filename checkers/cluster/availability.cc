// The checker `availability`. It reports the share of operations that were answered on each side of a partition. A low
// share is a violation only with --require-availability. The checker also demands that every node answers once all
// faults are over.
#include <fmt/format.h>

#include <algorithm>
#include <cassert>
#include <map>
#include <set>
#include <utility>

#include "checkers/cluster/checks.h"
#include "checkers/common/effects.h"
#include "checkers/common/looks.h"
#include "checkers/explain.h"
#include "checkers/input.h"

namespace checkers {
namespace {

struct Share {
  int64_t answered = 0;
  int64_t all = 0;
};

// Describes a node's situation during a partition: the side that it is on, or how many nodes it can reach.
struct NetworkPlace {
  std::string name;     // the key in the result's details, such as "halves: side of 2 of 5"
  std::string subject;  // the same place as worded in reports, such as "halves: the side with 2 of 5 nodes"

  bool operator<(const NetworkPlace& other) const { return name < other.name; }
};

std::vector<std::string> strings(const Value& list) {
  std::vector<std::string> out;
  for (const Value& element : list.list()) out.push_back(element.string());
  return out;
}

// Tracks the current partition and the paused nodes while the history's events are replayed.
class Faults {
 public:
  explicit Faults(const History& history) : nodes_(history.test.nodes) {}

  void apply(const Event& event) {
    const std::vector<std::string> targets = strings(event.value["nodes"]);
    // Count a node as paused from when the pause is requested until the resume is confirmed. The history does not show
    // the exact moments at which the process stopped and continued.
    const bool done = event.fields["done"].boolean();
    const Effect effect = effect_of(event);
    if (effect == Effect::kPaused) paused_.insert(targets.begin(), targets.end());
    if (effect == Effect::kResumed && done) {
      for (const std::string& node : targets) paused_.erase(node);
    }
    if (effect == Effect::kClientsCut) unheard_.insert(targets.begin(), targets.end());
    if (effect == Effect::kClientsBack && done) {
      for (const std::string& node : targets) unheard_.erase(node);
    }
    if (effect == Effect::kCut) partition_ = event.value;
    if (effect == Effect::kWhole && done) partition_ = Value();
  }

  // True if the node is paused or cut off from its clients. Clients cannot tell the two cases apart.
  bool paused(const std::string& node) const { return paused_.contains(node) || unheard_.contains(node); }

  // The node's side of the partition or, if the partition has no sides, how many nodes it still reaches.
  NetworkPlace place(const std::string& node) const {
    if (partition_.is_null()) return {"whole network", "without a partition, the nodes"};
    const std::string shape = partition_["shape"].is_string() ? partition_["shape"].string() : "partition";
    for (const Value& side : partition_["sides"].list()) {
      const std::vector<std::string> members = strings(side);
      if (std::find(members.begin(), members.end(), node) != members.end()) {
        // From five nodes on, only the middle of a bridge is alone on its side.
        const char* alone = shape != "bridge"    ? "the isolated node"
                            : nodes_.size() >= 5 ? "the node that reaches both sides"
                                                 : "the sides with one node";
        return {fmt::format("{}: side of {} of {}", shape, members.size(), nodes_.size()),
                members.size() == 1 ? fmt::format("during the partition \"{}\", {}", shape, alone)
                                    : fmt::format("during the partition \"{}\", the side with {} of {} nodes", shape,
                                                  members.size(), nodes_.size())};
      }
    }
    // The nodes that are cut off from `node`. A cut in either direction keeps requests from being answered.
    std::set<std::string> apart;
    for (const Value& cut : partition_["cuts"].list()) {
      const std::vector<std::string> ends = strings(cut);
      if (ends.size() == 2 && ends[0] == node) apart.insert(ends[1]);
      if (ends.size() == 2 && ends[1] == node) apart.insert(ends[0]);
    }
    const size_t reached = nodes_.size() - std::min(nodes_.size(), apart.size());
    return {
        fmt::format("{}: node that reaches {} of {}", shape, reached, nodes_.size()),
        fmt::format("during the partition \"{}\", nodes that can reach {} of {} nodes", shape, reached, nodes_.size())};
  }

 private:
  const std::vector<std::string>& nodes_;
  std::set<std::string> paused_;
  std::set<std::string> unheard_;  // the nodes that are cut off from clients
  Value partition_;
};

// Tells which completions are answers. A refusal is one if the data may be its reason: another value, a lock that is
// held, too little money. That is not believed if no operation of its kind ever succeeded, or if the node gives the
// same reason for operations without a condition, as with "no quorum".
class AnswerRule {
 public:
  explicit AnswerRule(const History& history) {
    for (const Event& event : history.events) {
      if (event.type == EventType::kOk && has_condition(event)) succeeded_.insert(event.f);
      if (is_refusal(event) && !has_condition(event)) outages_.insert(reason(event));
    }
  }

  bool is_answer(const Event& completion) const {
    return completion.type == EventType::kOk ||
           (is_refusal(completion) && succeeded_.contains(completion.f) && !outages_.contains(reason(completion)));
  }

 private:
  using Reason = std::pair<std::string, std::string>;
  static Reason reason(const Event& event) { return {event.fields["node"].string(), event.fields["error"].string()}; }
  static bool is_refusal(const Event& event) {
    return event.type == EventType::kFail && event.fields["refused"].boolean();
  }
  static bool has_condition(const Event& event) {
    return event.f == "cas" || event.f == "acquire" || event.f == "release" || event.f == "transfer";
  }

  std::set<std::string> succeeded_;
  std::set<Reason> outages_;
};

// Counts operations by the second in which they began, starting at the first operation.
class Seconds {
 public:
  void count(Nanos time, bool answered) {
    if (shares_.empty()) first_ = time;
    const int64_t second = (time - first_) / std::chrono::seconds(1);
    if (second < 0 || second >= kMost) return;
    shares_.resize(std::max(shares_.size(), static_cast<size_t>(second) + 1));
    Share& share = shares_[static_cast<size_t>(second)];
    ++share.all;
    share.answered += answered;
  }

  Value to_value() const {
    List operations, answered;
    for (const Share& share : shares_) {
      operations.emplace_back(share.all);
      answered.emplace_back(share.answered);
    }
    Value value;
    value.set("operations", std::move(operations));
    value.set("answered", std::move(answered));
    return value;
  }

 private:
  // The most seconds that are counted. This limits memory, because imported histories may use any unit of time.
  static constexpr int64_t kMost = 24 * 3600;

  Nanos first_{0};
  std::vector<Share> shares_;
};

// The harness cannot undo damage that a node has copied within its files. Such a node may refuse to start for ever.
bool refuses_damaged_files(const Event& probe, const CheckerInput& input) {
  const std::string& node = probe.value["node"].string();
  const auto damages_it = [&node](const Event* fault) {
    return (fault->f == "flip-bit" || fault->f == "truncate-file") &&
           std::ranges::contains(fault->value["nodes"].list(), Value(node));
  };
  const auto exit = std::ranges::find_last_if(
      input.history.exits, [&](const NodeExit& each) { return each.node == node && each.time < probe.time; });
  const auto is_later_start = [&](const Event* fault) {
    return effect_of(*fault) == Effect::kUp && !fault->fields["done"].boolean() && fault->time > exit.front().time &&
           fault->time < probe.time && std::ranges::contains(fault->value["nodes"].list(), Value(node));
  };
  return !exit.empty() && !exit.front().expected && std::ranges::any_of(input.operations.faults(), damages_it) &&
         std::ranges::none_of(input.operations.faults(), is_later_start);
}

// Adds a finding for each node that did not answer the harness's probe request after the last fault, or adds the node
// to `damaged`. Returns the number of nodes that were probed.
int64_t judge_probes(const CheckerInput& input, Findings& findings, std::vector<std::string>& damaged) {
  int64_t probed = 0;
  std::set<std::string> perhaps_gone;  // nodes whose leave or removal returned an error, but may still have happened
  for (const Event* event : input.operations.faults()) {
    const Effect effect = effect_of(*event);
    if ((effect == Effect::kLeaves || effect == Effect::kRemoved) && event->fields["error"].is_string()) {
      for (const Value& node : event->value["nodes"].list()) perhaps_gone.insert(node.string());
    }
    if (event->f != kProbeRecord || perhaps_gone.count(event->value["node"].string()) > 0) continue;
    ++probed;
    const Value& probe = event->value;
    if (probe["answered"] == probe["asked"]) continue;
    if (refuses_damaged_files(*event, input)) {
      damaged.push_back(probe["node"].string());
      continue;
    }
    findings.add([&] {
      return prove(
          Anomaly::kNodeRefusesService, {},
          Text("Node {0} does not serve requests at the end of the run, after all faults have ended.\nIt answered {2} "
               "of {1} reads and writes.\nThe first error was \"{3}\".",
               probe["node"].string(), probe["asked"].integer(), probe["answered"].integer(), probe["error"].string()),
          {.events = {event->index}, .replicas = {probe["node"].string()}});
    });
  }
  return probed;
}

// The harness kills a built-in node before it has it removed. If the removal fails, the node stays dead and a member.
// Returns such nodes if a key's other replicas are too few for R, W or a majority.
std::set<std::string> dead_members_that_quorums_need(const CheckerInput& input) {
  if (input.promises.store.is_external()) return {};
  std::set<std::string> dead;
  for (const Event* event : input.operations.faults()) {
    if (effect_of(*event) != Effect::kRemoved || !event->fields["error"].is_string()) continue;
    for (const Value& node : event->value["nodes"].list()) dead.insert(node.string());
  }
  const int replicas = input.promises.replicas;
  const int needed = std::max({input.history.test.read_quorum, input.history.test.write_quorum, replicas / 2 + 1});
  if (replicas - std::ssize(dead) >= needed) return {};
  return dead;
}

constexpr size_t kUnansweredShown = 6;

struct AnsweredShares {
  explicit AnsweredShares(const CheckerInput& input);
  Share all, to_paused;
  std::map<NetworkPlace, Share> by_place;
  Seconds by_second;
  std::vector<int64_t> refused;  // the event indices of the first few operations that were not answered
  bool all_seen = true;
};

AnsweredShares::AnsweredShares(const CheckerInput& input) {
  const History& history = input.history;
  struct Open {
    const Event* invocation = nullptr;
    std::string node;
    NetworkPlace place;
    bool paused;  // the node was paused at some moment during the operation
  };
  std::map<int64_t, Open> open;
  Faults faults(history);
  const AnswerRule rule(history);
  const auto settle = [&](const Open& operation, const Event* completion) {
    const bool answered = completion != nullptr && rule.is_answer(*completion);
    if (operation.paused) {
      ++to_paused.all;
      to_paused.answered += answered;
      return;
    }
    if (!answered && refused.size() < 2 * kUnansweredShown) {
      refused.push_back(operation.invocation->index);
      if (completion != nullptr) refused.push_back(completion->index);
    }
    by_second.count(operation.invocation->time, answered);
    for (Share* share : {&all, &by_place[operation.place]}) {
      ++share->all;
      share->answered += answered;
    }
  };
  ProgressMeter progress(input.options, "availability", history.events.size());
  for (const Event& event : history.events) {
    if (all_seen = progress.advance(); !all_seen) break;
    if (event.process == kNemesisProcess) {
      faults.apply(event);
      for (auto& [process, operation] : open) operation.paused = operation.paused || faults.paused(operation.node);
      continue;
    }
    if (event.type == EventType::kInvoke) {
      if (!is_of_main_phase(event)) continue;
      const std::string& node = event.fields["node"].string();
      open[event.process] = {&event, node, faults.place(node), faults.paused(node)};
    } else if (const auto found = open.find(event.process); found != open.end()) {
      settle(found->second, &event);
      open.erase(found);
    }
  }
  if (all_seen) {
    for (const auto& [process, operation] : open) settle(operation, nullptr);
  }

  assert(all.answered <= all.all);
}

}  // namespace

Result check_availability(const CheckerInput& input) {
  const History& history = input.history;
  Result result = result_of("availability", input.promises.availability.text);

  auto [all, to_paused, by_place, by_second, refused, all_seen] = AnsweredShares(input);
  std::vector<std::string> shares;
  Value places;
  for (const auto& [place, share] : by_place) {
    Value row;
    row.set("answered", share.answered);
    row.set("operations", share.all);
    places.set(place.name, std::move(row));
    shares.push_back(fmt::format("{} answered {}", place.subject, percent(share.answered, share.all)));
  }
  if (!by_place.empty()) {
    result.details.set("places", std::move(places));
    result.details.set("seconds", by_second.to_value());
  }
  result.evidence = {{"operations", all.all}, {"operations sent to a paused node (left out)", to_paused.all}};
  result.summary = fmt::format("{} of {} answered", percent(all.answered, all.all), count(all.all, "operation"));
  if (by_place.size() > 1) result.summary += " (" + join(shares, "; ") + ")";

  Findings silent;
  std::vector<std::string> damaged;
  const int64_t probed = judge_probes(input, silent, damaged);
  if (probed > 0) result.evidence.push_back({"nodes asked once all faults were over", probed});
  if (all.all == 0) {
    result.verdict = Verdict::kUnknown;
    result.summary = "no operation was sent";
  } else if (!history.test.require_availability || !all_seen) {
    result.verdict = Verdict::kReported;
  } else {
    const double share = static_cast<double>(all.answered) / static_cast<double>(all.all);
    result.violations = share < *history.test.require_availability ? 1 : 0;
    result.conclude({"operations", all.all});
    if (result.violations > 0) {
      result.witnesses.push_back(prove(
          Anomaly::kUnavailable, {},
          Text("{} of {} operations were answered ({}), but {} % were required.\nIn detail, {}.\nThis report lists {}.",
               all.answered, all.all, percent(all.answered, all.all),
               fmt::format("{:.4g}", *history.test.require_availability * 100), join(shares, "; "),
               all.all - all.answered > static_cast<int64_t>(kUnansweredShown) ? "some of the unanswered operations"
                                                                               : "the unanswered operations"),
          {.events = std::move(refused)}));
    }
  }
  if (probed > 0 && silent.count() == 0 && result.verdict == Verdict::kReported)
    result.conclude({"nodes asked after the last fault", probed});
  if (!damaged.empty()) {
    result.summary += fmt::format("; {} did not start again after damage to its files", join(damaged));
    result.doubt(Unknown::kLostDisks,
                 "run again: a node may copy damage within its files, where the harness cannot undo it");
  }
  if (silent.count() > 0 && !input.starved()) {
    result.summary += fmt::format("; {} did not answer at the end of the run", count(silent.count(), "node"));
    if (const auto dead = dead_members_that_quorums_need(input); dead.empty()) {
      silent.move_into(result);
    } else if (result.verdict != Verdict::kInvalid) {
      result.summary += fmt::format("; but quorums may need {}, which the test killed and could not remove",
                                    join(std::vector(dead.begin(), dead.end())));
      result.withdraw(Unknown::kSetUp, "use more --nodes, or let another node join before the removal");
    }
  }
  if (result.verdict == Verdict::kInvalid && !history.withheld.empty()) {
    result.summary += "; but " + history.withheld + kNotSimulated;
    result.withdraw(Unknown::kNotSimulated, kAdviceForNotSimulated);
    result.witnesses.clear();
  }
  return result;
}

}  // namespace checkers

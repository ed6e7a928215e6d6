#include "harness/run/phases/tour.h"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <set>
#include <string>
#include <utility>

#include "harness/base/signals.h"
#include "harness/run/phases/absences.h"
#include "harness/run/phases/recovery.h"
#include "harness/run/phases/settling.h"
#include "nemesis/conditions.h"

namespace harness {
namespace {

// Why the faults of this run may have left a correct cluster less tolerant than a new one, or "".
std::string lasting_damage(const RunContext& run) {
  const std::vector<nemesis::FaultEvent> faults = run.faults.executed();
  if (nemesis::leaves_disk_error(faults)) return "a node was not restarted after a disk error";
  const std::vector<nemesis::CustomFault>& known = run.settings.cluster.faults.custom;
  for (const nemesis::FaultEvent& fault : faults) {
    if (nemesis::changes_members(fault.action)) return "its members have changed";
    const auto custom = std::ranges::find(known, fault.custom, &nemesis::CustomFault::name);
    if (custom != known.end() && !custom->is_routine)
      return fmt::format("the fault {} may have lasting effects", custom->name);
  }
  return "";
}

bool is_invalid_already(RunContext& run) {
  const checkers::CheckOptions how{.time_budget = run.settings.time_budget,
                                   .clock = [] { return std::chrono::steady_clock::now().time_since_epoch(); },
                                   .stop = Signals::interrupted};
  return judge(run.recorder.settled(), how).verdict == checkers::Verdict::kInvalid;
}

// The members that the tour may cut off.
std::vector<size_t> nodes_of_tour(const RunContext& run, const Absences& absences) {
  std::vector<size_t> nodes = absences.members();
  std::erase_if(nodes,
                [&](size_t node) { return !std::ranges::contains(tour_of(run.settings), absences.name_of(node)); });
  return nodes;
}

class Tour {
 public:
  explicit Tour(Aftermath& after) : after_(after) {}

  void take() {
    begin();
    Absences::Stop stop = absences_.without_nobody();
    for (size_t left = std::min(kMaxTourStops, absences_.members().size() + 1); left > 0 && stop.accepted_by; --left) {
      const std::optional<size_t> node = next_after(stop);
      if (!node) break;
      if (!is_under_way_) begin();
      been_away_.insert(*node);
      stop = absences_.without(*node);
      absences_.record(stop, stop.accepted_by ? "" : why_allowed());
      if (!stop.accepted_by || !reads_anything_new(*stop.accepted_by)) continue;
      // The node that has shown it probably leads now, and the next stop might hide it again.
      heal_and_read_all();
      if (!after_.all_keys_read || is_invalid_already(run_)) return;
    }
    if (is_under_way_) heal_and_read_all();
  }

 private:
  void begin() {
    is_under_way_ = true;
    run_.display.show("tour");
    run_.recorder.phase(std::string(checkers::kTour));
    has_new_answers();
  }

  bool may_be_away(size_t node) const { return std::ranges::contains(nodes_, node); }

  // Follows the leader until all nodes have led. If there is none, each node is away once, and the one that has just
  // accepted a write goes first.
  std::optional<size_t> next_after(const Absences::Stop& stop) {
    if (const std::optional<size_t> leader = absences_.leader_after(stop)) {
      have_led_.insert(*leader);
      if (have_led_.size() == absences_.members().size()) return std::nullopt;
      if (may_be_away(*leader)) return leader;
    }
    std::vector<size_t> left = nodes_;
    std::erase_if(left, [this](size_t node) { return been_away_.contains(node); });
    if (left.empty() || run_.ended()) return std::nullopt;
    return std::ranges::contains(left, stop.accepted_by) ? stop.accepted_by : left.front();
  }

  // A store without failover needs one node, but not always the same one.
  std::string why_allowed() {
    if (std::string damage = lasting_damage(run_); !damage.empty()) return damage;
    for (const size_t node : absences_.members()) {
      if (!may_be_away(node) && absences_.without(node).accepted_by)
        return fmt::format("it did without {}, so the two may have exchanged roles", absences_.name_of(node));
    }
    return "";
  }

  bool reads_anything_new(size_t node) {
    run_.clients.final_reads(after_.keys, nullptr, node);
    run_.await_clients();
    return has_new_answers();
  }

  // Whether the final reads since the last call have returned anything that none before them did. No verdict depends on
  // this: it only saves a time to settle at each stop.
  bool has_new_answers() {
    const std::vector<checkers::Event>& events = run_.recorder.settled().events;
    const size_t known = answers_.size();
    for (; seen_events_ < events.size(); ++seen_events_) {
      const checkers::Event& event = events[seen_events_];
      if (event.type == checkers::EventType::kOk && event.fields["final"].boolean())
        answers_.emplace(event.key, to_json(event.value));
    }
    return answers_.size() > known;
  }

  void heal_and_read_all() {
    is_under_way_ = false;
    absences_.bring_back();
    run_.healed = run_.loop.now();
    run_.await_nodes(Replicas::Need::kAnswering);
    run_.recorder.phase("heal");
    after_.keys = run_.written_keys();
    after_.comebacks = {};
    after_.all_keys_read = after_.past_recovery_limit = false;
    for (const SettlingStep step : run_.plan.settling) {
      if (!run_.ended()) take_step(step, after_);
    }
    if (!run_.ended()) take_step(RecoveryStep::kReadAllPatiently, after_);
  }

  Aftermath& after_;
  RunContext& run_ = after_.run;
  Absences absences_{run_};
  const std::vector<size_t> nodes_ = nodes_of_tour(run_, absences_);
  bool is_under_way_ = false;  // it has written since the last final reads
  std::set<size_t> been_away_, have_led_;
  std::set<std::pair<std::string, std::string>> answers_;  // keys and values
  size_t seen_events_ = 0;
};

}  // namespace

void take_tour(Aftermath& after) {
  RunContext& run = after.run;
  if (tour_of(run.settings).empty() || !after.all_keys_read || run.clients.counts().acknowledged == 0) return;
  if (!is_invalid_already(run)) Tour(after).take();
}

void take_trial_tour(RunContext& run) {
  run.display.show("trial tour");
  Absences absences(run);
  const Absences::Stop whole = absences.without_nobody();
  if (!whole.accepted_by) return;
  std::vector<size_t> nodes = nodes_of_tour(run, absences);
  std::ranges::rotate(nodes, std::ranges::find(nodes, absences.leader_after(whole).value_or(*whole.accepted_by)));
  for (const size_t node : nodes) {
    const Absences::Stop stop = absences.without(node);
    absences.record(stop);
    if (!stop.accepted_by) break;
  }
  absences.bring_back();
}

}  // namespace harness

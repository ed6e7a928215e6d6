#include "harness/run/members/member_changes.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <memory>

#include "checkers/cluster/fault_effects.h"
#include "harness/run/members/stalled_changes.h"

namespace harness {

using nemesis::FaultEvent;

MemberChanges::MemberChanges(RunContext& run)
    : run_(run),
      faults_(run.faults),
      hosts_(run.environment.worker),
      roster_(run.roster),
      members_(run.loop, run.environment.connector, run.system, run.environment.hosts.hosts(), run.roster,
               run.settings.cluster.replicas),
      tables_(run.loop, run.environment.connector, run.system, run.environment.hosts.hosts(), run.recorder,
              [this](const std::string& node) { return changing(node); }) {
  const std::vector<Host>& hosts = run.environment.hosts.hosts();
  max_absent_ = std::ssize(hosts) - run.settings.cluster.replicas;
  for (auto i = static_cast<size_t>(run.settings.nodes); i < hosts.size(); ++i) {
    auto& commands = commands_[hosts[i].name];
    const Launch launch = run.system.launch(run.settings.cluster, hosts, i);
    if (!launch.storage.empty()) commands.emplace_back(storage_of(hosts[i].name), launch.storage);
    commands.emplace_back(hosts[i].name, launch.node);
  }
}

void MemberChanges::start_watching() {
  if (std::ranges::any_of(faults_.scheduled(), nemesis::changes_members, &FaultEvent::action)) tables_.start();
}

bool MemberChanges::take(const FaultEvent& fault) {
  if (fault.action == FaultEvent::Action::kRestart) {
    restart(fault);
  } else if (!nemesis::changes_members(fault.action)) {
    return false;
  } else if (fault.at_ack) {
    at_next_ack_.push_back(fault);
  } else {
    change(fault);
  }
  return true;
}

void MemberChanges::restart(FaultEvent fault) {
  std::erase_if(fault.nodes, [this](const std::string& node) {
    const bool joins = changing(node) && !removed_.contains(node);
    return !roster_.has(node) && !joins;
  });
  if (fault.nodes.empty()) return;
  for (const std::string& node : fault.nodes) {
    if (!commands_[node].empty()) members_.newcomer_restarts(node);
  }
  faults_.apply(fault);
}

// Starts the first membership change that is waiting for an acknowledged write. Any others wait for later writes.
void MemberChanges::acknowledged(const checkers::List& nodes, int64_t event) {
  if (at_next_ack_.empty()) return;
  FaultEvent next = at_next_ack_.front();
  if (next.nodes.empty()) {
    std::vector<std::string> ackers;
    for (const checkers::Value& acker : nodes) {
      const std::string& node = acker.string();
      if (roster_.has(node) && !changing_.contains(node)) ackers.push_back(node);
    }
    if (ackers.empty()) return;  // wait for the next acknowledged write
    next.nodes = {ackers[static_cast<size_t>(event) % ackers.size()]};
  }
  at_next_ack_.erase(at_next_ack_.begin());
  change(std::move(next), checkers::Value(checkers::Map{{"acknowledged", event}}));
}

void MemberChanges::stop() {
  waiting_.clear();
  at_next_ack_.clear();
  members_.set_limit();
}

std::string MemberChanges::current() const {
  return changing_.empty() ? "" : fmt::format("{} joining or leaving", fmt::join(changing_, " "));
}

void MemberChanges::change(FaultEvent fault, const checkers::Value& more) {
  fault.at_ack = false;
  faults_.announce(fault);
  for (const std::string& node : fault.nodes) {
    FaultEvent one = fault;
    one.nodes = {node};
    if (must_wait(one)) {
      waiting_.push_back(std::move(one));
    } else {
      begin(one, more);
    }
  }
}

// Returns true if the membership change `one` must wait.
//   - A removal waits for all other changes, so that pending joins finish first and enough members remain. But a join
//     may be waiting for a member that is down, so such a member is removed during joins if N others remain.
//   - A leave waits for all removals, and for the same node's unfinished join.
bool MemberChanges::must_wait(const FaultEvent& one) const {
  if (one.action == FaultEvent::Action::kJoin) return false;
  if (one.action == FaultEvent::Action::kRemove) {
    const auto joins = [this](const std::string& node) { return !roster_.has(node) && !removed_.contains(node); };
    const std::string& node = one.nodes.front();
    const bool is_urgent = roster_.has(node) && faults_.is_away(node) && roster_.absent() < max_absent_;
    return is_urgent ? !std::ranges::all_of(changing_, joins) : !changing_.empty();
  }
  const auto dead = [this](const std::string& node) { return removed_.contains(node); };
  return changing_.contains(one.nodes.front()) || std::any_of(changing_.begin(), changing_.end(), dead);
}

void MemberChanges::begin(const FaultEvent& one, const checkers::Value& more) {
  const std::string node = one.nodes.front();
  const bool joins = one.action == FaultEvent::Action::kJoin;
  const bool dies = one.action == FaultEvent::Action::kRemove;
  faults_.record_begin(one, more);
  ++under_way_;
  changing_.insert(node);
  const bool was_member = roster_.has(node);
  if (dies) {
    roster_.leave(node);
    removed_.insert(node);
    // Stop counting the removed node as killed, so that healing does not restart it.
    faults_.remember(nemesis::event_of({}, FaultEvent::Action::kRestart, {node}));
  }
  if (joins) removed_.erase(node);
  if (joins && must_join_during_faults(run_)) members_.set_limit();
  const auto applied = std::make_shared<nemesis::Applied>();
  hosts_.run(
      [commands = commands_[node], node, joins, dies, applied](Hosts& hosts) {
        if (dies) *applied = hosts.apply_to(FaultEvent::Action::kKill, {node});
        for (const auto& [process, argv] : commands) {
          if (!joins || !*applied) break;
          if (const auto started = hosts.start(process, argv); !started) *applied = std::unexpected(started.error());
        }
      },
      [this, one, node, joins, dies, was_member, applied] {
        if (!*applied) return end(one, was_member, {}, applied->error());
        checkers::Value measured;
        add_measurements(measured, **applied);
        const auto wanted = joins  ? Members::Wanted::kMember
                            : dies ? Members::Wanted::kRemoved
                                   : Members::Wanted::kLeft;
        members_.see_to(wanted, node, [this, one, was_member, measured](const std::string& error) {
          end(one, was_member, measured, error);
        });
      });
}

void MemberChanges::end(const FaultEvent& one, bool was_member, checkers::Value measured, const std::string& error) {
  const std::string& node = one.nodes.front();
  const bool joins = one.action == FaultEvent::Action::kJoin;
  --under_way_;
  changing_.erase(node);
  if (joins && error.empty()) roster_.enter(node);
  if (one.action == FaultEvent::Action::kLeave && error.empty()) roster_.leave(node);
  const bool changed = error.empty() && was_member != joins;
  measured.set(std::string(checkers::kChangedMembers), int64_t{changed ? 1 : 0});
  faults_.record_end(one, measured, error);
  for (const FaultEvent& next : std::exchange(waiting_, {})) change(next);  // a change may have to wait again
}

}  // namespace harness

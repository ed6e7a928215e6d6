#include "harness/run/members/member_commands.h"

#include <fmt/format.h>

#include <algorithm>
#include <memory>

#include "checkers/cluster/fault_effects.h"
#include "harness/base/duration.h"

namespace harness {

bool MemberCommands::take(const nemesis::FaultEvent& fault) {
  if (fault.action == nemesis::FaultEvent::Action::kRestart) {
    restart(fault);
    return true;
  }
  if (!nemesis::changes_members(fault.action)) return false;
  for (const std::string& each : fault.nodes) {
    changes_.push_back(nemesis::event_of(fault.at, fault.action, {each}));
    if (changes_.size() == 1) begin();
  }
  return true;
}

void MemberCommands::restart(nemesis::FaultEvent fault) {
  std::erase_if(fault.nodes, [this](const std::string& name) { return !roster_.has(name) && !changing(name); });
  if (!fault.nodes.empty()) faults_.apply(fault);
}

void MemberCommands::stop() {
  deadline_ = environment_.loop.now() + system_.traits().starts_within;
  if (command_) command_->set_deadline(*deadline_);
}

// The commands of the node that joins or leaves, with the other members of this moment as its peers.
Launch MemberCommands::commands_among_members() const {
  const std::vector<Host>& all = environment_.hosts.hosts();
  std::vector<Host> hosts = all;
  std::erase_if(hosts, [this](const Host& host) { return host.name == node() || !roster_.has(host.name); });
  ClusterSettings cluster = cluster_;
  cluster.spares = hosts.empty() ? 0 : 1;
  hosts.push_back(*std::ranges::find(all, node(), &Host::name));
  return system_.launch(cluster, hosts, hosts.size() - 1);
}

void MemberCommands::begin() {
  faults_.announce(changes_.front());
  faults_.record_begin(changes_.front(), {});
  if (roster_.has(node()) == joins()) return end(false, "");
  if (deadline_) stop();
  if (!joins()) {
    leavers_.insert(node());
    return ask();
  }
  const bool was_member = leavers_.erase(node()) > 0;  // then its sidecar still runs
  const auto started = std::make_shared<Hosts::Status>();
  environment_.worker.run(
      [launch = commands_among_members(), name = node(), was_member, started](Hosts& hosts) {
        if (!launch.sidecar.empty() && !was_member) *started = hosts.start(storage_of(name), launch.sidecar);
        if (*started) *started = hosts.start(name, launch.node);
      },
      [this, started] { *started ? ask() : end(false, started->error()); });
}

void MemberCommands::ask() {
  const Launch launch = commands_among_members();
  const auto done = [this](const Hosts::Status& status) {
    if (status) return succeed();
    end(false, fmt::format("its command did not succeed within {} without faults: {}",
                           to_flag(system_.traits().starts_within), status.error()));
  };
  command_.emplace(*environment_.io, joins() ? launch.join : launch.leave,
                   deadline_.value_or(SteadyClock::time_point::max()), done);
}

void MemberCommands::succeed() {
  if (joins()) {
    roster_.enter(node());
    return end(true, "");
  }
  roster_.leave(node());
  environment_.worker.run(
      [name = node()](Hosts& hosts) { (void)hosts.apply_to(nemesis::FaultEvent::Action::kKill, {name}); },
      [this] { end(true, ""); });
}

void MemberCommands::end(bool changed, const std::string& error) {
  faults_.record_end(changes_.front(),
                     checkers::Map{{std::string(checkers::kChangedMembers), int64_t{changed ? 1 : 0}}}, error);
  changes_.pop_front();
  if (!error.empty()) changes_.clear();  // they were drawn for other members
  if (!changes_.empty()) begin();
}

}  // namespace harness

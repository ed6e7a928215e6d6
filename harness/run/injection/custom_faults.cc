#include "harness/run/injection/custom_faults.h"

#include <fmt/format.h>

#include <algorithm>
#include <memory>
#include <vector>

#include "checkers/cluster/fault_effects.h"
#include "harness/base/duration.h"

namespace harness {
namespace {

// Applies the optional side effects that the target file sets for a custom fault:
//   - when the fault begins, it may wipe the node's data;
//   - when the fault ends, it may restart the node with other arguments.
Hosts::Status change_node(Hosts& hosts, bool begins, const CustomCommands& commands, const std::string& node) {
  using Id = nemesis::FaultEvent::Action;
  if (begins && commands.wipes_node) return hosts.apply_to(Id::kLoseDisk, {node}).transform([](const auto&) {});
  if (begins || commands.restart.empty()) return {};
  hosts.prepare_upgrade(node, commands.restart);
  return hosts.apply_to(Id::kUpgrade, {node}).transform([](const auto&) {});
}

}  // namespace

bool CustomFaults::take(const nemesis::FaultEvent& fault) {
  if (nemesis::info(fault.action).operands != nemesis::Action::Operands::kCustom) return false;
  if (fault.custom.empty()) {  // an event without a fault name comes from Faults::undo_all(): end all custom faults
    for (const auto& [name, node] : std::set(begun_)) carry_out(fault.action, name, node);
  }
  for (const std::string& node : fault.nodes) carry_out(fault.action, fault.custom, node);
  return true;
}

// A host without power closes no connection, so the command would wait for its answer for ever.
void CustomFaults::applied(const nemesis::FaultEvent& fault) {
  if (command_ && nemesis::cuts_power(fault.action) && std::ranges::count(fault.nodes, node_of_command_) > 0)
    command_->start_over();
}

void CustomFaults::carry_out(nemesis::FaultEvent::Action action, const std::string& name, const std::string& node) {
  const bool begins = action == nemesis::FaultEvent::Action::kBeginCustom;
  const bool changes = begins ? begun_.emplace(name, node).second : begun_.erase({name, node}) > 0;
  if (!changes) return;
  nemesis::FaultEvent event = nemesis::event_of({}, action, {node});
  event.custom = name;
  faults_.announce(event);
  faults_.record_begin(event, {});
  faults_.remember(event);
  ++running_;
  const CustomCommands& commands = commands_.at(node).at(name);
  const auto start = [this, event, &argv = begins ? commands.begin : commands.end] {
    node_of_command_ = event.nodes.front();
    command_.emplace(*environment_.io, argv, environment_.loop.now() + limit_,
                     std::bind_front(&CustomFaults::finish, this, event));
  };
  // A schedule may have stopped the node for the command, which then has to end before the node goes on.
  const nemesis::CustomFault& kind = *std::ranges::find(kinds_, name, &nemesis::CustomFault::name);
  const bool is_offline = begins && !kind.is_routine && faults_.is_away(node);
  faults_.take_turn(start,
                    kind.is_maintenance && !is_offline ? Faults::Turn::kInterruptible : Faults::Turn::kExclusive);
}

void CustomFaults::finish(const nemesis::FaultEvent& event, const Hosts::Status& command) {
  const bool begins = event.action == nemesis::FaultEvent::Action::kBeginCustom;
  const std::string& node = event.nodes.front();
  const auto status = std::make_shared<Hosts::Status>(command.transform_error([this](const std::string& why) {
    return fmt::format("its command did not succeed within {}: {}", to_flag(limit_), why);
  }));
  environment_.worker.run(
      [commands = commands_.at(node).at(event.custom), begins, node, status](Hosts& hosts) {
        if (*status) *status = change_node(hosts, begins, commands, node);
      },
      [this, event, begins, status] {
        --running_;
        checkers::Value measured;
        if (begins) add_measurements(measured, {{std::string(checkers::kCustomCommands), *status ? 1 : 0}});
        faults_.record_end(event, measured, *status ? "" : status->error());
        faults_.end_turn();
      });
}

}  // namespace harness

#include "harness/run/custom_faults.h"

#include <fmt/format.h>

#include <memory>
#include <thread>
#include <vector>

#include "checkers/cluster/fault_effects.h"
#include "harness/base/command.h"
#include "harness/base/duration.h"
#include "harness/base/signals.h"

namespace harness {
namespace {

Hosts::Status run_until_success(const std::vector<std::string>& argv, std::chrono::milliseconds limit) {
  constexpr std::chrono::milliseconds kStep{200};
  if (argv.empty()) return {};
  const auto deadline = std::chrono::steady_clock::now() + limit;
  const auto has_time = [deadline] { return std::chrono::steady_clock::now() < deadline && !Signals::interrupted(); };
  std::string why = "it did not end";
  for (; has_time(); std::this_thread::sleep_for(kStep)) {
    auto command = Command::start({.argv = argv});
    if (!command) return tl::unexpected(command.error());
    while (!command->ends_within(kStep) && has_time()) {
    }
    if (!command->has_ended()) break;
    const auto done = command->finish();
    if (done) return {};
    why = done.error();
  }
  if (Signals::interrupted()) return tl::unexpected(std::string("the run was interrupted"));
  return tl::unexpected(fmt::format("its command did not succeed within {}: {}", to_flag(limit), why));
}

// Applies the optional side effects that the target file sets for a custom fault:
//   - when the fault begins, it may wipe the node's data;
//   - when the fault ends, it may restart the node with other arguments.
Hosts::Status change_node(Hosts& hosts, bool begins, const CustomCommands& commands, const std::string& node) {
  using Id = nemesis::FaultEvent::Action;
  if (begins && commands.wipes_node) return hosts.apply_to(Id::kLoseDisk, {node}).map([](const auto&) {});
  if (begins || commands.restart.empty()) return {};
  hosts.prepare_upgrade(node, commands.restart);
  return hosts.apply_to(Id::kUpgrade, {node}).map([](const auto&) {});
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
  auto status = std::make_shared<Hosts::Status>();
  worker_.run(
      [commands = commands_.at(node).at(name), limit = limit_, begins, node, status](Hosts& hosts) {
        *status = run_until_success(begins ? commands.begin : commands.end, limit).and_then([&] {
          return change_node(hosts, begins, commands, node);
        });
      },
      [this, event, begins, status] {
        --running_;
        checkers::Value measured;
        if (begins) add_measurements(measured, {{std::string(checkers::kCustomCommands), *status ? 1 : 0}});
        faults_.record_end(event, measured, *status ? "" : status->error());
      });
}

}  // namespace harness

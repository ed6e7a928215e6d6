// Carries out the actions `begin NAME` and `end NAME` by running the commands of a target file's section [fault.NAME].
// The commands run on the harness's machine, one at a time. Later faults wait for them, unless they are maintenance.
#pragma once

#include <chrono>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "harness/run/base/environment.h"
#include "harness/run/base/repeated_command.h"
#include "harness/run/injection/faults.h"
#include "harness/systems/system.h"

namespace harness {

class CustomFaults : public FaultHandler {
 public:
  using Commands = std::map<std::string, std::map<std::string, CustomCommands>>;  // by node, then by fault

  // A command is repeated until it succeeds, for at most `limit`.
  CustomFaults(Faults& faults, const Environment& environment, std::vector<nemesis::CustomFault> kinds,
               Commands commands, std::chrono::milliseconds limit)
      : faults_(faults),
        environment_(environment),
        kinds_(std::move(kinds)),
        commands_(std::move(commands)),
        limit_(limit) {}

  bool take(const nemesis::FaultEvent& fault) override;
  void applied(const nemesis::FaultEvent& fault) override;
  void stop() override {}
  bool idle() const override { return running_ == 0; }

 private:
  void carry_out(nemesis::FaultEvent::Action action, const std::string& name, const std::string& node);
  void finish(const nemesis::FaultEvent& event, const Hosts::Status& command);

  Faults& faults_;
  const Environment& environment_;
  const std::vector<nemesis::CustomFault> kinds_;
  const Commands commands_;
  const std::chrono::milliseconds limit_;
  std::set<std::pair<std::string, std::string>> begun_;  // the faults in force, as pairs of fault name and node
  int running_ = 0;
  std::optional<RepeatedCommand> command_;
  std::string node_of_command_;
};

}  // namespace harness

// Carries out the actions join and leave by the commands of a target file's section [members], one change at a time.
// Other faults go on meanwhile, and may hold a change up. A node that has left is killed, so that what it held must be
// somewhere else.
#pragma once

#include <deque>
#include <optional>
#include <set>
#include <string>

#include "harness/run/environment.h"
#include "harness/run/faults.h"
#include "harness/run/repeated_command.h"
#include "harness/run/roster.h"
#include "harness/systems/system.h"

namespace harness {

class MemberCommands : public FaultHandler {
 public:
  MemberCommands(Faults& faults, const Environment& environment, const System& system, const ClusterSettings& cluster,
                 Roster& roster)
      : faults_(faults), environment_(environment), system_(system), cluster_(cluster), roster_(roster) {}

  bool take(const nemesis::FaultEvent& fault) override;
  // Changes that are due are still made. From now on each has as long as a node has to start.
  void stop() override;
  bool idle() const override { return changes_.empty(); }
  bool changing(const std::string& name) const override { return !idle() && joins() && name == node(); }
  bool may_exit(const std::string& node) const override { return leavers_.contains(node); }
  std::string current() const override { return idle() ? "" : to_text(changes_.front()); }

 private:
  const std::string& node() const { return changes_.front().nodes.front(); }
  bool joins() const { return changes_.front().action == nemesis::FaultEvent::Action::kJoin; }
  Launch commands_among_members() const;
  void begin();
  void ask();
  void succeed();
  void end(bool changed, const std::string& error);

  Faults& faults_;
  const Environment& environment_;
  const System& system_;
  const ClusterSettings& cluster_;
  Roster& roster_;
  std::deque<nemesis::FaultEvent> changes_;  // each of one node; the first is under way
  std::optional<RepeatedCommand> command_;
  std::optional<SteadyClock::time_point> deadline_;
  std::set<std::string> leavers_;
};

}  // namespace harness

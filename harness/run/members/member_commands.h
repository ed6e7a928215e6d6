// Carries out the actions join and leave by the commands of a target file's section [members], one change at a time.
// Other faults go on meanwhile, and may hold a change up. A node that has left is killed, so that what it held must be
// somewhere else.
#pragma once

#include <deque>
#include <memory>
#include <optional>
#include <set>
#include <string>

#include "harness/run/base/environment.h"
#include "harness/run/base/repeated_command.h"
#include "harness/run/base/roster.h"
#include "harness/run/context.h"
#include "harness/run/injection/faults.h"
#include "harness/systems/system.h"

namespace harness {

class MemberCommands : public FaultHandler {
 public:
  static std::unique_ptr<FaultHandler> create(RunContext& run) { return std::make_unique<MemberCommands>(run); }
  explicit MemberCommands(RunContext& run)
      : faults_(run.faults),
        environment_(run.environment),
        system_(run.system),
        cluster_(run.settings.cluster),
        roster_(run.roster) {}

  // This handler also takes restart events, because a node that has left must not be started again.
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
  void restart(nemesis::FaultEvent fault);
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

// Which hosts have a node at the moment, and which of those nodes are joining or leaving. The roster says who is a
// member; this adds the changes that are under way, so that a node passes through each standing once and in order.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "checkers/value.h"
#include "harness/run/phases/phases.h"

namespace harness {

class Lineup {
 public:
  // A host is kReserved while it is prepared for a node that will join.
  enum class Standing { kAbsent, kReserved, kJoining, kMember, kLeaving };

  Lineup(const std::vector<Host>& hosts, Phases& phases);

  // Follows the run. `reported` is `members` of the newest Inspector::report(), or null. Call it regularly.
  void update(const checkers::Value& reported);
  // Records a change at the moment when it is requested, which may be before the run begins it.
  void expect(const std::string& node, Standing standing) { standings_.at(node) = standing; }

  Standing standing_of(const std::string& node) const;  // kAbsent also for a name that no host has
  bool has(const std::string& node) const { return standing_of(node) != Standing::kAbsent; }
  std::vector<std::string> nodes() const;  // those that it has, in the order of the hosts
  // "member", "joining", "leaving", "lost" or "left". For a member, the nodes' own report counts, because a client may
  // change the members without the harness.
  std::string membership_of(const std::string& node) const;

 private:
  Standing next_standing(const std::string& node, bool is_any_changing) const;

  const std::vector<Host>& hosts_;
  Phases& phases_;
  std::map<std::string, Standing> standings_;
  checkers::Value reported_;
};

}  // namespace harness

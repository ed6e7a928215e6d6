// Handles kills and power cuts that wait for a system call (nemesis/crash_point.h). The history records an ordinary
// fault, with the call in its field `point`.
#pragma once

#include <list>
#include <map>
#include <string>

#include "harness/run/injection/faults.h"

namespace harness {

class CrashPoints : public FaultHandler {
 public:
  // `hosts` must be simulated. A node stands still at its point for `delivery`, so that what it has sent arrives.
  // If the points `are_required`, a run that misses one cannot be valid.
  CrashPoints(Faults& faults, Loop& loop, Hosts& hosts, SteadyClock::duration delivery, bool are_required);
  ~CrashPoints() override { hosts_.watch_calls(nullptr); }

  bool take(const nemesis::FaultEvent& fault) override;
  void stop() override;

 private:
  struct Crash {
    nemesis::FaultEvent fault;
    nemesis::CrashSite::Stage stage;
    std::map<std::string, int> calls = {};  // those that matched, by node
    std::string reached = {};               // in words
  };
  bool see(const std::string& node, const nemesis::CrashPoint& point);
  void inject_reached();

  Faults& faults_;
  Hosts& hosts_;
  const SteadyClock::duration delivery_;
  const bool are_required_;
  std::list<Crash> waiting_, reached_;
  Timer delivered_;
};

}  // namespace harness

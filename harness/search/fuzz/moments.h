// The moments at which a run of a database did something worth interrupting: a call on a file, or an assertion that was
// reached. A search remembers the new ones (memory.h).
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "harness/search/fuzz/play.h"

namespace harness {

struct RunMoment {
  std::string kind;  // the same in every run. Of a call, it is the goal of its crash site (coverage.h)
  Millis at{0};      // the time for a line of a schedule; of a call during recovery, that of the restart
  std::string node;
  std::optional<nemesis::CrashPoint> point = {};  // of a call
  bool is_in_recovery = false;
};

checkers::Value to_value(const RunMoment& moment);
RunMoment moment_in(const checkers::Value& value);

// Watches one run.
class MomentWatcher {
 public:
  // For PlayOptions::on_call.
  void see(std::optional<checkers::Nanos> time, const std::string& node, nemesis::CrashPoint point);

  // One moment of each kind, from `since` to the end of the main phase. The seed chooses among the first few.
  std::vector<RunMoment> moments(const Played& played, const RunSettings& settings, Millis since, uint64_t seed) const;

 private:
  struct Call {
    checkers::Nanos time;
    nemesis::CrashPoint point;
  };
  std::map<std::string, std::vector<Call>> calls_;  // by node
};

}  // namespace harness

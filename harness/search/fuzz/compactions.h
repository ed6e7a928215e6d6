// Whether a run had a snapshot or a compaction during a fault. From outside, these show as files that a serving node
// renames or removes, or as calls that only an old store makes.
#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "harness/search/fuzz/coverage.h"

namespace harness {

class CompactionWatcher {
 public:
  explicit CompactionWatcher(std::set<nemesis::CrashPoint> late_calls) : late_calls_(std::move(late_calls)) {}

  // For PlayOptions::on_call.
  void see(std::optional<checkers::Nanos> time, const std::string& node, nemesis::CrashPoint point);
  // A goal for each kind of those calls.
  SearchCoverage coverage(const checkers::History& history) const;

 private:
  struct Call {
    checkers::Nanos time, last_answer;
    std::string node, goal;
  };
  const std::set<nemesis::CrashPoint> late_calls_;       // as in StoreAge
  std::map<std::string, checkers::Nanos> last_answers_;  // by node
  std::vector<Call> calls_;
};

}  // namespace harness

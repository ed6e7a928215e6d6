// Whether a run had a snapshot or a compaction during a fault. From outside, these show as files that a serving node
// renames or removes.
#pragma once

#include <string>
#include <vector>

#include "harness/search/fuzz/coverage.h"

namespace harness {

class CompactionWatcher {
 public:
  // For PlayOptions::on_call.
  void see(std::optional<checkers::Nanos> time, const std::string& node, const nemesis::CrashPoint& point);
  // A goal for each kind of those calls that the run has made.
  SearchCoverage coverage(const checkers::History& history) const;

 private:
  struct Call {
    checkers::Nanos time;
    std::string node, goal;
  };
  std::vector<Call> calls_;
};

}  // namespace harness

// Chooses the faults that a story shows. A fault is left out if it hit other nodes than those of the story, or at a
// time when nothing in the story was at stake. Where the story does not know what happened, faults stay in.
#pragma once

#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "harness/report/story/story.h"

namespace harness {

// What is known about a story beyond its rows.
struct Clues {
  using NodeAt = std::pair<std::string, checkers::Nanos>;

  std::vector<const checkers::Operation*> operations;
  std::optional<checkers::Nanos> right;               // when the last read began that was right
  checkers::Nanos settled{0};                         // from then on, no fault changes the outcome
  checkers::Nanos gone = checkers::Nanos::max();      // when the last copy of the write was lost, according to the logs
  std::pair<checkers::Nanos, checkers::Nanos> focus;  // the start and the end of the write in question
  bool logged = false;                                // the story shows what each node held
  bool explained = false;                             // and that shows what went wrong
  bool clocks = false;                                // a write lost against another, which a clock may have decided
  std::vector<NodeAt> restarts;                       // a node came up without a write: its last outage had a part
  std::vector<NodeAt> unsafe;  // a node took a write that it did not keep: its next outage had a part
};

// Returns the events that begin these faults. First come those that the logs point to, then those that destroy most,
// then those nearest to Clues::focus.
std::vector<const checkers::Event*> faults_with_a_part(const Background& background, const Story& story,
                                                       const Clues& clues);

// A fault can leave damage that shows only later, such as a node that has forgotten its counters. Returns the events
// that begin the faults before `time`.
std::vector<const checkers::Event*> faults_before(const Background& background, checkers::Nanos time);

// When every node that is ever read had shown that it lacks `write` for good; Nanos::max() if that never happened.
checkers::Nanos known_as_lost(const checkers::Operation& write, const std::vector<const checkers::Operation*>& reads);

}  // namespace harness

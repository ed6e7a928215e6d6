// A story while it is being written, and the steps that write it. story.cc calls the steps in the order of this file.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "harness/report/story/causes.h"
#include "harness/report/story/contradiction.h"
#include "harness/report/story/selection.h"
#include "harness/report/story/story.h"

namespace harness {

inline constexpr size_t kMaxNamedFaults = 5;  // a sentence counts more than these by their kinds

struct Draft {
  Draft(const Background& background, const Subject& subject, const Lives* lives);

  // The result is valid until the next row is added.
  Moment& add(Moment::Weight weight, checkers::Nanos time, Moment::Kind kind, const std::string& node,
              std::string text);
  checkers::Nanos last_time() const;
  checkers::Nanos shown_at() const;  // when the violation first showed; no later fault can have a part
  bool is_violation() const { return subject.found.has_value(); }

  const Background& background;
  const checkers::History& history;
  const Subject& subject;
  const Lives* const lives;
  Selection selection;
  Contradiction contradiction;
  Story story;
  Clues clues;
  // Why the contradiction came about, as a clause to follow "because". It comes only from the nodes' logs or messages.
  std::string reason;
  std::vector<const checkers::Event*> faults;  // those of the story, the most relevant first
  // If no fault overlaps the story: those that came before it. `faults` has a single one.
  std::vector<const checkers::Event*> earlier_faults;
  // If only a tour has shown the violation: the faults before that tour.
  std::optional<std::vector<const checkers::Event*>> faults_before_tour;
  int64_t other_messages = 0;  // those of the story's period that never became rows
};

void add_operation(Draft& draft, const checkers::Operation& operation);  // client_rows.cc
void add_replica_changes(Draft& draft);                                  // replica_rows.cc
void add_messages(Draft& draft);                                         // message_rows.cc
void add_faults(Draft& draft);                                           // fault_rows.cc
void add_states(Draft& draft);                                           // state_rows.cc
void add_cycle(Draft& draft);                                            // client_rows.cc
void add_lead(Draft& draft);                                             // sentence.cc
void fold(Draft& draft);                                                 // folding.cc
void add_steps(Draft& draft);                                            // steps.cc

// In place of the rows above, adds those of a key that a failed scenario names, up to the end of the selection. `item`
// may be empty. Returns false, and adds nothing, if the history has no operation on them.
bool add_item(Draft& draft, const std::string& key, const std::string& item);  // item_rows.cc
// In place of those too, adds the faults, states and messages of the last part of a failed scenario.
void add_period(Draft& draft, checkers::Nanos since);  // period_rows.cc
// The writes to a disk that a kill has lost between `since` and the failure of a scenario.
void add_lost_writes(Draft& draft, checkers::Nanos since);  // disk_rows.cc
// Makes essential the rows that show what a node forgot: a restart, the changes that it has undone, and the first entry
// that drops out of a list again.
void stress_forgotten_states(Draft& draft);  // state_rows.cc
// The clients that a scenario has moved to other nodes since then, with their session tokens.
void add_moves(Draft& draft, checkers::Nanos since);  // session_rows.cc
// All faults that were in force between `since` and the failure of a scenario.
void add_faults_since(Draft& draft, checkers::Nanos since, Moment::Weight weight);  // fault_rows.cc

}  // namespace harness

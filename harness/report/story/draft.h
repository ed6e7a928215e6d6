// A story while it is being written, and the steps that write it. story.cc calls the steps in the order of this file.
#pragma once

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include "harness/report/story/contradiction.h"
#include "harness/report/story/selection.h"
#include "harness/report/story/story.h"

namespace harness {

inline constexpr size_t kMaxNamedFaults = 5;  // a sentence counts more than these by their kinds

// What the change logs show about the faults that had a part.
struct Clues {
  using NodeAt = std::pair<std::string, checkers::Nanos>;
  checkers::Nanos gone = checkers::Nanos::max();  // when the last copy of the write was lost
  bool explained = false;                         // they show what went wrong
  bool clocks = false;                            // a write lost against another, which a clock may have decided
  std::vector<NodeAt> restarts;                   // a node came up without a write: its last outage had a part
  std::vector<NodeAt> unsafe;  // a node took a write that it did not keep: its next outage had a part
};

struct Draft {
  Draft(const Background& background, const Subject& subject, const Lives* lives);

  // The result is valid until the next row is added.
  Moment& add(Moment::Weight weight, checkers::Nanos time, Moment::Kind kind, const std::string& node,
              std::string text);
  checkers::Nanos last_time() const;
  checkers::Nanos shown_at() const;  // when the violation first showed; no later fault can have a part
  checkers::Nanos end_of_rows() const { return shows_schedule ? std::max(shown_at(), selection.end) : shown_at(); }
  bool is_violation() const { return subject.found.has_value(); }

  const Background& background;
  const checkers::History& history;
  const Subject& subject;
  const Lives* const lives;
  const bool shows_schedule;  // the run is a finding, and short enough for a row for each line of its schedule
  Selection selection;
  Contradiction contradiction;
  Story story;
  Clues clues;
  // Why the contradiction came about, as a clause to follow "because". It comes only from the nodes' logs or messages.
  std::string reason;
  // If no fault overlaps the story, or if only a tour has shown the violation: the faults that came before.
  std::vector<const checkers::Event*> earlier_faults;
  bool is_of_tour = false;
  int64_t other_messages = 0;  // those of the story's period that never became rows
};

void add_operation(Draft& draft, const checkers::Operation& operation);  // client_rows.cc
void add_replica_changes(Draft& draft);                                  // replica_rows.cc
void add_messages(Draft& draft);                                         // message_rows.cc
void add_faults(Draft& draft);                                           // fault_rows.cc
void add_states(Draft& draft);                                           // state_rows.cc
void add_schedule(Draft& draft);                                         // fault_rows.cc
void add_logs(Draft& draft);                                             // log_rows.cc
void add_cycle(Draft& draft);                                            // client_rows.cc
void add_lead(Draft& draft);                                             // sentence.cc
void fold(Draft& draft);                                                 // folding.cc
void add_steps(Draft& draft);                                            // steps.cc

// For Subject::is_of_a_period(), this takes the place of the steps before add_schedule(). It uses those below.
void add_period(Draft& draft);  // period_rows.cc
// The rows of a key that a failed scenario names, up to the end of the selection. `item` may be empty. Returns false,
// and adds nothing, if the history has no operation on them.
bool add_item(Draft& draft, const std::string& key, const std::string& item);  // item_rows.cc
// A row for the arrival or the loss of a message between nodes, which is called `what`.
void add_delivery(Draft& draft, const Message& message, const std::string& what,
                  Moment::Weight weight);  // message_rows.cc
// The writes to a disk that a kill has lost between `since` and the failure of a scenario.
void add_lost_writes(Draft& draft, checkers::Nanos since);  // disk_rows.cc
// Makes essential the rows that show what a node forgot: a restart, the changes that it has undone, and the first entry
// that drops out of a list again.
void stress_forgotten_states(Draft& draft);  // state_rows.cc
// The clients that a scenario has moved to other nodes since then, with their session tokens.
void add_moves(Draft& draft, checkers::Nanos since);  // session_rows.cc
// All faults that were in force between `since` and the end of the selection.
void add_faults_since(Draft& draft, checkers::Nanos since, Moment::Weight weight);  // fault_rows.cc

}  // namespace harness

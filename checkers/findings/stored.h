// The only code that derives meaning from the words of a finding. Such words come from the files of earlier releases,
// from users' checkers, and from the two fields of a history whose format is English.
#pragma once

#include "checkers/verdict.h"

namespace checkers {

Witness with_proof(Witness witness);                  // fills in a missing Witness::proof
std::string group_of_gap(const std::string& name);    // for Gap::kOther
std::optional<bool> was_simulated(const Value& run);  // by the field "run" of a results.json

// Prefixes of NodeExit::report, which are part of the format. kOverBudget follows NodeExit::kBrokenRule.
inline constexpr std::string_view kOverBudget = "the run passed its budget of ",
                                  kPassedLimit = "The harness ended this node: ",
                                  kLooping = "The harness ended this node for looping: ";

struct ExitCause {
  enum Kind {
    kProcess,      // the process ended or was stopped; `detail` is the error in its log, if any
    kBrokenRule,   // it goes on, but has violated an invariant
    kRunBudget,    // the simulation used up its events or its memory
    kNodeLimit,    // the harness ended it for exceeding a limit
    kEndlessLoop,  // the harness ended it, because it never waited after a restart
  } kind;
  std::string detail;
};
ExitCause cause_of_exit(const NodeExit& exit);

// Reads back the verdicts, summaries, witnesses, exemptions and details of a results.json (results.cc).
Judgement stored_judgement(const Value& results);

}  // namespace checkers

// Replays random histories, groups those that fail by their symptoms, and shrinks one of each group.
#pragma once

#include <chrono>
#include <functional>
#include <set>

#include "harness/reconcile/replay/outcome.h"
#include "harness/reconcile/search/generator.h"

namespace harness::reconcile {

struct SearchOptions {
  std::chrono::milliseconds shrinking = std::chrono::seconds(10);  // of processor time, for each finding
  std::vector<std::string> known = {};                             // names of findings, in which * stands for any text
  // The search ends when this many histories have had findings that are not known. 0: it goes on.
  int max_failures = 100;
  bool wants_contexts = false;  // the user chose contexts, and needs no advice against them
  bool in_library = false;      // advice names the library's options, not flags
  bool shrinks_saved = false;   // see replay_saved()
  // Called after each history; true ends the search. The history that just ran is then ignored, because its last
  // request may have been cancelled.
  std::function<bool()> stop = [] { return false; };
  std::function<void(int histories, bool shrinking)> progress = [](int, bool) {};
};

// The failures that have one symptom, and those that same_flaw.h traces back to it.
struct Finding {
  // What it does in a new process.
  enum class Repeats { kAlone, kAfterEarlierHistories, kNever, kNotTried };

  std::string name;  // "list: missing element after a merge"
  bool known = false;
  int histories = 1;      // how many had it
  int first_history = 0;  // from 1
  std::set<std::string> other_symptoms = {};
  Outcome smallest = {};
  History history = {};  // the same, as it is saved; empty for a known finding
  size_t steps_before_shrinking = 0;
  bool shrunk = false;  // to the end
  Repeats repeats = Repeats::kNotTried;
  std::string advice = {};
  // Set by whoever saves it: the paths of the history and its picture, and how to replay it.
  std::string file = {}, picture = {}, again = {};
  std::string replay = {};  // in the library: the option that replays it
};

enum class Verdict { kValid, kInvalid, kUnknown };  // in the order of their exit codes

// The result of searching one kind of data, or of replaying one saved history.
struct Report {
  Rules rules;
  int wanted = 0;  // how many histories were asked for
  int tried = 0;
  int evidence = 0;  // how many of them passed although an update changed a value
  Coverage coverage = {};
  PatternUse patterns = {};
  std::vector<Finding> findings = {};  // in the order in which they were found
  std::string note = {};               // on what was not tested, and why
  std::optional<Outcome> replayed = {};

  void add_note(const std::string& sentences) { note += (note.empty() ? "" : " ") + sentences; }
  std::vector<const Finding*> new_findings() const;
  Verdict verdict() const;
};

Report search(Reconciler& reconciler, const Rules& rules, const Drawing& drawing, const SearchOptions& options = {});
// Replays a saved history in a new process. Of the options, only `known` and `stop` apply, and `shrinking` with
// `shrinks_saved`. Shrinking then keeps the symptom.
Report replay_saved(Reconciler& reconciler, const History& history, const SearchOptions& options = {});

}  // namespace harness::reconcile

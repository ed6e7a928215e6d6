// What `harness fuzz reconcile` prints: for people, and with --json for programs (docs/reference/files.md).
#pragma once

#include <string>

#include "harness/reconcile/search/search.h"
#include "harness/report/terminal.h"

namespace harness {

// The result of searching one kind of data for a failure, or of replaying one saved history.
struct KindReport {
  reconcile::Rules rules;
  reconcile::Findings found;
  std::string reconciler;    // the command of the program that merges versions; empty: the node's built-in merge
  int wanted = 0;            // how many histories were asked for
  std::string stopped = {};  // why not all histories were tried: "interrupted" or "out of time"
  std::string file = {};     // where the smallest history was saved
  std::string again = {};    // the command that replays the saved history
  std::string hint = {};
  std::string picture = {};   // where the picture of the smallest history was saved
  std::string replayed = {};  // the saved history that was replayed; empty for a search

  // 0 if the tested merge function (the reconciler) is right, 1 if it is wrong, and 2 if that is unknown.
  int exit_code() const;
};

void print_search(Terminal& terminal, const KindReport& report);
// With `one_of_many`, it names the file, and leaves out the steps of a history that passes.
void print_replay(Terminal& terminal, const KindReport& report, bool one_of_many);
reconcile::Json to_json(const KindReport& report);
std::string to_junit(const std::vector<KindReport>& reports);  // a test case for each

}  // namespace harness

// Runs another linearizability checker on the same histories, for comparison. The user supplies it, for example
// Porcupine wrapped in a few lines of Go.
//
// It is called as PROGRAM MODEL FILE. MODEL is `register` or `cas-register`. FILE has one history of reads, writes and
// cas operations as JSON lines (docs/reference/files.md), and each line names its key. All keys start at 0. An
// operation without a completion has an unknown outcome.
//
// The program must print one line, `VERDICT SECONDS`, on standard output. VERDICT is valid, invalid or unknown. SECONDS
// is the time of the check, not counting reading the file. The program is killed after a minute.
#pragma once

#include <string>

#include "checkers/linear/linearizability.h"
#include "harness/base/scratch.h"

namespace harness {

class BesideProgram {
 public:
  explicit BesideProgram(std::string program) : program_(std::move(program)) {}

  // Runs the other checker on the history. Returns the time that the checker took, such as "12.2 s", or the reason why
  // there is no time to show.
  std::string judge(const checkers::linear::History& history, bool expected) const;

 private:
  std::string program_;
  Scratch scratch_;
};

}  // namespace harness

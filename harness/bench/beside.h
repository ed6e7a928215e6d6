// Runs another linearizability checker on the same histories, for comparison. The user supplies it, for example
// Porcupine wrapped in a few lines of Go.
//
// It is called as PROGRAM MODEL FILE, where MODEL is `register` or `cas-register`, and FILE has one history as JSON
// lines (docs/files.md): reads, writes and cas, the key in each line. Each key holds 0 first; operations whose
// completion is missing are of unknown outcome. On its standard output it prints one line, `VERDICT SECONDS`: valid,
// invalid or unknown, and how long the check took without reading the file. It is killed after a minute.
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

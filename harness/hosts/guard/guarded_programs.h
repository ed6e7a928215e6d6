// Starts a user's programs that answer in lines and belong to no run: models, merges and placements. They are confined
// as nodes are (file_guard.h), and share one view. What they write there is discarded.
#pragma once

#include <chrono>
#include <memory>
#include <string>
#include <vector>

#include "harness/base/line_program.h"
#include "harness/hosts/guard/file_guard.h"

namespace harness {

class GuardedPrograms {
 public:
  GuardedPrograms() : guard_(FileGuard::create(GuardScope::of({}, {}, {}))) {}
  GuardedPrograms(const GuardedPrograms&) = delete;
  GuardedPrograms& operator=(const GuardedPrograms&) = delete;
  ~GuardedPrograms();  // names what they wrote on standard error

  // As LineProgram::start(). It also fails if the program cannot be confined.
  std::expected<std::unique_ptr<LineProgram>, std::string> start(const std::vector<std::string>& argv,
                                                                 std::chrono::milliseconds timeout,
                                                                 LineProgram::Options options) const;

 private:
  const FileGuard::Made guard_;
};

}  // namespace harness

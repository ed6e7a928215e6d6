// The bugs that can be planted in dynamo-node, for `harness list bugs` and --bug.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace harness {

struct BugInfo {
  std::string_view name;
  std::string_view what;
  std::string_view checker;  // the checker that catches the bug
  std::string_view flags;    // flags for a run that fails with this bug and passes without it (--bug not included)
  int seed = 1;              // a seed with which that run fails
};
const std::vector<BugInfo>& all_bugs();
// The command line of that run, without its seed.
std::string command_for(const BugInfo& bug);

// Resolves a name of the form "strange:WHO:N" to the N-th bug that the student WHO has to find in the lab. The order
// differs between students, and no output reveals the bug's real name. Returns any other name unchanged.
std::string_view bug_behind(std::string_view name);

}  // namespace harness

// The bugs that can be planted in dynamo-node, for `harness list bugs` and --bug.
#pragma once

#include <string_view>
#include <vector>

namespace harness {

struct BugInfo {
  std::string_view name;
  std::string_view what;
  std::string_view checker;  // the checker that catches the bug
  std::string_view flags;    // the flags of a run that shows the bug, without --bug; the correct node passes that run
};
const std::vector<BugInfo>& all_bugs();

// The bug that a name stands for. The lab uses "strange:WHO:N" for the N-th bug that the student WHO has to find. That
// bug differs between students, and no output reveals which bug it is.
std::string_view bug_behind(std::string_view name);

}  // namespace harness

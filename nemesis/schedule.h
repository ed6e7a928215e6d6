// A schedule says when each operation is sent and when each fault strikes. It holds no results: which tags a removal
// names, or which values a write supersedes, is decided when it is executed. So any subset of its lines is again a
// schedule. docs/reference/files.md lists every kind of line. An example:
//
//   # workload=cart nodes=5 … seed=7           the header: settings, as command-line flags would give them
//   # version=1                                the version of this format
//   @1.200s p3 cart.add cart:17 milk 2 via n2  client 3 sends an operation to n2
//   @1.500s partition halves n1|n2,n3 n1>n2 …  the shape and the sides (for readers), then the directed cuts
//   @4.000s heal
//   @5.250s kill n2 n4
//   @6.000s restart n2 n4
//   @end tour n1 n2 n3                         the healed cluster must work without each of these nodes
//
// Times count from the start of the main phase, with a precision of one millisecond.
#pragma once

#include <expected>
#include <string>
#include <string_view>
#include <vector>

#include "nemesis/action.h"
#include "workloads/workload.h"

namespace nemesis {

// An operation as written in a schedule. It lacks the parts that depend on what its client has seen;
// workloads::Workload::bind fills those in at run time.
struct OperationEvent {
  Millis at{0};
  int client = 0;
  workloads::Operation operation;
  std::string node;  // the node to ask first; empty for the client's own node
};
std::string to_line(const OperationEvent& event);

struct Schedule {
  std::string header;  // the schedule's first comment without the leading "# ", or empty
  std::vector<FaultEvent> faults;
  std::vector<OperationEvent> operations;
  std::vector<std::string> tour = {};  // the nodes that the tour may cut off; empty if the run has no tour
};
std::string to_line(const FaultEvent& event);
// Writes faults and operations sorted by time. At equal times, faults come first.
std::string to_text(const Schedule& schedule);
// Parses a schedule, and sorts its events by time. An error names the line and what was expected there.
std::expected<Schedule, std::string> parse_schedule(std::string_view bytes);

}  // namespace nemesis

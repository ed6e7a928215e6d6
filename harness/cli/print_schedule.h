// Prints a schedule on the terminal: a short one whole, and of a long one the faults.
#pragma once

#include <fmt/format.h>

#include <sstream>
#include <string>

#include "harness/report/terminal.h"
#include "harness/report/text.h"
#include "nemesis/schedule.h"

namespace harness {

inline void print_schedule(Terminal& terminal, nemesis::Schedule schedule) {
  constexpr size_t kMaxLines = 18, kMaxFaults = 40;
  const size_t operations = schedule.operations.size(), faults = schedule.faults.size();
  // Without faults, the first operations are all that there is to show.
  if (operations + faults > kMaxLines) schedule.operations.resize(faults == 0 ? kMaxLines : 0);
  if (faults > kMaxFaults) schedule.faults.resize(kMaxFaults);
  std::istringstream lines(nemesis::to_text(schedule));
  for (std::string line; std::getline(lines, line);)
    terminal.print_line("      " + terminal.paint(Colour::kDim, wrap(line, 8)));
  const size_t more_operations = operations - schedule.operations.size(), more_faults = faults - schedule.faults.size();
  if (more_operations + more_faults == 0) return;
  terminal.print_line(fmt::format("      … and {} {} of operations{}", more_operations,
                                  more_operations == 1 ? "line" : "lines",
                                  more_faults == 0 ? "" : fmt::format(", and {} more of faults", more_faults)));
}

}  // namespace harness

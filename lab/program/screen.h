// The text of a failure in the terminal. That of `lab check` fits on one screen, with the steps and the commands.
#pragma once

#include <string>
#include <vector>

#include "lab/program/attempt.h"

namespace harness::lab {

using Lines = std::vector<std::string>;

// The first lines of a text, indented and wrapped. Comment lines, such as the header of a schedule, are left out.
Lines indented(const std::string& text);

// What the run tests, its schedule, its story, and the explanation, each after an empty line. If there is no schedule,
// the explanation comes first. A `brief` text has only the start of the schedule.
Lines failure_lines(const Attempt& attempt, bool brief);

// The lines that `lab check` prints for a step that is kept.
int height_of_kept(const Attempt& attempt);
// The lines that are left for the attempt's story, when those of the earlier steps are taken.
int room_for_story(const Attempt& attempt, int lines_taken);

}  // namespace harness::lab

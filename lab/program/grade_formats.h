// Writes grades in formats that other programs read: Gradescope, and spreadsheets.
#pragma once

#include <string>
#include <vector>

#include "checkers/value.h"
#include "lab/program/grader.h"

namespace harness::lab {

// "2/2", "0/2", or "?/2" for a step that is undecided.
std::string points_of(const StepGrade& step);

// Says how many points are undecided, and then Grade::problem. Empty if there is nothing to say.
std::string remark_on(const Grade& grade);
// For a table of marks: the first line of that, or else why no step was passed.
std::string short_remark_on(const Grade& grade);

// A sentence for the teacher about Grade::copy_of, or "".
std::string remark_on_copy(const Grade& grade);

// Returns "" if the story already begins with the explanation, as that of a failed invariant does.
std::string explanation_beside_story(const Attempt& attempt);

// A grade in the format of Gradescope's results.json. `visibility` says when students see the tests.
checkers::Value to_value(const Grade& grade, const Exercise& exercise, const std::string& visibility);

// Returns the results.json that Gradescope expects from an autograder. `grade` is the result with the hidden seed, and
// determines the points. `check` is the result with the public seed, and is shown to students at once. Only the teacher
// sees the warnings.
checkers::Value to_autograder_results(const Grade& check, const Grade& grade, const Exercise& exercise,
                                      const std::string& visibility, const std::vector<std::string>& warnings);

// The grades as CSV: a header line, then a line for each grade.
std::string to_csv(const std::vector<Grade>& grades, const Exercise& exercise, uint64_t seed);

}  // namespace harness::lab

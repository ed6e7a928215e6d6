// Grades the exercise that needs no programming. Each student examines a run with a personal seed, and answers
// questions about one lost item.
#pragma once

#include "lab/program/attempt.h"

namespace harness::lab {

// Checks the student's answer to one step's question. The first of the step's `flags` is the answer's key in
// answers.toml, such as `lost` in lost = "cart:3 milk". The other flags configure the run that the question is about.
Attempt check_answer(const StepContext& context, const Step& step);

// The file of a work folder that holds the student's schedule. Grading makes its own copy.
inline constexpr const char* kPersonalSchedule = "evening.txt";

// Returns the exercise's schedule, in which each {a|b|c} is replaced by the alternative that the student's name
// selects.
std::string schedule_for(const Exercise& exercise, const std::string& student);

// Derives the seed of a student's run from the student's name, so that copied answers are wrong.
uint64_t seed_of(const std::string& student);

}  // namespace harness::lab

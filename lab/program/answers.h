// Grades the exercise that needs no programming. Each student examines a run with a personal seed, and answers
// questions about one lost item.
#pragma once

#include "lab/program/attempt.h"

namespace harness::lab {

// Checks the student's answer to one step's question. The first of the step's `flags` is the answer's key in
// answers.toml, such as `lost` in lost = "cart:3 milk". The other flags configure the run that the question is about.
Attempt check_answer(const StepContext& context, const Step& step);

// Derives the seed of a student's run from the student's name, so that copied answers are wrong.
uint64_t seed_of(const std::string& student);

}  // namespace harness::lab

// The exercise without a program: each student examines a personal run, and writes down what happened to one item.
#pragma once

#include "harness/lab/attempt.h"

namespace harness::lab {

// Checks the student's answer to the question of one step. The step's `flags` hold the name of the answer, followed by
// the flags of the run that the question is about. The answers are in answers.toml, for example lost = "cart:3 milk".
Attempt check_answer(const StepContext& context, const Step& step);

// The seed of a student's personal run. It depends on the name, so that a friend's answers do not fit.
uint64_t seed_of(const std::string& student);

}  // namespace harness::lab

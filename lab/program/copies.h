// Recognises submissions that are the lab's own programs: a reference solution, or the starter of a later exercise.
#pragma once

#include <string>
#include <vector>

#include "lab/program/bundle.h"
#include "lab/program/exercise.h"
#include "lab/program/fingerprint.h"
#include "lab/program/work.h"

namespace harness::lab {

// A program of the lab that solves an exercise.
struct Original {
  std::string name;  // "the starter of exercise 19"
  Fingerprint fingerprint;
};

// Those that the exercise's lab has; an export has no reference solutions. An original that cannot be told from the
// exercise's own starter is left out.
std::vector<Original> originals_of(const Exercise& exercise);

// Adds the fingerprints of the originals, so that a lab with this exercise alone still recognises them.
void add_originals(Bundle& bundle, const Exercise& exercise);

// Of the source files in the work folder and below it, except hidden ones. Call it before the build.
Fingerprint fingerprint_of(const Work& work);

// The name of the longest original whose statements are all in the submission, or "".
std::string copied_original(const Fingerprint& submission, const std::vector<Original>& originals);

}  // namespace harness::lab

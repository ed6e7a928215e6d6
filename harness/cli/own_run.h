// Tells the user's own runs from those that were received. A schedule may name a program, which is announced before it
// starts; that is needless if the user has started the same program for this very run.
//
// The folder of such a run gets a mark that lists its programs, the working directory, and the folder's inode and time
// of creation. A copy of the folder has other ones, and nobody can know them in advance, so a mark cannot be sent
// along.
#pragma once

#include <filesystem>
#include <vector>

#include "harness/settings/run_flags.h"

namespace harness {

// True if the flag names a program, a library or a target file. Shipped targets are the harness's own.
bool names_code(const Flag& flag);

// Marks the folder of a run or a search that had these flags. Errors are ignored: without a mark the user is asked.
void mark_as_own(const std::filesystem::path& folder, const std::vector<Flag>& flags);

// True if `schedule` lies in or below a folder that was marked with `flag`, from the present working directory.
bool is_own(const std::filesystem::path& schedule, const Flag& flag);

}  // namespace harness

// Tells the user's own runs from those that were received. A schedule may name a program, which starts only if the
// command line names it too, or if the user has started the same program for this very run.
//
// The folder of such a run gets a mark that lists its programs, the working directory, and the folder's inode and time
// of creation. A copy of the folder has other ones, and nobody can know them in advance, so a mark cannot be sent
// along.
#pragma once

#include <CLI/CLI.hpp>
#include <filesystem>
#include <vector>

#include "harness/settings/run_flags.h"

namespace harness {

// True if the flag names a program, a library or a target file. Shipped targets are the harness's own.
bool names_code(const Flag& flag);

// Adds every such flag to a command that replays schedules, except those that it has already. `typed` gets their
// values.
void add_code_flags(CLI::App& app, TypedFlags& typed);

// Marks the folder of a run or a search that had these flags. Errors are ignored: without a mark a replay needs the
// flags.
// The mark holds for replays that start in `working_directory`.
void mark_as_own(const std::filesystem::path& folder, const std::vector<Flag>& flags,
                 const std::filesystem::path& working_directory = ".");

// True if `schedule` lies in or below a folder that was marked with `flag`, from the present working directory.
bool is_own(const std::filesystem::path& schedule, const Flag& flag);

}  // namespace harness

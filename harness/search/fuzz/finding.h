// The folder of a failure that a search has found.
#pragma once

#include <expected>
#include <filesystem>
#include <string>

#include "harness/search/fuzz/play.h"

namespace harness {

// The first violation of this class. If the checker cites none, the explanation is its summary.
checkers::Witness first_witness(const FailureClass& failure, const checkers::Judgement& judgement);

// Runs `settings`, and leaves in `directory` the files of a run, explanation.txt and story.txt.
// Writes nothing if `directory` is empty.
std::expected<Played, std::string> play_and_keep(const RunSettings& settings, const System& system,
                                                 const FailureClass& failure, const std::filesystem::path& directory,
                                                 bool is_shrunk = false);

// Runs `settings`, which have ended with an error, and leaves in the new `directory` their faults and the logs.
void keep_failed_run(const RunSettings& settings, const System& system, const std::filesystem::path& directory);

// Leaves in `directory` the smallest schedule so far, and removes the files of a run, which would not fit it.
std::expected<void, std::string> keep_schedule(const nemesis::Schedule& schedule,
                                               const std::filesystem::path& directory);

// Replaces the file in one step, so that a process that is killed leaves a complete file.
std::expected<void, std::string> replace_file(const std::filesystem::path& path, const std::string& text);

// The command that shrinks further what a simulated shrinking has left in `directory`.
std::string command_to_shrink_further(const std::filesystem::path& directory);

// The command that repeats the run that play_and_keep() has left in `directory`.
std::string command_to_repeat(const std::filesystem::path& directory);

}  // namespace harness

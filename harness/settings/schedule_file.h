// Reads the schedule that a user names: a file, or the folder of a run.
#pragma once

#include <expected>
#include <filesystem>
#include <string>

#include "nemesis/schedule.h"

namespace harness {

// For the folder of a run, the schedule file in it. Any other path is returned unchanged.
std::filesystem::path schedule_file(const std::filesystem::path& path);

// The error names the file and the reason.
std::expected<nemesis::Schedule, std::string> read_schedule(const std::filesystem::path& path);

}  // namespace harness

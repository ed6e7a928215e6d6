// Schedules as users name them.
#pragma once

#include <filesystem>
#include <string>
#include <tl/expected.hpp>

#include "nemesis/schedule.h"

namespace harness {

// The schedule in the folder of a run; any other path as it is.
std::filesystem::path schedule_file(const std::filesystem::path& path);

// Of a file, or of the folder of a run. The error names the file and the reason.
tl::expected<nemesis::Schedule, std::string> read_schedule(const std::filesystem::path& path);

}  // namespace harness

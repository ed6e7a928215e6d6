// A store that a target file describes.
#pragma once

#include <expected>
#include <filesystem>
#include <memory>

#include "harness/systems/system.h"

namespace harness {

std::expected<std::unique_ptr<System>, std::string> make_program_target(const std::filesystem::path& file);

}  // namespace harness

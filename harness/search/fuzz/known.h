// The findings that a user has listed as known (docs/guides/nightly.md).
#pragma once

#include <filesystem>
#include <string>
#include <tl/expected.hpp>
#include <vector>

#include "harness/search/fuzz/play.h"

namespace harness {

struct KnownFindings {
  std::vector<std::string> lines;  // names as to_text() writes them, in which * stands for any text

  static tl::expected<KnownFindings, std::string> read(const std::filesystem::path& file);  // "" lists none
  static bool matches(const std::string& line, const FailureClass& failure);
  bool has(const FailureClass& failure) const;
};

}  // namespace harness

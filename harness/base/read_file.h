// Reads a whole file.
#pragma once

#include <expected>
#include <filesystem>
#include <fstream>
#include <string>

#include "harness/base/system_calls.h"

namespace harness {

// The error names the file and gives the system's reason.
inline std::expected<std::string, std::string> read_file(const std::filesystem::path& file) {
  std::ifstream in(file, std::ios::binary);
  std::string bytes;
  for (char part[16 << 10]; in.read(part, sizeof part).gcount() > 0;)
    bytes.append(part, static_cast<size_t>(in.gcount()));
  if (!in.eof()) return errno_error("cannot read " + file.string());
  return bytes;
}

}  // namespace harness

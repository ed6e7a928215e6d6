// The findings that a user has listed as known (docs/guides/nightly.md).
#pragma once

#include <expected>
#include <filesystem>
#include <string>
#include <string_view>
#include <vector>

#include "harness/search/fuzz/failure.h"

namespace harness {

// Reads the file of --known; "" lists none. Each name is "SUBJECT: TEXT", where the subject is a checker or, for `fuzz
// reconcile`, a data type. `is_name` accepts other lines. `example` is a name, for the error.
std::expected<std::vector<std::string>, std::string> read_known_names(const std::filesystem::path& file,
                                                                      bool (*is_subject)(const std::string&),
                                                                      std::string_view example,
                                                                      bool (*is_name)(const std::string&) = nullptr);

// Whether a line of such a file fits a name. A * in the line stands for any text, unless it follows a backslash.
bool fits_line(const std::string& line, const std::string& name);

struct KnownFindings {
  std::vector<std::string> lines;  // names as to_text() writes them

  static std::expected<KnownFindings, std::string> read(const std::filesystem::path& file);
  static bool matches(const std::string& line, const FailureClass& failure);
  bool has(const FailureClass& failure) const;  // never for one that is unnamed
  bool names_faults() const;                    // some line says what its finding needs
  bool lists(const std::string& name) const;
};

}  // namespace harness

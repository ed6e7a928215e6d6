#include "harness/search/fuzz/known.h"

#include <fmt/format.h>
#include <fnmatch.h>

#include <algorithm>
#include <functional>
#include <sstream>

#include "checkers/explain.h"
#include "checkers/formats/syntax/text_input.h"
#include "checkers/verdict.h"
#include "harness/base/printable.h"
#include "harness/base/read_file.h"

namespace harness {

bool fits_line(const std::string& line, const std::string& name) {
  std::string pattern;
  for (const char c : line) pattern += c == '*' && !pattern.ends_with('\\') ? std::string("*") : std::string{'\\', c};
  return ::fnmatch(pattern.c_str(), singly_spaced(name).c_str(), 0) == 0;
}

std::expected<std::vector<std::string>, std::string> read_known_names(const std::filesystem::path& file,
                                                                      bool (*is_subject)(const std::string&),
                                                                      std::string_view example,
                                                                      bool (*is_name)(const std::string&)) {
  std::vector<std::string> names;
  if (file.empty()) return names;
  const auto bytes = read_file(file);
  if (!bytes) return std::unexpected("--known: " + bytes.error());
  const auto utf8 = checkers::as_utf8(*bytes);
  if (!utf8) return std::unexpected("--known: " + utf8.error());
  std::istringstream text(*utf8);
  int number = 0;
  for (std::string line; std::getline(text, line);) {
    ++number;
    line = singly_spaced(line);
    if (line.empty() || line.starts_with('#')) continue;
    const std::string subject = line.substr(0, line.find(": "));
    const bool has_subject = subject != line && (subject.find('*') != std::string::npos || is_subject(subject));
    if (!has_subject && !(is_name != nullptr && is_name(line))) {
      return std::unexpected(fmt::format(
          R"(--known: {}: line {}: expected the name of a finding as a search prints it, such as "{}", but got "{}")",
          file.string(), number, example, on_one_line(checkers::excerpt(line))));
    }
    names.push_back(line);
  }
  return names;
}

std::expected<KnownFindings, std::string> KnownFindings::read(const std::filesystem::path& file) {
  const auto is_checker = [](const std::string& word) {
    return std::ranges::count(checkers::all_checkers(), word, &checkers::CheckerInfo::name) > 0;
  };
  const auto is_name = [](const std::string& line) {
    return symptom_titled(singly_spaced(line.substr(0, line.find_first_of("(*")))) ||
           (line.starts_with('*') && line.contains(kNeeds)) || line.starts_with("rule ");
  };
  return read_known_names(file, is_checker, "set: lost addition", is_name)
      .transform([](std::vector<std::string> names) { return KnownFindings{std::move(names)}; });
}

// A line may leave out the brackets, or name the checker and its anomaly.
bool KnownFindings::matches(const std::string& line, const FailureClass& failure) {
  const std::string names[] = {
      to_text(failure), title_of(failure), to_text(failure.as_checked()),
      failure.checker + ": " + failure.anomaly + (failure.signature.empty() ? "" : ": ") + failure.signature};
  return !failure.is_unnamed() && std::ranges::any_of(names, std::bind_front(fits_line, line));
}

bool KnownFindings::names_faults() const {
  return std::ranges::any_of(lines, [](const std::string& line) { return line.contains(kNeeds); });
}

bool KnownFindings::lists(const std::string& name) const {
  return std::ranges::any_of(lines, [&name](const std::string& line) { return fits_line(line, name); });
}

bool KnownFindings::has(const FailureClass& failure) const {
  return std::ranges::any_of(lines, [&failure](const std::string& line) { return matches(line, failure); });
}

}  // namespace harness

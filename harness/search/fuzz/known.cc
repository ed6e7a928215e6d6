#include "harness/search/fuzz/known.h"

#include <fmt/format.h>
#include <fnmatch.h>

#include <algorithm>
#include <sstream>

#include "checkers/explain.h"
#include "checkers/formats/syntax/text_input.h"
#include "harness/base/printable.h"
#include "harness/base/read_file.h"

namespace harness {

tl::expected<KnownFindings, std::string> KnownFindings::read(const std::filesystem::path& file) {
  KnownFindings known;
  if (file.empty()) return known;
  const auto bytes = read_file(file);
  if (!bytes) return tl::unexpected("--known: " + bytes.error());
  std::istringstream raw(*bytes);
  std::istringstream text(checkers::TextInput(raw).all());
  int number = 0;
  for (std::string line; std::getline(text, line);) {
    ++number;
    line = singly_spaced(line);
    if (line.empty() || line.starts_with('#')) continue;
    const auto begins_it = [&line](const checkers::CheckerInfo& each) {
      return line.starts_with(std::string(each.name) + ": ");
    };
    if (std::ranges::none_of(checkers::all_checkers(), begins_it)) {
      return tl::unexpected(fmt::format(
          R"(--known: {}: line {}: expected the name of a finding as a search prints it, such as "set: lost addition", but got "{}")",
          file.string(), number, on_one_line(checkers::excerpt(line))));
    }
    known.lines.push_back(line);
  }
  return known;
}

bool KnownFindings::matches(const std::string& line, const FailureClass& failure) {
  std::string pattern;
  for (const char c : line) pattern += c == '*' ? std::string("*") : std::string{'\\', c};
  const auto fits = [&pattern](const std::string& name) {
    return ::fnmatch(pattern.c_str(), singly_spaced(name).c_str(), 0) == 0;
  };
  return fits(to_text(failure)) || fits(to_text(failure.symptom())) ||
         fits(failure.checker + ": " + failure.anomaly + (failure.signature.empty() ? "" : ": ") + failure.signature);
}

bool KnownFindings::has(const FailureClass& failure) const {
  return std::ranges::any_of(lines, [&failure](const std::string& line) { return matches(line, failure); });
}

}  // namespace harness

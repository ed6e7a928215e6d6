#include "lab/program/includes.h"

#include <fmt/format.h>

#include <algorithm>
#include <regex>
#include <set>
#include <sstream>

namespace harness::lab {

namespace {

// The name in the line's marker, or "".
std::string file_included_by(const std::string& line) {
  static const std::regex kInclude(R"((?:#|//) \[include (\S+)\]$)");
  std::smatch match;
  return line.ends_with(']') && std::regex_search(line, match, kInclude) ? match.str(1) : "";
}

bool is_import(const std::string& line) {
  constexpr std::string_view kBeginnings[] = {"import ", "from ", "package ", "#include "};
  return std::ranges::any_of(kBeginnings, [&line](std::string_view each) { return line.starts_with(each); });
}

std::string without_imports_of(const std::string& source, const std::string& included) {
  std::string text;
  std::istringstream lines(included);
  for (std::string line; std::getline(lines, line);) {
    const bool is_repeated =
        !file_included_by(line).empty() || (is_import(line) && source.find("\n" + line + "\n") != std::string::npos);
    if (!is_repeated && !(line.empty() && text.empty())) text += line + "\n";
  }
  return text;
}

}  // namespace

std::expected<void, std::string> resolve_includes(Bundle& files) {
  const Bundle originals = files;
  std::set<std::string> included;
  for (const auto& [name, source] : originals) {
    std::string text;
    std::istringstream lines(source);
    for (std::string line; std::getline(lines, line);) {
      const std::string other = file_included_by(line);
      if (other.empty()) {
        text += line + "\n";
        continue;
      }
      const auto file = originals.find(other);
      if (file == originals.end() || file->first == name)
        return std::unexpected(fmt::format("{} includes {}, which is no other source file there", name, other));
      text += without_imports_of(source + text, file->second);
      included.insert(file->first);
    }
    files[name] = text;
  }
  for (const std::string& name : included) files.erase(name);
  return {};
}

}  // namespace harness::lab

#include "harness/base/nearest.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cctype>

namespace harness {

namespace {

// How many letters must be added, dropped, changed or swapped with their neighbour to turn `a` into `b`.
size_t edit_distance(std::string_view a, std::string_view b) {
  std::vector<std::vector<size_t>> edits(a.size() + 1, std::vector<size_t>(b.size() + 1));
  for (size_t i = 0; i <= a.size(); ++i) {
    for (size_t j = 0; j <= b.size(); ++j) {
      if (i == 0 || j == 0) {
        edits[i][j] = i + j;
        continue;
      }
      const size_t changed = a[i - 1] == b[j - 1] ? 0 : 1;
      edits[i][j] = std::min({edits[i - 1][j] + 1, edits[i][j - 1] + 1, edits[i - 1][j - 1] + changed});
      const bool swapped = i > 1 && j > 1 && a[i - 1] == b[j - 2] && a[i - 2] == b[j - 1];
      if (swapped) edits[i][j] = std::min(edits[i][j], edits[i - 2][j - 2] + 1);
    }
  }
  return edits[a.size()][b.size()];
}

// Returns the name in lower case, and without the dashes of a flag.
std::string bare_name(std::string_view name) {
  std::string bare(name.substr(std::min(name.find_first_not_of('-'), name.size())));
  for (char& c : bare) c = static_cast<char>(std::tolower(static_cast<unsigned char>(c)));
  return bare;
}

}  // namespace

std::string nearest_name(std::string_view typed, const std::vector<std::string>& names) {
  constexpr size_t kLongestName = 100, kShortestPart = 3;
  const std::string word = bare_name(typed.substr(0, kLongestName));
  std::string nearest, containing;
  size_t fewest_edits = std::min<size_t>(word.size() / 3, 2) + 1;  // a short word is allowed fewer edits
  for (const std::string& name : names) {
    const std::string bare = bare_name(name);
    if (const size_t edits = edit_distance(word, bare); edits < fewest_edits) {
      fewest_edits = edits;
      nearest = name;
    }
    const bool contains = word.size() >= kShortestPart && (bare.starts_with(word) || bare.ends_with(word));
    if (contains && (containing.empty() || name.size() < containing.size())) containing = name;
  }
  return nearest.empty() ? containing : nearest;
}

std::string choices_for(std::string_view typed, const std::vector<std::string>& names) {
  const std::string name = nearest_name(typed, names);
  if (!name.empty() && names.size() == 1) return "did you mean " + name + "?";
  return fmt::format("{}choose from {}", name.empty() ? "" : "did you mean " + name + "? Otherwise ",
                     fmt::join(names, ", "));
}

std::string did_you_mean(std::string_view typed, const std::vector<std::string>& names) {
  const std::string name = nearest_name(typed, names);
  return name.empty() ? "" : "; did you mean " + name + "?";
}

}  // namespace harness

#include "node/commands/config.h"

#include <algorithm>
#include <cctype>

#include "node/settings/settings.h"
#include "node/wire/command.h"
#include "node/wire/replies.h"
#include "node/wire/resp.h"

namespace node {

// Matches `text` against a glob pattern. On a mismatch, goes back to the last `*` and lets the `*` match one more
// character.
bool matches(std::string_view pattern, std::string_view text) {
  const auto same = [](char a, char b) {
    return a == '?' || std::tolower(static_cast<unsigned char>(a)) == std::tolower(static_cast<unsigned char>(b));
  };
  size_t at = 0, star = std::string_view::npos, retry = 0;
  for (size_t i = 0; i < text.size();) {
    if (at < pattern.size() && pattern[at] == '*') {
      star = at++;
      retry = i;
    } else if (at < pattern.size() && same(pattern[at], text[i])) {
      ++at;
      ++i;
    } else if (star != std::string_view::npos) {
      at = star + 1;
      i = ++retry;
    } else {
      return false;
    }
  }
  return pattern.find_first_not_of('*', at) == std::string_view::npos;
}

std::string config_command(const Options& options, const Words& words) {
  if (to_upper(words[1]) != "GET")
    return error_reply("CONFIG GET pattern ...; a node is told its settings at its start");
  auto all = settings(options);
  // Add the short names n, r and w, and two settings that Redis tools ask for.
  all.insert(all.end(), {{"n", std::to_string(options.replicas)},
                         {"r", std::to_string(options.read_quorum)},
                         {"w", std::to_string(options.write_quorum)},
                         {"save", ""},
                         {"appendonly", "no"}});
  std::vector<std::string> found;
  for (const auto& [name, value] : all) {
    const auto fits = [&of = name](const std::string& pattern) { return matches(pattern, of); };
    if (std::any_of(words.begin() + 2, words.end(), fits)) found.insert(found.end(), {name, value});
  }
  std::string resp;
  resp::words(resp, found);
  return resp;
}

}  // namespace node

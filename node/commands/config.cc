#include "node/commands/config.h"

#include <fnmatch.h>

#include <algorithm>

#include "node/settings/settings.h"
#include "node/wire/command.h"
#include "node/wire/replies.h"
#include "node/wire/resp.h"

namespace node {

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
    const auto fits = [&of = name](const std::string& pattern) {
      return fnmatch(pattern.c_str(), of.c_str(), FNM_CASEFOLD) == 0;
    };
    if (std::any_of(words.begin() + 2, words.end(), fits)) found.insert(found.end(), {name, value});
  }
  std::string resp;
  resp::words(resp, found);
  return resp;
}

}  // namespace node

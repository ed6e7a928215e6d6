// A store for raft.toml, on which searches are measured. Each of its bugs damages only a follower, so no client notices
// before that node leads or is needed for a majority. BUG.txt is a schedule that shows the bug.
#include <cstdio>
#include <ranges>

#include "tests/bench/raft_server/raft.h"

int main(int argc, char** argv) {
  using namespace raft_server;
  const std::map<std::string, Bug> bugs{{"none", Bug::kNone},
                                        {"commits-stale", Bug::kCommitsStale},
                                        {"refuses-snapshot", Bug::kRefusesSnapshot},
                                        {"merges-snapshot", Bug::kMergesSnapshot},
                                        {"stops-appending", Bug::kStopsAppending},
                                        {"never-campaigns", Bug::kNeverCampaigns}};
  const auto usage = [&bugs] {
    std::fputs("usage: raft-server NUMBER IP:PORT,... FOLDER BUG\nNUMBER counts the addresses from 1. BUG is one of:",
               stderr);
    for (const auto& [name, bug] : bugs) std::fprintf(stderr, " %s", name.c_str());
    std::fputs("\n", stderr);
    return 2;
  };
  if (argc != 5 || !bugs.contains(argv[4])) return usage();
  const int64_t self = to_number(argv[1]);
  const auto addresses = std::string_view(argv[2]) | std::views::split(',') | std::ranges::to<Words>();
  if (self < 1 || self > std::ssize(addresses)) return usage();

  Raft raft(self, addresses, argv[3], bugs.at(argv[4]));
  while (true) raft.step();
}

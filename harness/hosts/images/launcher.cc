#include "harness/hosts/images/launcher.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <sstream>

#include "harness/base/program.h"

namespace harness {

std::vector<std::string> ImageLaunch::command_line() const {
  std::vector<std::string> words = {image_program(),
                                    joins_node ? "exec" : "start",
                                    place,
                                    folder,
                                    data,
                                    data_in_image,
                                    fmt::format("{} {}", user.id, fmt::join(user.groups, " ")),
                                    working_directory};
  words.insert(words.end(), environment.begin(), environment.end());
  words.emplace_back("--");
  words.insert(words.end(), program.begin(), program.end());
  return words;
}

std::optional<ImageLaunch> ImageLaunch::parse(const std::vector<std::string>& argv) {
  constexpr int kFixedWords = 8;
  if (argv.size() <= kFixedWords || !argv[0].ends_with("harness-image") || (argv[1] != "start" && argv[1] != "exec"))
    return std::nullopt;
  const auto dashes = std::find(argv.begin() + kFixedWords, argv.end(), "--");
  ImageUser user{.groups = {}};
  std::istringstream ids(argv[6]);
  ids >> user.id;
  for (gid_t group = 0; ids >> group;) user.groups.push_back(group);
  if (argv.end() - dashes < 2 || user.groups.empty()) return std::nullopt;
  return ImageLaunch{.joins_node = argv[1] == "exec",
                     .place = argv[2],
                     .folder = argv[3],
                     .data = argv[4],
                     .data_in_image = argv[5],
                     .user = user,
                     .working_directory = argv[7],
                     .environment = {argv.begin() + kFixedWords, dashes},
                     .program = {dashes + 1, argv.end()}};
}

std::filesystem::path image_program() { return this_program().parent_path() / "harness-image"; }

}  // namespace harness

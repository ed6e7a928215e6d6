#include "harness/settings/schedule_file.h"

#include <fmt/format.h>

#include <cerrno>
#include <fstream>
#include <sstream>
#include <system_error>

namespace harness {

std::filesystem::path schedule_file(const std::filesystem::path& path) {
  std::error_code ignored;
  return std::filesystem::is_directory(path, ignored) ? path / "schedule.txt" : path;
}

tl::expected<nemesis::Schedule, std::string> read_schedule(const std::filesystem::path& path) {
  const std::string file = schedule_file(path).string();
  std::ifstream in(file, std::ios::binary);
  in.peek();  // some things can be opened, but not read
  if (!in.is_open() || in.bad()) {
    return tl::unexpected(fmt::format("cannot read {}: {}", file, std::generic_category().message(errno)));
  }
  std::ostringstream text;
  text << in.rdbuf();
  auto schedule = nemesis::parse_schedule(text.str());
  if (!schedule) return tl::unexpected(fmt::format("{}: {}", file, schedule.error()));
  if (schedule->header.empty() && schedule->faults.empty() && schedule->operations.empty()) {
    return tl::unexpected(fmt::format("{}: there is no schedule in it", file));
  }
  return schedule;
}

}  // namespace harness

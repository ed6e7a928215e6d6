#include "harness/session/results/store.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <limits.h>
#include <time.h>
#include <unistd.h>

#include <system_error>

namespace harness {

namespace fs = std::filesystem;

namespace {

std::string reason(const fs::path& path, const std::error_code& error) {
  return fmt::format("cannot write {}: {}", path.string(), error.message());
}

// Points the link `name` to `target` in one step, so that readers always find a link. Errors are ignored, because a
// run does not need the link. A file of that name is the user's, and stays.
void point_link(const fs::path& store, const std::string& name, const fs::path& target) {
  std::error_code ignored;
  if (const auto old = fs::symlink_status(store / name, ignored); fs::exists(old) && !fs::is_symlink(old)) return;
  fs::path fresh = store / fmt::format(".latest.{}", getpid());
  fs::remove(fresh, ignored);
  fs::create_directory_symlink(target, fresh, ignored);
  if (ignored) return;
  fs::rename(fresh, store / name, ignored);
  if (ignored) fs::remove(fresh, ignored);
}

std::expected<fs::path, std::string> create_linked_directory(const fs::path& store, const std::string& name,
                                                             std::chrono::system_clock::time_point when,
                                                             const std::vector<std::string>& links) {
  std::error_code error;
  fs::path root = fs::absolute(store, error).lexically_normal();
  if (error) return std::unexpected(reason(store, error));
  fs::create_directories(root / name, error);
  if (error) return std::unexpected(reason(root / name, error));
  // Two runs may start in the same millisecond. If the folder's name is taken, try the next millisecond.
  for (int attempt = 0; attempt < 1000; ++attempt, when += std::chrono::milliseconds(1)) {
    fs::path relative = fs::path(name) / timestamp(when);
    if (fs::create_directory(root / relative, error)) {
      for (const std::string& link : links) point_link(root, link, relative);
      return root / relative;
    }
    if (error) break;
  }
  if (!error) error = std::make_error_code(std::errc::file_exists);
  return std::unexpected(reason(root / name / timestamp(when), error));
}

}  // namespace

std::string run_name(const std::string& workload, const std::vector<std::string>& nemeses) {
  std::string name = workload;
  for (const std::string& nemesis : nemeses) name += "-" + nemesis;
  return name.substr(0, NAME_MAX);  // a name that lists all nemeses would exceed NAME_MAX
}

std::string timestamp(std::chrono::system_clock::time_point when) {
  using namespace std::chrono;
  const time_t whole = system_clock::to_time_t(floor<seconds>(when));
  tm utc{};
  char text[32] = "";
  strftime(text, sizeof text, "%Y%m%dT%H%M%S", gmtime_r(&whole, &utc));
  return fmt::format("{}.{:03}Z", text, duration_cast<milliseconds>(when - floor<seconds>(when)).count());
}

std::expected<fs::path, std::string> create_run_directory(const fs::path& store, const std::string& name,
                                                          std::chrono::system_clock::time_point when) {
  return create_linked_directory(store, name, when, {"latest"});
}

std::expected<fs::path, std::string> create_other_directory(const fs::path& store, const std::string& name) {
  std::vector links = {"latest-" + name};
  if (std::error_code ignored; !fs::exists(store / "latest/history.jsonl", ignored)) links.emplace_back("latest");
  return create_linked_directory(store, name, std::chrono::system_clock::now(), links);
}

std::expected<void, std::string> write_file_in_parts(const fs::path& file,
                                                     const std::function<void(const WritePart&)>& produce) {
  const int fd = open(file.c_str(), O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0666);
  int error = fd < 0 ? errno : 0;
  if (fd >= 0) {
    produce([&](std::string_view part) {
      while (!part.empty() && error == 0) {
        const ssize_t written = write(fd, part.data(), part.size());
        if (written >= 0) part.remove_prefix(static_cast<size_t>(written));
        if (written < 0 && errno != EINTR) error = errno;
      }
    });
    if (close(fd) != 0 && error == 0) error = errno;
  }
  if (error != 0) return std::unexpected(reason(file, {error, std::generic_category()}));
  return {};
}

std::expected<void, std::string> write_file(const fs::path& file, std::string_view text) {
  return write_file_in_parts(file, [text](const WritePart& write_part) { write_part(text); });
}

std::string shown(const fs::path& path) {
  std::error_code error;
  fs::path relative = fs::relative(path, error);
  if (error || relative.empty()) return path.string();
  std::string text = relative.string();
  return text.size() < path.string().size() && text.rfind("../..", 0) != 0 ? text : path.string();
}

}  // namespace harness

#include "harness/cli/own_run.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <string>
#include <system_error>

#include "harness/base/read_file.h"
#include "harness/base/shell.h"
#include "harness/session/results/store.h"

namespace harness {

namespace fs = std::filesystem;

namespace {

constexpr const char* kMarkName = ".own-run";
constexpr std::string_view kCodeFlags[] = {"target", "bin", "invariants", "scenario", "mend", "upgrade-from"};

// Returns "" if the folder is another user's, or if its file system does not record times of creation.
std::string identity_of(const fs::path& folder, const fs::path& working_directory = ".") {
  constexpr unsigned kWanted = STATX_UID | STATX_INO | STATX_BTIME;
  struct statx status {};
  if (statx(AT_FDCWD, folder.c_str(), 0, kWanted, &status) != 0) return "";
  if ((status.stx_mask & kWanted) != kWanted || status.stx_uid != geteuid()) return "";
  std::error_code ignored;
  return fmt::format("{}:{}.{}:{}", status.stx_ino, status.stx_btime.tv_sec, status.stx_btime.tv_nsec,
                     fs::canonical(working_directory, ignored).string());
}

bool is_marked(const fs::path& folder, const Flag& flag) {
  constexpr uintmax_t kMaxBytes = 1 << 20;
  std::error_code ignored;  // file_size() fails for anything but a regular file, and then returns the largest number
  if (fs::file_size(folder / kMarkName, ignored) > kMaxBytes) return false;
  const std::vector<std::string> words = words_of(read_file(folder / kMarkName).value_or(""));
  const std::string identity = identity_of(folder);
  return !identity.empty() && !words.empty() && words.front() == identity &&
         std::ranges::count(words, flag.name + "=" + flag.value) > 0;
}

}  // namespace

bool names_code(const Flag& flag) {
  if (flag.name != "target") return std::ranges::count(kCodeFlags, flag.name) > 0;
  return flag.value.ends_with(".toml") || flag.value.find('/') != std::string::npos;
}

void add_code_flags(CLI::App& app, TypedFlags& typed) {
  for (const std::string_view each : kCodeFlags) {
    const std::string name(each);
    if (app.get_option_no_throw("--" + name) != nullptr) continue;
    const auto keep = [&typed, name](const std::string& value) { typed[name] = value; };
    app.add_option_function<std::string>("--" + name, keep, "as for run; a schedule that you received needs it")
        ->type_name(name == "target" ? "SYSTEM"
                    : name == "mend" ? "LIBRARY"
                                     : "PROGRAM")
        ->group("Programs that the schedule names");
  }
}

void mark_as_own(const fs::path& folder, const std::vector<Flag>& flags, const fs::path& working_directory) {
  std::vector<std::string> words = {identity_of(folder, working_directory)};
  for (const Flag& flag : flags) {
    if (names_code(flag) && !flag.value.empty()) words.push_back(flag.name + "=" + flag.value);
  }
  if (!words.front().empty() && words.size() > 1) (void)write_file(folder / kMarkName, command_of(words) + "\n");
}

bool is_own(const fs::path& schedule, const Flag& flag) {
  std::error_code ignored;
  for (fs::path folder = fs::canonical(schedule, ignored).parent_path(); folder.has_relative_path();
       folder = folder.parent_path()) {
    if (is_marked(folder, flag)) return true;
  }
  return false;
}

}  // namespace harness

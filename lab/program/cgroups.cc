#include "lab/program/cgroups.h"

#include <unistd.h>

#include <cerrno>
#include <chrono>
#include <csignal>
#include <fstream>
#include <thread>

#include "harness/base/system_calls.h"

namespace harness::lab {

namespace fs = std::filesystem;

namespace {

constexpr const char* kCgroupMount = "/sys/fs/cgroup";
constexpr const char* kMembers = "cgroup.procs";
constexpr const char* kHandedDown = "cgroup.subtree_control";

bool move_into(const fs::path& group) { return write_proc(group / kMembers, "0"); }

// Returns the word after `name` in a file. Returns `name` itself if it is the last word, and "" if the file does not
// contain it.
std::string word_after(const fs::path& file, const std::string& name) {
  std::ifstream in(file);
  for (std::string word; in >> word;) {
    if (word != name) continue;
    in >> word;
    return word;
  }
  return "";
}

// Kills the processes of a control group, and removes the group. Removal succeeds only after the last process has
// exited. cgroup v1 has no notification for that, so this function polls.
void end_group(const fs::path& group) {
  const auto given_up = std::chrono::steady_clock::now() + std::chrono::seconds(5);
  while (::rmdir(group.c_str()) != 0 && errno == EBUSY && std::chrono::steady_clock::now() < given_up) {
    std::ifstream members(group / kMembers);
    for (pid_t member = 0; members >> member;) {
      if (member > 0 && member != ::getpid()) ::kill(member, SIGKILL);
    }
    std::this_thread::sleep_for(std::chrono::milliseconds(1));
  }
}

}  // namespace

Cgroups::Cgroups() {
  // Lines look like "4:memory:/user.slice". The line for version 2 comes last, and looks like "0::/user.slice".
  std::ifstream lines("/proc/self/cgroup");
  for (std::string line; own_.empty() && std::getline(lines, line);) {
    const size_t path = line.find(":/");
    unified_ = line.starts_with("0::");
    if (unified_ || line.substr(0, path).ends_with(":memory")) {
      own_ = fs::path(kCgroupMount) / (unified_ ? "" : "memory") / line.substr(path + 2);
    }
  }
  const fs::path top = own_ / ("harness-lab-" + std::to_string(::getpid()));
  std::error_code error;
  if (own_.empty() || !fs::exists(own_ / kMembers, error) || !fs::create_directory(top, error)) return;
  top_ = top;
  if (unified_ && !hand_down_memory()) remove();
}

Cgroups::~Cgroups() {
  if (available()) remove();
}

// Enables the cgroup v2 memory controller for the new groups. This process first moves into a child group of its own,
// because in v2 a group that contains processes cannot limit its child groups.
bool Cgroups::hand_down_memory() {
  std::error_code error;
  if (!fs::create_directory(top_ / "grader", error) || !move_into(top_ / "grader")) return false;
  if (word_after(own_ / kHandedDown, "memory").empty()) enabled_ = write_proc(own_ / kHandedDown, "+memory");
  return write_proc(top_ / kHandedDown, "+memory");
}

void Cgroups::remove() {
  if (unified_) {
    write_proc(top_ / kHandedDown, "-memory");
    if (enabled_) write_proc(own_ / kHandedDown, "-memory");
    move_into(own_);
  }
  std::error_code error;
  for (const auto& entry : fs::directory_iterator(top_, error)) {
    if (entry.is_directory(error)) end_group(entry.path());
  }
  end_group(top_);
  top_.clear();
}

void Cgroups::enter(const std::string& group, uint64_t bytes) const {
  const fs::path folder = top_ / group;
  std::error_code error;
  if (!available() || !fs::create_directory(folder, error)) return;
  const std::string most = std::to_string(bytes);
  write_proc(folder / (unified_ ? "memory.max" : "memory.limit_in_bytes"), most);
  // Forbids swapping, if the machine has swap.
  write_proc(folder / (unified_ ? "memory.swap.max" : "memory.memsw.limit_in_bytes"), unified_ ? "0" : most);
  move_into(folder);
}

bool Cgroups::ran_out(const std::string& group) const {
  if (!available()) return false;
  const std::string kills = word_after(top_ / group / (unified_ ? "memory.events" : "memory.oom_control"), "oom_kill");
  return !kills.empty() && kills != "0";
}

}  // namespace harness::lab

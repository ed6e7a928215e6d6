#include "harness/simulation/maelstrom/own_timers.h"

#include <fmt/format.h>
#include <poll.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <algorithm>
#include <fstream>

#include "harness/base/process_tree.h"
#include "harness/base/signals.h"

namespace harness::maelstrom {
namespace {

bool may_wake_by_itself(pid_t process) {
  namespace fs = std::filesystem;
  const fs::path folder = fmt::format("/proc/{}", process);
  std::error_code error;
  // Skips the subreapers: forks of the harness that supervise the programs (base/subreaper.h).
  if (fs::equivalent(folder / "exe", "/proc/self/exe", error)) return false;
  if (std::distance(fs::directory_iterator(folder / "task", error), {}) != 1) return true;
  std::string word;
  std::ifstream(folder / "syscall") >> word;
  return word != std::to_string(SYS_read) && word != std::to_string(SYS_readv) && word != std::to_string(SYS_wait4);
}

}  // namespace

std::optional<Said> written_unasked(Cluster& cluster, std::chrono::milliseconds time) {
  if (cluster.pace().supervises()) return std::nullopt;
  std::vector<pid_t> room(kMostDescendants);
  const std::span<const pid_t> processes = list_descendants(::getpid(), room);
  if (std::none_of(processes.begin(), processes.end(), may_wake_by_itself)) return std::nullopt;
  for (const auto& [number, node] : cluster.running()) {
    if (node->process() != nullptr && node->process()->preloaded_clocks() != nullptr)
      node->process()->preloaded_clocks()->release();
  }
  const auto deadline = std::chrono::steady_clock::now() + time;
  while (std::chrono::steady_clock::now() < deadline && !Signals::interrupted()) {
    std::vector<pollfd> streams;
    for (const auto& [number, node] : cluster.running()) {
      NodeProcess* process = node->process();
      if (process == nullptr || process->closed()) continue;
      std::vector<std::string> lines;
      process->read(lines);
      if (!lines.empty()) return Said{{}, cluster.setup().names[static_cast<size_t>(number)], lines.front()};
      streams.push_back({process->output(), POLLIN, 0});
    }
    if (streams.empty()) break;
    constexpr int kLookMs = 100;
    ::poll(streams.data(), streams.size(), kLookMs);
  }
  return std::nullopt;
}

}  // namespace harness::maelstrom

#include "harness/simulation/maelstrom/rest_detector.h"

#include <dirent.h>
#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cstdlib>
#include <string_view>
#include <utility>

namespace harness::maelstrom {
namespace {

// Files of /proc are kept open for at most this many threads per program, so that a large cluster does not use up our
// descriptors.
constexpr size_t kKeptOpen = 16;

using ProcText = std::array<char, 4096>;

// Reads a thread's file in /proc, through `kept` if that descriptor is open. Returns an empty text if the thread has
// ended.
std::string_view read_again(const Fd& kept, const std::string& folder, const char* name, ProcText& buffer) {
  const Fd opened = kept ? Fd() : open_to_read((folder + name).c_str());
  const ssize_t got = ::pread(kept ? kept.get() : opened.get(), buffer.data(), buffer.size(), 0);
  return {buffer.data(), static_cast<size_t>(std::max<ssize_t>(got, 0))};
}

}  // namespace

RestDetector::RestDetector(const Subprocess& program)
    : program_(program),
      adopted_(open_to_read(fmt::format("/proc/{0}/task/{0}/children", program.subreaper()).c_str())) {}

void RestDetector::list_threads() {
  threads_.clear();
  const std::vector<pid_t> processes = program_.processes();
  processes_ = processes.size();
  for (const pid_t process : processes) {
    const std::string folder = fmt::format("/proc/{}/task", process);
    DIR* tasks = ::opendir(folder.c_str());
    if (tasks == nullptr) continue;
    const size_t first = threads_.size();
    for (const dirent* task = ::readdir(tasks); task != nullptr; task = ::readdir(tasks)) {
      if (task->d_name[0] == '.') continue;
      Thread& thread = threads_.emplace_back();
      thread.folder = fmt::format("{}/{}/", folder, task->d_name);
      thread.first = threads_.size() == first + 1;
      if (threads_.size() > kKeptOpen) continue;
      thread.status = open_to_read((thread.folder + "status").c_str());
      if (thread.first) thread.children = open_to_read((thread.folder + "children").c_str());
    }
    ::closedir(tasks);
  }
}

// Returns true if the program has more processes than at the last list_threads(). It counts the children of every
// thread and of the program's subreaper (base/subreaper.h). A thread's children are recounted only if the thread
// has run since the last count.
bool RestDetector::has_new_processes(const std::vector<long>& turns) {
  ProcText buffer;
  const auto count = [](std::string_view ids) { return static_cast<size_t>(std::count(ids.begin(), ids.end(), ' ')); };
  size_t children = adopted_ ? count(read_again(adopted_, "", "", buffer)) : 0;
  for (size_t i = 0; i < threads_.size(); ++i) {
    Thread& thread = threads_[i];
    if (std::exchange(thread.counted_at, turns[i]) != turns[i]) {
      thread.child_count = count(read_again(thread.children, thread.folder, "children", buffer));
    }
    children += thread.child_count;
  }
  return children > processes_;
}

std::vector<long> RestDetector::turns() {
  std::vector<long> all;
  long there = 0;
  for (const Thread& thread : threads_) {
    ProcText buffer;
    const std::string_view status = read_again(thread.status, thread.folder, "status", buffer);
    if (status.empty()) {  // this thread has ended
      there = 0;
      break;
    }
    const auto field = [&status](std::string_view name) {
      const size_t at = status.find(name);
      return at == std::string_view::npos ? "?" : status.data() + at + name.size();
    };
    // A zombie counts as idle too, because its parent may never reap it.
    if (const char state = *field("\nState:\t"); state != 'S' && state != 'Z') return {};
    if (thread.first) there += std::strtol(field("\nThreads:\t"), nullptr, 10);
    all.push_back(std::strtol(field("\nvoluntary_ctxt_switches:\t"), nullptr, 10) +
                  std::strtol(field("\nnonvoluntary_ctxt_switches:\t"), nullptr, 10));
  }
  if (there == static_cast<long>(threads_.size()) && there > 0) return all;
  list_threads();
  return {};
}

// Takes one sample of the program's threads. The program is idle if all threads are asleep, and none has run since the
// previous sample.
//
// If all are asleep but some have run, it looks for new child processes. A later fork is not missed, because the next
// sample shows that the parent has run.
RestDetector::Look RestDetector::look() {
  std::vector<long> now = turns();
  if (!now.empty() && now == turns_before_) return Look::kRests;
  if (!now.empty() && has_new_processes(now)) {
    list_threads();
    now.clear();
  }
  turns_before_ = std::move(now);
  return turns_before_.empty() ? Look::kBusy : Look::kLookAgain;
}

}  // namespace harness::maelstrom

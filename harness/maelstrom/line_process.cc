#include "harness/maelstrom/line_process.h"

#include <dirent.h>
#include <fcntl.h>
#include <fmt/format.h>
#include <poll.h>
#include <sys/ioctl.h>
#include <sys/mman.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <csignal>
#include <cstdlib>
#include <utility>

namespace harness::maelstrom {

namespace {

constexpr size_t kKeptOpen = 16;  // threads of each program: the files of a whole cluster must not use up ours

Fd open_errors(const std::filesystem::path& log) {
  if (log.empty()) return Fd(::memfd_create("errors", MFD_CLOEXEC));
  return Fd(::open(log.c_str(), O_RDWR | O_CREAT | O_APPEND | O_CLOEXEC, 0644));
}

constexpr std::string_view kNotExecuted =
    "It cannot be executed: a script names its interpreter in its first line, as #!/usr/bin/env python3 does.\n";

using ProcText = std::array<char, 4096>;

// A file of /proc that may have been kept open. Empty if its thread has ended.
std::string_view read_again(const Fd& kept, const std::string& folder, const char* name, ProcText& buffer) {
  const Fd opened = kept ? Fd() : open_to_read((folder + name).c_str());
  const ssize_t got = ::pread(kept ? kept.get() : opened.get(), buffer.data(), buffer.size(), 0);
  return {buffer.data(), static_cast<size_t>(std::max<ssize_t>(got, 0))};
}

}  // namespace

struct LineProcess::Thread {
  std::string folder;  // in /proc, with a slash at its end
  bool first = false;  // of its process
  // Kept open, since they are read for each message; none: there are too many, or the thread is not the first.
  Fd status;
  Fd children;
  size_t child_count = 0;
  long counted_at = -1;  // the thread's turns on a processor by then
};

LineProcess::LineProcess(Subprocess program, uint64_t memory_mb, Fd input, Fd output, Fd errors, off_t errors_begin)
    : program_(std::move(program)),
      memory_mb_(memory_mb),
      input_(std::move(input)),
      output_(std::move(output)),
      errors_(std::move(errors)),
      errors_begin_(errors_begin),
      adopted_(open_to_read(fmt::format("/proc/{0}/task/{0}/children", program_.keeper()).c_str())) {
  ::fcntl(input_.get(), F_SETFL, O_NONBLOCK);
}

tl::expected<std::unique_ptr<LineProcess>, std::string> LineProcess::start(const std::vector<std::string>& command,
                                                                           const std::vector<std::string>& environment,
                                                                           const std::filesystem::path& log,
                                                                           int memory_mb) {
  const uint64_t limit = node_memory_mb(memory_mb);
  auto input = open_pipe();
  if (!input) return tl::make_unexpected(input.error());
  auto output = open_pipe();
  if (!output) return tl::make_unexpected(output.error());
  Fd errors = open_errors(log);
  if (!errors) return errno_error(log.empty() ? "memory for its standard error" : log.string());
  const off_t errors_begin = ::lseek(errors.get(), 0, SEEK_END);
  auto program = Subprocess::start(command, {.input = input->reader.get(),
                                             .output = output->writer.get(),
                                             .errors = errors.get(),
                                             .environment = environment,
                                             .memory_mb = limit});
  if (!program) return tl::make_unexpected(program.error());
  return std::unique_ptr<LineProcess>(new LineProcess(std::move(*program), limit, std::move(input->writer),
                                                      std::move(output->reader), std::move(errors), errors_begin));
}

LineProcess::~LineProcess() = default;

LineProcess::Ending LineProcess::ending() {
  const Subprocess::End end = program_.kill();
  if (!program_.started()) (void)!::write(errors_.get(), kNotExecuted.data(), kNotExecuted.size());
  constexpr int kSignals = 128;
  if (flooded_) return {kSignals + SIGKILL, fmt::format("it wrote more than {} MiB without a pause", kMostOutputMb)};
  if (end.signal == 0) return {end.code, ""};
  return {kSignals + end.signal, end.used_mb > 0 ? memory_limit_text(end.used_mb, memory_mb_)
                                 : end.killed    ? "it closed its standard output"
                                                 : fmt::format("it was ended by signal {}", end.signal)};
}

std::string LineProcess::last_words() const {
  constexpr off_t kMost = 2000;
  const off_t end = ::lseek(errors_.get(), 0, SEEK_END);
  const off_t begin = std::max(errors_begin_, end - kMost);
  std::string text(static_cast<size_t>(end - begin), '\0');
  text.resize(static_cast<size_t>(std::max<ssize_t>(0, ::pread(errors_.get(), text.data(), text.size(), begin))));
  text.erase(text.find_last_not_of(" \n") + 1);
  if (begin > errors_begin_) text.erase(0, text.find('\n') + 1);  // of the first line only the end is there
  return text;
}

void LineProcess::stop(bool stopped) {
  if (!stopped) return program_.resume();
  (void)program_.pause();  // a process that does not stop still gets no input, and is not heard
}

void LineProcess::write(std::string_view line) {
  unsent_ += line;
  unsent_ += '\n';
  constexpr size_t kMany = 16 * 1024;
  if (unsent_.size() > kMany) flush();
}

void LineProcess::flush() {
  while (!unsent_.empty()) {
    const ssize_t sent = ::write(input_.get(), unsent_.data(), unsent_.size());
    if (sent < 0 && errno == EINTR) continue;
    if (sent < 0 && errno != EAGAIN) unsent_.clear();  // it is gone, as its output will tell
    if (sent <= 0) return;
    unsent_.erase(0, static_cast<size_t>(sent));
  }
}

void LineProcess::read(std::vector<std::string>& lines) {
  if (lines.empty()) bytes_in_lines_ = 0;
  for (size_t counted = lines.size(); output_.read(lines);) {
    for (; counted < lines.size(); ++counted) bytes_in_lines_ += sizeof(std::string) + lines[counted].size();
    if (flooded_ || bytes_in_lines_ + output_.unfinished() <= kMostOutputMb << 20) continue;
    flooded_ = true;
    program_.kill();
  }
  if (flooded_) lines.clear();
}

void LineProcess::list_threads() {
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

// Each process is a child of one thread, or of the keeper. A thread that has not run has not forked.
bool LineProcess::has_new_processes(const std::vector<long>& turns) {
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

std::vector<long> LineProcess::turns() {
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
    // A zombie rests, too: its parent need not ever wait for it.
    if (const char state = *field("\nState:\t"); state != 'S' && state != 'Z') return {};
    if (thread.first) there += std::strtol(field("\nThreads:\t"), nullptr, 10);
    all.push_back(std::strtol(field("\nvoluntary_ctxt_switches:\t"), nullptr, 10) +
                  std::strtol(field("\nnonvoluntary_ctxt_switches:\t"), nullptr, 10));
  }
  if (there == static_cast<long>(threads_.size()) && there > 0) return all;
  list_threads();
  return {};
}

bool LineProcess::settle(std::vector<std::string>& lines, std::chrono::milliseconds limit) {
  const auto deadline = std::chrono::steady_clock::now() + limit;
  constexpr std::chrono::microseconds kSoon{50}, kLater{800};
  std::chrono::nanoseconds patience = kSoon;
  std::vector<long> before;
  while (!closed()) {
    flush();
    const size_t known = lines.size();
    read(lines);
    int unread = 0;
    ::ioctl(input_.get(), FIONREAD, &unread);
    std::vector<long> now;
    if (lines.size() == known && unsent_.empty() && unread == 0) now = turns();
    if (!now.empty() && now == before) return true;
    if (!now.empty() && has_new_processes(now)) {  // between two looks: a later fork shows as a turn of its parent
      list_threads();
      now.clear();
    }
    before = std::move(now);
    if (!before.empty()) continue;
    if (std::chrono::steady_clock::now() > deadline) return false;
    // Wakes when it writes, and looks again soon if it does not: less and less soon, for it needs the processor itself.
    pollfd output{output_.fd(), POLLIN, 0};
    patience = lines.size() > known ? kSoon : std::min<std::chrono::nanoseconds>(2 * patience, kLater);
    const timespec time{0, patience.count()};
    ::ppoll(&output, 1, &time, nullptr);
  }
  return true;
}

}  // namespace harness::maelstrom

#include "harness/simulation/maelstrom/node_process.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <poll.h>
#include <sys/mman.h>
#include <unistd.h>

#include <algorithm>
#include <csignal>
#include <utility>

#include "harness/base/program_timer.h"

namespace harness::maelstrom {

namespace {

Fd open_errors(const std::filesystem::path& log) {
  if (log.empty()) return Fd(::memfd_create("errors", MFD_CLOEXEC));
  return Fd(::open(log.c_str(), O_RDWR | O_CREAT | O_APPEND | O_CLOEXEC, 0644));
}

std::string part_of_file(const Fd& file, off_t begin, off_t end) {
  if (end <= begin) return "";
  std::string text(static_cast<size_t>(end - begin), '\0');
  text.resize(static_cast<size_t>(std::max<ssize_t>(0, ::pread(file.get(), text.data(), text.size(), begin))));
  return text;
}

constexpr std::string_view kNotExecuted =
    "The program cannot be executed: a script must name its interpreter in its first line, as in #!/usr/bin/env "
    "python3.\n";

}  // namespace

NodeProcess::NodeProcess(Fd errors) : errors_(std::move(errors)), errors_begin_(::lseek(errors_.get(), 0, SEEK_END)) {}

std::expected<std::unique_ptr<NodeProcess>, std::string> NodeProcess::start(const std::vector<std::string>& command,
                                                                            const Options& options) {
  Fd errors = open_errors(options.log);
  if (!errors) return errno_error(options.log.empty() ? "memory for its standard error" : options.log.string());
  std::unique_ptr<NodeProcess> node(new NodeProcess(std::move(errors)));
  auto program = LineProgram::start([&](int input, int output) -> std::expected<Subprocess, std::string> {
    Subprocess::Options place{.input = input,
                              .output = output,
                              .errors = node->errors_.get(),
                              .environment = options.environment,
                              .limits = options.limits,
                              .enclosure = options.enclosure};
    if (options.clocks && !options.supervisor_seed) {
      auto preloaded = PreloadedClocks::add_to(place, *options.clocks);
      if (!preloaded) return std::unexpected(preloaded.error());
      node->preloaded_clocks_ = std::move(*preloaded);
    }
    if (!options.supervisor_seed) return Subprocess::start(command, place);
    auto started = vtime::Supervisor::start(command, place, *options.supervisor_seed);
    if (!started) return std::unexpected(started.error());
    node->supervisor_ = std::move(started->supervisor);
    return std::move(started->program);
  });
  if (!program) return std::unexpected(program.error());
  node->program_ = std::move(*program);
  return node;
}

NodeProcess::Ending NodeProcess::ending() {
  const bool was_alive = supervisor_ != nullptr && supervisor_->is_alive();
  supervisor_.reset();
  const Subprocess::End end = program_->process().kill();
  if (const auto started = program_->process().started(); !started) {
    const std::string why = fmt::format("{}\n{}", started.error().text, kNotExecuted);
    (void)!::write(errors_.get(), why.data(), why.size());
  }
  constexpr int kSignals = 128;
  if (flooded_) return {kSignals + SIGKILL, fmt::format("it wrote more than {} MiB without a pause", kMostOutputMb)};
  if (end.signal == 0) return {end.code, ""};
  return {kSignals + end.signal, end.used_mb > 0           ? end.exceeded_limit()
                                 : end.killed || was_alive ? "it closed its standard output"
                                                           : fmt::format("it was killed by signal {}", end.signal)};
}

std::string NodeProcess::last_words() const {
  constexpr off_t kMost = 2000;
  const off_t end = ::lseek(errors_.get(), 0, SEEK_END);
  const off_t begin = std::max(errors_begin_, end - kMost);
  std::string text = part_of_file(errors_, begin, end);
  text.erase(text.find_last_not_of(" \n") + 1);
  if (begin > errors_begin_) text.erase(0, text.find('\n') + 1);  // drops the incomplete first line
  return text;
}

std::string NodeProcess::new_log_lines() {
  const off_t end = ::lseek(errors_.get(), 0, SEEK_END);
  errors_taken_ = std::max(errors_taken_, end - static_cast<off_t>(kMostOutputMb << 20));
  std::string text = part_of_file(errors_, errors_taken_, end);
  text.erase(text.rfind('\n') + 1);
  errors_taken_ += std::ssize(text);
  return text;
}

void NodeProcess::stop(bool stopped) {
  if (supervisor_ != nullptr) return;  // a supervised program runs only when it is told to
  if (!stopped) return program_->process().resume();
  (void)program_->process()
      .pause();  // errors are ignored: a paused node gets no input and its output is not read anyway
}

bool NodeProcess::read(std::vector<std::string>& lines) {
  if (lines.empty()) bytes_in_lines_ = 0;
  bool any = false;
  for (size_t counted = lines.size(); !flooded_ && program_->read(lines); any = true) {
    for (; counted < lines.size(); ++counted) bytes_in_lines_ += sizeof(std::string) + lines[counted].size();
    flooded_ = bytes_in_lines_ + program_->unfinished() > kMostOutputMb << 20;
    if (flooded_) program_->process().signal(SIGKILL);
  }
  if (flooded_) lines.clear();
  return any;
}

vtime::Supervisor::Rest NodeProcess::run_until_rest(const vtime::Clocks& clocks, std::vector<std::string>& lines) {
  if (supervisor_ == nullptr) return {};  // ending() has already killed the program
  flush();
  return supervisor_->run(clocks, [&] {
    const bool sent = flush();
    return read(lines) || sent;
  });
}

std::string NodeProcess::why_silent() const {
  if (program_->unfinished() > 0) {
    return fmt::format("it wrote {} bytes and no newline; each message must end with one", program_->unfinished());
  }
  if (!program_->has_read_all()) return "it has not read its standard input";
  return "it has read the request but written nothing to its standard output; does it answer each line immediately, "
         "and flush?";
}

bool NodeProcess::settle(std::vector<std::string>& lines, std::chrono::milliseconds limit) {
  using Look = RestDetector::Look;
  ProgramTimer timer(program_->process().subreaper(), limit);
  constexpr std::chrono::microseconds kSoon{50}, kLater{800};
  std::chrono::nanoseconds timeout = kSoon;
  if (!rest_detector_) rest_detector_.emplace(program_->process());
  rest_detector_->forget_last_look();
  while (!closed()) {
    flush();
    const size_t known = lines.size();
    read(lines);
    const bool silent = lines.size() == known && program_->has_read_all();
    const Look look = silent ? rest_detector_->look() : Look::kBusy;
    if (look == Look::kRests) return true;
    if (look == Look::kLookAgain) continue;
    rest_detector_->forget_last_look();
    if (timer.expired()) return false;
    // Waits before the next check, with exponential backoff to leave the processor to the program. Output ends the wait
    // at once.
    pollfd output{program_->output(), POLLIN, 0};
    timeout = lines.size() > known ? kSoon : std::min<std::chrono::nanoseconds>(2 * timeout, kLater);
    const timespec time{0, timeout.count()};
    ::ppoll(&output, 1, &time, nullptr);
  }
  return true;
}

}  // namespace harness::maelstrom

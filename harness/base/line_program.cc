#include "harness/base/line_program.h"

#include <fmt/format.h>
#include <poll.h>

#include <array>
#include <cstring>
#include <utility>

#include "harness/base/program_timer.h"

namespace harness {

namespace {

constexpr int kPollMs = 20;  // how soon a cancellation or a time-out is noticed

}  // namespace

std::string abbreviated(const std::string& text, size_t bytes) {
  if (text.size() <= bytes) return text;
  while (bytes > 0 && (text[bytes] & 0xC0) == 0x80) --bytes;  // do not cut a UTF-8 character
  return text.substr(0, bytes) + "…";
}

std::expected<std::unique_ptr<LineProgram>, std::string> LineProgram::start(const std::vector<std::string>& argv,
                                                                            std::chrono::milliseconds timeout,
                                                                            Options options) {
  const auto failed = [&argv](const std::string& why) {
    return std::unexpected(fmt::format("cannot start {}: {}", argv[0], why));
  };
  const Fd nowhere = options.quiet ? open_to_append("/dev/null") : Fd();
  const int errors = options.quiet ? nowhere.get() : options.errors;
  // PATH is searched here and not by Subprocess, whose execvpe() would run a script without "#!" in the shell.
  std::vector<std::string> command = argv;
  if (argv[0].find('/') == std::string::npos) command[0] = find_program(argv[0]);
  auto program = start([&](int input, int output) {
    return Subprocess::start(command,
                             {.input = input, .output = output, .errors = errors, .enclosure = options.enclosure});
  });
  if (!program) return failed(program.error());
  if (const auto started = (*program)->process_.started(); !started) return failed(strerror(started.error().number));
  if (options.name.empty()) options.name = argv[0];
  (*program)->options_ = std::move(options);
  (*program)->timeout_ = timeout;
  return program;
}

std::expected<std::unique_ptr<LineProgram>, std::string> LineProgram::start(const Starter& starter) {
  auto to = open_pipe(), from = open_pipe();
  if (!to || !from) return std::unexpected(to ? from.error() : to.error());
  auto process = starter(to->reader.get(), from->writer.get());
  if (!process) return std::unexpected(process.error());
  return std::unique_ptr<LineProgram>(
      new LineProgram(std::move(*process), std::move(to->writer), std::move(from->reader)));
}

// Makes all later requests fail at once. Otherwise a search would wait for the timeout in every case that it tries.
std::unexpected<std::string> LineProgram::give_up(const std::string& why) {
  given_up_ = name() + " " + why;
  return std::unexpected(given_up_);
}

// Writes the request and reads one line, both within the timeout.
std::expected<std::string, std::string> LineProgram::exchange(const std::string& request, bool last) {
  if (!given_up_.empty()) return std::unexpected(given_up_);
  ProgramTimer timer(process_.subreaper(), timeout_);
  write(request);
  while (true) {
    flush();
    if (unsent() == 0 && last) close_input();
    if (unsent() == 0 && !lines_.empty()) break;
    if (closed()) return give_up("exited without answering " + abbreviated(request));
    if (overlong()) {
      return give_up(fmt::format("answered with more than {} MiB to {}", kLongestAnswerMb, abbreviated(request)));
    }
    if (options_.cancelled && options_.cancelled()) return give_up("was stopped");
    if (timer.expired()) {
      timed_out_ = true;
      return give_up(fmt::format("did not answer within {} s; does it flush its output? The request was {}",
                                 static_cast<double>(timeout_.count()) / 1000, abbreviated(request)));
    }
    std::array<pollfd, 2> waited{
        {{lines_.empty() ? output() : -1, POLLIN, 0}, {unsent() == 0 ? -1 : input(), POLLOUT, 0}}};
    poll(waited.data(), waited.size(), kPollMs);
    if (waited[0].revents != 0) read(lines_);
  }
  std::string answer = std::move(lines_.front());
  lines_.erase(lines_.begin());
  return answer;
}

}  // namespace harness

#include "harness/base/line_program.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <poll.h>
#include <signal.h>
#include <string.h>
#include <unistd.h>

#include <array>

#include "harness/base/program_timer.h"

namespace harness {

namespace {

constexpr size_t kLongestAnswerMb = 16;
constexpr int kPollMs = 20;  // how soon a cancellation or a time-out is noticed

}  // namespace

std::string abbreviated(const std::string& text, size_t bytes) {
  if (text.size() <= bytes) return text;
  while (bytes > 0 && (text[bytes] & 0xC0) == 0x80) --bytes;  // do not cut a UTF-8 character
  return text.substr(0, bytes) + "…";
}

tl::expected<std::unique_ptr<LineProgram>, std::string> LineProgram::start(const std::vector<std::string>& argv,
                                                                           std::chrono::milliseconds timeout,
                                                                           Options options) {
  signal(SIGPIPE, SIG_IGN);  // writing to a program that has exited must not kill this process
  const auto failed = [&argv](const std::string& why) {
    return tl::unexpected(fmt::format("cannot start {}: {}", argv[0], why));
  };
  auto to = open_pipe();
  if (!to) return failed(to.error());
  auto from = open_pipe();
  if (!from) return failed(from.error());
  const Fd errors = options.quiet ? open_to_append("/dev/null") : Fd();
  // PATH is searched here and not by Subprocess, whose execvpe() would run a script without "#!" in the shell.
  std::vector<std::string> command = argv;
  if (argv[0].find('/') == std::string::npos) command[0] = find_program(argv[0]);
  auto program =
      Subprocess::start(command, {.input = to->reader.get(), .output = from->writer.get(), .errors = errors.get()});
  if (!program) return failed(program.error());
  if (const auto started = program->started(); !started) return failed(strerror(started.error().number));
  fcntl(to->writer.get(), F_SETFL, O_NONBLOCK);  // a program that does not read must not block us
  std::string name = options.name.empty() ? argv[0] : options.name;
  return std::unique_ptr<LineProgram>(new LineProgram(std::move(name), std::move(*program), std::move(to->writer),
                                                      std::move(from->reader), timeout, std::move(options)));
}

LineProgram::LineProgram(std::string name, Subprocess program, Fd in, Fd out, std::chrono::milliseconds timeout,
                         Options options)
    : name_(std::move(name)),
      program_(std::move(program)),
      in_(std::move(in)),
      out_(std::move(out)),
      timeout_(timeout),
      options_(std::move(options)) {}

// Makes all later requests fail at once. Otherwise a search would wait for the timeout in every case that it tries.
tl::unexpected<std::string> LineProgram::give_up(const std::string& why) {
  given_up_ = name_ + " " + why;
  return tl::unexpected(given_up_);
}

// Writes the request and reads one line, both within the timeout.
tl::expected<std::string, std::string> LineProgram::exchange(const std::string& request, bool last) {
  if (!given_up_.empty()) return tl::unexpected(given_up_);
  ProgramTimer timer(program_.subreaper(), timeout_);
  const std::string line = request + "\n";
  std::string_view unsent = line;
  while (true) {
    if (!unsent.empty()) {
      const ssize_t written = ::write(in_.get(), unsent.data(), unsent.size());
      if (written > 0) unsent.remove_prefix(static_cast<size_t>(written));
      if (written < 0 && errno == EPIPE) unsent = {};  // the program has exited; its output is still read
      if (unsent.empty() && last) in_.close();
    }
    if (unsent.empty() && !lines_.empty()) break;
    if (out_.closed()) return give_up("ended instead of answering " + abbreviated(request));
    if (out_.unfinished() > kLongestAnswerMb << 20) {
      return give_up(fmt::format("answered with more than {} MiB to {}", kLongestAnswerMb, abbreviated(request)));
    }
    if (options_.cancelled && options_.cancelled()) return give_up("was stopped");
    if (timer.expired()) {
      timed_out_ = true;
      return give_up(fmt::format("did not answer within {} s; does it flush what it writes? It was asked {}",
                                 static_cast<double>(timeout_.count()) / 1000, abbreviated(request)));
    }
    std::array<pollfd, 2> waited{
        {{lines_.empty() ? out_.fd() : -1, POLLIN, 0}, {unsent.empty() ? -1 : in_.get(), POLLOUT, 0}}};
    poll(waited.data(), waited.size(), kPollMs);
    if (waited[0].revents != 0) out_.read(lines_);
  }
  std::string answer = std::move(lines_.front());
  lines_.erase(lines_.begin());
  return answer;
}

}  // namespace harness

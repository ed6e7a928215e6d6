#include "lab/program/run_apart.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <poll.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <csignal>
#include <cstdio>
#include <new>

#include "checkers/formats/json.h"
#include "checkers/formats/text_input.h"
#include "harness/base/confinement.h"
#include "harness/base/subprocess.h"
#include "harness/search/fuzz/children.h"
#include "harness/session/run.h"

namespace harness::lab {

namespace fs = std::filesystem;

namespace {

// The limit on a child process's running time, in seconds. It counts processor time, not wall time, so that a program
// gets the same grade on a busy machine.
constexpr rlim_t kMostWork = 120;  // per process

// A pipe that collects the child's output. Programs that inherit the pipe can only write to it.
class Capture {
 public:
  Capture() : pipe_(open_pipe().value_or(PipeEnds())) {
    ::fcntl(reader(), F_SETFL, O_NONBLOCK);
    ::fchmod(writer(), S_IWUSR);  // otherwise the pipe could be opened for reading through /proc
  }
  int reader() const { return pipe_.reader.get(); }
  int writer() const { return pipe_.writer.get(); }

  // Reads all that the pipe holds. If the text gets too long, its middle is dropped.
  void drain() {
    std::string chunk(size_t{1} << 16, '\0');  // as much as a pipe holds
    const ssize_t got = ::read(reader(), chunk.data(), chunk.size());
    text.append(chunk, 0, static_cast<size_t>(std::max<ssize_t>(got, 0)));
    if (text.size() > 2 * kMostText) text.erase(kMostText, kMostText / 2);
  }

  std::string text;

 private:
  PipeEnds pipe_;
};

// Runs in the child.
int act_with_limits(const std::function<int()>& act) {
  const rlimit work{kMostWork, kMostWork + 1};
  ::setrlimit(RLIMIT_CPU, &work);
  ::closefrom(STDERR_FILENO + 1);  // most importantly, this closes the pipe on which grades are reported
  int code = kHarnessFailed;
  try {
    code = act();
  } catch (const std::bad_alloc&) {
    std::fputs("there is too little memory\n", stderr);
  }
  std::fflush(nullptr);
  return code;
}

}  // namespace

std::string text_of(const fs::path& file) {
  std::error_code ignored;
  if (!fs::is_regular_file(file, ignored)) return "";
  std::string text(kMostText, '\0');
  const ssize_t got = ::read(open_to_read(file.c_str()).get(), text.data(), text.size());
  text.resize(static_cast<size_t>(std::max<ssize_t>(got, 0)));
  return checkers::as_utf8(text);
}

Finished run_apart(const std::function<int()>& act, Deadline deadline) {
  Capture output, errors;
  const Fd nothing = open_to_read("/dev/null");
  if (output.reader() < 0 || errors.reader() < 0 || !nothing) {
    return {kHarnessFailed, "", errno_text("its standard streams")};
  }
  auto child = Subprocess::start_copy([&act] { return act_with_limits(act); },
                                      {.input = nothing.get(), .output = output.writer(), .errors = errors.writer()});
  if (!child || !child->started()) return {kHarnessFailed, "", "there are too many processes already"};
  while (!child->has_ended() && std::chrono::steady_clock::now() < deadline) {
    constexpr int kLookAtClockMs = 50;
    pollfd events[] = {{output.reader(), POLLIN, 0}, {errors.reader(), POLLIN, 0}, {child->fd(), POLLIN, 0}};
    ::poll(events, std::size(events), kLookAtClockMs);
    if (events[0].revents != 0) output.drain();
    if (events[1].revents != 0) errors.drain();
  }
  const Subprocess::End end = child->kill();
  output.drain();
  errors.drain();
  Finished finished{end.signal == 0 ? end.code : kHarnessFailed, std::move(output.text), std::move(errors.text),
                    end.killed};
  if (end.signal != 0) {
    finished.errors = end.signal == SIGXCPU ? fmt::format("It ran out of time: {} s of a processor.", kMostWork)
                                            : fmt::format("it was ended by {}", signal_name(end.signal));
  }
  return finished;
}

std::string run_in_shell(const std::string& command) {
  const Finished finished = run_apart([&]() -> int {
    ::dup2(STDERR_FILENO, STDOUT_FILENO);
    Confinement confinement = confinement_of_programs().value_or(Confinement());
    confinement.home = confinement.home.parent_path();  // lets compilers also write in the work folder's parent
    confinement.writes_at_home = true;
    if (const auto confined = confine(confinement); !confined) {
      std::fputs(confined.error().c_str(), stderr);
      return kHarnessFailed;
    }
    ::execl("/bin/sh", "sh", "-c", command.c_str(), nullptr);
    return 127;
  });
  if (finished.exit_code == 0) return "";
  return finished.errors.empty() ? fmt::format("it ended with exit code {}", finished.exit_code) : finished.errors;
}

checkers::Value read_json(const std::string& text) { return checkers::parse_json(text).value_or(checkers::Value()); }

}  // namespace harness::lab

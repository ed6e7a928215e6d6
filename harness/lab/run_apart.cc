#include "harness/lab/run_apart.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <csignal>
#include <cstdio>

#include "checkers/formats/json.h"
#include "checkers/formats/text_input.h"
#include "harness/fuzz/children.h"
#include "harness/hosts/posix.h"
#include "harness/run/run.h"

namespace harness::lab {

namespace fs = std::filesystem;

namespace {

// Seconds. What counts is a processor's time: on a busy machine the same program must get the same grade.
constexpr rlim_t kMostWork = 120;  // of each process that takes part

std::string beginning_of(const Fd& file) {
  std::string text(kMostText, '\0');
  text.resize(static_cast<size_t>(std::max<ssize_t>(0, ::pread(file.get(), text.data(), text.size(), 0))));
  return text;
}

}  // namespace

std::string text_of(const fs::path& file) {
  std::error_code ignored;
  if (!fs::is_regular_file(file, ignored)) return "";
  return checkers::as_utf8(beginning_of(Fd(::open(file.c_str(), O_RDONLY | O_CLOEXEC))));
}

Finished run_apart(const std::function<int()>& act) {
  // Files without a name: no program can put others in their place.
  const Fd output(::memfd_create("output", MFD_CLOEXEC)), errors(::memfd_create("errors", MFD_CLOEXEC));
  std::fflush(nullptr);
  const pid_t child = ::fork();
  if (child == 0) {
    ::prctl(PR_SET_PDEATHSIG, SIGKILL);
    const rlimit work{kMostWork, kMostWork + 1};
    ::setrlimit(RLIMIT_CPU, &work);
    const int streams[] = {::open("/dev/null", O_RDONLY | O_CLOEXEC), output.get(), errors.get()};
    for (int stream = STDIN_FILENO; stream <= STDERR_FILENO; ++stream) {
      if (::dup2(streams[stream], stream) < 0) ::_exit(kHarnessFailed);
    }
    ::closefrom(STDERR_FILENO + 1);  // among them the pipe on which grades are told
    const int code = act();
    std::fflush(nullptr);
    ::_exit(code);
  }
  if (child < 0) return {kHarnessFailed, "", fmt::format("there are too many processes already")};
  int status = 0;
  while (true) {  // whatever has lost its parent is ours, too
    const pid_t ended = ::waitpid(-1, &status, 0);
    if (ended == child || (ended < 0 && errno != EINTR)) break;
  }
  Finished finished{WIFEXITED(status) ? WEXITSTATUS(status) : kHarnessFailed, beginning_of(output),
                    beginning_of(errors)};
  if (WIFSIGNALED(status)) {
    const int signal = WTERMSIG(status);
    finished.errors = signal == SIGXCPU ? fmt::format("it was not done after {} s of a processor", kMostWork)
                                        : fmt::format("it was ended by {}", signal_name(signal));
  }
  return finished;
}

std::string run_in_shell(const std::string& command) {
  const Finished finished = run_apart([&] {
    ::dup2(STDERR_FILENO, STDOUT_FILENO);
    ::execl("/bin/sh", "sh", "-c", command.c_str(), nullptr);
    return 127;
  });
  if (finished.exit_code == 0) return "";
  return finished.errors.empty() ? fmt::format("it ended with exit code {}", finished.exit_code) : finished.errors;
}

checkers::Value read_json(const std::string& text) {
  checkers::Value value;
  checkers::JsonReader(text).read(value);
  return value;
}

}  // namespace harness::lab

#include "lab/program/limited_run.h"

#include <fmt/format.h>
#include <sys/resource.h>
#include <unistd.h>

#include <algorithm>
#include <csignal>
#include <cstdio>
#include <new>

#include "checkers/formats/syntax/text_input.h"
#include "harness/base/confinement.h"
#include "harness/base/signals.h"
#include "harness/base/system_calls.h"
#include "harness/session/run.h"

namespace harness::lab {

namespace fs = std::filesystem;

namespace {

// The limit on a child process's running time, in seconds. It counts processor time, not wall time, so that a program
// gets the same grade on a busy machine.
constexpr rlim_t kMostWork = 120;  // per process

// Runs in the child.
int act_with_limits(const std::function<int()>& act) {
  const rlimit work{kMostWork, kMostWork + 1};
  ::setrlimit(RLIMIT_CPU, &work);
  ::closefrom(STDERR_FILENO + 1);  // most importantly, this closes the pipe on which grades are reported
  try {
    return act();
  } catch (const std::bad_alloc&) {
    std::fputs("there is not enough memory\n", stderr);
    return kHarnessFailed;
  }
}

}  // namespace

std::string text_of(const fs::path& file) {
  std::error_code ignored;
  if (!fs::is_regular_file(file, ignored)) return "";
  std::string text(kMostText, '\0');
  const ssize_t got = ::read(open_to_read(file.c_str()).get(), text.data(), text.size());
  text.resize(static_cast<size_t>(std::max<ssize_t>(got, 0)));
  return checkers::as_utf8(text).value_or(text);  // a submitted program may be binary
}

ChildResult run_with_limits(const std::function<int()>& act, Deadline deadline, size_t max_bytes) {
  ChildResult finished = run_in_child([&act](const Report&) { return act_with_limits(act); },
                                      {.captured = true, .max_bytes = max_bytes, .deadline = deadline});
  if (finished.signal != 0) {
    finished.errors = finished.signal == SIGXCPU
                          ? fmt::format("It ran out of time: the limit is {} s of CPU time.", kMostWork)
                          : fmt::format("the program was killed by {}", signal_name(finished.signal));
  }
  return finished;
}

std::string run_in_shell(const std::string& command) {
  const ChildResult finished = run_with_limits([&]() -> int {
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
  return finished.errors.empty() ? fmt::format("the program exited with code {}", finished.exit_code) : finished.errors;
}

}  // namespace harness::lab

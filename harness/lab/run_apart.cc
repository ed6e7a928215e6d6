#include "harness/lab/run_apart.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/mman.h>
#include <sys/resource.h>
#include <unistd.h>

#include <algorithm>
#include <csignal>
#include <cstdio>
#include <new>

#include "checkers/formats/json.h"
#include "checkers/formats/text_input.h"
#include "harness/base/subprocess.h"
#include "harness/fuzz/children.h"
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

// In the copy of this process.
int act_with_limits(const std::function<int()>& act) {
  const rlimit work{kMostWork, kMostWork + 1};
  ::setrlimit(RLIMIT_CPU, &work);
  ::closefrom(STDERR_FILENO + 1);  // among them the pipe on which grades are told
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
  return checkers::as_utf8(beginning_of(Fd(::open(file.c_str(), O_RDONLY | O_CLOEXEC))));
}

Finished run_apart(const std::function<int()>& act) {
  // Files without a name: no program can put others in their place.
  const Fd output(::memfd_create("output", MFD_CLOEXEC)), errors(::memfd_create("errors", MFD_CLOEXEC));
  const Fd nothing = open_to_read("/dev/null");
  if (!output || !errors || !nothing) return {kHarnessFailed, "", errno_text("its standard streams")};
  auto child = Subprocess::start_copy([&act] { return act_with_limits(act); },
                                      {.input = nothing.get(), .output = output.get(), .errors = errors.get()});
  if (!child || !child->started()) return {kHarnessFailed, "", "there are too many processes already"};
  const Subprocess::End end = child->wait();
  Finished finished{end.signal == 0 ? end.code : kHarnessFailed, beginning_of(output), beginning_of(errors)};
  if (end.signal != 0) {
    finished.errors = end.signal == SIGXCPU ? fmt::format("it was not done after {} s of a processor", kMostWork)
                                            : fmt::format("it was ended by {}", signal_name(end.signal));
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

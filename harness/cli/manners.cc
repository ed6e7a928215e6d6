#include "harness/cli/manners.h"

#include <fcntl.h>
#include <unistd.h>

#include <csignal>
#include <cstdio>
#include <cstdlib>
#include <exception>
#include <filesystem>
#include <iostream>
#include <new>

#include "harness/base/program.h"
#include "harness/base/scratch.h"
#include "harness/base/system_calls.h"
#include "harness/session/run_error.h"

namespace harness {
namespace {

// open() returns the lowest free number. Standard output is opened for reading, so that writing to it still fails.
void occupy_closed_streams() {
  for (const int stream : {STDIN_FILENO, STDOUT_FILENO, STDERR_FILENO}) {
    if (fcntl(stream, F_GETFD) < 0) open("/dev/null", stream == STDERR_FILENO ? O_WRONLY : O_RDONLY);
  }
}

// A stream remembers that a write has failed, but not why. One more write makes the system say it again.
std::string why_output_is_lost() {
  constexpr const char* kWhat = "cannot write to standard output";
  std::signal(SIGPIPE, SIG_IGN);
  return write(STDOUT_FILENO, "\n", 1) < 0 ? errno_text(kWhat) : kWhat;
}

int complain_of(const std::exception_ptr& exception) {
  try {
    if (exception) std::rethrow_exception(exception);
  } catch (const std::bad_alloc&) {
    return complain(kHarnessFailed, "out of memory");
  } catch (const std::filesystem::filesystem_error& error) {
    if (error.path1().empty()) return complain(kHarnessFailed, error.what());
    return complain(kBadArguments, error.path1().string() + ": " + error.code().message());
  } catch (const std::exception& error) {
    return complain(kHarnessFailed, std::string("internal error: ") + error.what());
  } catch (...) {
    return complain(kHarnessFailed, "internal error: an exception of an unknown type");
  }
  return complain(kHarnessFailed, "internal error: std::terminate was called");
}

// For exceptions of other threads. A forked copy still aborts: that tells a search that a simulated node has crashed.
void catch_in_all_threads() {
  static const pid_t kMain = getpid();
  static const std::terminate_handler kUsual = std::get_terminate();
  std::set_terminate([] {
    if (getpid() != kMain) kUsual();
    _exit(complain_of(std::current_exception()));
  });
}

}  // namespace

int as_unix_program(const std::function<int()>& command) {
  occupy_closed_streams();
  std::signal(SIGCHLD, SIG_DFL);  // while it is ignored, the exit codes of children are lost
  std::signal(SIGXFSZ, SIG_IGN);  // `ulimit -f` then makes a write fail, as a full disk does
  catch_in_all_threads();
  try {
    remove_abandoned_scratch();  // of a harness that was killed
    const int code = command();
    remove_abandoned_scratch();  // of the workers that this one has killed
    if (code >= kBadArguments || (std::cout.flush() && std::fflush(stdout) == 0 && std::ferror(stdout) == 0))
      return code;
    return complain(kHarnessFailed, why_output_is_lost());
  } catch (...) {
    return complain_of(std::current_exception());
  }
}

}  // namespace harness

#include "harness/search/debug/gdb.h"

#include <fmt/format.h>
#include <linux/nsfs.h>
#include <sched.h>
#include <sys/ioctl.h>
#include <unistd.h>

#include <csignal>
#include <cstdio>
#include <cstdlib>
#include <vector>

#include "harness/base/command.h"
#include "harness/base/printable.h"
#include "harness/base/signals.h"

namespace harness {
namespace {

constexpr std::chrono::milliseconds kLookAtGdb{100};
constexpr std::chrono::seconds kMaxTimeForStacks{60};

// After a panic, Go exits on the stack of its scheduler, from which gdb does not find the way back to the goroutine. So
// these commands load the registers that the goroutine has saved. R14 points to the owner of the stack in use.
constexpr const char* kBackToGoroutine[] = {
    "set language c",
    "set $running = ('runtime.g' *) $r14",
    "set $goroutine = $running->m->curg",
    "set $has_left = $goroutine != 0 && $goroutine != $running",
    "set $sp = $has_left ? $goroutine->sched.sp : (long) $sp",
    "set $pc = $has_left ? $goroutine->sched.pc : (long) $pc",
    "set language auto",
};

// gdb numbers the threads of a process in the order of their creation, too.
std::vector<std::string> gdb_arguments(const vtime::Released& released, std::vector<std::string> arguments,
                                       const std::vector<std::string>& commands) {
  arguments.insert(arguments.begin(), {find_program("gdb"), "-q", "-p", std::to_string(released.processes.front().id),
                                       "-iex", "set print thread-events off", "-iex", "set print inferior-events off"});
  const auto add = [&arguments](const std::string& command) { arguments.insert(arguments.end(), {"-ex", command}); };
  if (released.thread > 1) add(fmt::format("thread {}", released.thread));
  if (released.place.function.starts_with("runtime.exit")) {
    for (const char* command : kBackToGoroutine) add(command);
  }
  for (const std::string& command : commands) add(command);
  return arguments;
}

// Without root, gdb can read the files of a node only from the user namespace that owns the node's mounts. A copy of
// the harness enters that; unlike a program, a copy also stays in the foreground of the terminal.
std::expected<Command, std::string> start_gdb(pid_t process, std::vector<std::string> arguments, bool is_interactive) {
  const auto become_gdb = [&] {
    const Fd mounts = open_to_read(fmt::format("/proc/{}/ns/mnt", process).c_str());
    ::setns(Fd(::ioctl(mounts.get(), NS_GET_USERNS)).get(), CLONE_NEWUSER);  // it fails if we are there already
    if (!is_interactive) ::unsetenv("DEBUGINFOD_URLS");                      // a search downloads nothing
    reset_signals();
    std::vector<char*> argv;
    for (std::string& argument : arguments) argv.push_back(argument.data());
    argv.push_back(nullptr);
    ::execv(argv.front(), argv.data());
    std::perror(argv.front());
    return 127;
  };
  return Command::start({.function = become_gdb, .errors_apart = true, .shares_streams = is_interactive});
}

std::expected<std::string, std::string> stacks_by_gdb(const vtime::Released& released) {
  if (const std::string why = why_no_gdb(); !why.empty()) return std::unexpected(why);
  const std::string mark = "@stacks@";  // what gdb prints while it attaches is left out
  std::vector<std::string> commands = {"echo " + mark, "backtrace 100"};
  if (released.threads > 1)
    commands.insert(commands.end(), {"echo \\nAll threads:\\n", "thread apply all -ascending -c backtrace 30"});
  auto gdb = start_gdb(released.processes.front().id, gdb_arguments(released, {"-nx", "-batch"}, commands), false);
  if (!gdb) return std::unexpected(gdb.error());
  const auto deadline = std::chrono::steady_clock::now() + kMaxTimeForStacks;
  while (!gdb->ends_within(kLookAtGdb)) {
    if (Signals::interrupted()) return std::unexpected(std::string("gdb was interrupted"));
    if (std::chrono::steady_clock::now() > deadline)
      return std::unexpected(fmt::format("gdb did not finish within {} s", kMaxTimeForStacks.count()));
  }
  const Finished end = gdb->wait();
  const size_t begin = end.output.find(mark);
  std::string stacks = begin == std::string::npos ? "" : end.output.substr(begin + mark.size());
  if (stacks.starts_with('#')) return stacks;
  return std::unexpected("gdb has failed: " + singly_spaced(end.errors));
}

std::string innermost_frame(const vtime::CodePlace& place) {
  const std::string function = place.function.empty() ? "an unknown function" : place.function;
  const auto line = run_command({.argv = {"addr2line", "-e", place.file, fmt::format("{:x}", place.address)},
                                 .search_path = true,
                                 .errors_apart = true});
  return line && !line->starts_with('?') ? fmt::format("{} at {}", function, *line) : function + "\n";
}

}  // namespace

std::string why_no_gdb() {
  return find_program("gdb").empty() ? "gdb is not on the PATH; on Debian, install it with apt-get install gdb" : "";
}

std::string stacks_of(const vtime::Released& released) {
  const auto stacks = stacks_by_gdb(released);
  return defused(stacks ? *stacks
                        : fmt::format("#0  {}\nThe other frames are missing: {}\n", innermost_frame(released.place),
                                      stacks.error()));
}

Status open_gdb(const vtime::Released& released) {
  const auto arguments =
      gdb_arguments(released, {"-iex", "set confirm off", "-iex", "set print symbol-loading off"}, {"backtrace 20"});
  const auto before = std::signal(SIGINT, SIG_IGN);  // ctrl-C is meant for gdb
  auto gdb = start_gdb(released.processes.front().id, arguments, true);
  while (gdb && !gdb->ends_within(kLookAtGdb) && !Signals::interrupted()) {
  }
  std::signal(SIGINT, before);
  if (!gdb) return std::unexpected(gdb.error());
  if (const auto id = gdb->started(); id && !gdb->has_ended()) {
    ::kill(*id, SIGTERM);  // so that it restores the terminal
    gdb->ends_within(Subprocess::kSignalLimit);
    return {};
  }
  const int code = gdb->wait().exit_code;
  return code == 0 ? Status() : std::unexpected(fmt::format("gdb ended with exit code {}", code));
}

}  // namespace harness

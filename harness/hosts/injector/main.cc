// The program harness-faults, which injects disk, network and clock faults into one real node. The harness starts it on
// the node's machine.
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cerrno>
#include <charconv>
#include <csignal>
#include <cstdio>
#include <filesystem>
#include <map>
#include <string>
#include <vector>

#include "harness/base/write_rules.h"
#include "harness/hosts/injector/clock_tracer.h"
#include "harness/hosts/injector/control.h"
#include "harness/hosts/injector/mount.h"
#include "harness/hosts/injector/probe.h"
#include "harness/hosts/injector/server.h"
#include "harness/hosts/injector/sync_calls.h"

namespace harness::faults {
namespace {

constexpr int kFailed = 1;
constexpr int kBadUsage = 254;

constexpr char kHelp[] =
    R"(Injects faults into the disk, the network and the clocks of one node. `harness run` starts it where it is needed.

  harness-faults serve FOLDER SEED [RULES]         serves the node whose data is in FOLDER, until SIGTERM
  harness-faults run FOLDER PROGRAM...             runs PROGRAM with the faulty disk mounted over FOLDER, for PROGRAM alone
  harness-faults run-with-clock FOLDER PROGRAM...  runs PROGRAM and its descendants with the node's clocks
  harness-faults tell FOLDER ORDER...              gives the server an order, and prints a count
  harness-faults probe KIND                        tries disk, cuts, queue, resets or clock; if that fails, says why

RULES say what survives a power cut: linux (the default), strict or mild.
Faults of disks and networks need root, or one user namespace for all these commands (unshare -rn). Orders:

{}
delay, disturb and limit each replace their previous order, and count the packets that it affected. Without addresses they end it.
)";

int fail(int code, const std::string& reason) {
  fmt::print(stderr, "harness-faults: {}\n", reason);
  return code;
}

int exit_code_of(const std::expected<void, std::string>& result) { return result ? 0 : fail(kFailed, result.error()); }

int serve_command(const std::string& folder, const std::string& seed_text, const std::string& rules) {
  uint64_t seed = 0;
  const char* const end = seed_text.data() + seed_text.size();
  const auto parsed = std::from_chars(seed_text.data(), end, seed);
  if (parsed.ec != std::errc() || parsed.ptr != end) return fail(kBadUsage, "the seed is not a number: " + seed_text);
  if (!kDiskRulesByName.contains(rules)) return fail(kBadUsage, "the rules are linux, strict or mild, not " + rules);
  return exit_code_of(serve(folder, seed, kDiskRulesByName.at(rules)));
}

int execute(char** program) {
  execvp(program[0], program);
  // Falls back to a search on PATH, because this machine may have the program in another folder.
  if (errno == ENOENT) execvp(std::filesystem::path(program[0]).filename().c_str(), program);
  return fail(127, errno_text(fmt::format("executing {}", program[0])));
}

int run_command(const std::string& folder, char** program) {
  std::error_code ignored;
  const std::filesystem::path here = std::filesystem::current_path(ignored);
  const Answer attached = mount_over(folder).and_then([&](Fd fuse) { return send_order(folder, "attach", fuse); });
  if (!attached) return fail(kFailed, attached.error());
  // Some containers intercept calls themselves, which rules this out. A store that relies on them would then be blamed.
  const Answer seen =
      intercept_sync_calls().and_then([&](Fd calls) { return send_order(folder, "attach-sync-calls", calls); });
  if (!seen)
    return fail(kFailed, "sync and syncfs cannot be watched here, so use --sim for disk faults: " + seen.error());
  std::filesystem::current_path(here, ignored);  // enter the working directory again: the mount may now cover it
  if (const char* variable = std::getenv(kWriteRulesVariable)) {
    const Fd rules(static_cast<int>(std::strtol(variable, nullptr, 10)));
    ::unsetenv(kWriteRulesVariable);
    if (!obey_landlock_rules(rules.get())) return fail(kFailed, errno_text("Landlock"));
  }
  return execute(program);
}

// Runs the program with the faulty clock. Then exits with the program's exit code or signal, for the harness to see.
int run_with_clock_command(const std::string& folder, char** program) {
  Fd clock_file;
  const auto status = send_order(folder, "send-clock", clock_file).and_then([&](const std::string&) {
    return run_with_clock(clock_file, [program] { return execute(program); });
  });
  if (!status) return fail(kFailed, status.error());
  if (WIFEXITED(*status)) return WEXITSTATUS(*status);
  prctl(PR_SET_DUMPABLE, 0);  // the core dump that matters is the program's
  reset_signals();
  return raise(WTERMSIG(*status));
}

int tell_command(const std::string& folder, const std::string& order) {
  Fd none;
  return exit_code_of(
      send_order(folder, order, none).transform([](const std::string& answer) { fmt::print("{}\n", answer); }));
}

int dispatch(int argc, char** argv) {
  const std::vector<std::string> words(argv + 1, argv + argc);
  const std::string command = words.empty() ? "" : words[0];
  if (command == "--help" || command == "-h") {
    fmt::print(kHelp, describe_orders());
    return 0;
  }
  if (command == "probe" && words.size() == 2) {
    if (words[1] == "disk") return exit_code_of(probe_disk());
    if (words[1] == "cuts") return exit_code_of(probe_cuts());
    if (words[1] == "queue") return exit_code_of(probe_packet_queue());
    if (words[1] == "resets") return exit_code_of(probe_resets());
    if (words[1] == "clock") return exit_code_of(probe_clock());
  }
  const bool is_known =
      (command == "serve" && words.size() <= 4) || command == "run" || command == "run-with-clock" || command == "tell";
  if (!is_known || words.size() < 3) return fail(kBadUsage, "unknown command or wrong operands: see --help");

  std::error_code error;
  const std::string folder = std::filesystem::canonical(words[1], error);
  if (error || !std::filesystem::is_directory(folder, error)) return fail(kBadUsage, words[1] + " is not a folder");
  if (command == "serve") return serve_command(folder, words[2], words.size() == 4 ? words[3] : "linux");
  if (command == "run") return run_command(folder, argv + 3);
  if (command == "run-with-clock") return run_with_clock_command(folder, argv + 3);
  return tell_command(folder, fmt::to_string(fmt::join(words.begin() + 2, words.end(), " ")));
}

}  // namespace
}  // namespace harness::faults

int main(int argc, char** argv) { return harness::faults::dispatch(argc, argv); }

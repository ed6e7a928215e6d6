// Helper programs of benchmarks and commands: run to their end, or kept as servers in the background.
#pragma once

#include <sys/types.h>

#include <chrono>
#include <filesystem>
#include <string>
#include <tl/expected.hpp>
#include <vector>

#include "harness/base/subprocess.h"

namespace harness {

struct Finished {
  int exit_code = 0;  // 128 + the signal's number, if a signal ended the program
  std::string output;
  std::chrono::steady_clock::time_point began;  // the time just before the program was started
};
// Runs argv (argv[0] is searched on PATH) and collects its standard output; standard error goes to `errors`. While a
// Signals object exists, ctrl-C also ends the started program, and the interruption is returned as the error.
tl::expected<Finished, std::string> run_program(const std::vector<std::string>& argv,
                                                const std::filesystem::path& errors);

// A server in the background. It is killed with its descendants when this object is destroyed or this process ends.
class Server {
 public:
  static tl::expected<Server, std::string> start(const std::vector<std::string>& argv,
                                                 const std::filesystem::path& log);
  pid_t pid() const { return pid_; }

 private:
  Server(Subprocess program, pid_t pid) : program_(std::move(program)), pid_(pid) {}
  Subprocess program_;
  pid_t pid_;
};

// A port of 127.0.0.1 that nobody listened on a moment ago.
tl::expected<int, std::string> free_port();

// Waits until a program listens on `port` of 127.0.0.1, but no longer than `limit`.
bool wait_for_port(int port, std::chrono::milliseconds limit);

}  // namespace harness

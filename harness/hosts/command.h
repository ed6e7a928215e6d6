// Runs a short command, such as ip or iptables-restore, with a text as its input, and collects its output. Starting and
// finishing are separate, so that several commands can run at once. A command's descendants end with it.
#pragma once

#include <chrono>
#include <string>
#include <tl/expected.hpp>
#include <vector>

#include "harness/base/subprocess.h"
#include "harness/hosts/posix.h"

namespace harness {

class Command {
 public:
  struct Options {
    std::vector<std::string> argv;        // argv[0] is a path
    std::string input = {};               // the command's standard input
    int network_namespace = -1;           // where the command runs; -1: in this process's namespace
    std::vector<int> inherited_fds = {};  // descriptors that the command inherits under the same numbers
  };
  static tl::expected<Command, std::string> start(const Options& options);

  bool has_ended() { return process_.has_ended(); }  // without waiting
  bool ends_within(std::chrono::milliseconds limit);
  void kill() { process_.kill(); }

  // Waits for the command to end, and returns its standard output and standard error as one text. If the command
  // failed, the error contains that text.
  tl::expected<std::string, std::string> finish();

 private:
  Command(std::string name, Subprocess process, Fd output)
      : name_(std::move(name)), process_(std::move(process)), output_(std::move(output)) {}

  std::string name_;
  Subprocess process_;
  Fd output_;
};

// Starts a command, waits for its end, and returns its output.
tl::expected<std::string, std::string> run_command(const Command::Options& options);

}  // namespace harness

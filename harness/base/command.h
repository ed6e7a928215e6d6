// Runs a program to its end, and captures what it prints. To talk to a program while it runs, see line_program.h.
//
//   const auto rules = run_command({.argv = {find_program("iptables-save")}});
//
// Starting and finishing are separate, so that several commands can run at once. A command's descendants end with it.
#pragma once

#include <array>
#include <chrono>
#include <expected>
#include <filesystem>
#include <functional>
#include <string>
#include <vector>

#include "harness/base/subprocess.h"

namespace harness {

struct Finished {
  int exit_code = 0;  // 128 + `signal`, if a signal ended the program
  std::string output = {};
  std::string errors = {};  // empty without Command::Options::errors_apart
  int signal = 0;
  bool killed = false;                               // by Command::kill()
  std::chrono::steady_clock::time_point began = {};  // the time just before the program was started
};

// The output is read only during the calls below. In between, a program that has filled its pipe waits.
class Command {
 public:
  struct Options {
    std::vector<std::string> argv = {};
    std::function<int()> function = nullptr;  // if set, it runs in a copy of this process instead of `argv`
    std::string input = {};                   // the command's standard input
    int network_namespace = -1;               // where the command runs; -1: in this process's namespace
    std::vector<int> inherited_fds = {};      // descriptors that the command inherits under the same numbers
    bool search_path = false;                 // find argv[0] as a shell does; else it is a path
    bool errors_apart = false;                // else standard error is part of the output
    size_t most_bytes = 64 << 20;             // a longer output loses its middle
    bool shares_streams = false;              // it has the standard streams of this process, and nothing is captured
  };
  static std::expected<Command, std::string> start(const Options& options);

  std::expected<pid_t, Subprocess::StartError> started() { return process_.started(); }
  bool has_ended() { return ends_within({}); }
  bool ends_within(std::chrono::milliseconds limit);
  void kill() { process_.kill(); }
  // To wait for several commands at once: call has_ended() when one of these is readable. Unused ones are -1.
  std::array<int, 3> fds() const { return {process_.fd(), output_.pipe.reader.get(), errors_.pipe.reader.get()}; }

  // Both wait for the command to end; call one of them, once. finish() returns the output if the command succeeded, and
  // otherwise an error that contains it.
  Finished wait();
  std::expected<std::string, std::string> finish();

 private:
  struct Capture {
    PipeEnds pipe;
    std::string text = {};
  };
  explicit Command(Subprocess process) : process_(std::move(process)) {}
  void drain();

  Subprocess process_;
  std::string name_;
  std::chrono::steady_clock::time_point began_;
  size_t most_bytes_ = 0;
  Capture output_, errors_;
};

// Makes a file in memory for the standard input of the program `name`. Unlike a pipe, it blocks neither side.
std::expected<Fd, std::string> input_file(const std::string& name, const std::string& content);

// Starts a command and finishes it.
std::expected<std::string, std::string> run_command(const Command::Options& options);

// For a long-running program, which is searched on PATH. Its standard error is appended to `log` at its end. If signal
// handling is installed (signals.h), ctrl-C ends the program, and the call returns an error.
std::expected<Finished, std::string> run_program(const std::vector<std::string>& argv,
                                                 const std::filesystem::path& log);

}  // namespace harness

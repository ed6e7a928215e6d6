// Talks to a running program in lines: to its standard input, and from its standard output. To run a program to its
// end, see command.h.
//
//   auto program = LineProgram::start({"cat"}, std::chrono::seconds(5));
//   const auto answer = (*program)->exchange("hello");
#pragma once

#include <chrono>
#include <expected>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "harness/base/line_channel.h"
#include "harness/base/subprocess.h"

namespace harness {

class LineProgram : public LineChannel {
 public:
  struct Options {
    std::string name = {};                 // the program's name in error messages; empty: argv[0]
    bool quiet = false;                    // discard the program's standard error
    std::function<bool()> cancelled = {};  // polled while waiting; true ends the wait with an error
    int errors = -1;                       // unless `quiet`: as Subprocess::Options::errors
    Enclosure enclosure = {};
  };
  // argv[0] is searched on PATH. The program and its descendants are killed by the destructor. If an answer takes
  // longer than `timeout` (as ProgramTimer counts), that request and all later ones fail.
  static std::expected<std::unique_ptr<LineProgram>, std::string> start(const std::vector<std::string>& argv,
                                                                        std::chrono::milliseconds timeout,
                                                                        Options options);
  static std::expected<std::unique_ptr<LineProgram>, std::string> start(const std::vector<std::string>& argv,
                                                                        std::chrono::milliseconds timeout) {
    return start(argv, timeout, {});
  }
  // For any other way to start a process: `starter` gets the program's ends of the two pipes.
  using Starter = std::function<std::expected<Subprocess, std::string>(int input, int output)>;
  static std::expected<std::unique_ptr<LineProgram>, std::string> start(const Starter& starter);

  Subprocess& process() { return process_; }

  // ---- A request and its answer, for a program that was started with a timeout

  // With `last`, the program's input is closed after the request. The error names the program and what it did wrong.
  std::expected<std::string, std::string> exchange(const std::string& request, bool last = false);
  const std::string& name() const { return options_.name; }
  bool timed_out() const { return timed_out_; }

 private:
  LineProgram(Subprocess process, Fd in, Fd out)
      : LineChannel(std::move(out), std::move(in)), process_(std::move(process)) {}
  std::unexpected<std::string> give_up(const std::string& why);

  Subprocess process_;
  std::chrono::milliseconds timeout_{0};
  Options options_;
  std::vector<std::string> lines_;  // lines that the program wrote and that are not yet taken as answers
  std::string given_up_;            // why the program is no longer asked, or empty
  bool timed_out_ = false;
};

// Cuts a text that is longer than `bytes`, and appends "…". Used for quoting in error messages.
std::string abbreviated(const std::string& text, size_t bytes = 400);

}  // namespace harness

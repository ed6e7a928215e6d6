// Talks to a running program in lines: to its standard input, and from its standard output. To run a program to its
// end, see command.h.
//
//   auto program = LineProgram::start({"cat"}, std::chrono::seconds(5));
//   const auto answer = (*program)->exchange("hello");
#pragma once

#include <chrono>
#include <functional>
#include <memory>
#include <string>
#include <tl/expected.hpp>
#include <vector>

#include <string_view>
#include "harness/base/line_reader.h"
#include "harness/base/subprocess.h"

namespace harness {

class LineProgram {
 public:
  struct Options {
    std::string name = {};                 // the program's name in error messages; empty: argv[0]
    bool quiet = false;                    // discard the program's standard error
    std::function<bool()> cancelled = {};  // polled while waiting; true ends the wait with an error
  };
  // argv[0] is searched on PATH. The program and its descendants are killed by the destructor. If an answer takes
  // longer than `timeout` (as ProgramTimer counts), that request and all later ones fail.
  static tl::expected<std::unique_ptr<LineProgram>, std::string> start(const std::vector<std::string>& argv,
                                                                       std::chrono::milliseconds timeout,
                                                                       Options options);
  static tl::expected<std::unique_ptr<LineProgram>, std::string> start(const std::vector<std::string>& argv,
                                                                       std::chrono::milliseconds timeout) {
    return start(argv, timeout, {});
  }
  // For any other way to start a process: `starter` gets the program's ends of the two pipes. Whoever writes to such a
  // program must ignore SIGPIPE.
  using Starter = std::function<tl::expected<Subprocess, std::string>(int input, int output)>;
  static tl::expected<std::unique_ptr<LineProgram>, std::string> start(const Starter& starter);

  Subprocess& process() { return process_; }

  // ---- Without waiting

  // Queues a line. Queued lines are sent by flush(), or once there are many, which wakes the program less often. Bytes
  // that the program cannot accept yet stay queued.
  void write(std::string_view line);
  bool flush();  // returns whether any bytes were sent
  size_t unsent() const { return queued_.size() - sent_; }
  bool has_read_all() const;
  void close_input() { in_.close(); }
  LineReader& output() { return out_; }

  // ---- A request and its answer, for a program that was started with a timeout

  // With `last`, the program's input is closed after the request. The error names the program and what it did wrong.
  tl::expected<std::string, std::string> exchange(const std::string& request, bool last = false);
  const std::string& name() const { return options_.name; }
  bool timed_out() const { return timed_out_; }

 private:
  LineProgram(Subprocess process, Fd in, Fd out)
      : process_(std::move(process)), in_(std::move(in)), out_(std::move(out)) {}
  tl::unexpected<std::string> give_up(const std::string& why);

  Subprocess process_;
  Fd in_;
  LineReader out_;
  std::string queued_;
  size_t sent_ = 0;  // the bytes at the front of queued_ that the program already has
  std::chrono::milliseconds timeout_{0};
  Options options_;
  std::vector<std::string> lines_;  // lines that the program wrote and that are not yet taken as answers
  std::string given_up_;            // why the program is no longer asked, or empty
  bool timed_out_ = false;
};

// Cuts a text that is longer than `bytes`, and appends "…". Used for quoting in error messages.
std::string abbreviated(const std::string& text, size_t bytes = 400);

}  // namespace harness

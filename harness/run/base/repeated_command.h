// Repeats a command of a target file until it succeeds, without blocking the loop.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <vector>

#include <optional>
#include "harness/base/io.h"

namespace harness {

class RepeatedCommand {
 public:
  // The error says how the last attempt went. The function is called once, from the loop, and may destroy this object.
  using Done = std::function<void(const std::expected<void, std::string>&)>;

  // An empty command succeeds. Ctrl-C counts as the deadline.
  RepeatedCommand(Io& io, std::vector<std::string> argv, SteadyClock::time_point deadline, Done done);
  void set_deadline(SteadyClock::time_point deadline) { deadline_ = deadline; }
  void start_over();  // abandons the attempt that is under way
  void do_not_repeat() { repeats_ = false; }
  // The command runs once and reads `question`. Its standard output is appended to `answer`, and not to the error. Both
  // must outlive this object.
  void ask(const Fd& question, std::string& answer);
  const std::optional<Subprocess::End>& last_end() const { return last_end_; }  // of an attempt that was not abandoned
  const std::string& last_output() const { return output_; }

 private:
  void look();
  std::expected<void, std::string> start();
  void read_output();
  void read_answer();
  std::expected<void, std::string> end_attempt();

  Io& io_;
  const std::vector<std::string> argv_;
  SteadyClock::time_point deadline_;
  Done done_;
  Timer timer_;
  std::chrono::milliseconds pause_{10};  // between attempts; it grows
  std::string output_, error_;
  bool repeats_ = true;
  std::optional<Subprocess::End> last_end_;
  const Fd* question_ = nullptr;
  std::string* answer_ = nullptr;
  PipeEnds pipe_, answer_pipe_;  // with their writing ends, so that they report no hang-up
  std::unique_ptr<Io::Watch> readable_, answer_readable_;
  std::unique_ptr<Io::Program> attempt_;
};

}  // namespace harness

// The program of a Maelstrom node: a LineProgram whose standard error is kept, whose memory and output are limited, and
// which can be run until it is idle. The destructor kills it and its descendants.
#pragma once

#include <sys/types.h>

#include <chrono>
#include <expected>
#include <filesystem>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "harness/base/line_program.h"
#include "harness/base/subprocess.h"
#include "harness/simulation/maelstrom/preloaded_clocks.h"
#include "harness/simulation/maelstrom/rest_detector.h"
#include "harness/virtual_time/supervisor.h"

namespace harness::maelstrom {

class NodeProcess {
 public:
  struct Options {
    std::vector<std::string> environment = {};  // "NAME=value", added to the environment of the harness
    std::filesystem::path log = {};             // the file that standard error is appended to; empty: keep it in memory
    ProcessLimits limits = {};
    Enclosure enclosure = {};
    // If set, the program runs under the virtual-time supervisor with this seed. It then executes only during
    // run_until_rest().
    std::optional<uint64_t> supervisor_seed = {};
    // If set, a program without a supervisor starts with these clocks, as far as preloaded_clocks.h reaches it.
    std::optional<vtime::Clocks> clocks = {};
  };
  // The error says why the program could not be started.
  static std::expected<std::unique_ptr<NodeProcess>, std::string> start(const std::vector<std::string>& command,
                                                                        const Options& options);

  void write(std::string_view line) { program_->write(line); }
  bool flush() { return program_->flush(); }
  size_t unread() const { return program_->unsent(); }
  // read() appends the complete lines that the program has written to `lines`, and returns whether any bytes were read.
  // If `lines` grows beyond kMostOutputMb, the program is killed.
  static constexpr size_t kMostOutputMb = 64;
  bool read(std::vector<std::string>& lines);
  void stop(bool stopped);  // pauses or resumes the program and all its descendants

  // Runs a supervised program until all its threads wait, and appends its output to `lines`.
  vtime::Supervisor::Rest run_until_rest(const vtime::Clocks& clocks, std::vector<std::string>& lines);
  // Waits until the program has read all input and is idle (rest_detector.h), and appends its output to `lines`.
  // Returns false if it is still busy after `limit`, not counting its waits for a processor or a disk. Only for
  // programs without a supervisor.
  bool settle(std::vector<std::string>& lines, std::chrono::milliseconds limit);

  // Null unless the program was started with Options::clocks, and without a supervisor.
  PreloadedClocks* preloaded_clocks() { return preloaded_clocks_ ? &*preloaded_clocks_ : nullptr; }
  // Whether a process of the program would not notice a fault of its clocks.
  bool sees_real_clocks() const { return supervisor_ == nullptr && !PreloadedClocks::reach(program_->process()); }

  // Says why no line may have come from the program, as far as its pipes tell.
  std::string why_silent() const;

  int output() const { return program_->output(); }
  // Whether the program's standard output has ended. If so, call ending(), which kills what is left of the program.
  bool closed() const { return flooded_ || program_->closed(); }
  bool flooded() const { return flooded_; }  // whether the program was killed for exceeding kMostOutputMb
  struct Ending {
    int code = 0;     // the program's exit code, or 128 plus the number of the signal that ended it
    std::string how;  // set if the program did not exit by itself: "it was killed by signal 11"
  };
  Ending ending();
  // The last lines of the program's standard error.
  std::string last_words() const;
  // The whole lines of its standard error since the last call, or their last kMostOutputMb.
  std::string new_log_lines();

 private:
  explicit NodeProcess(Fd errors);

  std::unique_ptr<LineProgram> program_;
  std::unique_ptr<vtime::Supervisor> supervisor_;  // null in real time; destroyed before program_
  std::optional<PreloadedClocks> preloaded_clocks_;
  std::optional<RestDetector> rest_detector_;
  const Fd errors_;  // a file with the standard error; this program's part begins at errors_begin_
  const off_t errors_begin_;
  off_t errors_taken_ = errors_begin_;  // by new_log_lines()
  size_t bytes_in_lines_ = 0;           // the total size of the output lines that the caller has not consumed yet
  bool flooded_ = false;
};

}  // namespace harness::maelstrom

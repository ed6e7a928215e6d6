// Shows what a run is doing. A terminal gets one line that is redrawn; a pipe gets a plain line every few seconds.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>

#include "harness/report/terminal.h"

namespace harness {

class Progress {
 public:
  struct State {
    std::string phase;                              // "main", "converging", …
    std::optional<std::chrono::milliseconds> left;  // the time left in the phase, if that is known
    int64_t operations = 0;                         // how many operations have completed so far
    int64_t ok = 0;
    int64_t fail = 0;
    int64_t info = 0;
    std::string fault;   // the faults in force, if any
    std::string detail;  // more about the phase, such as "3 keys differ"
  };

  // With Detail::kBrief, output to a pipe is limited to one line per kBriefInterval. Phase changes print no extra line.
  explicit Progress(Terminal& terminal, Detail detail = Detail::kFull) : terminal_(terminal), detail_(detail) {}
  ~Progress() { clear(); }
  Progress(const Progress&) = delete;
  Progress& operator=(const Progress&) = delete;

  // Call it often: it decides by itself when to print.
  void update(const State& state);
  // Prints a permanent line, which the progress line does not overwrite.
  void note(const std::string& text);
  // Erases the redrawn line.
  void clear() { terminal_.clear_status(); }

  static constexpr std::chrono::milliseconds kRedraw{100};
  static constexpr std::chrono::milliseconds kPlainInterval{5'000};
  static constexpr std::chrono::milliseconds kBriefInterval{15'000};

 private:
  using Clock = std::chrono::steady_clock;
  std::string text(const State& state) const;
  void measure_rate(const State& state, Clock::time_point now);

  Terminal& terminal_;
  const Detail detail_;
  Clock::time_point last_plain_line_ = Clock::now();
  std::string phase_;
  Clock::time_point next_{};
  Clock::time_point measured_{};
  int64_t operations_then_ = 0;
  double rate_ = 0;  // recent operations per second
};

}  // namespace harness

// Copies what a store says about itself into the history (checkers/cluster/assertions.h): the output of the Antithesis
// SDKs, and the lines that [log] of its target file asks for.
#pragma once

#include <deque>
#include <map>
#include <set>
#include <string>

#include "checkers/cluster/assertions.h"
#include "checkers/cluster/line_pattern.h"
#include "harness/run/base/recorder.h"
#include "harness/session/testbeds/testbed.h"
#include "harness/systems/system.h"

namespace harness {

class StoreAssertions {
 public:
  // Create it just before the main phase. What was written earlier gets the time 0.
  StoreAssertions(Loop& loop, Recorder& recorder, const Testbed& testbed, const Traits& traits);

  void finish();  // takes a last look

 private:
  struct LogPattern {
    LogPattern(const std::string& text, bool forbidden);
    checkers::CompiledPattern compiled;
    bool is_forbidden;
    std::string name;
  };
  void look();
  void read_new_lines(const std::filesystem::path& file, const std::function<void(const std::string&)>& take);
  void read_sdk_line(const std::string& process, const std::string& line);
  void read_log_line(const std::string& process, const std::string& line);
  void record(const checkers::Assertion& assertion);

  Recorder& recorder_;
  const Testbed& testbed_;
  std::deque<LogPattern> patterns_;
  std::map<std::filesystem::path, uintmax_t> bytes_read_;
  std::set<std::tuple<std::string, checkers::Assertion::State, std::string>> recorded_;
  bool is_last_look_ = false;
  Timer timer_;
};

}  // namespace harness

// Copies what a store says about itself into the history (checkers/cluster/assertions.h): the output of the Antithesis
// SDKs, and the lines that [log] of its target file asks for.
#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "harness/run/base/recorder.h"
#include "harness/session/assertion_sources.h"
#include "harness/session/testbeds/testbed.h"

namespace harness {

class StoreAssertions {
 public:
  // Create it just before the main phase. What was written earlier gets the time 0.
  StoreAssertions(Loop& loop, Recorder& recorder, const Testbed& testbed, const Traits& traits);

  void finish();  // takes a last look, and records which files may have lost assertions

 private:
  void look();
  void read_new_lines(const std::filesystem::path& file, const std::function<void(const std::string&)>& take);
  void record(const std::vector<checkers::Assertion>& assertions);

  Recorder& recorder_;
  const Testbed& testbed_;
  const LogPatterns patterns_;
  std::map<std::filesystem::path, SdkOutput> outputs_;
  std::map<std::filesystem::path, uintmax_t> bytes_read_;
  std::set<std::tuple<std::string, checkers::Assertion::State, std::string>> recorded_;
  bool is_last_look_ = false;
  Timer timer_;
};

}  // namespace harness

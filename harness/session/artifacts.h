// The files that a run leaves beside history.jsonl: history.edn, test.edn, schedule.txt, results.json.
#pragma once

#include <filesystem>
#include <string>
#include <tl/expected.hpp>
#include <vector>

#include "checkers/history.h"
#include "harness/base/loop.h"
#include "harness/settings/settings.h"
#include "nemesis/schedule.h"

namespace harness {

// The fields of results.json that describe the run and not the checkers' results.
struct RunFacts {
  std::string command;  // the command that repeats the run
  uint64_t seed = 0;
  std::filesystem::path directory;
  std::string hosts;                        // the hosts in words, from Hosts::describe()
  std::vector<std::string> lost;            // a message for each host or helper process that was lost
  bool complete = false;                    // every phase of the run ran to its end
  std::string interrupted_by;               // the signal that interrupted the run, or empty
  std::chrono::nanoseconds set_up{0};       // from the start of the process to the first operation
  SteadyClock::time_point first_operation;  // when the first operation was sent; benchmarks use it
  SteadyClock::time_point clock_zero;       // the start of the history, on the nodes' clock
  std::chrono::nanoseconds main_length{0};
  int64_t operations = 0;  // how many operations completed within the main phase
  int64_t events = 0;
  std::chrono::nanoseconds lateness{0};
  std::string trace_hash;  // the hash of a simulated run's trace
  int64_t messages = 0;    // how many messages the nodes sent, if they speak Maelstrom's protocol; otherwise 0
};
checkers::Value to_value(const RunFacts& facts);

// Returns a schedule that lists the operations and faults of a finished run, with their times. The schedule holds no
// results, so any subset of its lines is also a valid schedule (docs/files.md).
nemesis::Schedule executed_schedule(const RunSettings& settings, const checkers::History& history,
                                    const std::vector<nemesis::FaultEvent>& executed);

// Writes history.edn, test.edn and schedule.txt. An error names the file and the reason.
tl::expected<void, std::string> write_exports(const std::filesystem::path& directory, const RunSettings& settings,
                                              const checkers::History& history,
                                              const std::vector<nemesis::FaultEvent>& executed);

// Indented JSON, for people who open the file.
std::string pretty_json(const checkers::Value& value);

}  // namespace harness

// What `harness fuzz` shares with `harness test`: the meaning of Maelstrom's flags.
#pragma once

#include <expected>
#include <map>
#include <string>

#include "harness/settings/run_flags.h"

namespace harness {

struct TestAsRun {
  TypedFlags flags;                            // those of `harness run`
  std::map<std::string, std::string> ignored;  // for each typed flag that has no effect, a sentence that says so
};

// Translates the flags of `harness test`, with its defaults for those that were not typed.
std::expected<TestAsRun, std::string> test_as_run(const TypedFlags& typed);

inline constexpr const char* kNoPartitionOfOne = "--nemesis partition has no effect on a single node";

}  // namespace harness

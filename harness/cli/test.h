// What `harness fuzz` shares with `harness test`: Maelstrom's flags.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <tl/expected.hpp>
#include <vector>

#include "harness/cli/series.h"
#include "harness/settings/run_flags.h"

namespace CLI {
class Validator;
}

namespace harness {

// The flags of `harness test`, with Maelstrom's defaults.
struct TestFlags {
  std::string bin;
  std::vector<std::string> arguments;  // the arguments of the program in `bin`
  std::string workload = "lin-kv";
  std::optional<int> node_count;
  std::vector<std::string> nodes;
  std::string concurrency = "1n";
  double time_limit = 60;
  double rate = 5;
  std::string nemesis;
  double nemesis_interval = 10;
  std::string availability;
  std::string models = "strict-serializable";
  std::optional<int> key_count;
  int max_txn_length = 4;
  int max_writes_per_key = 16;
  std::string topology = "grid";
  Series series{.stop_at_failure = true};
  std::optional<uint64_t> seed;
  TypedFlags same;  // flags that mean the same in `harness run`
};

// Translates them into those of `harness run`.
tl::expected<TypedFlags, std::string> run_flags_of_test(const TestFlags& flags);

// For options of CLI11: the check of a count, and the transformation of a time such as "8" or "2m" to seconds.
CLI::Validator from_one_to(int max);
std::string as_seconds(const std::string& text);

}  // namespace harness

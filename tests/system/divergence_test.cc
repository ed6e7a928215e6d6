// Corrupts a replica while anti-entropy is off. The checkers must detect the corruption and name the replica.
#include <gtest/gtest.h>

#include <algorithm>
#include <fstream>
#include <nlohmann/json.hpp>
#include <regex>
#include <set>
#include <sstream>

#include "tests/system/program.h"

namespace system_test {
namespace {

using namespace std::chrono_literals;

constexpr size_t kCorruptedKeys = 4;

std::string first_port(const std::string& output) {
  std::smatch match;
  std::regex_search(output, match, std::regex("\\(n1 ([0-9]+)"));
  return match.size() > 1 ? match[1].str() : "";
}

void expect_found(int seed) {
  Workshop workshop;
  // The keys are only written, and only at the start, because a later read would spread the corruption or repair it.
  std::ofstream schedule(workshop.path() / "writes.txt");
  schedule << "# workload=register nodes=3 time-limit=4s\n";
  for (size_t key = 0; key < kCorruptedKeys; ++key)
    schedule << "@0s p" << key << " register.write register:" << key << " via n2\n";
  schedule.close();
  Background run({workshop.harness().string(), "run", "--schedule", "writes.txt", "--no-anti-entropy",
                  "--convergence-limit", "2s", "--seed", std::to_string(seed), "-v"},
                 workshop.path());
  const std::string output = run.await_output("\n  main ", 60s);
  std::string port = first_port(output);
  ASSERT_FALSE(port.empty()) << output;

  auto cli = [&](std::vector<std::string> words) {
    words.insert(words.begin(), {"redis-cli", "-p", port});
    return run_program(words, workshop.path()).output;
  };
  std::set<std::string> held;
  auto hold_some = [&] {
    held.clear();
    std::istringstream lines(cli({"DEBUG", "DUMP", "0"}));
    for (std::string line; std::getline(lines, line);) {
      nlohmann::json record = nlohmann::json::parse(line, nullptr, false);
      if (record.is_object() && record.contains("key") && !record.contains("home"))
        held.insert(record["key"].get<std::string>());
    }
    return held.size() == kCorruptedKeys;
  };
  ASSERT_TRUE(await(hold_some, 60s));
  std::string script, taken;
  for (const std::string& key : held) {
    script += "DEBUG DIVERGE " + key + "\n";
    taken += "OK\n";
  }
  EXPECT_EQ(
      run_program({"sh", "-c", "printf %s \"$1\" | redis-cli -p \"$2\"", "sh", script, port}, workshop.path()).output,
      taken);

  const int exit_code = run.await_end(60s);
  ASSERT_EQ(exit_code, 1);
  std::ifstream file(workshop.store() / "latest" / "results.json");
  nlohmann::json results = nlohmann::json::parse(file, nullptr, false);
  bool named = false;
  for (const auto& result : results["results"]) {
    if (result["checker"] != "convergence") continue;
    EXPECT_EQ(result["verdict"], "invalid");
    for (const auto& witness : result["witnesses"]) {
      const auto& replicas = witness["replicas"];
      bool ours = held.count(witness["key"].get<std::string>()) > 0;
      named = named || (ours && std::find(replicas.begin(), replicas.end(), "n1") != replicas.end());
    }
  }
  EXPECT_TRUE(named) << results.dump(2);
}

TEST(Divergence, SLOW_OfOneReplicaIsFoundAndNamed) {
  expect_found(1);
  expect_found(2);
}

}  // namespace
}  // namespace system_test

// The correct node passes the README's runs, as root and as an ordinary user. The harness can also test a third-party
// store.
#include <gtest/gtest.h>

#include <fstream>
#include <nlohmann/json.hpp>
#include <ostream>
#include <string>

#include "tests/system/program.h"

namespace system_test {
namespace {

using Arguments = std::vector<std::string>;

struct Case {
  std::string name;
  Arguments arguments;
  User user = User::kSame;
};
void PrintTo(const Case& c, std::ostream* out) {
  for (const std::string& word : c.arguments) *out << word << ' ';
}

class Runs : public testing::TestWithParam<Case> {};

// Nothing acknowledged is lost under any mode, workload or storage.
TEST_P(Runs, OfTheCorrectNodeAreValid) {
  const Case& c = GetParam();
  Workshop workshop;
  Arguments arguments = {"run", "--time-limit", "6s", "--nemesis-interval", "2s", "--seed", "1"};
  arguments.insert(arguments.end(), c.arguments.begin(), c.arguments.end());
  Ended ended = workshop.run(arguments, c.user);
  EXPECT_EQ(ended.exit_code, 0) << ended.output << ended.errors;
  EXPECT_TRUE(workshop.processes().empty());

  // Checking the history file alone gives the same verdict.
  Ended check = workshop.run({"check", "store/latest/history.jsonl"}, c.user);
  EXPECT_EQ(check.exit_code, 0) << check.output << check.errors;
  std::ifstream file(workshop.store() / "latest" / "results.json");
  nlohmann::json results = nlohmann::json::parse(file, nullptr, false);
  ASSERT_FALSE(results.is_discarded());
}

std::string name_of(const testing::TestParamInfo<Case>& tested) { return tested.param.name; }

const Arguments kCart = {"--workload", "cart", "--nemesis", "partition"};
const Arguments kCounter = {"--workload", "counter", "--nemesis", "partition,kill"};
const Arguments kRegister = {"--workload", "register", "--strict", "--nemesis", "pause"};
const Arguments kLinear = {"--workload", "register", "--lin", "--nemesis", "partition,kill,pause"};
const Arguments kUnion = {"--workload", "cart", "--nemesis", "partition", "--merge", "union"};
const Arguments kLatest = {"--workload", "cart", "--nemesis", "partition", "--merge", "last-write-wins"};
const Arguments kStrict = {"--workload", "cart", "--strict", "--nemesis", "partition,kill,pause"};
const Arguments kSegregated = {"--workload", "cart", "--cart-layout", "segregated", "--nemesis", "partition,kill"};
const Arguments kEqual = {"--workload", "counter", "--strict", "--ring", "equal:256", "--nemesis", "kill,membership"};
const Arguments kOnRedis = {"--workload", "cart", "--storage", "redis", "--nemesis", "kill-storage,kill"};
const Arguments kRedisRegister = {"--target",   "redis",    "--nodes",   "1",
                                  "--workload", "register", "--nemesis", "kill,pause"};
const Arguments kRedisCounter = {"--target", "redis", "--nodes", "1", "--workload", "counter", "--nemesis", "kill"};
const Arguments kSet = {"--workload", "set", "--nemesis", "partition,kill"};
const Arguments kStrictSet = {"--workload", "set", "--strict", "--nemesis", "partition,pause"};
const Arguments kClientDriven = {"--workload", "set",       "--coordination",
                                 "client",     "--nemesis", "partition,kill,membership"};
const Arguments kRedisSet = {"--target", "redis", "--nodes", "1", "--workload", "set", "--nemesis", "kill"};

INSTANTIATE_TEST_SUITE_P(Real, Runs,
                         testing::Values(Case{"CartAsOrdinaryUser", kCart, User::kOrdinary},
                                         Case{"LinearRegister", kLinear}, Case{"StrictCartUnderEverything", kStrict},
                                         Case{"CartOnRedis", kOnRedis}, Case{"RedisSet", kRedisSet}),
                         name_of);
INSTANTIATE_TEST_SUITE_P(SLOW_Real, Runs,
                         testing::Values(Case{"CounterAsOrdinaryUser", kCounter, User::kOrdinary},
                                         Case{"StrictRegisterAsOrdinaryUser", kRegister, User::kOrdinary},
                                         Case{"CartByUnion", kUnion}, Case{"CartByLastWriteWins", kLatest},
                                         Case{"SegregatedCart", kSegregated},
                                         Case{"CartOnRedisAsOrdinaryUser", kOnRedis, User::kOrdinary},
                                         Case{"RedisRegister", kRedisRegister}, Case{"RedisCounter", kRedisCounter},
                                         Case{"Set", kSet}, Case{"StrictSet", kStrictSet},
                                         Case{"CounterOnAnEqualRing", kEqual}, Case{"ClientDrivenSet", kClientDriven}),
                         name_of);

// Each nemesis on each storage, with the workloads taking turns.
std::vector<Case> on_each_storage() {
  const Arguments workloads = {"cart", "counter", "set", "register"};
  std::vector<Case> all;
  for (const std::string nemesis : {"partition", "kill", "pause", "membership"}) {
    for (const std::string storage : {"lmdb", "redis", "memory"}) {
      if (nemesis == "kill" && storage == "memory") continue;  // a killed node loses its data
      const std::string& workload = workloads[all.size() % workloads.size()];
      all.push_back({nemesis + "_" + storage, {"--workload", workload, "--nemesis", nemesis, "--storage", storage}});
    }
  }
  return all;
}
INSTANTIATE_TEST_SUITE_P(LONG_Real, Runs, testing::ValuesIn(on_each_storage()), name_of);

}  // namespace
}  // namespace system_test

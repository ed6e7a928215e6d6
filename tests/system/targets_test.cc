// Tests of third-party stores, whose client programs are written in other languages (docs/guides/targets.md).
#include <gtest/gtest.h>

#include <fstream>
#include <sstream>

#include "harness/base/command.h"
#include "tests/system/example.h"

namespace system_test {
namespace {

Ended play(const Workshop& workshop, const std::string& file, const std::string& nemesis) {
  return workshop.run({"run", "--target", file, "--workload", "register", "--nemesis", nemesis, "--nemesis-interval",
                       "1s", "--time-limit", "4s", "--seed", "1"});
}

TEST(Targets, AStoreThatKeepsItsPromiseIsValidUnderFaults) {
  const Workshop workshop;
  const Ended ended = play(workshop, example_with(workshop, "", ""), "partition");
  EXPECT_EQ(ended.exit_code, 0) << ended.output << ended.errors;
  EXPECT_NE(ended.output.find("✓ valid     linearizable"), std::string::npos) << ended.output;
  EXPECT_TRUE(workshop.processes().empty());
}

TEST(Targets, SLOW_OneThatAnswersFromACacheIsFound) {
  const Workshop workshop;
  const Ended ended = play(workshop, example_with(workshop, "\"{data}\"]", "\"{data}\", \"--cached-reads\"]"), "none");
  EXPECT_EQ(ended.exit_code, 1) << ended.output << ended.errors;
  EXPECT_NE(ended.output.find("INVALID   linearizable"), std::string::npos) << ended.output;
}

TEST(Targets, SLOW_TheFirstStoreOfANewcomerIsFoundOut) {
  const Workshop workshop;
  const std::string file = example_with(workshop, "", "", "first-store/store");
  std::ifstream page(std::string(EXAMPLES) + "/../guides/targets.md"),
      store(std::string(EXAMPLES) + "/first-store/store.toml");
  const std::string guide(std::istreambuf_iterator<char>(page), {}), shown(std::istreambuf_iterator<char>(store), {});
  EXPECT_NE(guide.find("```toml\n" + shown + "```"), std::string::npos) << "the guide shows another target file";
  const Ended checked = workshop.run({"target", "check", file});
  EXPECT_EQ(checked.exit_code, 0) << checked.output << checked.errors;
  const Ended ended = play(workshop, file, "partition");
  EXPECT_EQ(ended.exit_code, 1) << ended.output << ended.errors;
  EXPECT_NE(ended.output.find("INVALID   linearizable"), std::string::npos) << ended.output;
}

// Writes a target file whose node is a shell command, and runs `harness target check` on it.
class TargetCheck : public testing::Test {
 protected:
  Ended check(const std::string& node, const std::string& more = "", const std::string& first = "") const {
    Ended ended = workshop.run({"target", "check", target_file(node, more, first), "--json"});
    EXPECT_TRUE(ended.output.starts_with('{')) << ended.output;
    EXPECT_EQ(ended.output.find(R"("problem":null)") != std::string::npos, ended.exit_code == 0) << ended.output;
    EXPECT_TRUE(workshop.processes().empty());
    return ended;
  }
  std::string target_file(const std::string& node, const std::string& more, const std::string& first,
                          int nodes = 2) const {
    std::string file = (workshop.path() / "store.toml").string();
    std::ofstream(file) << first << "workloads = [\"counter\"]\nnodes = " << nodes << "\n"
                        << "[node]\ncommand = [\"sh\", \"-c\", '''" << node << "''']\n"
                        << (more.empty() ? "[client]\nprotocol = \"redis\"\n" : more);
    return file;
  }
  Ended run(const std::string& file) const {
    return workshop.run({"run", "--target", file, "--time-limit", "1s", "--seed", "1"});
  }
  static constexpr const char* kSoon = "start_seconds = 2\n";  // for nodes that never become ready
  static constexpr const char* kRedis =
      "exec redis-server --bind {ip} --port {port} --dir '{data}' --save '' --protected-mode no "
      "--repl-diskless-sync-delay 0";

  const Workshop workshop;
};

TEST_F(TargetCheck, SaysWhatTheClientOrTheFileGetsWrong) {
  const Ended wrong = check(kRedis, "[client]\nprotocol = \"redis\"\ncounter = {add = \"INCR {key} {value}\"}\n");
  EXPECT_EQ(wrong.exit_code, 254) << wrong.output << wrong.errors;
  EXPECT_NE(wrong.errors.find("counter: the operation \"add\" failed on every node; n1 replied: ERR wrong number"),
            std::string::npos)
      << wrong.errors;
  const Ended ended = check(kRedis, "[client]\ncommand = [\"false\"]\n", kSoon);
  EXPECT_EQ(ended.exit_code, 254) << ended.output << ended.errors;
  EXPECT_NE(ended.errors.find("it exited with code 1"), std::string::npos) << ended.errors;
}

// Two servers that do not know each other: what was written to one is never seen at the other.
TEST_F(TargetCheck, FindsNodesThatAreNoCluster) {
  const Ended ended = check(kRedis);
  EXPECT_EQ(ended.exit_code, 254) << ended.output << ended.errors;
  EXPECT_NE(ended.errors.find("although no fault was injected"), std::string::npos) << ended.errors;
}

TEST_F(TargetCheck, ShowsTheLastWordsOfANodeThatFails) {
  const Ended dead = check("echo out of luck; exit 3");
  EXPECT_EQ(dead.exit_code, 255) << dead.output << dead.errors;
  EXPECT_NE(dead.errors.find("exited during startup, exit code 3"), std::string::npos) << dead.errors;
  EXPECT_NE(dead.errors.find("out of luck"), std::string::npos) << dead.errors;
  const Ended deaf = check("echo I rest; exec sleep 60", "", kSoon);
  EXPECT_EQ(deaf.exit_code, 255) << deaf.output << deaf.errors;
  EXPECT_NE(deaf.errors.find("Nothing is listening at "), std::string::npos) << deaf.errors;
  EXPECT_NE(deaf.errors.find("I rest"), std::string::npos) << deaf.errors;
}

TEST_F(TargetCheck, SLOW_ShowsAndKeepsTheLogOfTheNodeThatFailedAsARunDoes) {
  for (const std::string end : {"exit 3", "exec sleep 60"}) {
    const std::string node = "echo this is {name}; test {name} = n1 || " + end + "; " + kRedis;
    for (const bool runs : {false, true}) {
      const std::string first = end == "exit 3" ? "" : "start_seconds = 4\n";
      const Ended ended = runs ? run(target_file(node, "", first)) : check(node, "", first);
      EXPECT_EQ(ended.exit_code, 255) << ended.output << ended.errors;
      EXPECT_NE(ended.errors.find("this is n2"), std::string::npos) << ended.errors;
      EXPECT_EQ(ended.errors.find("n1.log"), std::string::npos) << ended.errors;
      EXPECT_TRUE(std::filesystem::exists(workshop.store() / "latest/nodes/n2.log"));
      std::filesystem::remove(workshop.store() / "latest");
    }
  }
}

TEST_F(TargetCheck, SLOW_HowANodeEndsAfterSigtermIsNoCrashUnlessItReportsOne) {
  const auto after_sigterm = [this](const std::string& action) {
    const std::string node = "trap '" + action + "' TERM; (" + kRedis + ") & wait";
    return run(target_file(node, "", "settle_seconds = 0\nstop_seconds = 20\nsurvives = 'nothing'\n", 1));
  };
  for (const char* action : {"exit 1", "kill -HUP $$", "echo User Assertion: 11600 shutting down; exit 14"}) {
    const Ended ended = after_sigterm(action);
    EXPECT_EQ(ended.exit_code, 0) << action << ended.output << ended.errors;
  }
  const Ended ended = after_sigterm("echo ERROR: LeakSanitizer: detected memory leaks; exit 1");
  EXPECT_NE(ended.output.find("INVALID   crashes"), std::string::npos) << ended.output << ended.errors;
}

// The client takes longer to answer than the default timeout allows. It also prints the timeout that the harness passed
// to it.
TEST_F(TargetCheck, SLOW_AClientHasTheTimeThatTheFileGivesItAndIsToldSo) {
  std::ofstream(workshop.path() / "client.sh")
      << "echo I have $1 s >&2; while read -r line; do sleep 1.5; echo '{\"type\":\"ok\",\"value\":0}'; done";
  const std::string client = "[client]\ncommand = ['sh', '{folder}/client.sh', '{timeout}']\ntimeout_seconds = 20.5\n";
  const Ended ended = workshop.run({"run", "--target", target_file("exec sleep 600", client, "settle_seconds = 0\n", 1),
                                    "--time-limit", "200ms", "--concurrency", "1", "--keys", "1", "--seed", "1"});
  EXPECT_LE(ended.exit_code, 2) << ended.output << ended.errors;
  const auto text_of = [this](const std::string& file) {
    std::ifstream in(workshop.store() / "latest" / file);
    return std::string(std::istreambuf_iterator<char>(in), {});
  };
  EXPECT_NE(text_of("nodes/clients.log").find("I have 20.5 s"), std::string::npos);
  EXPECT_NE(text_of("history.jsonl").find(R"("type":"ok")"), std::string::npos);
  EXPECT_EQ(text_of("history.jsonl").find("no answer"), std::string::npos);
}

TEST(Targets, OneRedisServerIsJudgedForLinearizability) {
  const Ended ended =
      Workshop().run({"run", "--target", "redis", "--workload", "register", "--time-limit", "1s", "-v"});
  EXPECT_EQ(ended.exit_code, 0) << ended.output << ended.errors;
  EXPECT_NE(ended.output.find("valid     linearizable"), std::string::npos) << ended.output;
  EXPECT_EQ(ended.output.find("R+W"), std::string::npos) << ended.output;
}

// This node works only if the harness honours all of `user`, [sidecar] and [initialise].
TEST_F(TargetCheck, StartsWhatTheFileAsksFor) {
  const std::string node = "test $(id -un) = nobody && until test -e '{data}/beside'; do sleep 0.05; done && ";
  const Ended ended = check(node + kRedis,
                            "[client]\nprotocol = \"redis\"\n"
                            "[sidecar]\ncommand = [\"sh\", \"-c\", \"touch '{data}/beside'; exec sleep 60\"]\n"
                            "[initialise]\ncommand = [\"redis-cli\", \"-e\", \"-h\", \"10.0.0.2\", \"-p\", \"{port}\", "
                            "\"replicaof\", \"{ip}\", \"{port}\"]\n",
                            "user = \"nobody\"\nstart = \"one-by-one\"\n");
  EXPECT_EQ(ended.exit_code, 0) << ended.output << ended.errors;
}

TEST_F(TargetCheck, WaitsForTheCommandThatSaysWhetherEachNodeIsReady) {
  const Ended ended = check(
      kRedis, "[client]\nprotocol = \"redis\"\n[ready]\ncommand = [\"test\", \"{name}\", \"=\", \"n1\"]\n", kSoon);
  EXPECT_EQ(ended.exit_code, 255) << ended.output << ended.errors;
  EXPECT_NE(ended.errors.find("whether n2 is ready did not succeed"), std::string::npos) << ended.errors;
}

TEST_F(TargetCheck, SLOW_SendsNoSigtermWhereNodesHaveNoTimeToStop) {
  const std::string told = workshop.path() / "told";
  const std::string node = "trap 'touch \"" + told + "\"; exit' TERM; sleep 60 & wait";
  const std::string top = std::string(kSoon) + "may_change = ['.']\n";
  check(node, "", top + "stop_seconds = 0\n");
  EXPECT_FALSE(std::filesystem::exists(told));
  check(node, "", top);
  EXPECT_TRUE(std::filesystem::exists(told));
}

TEST(Targets, ANodeThatPassesItsLimitOfMemoryIsEndedAndTheRunUnknown) {
  const Workshop workshop;
  const std::string file = (workshop.path() / "store.toml").string();
  // Each value is 8 MB long.
  std::ofstream(file) << R"(workloads = ["register"]
nodes = 1
survives = "nothing"
settle_seconds = 0
memory_mb = 64
[node]
command = ["redis-server", "--bind", "{ip}", "--port", "{port}", "--save", "", "--protected-mode", "no"]
[client]
protocol = "redis"
register = {write = "SETRANGE other:{key} 8000000 {value}"}
)";
  const Ended ended = workshop.run({"run", "--target", file, "--time-limit", "2s", "--rate", "30", "--json"});
  EXPECT_NE(ended.output.find("64 MB (memory_mb)"), std::string::npos) << ended.output << ended.errors;
  EXPECT_NE(ended.errors.find("unknown   crashes"), std::string::npos) << ended.errors;
}

TEST(Targets, AClientThatCannotRunIsSaidBeforeAnythingStarts) {
  const Workshop workshop;
  const Ended ended =
      play(workshop, example_with(workshop, "command = [\"python3\"", "command = [\"python9\""), "none");
  EXPECT_EQ(ended.exit_code, 254);
  EXPECT_NE(ended.errors.find("python9 is not on PATH"), std::string::npos) << ended.errors;
}

// A test case for the example coordination service, a single process that provides locks, queues and ids. In each case,
// killing the service loses one kind of operation, and a given checker must detect the loss.
struct Forgotten {
  const char* workload;
  const char* operation;
  const char* checker;
};
class Coordinator : public testing::TestWithParam<Forgotten> {};

TEST_P(Coordinator, SLOW_IsRejectedForWhatItForgetsAlone) {
  const auto& [name, operation, checker] = GetParam();
  const std::string workload = name;
  const Workshop workshop;
  const auto run = [&](const std::string& more) {
    const std::string file = example_with(workshop, "\"{data}\"", "\"{data}\"" + more, "coordinator/coordinator");
    return workshop.run({"run", "--target", file, "--workload", workload, "--nemesis", "kill", "--nemesis-interval",
                         "3s", "--time-limit", "8s", "--concurrency", "6", "--rate", "60", "--seed", "1"});
  };
  const Ended right = run("");
  EXPECT_EQ(right.exit_code, 0) << right.output << right.errors;
  const Ended wrong = run(std::string(", \"--unlogged\", \"") + operation + "\"");
  EXPECT_EQ(wrong.exit_code, 1) << wrong.output << wrong.errors;
  EXPECT_NE(wrong.output.find(std::string("INVALID   ") + checker), std::string::npos) << wrong.output;
}

INSTANTIATE_TEST_SUITE_P(Targets, Coordinator,
                         testing::Values(Forgotten{"lock", "acquire", "linearizable"},
                                         Forgotten{"queue", "enqueue", "total-queue"},
                                         Forgotten{"queue", "dequeue", "queue"},
                                         Forgotten{"unique-ids", "generate", "unique-ids"}),
                         [](const auto& test) { return std::string(test.param.operation); });

// A store with a selectable isolation level. The checkers must find exactly the level that was selected.
class Isolation : public testing::Test {
 protected:
  Ended run(const std::string& isolation, const std::string& workload,
            const std::vector<std::string>& more = {}) const {
    const std::string file = example_with(workshop, "{port}\"", "{port}\", \"--isolation\", \"" + isolation + "\"",
                                          "transactions/transactions");
    std::vector<std::string> flags = {"run", "--target",      file, "--workload", workload, "--time-limit",
                                      "3s",  "--concurrency", "10", "--rate",     "500",    "--seed",
                                      "1"};
    flags.insert(flags.end(), more.begin(), more.end());
    return workshop.run(flags);
  }
  static bool says(const Ended& ended, const std::string& text) { return ended.output.find(text) != std::string::npos; }

  const Workshop workshop;
};

TEST_F(Isolation, SLOW_SerializableTransactionsAreValid) {
  for (const char* workload : {"append", "txn-register", "bank"}) {
    const Ended ended = run("serializable", workload);
    EXPECT_EQ(ended.exit_code, 0) << ended.output << ended.errors;
  }
}

TEST_F(Isolation, SLOW_SnapshotsShowWriteSkewAndNothingWorse) {
  const Ended strict = run("snapshot", "append");
  EXPECT_EQ(strict.exit_code, 1) << strict.output << strict.errors;
  EXPECT_TRUE(says(strict, "INVALID   list-append") && says(strict, "G2-item")) << strict.output;
  const Ended asked_for = run("snapshot", "append", {"--model", "snapshot-isolation"});
  EXPECT_EQ(asked_for.exit_code, 0) << asked_for.output << asked_for.errors;
  EXPECT_TRUE(says(asked_for, "strong-snapshot-isolation")) << "the strongest that holds: " << asked_for.output;
  EXPECT_EQ(run("snapshot", "bank").exit_code, 0);
}

TEST_F(Isolation, SLOW_WithoutAnyUpdatesAreLost) {
  const Ended transactions = run("none", "txn-register", {"--model", "snapshot-isolation"});
  EXPECT_EQ(transactions.exit_code, 1) << transactions.output << transactions.errors;
  EXPECT_TRUE(says(transactions, "lost-update")) << transactions.output;
  const Ended bank = run("none", "bank");
  EXPECT_EQ(bank.exit_code, 1) << bank.output << bank.errors;
  EXPECT_TRUE(says(bank, "INVALID   bank")) << bank.output;
}

TEST_F(Isolation, AModelIsForTransactions) {
  EXPECT_NE(run("none", "bank", {"--model", "serializable"}).errors.find("--model serializable has no effect"),
            std::string::npos);
  EXPECT_NE(run("none", "append", {"--model", "strong"}).errors.find("unknown model \"strong\""), std::string::npos);
}

}  // namespace
}  // namespace system_test

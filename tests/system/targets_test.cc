// A store of somebody else's, with a client program in another language (docs/targets.md).
#include <gtest/gtest.h>

#include <fstream>
#include <map>
#include <set>
#include <sstream>

#include "harness/hosts/command.h"
#include "tests/system/program.h"

namespace system_test {
namespace {

// An example of the documents, with another text at one place.
std::string example_with(const Workshop& workshop, const std::string& from, const std::string& to,
                         const std::string& name = "one-leader/one-leader") {
  std::ifstream in(std::string(EXAMPLES) + "/" + name + ".toml");
  std::ostringstream read;
  read << in.rdbuf();
  std::string text = read.str();
  const auto replace = [&text](const std::string& what, const std::string& by) {
    for (size_t at = text.find(what); at != std::string::npos; at = text.find(what, at + by.size())) {
      text.replace(at, what.size(), by);
    }
  };
  replace("{folder}", std::string(EXAMPLES) + "/" + name.substr(0, name.find('/')));
  if (!from.empty()) replace(from, to);
  const std::string file = (workshop.path() / "store.toml").string();
  std::ofstream(file) << text;
  return file;
}

Ended play(const Workshop& workshop, const std::string& file, const std::string& nemesis) {
  return workshop.run({"run", "--target", file, "--workload", "register", "--nemesis", nemesis, "--nemesis-interval",
                       "1s", "--time-limit", "4s", "--seed", "1"});
}

TEST(Targets, AStoreThatKeepsItsPromiseIsValidUnderFaults) {
  const Workshop workshop;
  const Ended ended = play(workshop, example_with(workshop, "", ""), "partition");
  EXPECT_EQ(ended.exit_code, 0) << ended.output << ended.errors;
  EXPECT_NE(ended.output.find("have an order"), std::string::npos) << ended.output;
  EXPECT_TRUE(workshop.processes().empty());
}

TEST(Targets, OneThatAnswersFromACacheIsFound) {
  const Workshop workshop;
  const Ended ended = play(workshop, example_with(workshop, "\"{data}\"]", "\"{data}\", \"--cached-reads\"]"), "none");
  EXPECT_EQ(ended.exit_code, 1) << ended.output << ended.errors;
  EXPECT_NE(ended.output.find("INVALID   linearizable"), std::string::npos) << ended.output;
}

// Nodes that speak Maelstrom's protocol, in real time and on virtual time.
class Maelstrom : public testing::TestWithParam<bool> {
 protected:
  Ended run(const std::string& program, std::vector<std::string> flags, const std::string& seed = "1") const {
    flags.insert(flags.begin(), {"run", "--target", "maelstrom", "--bin", program, "--time-limit", "3s", "--rate", "50",
                                 "--nemesis-interval", "1s", "--seed", seed});
    if (GetParam()) flags.emplace_back("--sim");
    return workshop.run(flags);
  }
  static std::string example(const std::string& name) { return std::string(EXAMPLES) + "/maelstrom/" + name; }
  // The example with another text at one place.
  std::string changed(const std::string& name, const std::string& from, const std::string& to) const {
    std::ifstream in(example(name));
    std::string text(std::istreambuf_iterator<char>(in), {});
    const size_t at = text.find(from);
    EXPECT_NE(at, std::string::npos) << from;
    return script(name, text.replace(at, from.size(), to));
  }
  std::string script(const std::string& name, const std::string& text) const {
    const std::filesystem::path file = workshop.path() / name;
    std::ofstream(file) << text;
    std::filesystem::permissions(file, std::filesystem::perms::owner_all);
    return file;
  }

  const Workshop workshop;
};

TEST_P(Maelstrom, ABroadcastThatTriesAgainReachesEverybody) {
  const Ended ended = run(example("broadcast.py"), {"--workload", "broadcast", "--nemesis", "partition"});
  EXPECT_EQ(ended.exit_code, 0) << ended.output << ended.errors;
  EXPECT_NE(ended.output.find("that had to be there at the end is lost"), std::string::npos) << ended.output;
  EXPECT_TRUE(workshop.processes().empty());
}

TEST_P(Maelstrom, OneThatTellsOthersOnceLosesMessages) {
  const std::string once =
      changed("broadcast.py", "self.send(other, {", "heard.update(missing)\n                self.send(other, {");
  const Ended broadcast = run(once, {"--workload", "broadcast", "--nemesis", "partition"});
  EXPECT_EQ(broadcast.exit_code, 1) << broadcast.output << broadcast.errors;
}

TEST_P(Maelstrom, CountersAddUp) {
  if (harness::find_program("node").empty()) GTEST_SKIP() << "Node.js is not installed";
  const Ended ended = run(example("counter.js"), {"--workload", "pn-counter", "--nemesis", "partition"});
  EXPECT_EQ(ended.exit_code, 0) << ended.output << ended.errors;
}

TEST_P(Maelstrom, AProxyOfLinKvIsLinearizable) {
  const Ended ended = run(LIN_KV, {"--workload", "lin-kv", "--nemesis", "partition,kill"});
  EXPECT_EQ(ended.exit_code, 0) << ended.output << ended.errors;
}

TEST_P(Maelstrom, ACasThatDoesNotCompareIsFound) {
  std::vector<std::string> flags{"--workload", "lin-kv", "--keys", "1", "--rate", "1000", "--time-limit", "1s"};
  if (!GetParam()) flags.emplace_back("--live");
  const Ended right = run(LIN_KV, flags);
  EXPECT_EQ(right.exit_code, 0) << right.output << right.errors;
  EXPECT_EQ(right.output.find("run was stopped"), std::string::npos) << right.output;
  const Ended wrong = run(script("blind.py", R"(#!/usr/bin/env python3
import json, sys
values = {}
for message in map(json.loads, sys.stdin):
    body = message["body"]
    if body["type"] in ("write", "cas"):
        values[body["key"]] = body.get("to", body.get("value"))
    reply = {"type": body["type"] + "_ok", "in_reply_to": body["msg_id"], "value": values.get(body.get("key"))}
    print(json.dumps({"src": message["dest"], "dest": message["src"], "body": reply}), flush=True)
)"),
                          {"--workload", "lin-kv", "--keys", "1", "--nodes", "1", "--concurrency", "10", "--rate",
                           "2000", "--time-limit", "1s"});
  EXPECT_NE(wrong.output.find("INVALID   linearizable"), std::string::npos) << wrong.output << wrong.errors;
}

TEST_P(Maelstrom, MessagesThatAreLostOrDoubledShowInTheirRecord) {
  const Ended ended = run(example("broadcast.py"), {"--workload", "broadcast", "--nemesis", "bad-network,slow-links"});
  ASSERT_EQ(ended.exit_code, 0) << ended.output << ended.errors;
  std::map<std::string, int> surplus;  // of a message: how much more often it was received than sent
  std::ifstream in(workshop.store() / "latest/messages.jsonl");
  for (std::string line; std::getline(in, line);) {
    if (line.find("gossip") == std::string::npos) continue;
    surplus[line.substr(line.find("\"message\":"))] += line.starts_with(R"({"type":"send")") ? -1 : 1;
  }
  std::set<int> seen;
  for (const auto& [message, more] : surplus) seen.insert(more);
  for (const int more : {-1, 0, 1}) EXPECT_TRUE(seen.contains(more)) << more;
}

TEST_P(Maelstrom, AProgramThatDoesNotRepeatItselfRunsInRealTime) {
  const Ended ended =
      run(changed("unique_ids.py", "{self.name}-", "{__import__('uuid').uuid4()}-"), {"--workload", "unique-ids"});
  EXPECT_EQ(ended.exit_code, 0) << ended.output << ended.errors;
  EXPECT_EQ(ended.output.find("not repeatable") != std::string::npos, GetParam()) << ended.output;
  EXPECT_NE(ended.output.find("simulated, in real time"), std::string::npos) << ended.output;
}

TEST_P(Maelstrom, ANodeInGoHoldsASetThatOnlyGrows) {
  if (harness::find_program("go").empty()) GTEST_SKIP() << "Go is not installed (Debian: golang-go)";
  const std::string program = workshop.path() / "g_set";
  const std::string build =
      "GOCACHE=" + workshop.path().string() + "/go go build -o " + program + " " + example("g_set.go");
  ASSERT_EQ(std::system(build.c_str()), 0) << build;
  const Ended ended = run(program, {"--workload", "g-set", "--nemesis", "partition"});
  EXPECT_EQ(ended.exit_code, 0) << ended.output << ended.errors;
}

TEST_P(Maelstrom, MessagesComeBackAsTheyWereSent) {
  const Ended ended = run(example("unique_ids.py"), {"--workload", "echo", "--nemesis", "partition,pause"});
  EXPECT_EQ(ended.exit_code, 0) << ended.output << ended.errors;
  EXPECT_NE(ended.output.find("0 of them with something else"), std::string::npos) << ended.output;
}

TEST_P(Maelstrom, AnotherNodeMayAnswerThanWasAsked) {
  const Ended ended = run(script("leader.py", R"(#!/usr/bin/env python3
import json, sys
for message in map(json.loads, sys.stdin):
    body = message["body"]
    if body["type"] == "echo" and message["dest"] != "n1":
        print(json.dumps(message | {"dest": "n1"}), flush=True)
    else:
        reply = body | {"type": body["type"] + "_ok", "in_reply_to": body["msg_id"]}
        print(json.dumps({"src": message["dest"], "dest": message["src"], "body": reply}), flush=True)
)"),
                          {"--workload", "echo", "--require-availability", "0.9"});
  EXPECT_EQ(ended.exit_code, 0) << ended.output << ended.errors;
}

TEST_P(Maelstrom, IdsDifferInAllLivesOfANode) {
  const Ended ended = run(example("unique_ids.py"), {"--workload", "unique-ids", "--nemesis", "partition,kill"});
  EXPECT_EQ(ended.exit_code, 0) << ended.output << ended.errors;
}

TEST_P(Maelstrom, NodesThatLeaveOutTheirNamesHandIdsOutTwice) {
  const Ended ended = run(changed("unique_ids.py", "{self.name}-", ""), {"--workload", "unique-ids"});
  EXPECT_EQ(ended.exit_code, 1) << ended.output << ended.errors;
  EXPECT_NE(ended.output.find("INVALID   unique-ids"), std::string::npos) << ended.output;
}

TEST_P(Maelstrom, TransactionsOfOneNodeAreStrictSerializable) {
  for (const char* workload : {"txn-list-append", "txn-rw-register"}) {
    const Ended ended = run(example("transactions.py"), {"--workload", workload, "--nemesis", "partition"});
    EXPECT_EQ(ended.exit_code, 0) << ended.output << ended.errors;
    EXPECT_NE(ended.output.find("speaks against strict-serializable"), std::string::npos) << ended.output;
  }
}

TEST_P(Maelstrom, ThoseOfNodesThatDoNotAskEachOtherAreNot) {
  const std::string alone =
      changed("transactions.py", "case \"txn\" if self.name == self.first:", "case \"txn\" if True:");
  const Ended ended = run(alone, {"--workload", "txn-list-append"});
  EXPECT_EQ(ended.exit_code, 1) << ended.output << ended.errors;
  EXPECT_NE(ended.output.find("INVALID   list-append"), std::string::npos) << ended.output;
}

INSTANTIATE_TEST_SUITE_P(Targets, Maelstrom, testing::Bool(),
                         [](const auto& test) { return test.param ? "Simulated" : "RealTime"; });

TEST(Targets, ASimulatedProgramDoesTheSameAgain) {
  const Workshop workshop;
  const auto trace = [&workshop] {
    const Ended ended = workshop.run({"run", "--sim", "--target", "maelstrom", "--bin",
                                      std::string(EXAMPLES) + "/maelstrom/broadcast.py", "--workload", "broadcast",
                                      "--nemesis", "partition,bad-network", "--time-limit", "3s", "--seed", "5"});
    const size_t at = ended.output.find("  trace ");
    EXPECT_NE(at, std::string::npos) << ended.output << ended.errors;
    return ended.output.substr(at, 40);
  };
  EXPECT_EQ(trace(), trace());
}

TEST(Targets, AScheduleWithCompareAndSetPlaysAgainWhereNodesHaveIt) {
  const Workshop workshop;
  ASSERT_EQ(workshop
                .run({"run", "--sim", "--target", "maelstrom", "--bin", LIN_KV, "--workload", "lin-kv", "--time-limit",
                      "1s", "--seed", "1"})
                .exit_code,
            0);
  const std::string schedule = std::filesystem::canonical(workshop.store() / "latest/schedule.txt");
  const Ended again = workshop.run({"run", "--sim", "--schedule", schedule});
  EXPECT_EQ(again.exit_code, 0) << again.output << again.errors;
  EXPECT_NE(again.output.find("\n  cas "), std::string::npos) << again.output;
  const Ended other = workshop.run({"run", "--sim", "--schedule", schedule, "--workload", "register"});
  EXPECT_EQ(other.exit_code, 254);
  EXPECT_NE(other.errors.find("register.cas"), std::string::npos) << other.errors;
}

// Two of its nodes greet each other without end. Clients notice nothing.
constexpr const char* kEndlessGreeter = R"(#!/usr/bin/env python3
import json, sys
def send(source, dest, body):
    print(json.dumps({"src": source, "dest": dest, "body": body}), flush=True)
for message in map(json.loads, sys.stdin):
    body, me = message["body"], message["dest"]
    if body["type"] == "hello":
        send(me, message["src"], body)
        continue
    send(me, message["src"], body | {"type": body["type"] + "_ok", "in_reply_to": body["msg_id"]})
    if body["type"] == "init" and me == "n2":
        send(me, "n1", {"type": "hello"})
)";

TEST(Targets, ALivelockIsAFindingWithItsSeed) {
  const Workshop workshop;
  const std::filesystem::path program = workshop.path() / "greeter.py";
  std::ofstream(program) << kEndlessGreeter;
  std::filesystem::permissions(program, std::filesystem::perms::owner_all);
  const Ended search =
      workshop.run({"fuzz", "--target", "maelstrom", "--bin", program, "--workload", "echo", "--nemesis", "none",
                    "--time-limit", "500ms", "--runs", "1", "--jobs", "1", "--shrink-time", "0s"});
  EXPECT_EQ(search.exit_code, 1) << search.output << search.errors;
  EXPECT_NE(search.output.find("crashes: over budget"), std::string::npos) << search.output;
  EXPECT_NE(search.output.find("the first is 1"), std::string::npos) << search.output;
}

TEST(Targets, AProgramThatIsNoNodeIsSaidWithItsLastWords) {
  const Workshop workshop;
  const auto refused = [&workshop](const std::string& program) {
    const Ended ended = workshop.run({"run", "--target", "maelstrom", "--bin", program, "--workload", "broadcast"});
    EXPECT_GE(ended.exit_code, 254) << ended.output;
    return ended.errors;
  };
  EXPECT_NE(refused("./nothing").find("--bin ./nothing: there is no such program"), std::string::npos);
  EXPECT_NE(refused("/bin/false").find("ended while it started, exit code 1"), std::string::npos);
  EXPECT_NE(refused("/usr/bin/whoami").find("to its standard output, and that is no message"), std::string::npos);
}

TEST(Targets, TheFirstStoreOfANewcomerIsFoundOut) {
  const Workshop workshop;
  const std::string file = example_with(workshop, "", "", "first-store/store");
  std::ifstream page(std::string(EXAMPLES) + "/../targets.md"),
      store(std::string(EXAMPLES) + "/first-store/store.toml");
  const std::string guide(std::istreambuf_iterator<char>(page), {}), shown(std::istreambuf_iterator<char>(store), {});
  EXPECT_NE(guide.find("```toml\n" + shown + "```"), std::string::npos) << "the guide shows another target file";
  const Ended checked = workshop.run({"target", "check", file});
  EXPECT_EQ(checked.exit_code, 0) << checked.output << checked.errors;
  const Ended ended = play(workshop, file, "partition");
  EXPECT_EQ(ended.exit_code, 1) << ended.output << ended.errors;
  EXPECT_NE(ended.output.find("INVALID   linearizable"), std::string::npos) << ended.output;
}

// A target file for a node that is a command of a shell, and what `harness target check` says of it.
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
  static constexpr const char* kSoon = "start_seconds = 2\n";  // it will not be ready
  static constexpr const char* kRedis =
      "exec redis-server --bind {ip} --port {port} --dir '{data}' --save '' --protected-mode no "
      "--repl-diskless-sync-delay 0";

  const Workshop workshop;
};

TEST_F(TargetCheck, SaysWhatTheClientOrTheFileGetsWrong) {
  const Ended wrong = check(kRedis, "[client]\nprotocol = \"redis\"\ncounter = {add = \"INCR {key} {value}\"}\n");
  EXPECT_EQ(wrong.exit_code, 254) << wrong.output << wrong.errors;
  EXPECT_NE(wrong.errors.find("counter: no node carried out \"add\"; n1 said: ERR wrong number"), std::string::npos)
      << wrong.errors;
  const Ended ended = check(kRedis, "[client]\ncommand = [\"false\"]\n", kSoon);
  EXPECT_EQ(ended.exit_code, 254) << ended.output << ended.errors;
  EXPECT_NE(ended.errors.find("it ended with exit code 1"), std::string::npos) << ended.errors;
}

// Two servers that do not know each other: what was written to one is never seen at the other.
TEST_F(TargetCheck, FindsNodesThatAreNoCluster) {
  const Ended ended = check(kRedis);
  EXPECT_EQ(ended.exit_code, 254) << ended.output << ended.errors;
  EXPECT_NE(ended.errors.find("counter: without any fault "), std::string::npos) << ended.errors;
}

TEST_F(TargetCheck, ShowsTheLastWordsOfANodeThatFails) {
  const Ended dead = check("echo out of luck; exit 3");
  EXPECT_EQ(dead.exit_code, 255) << dead.output << dead.errors;
  EXPECT_NE(dead.errors.find("ended while it started, exit code 3"), std::string::npos) << dead.errors;
  EXPECT_NE(dead.errors.find("out of luck"), std::string::npos) << dead.errors;
  const Ended deaf = check("echo I rest; exec sleep 60", "", kSoon);
  EXPECT_EQ(deaf.exit_code, 255) << deaf.output << deaf.errors;
  EXPECT_NE(deaf.errors.find("Nothing listens at "), std::string::npos) << deaf.errors;
  EXPECT_NE(deaf.errors.find("I rest"), std::string::npos) << deaf.errors;
}

TEST_F(TargetCheck, ShowsAndKeepsTheLogOfTheNodeThatFailedAsARunDoes) {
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

TEST_F(TargetCheck, HowANodeEndsAfterSigtermIsNoCrashUnlessItReportsOne) {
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

// The client takes longer for each answer than the default allows, and says how long it may.
TEST_F(TargetCheck, AClientHasTheTimeThatTheFileGivesItAndIsToldSo) {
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
  const Ended ended = Workshop().run({"run", "--target", "redis", "--workload", "register", "--time-limit", "1s"});
  EXPECT_EQ(ended.exit_code, 0) << ended.output << ended.errors;
  EXPECT_NE(ended.output.find("valid     linearizable"), std::string::npos) << ended.output;
  EXPECT_EQ(ended.output.find("R+W"), std::string::npos) << ended.output;
}

// The user, the second program and what makes a cluster: without any of them this would fail.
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

TEST_F(TargetCheck, SendsNoSigtermWhereNodesHaveNoTimeToStop) {
  const std::string told = workshop.path() / "told";
  const std::string node = "trap 'touch \"" + told + "\"; exit' TERM; sleep 60 & wait";
  check(node, "", std::string(kSoon) + "stop_seconds = 0\n");
  EXPECT_FALSE(std::filesystem::exists(told));
  check(node, "", kSoon);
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
  EXPECT_NE(ended.output.find("and the limit is 64 MB (memory_mb)"), std::string::npos) << ended.output << ended.errors;
  EXPECT_NE(ended.errors.find("unknown   crashes"), std::string::npos) << ended.errors;
}

TEST(Targets, ASearchInWhichNothingSucceedsIsUnknown) {
  const Workshop workshop;
  const std::string node = std::string(EXAMPLES) + "/../../tests/liars/maelstrom_node.py refuses-writes g-counter";
  const Ended ended = workshop.run({"fuzz", "--target", "maelstrom", "--bin", node, "--workload", "g-counter",
                                    "--nemesis", "partition", "--runs", "2"});
  EXPECT_EQ(ended.exit_code, 2) << ended.output << ended.errors;
  EXPECT_NE(ended.errors.find("no seed had evidence"), std::string::npos) << ended.errors;
}

TEST(Targets, AClientThatCannotRunIsSaidBeforeAnythingStarts) {
  const Workshop workshop;
  const Ended ended =
      play(workshop, example_with(workshop, "command = [\"python3\"", "command = [\"python9\""), "none");
  EXPECT_EQ(ended.exit_code, 254);
  EXPECT_NE(ended.errors.find("python9 is not on PATH"), std::string::npos) << ended.errors;
}

// One process that keeps locks, queues and ids; and what is seen if it forgets one kind of operation when it is killed.
struct Forgotten {
  const char* workload;
  const char* operation;
  const char* checker;
};
class Coordinator : public testing::TestWithParam<Forgotten> {};

TEST_P(Coordinator, IsCondemnedForWhatItForgetsAlone) {
  const auto& [workload, operation, checker] = GetParam();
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

// A store whose isolation can be chosen: each must be found to be what it is.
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

TEST_F(Isolation, SerializableTransactionsAreValid) {
  for (const char* workload : {"append", "txn-register", "bank"}) {
    const Ended ended = run("serializable", workload);
    EXPECT_EQ(ended.exit_code, 0) << ended.output << ended.errors;
  }
}

TEST_F(Isolation, SnapshotsShowWriteSkewAndNothingWorse) {
  const Ended strict = run("snapshot", "append");
  EXPECT_EQ(strict.exit_code, 1) << strict.output << strict.errors;
  EXPECT_TRUE(says(strict, "INVALID   list-append") && says(strict, "G2-item")) << strict.output;
  const Ended asked_for = run("snapshot", "append", {"--model", "snapshot-isolation"});
  EXPECT_EQ(asked_for.exit_code, 0) << asked_for.output << asked_for.errors;
  EXPECT_TRUE(says(asked_for, "strong-snapshot-isolation")) << "the strongest that holds: " << asked_for.output;
  EXPECT_EQ(run("snapshot", "bank").exit_code, 0);
}

TEST_F(Isolation, WithoutAnyUpdatesAreLost) {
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

constexpr const char* kEndOfClient = "\"{timeout}\"]";  // where the command of an example's client takes more flags

// How many of five runs find a violation; the others must be valid.
int violations(const std::string& example, const std::string& nemesis, const std::string& from = "",
               const std::string& to = "", const std::vector<std::string>& more = {}) {
  int found = 0;
  for (int seed = 1; seed <= 5; ++seed) {
    const Workshop workshop;
    std::vector<std::string> flags = {"run",       "--target", example_with(workshop, from, to, example),
                                      "--nemesis", nemesis,    "--time-limit",
                                      "20s",       "--seed",   std::to_string(seed)};
    flags.insert(flags.end(), more.begin(), more.end());
    const Ended ended = workshop.run(flags);
    EXPECT_LE(ended.exit_code, 1) << ended.output << ended.errors;
    found += ended.exit_code == 1;
  }
  return found;
}

// Published of etcd: its registers are linearizable, and its serializable reads are stale.
class LongEtcd : public testing::Test {
 protected:
  void SetUp() override {
    if (harness::find_program("etcd").empty()) GTEST_SKIP() << "etcd is not installed (Debian: etcd-server)";
  }
};

TEST_F(LongEtcd, RegistersAreLinearizableUnderPartitionKillAndPause) {
  EXPECT_EQ(violations("etcd/etcd", "partition,kill,pause"), 0);
}

TEST_F(LongEtcd, SerializableReadsAreStale) {
  EXPECT_GE(violations("etcd/etcd", "partition", kEndOfClient, "\"{timeout}\", \"--serializable\"]"), 3) << "of 5 runs";
}

// A holder that does not renew its lease in time, as one that is paused, still believes that it has the lock.
TEST_F(LongEtcd, LocksAreSafeOnlyWhileTheirLeaseLasts) {
  const std::vector<std::string> locks{"--workload", "lock", "--rate", "10"};
  EXPECT_EQ(violations("etcd/etcd", "partition,kill,pause", "", "", locks), 0);
  EXPECT_GE(violations("etcd/etcd", "partition", kEndOfClient, "\"{timeout}\", \"--lease\", \"2\"]", locks), 3)
      << "of 5 runs";
}

TEST_F(LongEtcd, TransactionsAreStrictSerializable) {
  EXPECT_EQ(violations("etcd/etcd", "partition,kill,pause", "", "", {"--workload", "txn-register"}), 0);
}

// Published of PostgreSQL: what each of its levels gives.
class LongPostgresql : public testing::Test {
 protected:
  void SetUp() override {
    const bool there = std::filesystem::exists("/usr/lib/postgresql") &&
                       std::filesystem::exists("/usr/lib/python3/dist-packages/psycopg2");
    if (!there) GTEST_SKIP() << "PostgreSQL is not installed (Debian: postgresql, python3-psycopg2)";
  }
  // `isolation`: as the client asks for it.
  static int found(const std::string& isolation, const std::string& nemesis, const std::string& workload,
                   const std::vector<std::string>& more = {}, const std::string& file = "postgresql") {
    std::vector<std::string> flags{"--workload", workload, "--concurrency", "10", "--rate", "500"};
    flags.insert(flags.end(), more.begin(), more.end());
    return violations("postgresql/" + file, nemesis, kEndOfClient,
                      "\"{timeout}\", \"--isolation\", \"" + isolation + "\"]", flags);
  }
};

TEST_F(LongPostgresql, RepeatableReadIsSnapshotIsolationWithWriteSkew) {
  EXPECT_EQ(found("repeatable read", "kill", "append"), 0);
  EXPECT_GE(found("repeatable read", "none", "append", {"--model", "serializable"}), 3) << "of 5 runs";
}

TEST_F(LongPostgresql, SerializableHasNoWriteSkew) {
  EXPECT_EQ(found("serializable", "kill", "append", {"--model", "serializable"}), 0);
}

TEST_F(LongPostgresql, ReadCommittedLosesUpdates) {
  EXPECT_GE(found("read committed", "none", "txn-register"), 3) << "of 5 runs";
  EXPECT_GE(found("read committed", "none", "bank"), 3) << "of 5 runs";
}

TEST_F(LongPostgresql, ReadsOfAReplicaAreStale) {
  EXPECT_EQ(found("repeatable read", "partition", "append", {}, "replica"), 0);
  const std::vector<std::string> fresh{"--model", "strong-snapshot-isolation"};
  EXPECT_EQ(found("repeatable read", "none", "append", fresh), 0);
  EXPECT_GE(found("repeatable read", "partition", "append", fresh, "replica"), 3) << "of 5 runs";
}

// Published of ZooKeeper: its reads may be stale, unless a write goes before them.
class LongZooKeeper : public testing::Test {
 protected:
  void SetUp() override {
    const bool there =
        std::filesystem::exists("/usr/share/java/zookeeper.jar") && !harness::find_program("java").empty();
    if (!there) GTEST_SKIP() << "ZooKeeper is not installed (Debian: libzookeeper-java, default-jre-headless)";
  }
};

TEST_F(LongZooKeeper, ReadsAfterAWriteAreLinearizableUnderPartitionAndPause) {
  EXPECT_EQ(violations("zookeeper/zookeeper", "partition,pause"), 0);
}

TEST_F(LongZooKeeper, LocalReadsAreStale) {
  EXPECT_GE(violations("zookeeper/zookeeper", "partition", ", \"--write-first\"]", "]"), 1) << "of 5 runs";
}

// Published of Redis with Sentinel: a primary that is cut off goes on to acknowledge what is lost when it comes back.
TEST(LongRedisSentinel, AcknowledgedWritesAreLostInAPartition) {
  EXPECT_GE(violations("redis-sentinel/redis-sentinel", "partition", "", "", {"--workload", "counter"}), 2)
      << "of 5 runs";
}

// It is the replication that loses them.
TEST(LongRedisSentinel, OneServerAloneLosesNone) {
  for (const char* seed : {"1", "2", "3", "4", "5"}) {
    const Ended ended = Workshop().run({"run", "--target", "redis", "--workload", "counter", "--nemesis", "kill,pause",
                                        "--time-limit", "20s", "--seed", seed});
    EXPECT_EQ(ended.exit_code, 0) << ended.output << ended.errors;
  }
}

}  // namespace
}  // namespace system_test

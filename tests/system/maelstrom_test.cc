// Programs that speak Maelstrom's protocol, as nodes.
#include <gtest/gtest.h>

#include <fstream>
#include <map>
#include <set>

#include "harness/hosts/command.h"
#include "tests/system/program.h"

namespace system_test {
namespace {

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

TEST(Targets, ASearchInWhichNothingSucceedsIsUnknown) {
  const Workshop workshop;
  const std::string node = std::string(EXAMPLES) + "/../../tests/liars/maelstrom_node.py refuses-writes g-counter";
  const Ended ended = workshop.run({"fuzz", "--target", "maelstrom", "--bin", node, "--workload", "g-counter",
                                    "--nemesis", "partition", "--runs", "2"});
  EXPECT_EQ(ended.exit_code, 2) << ended.output << ended.errors;
  EXPECT_NE(ended.errors.find("no seed had evidence"), std::string::npos) << ended.errors;
}

}  // namespace
}  // namespace system_test

// Tests of programs that speak Maelstrom's protocol and serve as nodes.
#include <gmock/gmock.h>

#include <fstream>
#include <map>
#include <nlohmann/json.hpp>
#include <set>
#include <sstream>

#include "harness/base/command.h"
#include "harness/base/shell.h"
#include "harness/virtual_time/supervisor.h"
#include "tests/system/program.h"

namespace system_test {
namespace {

using testing::HasSubstr;
using testing::Not;
using testing::StartsWith;

// Nodes that speak Maelstrom's protocol, in real time and on virtual time.
class Maelstrom : public testing::TestWithParam<bool> {
 protected:
  Ended run(const std::string& program, std::vector<std::string> flags, const std::string& seed = "1") const {
    flags.insert(flags.begin(), {"run", "--target", "maelstrom", "--bin", program, "--time-limit", "3s", "--rate", "50",
                                 "--nemesis-interval", "1s", "--convergence-limit", "3s", "--seed", seed});
    if (GetParam()) flags.emplace_back("--sim");
    return workshop.run(flags);
  }
  static std::string example(const std::string& name) { return std::string(EXAMPLES) + "/maelstrom/" + name; }
  // Writes a copy of the example with the first `from` replaced by `to`, and returns the copy's path.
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
  EXPECT_TRUE(workshop.processes().empty());
}

TEST_P(Maelstrom, SLOW_OneThatTellsOthersOnceLosesMessages) {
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

TEST_P(Maelstrom, SLOW_ACasThatDoesNotCompareIsFound) {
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

TEST_P(Maelstrom, ThePrivateDiskKeepsWhatItHasAcknowledged) {
  const std::string node = script("saves.py", R"(#!/usr/bin/env python3
import json, sys
def send(dest, **body):
    print(json.dumps({"src": "n1", "dest": dest, "body": body}), flush=True)
waiting = []
for message in map(json.loads, sys.stdin):
    body = message["body"]
    if message["src"] == "disk":
        if body["type"] != "write_ok":
            members = body.get("value", [])
        if waiting:
            asked = waiting.pop(0)
            send(asked["src"], type=asked["body"]["type"] + "_ok", in_reply_to=asked["body"]["msg_id"])
    elif body["type"] == "init":
        waiting.append(message)
        send("disk", type="read", key="all", msg_id=1)
    elif body["type"] == "add":
        members.append(body["element"])
        send("disk", type="write", key="all", value=members, msg_id=1)
        if "hasty" in sys.argv:
            send(message["src"], type="add_ok", in_reply_to=body["msg_id"])
        else:
            waiting.append(message)
    else:
        send(message["src"], type="read_ok", value=members, in_reply_to=body["msg_id"])
)");
  const auto after = [&](const std::string& program, const std::string& faults, const std::string& storage = "disk") {
    const std::string schedule =
        script("schedule.txt",
               "# workload=g-set nodes=1 time-limit=1s convergence-limit=200ms storage=" + storage +
                   "\n@0.100s p0 set.add set 1\n@0.300s p1 set.add set 2\n@0.600s good-disk n1\n@0.700s restart n1\n" +
                   faults);
    std::vector<std::string> flags{"run", "--bin", program, "--schedule", schedule, "--json"};
    if (GetParam()) flags.emplace_back("--sim");
    const Ended ended = workshop.run(flags);
    if (ended.output.empty()) return ended.errors;
    const auto all = nlohmann::json::parse(ended.output);
    const auto set = *std::find_if(all["results"].begin(), all["results"].end(),
                                   [](const auto& each) { return each["checker"] == "set"; });
    return all["verdict"].get<std::string>() + ", lost " + set["details"]["lost additions"].dump() + " of " +
           set["examined"].front().dump();
  };
  EXPECT_THAT(after(node, "@0.500s kill n1\n", "memory"), HasSubstr("only with --storage disk"));
  if (!GetParam()) {  // the other cases need exact times
    EXPECT_THAT(after(node, "@0.650s kill n1\n"), HasSubstr("lost 0"));
    return;
  }
  const std::string hang = "@0.200s hang-disk n1\n@0.500s kill n1\n";
  EXPECT_THAT(after(node, "@0.500s kill n1\n"), HasSubstr("lost 0 of 2"));
  EXPECT_THAT(after(node, hang), HasSubstr("lost 0 of 1"));
  EXPECT_THAT(after(node, "@0.200s fail-disk n1\n"),
              testing::AllOf(HasSubstr("lost 0 of 1"), Not(HasSubstr("invalid"))));
  EXPECT_THAT(after(node + " hasty", hang), HasSubstr("invalid, lost 1 of 2"));
}

TEST_P(Maelstrom, MessagesThatAreLostOrDoubledShowInTheirRecord) {
  const Ended ended = run(example("broadcast.py"), {"--workload", "broadcast", "--nemesis", "bad-network,slow-links"});
  ASSERT_EQ(ended.exit_code, 0) << ended.output << ended.errors;
  std::map<std::string, int> surplus;  // for each message: the times it was received, minus the times it was sent
  std::ifstream in(workshop.store() / "latest/messages.jsonl");
  for (std::string line; std::getline(in, line);) {
    if (line.find("gossip") == std::string::npos) continue;
    surplus[line.substr(line.find("\"message\":"))] += line.starts_with(R"({"type":"send")") ? -1 : 1;
  }
  std::set<int> seen;
  for (const auto& [message, more] : surplus) seen.insert(more);
  for (const int more : {-1, 0, 1}) EXPECT_TRUE(seen.contains(more)) << more;
}

TEST_P(Maelstrom, SLOW_AProgramThatDoesNotRepeatItselfRunsInRealTime) {
  const Ended ended = run(changed("unique_ids.py", "{self.name}-", "{open('/proc/sys/kernel/random/uuid').read(36)}-"),
                          {"--workload", "unique-ids"});
  EXPECT_EQ(ended.exit_code, 0) << ended.output << ended.errors;
  EXPECT_EQ(ended.output.find("not repeatable") != std::string::npos, GetParam()) << ended.output;
  EXPECT_NE(ended.output.find("simulated, in real time"), std::string::npos) << ended.output;
}

TEST_P(Maelstrom, SLOW_ANodeInGoHoldsASetThatOnlyGrows) {
  if (harness::find_program("go").empty()) GTEST_SKIP() << "Go is not installed (Debian: golang-go)";
  const std::string program = workshop.path() / "g_set";
  const std::string build =
      "GOCACHE=" + workshop.path().string() + "/go go build -o " + program + " " + example("g_set.go");
  ASSERT_EQ(std::system(build.c_str()), 0) << build;
  const Ended ended = run(program, {"--workload", "g-set", "--nemesis", "partition"});
  EXPECT_EQ(ended.exit_code, 0) << ended.output << ended.errors;
}

TEST_P(Maelstrom, MessagesComeBackAsTheyWereSent) {
  const Ended ended = run(example("unique_ids.py"), {"--workload", "echo", "--nemesis", "partition,pause", "-v"});
  EXPECT_EQ(ended.exit_code, 0) << ended.output << ended.errors;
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
    EXPECT_NE(ended.output.find("strict-serializable"), std::string::npos) << ended.output;
  }
}

TEST_P(Maelstrom, ThoseOfNodesThatDoNotAskEachOtherAreNot) {
  const std::string alone =
      changed("transactions.py", "case \"txn\" if self.name == self.first:", "case \"txn\" if True:");
  const Ended ended = run(alone, {"--workload", "txn-list-append"});
  EXPECT_EQ(ended.exit_code, 1) << ended.output << ended.errors;
  EXPECT_NE(ended.output.find("INVALID   list-append"), std::string::npos) << ended.output;
}

TEST_P(Maelstrom, ACasThatComparesNothingIsFoundWithoutARace) {
  const Ended ended = run(script("blind.py", R"(#!/usr/bin/env python3
import json, sys
values = {}
for message in map(json.loads, sys.stdin):
    body = message["body"]
    reply = {"type": body["type"] + "_ok", "in_reply_to": body["msg_id"], "value": values.get(body.get("key"))}
    if body["type"] == "cas" and body["key"] not in values:
        reply |= {"type": "error", "code": 20}
    elif body["type"] in ("write", "cas"):
        values[body["key"]] = body.get("to", body.get("value"))
    print(json.dumps({"src": message["dest"], "dest": message["src"], "body": reply}), flush=True)
)"),
                          {"--workload", "lin-kv", "--nodes", "1", "--concurrency", "1", "--time-limit", "1s",
                           "--convergence-limit", "100ms"});
  EXPECT_NE(ended.output.find("INVALID   linearizable"), std::string::npos) << ended.output << ended.errors;
}

TEST_P(Maelstrom, AProgramWithATimerOfItsOwnIsJudgedFairly) {
  const std::string timed = changed("broadcast.py", R"(self.send("clock", {"type": "sleep", "ms": RETRY_MS}))",
                                    R"(import os, threading
        # One call writes a whole line, so that the lines of the two threads cannot mix.
        self.send = lambda to, body: os.write(1, json.dumps({"src": self.name, "dest": to, "body": body}).encode() + b"\n")
        threading.Timer(1.5, self.handle, ("clock", {"type": "sleep_ok"})).start())");
  const Ended ended =
      run(timed, {"--workload", "broadcast", "--nodes", "2", "--time-limit", "200ms", "--convergence-limit", "4s"});
  EXPECT_EQ(ended.exit_code, 0) << ended.output << ended.errors;
  const bool falls_back = GetParam() && !harness::vtime::why_unavailable().empty();
  EXPECT_EQ(ended.output.find("not repeatable") != std::string::npos, falls_back) << ended.output;
}

INSTANTIATE_TEST_SUITE_P(Targets, Maelstrom, testing::Bool(),
                         [](const auto& test) { return test.param ? "Simulated" : "SLOW_RealTime"; });

// A broadcast node that floods messages along its topology. The node exits if its input differs from what Maelstrom
// would send. A command-line argument selects a flaw.
constexpr const char* kFlooder = R"(#!/usr/bin/env python3
import json, select, sys
flaw, seen, asked = "".join(sys.argv[1:]), set(), {}
def send(dest, **body):
    print(json.dumps({"src": "" if flaw == "src" else me, "dest": dest, "body": body}), flush=True)
for message in map(json.loads, sys.stdin):
    src, body, kind = message["src"], message["body"], message["body"]["type"]
    assert "id" in message
    if src.startswith("c") and kind not in ("init", "topology"):
        assert body["msg_id"] == asked.get(src, 0) + 1
        asked[src] = body["msg_id"]
    if kind == "init":
        assert body["node_ids"][0] == "n0" and not select.select([0], [], [], 0)[0]
        me = body["node_id"]
        print("I am", me, file=sys.stderr, flush=True)
    if kind == "topology":
        neighbours = body["topology"][me]
    if kind == "broadcast" and body["message"] not in seen:
        seen.add(body["message"])
        for other in sorted(set(neighbours) - {src}):
            send(other, type="broadcast", message=body["message"])
    more = {"messages": sorted(seen)} if kind == "read" else {"more": 1} if flaw == "field" and kind == "broadcast" else {}
    if "msg_id" in body:
        send(src, type=kind + "_ok", in_reply_to=body["msg_id"], **more)
)";

// Tests of `harness test`, which accepts Maelstrom's command line.
class HarnessTest : public testing::Test {
 protected:
  Ended test(const std::string& program, std::vector<std::string> flags) const {
    flags.insert(flags.begin(),
                 {"test", "--bin", program, "--sim", "--seed", "1", "--time-limit", "3", "--rate", "50"});
    return workshop_.run(flags);
  }
  Ended flood(std::vector<std::string> flags) const {
    const std::filesystem::path file = workshop_.path() / "a flooder.py";
    std::ofstream(file) << kFlooder;
    std::filesystem::permissions(file, std::filesystem::perms::owner_all);
    flags.insert(flags.begin(), {"-w", "broadcast", "--node-count", "4"});
    return test(file, flags);
  }
  static std::string example(const std::string& name) { return std::string(EXAMPLES) + "/maelstrom/" + name; }

  const Workshop workshop_;
};

TEST_F(HarnessTest, CountsMessagesAndLatenciesAsMaelstromDoes) {
  const Ended ended = flood({"--topology", "line", "--latency", "100", "--rate", "100", "--json"});
  ASSERT_EQ(ended.exit_code, 0) << ended.errors;
  const nlohmann::json results = nlohmann::json::parse(ended.output);
  nlohmann::json figures;
  for (const nlohmann::json& result : results.at("results")) {
    if (result.at("checker") == "messages") figures = result.at("details");
  }
  // Half of the operations are broadcasts, each of which takes three messages and at most three hops.
  EXPECT_NEAR(figures.at("servers_msgs_per_op").get<double>(), 1.5, 0.25);
  EXPECT_NEAR(figures.at("stable_latencies_ns").at("max").get<double>(), 275e6, 30e6);
}

TEST_F(HarnessTest, ALimitIsAVerdictAlsoWhenTheHistoryIsCheckedAgain) {
  EXPECT_EQ(flood({"--latency", "100", "--require-msgs-per-op", "4", "--require-max-latency", "250"}).exit_code, 0);
  const Ended slow = flood({"--latency", "100", "--topology", "line", "--require-max-latency", "250"});
  EXPECT_NE(slow.output.find("INVALID   messages"), std::string::npos) << slow.output << slow.errors;
  EXPECT_EQ(workshop_.run({"check", workshop_.store() / "latest"}).exit_code, 1);
}

TEST_F(HarnessTest, WhatMaelstromRefusesIsRefusedWithItsReason) {
  const Ended field = flood({"field"});
  EXPECT_EQ(field.exit_code, 2) << field.output << field.errors;
  EXPECT_NE(field.output.find("Malformed answers"), std::string::npos) << field.output;
  const Ended src = flood({"--", "src"});
  EXPECT_NE(src.errors.find("\"src\" must be the node's own name"), std::string::npos) << src.errors;
}

TEST_F(HarnessTest, RepeatsAndPrintsLogs) {
  const Ended ended = flood({"--test-count", "2", "--log-stderr", "--log-net-recv", "--time-limit", "0.5", "--latency",
                             "5", "--latency-dist", "exponential"});
  EXPECT_EQ(ended.exit_code, 0) << ended.output << ended.errors;
  for (const char* text : {"n3: I am n3", "receive {\"id\":", "seed 2"})
    EXPECT_NE(ended.output.find(text), std::string::npos) << text;
}

TEST_F(HarnessTest, AtRateZeroTheNodesRunWithoutOperations) {
  const Ended ended = flood({"--rate", "0", "--log-stderr", "--log-net-recv"});
  EXPECT_EQ(ended.exit_code, 2) << ended.output << ended.errors;
  EXPECT_THAT(ended.output, HasSubstr("n3: I am n3"));
  // The only broadcast is the one that tests, at the end of each run, whether the nodes take writes.
  EXPECT_THAT(ended.output, HasSubstr(R"("type":"broadcast","message":0,)"));
  EXPECT_THAT(ended.output, Not(HasSubstr(R"("type":"broadcast","message":1,)")));
  EXPECT_THAT(ended.output, HasSubstr("no operation was sent"));
}

TEST_F(HarnessTest, TheLineToRunItAgainIsTheSameCommand) {
  const auto line_of = [](const Ended& run, const std::string& name) {
    const size_t start = run.output.find_first_not_of(' ', run.output.rfind("\n  " + name + " ") + name.size() + 3);
    return run.output.substr(start, run.output.find('\n', start) - start);
  };
  const Ended ended =
      flood({"--nemesis", "partition", "--nemesis-interval", "1", "--topology=line", "--test-count", "1"});
  std::vector<std::string> words = harness::words_of(line_of(ended, "again"));
  words.erase(words.begin());
  EXPECT_EQ(words.front(), "test");
  EXPECT_THAT(words, Not(testing::Contains("--test-count")));
  EXPECT_EQ(line_of(workshop_.run(words), "trace"), line_of(ended, "trace"));
}

TEST_F(HarnessTest, KafkaRunsByThePublishedLineAndAgainByItsSchedule) {
  const Ended ended =
      test(example("kafka.py"), {"-w", "kafka", "--node-count", "2", "--concurrency", "2n", "--nemesis", "partition"});
  ASSERT_EQ(ended.exit_code, 0) << ended.output << ended.errors;
  const Ended again =
      workshop_.run({"run", "--sim", "--schedule", std::filesystem::canonical(workshop_.store() / "latest")});
  const auto trace = [](const Ended& run) { return run.output.substr(run.output.find("  trace "), 40); };
  EXPECT_EQ(trace(again), trace(ended)) << again.errors;
}

// The nodes here never talk to each other, and must still pass. They satisfy "read committed", which is all that
// Maelstrom demands.
TEST_F(HarnessTest, TransactionsHaveNoFinalReads) {
  std::ifstream in(example("transactions.py"));
  std::string text(std::istreambuf_iterator<char>(in), {});
  const std::string condition = "if self.name == self.first:";
  const std::filesystem::path alone = workshop_.path() / "alone.py";
  std::ofstream(alone) << text.replace(text.find(condition), condition.size(), "if True:");
  std::filesystem::permissions(alone, std::filesystem::perms::owner_all);
  const std::vector<std::string> flags = {"-w",        "txn-rw-register", "--node-count",   "2",
                                          "--nemesis", "partition",       "--availability", "total"};
  EXPECT_EQ(test(alone, flags).exit_code, 1);
  std::vector<std::string> weaker = flags;
  weaker.insert(weaker.end(), {"--consistency-models", "read-uncommitted,read-committed", "-v"});
  const Ended ended = test(alone, weaker);
  EXPECT_EQ(ended.exit_code, 0) << ended.output << ended.errors;
  EXPECT_NE(ended.output.find("transactions satisfy read-committed"), std::string::npos) << ended.output;
}

TEST_F(HarnessTest, BadFlagsAreNamed) {
  const std::pair<std::vector<std::string>, const char*> bad[] = {
      {{"--topology", "ring"}, "unknown topology \"ring\""},
      {{"--latency-dist", "normal"}, "constant, uniform, exponential"},
      {{"--latency", "soon"}, "--latency"},
      {{"--rate", "-1"}, "rate must be at least 0"},
      {{"--availability", "most"}, "a fraction from 0 to 1"},
      {{"--consistency-models", "strong"}, "unknown model \"strong\""},
      {{"-w", "echo", "--require-max-latency", "5"}, "latency limits apply only"},
      {{"--nodecount", "3"}, "unknown argument"},
  };
  for (const auto& [flags, words] : bad) {
    const Ended ended = flood(flags);
    EXPECT_EQ(ended.exit_code, 254) << words;
    EXPECT_NE(ended.errors.find(words), std::string::npos) << ended.errors;
  }
}

// A beginner's node for echo, lin-kv and broadcast, which is right if it is alone. Its argument is a statement that
// runs before each answer.
constexpr const char* kBeginner = R"(import json, select, sys, time
values, seen = {}, []
def send(dest, body):
    print(json.dumps({"src": me, "dest": dest, "body": body}, indent=indent), end=end, flush=flush)
for message in map(json.loads, sys.stdin):
    me, to, body, indent, end, flush = message["dest"], message["src"], message["body"], None, "\n", True
    kind, key = body["type"], body.get("key")
    assert not isinstance(key, str)
    reply = {"type": kind + "_ok", "in_reply_to": body.get("msg_id")}
    if kind == "echo": reply["echo"] = body["echo"]
    elif kind == "broadcast": seen.append(body["message"])
    elif kind == "read": reply |= {"messages": seen} if key is None else {"value": values.get(key)}
    elif kind == "cas" and values.get(key) != body["from"]: reply |= {"type": "error", "code": 22}
    elif kind in ("write", "cas"): values[key] = body.get("to", body.get("value"))
    exec(sys.argv[1])
    if "msg_id" in body: send(to, reply)
)";

class Beginner : public testing::Test {
 protected:
  void SetUp() override {
    if (!harness::vtime::why_unavailable().empty()) GTEST_SKIP() << harness::vtime::why_unavailable();
    std::ofstream(workshop_.path() / "node.py") << kBeginner;
  }
  // Returns "exit CODE:" and all that the command printed, without its line breaks.
  std::string said(const std::string& command, const std::string& statement = "pass") const {
    std::vector<std::string> words = harness::words_of(command);
    words.insert(words.end(),
                 {"--bin", harness::command_of({"python3", "-S", workshop_.path() / "node.py", statement})});
    const Ended ended = workshop_.run(words);
    std::istringstream printed(ended.output + ended.errors);
    std::string text = "exit " + std::to_string(ended.exit_code) + ":";
    for (std::string word; printed >> word;) text += " " + word;
    return text;
  }
  std::string tested(const std::string& flags, const std::string& statement) const {
    return said("test --sim --seed 1 --node-count 1 --time-limit 1 --rate 50 " + flags, statement);
  }

  const Workshop workshop_;
};

TEST_F(Beginner, HearsOfTheSlip) {
  const std::pair<const char*, const char*> slips[] = {{"end = ''", "no newline"},
                                                       {"flush = False", "and flush?"},
                                                       {"del reply[list(reply)[1]]", "\"in_reply_to\""},
                                                       {"indent = 1", "on a single line"}};
  for (const auto& [slip, words] : slips) {
    for (const std::string when : {"if me == 'n1': ", "if kind == 'echo': "})
      EXPECT_THAT(tested("-w echo --node-count 2", when + slip), HasSubstr(words));
  }
}

TEST_F(Beginner, GetsNoTopologyAndNoPeersMessageUntilEveryInitIsAnswered) {
  tested("-w broadcast --node-count 2",
         "if kind == 'init': time.sleep(2) if me == 'n1' else send('n1', {'type': 'hello'})");
  std::vector<std::string> order;
  std::ifstream in(workshop_.store() / "latest/messages.jsonl");
  for (std::string line; std::getline(in, line);) {
    const auto record = nlohmann::json::parse(line);
    const std::string type = record["message"]["body"]["type"];
    if (type == "init_ok" || type == "topology" || (type == "hello" && record["type"] == "receive"))
      order.push_back(type);
  }
  EXPECT_THAT(order, testing::ElementsAre("init_ok", "init_ok", "topology", "hello", "topology"));
}

TEST_F(Beginner, MayIgnoreABroadcastThatItKnows) {
  EXPECT_THAT(tested("-w broadcast", "if seen.count(body.get('message')) > 1: del body['msg_id']"),
              StartsWith("exit 0:"));
}

TEST_F(Beginner, HasEveryAnswerJudgedOrCounted) {
  const std::string sometimes = "if kind == 'read' and body['msg_id'] % 2: ";
  EXPECT_THAT(tested("", sometimes + "reply |= {'cached': 1}"), StartsWith("exit 0:"));
  EXPECT_THAT(tested("", sometimes + "reply |= {'cached': 1, 'value': 999}"), StartsWith("exit 1:"));
  EXPECT_THAT(tested("", sometimes + "send(to, reply); reply['value'] = 999"), HasSubstr("second answers that differ"));
  EXPECT_THAT(tested("", sometimes + "send(to, reply)"), Not(HasSubstr("second answers that differ")));
}

TEST_F(Beginner, SearchesWithTheFlagsOfAChallenge) {
  const std::string search = "fuzz --jobs 1 --runs 2 --time-limit 1 --rate 20 --concurrency 2n ";
  EXPECT_THAT(said(search + "-w echo --node-count 1 --availability total", "assert me == 'n0'"), StartsWith("exit 0:"));
  EXPECT_THAT(said(search + "-w lin-kv --node-count 1 --nemesis partition --runs 8"), StartsWith("exit 0:"));
  EXPECT_THAT(said(search + "-w echo --node-count 0"), StartsWith("exit 254:"));
}

TEST_F(Beginner, SLOW_IsToldWhenAFindingNeedsAKill) {
  const std::string search =
      "fuzz --runs 1 --time-limit 3 --rate 5 --node-count 1 -w unique-ids --nemesis kill --nemesis-interval 1 "
      "--shrink-time 10m";
  EXPECT_THAT(said(search, "seen.append(0); reply['id'] = len(seen)"),
              testing::AllOf(HasSubstr("(needs restart)"), HasSubstr("only when a node is killed")));
  EXPECT_THAT(said(search, "reply['id'] = 1"),
              testing::AllOf(StartsWith("exit 1:"), Not(HasSubstr("only when a node is killed"))));
}

TEST_F(Beginner, RunsAFindingOfLinKvAgain) {
  const std::string wrong = "if kind == 'read': reply['value'] = 999";
  const std::string found = said(
      "fuzz -w lin-kv --node-count 1 --nemesis none --runs 1 --time-limit 1 --rate 50 --first-only --shrink-time 200ms",
      wrong);
  const size_t command = found.find("run --sim --schedule");
  ASSERT_NE(command, std::string::npos) << found;
  EXPECT_THAT(said(found.substr(command, found.find("/schedule.txt", command) - command), wrong),
              StartsWith("exit 1:"));
}

TEST(Targets, ASearchPassesANodeThatNoPartitionCanHurtAndSaysSo) {
  const Ended ended =
      Workshop().run({"fuzz", "--bin", LIN_KV, "-w", "lin-kv", "--nemesis", "partition", "--runs", "1"});
  EXPECT_EQ(ended.exit_code, 0) << ended.errors;
  EXPECT_THAT(ended.output, HasSubstr("partition, which never had an effect"));
}

TEST(Targets, SLOW_ASearchTakesAModelAndTheFlagsOfMaelstromsNodes) {
  const Workshop workshop;
  const Ended ended =
      workshop.run({"fuzz", "--target", "maelstrom", "--bin", std::string(EXAMPLES) + "/maelstrom/transactions.py",
                    "--workload", "txn-rw-register", "--model", "read-committed", "--first-node", "0", "--latency", "5",
                    "--nemesis", "partition", "--runs", "1", "--time-limit", "1s"});
  EXPECT_EQ(ended.exit_code, 0) << ended.output << ended.errors;
}

TEST(Targets, SLOW_ASimulatedProgramDoesTheSameAgain) {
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

// The last message of such a run is a write that is not in its schedule.
TEST(Targets, SLOW_AReplayHasTheTraceOfItsRunWhateverTheWorkload) {
  const Workshop workshop;
  const auto trace = [&](std::vector<std::string> flags) {
    flags.insert(flags.begin(), {"run", "--sim", "--json"});
    const Ended ended = workshop.run(flags);
    EXPECT_EQ(ended.exit_code, 0) << ended.errors;
    return nlohmann::json::parse(ended.output).at("run").at("trace_hash").get<std::string>();
  };
  for (const std::string workload : {"lin-kv", "txn-rw-register", "txn-list-append", "kafka", "g-set", "pn-counter"}) {
    const std::string program = "'" LIARS "/maelstrom_node.py' honest " + workload;
    const std::string first = trace({"--target", "maelstrom", "--bin", program, "--workload", workload, "--nodes", "2",
                                     "--time-limit", "500ms", "--seed", "1"});
    EXPECT_EQ(trace({"--schedule", std::filesystem::canonical(workshop.store() / "latest")}), first) << workload;
  }
}

TEST(Targets, SLOW_AScheduleWithCompareAndSetPlaysAgainWhereNodesHaveIt) {
  const Workshop workshop;
  ASSERT_EQ(workshop
                .run({"run", "--sim", "--target", "maelstrom", "--bin", LIN_KV, "--workload", "lin-kv", "--time-limit",
                      "1s", "--seed", "1"})
                .exit_code,
            0);
  const std::string schedule = std::filesystem::canonical(workshop.store() / "latest/schedule.txt");
  const Ended again = workshop.run({"run", "--sim", "--schedule", schedule, "-v"});
  EXPECT_EQ(again.exit_code, 0) << again.output << again.errors;
  EXPECT_NE(again.output.find("\n  cas "), std::string::npos) << again.output;
  const Ended other = workshop.run({"run", "--sim", "--schedule", schedule, "--workload", "register"});
  EXPECT_EQ(other.exit_code, 254);
  EXPECT_NE(other.errors.find("register.cas"), std::string::npos) << other.errors;
}

// A program in which two nodes greet each other forever. Clients notice nothing.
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

TEST(Targets, SLOW_ALivelockIsAFindingWithItsSeed) {
  const Workshop workshop;
  const std::filesystem::path program = workshop.path() / "greeter.py";
  std::ofstream(program) << kEndlessGreeter;
  std::filesystem::permissions(program, std::filesystem::perms::owner_all);
  const Ended search =
      workshop.run({"fuzz", "--target", "maelstrom", "--bin", program, "--workload", "echo", "--nemesis", "none",
                    "--time-limit", "500ms", "--runs", "1", "--jobs", "1", "--shrink-time", "0s"});
  EXPECT_EQ(search.exit_code, 1) << search.output << search.errors;
  EXPECT_NE(search.output.find("✗ crashes: "), std::string::npos) << search.output;
  EXPECT_NE(search.output.find("first in seed 1"), std::string::npos) << search.output;
}

TEST(Targets, AProgramThatIsNoNodeIsSaidWithItsLastWords) {
  const Workshop workshop;
  const auto refused = [&workshop](const std::string& program) {
    const Ended ended = workshop.run({"run", "--target", "maelstrom", "--bin", program, "--workload", "broadcast"});
    EXPECT_GE(ended.exit_code, 254) << ended.output;
    return ended.errors;
  };
  EXPECT_NE(refused("./nothing").find("--bin ./nothing: there is no such program"), std::string::npos);
  EXPECT_NE(refused("/bin/false").find("exited during startup, exit code 1"), std::string::npos);
  EXPECT_NE(refused("/usr/bin/whoami").find("to its standard output, which is not a valid message"), std::string::npos);
}

TEST(Targets, ASearchInWhichNothingSucceedsIsUnknown) {
  const Workshop workshop;
  const std::string node = std::string(EXAMPLES) + "/../../tests/liars/maelstrom_node.py refuses-writes g-counter";
  const Ended ended = workshop.run({"fuzz", "--target", "maelstrom", "--bin", node, "--workload", "g-counter",
                                    "--nemesis", "partition", "--runs", "2"});
  EXPECT_EQ(ended.exit_code, 2) << ended.output << ended.errors;
  EXPECT_NE(ended.errors.find("anything to check"), std::string::npos) << ended.errors;
}

}  // namespace
}  // namespace system_test

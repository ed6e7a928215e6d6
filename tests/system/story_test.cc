// Tests of `harness story`, which tells what happened to a key on every node.
#include <gtest/gtest.h>

#include <algorithm>
#include <fstream>

#include "tests/system/program.h"

namespace system_test {
namespace {

struct Story : testing::Test {
  // Performs the run, and returns what `harness story` with `flags` prints about that run.
  std::string told(std::vector<std::string> run, int exit_code, std::vector<std::string> flags = {}) {
    run.insert(run.begin(), "run");
    const Ended ended = workshop.run(run);
    EXPECT_EQ(ended.exit_code, exit_code) << ended.output << ended.errors;
    verdict = one_line(ended.output);
    flags.insert(flags.begin(), "story");
    const Ended story = workshop.run(flags);
    EXPECT_EQ(story.exit_code, 0) << story.errors;
    return one_line(story.output);
  }
  // Removes line breaks, because where lines break depends on the terminal's width.
  static std::string one_line(std::string text) {
    std::replace(text.begin(), text.end(), '\n', ' ');
    text.erase(std::unique(text.begin(), text.end(), [](char a, char b) { return a == ' ' && b == ' '; }), text.end());
    return text;
  }

  Workshop workshop;
  std::string verdict;  // the output of the run
};

testing::AssertionResult has(const std::string& text, const std::string& part) {
  return text.find(part) != std::string::npos ? testing::AssertionSuccess()
                                              : testing::AssertionFailure() << "no \"" << part << "\" in: " << text;
}

const std::vector<std::string> kForgotten = {"--sim",
                                             "--seed",
                                             "2",
                                             "--bug",
                                             "forget-hints",
                                             "--replicas",
                                             "1",
                                             "--read-quorum",
                                             "1",
                                             "--write-quorum",
                                             "1",
                                             "--nemesis",
                                             "partition,kill",
                                             "--partition",
                                             "halves",
                                             "--kill",
                                             "all",
                                             "--time-limit",
                                             "10s",
                                             "--nemesis-interval",
                                             "3s"};

TEST_F(Story, SaysWhoKeptTheLastCopyAndWhatBecameOfIt) {
  const std::string story = told(kForgotten, 1, {"--witness", "2"});
  EXPECT_TRUE(has(story, "as a hint for n"));
  EXPECT_TRUE(has(story, "is missing"));
  EXPECT_TRUE(has(story, "all nodes are killed"));
  EXPECT_TRUE(has(story, " had not reached n"));
  EXPECT_TRUE(has(story, "but lost track of that hint"));
  EXPECT_TRUE(has(verdict, "its hint for n")) << "the verdict explains its first violation in the same way";
  std::vector<std::string> as_json = kForgotten;
  as_json.insert(as_json.begin(), {"run", "--json"});
  EXPECT_TRUE(has(workshop.run(as_json).output, "had stored it as a hint for n")) << "the proof tells the same";
}

TEST_F(Story, SaysThatATombstoneWasForgotten) {
  const std::string story =
      told({"--sim", "--seed", "2", "--bug", "reap-early", "--workload", "set", "--strict", "--no-hints", "--nemesis",
            "partition", "--partition", "one-way", "--nemesis-interval", "500ms", "--time-limit", "60s"},
           1);
  EXPECT_TRUE(has(story, "it drops the tombstone"));
  EXPECT_TRUE(has(story, "dropped the tombstone"));
  EXPECT_FALSE(has(story, "drops its copy"));
}

TEST_F(Story, OfTransactionsTellsWhatTheyReadAndTheirCycle) {
  const auto of = [this](const std::string& name) {
    return one_line(
        workshop.run({"story", std::string(SCHEDULES) + "/../checkers/corpus/transactions/" + name}).output);
  };
  const std::string story = of("la-g1c-three.jsonl");
  EXPECT_TRUE(has(story, "A: process 0 commits [append x 1, r z [1]]"));
  EXPECT_TRUE(has(story, "A is before B: B read what A wrote (wr)"));
  EXPECT_TRUE(has(story, "C is before A"));
  EXPECT_TRUE(has(of("la-g-single-realtime.jsonl"), "began (realtime)"));
  EXPECT_TRUE(has(of("la-g1a.jsonl"), "gets an error")) << "its witness names a key";
}

TEST_F(Story, KnowsWhichKeyHoldsAnItemOfASegregatedCart) {
  std::vector<std::string> run = kForgotten;
  run.insert(run.end(), {"--cart-layout", "segregated", "--seed", "3"});
  EXPECT_TRUE(has(told(run, 1), "but lost track of that hint"));
}

TEST_F(Story, SaysWhoCountedAnIncrementTwice) {
  // The planted bug counts an increment twice. Each seed gives a different case:
  // - 1: a paused node counts the increment after the client got its answer.
  // - 3: it is counted just as another increment of the same amount arrives.
  // - 5: it is also stored in hints.
  for (const char* seed : {"1", "3", "5"}) {
    const std::string story = told({"--sim", "--seed", seed, "--bug", "double-increment", "--workload", "counter",
                                    "--nemesis", "pause", "--time-limit", "8s", "--nemesis-interval", "2s"},
                                   1);
    EXPECT_TRUE(has(story, "was counted twice: by n")) << seed;
    EXPECT_TRUE(has(story, "changes its copy of the counter from"));
  }
}

TEST_F(Story, SaysWhichWriteTookAnItemAwayThatLastWriteWinsLoses) {
  const std::string story = told({"--sim", "--seed", "1", "--merge", "last-write-wins", "--time-limit", "5s"}, 0);
  EXPECT_TRUE(has(story, "last-write-wins kept a version that n"));
  EXPECT_TRUE(has(story, "stores process"));
  EXPECT_TRUE(has(story, ", which overwrites "));
}

TEST_F(Story, SaysWhichWriteHidesAnItemThatIsStillOnDisk) {
  const std::string schedule = workshop.path() / "at-once.txt";
  std::ofstream(schedule) << "# workload=cart nodes=3 merge=last-write-wins time-limit=1s concurrency=2 seed=1\n"
                             "@0.500s p0 cart.add door milk 1 via n1\n"
                             "@0.500s p1 cart.add door soap 1 via n2\n";
  const std::string story = told({"--sim", "--schedule", schedule}, 0);
  // Which of the two additions comes later depends on message latencies.
  EXPECT_TRUE(has(story, has(verdict, "1 x milk in \"door\"")
                             ? "0's 1 x milk is in one version of door, and process 1's 1 x soap in another"
                             : "1's 1 x soap is in one version of door, and process 0's 1 x milk in another"));
}

TEST_F(Story, SaysThatARequestWasRepeated) {
  const std::string schedule = workshop.path() / "twice.txt";
  std::ofstream(schedule) << "# workload=set nodes=4 time-limit=5s seed=1 bug=reap-early\n"
                             "@2.000s partition some n1>n4 n2>n4 n3>n4\n"
                             "@2.010s p0 set.add door milk via n4\n"
                             "@2.100s heal\n"
                             "@2.200s p1 set.remove door milk unseen via n2\n";
  const std::string story = told({"--sim", "--schedule", schedule}, 2, {"--key", "door"});
  EXPECT_TRUE(has(story, "stores \"milk\" and replicates it: the client has retried"));
  EXPECT_FALSE(has(story, "no node had stored")) << "this removal names nothing, so nobody can tell";
}

TEST_F(Story, TellsOfRealNodesToo) {
  const std::string story = told({"--time-limit", "1s", "--seed", "3"}, 0, {"--key", "cart:1"});
  EXPECT_TRUE(has(story, "stores"));
  EXPECT_TRUE(has(story, "gets"));
  EXPECT_TRUE(has(story, "Replicas: n"));
}

TEST_F(Story, OfABroadcastShowsTheMessagesAndFindsTheElement) {
  const std::string schedule = workshop.path() / "bridge.txt";
  std::ofstream(schedule) << "# workload=broadcast target=maelstrom nodes=3 time-limit=2s convergence-limit=1s seed=1\n"
                             "@0.050s partition bridge n2|n1|n3 n2>n3 n3>n2\n"
                             "@0.100s p0 set.add broadcast 5 via n2\n";
  const std::string node = std::string(EXAMPLES) + "/maelstrom/broadcast.py";
  const std::string story = told({"--sim", "--schedule", schedule, "--bin", node}, 0, {"--key", "broadcast"});
  EXPECT_TRUE(has(story, "the network is cut: n2 | n3, with n1 as a bridge"));
  EXPECT_TRUE(has(story, "to n3, and it never arrives"));
  EXPECT_TRUE(has(story, "through n3, and finds 5"));
}

TEST_F(Story, OfAHistoryFromElsewhereTellsWhatClientsSaw) {
  std::ofstream(workshop.path() / "lost.edn") << "{:type :invoke, :process 0, :f :write, :value 3, :time 1}\n"
                                                 "{:type :ok, :process 0, :f :write, :value 3, :time 2}\n"
                                                 "{:type :invoke, :process 1, :f :read, :value nil, :time 3}\n"
                                                 "{:type :ok, :process 1, :f :read, :value nil, :time 4}\n";
  const Ended story = workshop.run({"story", "lost.edn"});
  EXPECT_EQ(story.exit_code, 0) << story.errors;
  EXPECT_TRUE(has(story.output, "process 0 writes 3"));
  EXPECT_TRUE(has(story.output, "Process 1 found nothing after process 0 had written 3."));
}

TEST_F(Story, WhatCannotBeToldIsRefusedByName) {
  told({"--sim", "--seed", "3", "--time-limit", "1s"}, 0, {"--key", "cart:1"});
  EXPECT_TRUE(
      has(workshop.run({"story"}).errors, "nothing went wrong with any key: name one with --key; the keys are cart:"));
  EXPECT_TRUE(
      has(workshop.run({"story", "--key", "cart"}).errors, "--key cart: no operation uses this key; the keys are"));
  EXPECT_TRUE(has(workshop.run({"story", "--op", "99999999"}).errors, "--op 99999999: no operation"));
  EXPECT_TRUE(has(workshop.run({"story", "--item", "milk"}).errors, "name its key too"));
  EXPECT_EQ(workshop.run({"story", "nowhere"}).exit_code, 254);
}

}  // namespace
}  // namespace system_test

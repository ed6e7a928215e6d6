// Each nemesis has its intended effect, as the run's history and the nodes' logs show, and the correct node passes.
#include <gtest/gtest.h>

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <nlohmann/json.hpp>
#include <sstream>

#include "tests/system/program.h"

namespace system_test {
namespace {

using nlohmann::json;

class Nemeses : public testing::Test {
 protected:
  void run(const std::vector<std::string>& flags) {
    std::vector<std::string> all = {"run", "-v", "--time-limit", "8s", "--nemesis-interval", "2s", "--seed", "1"};
    all.insert(all.end(), flags.begin(), flags.end());
    const Ended ended = workshop_.run(all);
    EXPECT_EQ(ended.exit_code, 0) << ended.output << ended.errors;
    EXPECT_EQ(ended.output.find("not measured"), std::string::npos) << ended.output;
    std::ifstream file(workshop_.store() / "latest" / "history.jsonl");
    for (std::string line; std::getline(file, line);) history_.push_back(json::parse(line));
    EXPECT_TRUE(workshop_.processes().empty());
  }
  // The logs of all nodes, concatenated.
  std::string logs() const {
    std::stringstream text;
    for (int i = 1; i <= 5; ++i) {
      const std::string name = "n" + std::to_string(i) + ".log";
      text << std::ifstream(workshop_.store() / "latest" / "nodes" / name).rdbuf();
    }
    return text.str();
  }
  std::vector<json> faults(const std::string& f, bool done = true) const {
    std::vector<json> found;
    for (const json& line : history_) {
      if (line.value("process", json()) == "nemesis" && line.value("f", "") == f && line.value("done", false) == done) {
        found.push_back(line);
      }
    }
    return found;
  }

  Workshop workshop_;
  std::vector<json> history_;
};

// A write whose reply is lost is retried, and must count only once.
TEST_F(Nemeses, SLOW_DropAcksLosesRepliesOfWritesThatAreThenTriedAgain) {
  run({"--workload", "counter", "--nemesis", "drop-acks,kill"});
  int64_t lost = 0;
  for (const json& stop : faults("stop-drop-acks")) lost += stop["value"].value("lost_replies", int64_t{0});
  EXPECT_GT(lost, 0);
  int retried = 0;  // writes that were acknowledged after an unanswered first attempt
  for (const json& line : history_) {
    if (line.value("type", "") == "ok" && line.value("f", "") == "add" && line.contains("attempts")) {
      retried += line["attempts"][0].value("outcome", "") == "info";
    }
  }
  EXPECT_GT(retried, 0);
}

// An acknowledged write survives the death of nodes that acknowledged it.
TEST_F(Nemeses, SLOW_KillAckersKillsNodesThatHaveJustAcknowledgedAWrite) {
  run({"--workload", "cart", "--nemesis", "kill-ackers,partition"});
  ASSERT_FALSE(faults("kill").empty());
  const auto is_event = [](const json& line) { return line.contains("index"); };
  for (const json& kill : faults("kill")) {
    const int64_t index = kill["value"].value("acknowledged", int64_t{-1});
    const auto write = std::find_if(history_.begin(), history_.end(),
                                    [index](const json& line) { return line.value("index", int64_t{-2}) == index; });
    ASSERT_NE(write, history_.end());
    const json acks = write->value("acks", json::array());
    for (const json& node : kill["value"]["nodes"]) {
      EXPECT_NE(std::find(acks.begin(), acks.end(), node), acks.end()) << kill << " " << *write;
    }
    EXPECT_EQ(std::find_if(write + 1, history_.end(), is_event)->value("f", ""), "kill") << "nothing comes between";
  }
}

// Nodes lose their disks.
TEST_F(Nemeses, SLOW_LoseDiskBringsNodesBackEmpty) {
  run({"--workload", "cart", "--nemesis", "lose-disk"});
  EXPECT_FALSE(faults("lose-disk").empty());
  // Five nodes start empty, and each node that lost its disk starts empty once more.
  const std::string text = logs();
  size_t empty_starts = 0;
  for (size_t at = 0; (at = text.find(": 0 records, 0 hints loaded", at)) != std::string::npos; ++at) ++empty_starts;
  EXPECT_EQ(empty_starts, 5 + faults("lose-disk").size());
}

// A node's Redis storage is killed and wiped, and the node writes its data back.
TEST_F(Nemeses, SLOW_KillStorageMakesNodesWriteTheirImagesBack) {
  run({"--workload", "cart", "--storage", "redis", "--nemesis", "kill-storage", "--seed", "2"});
  EXPECT_FALSE(faults("kill-storage").empty());
  EXPECT_FALSE(faults("lose-storage").empty());
  EXPECT_NE(logs().find("is another process than before"), std::string::npos) << logs();
}

// The "old version" is the current program behind a script that prints a marker line.
TEST_F(Nemeses, SLOW_UpgradeReplacesTheProgramOfEachNode) {
  const std::filesystem::path before = workshop_.path() / "before";
  std::ofstream(before) << "#!/bin/sh\necho the program before\nexec " << NODE_PROGRAM << " \"$@\"\n";
  std::filesystem::permissions(before, std::filesystem::perms::owner_all);
  run({"--workload", "register", "--nemesis", "upgrade", "--upgrade-from", before.string()});
  EXPECT_EQ(faults("upgrade").size(), 5u);
  const std::string text = logs();
  size_t starts = 0;
  for (size_t at = 0; (at = text.find("the program before", at)) != std::string::npos; ++at) ++starts;
  EXPECT_EQ(starts, 5u) << "each node once, and never after its upgrade";
}

class Changes : public Nemeses {
 protected:
  // Real nodes join, leave and are removed, and no strict read misses an acknowledged write.
  void members_come_and_go(const std::string& workload) {
    run({"--workload", workload, "--strict", "--nemesis", "membership,pause"});
    EXPECT_FALSE(faults("join").empty());
    EXPECT_FALSE(faults("leave").empty() && faults("remove").empty());
    for (const char* change : {"join", "leave", "remove"}) {
      EXPECT_EQ(faults(change).size(), faults(change, false).size());
      for (const json& done : faults(change)) EXPECT_FALSE(done.contains("error")) << done;
    }
  }
};

// Membership changes lose no data.
TEST_F(Changes, OfMembersLoseNothingInCarts) { members_come_and_go("cart"); }
TEST_F(Changes, LONG_OfMembersLoseNothingInCounters) { members_come_and_go("counter"); }
TEST_F(Changes, LONG_OfMembersLoseNothingInRegisters) { members_come_and_go("register"); }

}  // namespace
}  // namespace system_test

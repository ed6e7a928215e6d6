// Tests the checker `log` with one history per anomaly, and with valid histories that it must accept.
#include <gtest/gtest.h>

#include "tests/checkers/scenario.h"

namespace checkers {
namespace {

// Builds a history of one log in a store with three nodes. The log starts with the records a, b and c at offsets 10, 20
// and 30.
class OneLog {
 public:
  explicit OneLog(const char* mode = "sloppy") : s("log", mode) {
    s.history.test.capabilities = {"black-box", "restart"};
    s.history.test.storage = "disk";
    s.history.test.read_quorum = s.history.test.write_quorum = std::string(mode) == "lin" ? 2 : 1;
    appends("a", 10).appends("b", 20).appends("c", 30);
  }

  OneLog& appends(const char* record, const Value& offset, int process = 0) {
    s.invoke(process, "append", "k", record).ok(process, {}, Map{{"offset", offset}});
    return *this;
  }
  OneLog& tries(const char* record, EventType outcome) {
    s.invoke(9, "append", "k", record);
    outcome == EventType::kFail ? s.fail(9) : s.info(9);
    return *this;
  }
  OneLog& reads(const std::string& entries) {
    s.read(1, "k", log_of(entries));
    return *this;
  }
  OneLog& ends_with(const std::string& entries, const char* node = "n1") {
    s.final_read(1, "k", node, log_of(entries));
    return *this;
  }
  OneLog& loses_disks(List nodes) {
    s.fault("lose-disk", Map{{"nodes", std::move(nodes)}});
    return *this;
  }

  Result result() const { return check(s.history, "log"); }
  // Returns the anomalies that the checker reports, or its verdict if it reports none.
  std::string found() const {
    const Result judged = result();
    std::string all;
    for (const Witness& witness : judged.witnesses) all += (all.empty() ? "" : ", ") + witness.anomaly;
    return all.empty() ? std::string(to_string(judged.verdict)) : all;
  }

  Scenario s;

 private:
  // Turns "10a 20b" into [[10,"a"],[20,"b"]].
  static Value log_of(const std::string& entries) {
    List log;
    for (size_t at = 0; at < entries.size(); at += 4)
      log.push_back(List{std::stoi(entries.substr(at, 2)), entries.substr(at + 2, 1)});
    return log;
  }
};

const std::string kAbc = "10a 20b 30c";

TEST(Log, MayHaveGapsAndKeepOrDropWhatWasNotAnswered) {
  EXPECT_EQ(OneLog("lin").reads(kAbc).ends_with(kAbc).found(), "valid");
  EXPECT_EQ(OneLog("lin").tries("d", EventType::kInfo).ends_with(kAbc).found(), "valid");
  EXPECT_EQ(OneLog("lin")
                .tries("d", EventType::kInfo)
                .appends("e", 40)
                .ends_with(kAbc + " 40e")
                .ends_with(kAbc + " 40e 50d")
                .found(),
            "valid");
  EXPECT_EQ(OneLog("lin").appends("d", {}).ends_with(kAbc + " 40d").found(), "valid");
}

TEST(Log, FindsEachAnomaly) {
  EXPECT_EQ(OneLog().ends_with("10a 30c").found(), "lost record");
  EXPECT_EQ(OneLog().appends("d", {}).ends_with(kAbc).found(), "lost record");
  EXPECT_EQ(OneLog().tries("d", EventType::kInfo).reads(kAbc + " 40d").ends_with(kAbc).found(), "lost record");
  EXPECT_EQ(OneLog().ends_with(kAbc).ends_with("10a", "n2").found(), "stale replica");
  EXPECT_EQ(OneLog().ends_with(kAbc + " 40c").found(), "duplicate record");
  EXPECT_EQ(OneLog().appends("d", 30).ends_with("10a 20b 30d").found(), "lost record, diverging records");
  EXPECT_EQ(OneLog().ends_with(kAbc + " 40x").found(), "record from nowhere");
  EXPECT_EQ(OneLog().reads(kAbc + " 40d").appends("d", 40).ends_with(kAbc + " 40d").found(), "record from nowhere");
  EXPECT_EQ(OneLog().tries("d", EventType::kFail).ends_with(kAbc + " 40d").found(), "failed append");
  EXPECT_EQ(OneLog().ends_with("10a 30c 20b").found(), "reordered read");
  EXPECT_EQ(OneLog().appends("d", 25).ends_with("10a 20b 25d 30c").found(), "reordered appends");
  EXPECT_EQ(OneLog().appends("d", {}).ends_with("10a 20b 25d 30c").found(), "reordered appends");
  EXPECT_EQ(OneLog().reads("10a 30c").ends_with(kAbc).found(), "read skips a record");
  EXPECT_EQ(OneLog().reads("20b 30c").ends_with(kAbc).found(), "read skips a record");
}

TEST(Log, KeepsTheOrderOfTimeOnlyIfItIsLinearizable) {
  const auto stale = [](const char* mode) { return OneLog(mode).reads("10a").ends_with(kAbc); };
  EXPECT_EQ(stale("lin").found(), "stale read");
  EXPECT_EQ(stale("sloppy").found(), "valid");
  EXPECT_EQ(stale("sloppy").result().details["stale reads"].integer(), 1);
  const auto overtaken = [](const char* mode) {
    return OneLog(mode).appends("d", 25, 2).ends_with("10a 20b 25d 30c").found();
  };
  EXPECT_EQ(overtaken("lin"), "reordered appends");
  EXPECT_EQ(overtaken("sloppy"), "valid");
}

TEST(Log, ConcurrentOperationsMayComeInEitherOrder) {
  OneLog log("lin");
  log.s.invoke(2, "append", "k", "d").invoke(3, "read", "k");
  log.appends("e", 50).s.ok(2, {}, Map{{"offset", 40}}).ok(3, List{List{10, "a"}, List{20, "b"}, List{30, "c"}});
  EXPECT_EQ(log.ends_with(kAbc + " 40d 50e").found(), "valid");
}

TEST(Log, SaysWhichPartWasLost) {
  const auto told = [](const std::string& rest) {
    const std::string text = OneLog().ends_with(rest).result().witnesses.at(0).explanation;
    return text.substr(text.find("either. ") + 8);
  };
  EXPECT_EQ(told("10a"),
            "In all, 2 of 3 records are missing (the end of the log); they were appended between 0.040 s and 0.060 s.");
  EXPECT_EQ(
      told("30c"),
      "In all, 2 of 3 records are missing (the beginning of the log); they were appended between 0.020 s and 0.040 s.");
  EXPECT_EQ(told(""),
            "In all, 3 of 3 records are missing (the whole log); they were appended between 0.020 s and 0.060 s.");
  EXPECT_EQ(
      told("20b"),
      "In all, 2 of 3 records are missing (scattered over the log); they were appended between 0.020 s and 0.060 s.");
  EXPECT_EQ(told("10a 30c"), "It is the only one of 3 records that is missing: from the middle of the log.");
}

TEST(Log, IsUnknownIfNothingCouldHaveShownALoss) {
  EXPECT_EQ(OneLog().found(), "unknown");
  EXPECT_EQ(OneLog().reads(kAbc).found(), "unknown");
  OneLog two;
  two.s.invoke(0, "append", "other", "x").ok(0);
  EXPECT_EQ(two.ends_with(kAbc).found(), "unknown");
  OneLog starved;
  starved.s.history.lateness = std::chrono::seconds(2);
  EXPECT_EQ(starved.ends_with(kAbc).ends_with("10a", "n2").found(), "unknown");
}

TEST(Log, IsJudgedUntilTooManyDisksAreLost) {
  EXPECT_EQ(OneLog("lin").reads(kAbc).loses_disks({"n1"}).ends_with("").found(), "lost record");
  EXPECT_EQ(OneLog("lin").reads(kAbc).loses_disks({"n1", "n2"}).appends("d", 10).ends_with("10d").found(), "unknown");
  EXPECT_EQ(OneLog("lin").loses_disks({"n1", "n2"}).ends_with("").found(), "unknown");
  EXPECT_EQ(OneLog("lin").loses_disks({"n1", "n2"}).ends_with("10x").found(), "record from nowhere");
}

}  // namespace
}  // namespace checkers

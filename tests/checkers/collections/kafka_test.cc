// Tests the checker `kafka` with one history per anomaly, and with valid histories that it must accept. Also tests the
// checker `messages`.
#include <gtest/gtest.h>

#include "checkers/formats/syntax/json.h"
#include "checkers/verdict.h"

namespace checkers {
namespace {

// Builds a history of one process. Its operations are sequential, and its events are 1 ms apart.
class OneClient {
 public:
  explicit OneClient(const char* workload) {
    history_.test.workload = workload;
    history_.test.nodes = {"n1"};
    history_.test.storage = "memory";
  }

  OneClient& does(const char* f, const std::string& asked, const std::string& answered,
                  EventType outcome = EventType::kOk, bool final = false) {
    const Value fields = Map{{"final", final}};
    add(0, EventType::kInvoke, f, asked, fields);
    return add(0, outcome, f, answered, fields);
  }
  OneClient& sends(int message, int offset, EventType outcome = EventType::kOk) {
    const std::string sent = R"({"key":"k","msg":)" + std::to_string(message);
    return does("send", sent + "}", sent + R"(,"offset":)" + std::to_string(offset) + "}", outcome);
  }
  OneClient& polls(int from, const std::string& shown, bool final = false) {
    return does("poll", of_key(std::to_string(from)), of_key(shown), EventType::kOk, final);
  }
  OneClient& commits(const char* offset) { return does("commit", of_key(offset), of_key(offset)); }
  OneClient& lists(const char* offset) { return does("assign", of_key("0"), of_key(offset)); }
  OneClient& record(const char* f, const std::string& value) {
    return add(kNemesisProcess, EventType::kInfo, f, value, {});
  }

  void was_late(Nanos lateness) { history_.lateness = lateness; }
  Result judged_by(const char* checker) const { return judge(history_, {.only = {checker}}).results.at(0); }
  // Runs the checker `kafka`, and returns the first anomaly. Returns the verdict if there is no anomaly.
  std::string kafka() const {
    const Result result = judged_by("kafka");
    return result.witnesses.empty() ? std::string(to_string(result.verdict)) : result.witnesses[0].anomaly;
  }

 private:
  static std::string of_key(const std::string& json) { return R"({"k":)" + json + "}"; }
  OneClient& add(int64_t process, EventType type, const char* f, const std::string& json, const Value& fields) {
    Value value;
    EXPECT_TRUE(JsonReader(json).read(value)) << json;
    const auto index = static_cast<int64_t>(history_.events.size());
    history_.events.push_back({index, std::chrono::milliseconds(index), type, process, f, "", value, fields});
    return *this;
  }

  History history_;
};

// Sends three messages, at offsets 10, 20 and 30. A log may have such gaps between its offsets.
OneClient three_sends() { return OneClient("kafka").sends(0, 10).sends(1, 20).sends(2, 30); }
constexpr const char* kWholeLog = "[[10,0],[20,1],[30,2]]";

TEST(Kafka, ALogMayBeSparseBeLateAndDropWhatWasPolled) {
  EXPECT_EQ(three_sends().polls(0, "[]").polls(0, "[[10,0]]").polls(11, "[[20,1],[30,2]]").kafka(), "valid");
  EXPECT_EQ(three_sends().polls(0, kWholeLog).commits("20").polls(0, "[[30,2]]", true).kafka(), "valid");
  EXPECT_EQ(three_sends().sends(3, 0, EventType::kInfo).polls(0, kWholeLog, true).kafka(), "valid");
}

TEST(Kafka, FindsEachAnomaly) {
  EXPECT_EQ(three_sends().sends(3, 30).kafka(), "two messages at one offset");
  EXPECT_EQ(three_sends().polls(31, "[[40,2]]").kafka(), "duplicate message");
  EXPECT_EQ(three_sends().sends(3, 25).kafka(), "send goes back");
  EXPECT_EQ(three_sends().polls(31, "[[40,9]]").kafka(), "message from nowhere");
  EXPECT_EQ(three_sends().polls(31, "[[40,3]]").sends(3, 40).kafka(), "message from nowhere");
  EXPECT_EQ(three_sends().sends(3, 0, EventType::kFail).polls(31, "[[40,3]]").kafka(), "failed send");
  EXPECT_EQ(three_sends().polls(11, kWholeLog).kafka(), "poll goes back");
  EXPECT_EQ(three_sends().polls(0, "[[10,0],[10,0]]").kafka(), "poll goes back");
  EXPECT_EQ(three_sends().polls(0, "[[10,0],[30,2]]").kafka(), "poll skips a message");
  EXPECT_EQ(three_sends().polls(11, "[[30,2]]").kafka(), "poll skips a message");
  EXPECT_EQ(three_sends().polls(0, "[[20,1],[30,2]]", true).kafka(), "lost message");
  EXPECT_EQ(three_sends().polls(0, "[[10,0],[20,1]]", true).polls(21, "[]", true).kafka(), "lost message");
}

TEST(Kafka, ACommittedOffsetMayBeTheNextOneButNoLater) {
  EXPECT_EQ(three_sends().polls(0, kWholeLog).commits("10").lists("20").kafka(), "valid");
  EXPECT_EQ(three_sends().polls(0, kWholeLog).commits("10").lists("21").kafka(), "offset that nobody committed");
}

TEST(Kafka, IsUnknownWhileNoPollHadToShowAMessage) {
  EXPECT_EQ(three_sends().kafka(), "unknown");
  EXPECT_EQ(three_sends().polls(0, "[[10,0]]", true).kafka(), "unknown");
}

TEST(Kafka, IsJudgedUntilANodeLosesItsMemory) {
  EXPECT_EQ(three_sends().polls(0, kWholeLog).record("kill", R"({"nodes":["n1"]})").sends(3, 10).kafka(), "valid");
}

// Runs the checker `messages` on a history of one addition and three reads. The addition is acknowledged at 1 ms, and
// the last read that misses it begins at 4 ms.
Result figures_with(const std::string& limits, Nanos lateness = {}) {
  const std::string element = R"({"member":"0"})";
  OneClient run("set");
  run.does("add", element, element).does("read", "null", "[]").does("read", "null", "[]");
  run.does("read", "null", "[" + element + "]").record("messages", R"({"servers":10,"clients":8)" + limits + "}");
  run.was_late(lateness);
  return run.judged_by("messages");
}

TEST(Messages, AreCountedPerOperationAndLatenciesUpToTheLastReadThatMisses) {
  const Result result = figures_with("");
  EXPECT_EQ(result.verdict, Verdict::kReported);
  EXPECT_EQ(result.details["servers_msgs_per_op"].number(), 2.5);
  EXPECT_EQ(result.details["all_msgs_per_op"].number(), 4.5);
  EXPECT_EQ(result.details["stable_latencies_ns"]["max"].integer(), 3'000'001);
}

TEST(Messages, ALimitMakesAVerdict) {
  EXPECT_EQ(figures_with(R"(,"require_msgs_per_op":2.5,"require_max_latency_ms":4)").verdict, Verdict::kValid);
  for (const char* limit :
       {R"(,"require_msgs_per_op":2)", R"(,"require_median_latency_ms":2)", R"(,"require_max_latency_ms":2)"}) {
    EXPECT_EQ(figures_with(limit).verdict, Verdict::kInvalid) << limit;
    EXPECT_EQ(figures_with(limit, std::chrono::milliseconds(200)).verdict, Verdict::kUnknown) << limit;
  }
}

}  // namespace
}  // namespace checkers

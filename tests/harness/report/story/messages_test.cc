// Tests which messages between Maelstrom nodes appear in the output of `harness story`.
#include <fmt/format.h>
#include <gmock/gmock.h>

#include <fstream>
#include <sstream>

#include "checkers/history_file.h"
#include "harness/report/story/story.h"
#include "tests/harness/run/fakes.h"

namespace harness {
namespace {

using testing::ElementsAre;

class StoryMessages : public testing::Test {
 protected:
  void log(const char* type, int id, const std::string& from, const std::string& to, const std::string& body) {
    log_ << fmt::format(R"({{"type":"{}","time":{},"message":{{"id":{},"src":"{}","dest":"{}","body":{{{}}}}}}})", type,
                        ++time_, id, from, to, body)
         << '\n';
  }
  void arrives(const std::string& from, const std::string& to, const std::string& body) {
    log("receive", ++id_, from, to, body);
  }
  void is_lost(const std::string& from, const std::string& to, const std::string& body) {
    log("send", ++id_, from, to, body);
  }
  void is_delivered(const std::string& from, const std::string& to, const std::string& body) {
    log("send", ++id_, from, to, body);
    log("receive", id_, from, to, body);
  }

  // Returns the messages that `harness story` shows for a history with one operation: add 3, sent to n1.
  std::vector<std::string> shown() {
    std::istringstream lines(R"({"type":"test","version":1,"workload":"counter","nodes":["n1","n2","n3"]}
{"index":0,"time":0,"type":"invoke","process":0,"f":"add","key":"k","value":3,"node":"n1"}
{"index":1,"time":1000,"type":"ok","process":0,"f":"add","key":"k","value":3,"node":"n1"})");
    const checkers::History history = checkers::read_history(lines).value();
    const fake::Scratch run;
    std::ofstream(run.path() / "messages.jsonl") << log_.str();
    std::vector<std::string> texts;
    for (const Moment& row : tell(Background(history, {}, {run.path()}), {"k"}, nullptr).moments) {
      if (row.operation < 0 && row.kind != Moment::Kind::kRemark) texts.push_back(row.text);
    }
    return texts;
  }

  const std::string add_ = R"("type":"add","delta":3,"request_id":"s0.1")", sold_ = R"("type":"sold","delta":3)";
  std::stringstream log_;
  int time_ = 0, id_ = 0;
};

TEST_F(StoryMessages, ARepeatIsMarkedAndShownOnce) {
  arrives("c1", "n1", add_);
  for (int i = 0; i < 5; ++i) is_delivered("n1", "n2", fmt::format(R"({},"msg_id":{})", sold_, i));
  is_lost("n1", "n3", sold_);
  EXPECT_THAT(shown(),
              ElementsAre(R"(n2 receives sold {"delta":3} from n1)", R"(n2 receives sold {"delta":3} from n1 again)",
                          R"(n1 sends sold {"delta":3} to n3, and it never arrives)"));
}

TEST_F(StoryMessages, ADuplicateOfTheNetworkIsARepeat) {
  arrives("c1", "n1", add_);
  is_delivered("n1", "n2", sold_);
  log("receive", id_, "n1", "n2", sold_);
  EXPECT_THAT(shown(),
              ElementsAre(R"(n2 receives sold {"delta":3} from n1)", R"(n2 receives sold {"delta":3} from n1 again)"));
}

TEST_F(StoryMessages, EqualMessagesForDifferentRequestsAreNoRepeats) {
  for (const char* request : {"s0.1", "s0.2"}) {
    arrives("c1", "n1", fmt::format(R"("type":"add","delta":3,"request_id":"{}")", request));
    is_delivered("n1", "n2", sold_);
  }
  EXPECT_THAT(shown(),
              ElementsAre(R"(n2 receives sold {"delta":3} from n1)", R"(n2 receives sold {"delta":3} from n1)"));
}

TEST_F(StoryMessages, ARequestThatTheClientRepeatsIsShown) {
  arrives("c1", "n1", add_);
  arrives("c2", "n2", add_);
  EXPECT_THAT(shown(), ElementsAre(R"(the client retries its request at n2: add {"delta":3,"request_id":"s0.1"})"));
}

TEST_F(StoryMessages, OfManyOnlyThoseThatTheOperationCausedAreShown) {
  arrives("c1", "n1", add_);
  is_lost("n1", "lin-kv", R"("type":"read","msg_id":7)");
  for (int i = 0; i < 40; ++i) {
    arrives("clock", "n1", R"("type":"sleep_ok")");
    is_delivered("n1", "n2", fmt::format(R"("type":"beat","number":{})", i));
  }
  arrives("lin-kv", "n1", R"("type":"read_ok","in_reply_to":7)");
  is_delivered("n1", "n2", sold_);
  is_delivered("n2", "n3", sold_);
  log_ << "{\"type\":\"send\",\"ti";  // the run was killed here
  EXPECT_THAT(shown(),
              ElementsAre("lin-kv receives read from n1", "n1 receives read_ok from lin-kv",
                          R"(n2 receives sold {"delta":3} from n1)", R"(n3 receives sold {"delta":3} from n2)"));
}

}  // namespace
}  // namespace harness

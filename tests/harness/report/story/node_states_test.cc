#include "harness/report/story/node_states.h"

#include <gtest/gtest.h>

#include <fstream>

#include "checkers/formats/syntax/json.h"
#include "tests/harness/run/fakes.h"

namespace harness {
namespace {

checkers::Value state_from(const std::string& json) { return checkers::parse_json(json).value(); }

TEST(NodeStates, AreTheNewObjectsInALogWithTheTimesOfTheirLines) {
  const fake::Scratch run;
  std::filesystem::create_directory(run.path() / "nodes");
  const std::string first = "starting\nstate {\"term\": 1}\r\n";
  const std::string second = "state {\"term\":1}\nstate {broken\nmy state {\"term\": 5}\nstate {\"term\": 2}\n";
  std::ofstream(run.path() / "nodes/n1.log") << first << second;
  std::ofstream(run.path() / "nodes/log-times.txt")
      << "n1 " << first.size() << " 110\nn9 5 115\nn1 " << first.size() + second.size() << " 130\n";
  const std::vector<NodeState> states = read_node_states(run.path(), {"n1", "n2"}, checkers::Nanos(100));
  ASSERT_EQ(states.size(), 2u);
  EXPECT_EQ(states[0].time, checkers::Nanos(10));
  EXPECT_EQ(states[1].time, checkers::Nanos(30));
  EXPECT_EQ(states[1].fields, state_from(R"({"term":2})"));
}

TEST(NodeStates, ChangesNameOnlyTheFieldsThatDiffer) {
  const checkers::Value before = state_from(R"({"term":2,"role":"follower","log":[1]})");
  EXPECT_EQ(changes_between(before, state_from(R"({"term":2,"role":"leader","log":[1,2]})")),
            "role follower → leader, log [1] → [1,2]");
  EXPECT_EQ(changes_between({}, before), "term 2, role follower, log [1]");
  EXPECT_EQ(changes_between(before, state_from(R"({"term":2,"role":"follower"})")), "log [1] → nothing");
  const std::string ten = R"({"done":["t0","t1","t2","t3","t4","t5","t6","t7","t8","t9")";
  EXPECT_EQ(changes_between(state_from(ten + "]}"), state_from(ten + R"(,"t10"]})")), R"(done gains ["t10"])");
}

}  // namespace
}  // namespace harness

#include "harness/dynamo/system/dynamo_inspector.h"

#include <gtest/gtest.h>

#include "tests/harness/systems/replies.h"

namespace harness {
namespace {

using Verb = Inspector::Verb;

Reply words(const std::vector<std::string>& all) {
  std::vector<Reply> elements;
  for (const std::string& word : all) elements.push_back(text(word));
  return array(std::move(elements));
}

TEST(DynamoInspector, ReportsWhatANodeSaysOfItselfAndOthers) {
  const Reply ring = array({words({"n1", "10.0.0.1:7000", "up", "64", "40.50", "0"}),
                            words({"n2", "10.0.0.2:7000", "down", "64", "59.50", "900"})});
  const Reply load = array({words({"node", "n1", "ops", "1", "served", "2", "delay_us", "3"}),
                            words({"node", "n2", "ops", "10", "served", "20", "delay_us", "30"})});
  const Reply admin =
      words({"epoch", "7", "change", "n3 joins", "members", "n1=member,n2=member,n3=joining", "digest", "d"});
  const Reply stats = words({"records", "12", "hints", "4"});
  const auto report = dynamo_inspector().report("n2", {ring, load, admin, stats});
  ASSERT_TRUE(report) << report.error();
  EXPECT_EQ(to_json(*report),
            R"({"items":12,"hints":4,"table":7,"digest":"d","change":"n3 joins",)"
            R"("members":{"n1":"member","n2":"member","n3":"joining"},"sees":{"n1":"up","n2":"down"},)"
            R"("shares":{"n1":40.5,"n2":59.5},"requests":10,"served":20,"delay_us":30})");
  EXPECT_FALSE(dynamo_inspector().report("n2", {error("ERR DEBUG is off"), load, admin, stats}));
}

TEST(DynamoInspector, ReadsTheRangesOfARoutingTable) {
  const Reply table = array({words({"epoch", "1", "digest", "d"}), words({"0", "99", "n1", "10.0.0.1:7000"}),
                             words({"100", "16383", "n2", "10.0.0.2:7000"})});
  EXPECT_EQ(to_json(*dynamo_inspector().ranges(table)), R"({"slots":16384,"ranges":[[0,99,"n1"],[100,16383,"n2"]]})");
  EXPECT_FALSE(dynamo_inspector().ranges(error("ERR")));
}

TEST(DynamoInspector, TellsWhoAnsweredAValueTriedByHand) {
  const Reply where = words({"n2", "n3", "n1"});
  const Inspector& inspector = dynamo_inspector();
  EXPECT_EQ(
      to_json(inspector.answer(Verb::kGet, {from_n2(array({text("ctx"), text("a"), text("b")})), where, integer(5)})),
      R"({"homes":["n2","n3","n1"],"slot":5,"coordinator":"n2","acks":["n2","n3","n4"],"values":["a","b"],)"
      R"("context":"ctx"})");
  EXPECT_EQ(to_json(inspector.answer(Verb::kGet, {error("UNAVAIL too few"), where, integer(5)})),
            R"({"homes":["n2","n3","n1"],"slot":5,"error":"UNAVAIL too few"})");
  EXPECT_EQ(inspector.requests({Verb::kPut, "k", "v", ""}).front(), (Request{"VPUT", "k", "v"}));
  EXPECT_EQ(inspector.requests({Verb::kPut, "k", "v", "ctx"}).front(), (Request{"VPUT", "k", "v", "CTX", "ctx"}));
}

TEST(DynamoInspector, ShowsTheCopyOfAKeyAndOnlyItsOwnHints) {
  const Reply cart = text(R"({"key":"k","versions":[{"item":"tea","quantity":1},{"item":"eggs","quantity":6}]})");
  const Reply hints = words({"0", R"({"key":"other","versions":[{"value":"x"}],"home":"n1"})",
                             R"({"key":"k","versions":[{"plus":5,"minus":1},{"plus":0,"minus":6}],"home":"n3"})"});
  const std::vector<Reply> replies{cart, words({"n3", "n1"}), hints};
  EXPECT_FALSE(dynamo_inspector().next_look("k", replies));
  EXPECT_EQ(to_json(dynamo_inspector().holdings("k", replies)),
            R"({"versions":[["6 × eggs","tea"]],"hints":[{"home":"n3","versions":[["-2"]]}],"more_hints":false,)"
            R"("preference":["n3","n1"]})");
}

TEST(DynamoInspector, GivesUpOnEndlessHintsAndSaysSo) {
  std::vector<Reply> replies{Reply(), words({"n1"})};
  while (replies.size() < 100 && dynamo_inspector().next_look("k", replies)) replies.push_back(words({"h6b"}));
  EXPECT_EQ(replies.size(), 10);
  EXPECT_TRUE(dynamo_inspector().holdings("k", replies)["more_hints"].boolean());
}

}  // namespace
}  // namespace harness

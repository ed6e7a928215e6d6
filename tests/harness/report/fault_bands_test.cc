// Tests the computation of the time spans in which each node had a fault. Covers the harness's own histories and
// imported ones.
#include "harness/report/fault_bands.h"

#include <fmt/format.h>
#include <gmock/gmock.h>

#include <sstream>

#include "checkers/history_file.h"

namespace harness {
namespace {

using testing::ElementsAre;

std::vector<std::string> bands(const std::string& text) {
  std::istringstream in(text);
  const auto history = checkers::read_history(in);
  EXPECT_TRUE(history.has_value());
  std::vector<std::string> out;
  for (const FaultBand& band : fault_bands(*history)) {
    out.push_back(fmt::format("{} {} {}-{} {}", band.node, band.kind, band.from->index,
                              band.to == nullptr ? "" : std::to_string(band.to->index), band.text));
  }
  return out;
}

constexpr const char* kTest =
    R"({"type":"test","version":1,"workload":"register","nemesis":["kill"],"nodes":["n1","n2","n3"]}
)";

TEST(FaultBands, LastFromTheCommandUntilTheirEndIsDone) {
  EXPECT_THAT(
      bands(
          std::string(kTest) +
          R"({"index":0,"time":1,"type":"info","process":"nemesis","f":"kill","value":{"nodes":["n2"]},"effect":"down"}
{"index":1,"time":2,"type":"info","process":"nemesis","f":"kill","value":{"nodes":["n2"]},"effect":"down","done":true}
{"index":2,"time":3,"type":"info","process":"nemesis","f":"restart","value":{"nodes":["n2"]},"effect":"up"}
{"index":3,"time":4,"type":"info","process":"nemesis","f":"restart","value":{"nodes":["n2"]},"effect":"up","done":true}
{"index":4,"time":5,"type":"info","process":"nemesis","f":"restart","value":{"nodes":["n2"]},"effect":"up","done":true}
{"index":5,"time":6,"type":"info","process":"nemesis","f":"pause","value":{"nodes":["n1"]},"effect":"paused"}
)"),
      ElementsAre("n2 down 0-3 down", "n1 paused 5- paused"));
}

TEST(FaultBands, BeginOnceWhenTheRecordsOfActionsInterleave) {
  const auto records = [](const std::vector<std::string>& all) {
    std::string text = kTest;
    for (size_t i = 0; i < all.size(); ++i)
      text += fmt::format(R"({{"index":{},"time":1,"type":"info","process":"nemesis",{}}}{})", i, all[i], '\n');
    return text;
  };
  const std::string done = R"(,"done":true)", lose = R"("f":"lose-messages","effect":"slow")",
                    hold = R"("f":"hold-messages","effect":"slow")", pass = R"("f":"pass-messages","effect":"fast")",
                    reset = R"("f":"reset-connections","value":{"nodes":["n1"]})";
  EXPECT_THAT(bands(records({hold, lose, hold + done, lose + done})),
              ElementsAre(" slow 0-1 messages held", " slow 1- messages lost"));
  EXPECT_THAT(bands(records({lose, lose + done, pass, lose, pass + done, lose + done})),
              ElementsAre(" slow 0-4 messages lost", " slow 3- messages lost"));
  EXPECT_EQ(bands(records({reset, reset, reset + done, reset + done})).size(), 2u);
}

TEST(FaultBands, OfNobodyInParticularNameNoNode) {
  EXPECT_THAT(
      bands(std::string(kTest) +
            R"({"index":0,"time":1,"type":"info","process":"nemesis","f":"x","value":{"lost_percent":5},"effect":"slow"}
{"index":1,"time":2,"type":"info","process":"nemesis","f":"y","value":null,"effect":"fast","done":true}
)"),
      ElementsAre(" slow 0-1 slow or reordered"));
}

TEST(FaultBands, SayWhoHearsWhom) {
  EXPECT_THAT(
      bands(
          std::string(kTest) +
          R"({"index":0,"time":1,"type":"info","process":"nemesis","f":"x","effect":"cut","value":{"cuts":[["n1","n2"],["n1","n3"],["n2","n1"],["n3","n1"]]}}
{"index":1,"time":2,"type":"info","process":"nemesis","f":"x","effect":"cut","value":{"cuts":[["n1","n2"]]}}
{"index":2,"time":3,"type":"info","process":"nemesis","f":"y","effect":"whole","done":true}
)"),
      ElementsAre("n1 cut 0-1 reaches nobody", "n2 cut 0-1 reaches n3", "n3 cut 0-1 reaches n2",
                  "n1 cut 1-2 hears n2, n3, is heard by n3", "n2 cut 1-2 hears n3, is heard by n1, n3"));
}

TEST(FaultBands, KnowTheirSideUnlessANodeReachesBothSides) {
  const auto sides = [](const std::string& cuts) {
    std::istringstream in(
        std::string(kTest) +
        R"({"index":0,"time":1,"type":"info","process":"nemesis","f":"x","effect":"cut","value":{"cuts":)" + cuts +
        "}}\n");
    const auto history = checkers::read_history(in);
    std::vector<int> all;
    for (const FaultBand& band : fault_bands(*history)) all.push_back(band.side.value_or(-1));
    return all;
  };
  EXPECT_THAT(sides(R"([["n1","n2"],["n1","n3"],["n2","n1"],["n3","n1"]])"), ElementsAre(1, 0, 0));
  EXPECT_THAT(sides(R"([["n1","n3"],["n2","n3"]])"), ElementsAre(0, 0, 1)) << "one way";
  EXPECT_THAT(sides(R"([["n1","n3"],["n3","n1"]])"), ElementsAre(-1, -1)) << "n2 is a bridge";
}

TEST(FaultBands, AreReadFromJepsensNemesisToo) {
  EXPECT_THAT(bands(R"({:type :info, :f :start-partition, :process :nemesis, :time 1, :index 0, :value :majority}
{:type :info, :f :start-partition, :process :nemesis, :time 2, :index 1, :value [:isolated {"n1" #{"n2"}, "n2" #{"n1"}}]}
{:type :info, :f :stop-partition, :process :nemesis, :time 3, :index 2, :value nil}
{:type :info, :f :stop-partition, :process :nemesis, :time 4, :index 3, :value :network-healed}
{:type :info, :f :start, :process :nemesis, :time 5, :index 4}
{:type :info, :f :start, :process :nemesis, :time 6, :index 5}
{:type :info, :f :stop, :process :nemesis, :time 7, :index 6}
{:type :info, :f :stop, :process :nemesis, :time 8, :index 7}
)"),
              ElementsAre("n1 cut 1-3 reaches nobody", "n2 cut 1-3 reaches nobody", " fault 4-7 start"));
}

}  // namespace
}  // namespace harness

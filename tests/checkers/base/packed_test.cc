// Tests that a history in its compact form (PackedHistory) has the same events and gets the same judgement as the
// original.
#include <fmt/format.h>
#include <gtest/gtest.h>

#include <filesystem>
#include <fstream>
#include <sstream>

#include "checkers/history_file.h"
#include "checkers/packed_history.h"
#include "checkers/verdict.h"
#include "tests/checkers/cases.h"

namespace checkers {
namespace {

PackedHistory packed_from(const std::string& text) {
  std::istringstream in(text);
  auto packed = read_packed_history(in);
  EXPECT_TRUE(packed.has_value()) << (packed ? "" : to_string(packed.error(), "h")) << "\n" << text;
  return packed ? std::move(*packed) : PackedHistory();
}

std::string lines_of_events(const std::vector<Event>& events) {
  std::string text;
  for (const Event& event : events) text += to_line(event);
  return text;
}

// Returns random events of four clients on two registers, with fault events mixed in. Some operations never complete.
std::vector<Event> events_on_registers(Random& random, const std::vector<Value>& values) {
  const auto value = [&] { return values[random.below(static_cast<uint32_t>(values.size()))]; };
  std::vector<Event> events;
  std::optional<Event> open[4];
  for (int64_t index = 0, end = 2 + random.below(60); index < end; index += 1 + random.below(2)) {
    const uint32_t process = random.below(4);
    Event event;
    if (random.one_in(10)) {
      event.type = EventType::kInfo;
      event.process = kNemesisProcess;
      event.f = "start";
    } else if (open[process]) {
      event = *std::exchange(open[process], std::nullopt);
      event.type = random.one_in(8) ? EventType::kFail : random.one_in(8) ? EventType::kInfo : EventType::kOk;
      if (event.f == "read") event.value = value();
      if (random.one_in(4)) event.fields.set("node", "n1");
    } else {
      event.process = process;
      event.f = "read";
      event.key = random.one_in(2) ? "x" : "y";
      if (random.one_in(2)) {
        event.f = random.one_in(4) ? "cas" : "write";
        event.value = event.f == "cas" ? Value(List{value(), value()}) : value();
      }
      open[process] = event;
    }
    event.index = index;
    event.time = Nanos(1000 * index);
    events.push_back(std::move(event));
  }
  return events;
}

const std::vector<Value>& values_of_all_kinds() {
  static const std::vector<Value> values = {Value(),
                                            0,
                                            -1,
                                            128,
                                            INT64_MAX,
                                            INT64_MIN,
                                            "a",
                                            List(),
                                            List{1, 2},
                                            List{1, 2, 3},
                                            List{1, List{2, 3}},
                                            List{1, List{2, List{3, 4}}},
                                            List{1, "b"},
                                            Map{{"a", 1}},
                                            std::string(100, 'x')};
  return values;
}

// Checks that the history gets the same result in packed and in unpacked form. Returns the verdict, or nullopt if the
// checkers cannot work on the packed form of this history.
std::optional<Verdict> judged_both_ways(PackedHistory packed, const CheckOptions& how = {}) {
  const std::optional<Judgement> judgement = judge_packed(packed, how);
  if (!judgement) return std::nullopt;
  EXPECT_EQ(to_json(to_value(*judgement)), to_json(to_value(judge(unpack(std::move(packed)), how))));
  return judgement->verdict;
}

TEST(Packed, EventsComeBackAsTheyWere) {
  Random random(1);
  for (size_t left = number_of_cases(300); left > 0; --left) {
    const std::string text = lines_of_events(events_on_registers(random, values_of_all_kinds()));
    ASSERT_EQ(lines_of_events(unpack(packed_from(text)).events), text);
  }
}

TEST(Packed, TheLargestNumbersFillManyChunks) {
  const Value largest = List{List{INT64_MIN, -1}, List{-1, INT64_MIN}};
  const EventPair pair = {{INT64_MIN, Nanos::max(), EventType::kInvoke, INT64_MAX, "f", "k", largest, largest},
                          {INT64_MAX, Nanos(-2), EventType::kInfo, 0, "", "", largest, largest},
                          SIZE_MAX / 2,
                          SIZE_MAX};
  PackedOperations operations;
  while (operations.size() < 1000) {
    EventPair copy = pair;
    operations.put(operations.make_room(), copy);
  }
  for (size_t position = 0; position < operations.size(); ++position) {
    EventPair back;
    operations.get(position, back);
    ASSERT_EQ(lines_of_events({back.invocation, back.completion}), lines_of_events({pair.invocation, pair.completion}));
    ASSERT_EQ(back.completion.fields, largest);
    ASSERT_EQ(std::pair(back.invoked_at, back.completed_at), std::pair(pair.invoked_at, pair.completed_at));
  }
}

TEST(Packed, AnExtractHasWholeOperationsAndAllFaults) {
  const PackedHistory packed = packed_from(R"({:process 0 :type :invoke :f :write :value 1}
    {:process 1 :type :invoke :f :read}
    {:process :nemesis :type :info :f :start}
    {:process 1 :type :ok :f :read :value 1}
    {:process 2 :type :invoke :f :write :value 2}
    {:process 0 :type :ok :f :write :value 1}
  )");
  std::vector<int64_t> indices;
  for (const Event& event : extract(packed, {5, 4}).events) indices.push_back(event.index);
  EXPECT_EQ(indices, (std::vector<int64_t>{0, 2, 4, 5}));
}

TEST(Packed, RandomRegistersAreJudgedAsWhenUnpacked) {
  const std::vector<Value> kinds[] = {{Value(), 1, 2}, {Value(), "a", std::string(100, 'b')}, values_of_all_kinds()};
  Random random(2);
  std::map<std::optional<Verdict>, size_t> verdicts;
  const size_t cases = number_of_cases(600);
  for (size_t i = 0; i < cases && !HasFailure(); ++i) {
    const std::string text = lines_of_events(events_on_registers(random, kinds[i % 3]));
    SCOPED_TRACE(text);
    CheckOptions how;
    if (random.one_in(3)) how.initial = kinds[i % 3][1];
    ++verdicts[judged_both_ways(packed_from(text), how)];
  }
  EXPECT_GE(verdicts[Verdict::kValid], cases / 50);
  EXPECT_GE(verdicts[Verdict::kInvalid], cases / 50);
}

TEST(Packed, HistoriesOfOthersAndOfRunsAreJudgedAsWhenUnpacked) {
  constexpr uintmax_t kLargest = 30'000;  // bytes
  size_t judged = 0;
  for (const char* folder : {CORPUS_DIR, HISTORIES_DIR}) {
    for (const auto& entry : std::filesystem::recursive_directory_iterator(folder)) {
      if (!entry.is_regular_file() || entry.file_size() > kLargest) continue;
      SCOPED_TRACE(entry.path().string());
      std::ifstream in(entry.path());
      if (auto packed = read_packed_history(in))
        judged += judged_both_ways(std::move(*packed), {.only = {"linearizable", "stats"}}).has_value();
    }
  }
  EXPECT_GE(judged, 30u);
}

TEST(Packed, OtherCheckersAndOtherDataNeedItUnpacked) {
  const auto history_of_one = [](const char* f) {
    return packed_from(fmt::format("{{:process 0 :type :invoke :f :{} :value 1}}\n", f));
  };
  EXPECT_TRUE(judge_packed(history_of_one("write")));
  EXPECT_FALSE(judge_packed(history_of_one("write"), {.only = {"linearizable", "regular"}}));
  EXPECT_FALSE(judge_packed(history_of_one("acquire")));
}

}  // namespace
}  // namespace checkers

// Runs Jepsen's own test cases for its checkers (corpus/jepsen-checker-cases.json) through our checkers. kDifferences
// lists the cases in which our answer differs from Jepsen's, with the reasons.
#include <gtest/gtest.h>

#include <algorithm>
#include <fstream>
#include <map>
#include <nlohmann/json.hpp>
#include <set>
#include <sstream>

#include "checkers/history_file.h"
#include "checkers/verdict.h"

namespace checkers {
namespace {

using Json = nlohmann::json;

// Our checker for each of Jepsen's checkers, keyed by Jepsen's name.
const std::map<std::string, std::string> kCheckers = {
    {"stats", "stats"},
    {"queue_model_check", "queue"},
    {"set_final_read", "set-full"},
    {"total_queue", "total-queue"},
    {"unique_ids", "unique-ids"},
    {"counter_bounds", "counter"},
    {"set_full", "set-full"},
    {"pn_counter_final (maelstrom)", "counter"},
};

// For one of Jepsen's cases, named "group/case": our answer, and why it differs from Jepsen's answer.
struct Difference {
  std::string ours;
  std::string why;
};
const std::map<std::string, Difference> kDifferences = {
    {"counter_bounds/0", {"unknown", "a history without a read has shown nothing"}},
    {"pn_counter_final (maelstrom)/0", {"unknown", "a history without a read has shown nothing"}},
    {"queue_model_check/0", {"unknown", "a queue from which nothing came has shown nothing"}},
    {"queue_model_check/1", {"unknown", "a queue from which nothing came has shown nothing"}},
    {"queue_model_check/2", {"unknown", "a queue from which nothing came has shown nothing"}},
    {"total_queue/0", {"unknown", "nothing was put in"}},
    {"unique_ids/0", {"unknown", "no id was generated"}},
};

struct JepsenCase {
  std::string group;
  std::string name;  // identifies the test case and its variant, by their numbers
  Json history;
  Json expected;
};

// Expands the shorthand of the set_full cases, such as "a a' r r-". corpus/jepsen-checker-cases.json explains the
// shorthand.
Json spelt(const std::string& variant) {
  static const std::map<std::string, Json> kEvents = {{"a", {"i", 0, "add", 0}},
                                                      {"a'", {"o", 0, "add", 0}},
                                                      {"r", {"i", 1, "read", nullptr}},
                                                      {"r+", {"o", 1, "read", Json::array({0})}},
                                                      {"r-", {"o", 1, "read", Json::array()}}};
  Json history = Json::array();
  std::istringstream words(variant);
  for (std::string word; words >> word;) history.push_back(kEvents.at(word));
  return history;
}

Json file() {
  std::ifstream in(std::string(CORPUS_DIR) + "/jepsen-checker-cases.json");
  return Json::parse(in);
}

std::vector<JepsenCase> cases() {
  std::vector<JepsenCase> all;
  const Json groups = file();
  for (const auto& [group, checker] : kCheckers) {
    int number = 0;
    for (const Json& one : groups.at(group)) {
      const std::string name = std::to_string(number++);
      if (one.contains("history")) all.push_back({group, name, one["history"], one["expect"]});
      if (!one.contains("variants")) continue;
      int variant = 0;
      for (const Json& text : one["variants"])
        all.push_back({group, name + "." + std::to_string(variant++), spelt(text), one["expect"]});
    }
  }
  return all;
}

// Converts a case to JSON lines, with events a millisecond apart. If a completion has no invocation, an invocation is
// inserted just before the completion.
std::string lines(const Json& history) {
  static const std::map<std::string, std::string> kTypes = {{"i", "invoke"}, {"o", "ok"}, {"f", "fail"}, {"n", "info"}};
  std::string text;
  std::set<int> open;
  int64_t number = 0;
  const auto line = [&text](const std::string& type, const Json& event, int64_t index) {
    std::string f = event[2];
    Json out = {{"type", type}, {"index", index}, {"time", index * 1'000'000 / 10}, {"process", event[1]}};
    if (const size_t bang = f.find("!final"); bang != std::string::npos) {
      f.resize(bang);
      out["final"] = true;
    }
    out["f"] = f;
    out["value"] = event[3];
    text += out.dump() + "\n";
  };
  for (const Json& event : history) {
    const int64_t index = 10 * number++;
    const int process = event[1];
    if (event[0] == "i") {
      open.insert(process);
    } else if (open.erase(process) == 0) {
      Json invocation = event;
      if (event[2].get<std::string>().find("read") != std::string::npos) invocation[3] = nullptr;
      line("invoke", invocation, index - 1);
    }
    line(kTypes.at(event[0]), event, index);
  }
  return text;
}

class JepsensCase : public testing::TestWithParam<JepsenCase> {};

TEST_P(JepsensCase, GetsJepsensAnswerOrAStricterOne) {
  const JepsenCase& one = GetParam();
  const std::string checker = kCheckers.at(one.group);
  const std::string text = lines(one.history);
  std::istringstream in(text);
  const History history = text.empty() ? History{} : read_history(in).value();
  const Judgement judgement = judge(history, {.only = {checker}});
  ASSERT_EQ(judgement.results.size(), 1u);
  const Result& result = judgement.results[0];
  const Json& valid = one.expected["valid"];
  std::string expected = valid == true ? "valid" : valid == false ? "invalid" : "unknown";
  if (const auto difference = kDifferences.find(one.group + "/" + one.name); difference != kDifferences.end()) {
    EXPECT_NE(difference->second.ours, expected) << "this is no difference any more";
    expected = difference->second.ours;
  }
  EXPECT_EQ(to_string(result.verdict), expected) << result.summary << "\n" << text;
  for (const std::string name : {"errors", "lost", "duplicated"}) {
    if (!one.expected.contains(name) || valid != false) continue;
    // For total_queue, "errors" is the sum of lost, unexpected and duplicated.
    if (name != "errors" && one.group == "total_queue") continue;
    EXPECT_GE(result.violations, static_cast<int64_t>(one.expected[name].size())) << name << "\n" << result.summary;
  }
}

std::string case_name(const testing::TestParamInfo<JepsenCase>& info) {
  std::string name = info.param.group + "_" + info.param.name;
  std::replace_if(
      name.begin(), name.end(), [](unsigned char c) { return std::isalnum(c) == 0; }, '_');
  return name;
}

INSTANTIATE_TEST_SUITE_P(Cases, JepsensCase, testing::ValuesIn(cases()), case_name);

TEST(JepsensCases, AreAllThere) {
  EXPECT_GE(cases().size(), 30u);
  for (const auto& [name, difference] : kDifferences) {
    const auto all = cases();
    EXPECT_TRUE(std::any_of(all.begin(), all.end(), [&wanted = name](const JepsenCase& one) {
      return one.group + "/" + one.name == wanted;
    })) << name;
  }
}

}  // namespace
}  // namespace checkers

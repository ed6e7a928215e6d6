// Checks every file under histories/. Each file's header says what is expected, and its field `why` describes the file.
// A bad history must be rejected with the expected anomaly, by the expected checker only. A good history must get the
// expected verdicts.
#include <gtest/gtest.h>

#include <filesystem>
#include <fstream>
#include <map>
#include <nlohmann/json.hpp>
#include <set>

#include "checkers/history_file.h"
#include "checkers/operations.h"
#include "tests/checkers/random.h"
#include "tests/checkers/scenario.h"

namespace checkers {
namespace {

struct Example {
  std::string name;
  // The file's first line, which has extra fields for these tests: `why`, `checker`, `anomaly`, `verdict` and
  // `verdicts`. The field `only` lists checkers to run instead of the default ones. The fields `logs` (by node) and
  // `log_patterns` are input for the checker `logs`.
  nlohmann::json test;
  History history;
};

std::vector<std::string> names(const std::string& folder) {
  std::vector<std::string> found;
  for (const auto& entry : std::filesystem::directory_iterator(std::string(HISTORIES_DIR) + "/" + folder)) {
    found.push_back(entry.path().stem().string());
  }
  std::sort(found.begin(), found.end());
  return found;
}

Example load(const std::string& folder, const std::string& name) {
  const std::string path = std::string(HISTORIES_DIR) + "/" + folder + "/" + name + ".jsonl";
  std::ifstream file(path);
  auto history = read_history(file);
  EXPECT_TRUE(history.has_value()) << (history ? "" : to_string(history.error(), path));
  std::ifstream again(path);
  std::string line;
  std::getline(again, line);
  return {name, nlohmann::json::parse(line), history ? std::move(*history) : History{}};
}

Judgement judge(const Example& example) {
  CheckOptions how;
  how.only = example.test.value("only", std::vector<std::string>{});
  how.log_patterns = example.test.value("log_patterns", std::vector<std::string>{});
  for (const auto& [node, text] : example.test.value("logs", std::map<std::string, std::string>{}))
    how.logs.push_back({node, text});
  return judge(example.history, how);
}

std::string told(const Judgement& judgement) {
  std::string out;
  for (const Result& result : judgement.results) {
    out += result.checker + ": " + std::string(to_string(result.verdict)) + ": " + result.summary + "\n";
    for (const Witness& witness : result.witnesses) out += "  " + witness.anomaly + ": " + witness.explanation + "\n";
  }
  return out;
}

class BadHistory : public testing::TestWithParam<std::string> {};
class GoodHistory : public testing::TestWithParam<std::string> {};

TEST_P(BadHistory, IsRejectedByItsCheckerAloneAndForItsReason) {
  const Example example = load("bad", GetParam());
  const Judgement judgement = judge(example);
  SCOPED_TRACE(example.test["why"].get<std::string>() + "\n" + told(judgement));
  EXPECT_EQ(judgement.verdict, Verdict::kInvalid);
  for (const Result& result : judgement.results) {
    EXPECT_EQ(result.verdict == Verdict::kInvalid, result.checker == example.test["checker"].get<std::string>())
        << result.checker;
  }
  const Result& failed = result_of(judgement, example.test["checker"].get<std::string>());
  ASSERT_FALSE(failed.witnesses.empty());
  EXPECT_GE(failed.violations, static_cast<int64_t>(failed.witnesses.size()));
  EXPECT_FALSE(failed.promise.empty());
  std::vector<std::string> anomalies;
  for (const Witness& witness : failed.witnesses) {
    anomalies.push_back(witness.anomaly);
    EXPECT_FALSE(witness.explanation.empty());
    EXPECT_LE(witness.events.size(), 12u) << "a witness is small enough to verify by hand";
    EXPECT_FALSE(witness.events.empty() && witness.replicas.empty()) << "it points at something";
  }
  EXPECT_NE(std::find(anomalies.begin(), anomalies.end(), example.test["anomaly"].get<std::string>()), anomalies.end());
}

TEST_P(GoodHistory, GetsTheVerdictsThatItNames) {
  const Example example = load("good", GetParam());
  const Judgement judgement = judge(example);
  SCOPED_TRACE(example.test["why"].get<std::string>() + "\n" + told(judgement));
  EXPECT_EQ(to_string(judgement.verdict), example.test["verdict"].get<std::string>());
  for (const auto& [checker, verdict] : example.test["verdicts"].items()) {
    EXPECT_EQ(to_string(result_of(judgement, checker).verdict), verdict.get<std::string>()) << checker;
  }
  for (const Result& result : judgement.results) {
    EXPECT_TRUE(result.witnesses.empty()) << result.checker;
    EXPECT_FALSE(result.summary.empty()) << result.checker;
  }
}

void expect_no_invalid_prefix(const History& whole) {
  for (size_t length = 1; length <= whole.events.size(); ++length) {
    const Nanos now = whole.events[length - 1].time;
    if (now >= whole.phase_time("heal").value_or(Nanos::max())) break;
    History so_far;
    so_far.test = whole.test;
    so_far.test.require_availability.reset();  // as in a live check
    so_far.events.assign(whole.events.begin(), whole.events.begin() + static_cast<ptrdiff_t>(length));
    const auto is_past = [now](const auto& record) { return record.time <= now; };
    std::ranges::copy_if(whole.phases, std::back_inserter(so_far.phases), is_past);
    std::ranges::copy_if(whole.exits, std::back_inserter(so_far.exits), is_past);
    const Judgement judgement = judge(so_far, {});
    ASSERT_NE(judgement.verdict, Verdict::kInvalid) << "after " << length << " events:\n" << told(judgement);
  }
}

// Live checks see only the harness's own runs, with the checkers that such a run chooses.
TEST(GoodRuns, AreNotRejectedWhileTheyGoOn) {
  int runs = 0;
  for (const std::string& name : names("good")) {
    const Example example = load("good", name);
    if (example.history.test.workload.empty() || example.test.contains("only")) continue;
    SCOPED_TRACE(name);
    expect_no_invalid_prefix(example.history);
    ++runs;
  }
  EXPECT_GT(runs, 50);
}

std::vector<std::string> all_names() {
  std::vector<std::string> names;
  for (const CheckerInfo& checker : all_checkers()) names.emplace_back(checker.name);
  return names;
}

// Checks the history repeatedly. The n-th check is interrupted when it polls `stop` for the n-th time. An interrupted
// check must not report more violations than the full check. A checker that did not finish must not answer valid.
void interrupt_everywhere(const History& history) {
  const Judgement whole = judge(history, {.only = all_names()});
  bool asked_enough = false;
  for (int at = 1; !asked_enough; ++at) {
    int asked = 0;
    std::string last_told;
    const Judgement cut = judge(history, {.only = all_names(),
                                          .stop = [&] { return ++asked >= at; },
                                          .progress =
                                              [&](std::string_view what, size_t done, size_t of) {
                                                EXPECT_FALSE(what.empty());
                                                // 0 means that the total is unknown.
                                                EXPECT_TRUE(of == 0 || done <= of) << what;
                                              }});
    asked_enough = asked < at;
    ASSERT_EQ(cut.results.size(), whole.results.size());
    for (size_t i = 0; i < whole.results.size(); ++i) {
      const Result &part = cut.results[i], &full = whole.results[i];
      SCOPED_TRACE(full.checker + " interrupted at " + std::to_string(at) + ": " + part.summary);
      EXPECT_LE(part.violations, full.violations);
      EXPECT_TRUE(part.verdict != Verdict::kInvalid || full.verdict == Verdict::kInvalid);
      // An interrupted check may be valid only if this checker had already finished, so its summary must be the full
      // one.
      EXPECT_TRUE(part.verdict != Verdict::kValid || part.summary == full.summary);
    }
    EXPECT_TRUE(!asked_enough || told(cut) == told(whole));
    if (testing::Test::HasFailure()) return;
  }
}

TEST_P(BadHistory, InterruptedYieldsWhatWasKnownByThen) { interrupt_everywhere(load("bad", GetParam()).history); }
TEST_P(GoodHistory, InterruptedYieldsWhatWasKnownByThen) { interrupt_everywhere(load("good", GetParam()).history); }

// Removes the operations for which `goes` holds, and what replicas held.
template <typename Predicate>
History without(const History& whole, Predicate goes) {
  std::set<int64_t> gone;
  const Operations operations(whole, {}, Operations::Part::kAll);
  for (const Operation& each : operations.all()) {
    if (!goes(each)) continue;
    gone.insert(each.invoked);
    if (each.completion != nullptr) gone.insert(each.completion->index);
  }
  History history = whole;
  history.dumps.clear();
  std::erase_if(history.events, [&gone](const Event& event) { return gone.contains(event.index); });
  return history;
}

bool only_writes(const Operation& operation) {
  const std::set<std::string> writes = {"add",     "remove",   "write",     "put", "append",
                                        "enqueue", "transfer", "broadcast", "send"};
  return writes.contains(operation.f());
}

// Whatever random part of a good history is kept: once its evidence is gone, no checker of data calls it valid.
TEST_P(GoodHistory, IsUnknownWithoutItsEvidence) {
  const History whole = load("good", GetParam()).history;
  const std::set<std::string> not_of_data = {"crashes", "availability", "routing", "messages", "holders", "recovery"};
  const Judgement judgement = judge(whole, {.only = all_names()});
  for (const Result& result : judgement.results) {
    if (result.verdict != Verdict::kValid) continue;
    SCOPED_TRACE(result.checker);
    EXPECT_GT(result.examined.count, 0);
    if (result.checker.starts_with("rule ")) continue;  // its evidence is what the user's program has reported
    History nothing;
    nothing.test = whole.test;
    nothing.test.nodes.clear();
    EXPECT_NE(check(nothing, result.checker).verdict, Verdict::kValid);
    if (not_of_data.contains(result.checker)) continue;
    Random random(1);
    for (uint64_t dropped_of_8 = 0; dropped_of_8 < 8; ++dropped_of_8) {
      const History part = without(whole, [&](const Operation&) { return (random.next() >> 32) % 8 < dropped_of_8; });
      History unanswered = part;
      for (Event& event : unanswered.events) event.type = event.type == EventType::kOk ? EventType::kInfo : event.type;
      const CheckOptions how{.only = {result.checker}};
      EXPECT_EQ(judge(unanswered, how).verdict, Verdict::kUnknown) << "without answers";
      // Naming total-queue states that the queue was emptied.
      if (result.checker == "total-queue") continue;
      const History unread = without(part, [](const Operation& each) { return !only_writes(each); });
      EXPECT_EQ(judge(unread, how).verdict, Verdict::kUnknown) << "without reads";
      if (whole.test.workload.empty()) continue;  // as in Jepsen, a read of the initial value counts there
      History unwritten = without(part, [](const Operation& each) { return each.f() != "read"; });
      for (Event& event : unwritten.events) event.value = Value();
      EXPECT_EQ(judge(unwritten, how).verdict, Verdict::kUnknown) << "without writes";
    }
  }
}

std::string test_name(const testing::TestParamInfo<std::string>& info) {
  std::string name = info.param;
  std::replace(name.begin(), name.end(), '-', '_');
  return name;
}

INSTANTIATE_TEST_SUITE_P(Corpus, BadHistory, testing::ValuesIn(names("bad")), test_name);
INSTANTIATE_TEST_SUITE_P(Corpus, GoodHistory, testing::ValuesIn(names("good")), test_name);

TEST(Corpus, EveryCheckerHasABadHistoryOfItsOwn) {
  std::vector<std::string> caught;
  for (const std::string& name : names("bad")) caught.push_back(load("bad", name).test["checker"].get<std::string>());
  for (const CheckerInfo& checker : all_checkers()) {
    if (checker.name == "clock" || checker.name == "staleness" || checker.name == "faults")
      continue;  // these checkers only report figures, and never reject a history
    if (checker.name == "rules")
      continue;  // a broken rule has a result of its own (harness/applications/rules_test.py)
    EXPECT_NE(std::find(caught.begin(), caught.end(), checker.name), caught.end()) << checker.name;
  }
}

TEST(Corpus, EveryCheckerHasAGoodHistoryThatNamesIt) {
  std::set<std::string> named;
  for (const std::string& name : names("good")) {
    const Example example = load("good", name);
    for (const auto& [checker, verdict] : example.test["verdicts"].items()) named.insert(checker);
  }
  for (const CheckerInfo& checker : all_checkers())
    EXPECT_EQ(named.count(std::string(checker.name)), 1u) << checker.name;
}

}  // namespace
}  // namespace checkers

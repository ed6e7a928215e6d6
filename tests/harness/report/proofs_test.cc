// Runs `harness check --explain` on every bad history: each violation must have a readable proof.
#include "harness/report/proofs.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <nlohmann/json.hpp>
#include <set>

#include "checkers/history_file.h"
#include "harness/report/wording.h"

namespace harness {
namespace {

std::string printed(const checkers::Judgement& judgement, const checkers::History& history) {
  std::FILE* file = std::tmpfile();
  Terminal terminal(file, false, false);
  print_proofs(terminal, judgement, history);
  std::string text(static_cast<size_t>(std::ftell(file)), '\0');
  std::rewind(file);
  text.resize(std::fread(text.data(), 1, text.size(), file));
  std::fclose(file);
  return text;
}

// True if the proof shows the event with this index.
bool shows_event(const std::string& proof, int64_t index) {
  std::string number = std::to_string(index);
  number.insert(0, number.size() < 9 ? 9 - number.size() : 0, ' ');
  return proof.find("     " + number + "  process ") != std::string::npos ||
         proof.find("     " + number + "  nemesis ") != std::string::npos;
}

TEST(Proofs, SpeakOfQuorumsOnlyToAStoreThatHasThem) {
  checkers::Judgement judgement;
  judgement.results.emplace_back().checker = "quorum-reads";
  judgement.results.back().witnesses.emplace_back();
  checkers::History history;
  EXPECT_NE(printed(judgement, history).find("by the quorum-reads"), std::string::npos);
  history.test.guarantees = checkers::Guarantees{};
  EXPECT_NE(printed(judgement, history).find("by the fresh-reads"), std::string::npos);
}

TEST(Proofs, EveryCheckerThatRejectsShowsTheLinesThatContradictEachOther) {
  std::set<std::string> shown;
  for (const auto& entry : std::filesystem::directory_iterator(HISTORIES_DIR "/bad")) {
    SCOPED_TRACE(entry.path().filename().string());
    std::ifstream file(entry.path());
    std::string first;
    std::getline(file, first);
    const std::string checker = nlohmann::json::parse(first)["checker"];
    if (checker == "logs") continue;  // node logs are not in the history; a later test covers this checker
    file.seekg(0);
    const auto history = checkers::read_history(file);
    ASSERT_TRUE(history.has_value());
    const checkers::Judgement judgement = checkers::judge(*history, {.only = {checker}});
    ASSERT_EQ(judgement.verdict, checkers::Verdict::kInvalid);
    const std::string proof = printed(judgement, *history);
    for (const checkers::Witness& witness : judgement.results.at(0).witnesses) {
      EXPECT_NE(proof.find(" by the " + shown_name(checker, history->test) + " checker: " + witness.title()),
                std::string::npos)
          << proof;
      EXPECT_NE(proof.find(witness.proof.conclusion.str().substr(0, 40)), std::string::npos) << proof;
      for (const int64_t index : witness.events) EXPECT_TRUE(shows_event(proof, index)) << index << "\n" << proof;
      // The evidence for a violation must cite operations or replicas.
      EXPECT_FALSE(witness.events.empty() && witness.replicas.empty());
    }
    shown.insert(checker);
  }
  for (const checkers::CheckerInfo& checker : checkers::all_checkers()) {
    const std::string name(checker.name);
    // These checkers only report figures, or need data that no history holds.
    if (name == "staleness" || name == "clock" || name == "stats" || name == "logs" || name == "faults") continue;
    if (name == "rules") continue;  // a broken rule has a result of its own
    EXPECT_EQ(shown.count(name), 1u) << name;
  }
}

TEST(Proofs, ALineOfALogIsShownWithItsNode) {
  const checkers::History history;
  const std::string proof = printed(
      checkers::judge(history, {.only = {"logs"}, .logs = {{"n2", "fine\nfatal: no\n"}}, .log_patterns = {"fatal"}}),
      history);
  for (const char* part : {" 2 ", " n2 ", "fatal: no"}) EXPECT_NE(proof.find(part), std::string::npos) << proof;
}

}  // namespace
}  // namespace harness

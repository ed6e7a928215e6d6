#include "harness/search/fuzz/merge.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <fstream>
#include <random>
#include <set>

#include "harness/base/scratch.h"

namespace harness {
namespace {

using testing::HasSubstr;

SeedSet seeds(std::string_view text) { return parse_seeds(text).value(); }

SearchFile search_of(uint64_t first, int64_t runs, int64_t finished) {
  SearchFile search{"search.json", {"1.0", {"--workload", "cart"}, first, runs}, {}};
  search.state.consecutive_seeds = finished;
  return search;
}

SearchFile failing(SearchFile search, const std::string& anomaly, std::string_view failed, size_t rank = 0) {
  FoundClass& found = search.state.found.emplace_back();
  found.failure = {"cart", anomaly};
  found.seeds = seeds(failed);
  found.first_seed = found.seeds.ranges().begin()->first;
  found.rank = rank;
  return search;
}

TEST(SeedSet, AgreesWithAPlainSet) {
  std::mt19937_64 random(1);
  for (int round = 0; round < 2000; ++round) {
    const uint64_t lowest = round % 2 == 0 ? 0 : UINT64_MAX - 39;
    SeedSet sets[2];
    std::set<uint64_t> plain[2];
    for (int i = 0; i < 10; ++i) {
      const uint64_t first = lowest + random() % 35, more = random() % 6;
      sets[i % 2].add(first, first + more);
      for (uint64_t step = 0; step <= more; ++step) plain[i % 2].insert(first + step);
    }
    ASSERT_EQ(sets[0].size(), static_cast<int64_t>(plain[0].size()));
    SeedSet difference;
    for (const uint64_t seed : plain[0]) {
      if (!plain[1].contains(seed)) difference.add(seed);
    }
    ASSERT_EQ(to_text(sets[0].without(sets[1])), to_text(difference));
    ASSERT_EQ(parse_seeds(to_text(sets[0])), sets[0]);
  }
}

TEST(SeedSet, JoinsNeighboursAndRefusesOtherText) {
  EXPECT_EQ(to_text(seeds("7,1-3,4,9-9")), "1-4,7,9");
  EXPECT_EQ(seeds("0-18446744073709551615").size(), INT64_MAX);
  for (const char* text : {",", "1,", "3-1", "-1", "1-", "1-2-3", "x", " 1", "18446744073709551616"}) {
    EXPECT_FALSE(parse_seeds(text)) << text;
  }
}

TEST(Merge, NamesGapsAndUnfinishedRangesAsMissing) {
  const std::vector searches = {search_of(301, 100, 100), search_of(1, 100, 100), search_of(101, 100, 40)};
  const auto merged = merge_searches(searches, std::nullopt).value();
  EXPECT_EQ(to_text(merged.missing), "141-300");
  EXPECT_EQ(merged.state.seeds, 240);
  EXPECT_EQ(to_text(merge_searches(searches, seeds("0-500"))->missing), "0,141-300,401-500");
}

TEST(Merge, AddsUpCombinationsOfDifferentSeeds) {
  const Scratch scratch("merge");
  std::vector searches = {search_of(1, 10, 10), search_of(11, 10, 10), search_of(1, 10, 10)};
  for (SearchFile& search : searches) {
    search.state.reached["read during join"] = 3;
    ASSERT_TRUE(write_search_file(scratch.path() / kSearchFileName, search.task, search.state));
    search = read_search_file(scratch.path() / kSearchFileName).value();
  }
  EXPECT_EQ(merge_searches(searches, std::nullopt).value().state.reached.at("read during join"), 6);
}

TEST(Merge, ExpectsNothingOfSearchesThatOnlyTimeLimited) {
  const auto merged = merge_searches({search_of(1, 0, 50), search_of(1'000'000, 0, 70)}, std::nullopt).value();
  EXPECT_TRUE(merged.missing.empty());
  EXPECT_EQ(merged.state.seeds, 120);
}

TEST(Merge, CountsASeedOnceAndSortsClassesByTheirLowestSeed) {
  const auto merged = merge_searches({failing(failing(search_of(6, 10, 10), "lost", "8,12"), "stale", "7"),
                                      failing(failing(search_of(1, 10, 10), "stale", "4,7", 1), "lost", "4,8")},
                                     std::nullopt)
                          .value();
  EXPECT_EQ(merged.state.seeds, 15);
  EXPECT_EQ(merged.state.failed_seeds, 4);
  ASSERT_EQ(merged.state.found.size(), 2u);
  EXPECT_EQ(merged.state.found[0].failure.anomaly, "lost");
  EXPECT_EQ(to_text(merged.state.found[0].seeds), "4,8,12");
  EXPECT_EQ(merged.state.found[0].found_after, 4);
  EXPECT_EQ(merged.state.found[1].first_seed, 4u);
}

TEST(Merge, ReportsAFailureThatAStoppedSearchFoundBeyondItsFinishedSeeds) {
  const auto merged = merge_searches({failing(search_of(1, 100, 10), "lost", "14")}, std::nullopt).value();
  EXPECT_EQ(merged.state.found.size(), 1u);
  EXPECT_EQ(to_text(merged.missing), "11-100");
}

TEST(Merge, ReportsAnErrorUntilItsRangeIsSearchedAgain) {
  SearchFile stopped = search_of(1, 100, 10);
  stopped.state.error = "seed 11: no space left";
  EXPECT_THAT(merge_searches({stopped}, std::nullopt)->errors, testing::ElementsAre(HasSubstr("no space left")));
  EXPECT_TRUE(merge_searches({stopped, search_of(11, 90, 90)}, std::nullopt)->errors.empty());
}

TEST(Merge, RefusesSearchesInWhichASeedIsADifferentRun) {
  SearchFile other_flags = search_of(11, 10, 10), other_version = other_flags;
  other_flags.task.arguments.back() = "set";
  other_version.task.harness_version = "2.0";
  EXPECT_THAT(merge_searches({search_of(1, 10, 10), other_flags}, std::nullopt).error(), HasSubstr("--workload set"));
  EXPECT_THAT(merge_searches({search_of(1, 10, 10), other_version}, std::nullopt).error(), HasSubstr("has 2.0"));
}

TEST(MergedEvidence, NamesTheLowestSeedThatLacksItAndCountsNoSeedTwice) {
  const Guarantee guarantee{"cart", "convergence"};
  const auto search = [&](uint64_t first, int64_t tested, std::string_view untested) {
    SearchFile file = search_of(first, 4, 4);
    file.state.evidence[guarantee] = {tested, seeds(untested), "", "of " + std::string(untested)};
    return file;
  };
  const auto merged = [&](const std::vector<SearchFile>& searches) {
    return merge_searches(searches, std::nullopt).value().state.evidence.at(guarantee);
  };
  const GuaranteeEvidence never = merged({search(5, 0, "5-8"), search(1, 0, "1-4")});
  EXPECT_TRUE(never.is_never_tested());
  EXPECT_EQ(never.why, "of 1-4");
  const GuaranteeEvidence seldom = merged({search(1, 0, "1-4"), search(5, 1, "6-8"), search(3, 1, "3-4,6")});
  EXPECT_FALSE(seldom.is_never_tested());
  EXPECT_TRUE(seldom.is_mostly_untested());
  EXPECT_EQ(seldom.tested, 1);
  EXPECT_EQ(seldom.untested.size(), 7);
}

class SearchFiles : public testing::Test {
 protected:
  // Version 1 of the format, as `harness fuzz` writes it.
  static constexpr const char* kVersion1 = R"({"format":"fuzz-search","version":1,"harness":"1.0",
    "arguments":["--bug","x"],"first_seed":"18446744073709551600","runs":10,"finished":7,"nanoseconds":5,
    "simulated_nanoseconds":6,"unknown_seeds":"18446744073709551601","why_unknown":"no reads","not_repeatable":"differs",
    "error":"full","found":[{"checker":"cart","anomaly":"lost","seeds":"18446744073709551603","rank":2,"problem":"p"}]})";

  // Parses the sample file kVersion1, with the substring `part` replaced by `replacement`.
  std::expected<SearchFile, std::string> read_with(const std::string& part, const std::string& replacement) {
    std::string text = kVersion1;
    std::ofstream(path_) << text.replace(text.find(part), part.size(), replacement);
    return read_search_file(path_);
  }

  const Scratch scratch_{"merge"};
  const std::filesystem::path path_ = scratch_.path() / kSearchFileName;
};

TEST_F(SearchFiles, KeepEveryField) {
  const SearchFile first = read_with("{", "\xEF\xBB\xBF{\r\n").value();
  ASSERT_TRUE(write_search_file(path_, first.task, first.state));
  const auto [path, task, state, verdict] = read_search_file(path_).value();
  EXPECT_EQ(task.harness_version, "1.0");
  EXPECT_THAT(task.arguments, testing::ElementsAre("--bug", "x"));
  EXPECT_EQ(task.first_seed, 18446744073709551600u);
  EXPECT_EQ(task.runs, 10);
  EXPECT_EQ(state.consecutive_seeds, 7);
  EXPECT_EQ(state.search_time.count(), 5);
  EXPECT_EQ(state.virtual_time.count(), 6);
  EXPECT_EQ(state.unknown_seeds.size(), 1);
  EXPECT_EQ(state.why_unknown + state.difference + state.error, "no readsdiffersfull");
  ASSERT_EQ(state.found.size(), 1u);
  EXPECT_EQ(to_text(state.found[0].failure), "cart: lost");
  EXPECT_EQ(state.found[0].first_seed, 18446744073709551603u);
  EXPECT_EQ(state.found[0].rank, 2u);
  EXPECT_EQ(state.found[0].problem, "p");
}

TEST_F(SearchFiles, AreRefusedWithTheReasonIfDamaged) {
  EXPECT_THAT(read_with("]}", "").error(), HasSubstr("not a complete JSON object"));
  EXPECT_THAT(read_with("fuzz-search", "other").error(), HasSubstr("\"format\""));
  EXPECT_THAT(read_with("\"version\":1", "\"version\":2").error(),
              HasSubstr("version 2, but this harness supports only versions up to 1"));
  EXPECT_THAT(read_with("\"runs\":10", "\"runs\":-1").error(), HasSubstr("\"runs\" must be a non-negative number"));
  EXPECT_THAT(read_with("\"finished\":7", "\"finished\":11").error(), HasSubstr("more than \"runs\""));
  EXPECT_THAT(read_with("\"x\"", "3").error(), HasSubstr("\"arguments\""));
  EXPECT_THAT(read_with("18446744073709551603", "").error(), HasSubstr("must not be empty"));
  EXPECT_THAT(read_with("[{", "[3,{").error(), HasSubstr(path_.string()));
}

TEST_F(SearchFiles, CannotSendControlCharactersToTheTerminal) {
  EXPECT_EQ(read_with("lost", "\\u001b[2J")->state.found[0].failure.anomaly.find('\x1b'), std::string::npos);
}

}  // namespace
}  // namespace harness

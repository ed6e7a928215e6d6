// What a search draws is legal, and its schedule repeats it: for every workload, built in and for programs.
#include <gtest/gtest.h>

#include <fstream>

#include "checkers/formats/syntax/json.h"
#include "harness/base/shell.h"
#include "harness/dynamo/system/dynamo.h"
#include "harness/search/fuzz/coverage.h"
#include "harness/search/fuzz/play.h"
#include "harness/search/fuzz/strategy.h"
#include "harness/search/fuzz/swarm.h"
#include "harness/session/results/artifacts.h"
#include "harness/settings/run_flags.h"
#include "harness/systems/program/maelstrom.h"
#include "harness/systems/program/program_target.h"
#include "tests/harness/run/fakes.h"

namespace harness {
namespace {

// The run that `harness run --sim --schedule` makes of the schedule that a finding would keep.
std::expected<Played, std::string> replay_of(const RunSettings& drawn, const Played& played, const System& system) {
  const fake::Scratch scratch;
  const std::filesystem::path file = scratch.path() / "schedule.txt";
  nemesis::Schedule schedule = executed_schedule(drawn, played.history, played.faults);
  schedule.header = header_of(telling_flags(drawn, system));
  std::ofstream(file) << nemesis::to_text(schedule);
  TypedFlags typed{{"sim", ""}, {"schedule", file}};
  for (const std::string& word : words_of(schedule.header)) {
    const size_t equals = word.find('=');
    typed[word.substr(0, equals)] = equals == std::string::npos ? "" : word.substr(equals + 1);
  }
  return settings_of(typed, system).and_then([&](const RunSettings& settings) {
    return play(settings, system).transform_error([](const RunError& error) { return error.message; });
  });
}

// The types that docs/guides/maelstrom.md promises.
void expect_legal_requests(const std::filesystem::path& messages, const std::string& workload) {
  std::ifstream file(messages);
  int requests = 0;
  for (std::string line; std::getline(file, line);) {
    const checkers::Value message = checkers::parse_json(line).value()["message"], &body = message["body"];
    if (!message["src"].string().starts_with('c')) continue;
    ++requests;
    for (const char* field : {"message", "element", "delta", "msg", "key", "value", "from", "to"}) {
      const bool is_text = (workload == "kafka" && field == std::string("key")) || workload == "quorum-kv";
      EXPECT_TRUE(body[field].is_null() || (is_text ? body[field].is_string() : body[field].is_int())) << line;
    }
    for (const checkers::Value& step : body["txn"].list()) EXPECT_TRUE(step.list().at(1).is_int()) << line;
  }
  EXPECT_GT(requests, 0);
}

void expect_seed_to_repeat(const SwarmFrame& frame, const System& system, uint64_t seed) {
  const fake::Scratch scratch;
  const RunSettings drawn = draw_swarm(frame, *search_strategy(system), seed);
  SCOPED_TRACE(schedule_header(drawn));
  const auto played = play(drawn, system, {.only = "crashes", .directory = scratch.path()});
  ASSERT_TRUE(played) << played.error().message;
  if (!frame.program.empty()) expect_legal_requests(scratch.path() / "messages.jsonl", frame.workload);
  const auto again = replay_of(drawn, *played, system);
  ASSERT_TRUE(again) << again.error();
  EXPECT_EQ(again->trace_hash, played->trace_hash);
}

TEST(DrawnRuns, SLOW_OfTheBuiltInStoreRepeat) {
  const auto dynamo = make_dynamo("dynamo-node", "");
  for (uint64_t seed = 1; seed <= 40; ++seed) expect_seed_to_repeat({}, *dynamo, seed);
}

// The runs of sixteen seeds in a row. No program is started.
std::vector<RunSettings> sixteen_seeds_of_a_target(uint64_t first, const SwarmFrame& frame = {},
                                                   const char* declaration = "") {
  const fake::Scratch scratch;
  std::ofstream(scratch.path() / "store.toml") << declaration << R"(
    workloads = ["register", "append"]
    nodes = 3
    promises = "linearizable"
    node.command = ["true"]
    client.command = ["true"]
    leader = {request = "is-leader", election_seconds = 2}
  )";
  const auto system = make_program_target(scratch.path() / "store.toml");
  EXPECT_TRUE(system) << system.error();
  std::vector<RunSettings> runs;
  for (uint64_t seed = first; system && seed < first + 16; ++seed)
    runs.push_back(draw_swarm(frame, *search_strategy(**system), seed));
  return runs;
}

TEST(DrawnRuns, OfATargetSoonHaveClientsThatOutwaitAPauseAndManyCommitsWithoutFaults) {
  const auto has_row = [](const RunSettings& s, const char* row) {
    return std::ranges::any_of(s.episodes, [row](const auto& each) { return std::ranges::count(each.rows, row) > 0; });
  };
  const auto outwaits = [&](const RunSettings& s) {
    return has_row(s, "paused") && s.cluster.request_timeout > 4 * s.cluster.faults.elects_within &&
           s.concurrency >= 24;
  };
  const auto commits = [&](const RunSettings& s) {
    return s.workload == "append" && has_row(s, "no fault, and many commits");
  };
  int pauses = 0, loads = 0;
  for (uint64_t first = 1; first < 320; first += 16) {
    const std::vector<RunSettings> runs = sixteen_seeds_of_a_target(first);
    pauses += std::ranges::any_of(runs, outwaits) ? 1 : 0;
    loads += std::ranges::any_of(runs, commits) ? 1 : 0;
  }
  EXPECT_GE(pauses, 12) << "of 20";
  EXPECT_GE(loads, 18) << "of 20";
}

TEST(DrawnRuns, OfATargetHaveWrongClocksOnlyIfItsFileOrAFlagAsksForThem) {
  const auto has_clocks = [](const SwarmFrame& frame, const char* declaration) {
    return std::ranges::any_of(std::array{1, 17, 33}, [&](int first) {
      return std::ranges::any_of(sixteen_seeds_of_a_target(first, frame, declaration), [](const RunSettings& s) {
        return conditions_of(s).wrong_clocks && s.nemeses.size() > 1;
      });
    });
  };
  SwarmFrame asking;
  asking.beside_all = {"clock"};
  EXPECT_FALSE(has_clocks({}, ""));
  EXPECT_FALSE(has_clocks({}, "survives_wrong_clocks = false"));
  EXPECT_TRUE(has_clocks({}, "survives_wrong_clocks = true"));
  EXPECT_TRUE(has_clocks(asking, ""));
}

TEST(DrawnRuns, OfATargetLeaveToTheNemesesWhatNoRowHasOrAFlagDecides) {
  const auto with_episodes = [](const SwarmFrame& frame) {
    return std::ranges::count_if(sixteen_seeds_of_a_target(2, frame),
                                 [](const auto& s) { return !s.episodes.empty(); });
  };
  SwarmFrame frame;
  EXPECT_EQ(with_episodes(frame), 16);
  frame.nemeses = {"partition", "cut-clients"};
  EXPECT_EQ(with_episodes(frame), 8);
  frame.nemeses = {"partition"};
  frame.flags = {{"nemesis-interval", "2s"}};
  EXPECT_EQ(with_episodes(frame), 0);
}

TEST(DrawnRuns, OfATargetKeepTheirEpisodesIfAFlagNamesShapesOrVictims) {
  using enum nemesis::FaultEvent::Action;
  const auto lines_of = [](nemesis::FaultEvent::Action action, const TypedFlags& flags) {
    SwarmFrame frame;
    frame.nemeses = {"partition", "kill"};
    frame.flags = flags;
    std::vector<nemesis::FaultEvent> lines;
    for (const RunSettings& s : sixteen_seeds_of_a_target(1, frame)) {
      EXPECT_FALSE(s.episodes.empty());
      std::ranges::copy_if(listed_faults(s), std::back_inserter(lines),
                           [&](auto& line) { return line.action == action; });
    }
    EXPECT_FALSE(lines.empty());
    return lines;
  };
  for (const auto& line : lines_of(kPartition, {{"partition", "bridge"}})) EXPECT_EQ(line.shape, "bridge");
  for (const auto& line : lines_of(kKill, {{"kill", "all"}})) EXPECT_EQ(line.nodes.size(), 3u);
  for (const auto& line : lines_of(kKill, {{"kill", "one"}})) EXPECT_EQ(line.nodes.size(), 1u);
  for (const auto& line : lines_of(kKill, {{"aim", "majority"}})) EXPECT_EQ(line.nodes.size(), 2u);
}

TEST(DrawnRuns, OfATargetLastForSeveralOfTheIntervalsThatAFlagGives) {
  SwarmFrame frame;
  frame.flags = {{"nemesis-interval", "60s"}};
  for (const RunSettings& s : sixteen_seeds_of_a_target(1, frame)) EXPECT_GE(s.time_limit, 2 * s.nemesis_interval);
}

TEST(DrawnRuns, OfATargetHaveOnlyTheNemesesThatTheUserHasNamed) {
  SwarmFrame frame;
  frame.nemeses = {"partition"};
  for (const RunSettings& s : sixteen_seeds_of_a_target(1, frame)) EXPECT_EQ(s.nemeses, frame.nemeses);
}

TEST(DrawnRuns, OfATargetFitATimeLimitThatIsTooShortForALongPause) {
  SwarmFrame frame;
  frame.time_limit = Millis(4'000);
  for (const std::vector<std::string>& named : {std::vector<std::string>(), {"pause"}}) {
    frame.nemeses = named;
    uint64_t seed = 1;
    for (const RunSettings& s : sixteen_seeds_of_a_target(seed, frame)) {
      EXPECT_EQ(s.cluster.seed, seed++);
      EXPECT_EQ(s.time_limit, *frame.time_limit);
    }
  }
}

class DrawnRunsOfAProgram : public testing::TestWithParam<const char*> {};

TEST_P(DrawnRunsOfAProgram, SLOW_AreLegalAndRepeat) {
  const auto maelstrom = make_maelstrom();
  SwarmFrame frame;
  frame.workload = GetParam();
  frame.program = {std::string(PROGRAMS) + "/../../../liars/maelstrom_node.py", "honest", frame.workload};
  frame.time_limit = Millis(600);
  const uint64_t first = std::hash<std::string>()(frame.workload) % 1000;
  expect_seed_to_repeat(frame, *maelstrom, first);
  frame.time_limit.reset();
  frame.pace = {.election = Millis(300), .message_types = {"forward"}, .takeover = {{"*", true}}};
  expect_seed_to_repeat(frame, *maelstrom, first + 1);
}

INSTANTIATE_TEST_SUITE_P(Each, DrawnRunsOfAProgram,
                         testing::Values("echo", "unique-ids", "broadcast", "g-set", "g-counter", "pn-counter",
                                         "lin-kv", "txn-list-append", "txn-rw-register", "kafka", "retried-counter",
                                         "quorum-kv"));

TEST(DrawnRuns, OfTheBuiltInStoreKeepTheFocusesThatFitTheFlags) {
  const auto dynamo = make_dynamo("dynamo-node", "");
  const auto strategy = search_strategy(*dynamo);
  SwarmFrame frame;
  frame.workload = "counter";
  frame.nemeses = {"membership", "messages"};
  frame.mode = Mode::kStrict;
  int scenarios = 0;
  for (uint64_t seed = 1; seed <= 200; ++seed) {
    const RunSettings s = draw_swarm(frame, *strategy, seed);
    scenarios += s.schedule ? 1 : 0;
    ASSERT_EQ(s.workload, "counter");
    ASSERT_EQ(s.cluster.mode(), Mode::kStrict);
    for (const std::string& name : nemeses_of(s)) ASSERT_TRUE(allows(frame, name)) << name;
  }
  EXPECT_GE(scenarios, 10);
}

TEST(DrawnRuns, EverySeedObeysTheFlagsThatItSharesWithRun) {
  const auto dynamo = make_dynamo("dynamo-node", "");
  const auto strategy = search_strategy(*dynamo);
  SwarmFrame frame;
  frame.flags = {{"replicas", "2"}, {"read-quorum", "2"}, {"merge", "union"}, {"partition", "halves"}, {"aim", "one"}};
  frame.flags.insert({{"storage", "lmdb"}, {"ring", "tokens:8"}, {"no-hints", ""}, {"coordination", "client"}});
  for (uint64_t seed = 1; seed <= 200; ++seed) {
    const std::vector<Flag> flags = all_flags(draw_swarm(frame, *strategy, seed));
    for (const auto& [name, value] : frame.flags)
      ASSERT_EQ(std::ranges::count(flags, Flag{name, value}), 1) << seed << " " << name;
  }
}

}  // namespace
}  // namespace harness

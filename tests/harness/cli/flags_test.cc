// Properties of the table of flags: a flag changes only what it names, and all its spellings change the same.
#include "harness/cli/flags.h"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <CLI/CLI.hpp>
#include <set>

#include "harness/base/comma_list.h"
#include "harness/base/duration.h"
#include "harness/base/shell.h"
#include "harness/cli/fuzz.h"
#include "harness/cli/spellings.h"
#include "harness/cli/test.h"

namespace harness {
namespace {

using testing::Contains;
using testing::HasSubstr;
using testing::IsSupersetOf;
using Names = std::set<std::string>;

struct Command {
  const char* name;
  FlagSet set;
  std::vector<std::string> lines;  // each flag is added to each of these that accepts it
};
void PrintTo(const Command& command, std::ostream* out) { *out << command.name; }

const std::string kBroadcast = "--bin /bin/cat -w broadcast", kTransactions = "--bin /bin/cat -w txn-list-append",
                  kLinKv = "--bin /bin/cat -w lin-kv";
const Command kCommands[] = {
    {"run",
     kOfRun,
     {"--seed 1", "--seed 1 --sim -w register --nemesis partition,kill", "--seed 1 --sim -w counter",
      "--seed 1 -w set --nemesis power-loss", "--seed 1 --sim " + kBroadcast, "--seed 1 " + kTransactions,
      "--seed 1 " + kLinKv, "--seed 1 --sim --target redis -w set"}},
    {"test",
     kOfTest,
     {"--seed 1 --sim --nemesis pause " + kBroadcast, "--seed 1 " + kTransactions, "--seed 1 " + kLinKv,
      "--seed 1 --bin /bin/cat -w echo"}},
    {"fuzz",
     kOfSeeds,
     {"", "-w register-delete", "-w counter", "--nemesis kill", kBroadcast, kTransactions, kLinKv,
      kBroadcast + " --require-msgs-per-op 9", kBroadcast + " --availability 0.5 --nemesis pause"}},
    {"up", kOfUp, {"", kBroadcast}},
};

// For each flag that takes a value, one that is not a default.
const std::map<std::string, std::string> kValues = {
    {"workload", "counter"},
    {"nemesis", "partition"},
    {"target", "dynamo"},
    {"bin", "/bin/true"},
    {"upgrade-from", "/bin/true"},
    {"nodes", "4"},
    {"bug", "forget-hints"},
    {"mend", "/bin/true"},
    {"rare-paths", "3"},
    {"replicas", "4"},
    {"read-quorum", "3"},
    {"write-quorum", "3"},
    {"experiment", "non-expanding"},
    {"merge", "union"},
    {"cart-layout", "segregated"},
    {"storage", "memory"},
    {"ring", "equal:256"},
    {"sim-latency", "1ms-3ms"},
    {"sim-sync", "1ms-3ms"},
    {"sim-aged", "100"},
    {"sim-drawn", "1/4"},
    {"request-timeout", "2s"},
    {"memory-mb", "512"},
    {"time-limit", "30s"},
    {"rate", "20"},
    {"concurrency", "3"},
    {"send-ahead", "10"},
    {"keys", "7"},
    {"value-padding", "10"},
    {"keys-a-slot", "2"},
    {"key-life", "9"},
    {"items", "2"},
    {"unidentified", "10"},
    {"max-txn-length", "2"},
    {"max-writes-per-key", "9"},
    {"coordination", "client"},
    {"nemesis-interval", "1s"},
    {"partition", "halves"},
    {"kill", "one"},
    {"aim", "one"},
    {"fault-length", "1s"},
    {"disk-rules", "mild"},
    {"seed", "2"},
    {"model", "read-committed"},
    {"convergence-limit", "40s"},
    {"require-availability", "0.9"},
    {"time-budget", "1s"},
    {"first-node", "0"},
    {"topology", "line"},
    {"latency", "200"},
    {"latency-dist", "uniform"},
    {"require-msgs-per-op", "30"},
    {"require-median-latency", "400"},
    {"require-max-latency", "600"},
    {"invariants", "/bin/true"},
    {"scenario", "/bin/true"},
    {"mode", "lin"},
    {"store", "other"},
    {"trace", "file"},
    {"dashboard", "127.0.0.1:0"},
    {"runs", "2"},
    {"junit", "file"},
    {"listen", "127.0.0.1:0"},
    {"scene", "siblings"},
};
// These need files or other stores, and have tests of their own.
const Names kNotTried = {"help",   "schedule",  "hosts", "ssh-config", "ssh-lease",
                         "custom", "conflicts", "tour",  "no-tour"};

// The settings that follow from a flag by definition, such as a default of two clients per node.
const std::map<std::string, Names> kFollowing = {
    {"nodes", {"concurrency", "replicas"}},
    {"replicas", {"read-quorum", "write-quorum"}},
    {"strict", {"sloppy"}},
    {"lin", {"sloppy", "workload", "plain", "read-quorum", "write-quorum"}},
    {"experiment", {"sloppy", "strict", "no-hints", "no-anti-entropy"}},
    {"test nodes", {"first-node"}},
    {"test nemesis", {"nemesis-interval", "partition"}},
    {"test latency", {"request-timeout"}},
};

struct Outcome {
  TypedFlags settings;
  std::vector<std::string> notes = {};
  bool operator==(const Outcome&) const = default;
};

std::expected<Outcome, std::string> outcome_of_search(const std::vector<std::string>& arguments) {
  const auto setup = fuzz_setup_of(arguments);
  if (!setup) return std::unexpected(setup.error());
  const SwarmFrame& frame = setup->settings.frame;
  Outcome outcome{frame.flags, setup->notes};
  outcome.settings.insert({{"bin", command_of(frame.program)},
                           {"workload", frame.workload},
                           {"nemesis", fmt::format("{}", fmt::join(frame.nemeses, ","))},
                           {"beside all", fmt::format("{}", fmt::join(frame.beside_all, ","))},
                           {"bug", frame.bug},
                           {"mend", frame.plugin_file},
                           {"mode", frame.mode ? to_string(*frame.mode) : ""}});
  if (frame.time_limit) outcome.settings["time-limit"] = to_flag(*frame.time_limit);
  return outcome;
}

std::expected<Outcome, std::string> outcome_of(const Command& command, const std::string& line) {
  if (command.set == kOfSeeds) return outcome_of_search(words_of(line));
  CLI::App app("", command.name);
  TypedFlags typed;
  add_flags(app, command.set, typed);
  if (auto parsed = parse_arguments(app, in_own_spelling(app, words_of(line))); !parsed)
    return std::unexpected(parsed.error());
  typed.emplace("seed", "1");
  Outcome outcome;
  if (command.set == kOfTest) {
    const auto test = test_as_run(typed);
    if (!test) return std::unexpected(test.error());
    typed = test->flags;
    for (const auto& [flag, why] : test->ignored) outcome.notes.push_back(why);
  }
  const auto settings = system_of(typed).and_then([&](const auto& system) { return settings_of(typed, *system); });
  return settings.transform([&outcome](const RunSettings& each) {
    outcome.settings = as_typed(all_flags(each));
    return outcome;
  });
}

Outcome accepted(const Command& command, const std::string& line) {
  const auto outcome = outcome_of(command, line);
  EXPECT_TRUE(outcome) << command.name << " " << line << ": " << outcome.error();
  return outcome.value_or(Outcome());
}

Names differences(const TypedFlags& a, const TypedFlags& b) {
  std::vector<std::pair<std::string, std::string>> different;
  std::ranges::set_symmetric_difference(a, b, std::back_inserter(different));
  Names names;
  for (const auto& [name, value] : different) names.insert(name);
  return names;
}

// What a flag has changed, without its own setting and those that follow from it.
Names side_effects(const Command& command, const std::string& flag, const Outcome& before, const Outcome& after) {
  Names changed = differences(before.settings, after.settings);
  changed.erase(flag);
  for (const std::string& key : {flag, command.name + (" " + flag)}) {
    for (const std::string& name : kFollowing.contains(key) ? kFollowing.at(key) : Names()) changed.erase(name);
  }
  if (flag == "mode" && before.settings.at("workload").empty()) changed.erase("workload");  // only registers have lin
  return changed;
}

class EveryFlag : public testing::TestWithParam<Command> {};

TEST_P(EveryFlag, ChangesOnlyWhatItNamesInEverySpelling) {
  const Command& command = GetParam();
  CLI::App app("", command.name);
  TypedFlags unused;
  add_flags(app, command.set, unused);
  std::vector<Outcome> before;
  for (const std::string& line : command.lines) before.push_back(accepted(command, line));
  for (const CLI::Option* option : app.get_options()) {
    const std::string flag = option->get_lnames().back();
    if (kNotTried.contains(flag)) continue;
    const bool is_switch = option->get_items_expected_max() == 0;
    ASSERT_TRUE(is_switch || kValues.contains(flag)) << "kValues needs a value for --" << flag;
    const std::string value = is_switch ? "" : " " + kValues.at(flag);
    int tried = 0;
    for (size_t i = 0; i < command.lines.size(); ++i) {
      const std::string line = fmt::format("{} --{}{}", command.lines[i], flag, value);
      const auto after = outcome_of(command, line);
      if (!after) continue;
      SCOPED_TRACE(line);
      ++tried;
      for (const std::string& spelling : other_spellings(app, *option))
        EXPECT_EQ(accepted(command, fmt::format("{} {}{}", command.lines[i], spelling, value)), *after) << spelling;
      // Each workload and each kind of store has its own defaults.
      if (flag == "workload" || flag == "bin" || (flag == "target" && command.lines[i].contains("--target"))) continue;
      const Names changed = side_effects(command, flag, before[i], *after);
      // Only a search may change more, and then it says so. The faults of a limit do not depend on other flags.
      if (command.set != kOfSeeds || after->notes == before[i].notes) {
        EXPECT_EQ(changed, Names());
      } else if (!flag.starts_with("require-")) {
        EXPECT_THAT(changed, testing::Not(Contains("nemesis")));
      }
    }
    EXPECT_TRUE(tried > 0 || (command.set == kOfSeeds && flag == "disk-rules")) << "no line accepts --" << flag;
  }
}

INSTANTIATE_TEST_SUITE_P(Of, EveryFlag, testing::ValuesIn(kCommands),
                         [](const testing::TestParamInfo<Command>& each) { return std::string(each.param.name); });

const Command &kRun = kCommands[0], &kTest = kCommands[1], &kFuzz = kCommands[2];

TEST(Flags, TheLastValueCountsWhateverItsSpelling) {
  for (const Command& command : {kRun, kTest, kFuzz}) {
    const std::string line = kTransactions + " --nodes 2 --node-count 3 --consistency-models serializable";
    const TypedFlags settings = accepted(command, line + " --model read-committed").settings;
    EXPECT_EQ(settings.at("nodes"), "3") << command.name;
    EXPECT_EQ(settings.at("model"), "read-committed") << command.name;
  }
}

TEST(Flags, TheNamesOfNodesAddUpAndACountOverridesThem) {
  const auto nodes = [](const std::string& flags) { return accepted(kTest, kLinKv + flags).settings.at("nodes"); };
  EXPECT_EQ(nodes(" -n n1 --node n2 --nodes n3,n4"), "4");
  EXPECT_EQ(nodes(" --node-count 3 -n n1"), "3");
}

TEST(Flags, NemesesBesideAllAreKept) {
  const auto nemeses = [](const std::string& flags) {
    return comma_list(accepted(kRun, "--sim --time-limit 2m " + flags).settings["nemesis"]);
  };
  std::vector<std::string> wanted = nemeses("--nemesis all");
  ASSERT_THAT(wanted, testing::Not(Contains("strobe-clock")));
  wanted.emplace_back("strobe-clock");
  for (const char* flags : {"--nemesis all,strobe-clock", "--nemesis strobe-clock --nemesis all",
                            "--nemesis all --nemesis strobe-clock,kill"})
    EXPECT_THAT(nemeses(flags), testing::UnorderedElementsAreArray(wanted)) << flags;
  EXPECT_THAT(nemeses("--nemesis all --nemesis none"), testing::ElementsAre("none"));
  for (const Command& command : {kRun, kFuzz}) {
    EXPECT_THAT(outcome_of(command, "--nemesis all,none").error(), HasSubstr("none cannot be combined"));
    EXPECT_THAT(outcome_of(command, "--nemesis all,quake").error(), HasSubstr("unknown nemesis \"quake\""));
  }
}

// The others choose real processes, one given run, or its output. A search spells the modes as --mode.
TEST(Flags, ASearchTakesEveryFlagOfRunThatChoosesSettingsFaultsOrLoad) {
  CLI::App fuzz;
  TypedFlags typed;
  for (const FlagSet set : {kOfSeeds, kOfSearch}) add_flags(fuzz, set, typed);
  std::vector<std::string_view> missing;
  for (const RunFlag& flag : run_flags()) {
    if (flag.write && fuzz.get_option_no_throw("--" + std::string(flag.name)) == nullptr) missing.push_back(flag.name);
  }
  EXPECT_THAT(missing,
              testing::UnorderedElementsAre("upgrade-from", "sim-drawn", "sim-formed", "sim-aged", "experiment",
                                            "sloppy", "strict", "lin", "no-load", "live", "fail-fast", "scenario"));
  EXPECT_THAT(outcome_of(kFuzz, kBroadcast + " --no-hints").error(), HasSubstr("--no-hints has no effect"));
  EXPECT_THAT(outcome_of(kFuzz, "--sim-latency 50ms-200ms").error(), HasSubstr("at most 40 ms"));
}

TEST(Flags, ASearchInjectsNemesesBesideAll) {
  const auto setup = fuzz_setup_of({"--nemesis", "all,strobe-clock"});
  ASSERT_TRUE(setup) << setup.error();
  Names seen;
  for (uint64_t seed = 1; seed <= 40; ++seed)
    seen.merge(nemeses_of(draw_swarm(setup->settings.frame, *setup->strategy, seed)));
  EXPECT_THAT(seen, IsSupersetOf({"strobe-clock", "partition", "kill"}));
}

TEST(Flags, ASearchWithALimitSaysThatItHasNoFaultsAndHowToGetThem) {
  for (const std::string limit : {" --availability 0.9", " --require-availability 0.9", " --require-max-latency 9"}) {
    const Outcome calm = accepted(kFuzz, kBroadcast + limit);
    EXPECT_EQ(calm.settings.at("nemesis"), "none");
    EXPECT_THAT(calm.notes, Contains(HasSubstr("--nemesis all")));
    EXPECT_EQ(accepted(kFuzz, kBroadcast + limit + " --nemesis all").settings.at("nemesis"), "");
    // The stored arguments must give the same search again, for `fuzz merge`.
    for (const std::string& line : {kBroadcast + limit, kBroadcast + limit + " --nemesis all"})
      EXPECT_EQ(outcome_of_search(fuzz_setup_of(words_of(line))->arguments)->settings, accepted(kFuzz, line).settings);
  }
}

}  // namespace
}  // namespace harness

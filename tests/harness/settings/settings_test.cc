#include "harness/settings/settings.h"
#include "harness/settings/run_flags.h"

#include <gtest/gtest.h>

#include <algorithm>

#include "harness/base/shell.h"
#include "harness/dynamo/system/dynamo.h"
#include "harness/dynamo/system/settings.h"
#include "harness/systems/program/maelstrom.h"
#include "harness/systems/redis/redis.h"
#include "tests/harness/run/fakes.h"

namespace harness {
namespace {

using namespace std::chrono_literals;

class SettingsTest : public testing::Test {
 protected:
  std::string error() const {
    auto valid = validate(settings_, system_);
    return valid ? "" : valid.error();
  }
  std::string dynamo_error() const {
    auto valid = validate(settings_, *make_dynamo("dynamo-node", ""));
    return valid ? "" : valid.error();
  }
  fake::FakeSystem system_;
  RunSettings settings_ = default_settings(system_);
};

TEST_F(SettingsTest, TheDefaultsAreValid) {
  EXPECT_EQ(error(), "");
  EXPECT_EQ(settings_.workload, "cart");
  EXPECT_EQ(settings_.nodes, 5);
  EXPECT_EQ(settings_.concurrency, 10);
}

TEST_F(SettingsTest, AQuorumBeyondTheReplicasNamesBothNumbers) {
  settings_.cluster.read_quorum = 4;
  EXPECT_EQ(error(), "read_quorum 4 exceeds replicas 3");
  settings_.cluster.read_quorum = 2;
  settings_.cluster.write_quorum = 5;
  EXPECT_EQ(error(), "write_quorum 5 exceeds replicas 3");
  settings_.cluster.write_quorum = 0;
  EXPECT_EQ(error(), "write_quorum must be at least 1, not 0");
  settings_.cluster.replicas = 6;
  settings_.cluster.write_quorum = 2;
  EXPECT_EQ(error(), "replicas 6 exceeds nodes 5");
}

TEST_F(SettingsTest, ModeLinTakesMajoritiesAndKeepsOneValueAKey) {
  settings_.workload = "register";
  settings_.cluster.set_mode(Mode::kLin);
  EXPECT_EQ(error(), "");
  EXPECT_FALSE(test_info(settings_, system_).has("contexts"));
  EXPECT_EQ(test_info(settings_, system_).mode, "lin");
  settings_.cluster.read_quorum = 1;
  EXPECT_EQ(error(), "read_quorum 1 and write_quorum 2 have no effect: --lin always uses a majority, 2 of 3 replicas");
}

// Tests what `--nemesis all` selects for each store, in real and in simulated runs.
TEST(PossibleNemeses, AreAllThatFitTogether) {
  for (const auto& system : {make_dynamo("dynamo-node", ""), make_redis("redis-server")}) {
    const std::string target(system->name());
    for (const bool sim : {false, true}) {
      RunSettings settings = default_settings(*system);
      settings.sim = sim && target == "dynamo";
      const auto fits = [&](std::vector<std::string> nemeses) {
        settings.nemeses = std::move(nemeses);
        settings.cluster.spares = spares_needed(settings);
        return validate(settings, *system) && nemesis::draw_schedule(nemesis_settings(settings));
      };
      const std::vector<std::string> possible = possible_nemeses(settings, *system);
      EXPECT_TRUE(fits(possible)) << target;
      for (const nemesis::Nemesis& info : nemesis::all_nemeses()) {
        const std::string name(info.name);
        const bool in = std::find(possible.begin(), possible.end(), name) != possible.end();
        std::vector<std::string> more = possible;
        more.push_back(name);
        const bool always = info.in_all == nemesis::Nemesis::InAll::kAlways;
        EXPECT_TRUE(!in || always || (!settings.sim && info.in_all != nemesis::Nemesis::InAll::kNever)) << name;
        EXPECT_TRUE(in || !always || info.loses_too_many || !fits(more)) << target << " could have " << name << " too";
        EXPECT_TRUE(in || (name != "kill" && name != "pause" && name != "clock")) << target << ' ' << name;
      }
    }
  }
}

TEST_F(SettingsTest, UnknownNamesAreRefusedWithThoseThatThereAre) {
  settings_.nemeses = {"partition", "meteor"};
  EXPECT_EQ(error(),
            "unknown nemesis \"meteor\": choose from none, partition, kill, pause, lose-disk, drop-acks, kill-ackers, "
            "membership, change-at-ack, kill-storage, lose-many-disks, bad-network, slow-links, clock, disk, old-disk, "
            "upgrade, bad-storage, power-loss, full-disk, damaged-files, narrow-links, reset-connections, "
            "cut-clients, strobe-clock, custom, messages, terminate, long-outage, stall-threads, connections, "
            "partial-requests");
  settings_.nemeses = {"none"};
  settings_.workload = "cartt";
  EXPECT_EQ(
      error(),
      "unknown workload \"cartt\": did you mean cart? Otherwise choose from cart, counter, register, register-delete, "
      "set, broadcast, g-set, "
      "g-counter, pn-counter, lin-kv, retried-counter, quorum-kv, election, echo, unique-ids, lock, queue, append, "
      "txn-register, txn-list-append, txn-rw-register, bank, kafka, log, watch, custom");
}

TEST_F(SettingsTest, NemesesThatContradictOneAnotherAreRefused) {
  settings_.nemeses = {"none", "kill"};
  EXPECT_EQ(error(), "--nemesis none,kill: none cannot be combined with other nemeses");
  settings_.nemeses = {"kill", "kill"};
  EXPECT_EQ(error(), "nemesis kill is listed twice");
  settings_.nemeses = {};
  EXPECT_NE(error(), "");
}

TEST_F(SettingsTest, AFlagThatCouldHaveNoEffectIsRefused) {
  settings_.partition_shape = "halves";
  EXPECT_EQ(error(), "--partition halves has no effect without --nemesis partition; this run has --nemesis none");
  settings_.partition_shape = "";
  settings_.kill_targets = "one";
  EXPECT_EQ(error(), "--kill one has no effect without --nemesis kill; this run has --nemesis none");
}

TEST_F(SettingsTest, APluginPartIsALibrary) {
  settings_.cluster.dynamo.plugin_file = "/nowhere/part.so";
  EXPECT_EQ(dynamo_error(), "--plugin /nowhere/part.so: No such file or directory");
  settings_.cluster.dynamo.plugin_file = "/dev/null";
  EXPECT_EQ(dynamo_error(), "--plugin /dev/null is not a shared library: `harness lab check` compiles one");
}

TEST_F(SettingsTest, AnUpgradeNeedsTheProgramBefore) {
  settings_.nemeses = {"upgrade"};
  EXPECT_EQ(error(),
            "nemesis upgrade needs the version that the nodes run before the upgrade: [upgrade] in a target file, or "
            "harness run --upgrade-from PROGRAM");
  settings_.upgrade_from = "/nowhere/dynamo-node";
  EXPECT_EQ(error(), "--upgrade-from /nowhere/dynamo-node: No such file or directory");
  settings_.upgrade_from = "/bin/sh";
  EXPECT_EQ(error(), "");
  settings_.sim = true;
  EXPECT_EQ(error(), "nemesis upgrade: simulated nodes do not run as separate programs");
}

TEST_F(SettingsTest, NemesesThatFindNothingToHurtAreRefused) {
  settings_.nemeses = {"kill-storage"};
  EXPECT_EQ(error(), "nemesis kill-storage needs a storage server under each node, and storage lmdb has none");
  settings_.cluster.storage = Storage::kRedis;
  EXPECT_EQ(error(), "");
  settings_.nemeses = {"kill-ackers"};
  EXPECT_EQ(error(),
            "nemesis kill-ackers needs to know which nodes acknowledged a write, and fake does not report that");
  system_.add(Capability::kAcks);
  EXPECT_EQ(error(), "");
}

TEST_F(SettingsTest, OutOfRangeValuesNameValueAndLimit) {
  settings_.concurrency = 0;
  EXPECT_EQ(error(), "concurrency must be at least 1, not 0");
  settings_.concurrency = 10;
  settings_.nodes = 51;
  EXPECT_EQ(error(), "nodes must be at most 50, not 51");
  settings_.nodes = 5;
  settings_.time_limit = 5ms;
  EXPECT_EQ(error(), "time-limit must be at least 100ms, not 5ms");
  settings_.time_limit = 20s;
  settings_.rate = -1;
  EXPECT_EQ(error(), "rate must be at least 0, not -1");
  settings_.rate = 200;
  settings_.require_availability = 1.5;
  EXPECT_EQ(error(), "require-availability 1.5 is not between 0 and 1");
}

TEST_F(SettingsTest, KillsOfForgetfulNodesStayWithinWhatAnAcknowledgedWriteOutlives) {
  settings_.nemeses = {"kill"};
  settings_.cluster.storage = Storage::kMemory;
  EXPECT_EQ(nemesis_settings(settings_).max_lost_disks, 1) << "W - 1";
  settings_.kill_targets = "all";
  EXPECT_EQ(nemesis_settings(settings_).max_lost_disks, 0) << "asked for: no limit";
  settings_.kill_targets = "";
  settings_.cluster.storage = Storage::kLmdb;
  EXPECT_EQ(nemesis_settings(settings_).max_lost_disks, 0) << "no disk is lost";
}

TEST_F(SettingsTest, ConcurrencyIsANumberOrAMultipleOfTheNodes) {
  EXPECT_EQ(parse_concurrency("12", 5), 12);
  EXPECT_EQ(parse_concurrency("2n", 5), 10);
  for (const char* text : {"", "n", "0", "-1", "2m", "2 n", "99999999999"}) {
    EXPECT_FALSE(parse_concurrency(text, 5)) << text;
  }
}

TEST_F(SettingsTest, TheCommandThatRepeatsARunSaysWhatIsUnusualAndTheSeed) {
  settings_.target = "fake";
  settings_.nemeses = {"partition", "kill"};
  settings_.cluster.seed = 7;
  settings_.cluster.set_mode(Mode::kStrict);
  settings_.cluster.dynamo.hints = false;
  settings_.time_limit = 1min;
  EXPECT_EQ(
      command_line(settings_, system_),
      program_name() +
          " run --workload cart --nemesis partition,kill --target fake --strict --no-hints --time-limit 1m --seed 7");
}

TEST(RunFlags, ReadWhatTheyWrite) {
  const auto dynamo = make_dynamo("dynamo-node", "");
  const TypedFlags unusual = {{"workload", "cart"},
                              {"nemesis", "partition,kill"},
                              {"nodes", "7"},
                              {"replicas", "4"},
                              {"read-quorum", "1"},
                              {"write-quorum", "3"},
                              {"strict", ""},
                              {"merge", "union"},
                              {"cart-layout", "segregated"},
                              {"ring", "equal:128"},
                              {"storage", "memory"},
                              {"sim-latency", "1ms-3ms"},
                              {"sim-sync", "5us"},
                              {"sim-drawn", "1/4"},
                              {"no-hints", ""},
                              {"rare-paths", "5"},
                              {"request-timeout", "2s"},
                              {"memory-mb", "512"},
                              {"time-limit", "1m"},
                              {"rate", "12.5"},
                              {"concurrency", "3n"},
                              {"keys", "9"},
                              {"keys-a-slot", "2"},
                              {"key-life", "50"},
                              {"items", "3"},
                              {"coordination", "client"},
                              {"nemesis-interval", "3s"},
                              {"partition", "halves"},
                              {"kill", "one"},
                              {"seed", "18446744073709551615"},
                              {"convergence-limit", "9s"},
                              {"require-availability", "0.75"},
                              {"fail-fast", ""}};
  const auto settings = settings_of(unusual, *dynamo);
  ASSERT_TRUE(settings) << settings.error();
  TypedFlags written;
  for (const Flag& flag : all_flags(*settings)) written[flag.name] = flag.value;
  for (const auto& [name, value] : unusual) EXPECT_EQ(written.count(name), 1u) << name;
  EXPECT_EQ(written["concurrency"], "21");
  const auto again = settings_of(written, *dynamo);
  ASSERT_TRUE(again) << again.error();
  EXPECT_EQ(all_flags(*again), all_flags(*settings));
}

TEST(RunFlags, WhatIsTypedGoesBeforeTheHeaderOfASchedule) {
  const std::string header = "workload=set sloppy nodes=3 seed=7";
  const auto flags = [&](const std::vector<std::string>& typed) { return header_arguments(header, typed); };
  EXPECT_EQ(flags({"run"}).size(), 4u);
  EXPECT_EQ(flags({"run", "--seed", "8", "--nodes=5"}), (std::vector<std::string>{"--workload=set", "--sloppy"}));
  EXPECT_EQ(flags({"run", "--lin"}), (std::vector<std::string>{"--workload=set", "--nodes=3", "--seed=7"}))
      << "one mode excludes the others";
}

TEST_F(SettingsTest, TheScheduleHeaderHoldsEverySetting) {
  settings_.cluster.seed = 7;
  std::string header = schedule_header(settings_);
  for (const Flag& flag : all_flags(settings_))
    EXPECT_NE((" " + header).find(" " + flag.name), std::string::npos) << flag.name;
  EXPECT_NE(header.find("seed=7"), std::string::npos);
}

TEST_F(SettingsTest, ASimulatedRunRefusesWhatItCannotSimulate) {
  settings_.sim = true;
  EXPECT_EQ(error(), "--sim: the target is fake, whose nodes cannot be simulated");
  system_.add(Capability::kSimulation);
  EXPECT_EQ(error(), "");
  settings_.cluster.storage = Storage::kRedisEverysec;
  EXPECT_EQ(error(), "--sim: storage redis-everysec cannot be simulated: use redis, lmdb or memory");
  settings_.cluster.storage = Storage::kMemory;
  settings_.keep_running = true;
  EXPECT_EQ(error(), "--keep-running cannot be combined with --sim: a simulated cluster ends with its run");
  settings_.keep_running = false;
  settings_.sim = false;
  settings_.trace = "trace";
  EXPECT_EQ(error(), "--trace needs --sim: only simulated runs have a trace");
}

TEST_F(SettingsTest, FaultsThatOnlyASimulatedWorldCanHaveNeedOne) {
  settings_.schedule = *nemesis::parse_schedule("@1s unplug n1");
  EXPECT_EQ(error(), "schedule: \"@1.000s unplug n1\": only simulated hosts can do unplug: add --sim");
}

TEST_F(SettingsTest, LostDisksNeedSomethingThatBringsBackWhatTheyHeld) {
  settings_.nemeses = {"lose-disk"};
  EXPECT_EQ(dynamo_error(), "");
  settings_.cluster.dynamo.anti_entropy = false;
  EXPECT_EQ(dynamo_error(),
            "these nemeses wipe disks, and without anti-entropy the lost data is never restored, so there is no "
            "guarantee to check");
}

// Membership changes use Paxos, and a member whose disk is wiped forgets its votes. So these changes cannot be combined
// with faults that wipe most disks at once.
TEST_F(SettingsTest, MembersDoNotChangeWhereMostDisksAreWipedAtOnce) {
  const std::string nothing = "there is no guarantee to check";
  const auto refused = [&] { return dynamo_error().find(nothing) != std::string::npos; };
  settings_.nemeses = {"membership", "lose-disk"};
  EXPECT_FALSE(refused()) << "one of five";
  settings_.nemeses = {"membership", "lose-many-disks"};
  EXPECT_TRUE(refused());
  settings_.nemeses = {"membership", "kill"};
  settings_.kill_targets = "minority";
  EXPECT_FALSE(refused()) << "the disks survive";
  settings_.cluster.storage = Storage::kMemory;
  EXPECT_TRUE(refused());
  settings_.kill_targets = "one";
  EXPECT_FALSE(refused());
  settings_.cluster.replicas = settings_.cluster.read_quorum = settings_.cluster.write_quorum = 2;
  EXPECT_TRUE(refused()) << "two may be left, and one is no majority";
}

TEST(DynamoSettings, AnExperimentNeedsWhatItMeasuresToBeLeftAlone) {
  const auto dynamo = make_dynamo("dynamo-node", "");
  RunSettings settings = default_settings(*dynamo);
  const auto error = [&] {
    const auto valid = validate(settings, *dynamo);
    return valid ? "" : valid.error();
  };
  settings.cluster.dynamo.experiment = "shrinking";
  EXPECT_EQ(error(), "unknown experiment \"shrinking\": choose from non-expanding");
  settings.cluster.dynamo.experiment = "non-expanding";
  EXPECT_EQ(error(),
            "experiment non-expanding needs --strict, --no-hints and --no-anti-entropy: otherwise repairs hide the "
            "staleness that it measures");
  settings.cluster.set_mode(Mode::kStrict);
  settings.cluster.dynamo.hints = settings.cluster.dynamo.anti_entropy = false;
  EXPECT_EQ(error(), "");
}

TEST_F(SettingsTest, ALayoutIsOneOfCartsAndARingOneOfDynamo) {
  EXPECT_EQ(read_flags({{"cart-layout", "scattered"}}, settings_).error(),
            "unknown cart layout \"scattered\": choose from object, segregated");
  settings_.cluster.cart_layout = workloads::CartLayout::kSegregated;
  EXPECT_EQ(error(), "");
  EXPECT_TRUE(test_info(settings_, system_).segregated_carts);
  EXPECT_NE(schedule_header(settings_).find("cart-layout=segregated"), std::string::npos);
  settings_.workload = "set";
  EXPECT_EQ(error(), "--cart-layout segregated has no effect: the workload is set");
  settings_.cluster.cart_layout = workloads::CartLayout::kObject;
  const auto redis = make_redis("redis-server");
  RunSettings settings = default_settings(*redis);
  settings.cluster.dynamo.ring = "equal";
  const auto valid = validate(settings, *redis);
  ASSERT_FALSE(valid);
  EXPECT_EQ(valid.error(), "--ring equal has no effect: the target is redis");
}

TEST_F(SettingsTest, AllNodesOfAProgramAreReplicas) {
  const auto maelstrom = make_maelstrom();
  TypedFlags flags{{"bin", "/bin/true"}, {"nodes", "3"}};
  auto settings = settings_of(flags, *maelstrom);
  ASSERT_TRUE(settings) << settings.error();
  EXPECT_EQ(settings->cluster.replicas, 3);
  flags["workload"] = "lin-kv";
  settings = settings_of(flags, *maelstrom);
  ASSERT_TRUE(settings) << settings.error();
  EXPECT_EQ(settings->cluster.read_quorum, 2);
  settings->nodes = 5;
  count_replicas(*settings);
  EXPECT_TRUE(validate(*settings, *maelstrom));
  EXPECT_EQ(settings->cluster.read_quorum, 3);
}

// The shrinker changes the storage of finished settings.
TEST_F(SettingsTest, WhetherAStoreSurvivesAKillFollowsFromItsStorage) {
  auto settings = settings_of({{"storage", "memory"}}, *make_redis("redis-server"));
  ASSERT_TRUE(settings) << settings.error();
  EXPECT_FALSE(declared_guarantees(*settings).value().survives_kill);
  settings->cluster.storage = Storage::kAof;
  EXPECT_TRUE(declared_guarantees(*settings).value().survives_kill);
}

TEST_F(SettingsTest, AWorkloadMayBeAboutMajorities) {
  const auto maelstrom = make_maelstrom();
  auto settings = settings_of({{"bin", "/bin/true"}, {"nodes", "3"}, {"workload", "quorum-kv"}}, *maelstrom);
  ASSERT_TRUE(settings) << settings.error();
  EXPECT_EQ(settings->cluster.mode(), Mode::kStrict);
  EXPECT_EQ(settings->cluster.read_quorum, 2);
  settings->nodes = 5;
  count_replicas(*settings);
  EXPECT_EQ(settings->cluster.write_quorum, 3);
  const std::vector<checkers::Promise> promises = test_info(*settings, *maelstrom).promises;
  EXPECT_TRUE(std::any_of(promises.begin(), promises.end(), [](const checkers::Promise& promise) {
    return promise.checker == "quorum-reads" && promise.status == checkers::Promise::Status::kPromised;
  }));
}

TEST_F(SettingsTest, IncrementsAreSentAgainToWhoIsToldTheirIds) {
  const auto maelstrom = make_maelstrom();
  TypedFlags flags{{"bin", "/bin/true"}, {"workload", "retried-counter"}};
  const auto counts = [&] {
    const auto settings = settings_of(flags, *maelstrom);
    return settings ? test_info(*settings, *maelstrom).has("operation-ids")
                    : throw std::runtime_error(settings.error());
  };
  EXPECT_TRUE(counts());
  flags["workload"] = "g-counter";
  EXPECT_FALSE(counts());
  const auto redis = make_redis("redis-server");
  EXPECT_EQ(settings_of({{"workload", "retried-counter"}}, *redis).error(),
            "workload retried-counter retries increments, but redis cannot detect duplicate requests");
}

TEST_F(SettingsTest, OneRedisServerIsJudgedForLinearizability) {
  const auto redis = make_redis("redis-server");
  for (const TypedFlags& flags : {TypedFlags{{"workload", "register"}}, {{"workload", "register"}, {"strict", ""}}}) {
    const auto settings = settings_of(flags, *redis);
    ASSERT_TRUE(settings) << settings.error();
    const checkers::TestInfo test = test_info(*settings, *redis);
    EXPECT_TRUE(std::any_of(test.promises.begin(), test.promises.end(), [](const checkers::Promise& promise) {
      return promise.checker == "linearizable" && promise.status == checkers::Promise::Status::kPromised;
    }));
  }
}

TEST_F(SettingsTest, AProgramAndItsArgumentsComeBackFromAHeader) {
  const auto maelstrom = make_maelstrom();
  const auto settings = settings_of({{"bin", "/bin/true --name 'a b' \"it's\""}}, *maelstrom);
  ASSERT_TRUE(settings) << settings.error();
  const std::vector<std::string> program = {"/bin/true", "--name", "a b", "it's"};
  EXPECT_EQ(settings->cluster.program, program);
  const std::vector<std::string> header = header_arguments(schedule_header(*settings), {});
  const auto bin =
      std::find_if(header.begin(), header.end(), [](const auto& word) { return word.starts_with("--bin="); });
  ASSERT_NE(bin, header.end());
  EXPECT_EQ(words_of(bin->substr(6)), program);

  const auto dynamo = make_dynamo("dynamo-node", "");
  EXPECT_EQ(settings_of({{"bin", "./node.py"}}, *dynamo).error(),
            "--bin ./node.py has no effect: the target is dynamo");
}

TEST_F(SettingsTest, WhatIsNoNumberOrNoRingIsRefusedBeforeTheRun) {
  const auto dynamo = make_dynamo("dynamo-node", "");
  for (const char* flag : {"rate", "require-availability"}) EXPECT_FALSE(settings_of({{flag, "nan"}}, *dynamo)) << flag;
  for (const char* ring : {"tokens:x", "tokens:0", "equal:3"})
    EXPECT_FALSE(settings_of({{"ring", ring}}, *dynamo)) << ring;
  for (const char* ring : {"tokens", "tokens:1", "equal:4096"})
    EXPECT_TRUE(settings_of({{"ring", ring}}, *dynamo)) << ring;
  for (const char* nodes : {"0", "2000000000"}) EXPECT_FALSE(read_flags({{"nodes", nodes}}, settings_)) << nodes;
}

TEST(Shell, WordsAreDividedAsAShellDoes) {
  using Words = std::vector<std::string>;
  EXPECT_EQ(words_of("  a\tb  c "), (Words{"a", "b", "c"}));
  EXPECT_EQ(words_of(R"('a b'"c 'd'" e\ f '')"), (Words{"a bc 'd'", "e f", ""}));
  EXPECT_EQ(words_of(" "), Words{});
  const Words odd = {"it's", "a\\b", "", "x=\"y z\""};
  EXPECT_EQ(words_of(command_of(odd)), odd);
}

TEST_F(SettingsTest, OnlyClientsOfASystemWithRoutesCanCoordinate) {
  EXPECT_EQ(read_flags({{"coordination", "both"}}, settings_).error(),
            "unknown coordination \"both\": choose from client, server");
  settings_.coordination = Coordination::kClient;
  settings_.target = "fake";
  EXPECT_EQ(error(), "--coordination client: the target is fake, whose clients cannot work out which nodes hold a key");
  const auto dynamo = make_dynamo("dynamo-node", "");
  RunSettings settings = default_settings(*dynamo);
  settings.coordination = Coordination::kClient;
  EXPECT_TRUE(validate(settings, *dynamo));
  EXPECT_TRUE(test_info(settings, *dynamo).client_driven);
  EXPECT_NE(command_line(settings, *dynamo).find(" --coordination client "), std::string::npos);
  EXPECT_NE(schedule_header(settings).find(" coordination=client "), std::string::npos);
}

TEST_F(SettingsTest, AScheduleMustFitIntoTheRun) {
  const auto with = [this](const std::string& lines) {
    settings_.schedule = *nemesis::parse_schedule(lines);
    return error();
  };
  EXPECT_EQ(with("@1s kill n1\n@2s p1 cart.read cart:1 via n5"), "");
  EXPECT_EQ(with("@1s kill n6"), "schedule: \"@1.000s kill n6\" refers to n6, but the nodes are n1 to n5");
  EXPECT_EQ(with("@1s partition mine n1>x"),
            "schedule: \"@1.000s partition mine n1>x\" refers to x, but the nodes are n1 to n5");
  EXPECT_EQ(with("@22s heal"), "schedule: \"@22.000s heal\" comes after the end of the run, whose --time-limit is 20s");
  EXPECT_EQ(with("@1s p1 counter.read c"),
            "schedule: \"@1.000s p1 counter.read c\" is not an operation of the workload cart");
}

}  // namespace
}  // namespace harness

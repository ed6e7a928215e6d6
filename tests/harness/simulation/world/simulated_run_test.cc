// Simulated runs are deterministic: the same command gives the same events, and so does replaying the run's schedule.
#include <gtest/gtest.h>
#include <unistd.h>

#include <fstream>
#include <nlohmann/json.hpp>
#include <set>
#include <sstream>

#include "harness/dynamo/system/dynamo.h"
#include "harness/dynamo/system/settings.h"
#include "harness/search/fuzz/play.h"
#include "harness/search/fuzz/strategy.h"
#include "harness/search/fuzz/swarm.h"
#include "harness/session/run.h"
#include "harness/simulation/world/sim_loop.h"
#include "harness/simulation/world/world.h"
#include "nemesis/schedule.h"
#include "node/wire/message.h"
#include "tests/harness/run/fakes.h"

namespace harness {
namespace {

using namespace std::chrono_literals;

struct Seen {
  std::string history;
  nemesis::Schedule schedule;
  std::string trace;
  checkers::Verdict verdict = checkers::Verdict::kUnknown;
};

class SimulatedRun : public testing::Test {
 protected:
  static RunSettings settings(const std::string& workload, std::vector<std::string> nemeses, uint64_t seed) {
    RunSettings settings;
    settings.sim = true;
    settings.workload = workload;
    settings.nemeses = std::move(nemeses);
    settings.cluster.seed = seed;
    settings.time_limit = 4s;
    settings.nemesis_interval = 1s;
    return settings;
  }

  Seen play(RunSettings settings) {
    settings.store = scratch_.path() / "store";
    settings.trace = scratch_.path() / "trace";
    settings.cluster.spares = spares_needed(settings);
    const auto system = make_dynamo("dynamo-node", "");
    std::FILE* nowhere = std::fopen("/dev/null", "w");
    Terminal terminal(nowhere, false, false);
    const auto valid = validate(settings, *system);
    EXPECT_TRUE(valid) << valid.error();
    const auto result = run(settings, *system, terminal, SteadyClock::now());
    std::fclose(nowhere);
    EXPECT_TRUE(result) << result.error().message;
    if (!result) return {};
    const auto store = settings.store / "latest";
    return {fake::read_file(store / "history.jsonl"), *nemesis::parse_schedule(fake::read_file(store / "schedule.txt")),
            fake::read_file(settings.trace), result->verdict};
  }

  fake::Scratch scratch_;
};

const std::vector<std::string> kAll = {"partition", "kill",        "pause",     "lose-disk",
                                       "drop-acks", "kill-ackers", "membership"};

// The first line in which two traces differ, to help with debugging. Empty if they are equal.
std::string first_difference(const std::string& a, const std::string& b) {
  std::istringstream one(a);
  std::istringstream other(b);
  std::string x;
  std::string y;
  for (int line = 1; std::getline(one, x) && std::getline(other, y); ++line) {
    if (x != y) return "line " + std::to_string(line) + ": " + x + " / " + y;
  }
  return a.size() == b.size() ? "" : "one is longer";
}

TEST_F(SimulatedRun, IsTheSameRunAgainAlsoAfterAnotherOne) {
  for (const std::string workload : {"cart", "counter", "register"}) {
    const Seen first = play(settings(workload, kAll, 3));
    const Seen other = play(settings(workload, kAll, 4));
    const Seen again = play(settings(workload, kAll, 3));
    EXPECT_GT(first.trace.size(), 10'000u);
    EXPECT_EQ(first_difference(first.trace, again.trace), "") << workload;
    EXPECT_EQ(first.history, again.history) << workload;
    EXPECT_NE(first_difference(first.trace, other.trace), "") << workload;
  }
}

TEST_F(SimulatedRun, IsPlayedAgainToTheLastEventByTheScheduleThatItLeft) {
  for (const std::string workload : {"cart", "counter", "register"}) {
    RunSettings drawn = settings(workload, kAll, 5);
    const Seen first = play(drawn);
    drawn.schedule = first.schedule;
    const Seen again = play(drawn);
    EXPECT_EQ(first_difference(first.trace, again.trace), "") << workload;
    EXPECT_EQ(first.history, again.history) << workload;
    EXPECT_EQ(nemesis::to_text(first.schedule), nemesis::to_text(again.schedule)) << workload;
  }
}

TEST_F(SimulatedRun, SLOW_IsPlayedAgainWithWhatItsClientsSentAhead) {
  for (const std::string workload : {"cart", "counter", "set"}) {
    RunSettings drawn = settings(workload, kAll, 5);
    drawn.send_ahead = 50;
    const Seen first = play(drawn);
    EXPECT_NE(first.history.find("\"ahead\":true"), std::string::npos);
    EXPECT_NE(first.history.find("\"around\":true"), std::string::npos);
    EXPECT_NE(first.verdict, checkers::Verdict::kInvalid) << workload;
    drawn.schedule = first.schedule;
    const Seen again = play(drawn);
    EXPECT_EQ(first_difference(first.trace, again.trace), "") << workload;
    EXPECT_EQ(first.history, again.history) << workload;
  }
}

TEST_F(SimulatedRun, SLOW_IsPlayedAgainWhateverItsClientsDoToHowManyKeys) {
  const std::vector<std::string> nemeses = {"partition", "kill", "lose-disk", "drop-acks", "change-at-ack"};
  for (const std::string workload : {"cart", "counter", "set", "register"}) {
    RunSettings drawn = settings(workload, nemeses, 5);
    drawn.keys = 4;
    drawn.shape.key_life = 5;
    drawn.shape.keys_a_slot = 2;
    if (workload == "cart" || workload == "set") drawn.shape.items = 2;
    if (workload == "counter") drawn.shape.unidentified_percent = 50;
    const Seen first = play(drawn);
    drawn.schedule = first.schedule;
    const Seen again = play(drawn);
    EXPECT_EQ(first_difference(first.trace, again.trace), "") << workload;
    EXPECT_EQ(first.history, again.history) << workload;
  }
}

// A run starts spare nodes, which may join the cluster later. A spare node that never joins is missing from the
// recorded schedule, so the replay starts without that node.
TEST_F(SimulatedRun, SLOW_IsPlayedAgainWithFewerSpareNodesThanItHad) {
  int fewer = 0;
  for (uint64_t seed = 1; fewer == 0 && seed <= 40; ++seed) {
    RunSettings drawn = settings("cart", {"membership", "kill", "partition"}, seed);
    drawn.time_limit = 10s;
    drawn.nemesis_interval = 4s;
    const Seen first = play(drawn);
    const int spares = spares_needed(drawn);
    drawn.schedule = first.schedule;
    if (spares_needed(drawn) < spares) ++fewer;
    EXPECT_EQ(first_difference(first.trace, play(drawn).trace), "") << seed;
  }
  EXPECT_GT(fewer, 0);
}

// Only a fraction of the messages and disk syncs get a random duration. All others take the minimum duration.
TEST_F(SimulatedRun, HasTimesOfTheirOwnForAShareOfItsMessagesAndSyncs) {
  const auto trace = [this](std::chrono::microseconds latency, std::chrono::microseconds sync, sim::Share drawn) {
    RunSettings set = settings("cart", {"none"}, 3);
    set.world.longest_latency = latency;
    set.world.longest_sync = sync;
    set.world.drawn = drawn;
    return play(set).trace;
  };
  const sim::Share nearly_none{1, 1u << 20};
  const WorldSettings usual;
  const std::string shortest = trace(usual.shortest_latency, usual.shortest_sync, nearly_none);
  EXPECT_EQ(first_difference(trace(40ms, usual.shortest_sync, nearly_none), shortest), "");
  EXPECT_EQ(first_difference(trace(usual.shortest_latency, 300ms, nearly_none), shortest), "");
  EXPECT_NE(first_difference(trace(usual.shortest_latency, 300ms, {1, 2}), shortest), "");
}

TEST_F(SimulatedRun, AnySubsetOfASchedulesLinesIsASchedule) {
  RunSettings listed = settings("cart", kAll, 6);
  const nemesis::Schedule all = play(listed).schedule;
  workloads::Random random(1);
  for (int round = 0; round < 5; ++round) {
    listed.schedule = all;
    const auto leave_out = [&random](const auto& /*line*/) { return random.chance(60); };
    std::erase_if(listed.schedule->faults, leave_out);
    std::erase_if(listed.schedule->operations, leave_out);
    const Seen seen = play(listed);
    EXPECT_NE(seen.verdict, checkers::Verdict::kInvalid) << nemesis::to_text(*listed.schedule);
    EXPECT_GT(seen.schedule.operations.size(), 10u);
  }
}

TEST_F(SimulatedRun, TheCleanNodeKeepsItsPromisesAndAPlantedBugDoesNot) {
  RunSettings clean = settings("cart", {"kill"}, 1);
  clean.kill_targets = "all";
  EXPECT_EQ(play(clean).verdict, checkers::Verdict::kValid);
  clean.cluster.dynamo.bug = "persist-late";
  EXPECT_EQ(play(clean).verdict, checkers::Verdict::kInvalid);
}

// Carts stored as one key per item are judged by the usual checkers.
TEST_F(SimulatedRun, OfSegregatedCartsIsValidAndAPlantedBugIsFoundInThem) {
  for (uint64_t seed = 1; seed <= 4; ++seed) {
    RunSettings clean = settings("cart", {"partition", "kill", "pause"}, seed);
    clean.cluster.cart_layout = workloads::CartLayout::kSegregated;
    clean.cluster.set_mode(seed % 2 == 0 ? Mode::kStrict : Mode::kSloppy);
    EXPECT_EQ(play(clean).verdict, checkers::Verdict::kValid) << "seed " << seed;
  }
  RunSettings killed = settings("cart", {"kill"}, 1);
  killed.cluster.cart_layout = workloads::CartLayout::kSegregated;
  killed.kill_targets = "all";
  EXPECT_EQ(play(killed).verdict, checkers::Verdict::kValid);
  killed.cluster.dynamo.bug = "persist-late";
  EXPECT_EQ(play(killed).verdict, checkers::Verdict::kInvalid);
}

TEST_F(SimulatedRun, OfSegregatedCartsIsPlayedAgainByItsSchedule) {
  RunSettings drawn = settings("cart", kAll, 5);
  drawn.cluster.cart_layout = workloads::CartLayout::kSegregated;
  const Seen first = play(drawn);
  drawn.schedule = first.schedule;
  EXPECT_EQ(first_difference(first.trace, play(drawn).trace), "");
}

// A restart breaks the node's connections. A client must reconnect, because the new process knows nothing of the
// client's session.
TEST_F(SimulatedRun, ClientsConnectAnewToANodeThatWasRestarted) {
  const Seen seen = play(settings("cart", {"kill"}, 3));
  EXPECT_NE(seen.history.find("\"kill\""), std::string::npos);
  EXPECT_EQ(seen.history.find("unexpected reply"), std::string::npos);
  EXPECT_EQ(seen.verdict, checkers::Verdict::kValid);
}

TEST_F(SimulatedRun, OfLinearRegistersIsPlayedAgainByItsSchedule) {
  RunSettings drawn = settings("register", {"partition", "kill"}, 5);
  drawn.cluster.set_mode(Mode::kLin);
  const Seen first = play(drawn);
  drawn.schedule = first.schedule;
  EXPECT_EQ(first_difference(first.trace, play(drawn).trace), "");
}

// Two nodes join at once while others leave or die for good, in addition to the usual
// faults.
TEST_F(SimulatedRun, SLOW_StrictReadsMissNothingWhileMembersComeAndGo) {
  for (const std::string workload : {"cart", "counter", "register", "set"}) {
    for (uint64_t seed = 1; seed <= 3; ++seed) {
      RunSettings changing = settings(workload, {"membership", "partition", "kill", "pause"}, seed);
      changing.cluster.set_mode(Mode::kStrict);
      changing.time_limit = 8s;
      const Seen seen = play(changing);
      EXPECT_EQ(seen.verdict, checkers::Verdict::kValid) << workload << ", seed " << seed;
      EXPECT_NE(seen.history.find(R"("f":"join")"), std::string::npos);
    }
  }
}

TEST_F(SimulatedRun, OfSetsUnderKillPartitionAndPauseLosesNothing) {
  for (uint64_t seed = 1; seed <= 3; ++seed) {
    RunSettings soak = settings("set", {"kill", "partition", "pause"}, seed);
    soak.time_limit = 20s;
    EXPECT_EQ(play(soak).verdict, checkers::Verdict::kValid) << "seed " << seed;
  }
}

TEST_F(SimulatedRun, ThroughStrictQuorumsShowsNoStaleRead) {
  for (uint64_t seed = 1; seed <= 3; ++seed) {
    RunSettings strict = settings("register", {"partition", "kill"}, seed);
    strict.cluster.set_mode(Mode::kStrict);
    EXPECT_EQ(play(strict).verdict, checkers::Verdict::kValid) << "seed " << seed;
  }
}

TEST(SimLoop, ADeadlineThatHasPassedDoesNotTurnTheTimeBack) {
  sim::EventQueue queue;
  sim::SimLoop loop(queue);
  const auto early = loop.now() + std::chrono::seconds(1), late = loop.now() + std::chrono::seconds(2);
  for (const auto deadline : {late, early}) EXPECT_FALSE(loop.run_until([] { return false; }, deadline));
  EXPECT_EQ(loop.now(), late);
}

// ---- Resource limits of a simulated run

// Settings for two fake nodes that keep answering each other's messages. Below, a "greeting" is one such message.
struct Chatter {
  int answers = 1;              // answers to each greeting
  size_t growth = 1;            // the length of an answer, as a multiple of the greeting's length
  size_t leak = 0;              // bytes that a node leaks per greeting
  int64_t timeout = INT64_MAX;  // greetings after which a node stops answering
  sim::Duration latency = 1ms;
  int first = 1;             // greetings with which the second node begins
  sim::Duration pause = {};  // of the first node, from its start
};

class Greeter : public sim::Program {
 public:
  Greeter(int number, const Chatter& chatter) : number_(number), chatter_(chatter) {}

  node::Effects step(node::Instant /*now*/, node::WallTime /*wall*/, node::Input&& input) override {
    const std::string other = sim::World::name(1 - number_);
    const auto greeting = [&](size_t size) {
      return node::Send{other,
                        node::encode(sim::World::name(number_), {}, 0, node::Forward{false, {std::string(size, 'x')}})};
    };
    node::Effects effects;
    if (std::holds_alternative<node::Start>(input)) {
      node::Links links;
      links.to.emplace_back(other, other);
      effects.emplace_back(std::move(links));
      for (int i = 0; number_ == 1 && i < chatter_.first; ++i) effects.emplace_back(greeting(1));
    }
    const auto* message = std::get_if<node::PeerMessage>(&input);
    if (message == nullptr || chatter_.timeout-- <= 0) return effects;
    if (chatter_.leak > 0) kept_.emplace_back(chatter_.leak, 'x');
    const size_t size = chatter_.growth > 1 ? chatter_.growth * message->packet.size() : 1;
    for (int i = 0; i < chatter_.answers; ++i) effects.emplace_back(greeting(size));
    return effects;
  }

 private:
  const int number_;
  Chatter chatter_;
  std::vector<std::string> kept_;
};

// Runs two nodes that answer each other's messages for a minute of virtual time. Returns the resource limit that they
// exceed, or an empty string.
std::string limit_passed_by(const Chatter& chatter, const sim::BudgetSetup& budget = sim::BudgetSetup::of_programs()) {
  sim::World world({.network = {.shortest = chatter.latency, .longest = chatter.latency}, .budget = budget},
                   std::vector<node::Options>(2));
  for (int number = 0; number < 2; ++number) {
    node::Options options;
    options.name = sim::World::name(number);
    options.peers = {{options.name, options.name}};
    world.configure(number, options, [=] { return std::make_unique<Greeter>(number, chatter); });
  }
  world.start(0);
  world.pause(0);
  world.start(1);
  world.queue().run_for(chatter.pause);
  world.resume(0);
  world.queue().run_for(1min);
  return world.over_budget() ? world.over_budget()->what : "";
}

TEST(Budget, EndsNodesThatGreetEachOtherWithoutEndHoweverFastTimePasses) {
  for (const sim::Duration latency : {sim::Duration(0), sim::Duration(1us), sim::Duration(2ms)}) {
    const std::string passed = limit_passed_by({.latency = latency});
    EXPECT_TRUE(passed.starts_with("events: livelock")) << passed;
    EXPECT_EQ(passed, limit_passed_by({.latency = latency})) << "it is passed at the same event again";
  }
}

TEST(Budget, EndsGreetingsThatMultiply) {
  const std::string passed = limit_passed_by({.answers = 2});
  EXPECT_TRUE(passed.starts_with("events: the nodes needed over 100000 more steps")) << passed;
}

TEST(Budget, EndsGreetingsThatGrow) {
  const std::string passed = limit_passed_by({.growth = 2}, {.message_bytes = 4 * sim::BudgetSetup::kMib});
  EXPECT_TRUE(passed.starts_with("memory: over 4 MiB")) << passed;
}

TEST(Budget, EndsNodesThatFillTheMemory) {
  uint64_t pages = 0, resident = 0;
  std::ifstream("/proc/self/statm") >> pages >> resident;
  const uint64_t limit = resident * static_cast<uint64_t>(sysconf(_SC_PAGESIZE)) + 64 * sim::BudgetSetup::kMib;
  const std::string passed = limit_passed_by({.leak = 128 << 10}, {.process_bytes = limit});
  EXPECT_TRUE(passed.starts_with("memory: the process")) << passed;
}

TEST(Budget, LetsALongExchangeComeToItsEnd) { EXPECT_EQ(limit_passed_by({.timeout = 2'000}), ""); }

TEST(Budget, LetsAResumedNodeAnswerAllThatHasWaitedForIt) {
  const sim::BudgetSetup small{.events = 1'000};
  EXPECT_NE(limit_passed_by({.timeout = 400, .first = 400}, small), "");
  EXPECT_EQ(limit_passed_by({.timeout = 400, .first = 400, .pause = 10s}, small), "");
}

TEST(Budget, IsHardlyTouchedByTheBuiltInStore) {
  const auto dynamo = make_dynamo("dynamo-node", "");
  for (uint64_t seed = 1; seed <= 10; ++seed) {
    const auto played = harness::play(draw_swarm({}, *search_strategy(*dynamo), seed), *dynamo, {.only = "crashes"});
    ASSERT_TRUE(played) << played.error().message;
    EXPECT_GT(played->budget_used, 0) << "seed " << seed;
    EXPECT_LT(played->budget_used, 0.05) << "seed " << seed;
  }
}

TEST_F(SimulatedRun, RecordsEveryRoutingTableOfAChangeAfterARest) {
  RunSettings late = settings("cart", {"membership"}, 1);
  late.time_limit = 10s;
  late.schedule = *nemesis::parse_schedule("@5.450s join n6\n");
  std::istringstream history(play(late).history);
  std::set<int> epochs;
  for (std::string line; std::getline(history, line);) {
    const auto record = nlohmann::json::parse(line);
    if (record.value("f", "") == "routing-table") epochs.insert(record["value"]["epoch"].get<int>());
  }
  EXPECT_EQ(epochs, (std::set{1, 2, 3, 4}));
}

// Otherwise a seed would be another run in `harness run`, which shows its progress, than in a search.
TEST(SimulatedLoop, EndsAWaitAtTheSameMomentWhetherOrNotItTicks) {
  int ticks = 0;
  const auto end_of_wait = [](Loop::Call tick) {
    sim::EventQueue queue;
    sim::SimLoop loop(queue);
    loop.on_tick(std::move(tick));
    Timer only_event(loop, [] {});
    only_event.arm(1s);
    loop.run_until([&] { return queue.now() >= 130ms; });
    return queue.now();
  };
  EXPECT_EQ(end_of_wait([&] { ++ticks; }), end_of_wait(nullptr));
  EXPECT_GT(ticks, 0);
}

}  // namespace
}  // namespace harness

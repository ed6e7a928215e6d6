// Random operations under random faults. Afterwards all replicas must become equal within a time limit, no acknowledged
// write may be lost, no refused write may have happened, and operations with an ID must count once.
//
// DYNAMOCS_SEEDS=n tries n seeds; DYNAMOCS_SEED=s tries only seed s.
#include <memory>

#include "tests/node/soak/cart_clients.h"
#include "tests/node/soak/counter_clients.h"
#include "tests/node/soak/register_clients.h"
#include "tests/node/soak/seeds.h"
#include "tests/node/soak/storm.h"

namespace node::sim {

namespace {

enum SoakPurpose : uint64_t { kSoakSetup = 200, kSoakClients, kSoakStorm };

Setup draw_setup(uint64_t seed, Bug bug) {
  Random random(draw(seed, {kSoakSetup}));
  Setup setup;
  setup.seed = seed;
  setup.bug = bug;
  setup.nodes = 3 + static_cast<int>(random.below(4));
  setup.mode = random.chance(40) ? Mode::kStrict : Mode::kSloppy;
  setup.hints = random.chance(85);
  if (random.chance(40)) {
    setup.network.longest = std::chrono::milliseconds(1 + random.below(120));
    setup.network.lost_percent = static_cast<int>(random.below(8));
    setup.network.doubled_percent = static_cast<int>(random.below(30));
    setup.network.in_order = random.chance(50);
  }
  if (random.chance(30)) setup.longest_sync = std::chrono::milliseconds(1 + random.below(200));
  setup.spares = random.chance(40) ? 2 : 0;
  return setup;
}

struct Desk {  // a client and its open request
  std::unique_ptr<Client> client;
  std::optional<World::Ticket> open;
};

struct Soak {
  explicit Soak(uint64_t seed, Bug bug = Bug::kNone)
      : t(draw_setup(seed, bug)), random(draw(seed, {kSoakClients})), storm(t, draw(seed, {kSoakStorm})) {
    registers.strict = t.setup().mode == Mode::kStrict;
    for (const char* name : {"ann", "bob", "eve"}) {
      seat(std::make_unique<Shopper>(complaints, carts, name, std::vector<std::string>{"cart1", "cart2"}));
      seat(std::make_unique<Author>(complaints, registers, name, std::vector<std::string>{"register1", "register2"}));
    }
    seat(std::make_unique<Counter>(complaints, "ann", "counter1"));
    seat(std::make_unique<Counter>(complaints, "bob", "counter1"));
    seat(std::make_unique<Counter>(complaints, "eve", "counter2"));
    seat(std::make_unique<PlainCounter>(complaints, "counter3"));
  }

  void seat(std::unique_ptr<Client> client) { desks.push_back({std::move(client), std::nullopt}); }

  void serve(bool begin_more) {
    for (Desk& desk : desks) {
      if (desk.open) {
        const Answer* answer = t.answered(*desk.open);
        if (answer == nullptr) continue;
        bool honest = answer->ok() || answer->unknown() || answer->is("UNAVAIL");
        complaints.expect(honest, "an answer of no known kind: " + answer->text);
        desk.client->told(*answer, random);
        desk.open.reset();
      }
      if (!begin_more || !random.chance(50)) continue;
      Words words = desk.client->request(random);
      desk.open = t.submit(static_cast<int>(random.below(static_cast<uint64_t>(t.size()))), std::move(words));
    }
  }

  // Runs the soak test, and returns a description of each violated guarantee.
  std::vector<std::string> run() {
    for (int round = 0; round < 250; ++round) {
      serve(true);
      storm.blow();
      t.run_for(std::chrono::milliseconds(1 + random.below(50)));
    }
    storm.end();
    t.run_for(2s);
    serve(false);
    testing::AssertionResult settled = t.settle(20s);
    complaints.expect(settled, settled.message());
    for (Desk& desk : desks) {
      complaints.expect(!desk.open, "a request was never answered");
      desk.client->judge(t);
    }
    return complaints.list();
  }

  Complaints complaints;
  Cluster t;
  Random random;
  Storm storm;
  CartLedger carts;
  RegisterLedger registers;
  std::vector<Desk> desks;
};

// Nothing acknowledged is lost, replicas become equal after the last heal.
TEST(Soak, SLOW_KeepsItsPromisesUnderRandomFaults) {
  uint64_t first = from_environment("DYNAMOCS_SEED", 1);
  uint64_t count = from_environment("DYNAMOCS_SEEDS", first > 1 ? 1 : 200);
  for (uint64_t seed = first; seed < first + count; ++seed) {
    std::vector<std::string> broken = Soak(seed).run();
    ASSERT_EQ(broken, std::vector<std::string>{}) << "again with DYNAMOCS_SEED=" << seed;
  }
}

// Returns true for the planted bugs that the soak test is not expected to find. The fuzzer or a scenario test covers
// each of them. They need situations that the soak test hardly ever produces:
//   forget-hints       all replicas of a key are cut off, and then the fallbacks are killed
//   reuse-request-ids  a node restarts while another is paused
//   show-early         a client reads in MODE lin
//   reap-early         the run lasts long enough for the tombstone reaper to scan all slots
//   join-loses-range   two nodes join while a replica lacks a write
// Bug::kBeginEarly and all later values of the enum also need rare situations. The bug stale-table is excluded for
// another reason: it keeps some nodes from ever learning the first agreed routing table, so the final reads fail.
bool is_for_the_fuzzer(Bug bug) {
  return bug >= Bug::kBeginEarly || bug == Bug::kForgetHints || bug == Bug::kReuseRequestIds ||
         bug == Bug::kShowEarly || bug == Bug::kReapEarly || bug == Bug::kJoinLosesRange || bug == Bug::kStaleTable;
}

// Shows that the soak can fail.
TEST(Soak, SLOW_FindsPlantedBugs) {
  constexpr uint64_t kSeeds = 100;
  for (const BugName& bug : all_bugs()) {
    if (is_for_the_fuzzer(bug.bug)) continue;
    uint64_t seed = 1;
    while (seed <= kSeeds && Soak(seed, bug.bug).run().empty()) ++seed;
    EXPECT_LE(seed, kSeeds) << bug.name << " was not found";
  }
}

TEST(Soak, SLOW_IsTheSameTwiceAlsoAfterAnotherRun) {
  auto hash_of = [](uint64_t seed) {
    Soak soak(seed);
    EXPECT_EQ(soak.run(), std::vector<std::string>{});
    return soak.t.queue().hash();
  };
  uint64_t first = hash_of(7);
  uint64_t other = hash_of(8);
  EXPECT_EQ(hash_of(7), first);
  EXPECT_EQ(hash_of(8), other);
  EXPECT_NE(first, other);
}

}  // namespace
}  // namespace node::sim

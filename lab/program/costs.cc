#include "lab/program/costs.h"

#include <fmt/format.h>

#include <algorithm>

#include "checkers/explain.h"
#include "harness/simulation/world/world.h"
#include "lab/program/cost_story.h"
#include "node/replica/stored_key.h"

namespace harness::lab {

namespace {

using namespace std::chrono_literals;
using node::Table;
using sim::World;
using Row = Moment::Kind;

// A small simulated cluster for measuring a cost. Each key has three replicas, a message takes 1 ms, and a sync 5 ms.
// The nodes first run their built-in code, which prepares the data. restart() then switches to the student's plug-in,
// and the story begins there.
class Scene {
 public:
  Scene(int members, int spares, const node::Options& common, Story& story)
      : nodes_(options_of(members, spares, common)),
        members_(members),
        world_(steady(), nodes_),
        story_(world_, story) {
    restart(nullptr);
    world_.queue().run_for(3s);
  }

  World& world() { return world_; }
  sim::EventQueue& time() { return world_.queue(); }
  CostStory& story() { return story_; }

  // Begins the story, in which each disk is described by its numbers of records and notes.
  void begin_story() {
    story_.begin([this](int node) {
      const int64_t notes = items(Table::kHints, node);
      return checkers::count(items(Table::kRecords, node), "record") +
             (notes > 0 ? " and " + checkers::count(notes, "note") : "");
    });
  }
  // Begins a story in which each disk is described by which of these writes it has for one key. Each is a value, and
  // the words for it.
  void begin_story_of(int number, const std::vector<std::pair<std::string, std::string>>& writes) {
    story_.begin([=, this](int node) {
      std::vector<std::string> there;
      for (const auto& [value, words] : writes) {
        if (held(node, number).find(value) != std::string::npos) there.push_back(words);
      }
      return there.empty() ? "nothing for " + key(number) : checkers::join(there, " and ");
    });
  }
  void tell(const std::string& text, int node = -1) { story_.add(Row::kFault, node, text); }
  // Ends the story with what was measured.
  Cost::Count end(Cost::Count count, const std::string& text) {
    story_.add(Row::kFound, -1, text);
    return count;
  }

  // Restarts all members with the plug-in `part` (null: the built-in code). Spare nodes get it too, but are not
  // started.
  void restart(const plugin::Plug* part) {
    for (int node = 0; node < world_.size(); ++node) {
      node::Options options = nodes_[static_cast<size_t>(node)];
      options.plug = part;
      world_.crash(node);
      world_.configure(node, std::move(options));
    }
    for (int node = 0; node < members_; ++node) world_.start(node);
  }

  // Sends all requests at once to node `via`, each from its own client. Returns true if all succeed within 2 s.
  bool ask(const std::vector<node::Words>& requests, int via = 0) {
    good_ = 0;
    for (const node::Words& words : requests) {
      world_.submit(via, words, ++clients_,
                    [this](const std::string* reply) { good_ += reply != nullptr && !reply->starts_with('-'); });
    }
    return world_.queue().await([&] { return good_ == requests.size(); }, 2s);
  }

  bool write(int keys) {
    std::vector<node::Words> requests;
    for (int number = 0; number < keys; ++number) requests.push_back({"SET", key(number), "value"});
    return ask(requests);
  }

  void write_without(int node, int keys) {
    world_.crash(node);
    write(keys);
    world_.queue().run_for(1s);
  }

  static std::string key(int number) { return fmt::format("key:{}", number); }

  std::string held(int node, int number) const {
    const std::string* record = world_.disk(node).find(Table::kRecords, node::StoredKey::of(key(number)).bytes);
    return record == nullptr ? "" : *record;
  }

  // Replaces a record on the disk of a node that is down. An empty `record` erases it.
  void put_on_disk(int node, int number, const std::string& record) {
    const std::string stored_key = node::StoredKey::of(key(number)).bytes;
    std::vector<node::StoredItem> image = world_.disk(node).image();
    std::erase_if(image, [&](const auto& item) { return item.table == Table::kRecords && item.key == stored_key; });
    if (!record.empty()) image.push_back({Table::kRecords, stored_key, record});
    world_.replace_disk(node, image, true);
  }

  void cut_between(int node, std::initializer_list<int> others) {
    for (const int other : others) {
      world_.network().cut(node, other);
      world_.network().cut(other, node);
    }
  }

  // Returns the indices, from 0 to `keys` - 1, of the keys that the node does not hold.
  std::vector<int> lacked_by(int node, int keys) const {
    std::vector<int> lacked;
    for (int number = 0; number < keys; ++number) {
      if (held(node, number).empty()) lacked.push_back(number);
    }
    return lacked;
  }

  size_t answered() const { return good_; }  // how many requests of the last ask() succeeded

  // Counts the entries of a table on one disk, or on all together.
  int64_t items(Table table, int node) const {
    return std::ranges::count(world_.disk(node).image(), table, &node::StoredItem::table);
  }
  int64_t items(Table table) const {
    int64_t count = 0;
    for (int node = 0; node < world_.size(); ++node) count += items(table, node);
    return count;
  }

 private:
  static sim::WorldSetup steady() {
    sim::WorldSetup setup;
    setup.network.shortest = setup.network.longest = 1ms;
    setup.shortest_sync = setup.longest_sync = 5ms;
    return setup;
  }

  static std::vector<node::Options> options_of(int members, int spares, const node::Options& common) {
    const auto address = [](int node) { return fmt::format("10.0.0.{}:7000", node + 1); };
    std::vector<node::Options> all;
    for (int node = 0; node < members + spares; ++node) {
      node::Options& options = all.emplace_back(common);
      options.name = World::name(node);
      options.address = address(node);
      if (node >= members) options.join = {address(0)};
      for (int peer = 0; node < members && peer < members; ++peer)
        options.peers.push_back({World::name(peer), address(peer)});
    }
    return all;
  }

  const std::vector<node::Options> nodes_;
  const int members_;
  World world_;
  CostStory story_;
  node::ClientId clients_ = 0;
  size_t good_ = 0;
};

constexpr int kSceneKeys = 100;

node::Options without_hints(bool anti_entropy) {
  node::Options options;
  options.mode = node::Mode::kStrict;
  options.hints = false;
  options.anti_entropy = anti_entropy;
  return options;
}

std::string write_of(int node) { return "the write of " + World::name(node); }

// Returns how many milliseconds a read with R=3 through node `reader` takes. It is an error if the replicas' disks
// still differ when the read is answered.
Cost::Count repair_time(Scene& scene, int key, int reader) {
  const auto agree = [&] {
    return scene.held(0, key) == scene.held(1, key) && scene.held(1, key) == scene.held(2, key);
  };
  const auto failed = [reader](const char* how) {
    return std::unexpected(fmt::format("The read through {} {}.", World::name(reader), how));
  };
  const auto disks = [&] { return scene.held(0, key) + scene.held(1, key) + scene.held(2, key); };
  const std::string before = disks();
  const node::Instant began = scene.time().now();
  scene.begin_story_of(key, {{write_of(0), write_of(0)}, {write_of(1), write_of(1)}});
  scene.story().add(Row::kAsked, reader, fmt::format("a client reads through {}", World::name(reader)));
  const bool is_answered = scene.ask({{"GET", Scene::key(key), "R", "3"}}, reader);
  scene.story().add(Row::kFound, reader, is_answered ? "the client gets its answer" : "the client has no answer");
  if (!is_answered) return failed("is not answered");
  if (agree()) return (scene.time().now() - began) / 1ms;
  scene.time().await(agree, 1s);
  scene.story().look_at_disks();
  if (agree()) return failed("is answered before all repairs are on the disks");
  return failed(
      disks() == before
          ? "repairs no replica"
          : "leaves the replicas different: some replica does not get all the versions that the replies contained");
}

Cost::Count read_time(const plugin::Plug* part, Story& story) {
  constexpr int kNodes = 3;
  Story latest;
  Scene scene(kNodes, 0, without_hints(false), latest);
  for (const int writer : {0, 1}) {
    for (int node = 0; node < kNodes; ++node) {
      if (node != writer) scene.world().crash(node);
    }
    for (int key = 0; key < kNodes; ++key) scene.ask({{"SET", Scene::key(key), write_of(writer), "W", "1"}}, writer);
    scene.time().run_for(1s);
    scene.restart(writer == 0 ? nullptr : part);
    scene.time().run_for(1s);
  }
  int64_t longest = 0;
  for (int reader = 0; reader < kNodes; ++reader) {
    Cost::Count time = repair_time(scene, reader, reader);
    if (!time || *time > longest) story = latest;
    if (!time) return time;
    longest = std::max(longest, *time);
  }
  return longest;
}

Cost::Count write_time(const plugin::Plug* part, Story& story) {
  Scene scene(3, 0, {}, story);
  scene.restart(part);
  scene.time().run_for(1s);
  const node::Instant began = scene.time().now();
  int64_t syncs = 0;
  scene.world().watch_disks([&syncs](const node::Persist&) { ++syncs; });
  scene.begin_story();
  scene.story().add(Row::kAsked, 0, "100 clients write through n1");
  const bool are_answered = scene.write(kSceneKeys);
  const std::string end = fmt::format("{} writes are acknowledged; the three disks have begun {}", scene.answered(),
                                      checkers::count(syncs, "sync"));
  if (are_answered) return scene.end((scene.time().now() - began) / 1ms, end);
  return scene.end(std::unexpected(fmt::format("The writes wait too long: after 2 s only {} of them are acknowledged.",
                                               scene.answered())),
                   end);
}

Cost::Count notes_left(const plugin::Plug* part, Story& story) {
  Scene scene(5, 0, {}, story);
  scene.write_without(4, kSceneKeys);
  scene.restart(part);
  scene.begin_story();
  scene.tell("all nodes restart, and n5 is back");
  scene.time().run_for(5s);
  return scene.end(scene.items(Table::kHints), "all notes should be delivered and erased by now");
}

// Checks that the plug-in finds differences in every branch of the Merkle tree. sync_bytes() does not show that,
// because it has only one differing key.
bool finds_all_differences(const plugin::Plug* part, Story& story) {
  Scene scene(3, 0, without_hints(true), story);
  scene.write(kSceneKeys);
  scene.time().run_for(1s);
  scene.write_without(2, kSceneKeys);
  scene.restart(part);
  scene.begin_story();
  scene.tell("n3 is back, and has missed a newer write of each record", 2);
  scene.time().run_for(5s);
  int behind = 0;
  for (int number = 0; number < kSceneKeys; ++number) behind += scene.held(2, number) != scene.held(0, number);
  scene.story().add(Row::kFound, 2, fmt::format("n3 is still behind in {}", checkers::count(behind, "record")));
  return behind == 0;
}

Cost::Count sync_bytes(const plugin::Plug* part, Story& story) {
  Scene scene(3, 0, without_hints(true), story);
  scene.write(4000);
  scene.time().run_for(1s);
  scene.write_without(2, 1);
  scene.restart(part);
  scene.begin_story();
  scene.tell("n3 is back, and has missed a newer write of key:0", 2);
  scene.time().run_for(5s);
  if (scene.held(2, 0) != scene.held(0, 0)) {
    return scene.end(std::unexpected<std::string>("The missed write is not repaired: after 5 s n3 still lacks it."),
                     "n3 still has the old version of key:0");
  }
  if (Story other; !finds_all_differences(part, other)) {
    story = std::move(other);
    return std::unexpected<std::string>(
        "One missed write is repaired, but when n3 has missed 100 writes, it still lacks some of them after 5 s.");
  }
  return scene.end(scene.story().bytes_sent(), "n3 has the write");
}

Cost::Count tombstones_left(const plugin::Plug* part, Story& story) {
  Scene scene(3, 0, {}, story);
  scene.write(kSceneKeys);
  for (int number = 0; number < kSceneKeys; ++number) scene.ask({{"DEL", Scene::key(number)}});
  scene.restart(part);
  scene.begin_story();
  scene.tell("all these records are tombstones; n3 goes down", 2);
  scene.world().crash(2);
  scene.time().run_for(30s);
  scene.tell("n3 is back", 2);
  scene.world().start(2);
  scene.time().run_for(60s);
  return scene.end(scene.items(Table::kRecords), "all tombstones should be gone by now");
}

// The next three functions test variants of the scenario for the cost "copies". Each returns what went wrong, or null.

// Scenario: n4 starts to join, but cannot finish. It must fetch data from two old replicas, and can reach only n1.
const char* join_that_stalls(const plugin::Plug* part, Story& story) {
  Scene scene(3, 1, without_hints(false), story);
  scene.write(kSceneKeys);
  scene.time().run_for(1s);
  scene.restart(part);
  scene.begin_story();
  scene.tell("n4 begins to join, but cannot reach n2 and n3", 3);
  scene.cut_between(3, {1, 2});
  scene.world().start(3);
  scene.time().run_for(5s);
  scene.story().add(Row::kFound, 0, "the join is not over, so n1 must still have all 100 records");
  if (scene.lacked_by(0, kSceneKeys).empty()) return nullptr;
  return "When the join cannot finish, n1 erases records during the change, although it is still a replica for them.";
}

const char* join_that_one_misses(const plugin::Plug* part, Story& story) {
  Scene scene(3, 1, without_hints(false), story);
  scene.write(kSceneKeys);
  scene.time().run_for(1s);
  scene.restart(part);
  // Only messages to n3 are cut. If n3 could not send either, the others would notice its silence and send it the
  // routing table, without any help from the plug-in.
  for (const int other : {0, 1, 3}) scene.world().network().cut(other, 2);
  scene.begin_story();
  scene.tell("n4 joins, while all messages to n3 are lost", 3);
  scene.world().start(3);
  scene.time().run_for(10s);
  scene.tell("n1 and n2 reach n3 again; it still has the old table", 2);
  scene.world().network().heal();
  // Keeps n4 from sending the routing table to n3, which does not know n4 and would not answer it.
  scene.world().network().cut(3, 2);
  scene.time().run_for(3s);
  scene.story().add(Row::kAsked, 2, "a client reads through n3");
  if (scene.ask({{"GET", Scene::key(0)}}, 2)) return nullptr;
  scene.story().add(Row::kFound, 2, "the read fails");
  return "When n3 is cut off during the join, it cannot read afterwards, because no node sends it the new routing "
         "table.";
}

// Tests the clean-up after a join. n1 still holds two keys for which it is no longer a replica. For one key it has the
// only copy of a write, and for the other a stale copy.
const char* records_left_behind(const plugin::Plug* part, Story& story) {
  Scene scene(3, 1, without_hints(false), story);
  World& world = scene.world();
  scene.write(kSceneKeys);
  world.start(3);
  world.queue().run_for(10s);
  const std::vector<int> moved = scene.lacked_by(0, kSceneKeys);
  const int only = moved.at(0), old = moved.at(1);
  const std::string only_copy = scene.held(1, only), old_state = scene.held(1, old);
  scene.write(kSceneKeys);
  world.queue().run_for(1s);
  const std::string new_state = scene.held(1, old);
  for (int node = 0; node < world.size(); ++node) {
    world.crash(node);
    scene.put_on_disk(node, only, node == 0 ? only_copy : "");
  }
  scene.put_on_disk(0, old, old_state);
  const auto restart_all = [&] {
    scene.restart(part);
    world.start(3);
  };
  scene.cut_between(0, {1, 2, 3});
  restart_all();
  scene.story().begin([&](int node) {
    const std::string other = scene.held(node, old);
    return fmt::format("{} of {}, and {} of {}", scene.held(node, only).empty() ? "no copy" : "a copy",
                       Scene::key(only),
                       other.empty()        ? "no copy"
                       : other == new_state ? "the newer write"
                                            : "only the older write",
                       Scene::key(old));
  });
  scene.tell("n4 has joined, so n1 is no longer a replica of these keys; n1 is cut off", 0);
  world.queue().run_for(1s);
  scene.tell("the network heals, and n4's disk hangs", 3);
  world.disk(3).hold(true);
  world.network().heal();
  world.queue().run_for(3s);
  scene.tell("all nodes are killed and restarted, and n4's disk works again");
  restart_all();
  world.release_disk(3);
  world.queue().run_for(5s);
  scene.story().add(Row::kFound, -1, "n2, n3 and n4 must have both keys now, with the newer write");
  for (const int home : {1, 2, 3}) {
    if (scene.held(home, only).empty()) {
      return "When n1 has the only copy of a moved record, it erases that copy before every new replica has it on "
             "disk.";
    }
    if (scene.held(home, old) != new_state)
      return "When n1 hands over an outdated version of a record, a replica loses a newer write.";
  }
  return nullptr;
}

Cost::Count copies_kept(const plugin::Plug* part, Story& story) {
  Scene scene(3, 1, {}, story);
  scene.write(kSceneKeys);
  scene.restart(part);
  scene.begin_story();
  scene.tell("n4 joins", 3);
  scene.world().start(3);
  scene.time().run_for(20s);
  scene.story().add(Row::kFound, -1, "the four disks should have 300 records together, and n4 its share");
  bool moved = false;
  for (int number = 0; number < kSceneKeys; ++number) moved = moved || !scene.held(3, number).empty();
  if (!moved) return std::unexpected<std::string>("After 20 s the new node holds none of the keys.");
  const int64_t copies = scene.items(Table::kRecords);
  if (copies > int64_t{3} * kSceneKeys) return copies;
  for (const auto variant : {join_that_stalls, join_that_one_misses, records_left_behind}) {
    if (const char* wrong = variant(part, story)) return std::unexpected<std::string>(wrong);
  }
  return copies;
}

}  // namespace

const std::vector<Cost>& all_costs() {
  static const std::vector<Cost> kAll = {
      {"read-time",
       "n1 and n2 each hold a write that no other node has. A read asks all three; a message takes 1 ms, a sync 5 ms.",
       "ms until it is answered", "The reader waits too long", read_time},
      {"write-time", "100 writes arrive at once; a message takes 1 ms, a sync 5 ms.",
       "ms until the last is acknowledged", "The writes wait too long", write_time},
      {"notes", "100 keys are written while n5 is down. Then all nodes restart.", "notes left after 5 s",
       "The nodes keep notes that they should have handed over", notes_left},
      {"sync-bytes", "Three replicas hold 4,000 keys, and n3 has missed one write.", "bytes sent in 5 s",
       "The replicas send too much to find one difference", sync_bytes},
      {"tombstones", "100 keys are deleted at three replicas. Then n3 is down for 30 s.",
       "tombstones left a minute later", "The nodes keep tombstones that nobody needs any more", tombstones_left},
      {"copies", "Three nodes hold three copies of 100 keys, and a fourth joins.", "copies after 20 s",
       "The former homes keep copies that have moved", copies_kept},
  };
  return kAll;
}

const Cost* find_cost(std::string_view name) {
  const std::vector<Cost>& all = all_costs();
  const auto found = std::find_if(all.begin(), all.end(), [name](const Cost& cost) { return cost.name == name; });
  return found == all.end() ? nullptr : &*found;
}

}  // namespace harness::lab

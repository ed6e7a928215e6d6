#include "harness/lab/costs.h"

#include <fmt/format.h>

#include <algorithm>

#include "harness/sim/world.h"
#include "node/replica/stored_key.h"

namespace harness::lab {

namespace {

using namespace std::chrono_literals;
using node::Table;
using sim::World;

// Nodes with three copies of each key. A message takes 1 ms, a sync 5 ms. They start with their own parts, and set the
// scene with them.
class Scene {
 public:
  Scene(int members, int spares, const node::Options& common)
      : nodes_(options_of(members, spares, common)), members_(members), world_(steady(), nodes_) {
    restart(nullptr);
    world_.run_for(3s);
  }

  World& world() { return world_; }

  // All members; spares get the part, too, and wait to be started.
  void restart(const mend::Plug* part) {
    for (int node = 0; node < world_.size(); ++node) {
      node::Options options = nodes_[static_cast<size_t>(node)];
      options.mended = part;
      world_.crash(node);
      world_.configure(node, std::move(options));
    }
    for (int node = 0; node < members_; ++node) world_.start(node);
  }

  // Through n1, all at once, each by a client of its own. False: not all were answered without an error.
  bool ask(const std::vector<node::Words>& requests) {
    good_ = 0;
    for (const node::Words& words : requests) {
      world_.submit(0, words, ++clients_,
                    [this](const std::string* reply) { good_ += reply != nullptr && !reply->starts_with('-'); });
    }
    return world_.await([&] { return good_ == requests.size(); }, 2s);
  }

  bool write(int keys) {
    std::vector<node::Words> requests;
    for (int number = 0; number < keys; ++number) requests.push_back({"SET", key(number), "value"});
    return ask(requests);
  }

  void write_without(int node, int keys) {
    world_.crash(node);
    write(keys);
    world_.run_for(1s);
  }

  static std::string key(int number) { return fmt::format("key:{}", number); }

  std::string held(int node, int number) const {
    const std::string* record = world_.disk(node).find(Table::kRecords, node::StoredKey::of(key(number)).bytes);
    return record == nullptr ? "" : *record;
  }

  // On all disks.
  int64_t items(Table table) const {
    int64_t count = 0;
    for (int node = 0; node < world_.size(); ++node) {
      for (const node::StoredItem& item : world_.disk(node).image()) count += item.table == table;
    }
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

Cost::Count read_time(const mend::Plug* part) {
  Scene scene(3, 0, without_hints(false));
  scene.write_without(2, 1);
  scene.restart(part);
  scene.world().run_for(1s);
  const node::Instant began = scene.world().now();
  if (!scene.ask({{"GET", Scene::key(0), "R", "3"}})) return tl::unexpected<std::string>("The read is not answered.");
  if (scene.held(2, 0).empty())
    return tl::unexpected<std::string>("The read is answered, and n3 does not have the write on its disk.");
  return (scene.world().now() - began) / 1ms;
}

Cost::Count write_time(const mend::Plug* part) {
  Scene scene(3, 0, {});
  scene.restart(part);
  scene.world().run_for(1s);
  const node::Instant began = scene.world().now();
  if (!scene.write(kSceneKeys)) return tl::unexpected<std::string>("Not all of them are acknowledged.");
  return (scene.world().now() - began) / 1ms;
}

Cost::Count notes_left(const mend::Plug* part) {
  Scene scene(5, 0, {});
  scene.write_without(4, kSceneKeys);
  scene.restart(part);
  scene.world().run_for(5s);
  return scene.items(Table::kHints);
}

Cost::Count sync_bytes(const mend::Plug* part) {
  Scene scene(3, 0, without_hints(true));
  scene.write(4000);
  scene.world().run_for(1s);
  scene.write_without(2, 1);
  int64_t bytes = 0;
  scene.world().watch([&bytes](int, int, const node::Packet& packet) {
    if (node::kind_of(packet) == node::PartMessage::kKind) bytes += std::ssize(packet);
  });
  scene.restart(part);
  scene.world().run_for(5s);
  if (scene.held(2, 0) != scene.held(0, 0)) return tl::unexpected<std::string>("After 5 s n3 still lacks it.");
  return bytes;
}

Cost::Count tombstones_left(const mend::Plug* part) {
  Scene scene(3, 0, {});
  scene.write(kSceneKeys);
  for (int number = 0; number < kSceneKeys; ++number) scene.ask({{"DEL", Scene::key(number)}});
  scene.restart(part);
  scene.world().crash(2);
  scene.world().run_for(30s);
  scene.world().start(2);
  scene.world().run_for(60s);
  return scene.items(Table::kRecords);
}

Cost::Count copies_kept(const mend::Plug* part) {
  Scene scene(3, 1, {});
  scene.write(kSceneKeys);
  scene.restart(part);
  scene.world().start(3);
  scene.world().run_for(20s);
  bool moved = false;
  for (int number = 0; number < kSceneKeys; ++number) moved = moved || !scene.held(3, number).empty();
  if (!moved) return tl::unexpected<std::string>("After 20 s it holds none of them.");
  return scene.items(Table::kRecords);
}

}  // namespace

const std::vector<Cost>& all_costs() {
  static const std::vector<Cost> kAll = {
      {"read-time", "n3 has missed a write. A read asks all three replicas; a message takes 1 ms, a sync 5 ms.",
       "ms until it is answered", read_time},
      {"write-time", "100 writes come at once; a message takes 1 ms, a sync 5 ms.", "ms until the last is acknowledged",
       write_time},
      {"notes", "100 keys are written while n5 is down. Then all nodes restart.", "notes left after 5 s", notes_left},
      {"sync-bytes", "Three replicas hold 4,000 keys, and n3 has missed one write.", "bytes sent in 5 s", sync_bytes},
      {"tombstones", "100 keys are deleted at three replicas. Then n3 is down for 30 s.",
       "tombstones left a minute later", tombstones_left},
      {"copies", "Three nodes hold three copies of 100 keys, and a fourth joins.", "copies after 20 s", copies_kept},
  };
  return kAll;
}

const Cost* find_cost(std::string_view name) {
  const std::vector<Cost>& all = all_costs();
  const auto found = std::find_if(all.begin(), all.end(), [name](const Cost& cost) { return cost.name == name; });
  return found == all.end() ? nullptr : &*found;
}

}  // namespace harness::lab

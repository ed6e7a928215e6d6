#include "harness/sim/sim_hosts.h"

#include <signal.h>

#include "checkers/cluster/fault_effects.h"
#include "harness/mend/isolated_part.h"
#include "harness/sim/redis_host.h"
#include "node/runtime/command_line.h"

namespace harness::sim {

namespace {

constexpr uint64_t kOneReplyOf = 20;  // as the real hosts lose them (harness/hosts/local/firewall.h)
constexpr uint16_t kPort = 7000;
constexpr uint16_t kRedisPort = 6379;

}  // namespace

SimHosts::SimHosts(World& world, MakeProgram program, bool real_time, std::function<void(const ProcessEnd&)> on_exit)
    : world_(world), program_(std::move(program)), real_time_(real_time), on_exit_(std::move(on_exit)) {
  for (int node = 0; node < world.size(); ++node) {
    Host host;
    host.name = world.name_of(node);
    host.ip = "10.0.0." + std::to_string(node + 1);
    host.port = kPort;
    host.storage_ip = host.ip;
    host.storage_port = kRedisPort;
    host.directory = "simulated";
    hosts_.push_back(host);
  }
  world.on_halt([this](int node, const node::Halt& halt) { on_exit_({world_.name_of(node), halt.code, 0, false}); });
}

SimHosts::~SimHosts() = default;

RedisHost* SimHosts::redis_of(const std::string& node) const {
  const auto found = redis_.find(node);
  return found == redis_.end() ? nullptr : found->second.get();
}

int SimHosts::number(const std::string& node) const {
  for (int i = 0; i < world_.size(); ++i) {
    if (hosts_[static_cast<size_t>(i)].name == node) return i;
  }
  return -1;
}

SimHosts::Status SimHosts::start(const std::string& host, const std::vector<std::string>& argv) {
  if (program_) {
    const int node = number(host);
    node::Options options;
    options.name = host;
    options.peers = {{host, hosts_[static_cast<size_t>(node)].ip}};
    forgetful_.insert(node);
    world_.configure(node, std::move(options), [this, node, argv] { return program_(node, argv); });
    world_.start(node);
    return {};
  }
  if (host.ends_with(storage_of(""))) return {};  // comes with its node
  std::vector<const char*> words;
  for (const std::string& word : argv) words.push_back(word.c_str());
  auto parsed = node::parse_command_line(static_cast<int>(words.size()), words.data());
  if (!parsed) return tl::unexpected(parsed.error());
  auto* line = std::get_if<node::CommandLine>(&*parsed);
  const int node = number(host);
  if (line == nullptr || node < 0) return tl::unexpected(std::string("no command line of a node of this world"));
  if (!line->options.mend.empty()) {
    const auto part = load_isolated_part(line->options.mend);
    if (!part) return tl::unexpected("--mend: " + part.error());
    line->options.mended = *part;
  }
  if (line->storage == node::StorageKind::kRedis && redis_of(host) == nullptr) {
    const node::RedisOptions options{.address = line->redis, .name = host, .bug = line->options.bug};
    redis_[host] = std::make_unique<RedisHost>(world_, node, options);
  }
  if (line->storage == node::StorageKind::kMemory) forgetful_.insert(node);
  world_.configure(node, std::move(line->options));
  return restart(host);
}

SimHosts::Status SimHosts::cut_power() {
  for (const Host& host : hosts_) {
    (void)kill(host.name);
    (void)kill_storage(host.name, false);
  }
  return {};
}

void SimHosts::stop_all(std::chrono::milliseconds /*grace*/) { (void)cut_power(); }

std::vector<std::string> SimHosts::nodes() const {
  std::vector<std::string> names;
  for (const Host& host : hosts_) names.push_back(host.name);
  return names;
}

SimHosts::Status SimHosts::set_cuts(const std::vector<nemesis::Cut>& cuts) {
  world_.heal();
  for (const nemesis::Cut& cut : cuts) {
    const int from = number(cut.from);
    const int to = number(cut.to);
    if (from >= 0 && to >= 0) world_.cut(from, to);
  }
  return {};
}

SimHosts::Status SimHosts::pause(const std::string& node) {
  const int i = number(node);
  const bool running = i >= 0 && world_.running(i);
  measured(checkers::kStoppedProcesses, running && !world_.paused(i) ? 1 : 0);
  if (running) world_.pause(i);
  return {};
}

SimHosts::Status SimHosts::resume(const std::string& node) {
  const int i = number(node);
  if (i >= 0 && world_.paused(i)) world_.resume(i);
  return {};
}

SimHosts::Status SimHosts::kill(const std::string& node) {
  const int i = number(node);
  if (i < 0) return {};
  measured(checkers::kKilledProcesses, world_.running(i) ? 1 : 0);
  if (world_.running(i)) on_exit_({node, 0, SIGKILL, true});
  RedisHost* redis = redis_of(node);
  redis != nullptr ? redis->kill_node() : world_.crash(i);
  if (forgetful_.count(i) > 0) world_.lose_disk(i);
  return {};
}

SimHosts::Status SimHosts::restart(const std::string& node) {
  const int i = number(node);
  if (i < 0) return {};
  RedisHost* redis = redis_of(node);
  without_redis_.erase(node);
  redis != nullptr ? redis->start_node() : world_.start(i);
  return {};
}

SimHosts::Status SimHosts::kill_storage(const std::string& node, bool lose_data) {
  RedisHost* redis = redis_of(node);
  measured(checkers::kKilledProcesses, redis != nullptr && without_redis_.insert(node).second ? 1 : 0);
  if (redis == nullptr) return {};
  if (lose_data) measure_loss_of_disk(number(node));
  redis->kill_redis(lose_data);
  return {};
}

SimHosts::Status SimHosts::restart_storage(const std::string& node) {
  without_redis_.erase(node);
  if (RedisHost* redis = redis_of(node)) redis->start_redis();
  return {};
}

SimHosts::Status SimHosts::set_storage(const std::string& node, Storage storage) {
  RedisHost* redis = redis_of(node);
  if (redis != nullptr && redis->inflict(storage)) measured(checkers::kKilledProcesses, 1);
  if (storage == Storage::kGood) measured(checkers::kFailedTries, redis == nullptr ? 0 : redis->take_failed_tries());
  evictions_asked_ = evictions_asked_ || storage == Storage::kEvicted;
  return storage == Storage::kUnplugged ? kill(node) : Status();
}

SimHosts::Measurements SimHosts::take_late_measurements() {
  if (!std::exchange(evictions_asked_, false)) return {};
  uint64_t evictions = 0;
  for (const auto& [node, redis] : redis_) evictions += redis->take_evictions();
  return {{std::string(checkers::kEvictions), evictions}};
}

void SimHosts::measure_loss_of_disk(int node) {
  uint64_t bytes = 0;
  if (node >= 0) {
    for (const StoredItem& item : world_.disk(node).image()) bytes += item.key.size() + item.value.size();
  }
  measured(checkers::kLostBytes, bytes);
}

SimHosts::Status SimHosts::lose_disks(const std::vector<std::string>& nodes) {
  for (const std::string& node : nodes) (void)kill(node);
  for (const std::string& node : nodes) {
    measure_loss_of_disk(number(node));
    if (const int i = number(node); i >= 0) world_.lose_disk(i);
    if (RedisHost* redis = redis_of(node)) redis->take_disk();
  }
  return {};
}

SimHosts::Status SimHosts::copy_disks(const std::vector<std::string>& nodes) {
  for (const std::string& node : nodes) {
    if (const int i = number(node); i >= 0) world_.copy_disk(i);
  }
  return {};
}

SimHosts::Status SimHosts::put_back_disks(const std::vector<std::string>& nodes) {
  for (const std::string& node : nodes) (void)kill(node);
  for (const std::string& node : nodes) {
    measure_loss_of_disk(number(node));
    if (const int i = number(node); i >= 0) world_.put_back_disk(i);
    if (RedisHost* redis = redis_of(node)) redis->take_disk();
  }
  return {};
}

SimHosts::Status SimHosts::lose_replies(const std::vector<std::string>& nodes) {
  silenced_.clear();
  for (const std::string& node : nodes) silenced_.insert(number(node));
  return {};
}

SimHosts::Status SimHosts::set_network(int lost_percent, int doubled_percent, bool disordered) {
  NetworkSetup setup = world_.network();
  setup.lost_percent = lost_percent;
  setup.doubled_percent = doubled_percent;
  setup.in_order = !disordered;
  world_.set_network(setup);
  const bool good = lost_percent == 0 && doubled_percent == 0 && !disordered;
  if (good) measured(checkers::kDisturbedMessages, world_.take_disturbed_messages());
  return {};
}

SimHosts::Status SimHosts::slow_links(const std::vector<nemesis::Cut>& links, int milliseconds) {
  const auto set = [this](const std::vector<nemesis::Cut>& all, Duration by) {
    for (const nemesis::Cut& link : all) {
      const int from = number(link.from);
      const int to = number(link.to);
      if (from >= 0 && to >= 0) world_.slow(from, to, by);
    }
  };
  set(slow_, Duration(0));
  set(links, std::chrono::milliseconds(milliseconds));
  slow_ = links;
  if (links.empty()) measured(checkers::kDelayedMessages, world_.take_delayed_messages());
  return {};
}

SimHosts::Status SimHosts::set_clock(const std::string& node, int skew_milliseconds, int drift_millionths) {
  const int i = number(node);
  if (i < 0) return {};
  const std::pair clock(skew_milliseconds, drift_millionths);
  const bool changed = std::exchange(clocks_[i], clock) != clock;
  if (clock != std::pair(0, 0)) measured(checkers::kChangedClocks, changed ? 1 : 0);  // a true clock is no fault
  world_.set_wall_skew(i, std::chrono::milliseconds(skew_milliseconds));
  world_.set_drift(i, drift_millionths);
  return {};
}

SimHosts::Status SimHosts::set_disk(const std::string& node, Disk disk) {
  constexpr int kSlowness = 100;  // times as long as usual: some ten to a hundred milliseconds
  const int i = number(node);
  if (i < 0) return {};
  world_.slow_down_disk(i, disk == Disk::kSlow ? kSlowness : 1);
  world_.break_disk(i, disk == Disk::kFailing ? "No space left on device" : "");
  world_.tear_disk(i, disk == Disk::kTorn);
  if (disk == Disk::kHung) {
    world_.hold_disk(i);
  } else {
    world_.release_disk(i);
  }
  if (disk == Disk::kGood) measured(checkers::kDisturbedWrites, world_.take_disturbed_writes(i));
  return {};
}

bool SimHosts::loses_reply(int node, uint64_t identity) {
  const bool lost = silenced_.count(node) > 0 && identity % kOneReplyOf == 0;
  lost_replies_ += lost ? 1 : 0;
  return lost;
}

}  // namespace harness::sim

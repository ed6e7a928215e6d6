#include "harness/simulation/world/sim_hosts.h"

#include <signal.h>

#include <cassert>
#include <utility>

#include "checkers/cluster/fault_effects.h"
#include "harness/dynamo/plugin/isolated_part.h"
#include "harness/dynamo/simulation/redis_host.h"
#include "node/runtime/command_line.h"

namespace harness::sim {

namespace {

constexpr uint64_t kOneReplyOf = 20;  // one reply in this many is lost, as on real hosts (harness/hosts/firewall.h)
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

RedisHost* SimHosts::redis_of(int node) const {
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
    world_.configure(node, std::move(options), [this, node, argv] { return program_(node, argv); });
    world_.start(node);
    return {};
  }
  if (host.ends_with(storage_of(""))) return {};  // a storage server is started together with its node
  std::vector<const char*> words;
  for (const std::string& word : argv) words.push_back(word.c_str());
  auto parsed = node::parse_command_line(static_cast<int>(words.size()), words.data());
  if (!parsed) return std::unexpected(parsed.error());
  auto* line = std::get_if<node::CommandLine>(&*parsed);
  const int node = number(host);
  if (line == nullptr || node < 0)
    return std::unexpected(std::string("this command line does not belong to a node of this simulation"));
  if (node::needs_real_files(line->options.bug))
    return std::unexpected(std::string("this planted bug cannot be simulated: run it without --sim"));
  if (!line->options.plugin_file.empty()) {
    const auto part = load_isolated_part(line->options.plugin_file);
    if (!part) return std::unexpected("--plugin: " + part.error());
    line->options.plug = *part;
  }
  if (line->storage == node::StorageKind::kRedis && redis_of(node) == nullptr) {
    redis_[node] = std::make_unique<RedisHost>(world_, node, node::redis_options(*line));
  }
  if (line->storage == node::StorageKind::kMemory) forgetful_.insert(node);
  world_.configure(node, std::move(line->options));
  restart(node);
  return {};
}

SimHosts::Status SimHosts::cut_power() {
  for (int node = 0; node < world_.size(); ++node) {
    kill(node);
    kill_storage(node, false);
  }
  return {};
}

void SimHosts::stop_all(std::chrono::milliseconds /*grace*/) { (void)cut_power(); }

nemesis::Applied SimHosts::apply(const nemesis::FaultEvent& event) {
  if (std::string why = why_not(event.action); !why.empty()) return std::unexpected(std::move(why));
  measurements_.clear();
  std::vector<int> nodes;
  for (const std::string& name : event.nodes) {
    if (const int node = number(name); node >= 0) nodes.push_back(node);
  }
  switch (event.action) {
    case Action::kPartition:
      set_cuts(event.cuts);
      break;
    case Action::kHeal:
      set_cuts({});
      measured(checkers::kDroppedPackets,
               world_.cut_messages() - std::exchange(reported_cut_messages_, world_.cut_messages()));
      break;
    case Action::kDropAcks:
      silenced_ = {nodes.begin(), nodes.end()};
      break;
    case Action::kPassAcks:
      silenced_.clear();
      measured(checkers::kLostReplies, std::exchange(lost_replies_, 0));
      break;
    case Action::kBadNetwork:
    case Action::kGoodNetwork:
      set_network(event);
      break;
    case Action::kSlowLinks:
    case Action::kFastLinks:
      slow_links(event.cuts, event.delay);
      break;
    case Action::kNarrowLinks:
    case Action::kWideLinks:
      narrow_links(event);
      break;
    case Action::kLoseMessages:
    case Action::kHoldMessages:
      intercept(event);
      break;
    case Action::kPassMessages:
      measured(checkers::kInterceptedMessages, world_.pass_messages());
      break;
    case Action::kLoseDisk:
    case Action::kOldDisk:
      for (const int node : nodes) kill(node);
      for (const int node : nodes) replace_disk(node, event.action == Action::kOldDisk);
      break;
    default:
      for (const int node : nodes) apply_to_node(event, node);
  }
  return std::exchange(measurements_, {});
}

void SimHosts::apply_to_node(const nemesis::FaultEvent& event, int node) {
  switch (event.action) {
    case Action::kPause:
      measured(checkers::kStoppedProcesses, world_.running(node) && !world_.paused(node) ? 1 : 0);
      if (world_.running(node)) world_.pause(node);
      return;
    case Action::kResume:
      if (world_.paused(node)) world_.resume(node);
      return;
    case Action::kKill:
      return kill(node);
    case Action::kCutPower:  // every simulated crash loses what was not synced
      kill(node);
      return kill_storage(node, false);
    case Action::kRestart:
      return restart(node);
    case Action::kCopyDisk:
      return world_.disk(node).keep_image();
    case Action::kKillStorage:
    case Action::kLoseStorage:
      return kill_storage(node, event.action == Action::kLoseStorage);
    case Action::kRestartStorage:
      without_redis_.erase(node);
      if (RedisHost* redis = redis_of(node)) redis->start_redis();
      return;
    case Action::kSkewClock:
    case Action::kDriftClock:
    case Action::kStrobeClock:
    case Action::kTrueClock:
      return set_clock(node, event);
    case Action::kCutClients:
      blocked_.emplace(node, 0);
      return;
    case Action::kAdmitClients:
      measured(checkers::kBlockedPackets, blocked_[node]);
      blocked_.erase(node);
      return;
    case Action::kSlowDisk:
    case Action::kHangDisk:
    case Action::kFailDisk:
    case Action::kFillDisk:
    case Action::kTearDisk:
    case Action::kGoodDisk:
      return set_disk(node, event.action, event.delay);
    case Action::kStallStorage:
    case Action::kLruStorage:
    case Action::kLazyStorage:
    case Action::kTightStorage:
    case Action::kGoodStorage:
    case Action::kEvictStorage:
    case Action::kUnplug:
      return spoil_storage(node, event.action);
    default:
      assert(false && "kSimulatedHosts must refuse the actions that have no case here");
  }
}

void SimHosts::set_cuts(const std::vector<nemesis::Cut>& cuts) {
  world_.network().heal();
  for (const nemesis::Cut& cut : cuts) {
    const int from = number(cut.from);
    const int to = number(cut.to);
    if (from >= 0 && to >= 0) world_.network().cut(from, to);
  }
}

void SimHosts::set_network(const nemesis::FaultEvent& event) {
  NetworkSetup setup = world_.network().setup();
  setup.lost_percent = event.lost_percent;
  setup.doubled_percent = event.doubled_percent;
  setup.in_order = !event.disordered;
  world_.network().set(setup);
  const bool good = event.lost_percent == 0 && event.doubled_percent == 0 && !event.disordered;
  if (good) measured(checkers::kDisturbedMessages, world_.network().take_disturbed());
}

void SimHosts::slow_links(const std::vector<nemesis::Cut>& links, Duration delay) {
  const auto set = [this](const std::vector<nemesis::Cut>& all, Duration by) {
    for (const nemesis::Cut& link : all) {
      const int from = number(link.from);
      const int to = number(link.to);
      if (from >= 0 && to >= 0) world_.network().slow(from, to, by);
    }
  };
  set(slow_, Duration(0));
  set(links, delay);
  slow_ = links;
  if (links.empty()) measured(checkers::kDelayedMessages, world_.network().take_delayed());
}

void SimHosts::narrow_links(const nemesis::FaultEvent& event) {
  std::set<NarrowLinks::Direction> directions;
  for (const nemesis::Cut& link : event.cuts) directions.emplace(number(link.from), number(link.to));
  world_.narrow_links().set(directions, event.kilobits_per_second);
  if (directions.empty()) measured(checkers::kThrottledPackets, world_.narrow_links().take_throttled());
}

void SimHosts::intercept(const nemesis::FaultEvent& event) {
  using Fate = Interceptor::Fate;
  Interceptor::Rule rule;
  rule.fate = event.action == Action::kLoseMessages ? Fate::kLose : Fate::kHold;
  if (event.message_type != nemesis::kAnyType) rule.type = event.message_type;
  for (const nemesis::Cut& link : event.cuts) rule.links.emplace(number(link.from), number(link.to));
  rule.once = event.once;
  world_.intercept(std::move(rule));
}

std::string SimHosts::busiest() const {
  const int node = world_.busiest();
  return node < 0 ? "" : world_.name_of(node);
}

void SimHosts::watch(const std::function<void(const SentMessage&)>& watcher) {
  if (!watcher) return world_.watch(nullptr);
  world_.watch([this, watcher](int from, int to, const node::Packet& packet) {
    if (from != to)
      watcher({{world_.name_of(from), world_.name_of(to)},
               world_.type_of(from, packet),
               world_.network().is_cut(from, to)});
  });
}

void SimHosts::kill(int node) {
  measured(checkers::kKilledProcesses, world_.running(node) ? 1 : 0);
  if (world_.running(node)) on_exit_({world_.name_of(node), 0, SIGKILL, true});
  RedisHost* redis = redis_of(node);
  redis != nullptr ? redis->kill_node() : world_.crash(node);
  if (forgetful_.count(node) > 0) world_.lose_disk(node);
}

void SimHosts::restart(int node) {
  RedisHost* redis = redis_of(node);
  without_redis_.erase(node);
  redis != nullptr ? redis->start_node() : world_.start(node);
}

void SimHosts::kill_storage(int node, bool lose_data) {
  RedisHost* redis = redis_of(node);
  measured(checkers::kKilledProcesses, redis != nullptr && without_redis_.insert(node).second ? 1 : 0);
  if (redis == nullptr) return;
  if (lose_data) measure_loss_of_disk(node);
  redis->kill_redis(lose_data);
}

void SimHosts::spoil_storage(int node, Action action) {
  RedisHost* redis = redis_of(node);
  if (redis != nullptr && redis->inflict(action)) measured(checkers::kKilledProcesses, 1);
  if (action == Action::kGoodStorage)
    measured(checkers::kFailedTries, redis == nullptr ? 0 : redis->take_failed_tries());
  evictions_asked_ = evictions_asked_ || action == Action::kEvictStorage;
  if (action == Action::kUnplug) kill(node);
}

nemesis::Measurements SimHosts::take_late_measurements() {
  if (!std::exchange(evictions_asked_, false)) return {};
  uint64_t evictions = 0;
  for (const auto& [node, redis] : redis_) evictions += redis->take_evictions();
  return {{std::string(checkers::kEvictions), evictions}};
}

void SimHosts::measure_loss_of_disk(int node) {
  uint64_t bytes = 0;
  for (const StoredItem& item : world_.disk(node).image()) bytes += item.key.size() + item.value.size();
  measured(checkers::kLostBytes, bytes);
}

void SimHosts::replace_disk(int node, bool by_copy) {
  measure_loss_of_disk(node);
  by_copy ? world_.put_back_disk(node) : world_.lose_disk(node);
  if (RedisHost* redis = redis_of(node)) redis->take_disk();
}

void SimHosts::set_clock(int node, const nemesis::FaultEvent& event) {
  const std::tuple clock(event.clock_skew, event.strobe_period, event.drift_millionths);
  const bool changed = std::exchange(clocks_[node], clock) != clock;
  const bool wrong = event.clock_skew.count() != 0 || event.drift_millionths != 0;
  if (wrong) measured(checkers::kChangedClocks, changed ? 1 : 0);
  world_.clock(node).set_skew(event.clock_skew, event.strobe_period);
  world_.set_drift(node, event.drift_millionths);
}

void SimHosts::set_disk(int node, Action action, Duration delay) {
  constexpr int kSlowness = 100;  // without a delay, a slow sync takes this many times as long: about 10 to 100 ms
  world_.slow_down_disk(node, action == Action::kSlowDisk && delay.count() == 0 ? kSlowness : 1, delay);
  const bool fails = action == Action::kFailDisk || action == Action::kFillDisk;
  world_.disk(node).breaks(fails ? "No space left on device" : "");
  world_.disk(node).tear(action == Action::kTearDisk);
  if (action == Action::kHangDisk) {
    world_.disk(node).hold(true);
  } else {
    world_.release_disk(node);
  }
  if (action == Action::kGoodDisk) measured(checkers::kDisturbedWrites, world_.disk(node).take_disturbed());
}

bool SimHosts::loses_reply(int node, uint64_t identity) {
  const bool lost = silenced_.count(node) > 0 && identity % kOneReplyOf == 0;
  lost_replies_ += lost ? 1 : 0;
  return lost;
}

bool SimHosts::blocks_packet(int node) {
  const auto cut = blocked_.find(node);
  if (cut != blocked_.end()) ++cut->second;
  return cut != blocked_.end();
}

}  // namespace harness::sim

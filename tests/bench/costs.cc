// Measures requests that are short, but concern a large record or leave work behind. Their cost must follow the bytes
// that they move. The nodes have a cap on their memory, so one that needs more ends, and its requests fail.
#include <fmt/format.h>
#include <sys/resource.h>

#include <algorithm>
#include <fstream>
#include <functional>
#include <thread>

#include "tests/bench/cluster.h"

namespace harness::bench {

namespace {

using Requests = std::vector<std::vector<std::string>>;

constexpr rlim_t kMemoryCapMib = 768;

Requests numbered(int count, const std::function<std::vector<std::string>(const std::string& number)>& request) {
  Requests requests;
  for (int i = 0; i < count; ++i) requests.push_back(request(std::to_string(i)));
  return requests;
}

Result<Servers> capped_nodes(const Scratch& scratch, Storage storage, const std::vector<std::string>& flags = {}) {
  Result<Servers> cluster = nodes(scratch, storage, kNodes, "", false, "", flags);
  if (!cluster) return cluster;
  const rlimit cap{kMemoryCapMib << 20, kMemoryCapMib << 20};
  for (const Server& node : cluster->processes) {
    if (prlimit(node.pid, RLIMIT_DATA, &cap, nullptr) != 0) return errno_error("cannot cap the memory of a node");
  }
  return cluster;
}

// The most memory that one of the nodes has had since the last call.
int64_t take_peak_mib(const Servers& cluster) {
  int64_t most = 0;
  for (const Server& node : cluster.processes) {
    std::ifstream status(fmt::format("/proc/{}/status", node.pid));
    std::string word;
    while (status >> word && word != "VmHWM:") continue;
    if (int64_t kib = 0; status >> kib) most = std::max(most, kib / 1024);
    std::ofstream(fmt::format("/proc/{}/clear_refs", node.pid)) << 5;
  }
  return most;
}

Result<void> prepare(const Servers& cluster, const Requests& requests) {
  const size_t failed = count_failures(cluster.ports[0], requests);
  if (failed > 0) return std::unexpected(fmt::format("{} of {} preparing requests failed", failed, requests.size()));
  return {};
}

void measure_pipeline(Table& table, const std::string& what, const Servers& cluster, const Requests& requests) {
  take_peak_mib(cluster);
  const int64_t memory = take_peak_mib(cluster);
  const double cpu = cluster.cpu();
  const size_t failed = count_failures(cluster.ports[0], requests);
  table.line(what, fmt::format("{:.2f} processor s", cluster.cpu() - cpu),
             fmt::format("{} MiB more memory, {} failed", take_peak_mib(cluster) - memory, failed));
}

Result<void> on_large_set(const Scratch& scratch, Table& table) {
  const auto cluster = capped_nodes(scratch, Storage::kLmdb);
  if (!cluster) return std::unexpected(cluster.error());
  const auto member = [](const std::string& n) -> std::vector<std::string> {
    return {"SADD", "set", fmt::format("{:>1000}", n), "TIMEOUT", "60000"};
  };
  if (auto done = prepare(*cluster, numbered(900, member)); !done) return done;
  for (const char* command : {"SADD", "SISMEMBER"}) {
    measure_pipeline(table, fmt::format("600 pipelined {}s on a set of 0.9 MB", command), *cluster,
                     numbered(600, [&](const std::string& n) {
                       return std::vector<std::string>{command, "set", n};
                     }));
  }
  return {};
}

Result<void> on_large_values(const Scratch& scratch, Table& table) {
  const auto cluster = capped_nodes(scratch, Storage::kMemory);
  if (!cluster) return std::unexpected(cluster.error());
  const auto value = [](const std::string& n) -> std::vector<std::string> {
    return {"SET", n, std::string(1 << 20, 'v'), "W", "3", "TIMEOUT", "60000"};
  };
  if (auto done = prepare(*cluster, numbered(300, value)); !done) return done;
  for (const char* command : {"EXISTS", "DEL"}) {
    measure_pipeline(table, fmt::format("300 pipelined {} of values of 1 MiB", command), *cluster,
                     numbered(300, [&](const std::string& n) {
                       return std::vector<std::string>{command, n};
                     }));
  }
  return {};
}

Result<void> after_long_timeouts(const Scratch& scratch, Table& table) {
  const auto cluster = capped_nodes(scratch, Storage::kMemory);
  if (!cluster) return std::unexpected(cluster.error());
  const auto cost = [&](const char* timeout_ms) {
    const double before = cluster->cpu();
    count_failures(cluster->ports[0], numbered(150'000, [&](const std::string& n) {
                     return std::vector<std::string>{"GET", n, "TIMEOUT", timeout_ms};
                   }));
    return cluster->cpu() - before;
  };
  const double before = cost("1000");
  cost("600000");
  table.line("cost of GETs after 150,000 with a long TIMEOUT", fmt::format("{:.2f}", cost("1000") / before),
             "relative to before");
  return {};
}

// The time runs from the last deletion. It includes up to one scan of all slots, which takes 8 s.
Result<void> erasing_tombstones(const Scratch& scratch, Table& table) {
  constexpr int kKeys = 200'000;
  const auto cluster = capped_nodes(scratch, Storage::kMemory, {"--reap-after", "12000", "--max-hint-age", "1000"});
  if (!cluster) return std::unexpected(cluster.error());
  const auto each_key = [](const std::vector<std::string>& command) {
    return numbered(kKeys, [&](const std::string& n) {
      std::vector<std::string> words = command;
      words.insert(words.begin() + 1, n);
      return words;
    });
  };
  if (auto done = prepare(*cluster, each_key({"SET", "v", "TIMEOUT", "60000"})); !done) return done;
  const Requests deletions = each_key({"DEL", "TIMEOUT", "60000"});
  const auto began = Clock::now();
  if (auto done = prepare(*cluster, deletions); !done) return done;
  const auto deleted = Clock::now();
  while (sum_of(*cluster, "records") > 0 && Clock::now() < deleted + std::chrono::minutes(1)) {
    std::this_thread::sleep_for(std::chrono::milliseconds(50));
  }
  const auto seconds = [](auto time) { return std::chrono::duration<double>(time).count(); };
  table.line("200,000 tombstones are gone after", fmt::format("{:.1f} s", seconds(Clock::now() - deleted)),
             fmt::format("{:.0f} left; --reap-after is 12 s, and one client made them in {:.1f} s",
                         sum_of(*cluster, "records") / kNodes, seconds(deleted - began)));
  return {};
}

// ---- Each of the following runs at a usual size, and at ten times that

// The processor time of one request, in microseconds.
Result<double> cost_of(const Servers& servers, const Requests& requests) {
  const double before = servers.cpu();
  if (auto done = prepare(servers, requests); !done) return std::unexpected(done.error());
  return (servers.cpu() - before) * 1e6 / static_cast<double>(requests.size());
}

// Redis has no carts, so CART.ADD is compared with its SADD. Each CART.ADD adds a tag, so the cart grows by half.
Result<void> on_growing_key(const Scratch& scratch, Table& table, int scale) {
  const int members = 960 * scale;
  const auto cluster = capped_nodes(scratch, Storage::kMemory), server = redis(scratch, false);
  if (!cluster || !server) return std::unexpected(cluster ? server.error() : cluster.error());
  const auto requests = [&](const std::string& command, int count) {
    return numbered(count, [&](const std::string& n) -> std::vector<std::string> {
      const std::string member = fmt::format("member:{}", std::stoi(n) % members);
      if (command == "CART.ADD") return {command, "cart", member, "1", "TIMEOUT", "60000"};
      return {command, "set", member};
    });
  };
  for (const auto& [servers, command] : {std::pair(&*cluster, "SADD"), {&*cluster, "CART.ADD"}, {&*server, "SADD"}}) {
    if (auto done = prepare(*servers, requests(command, members)); !done) return done;
  }
  for (const std::string command : {"SISMEMBER", "SADD", "CART.ADD"}) {
    const auto ours = cost_of(*cluster, requests(command, members / 2));
    const auto theirs = cost_of(*server, requests(command == "CART.ADD" ? "SADD" : command, 500'000));
    if (!ours || !theirs) return std::unexpected(ours ? theirs.error() : ours.error());
    table.line(fmt::format("pipelined {} at {} members", command, members), fmt::format("{:.0f} processor µs", *ours),
               fmt::format("{:.0f} times that of redis-server", *ours / *theirs));
  }
  return {};
}

Result<void> idle_with_tombstones(const Scratch& scratch, Table& table, int scale) {
  constexpr std::chrono::seconds kScan{10};  // a scan of all slots takes 8 s
  const int keys = 100'000 * scale;
  const auto cluster = capped_nodes(scratch, Storage::kMemory);
  if (!cluster) return std::unexpected(cluster.error());
  for (int part = 0; part < scale; ++part) {
    for (const bool deletes : {false, true}) {
      const auto request = [&](const std::string& n) -> std::vector<std::string> {
        const std::string key = fmt::format("{}:{}", part, n);
        if (deletes) return {"DEL", key, "TIMEOUT", "60000"};
        return {"SET", key, "v", "TIMEOUT", "60000"};
      };
      if (auto done = prepare(*cluster, numbered(keys / scale, request)); !done) return done;
    }
  }
  std::this_thread::sleep_for(kScan);
  const double before = cluster->cpu();
  std::this_thread::sleep_for(kScan);
  table.line(fmt::format("an idle node with {} tombstones", keys),
             fmt::format("{:.1f} %", 100 * (cluster->cpu() - before) / kScan.count() / kNodes), "of a processor");
  return {};
}

Result<void> with_a_dead_home(const Scratch& scratch, Table& table, int scale) {
  auto cluster = capped_nodes(scratch, Storage::kMemory);
  if (!cluster) return std::unexpected(cluster.error());
  cluster->processes.pop_back();
  std::this_thread::sleep_for(std::chrono::seconds(2));
  const Requests writes(100, {"SET", "key", std::string(100'000, 'v'), "TIMEOUT", "600000"});
  take_peak_mib(*cluster);
  const int64_t memory = take_peak_mib(*cluster);
  for (int part = 0; part < 10 * scale; ++part) {
    if (auto done = prepare(*cluster, writes); !done) return done;
  }
  table.line(fmt::format("{} SETs of 100 kB while a home is dead", 1000 * scale),
             fmt::format("{} MiB", take_peak_mib(*cluster) - memory), "more memory; their TIMEOUT is 10 minutes");
  return {};
}

Result<void> after_short_sessions(const Scratch& scratch, Table& table, int scale) {
  const int sessions = 3'000 * scale;
  const auto cluster = capped_nodes(scratch, Storage::kMemory);
  if (!cluster) return std::unexpected(cluster.error());
  std::this_thread::sleep_for(std::chrono::seconds(2));  // a new cluster makes no snapshot in its first second
  const auto increment = [](const std::string& n) -> std::vector<std::string> {
    return {"COUNTER.INCR", "counter", "1", "ID", n, "1", "1", "0", "TIMEOUT", "60000"};
  };
  measure_pipeline(table, fmt::format("{} sessions increment a counter once", sessions), *cluster,
                   numbered(sessions, increment));
  measure_pipeline(table, "  its snapshot", *cluster, {{"SNAPSHOT", "0", "16383", "0"}});
  return {};
}

}  // namespace

Result<void> costs(const Scratch& scratch, Table& table) {
  table.text(fmt::format("Each node may use {} MiB of memory.", kMemoryCapMib));
  for (const auto measure : {on_large_set, on_large_values, after_long_timeouts, erasing_tombstones}) {
    if (auto done = measure(scratch, table); !done) return done;
  }
  for (const auto measure : {on_growing_key, idle_with_tombstones, with_a_dead_home, after_short_sessions}) {
    for (const int scale : {1, 10}) {
      if (auto done = measure(scratch, table, scale); !done) return done;
    }
  }
  return {};
}

}  // namespace harness::bench

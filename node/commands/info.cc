#include "node/commands/info.h"

#include <algorithm>

#include "node/wire/command.h"

namespace node {

namespace {

std::string line(const std::string& name, const std::string& value) { return name + ":" + value + "\r\n"; }

std::string line(const std::string& name, uint64_t value) { return line(name, std::to_string(value)); }

std::string server(const Replica& replica, const std::string& address, Instant now) {
  const auto up = std::chrono::duration_cast<std::chrono::seconds>(now - replica.counters.since);
  return line("redis_mode", "cluster") + line("redis_version", kRedisVersion) + line("node", replica.options().name) +
         line("life", replica.incarnation().to_string()) + line("run_id", replica.incarnation().to_string()) +
         line("storage", replica.options().process.storage) + line("tcp_port", address.substr(address.rfind(':') + 1)) +
         line("uptime_in_seconds", static_cast<uint64_t>(up.count())) +
         line("uptime_in_days", static_cast<uint64_t>(up.count() / 86'400));
}

// The memory section of INFO. It counts only records and hints, which are nearly all of a node's memory.
std::string memory(const Replica& replica) {
  return line("used_memory", replica.records.bytes() + replica.hints.bytes()) + line("maxmemory", 0);
}

// The persistence section of INFO. It is constant, because the node has no background saves or log rewrites, and
// answers only after it has loaded its data.
std::string persistence() {
  return line("loading", 0) + line("rdb_bgsave_in_progress", 0) + line("aof_enabled", 0) +
         line("aof_rewrite_in_progress", 0);
}

// The lines of INFO about clients' traffic. Keys never expire and are never evicted, so expired_keys and evicted_keys
// are always 0.
std::string traffic_lines(const Replica& replica, const Traffic& traffic) {
  return line("total_connections_received", traffic.connections) + line("total_commands_processed", traffic.requests) +
         line("instantaneous_ops_per_sec", replica.meter.load().ops) + line("expired_keys", 0) +
         line("evicted_keys", 0);
}

std::string stats_lines(const Stats& stats) {
  std::string text;
  for (const auto& [name, value] : stats) text += line(name, std::to_string(value));
  return text;
}

std::string keyspace(const Replica& replica) {
  return line("db0", "keys=" + std::to_string(replica.records.size()) + ",expires=0,avg_ttl=0");
}

std::string command_stats(const Replica& replica) {
  std::string text;
  for (const auto& [name, stats] : replica.counters.commands) {
    const uint64_t calls = stats.microseconds.count();
    const std::string usec = std::to_string(stats.microseconds.sum());
    const std::string each = std::to_string(calls == 0 ? 0 : stats.microseconds.sum() / calls);
    text += line("cmdstat_" + to_lower(std::string(name)), "calls=" + std::to_string(calls) + ",usec=" + usec +
                                                               ",usec_per_call=" + each +
                                                               ",failed_calls=" + std::to_string(stats.failed));
  }
  return text;
}

std::string latency_stats(const Replica& replica) {
  std::string text;
  for (const auto& [name, stats] : replica.counters.commands) {
    const auto quantile = [&of = stats.microseconds](double share) { return std::to_string(of.quantile(share)); };
    text += line("latency_percentiles_usec_" + to_lower(std::string(name)),
                 "p50=" + quantile(0.5) + ",p99=" + quantile(0.99) + ",p99.9=" + quantile(0.999));
  }
  return text;
}

}  // namespace

std::string info(const Replica& replica, const Stats& stats, const Traffic& traffic, const std::string& address,
                 const Words& sections, Instant now) {
  const auto wants = [&sections](const std::string& title) {
    return std::any_of(sections.begin(), sections.end(),
                       [&](const std::string& section) { return to_upper(section) == to_upper(title); });
  };
  const bool all = sections.empty() || wants("all") || wants("default") || wants("everything");
  std::string text;
  const auto add = [&](const std::string& title, const std::string& lines) {
    if (all || wants(title)) text += (text.empty() ? "# " : "\r\n# ") + title + "\r\n" + lines;
  };
  add("Server", server(replica, address, now));
  add("Clients", line("connected_clients", traffic.clients) + line("blocked_clients", 0));
  add("Memory", memory(replica));
  add("Persistence", persistence());
  add("Stats", traffic_lines(replica, traffic) + stats_lines(stats));
  add("Replication", line("role", "master") + line("connected_slaves", 0));
  add("Cluster", line("cluster_enabled", 1));
  add("Keyspace", keyspace(replica));
  add("Commandstats", command_stats(replica));
  add("Latencystats", latency_stats(replica));
  return text;
}

}  // namespace node

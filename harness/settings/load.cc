#include <fmt/format.h>
#include <fmt/ranges.h>

#include <charconv>
#include <cmath>

#include "harness/settings/subjects.h"
#include "workloads/workload.h"

namespace harness {
namespace {

std::vector<FlagRow<workloads::Shape>> shape_flags() {
  using workloads::Shape;
  return {
      rows::number({"keys-a-slot", "COUNT", kLoadFlags,
                    "choose key names so that each group of this many keys is stored on the same replicas (default: "
                    "keys are placed at random)"},
                   &Shape::keys_a_slot),
      rows::number({"key-life", "COUNT", kLoadFlags,
                    "maximum operations on a key before a new key replaces it (default: a few hundred)"},
                   &Shape::key_life),
      rows::number({"items", "COUNT", kLoadFlags,
                    "number of different items that clients add to a cart or set, 1 or more (default: the workload's "
                    "full list of items)"},
                   &Shape::items),
      rows::number({"unidentified", "PERCENT", kLoadFlags,
                    "counters: percentage of increments that have no ID and are never retried (default 0)"},
                   &Shape::unidentified_percent),
      rows::number(
          {"max-txn-length", "COUNT", kLoadFlags, "maximum operations per transaction (default: random, up to 9)"},
          &Shape::txn_length),
      rows::number(
          {"max-writes-per-key", "COUNT", kLoadFlags,
           "transactions and kafka: maximum writes to a key before a new key replaces it (default: 16 for kafka)"},
          &Shape::writes_per_key),
  };
}

Checked check_shape(const RunSettings& s) {
  const auto only_if = [&s](bool fits, std::string_view flag, int value, std::string_view why) -> Checked {
    if (fits || value == 0) return {};
    return std::unexpected(fmt::format("--{} {} has no effect: the workload is {}, {}", flag, value, s.workload, why));
  };
  const DataType data = data_of(s);
  const workloads::KindUsage& usage = usage_of(data);
  if (auto fits = only_if(!has_isolation(data), "keys-a-slot", s.shape.keys_a_slot, "whose keys are numbers"); !fits)
    return fits;
  if (usage.has_accounts && (s.keys != 0 || s.shape.key_life != 0)) {
    return std::unexpected(std::string("--keys and --key-life have no effect: a bank always has the same accounts"));
  }
  return first_error(
      {only_if(has_items(data), "items", s.shape.items, "and only carts and sets have items"),
       only_if(usage.has_increments, "unidentified", s.shape.unidentified_percent,
               "and this flag is only for counters"),
       only_if(has_transactions(s), "max-txn-length", s.shape.txn_length, "and this flag is only for transactions"),
       only_if(has_transactions(s) || usage.has_logs, "max-writes-per-key", s.shape.writes_per_key,
               "and this flag is only for transactions and kafka"),
       check_range("max-txn-length", s.shape.txn_length, 0, 100),
       check_range("max-writes-per-key", s.shape.writes_per_key, 0, 1'000'000),
       check_range("keys", s.keys, 0, kMaxKeys), check_range("keys-a-slot", s.shape.keys_a_slot, 0, kMaxKeys),
       check_range("key-life", s.shape.key_life, 0, 1'000'000), check_range("items", s.shape.items, 0, 100),
       check_range("unidentified", s.shape.unidentified_percent, 0, 100)});
}

Checked check_retries(const RunSettings& s, const System& system) {
  const bool known = system.can(Capability::kOperationIds) || system.can(Capability::kRequestIds);
  if (known || !workloads::find_workload(s.workload)->retried) return {};
  return std::unexpected(
      fmt::format("workload {} retries increments, but {} cannot detect duplicate requests", s.workload, s.target));
}

Checked check_coordination(const RunSettings& s, const System& system) {
  if (!client_driven(s) || system.traits().routing != nullptr) return {};
  return std::unexpected(
      fmt::format("--coordination {}: the target is {}, whose clients cannot work out which nodes hold a key",
                  to_string(s.coordination), s.target));
}

Checked check_cart_layout(const RunSettings& s) {
  if (usage_of(data_of(s)).has_tags || s.cluster.cart_layout == workloads::CartLayout::kObject) return {};
  return std::unexpected(
      fmt::format("--cart-layout {} has no effect: the workload is {}", to_string(s.cluster.cart_layout), s.workload));
}

Checked check_age(const RunSettings& s, const System& system) {
  if (s.world.old_writes == 0) return {};
  if (!s.sim) return std::unexpected(std::string("--sim-aged needs --sim: only a simulated store can be aged"));
  if (!workloads::find_workload(s.workload)->ages)
    return std::unexpected(
        fmt::format("--sim-aged needs a workload whose keys are independent of each other, such as set or lin-kv, and "
                    "{} is not one",
                    s.workload));
  if (const std::string_view why = why_folders_do_not_suffice(s, system); !why.empty())
    return std::unexpected(
        fmt::format("--sim-aged needs a store whose data folders hold all its state, but {} {}", s.target, why));
  return check_range("sim-aged", s.world.old_writes, 0, kMaxOldWrites);
}

Checked check_padding(const RunSettings& s, const System& system) {
  if (s.cluster.value_padding == 0) return {};
  if (system.traits().folder.empty()) {
    const int room = system.traits().max_value_bytes - kLongestValue;
    if (room > 0 && rules_of(data_of(s)).siblings)
      return check_range("value-padding", s.cluster.value_padding, 0, room);
    return std::unexpected(std::string("--value-padding needs a target file, or registers of the built-in store"));
  }
  if (!usage_of(data_of(s)).has_strings)
    return std::unexpected(std::string("--value-padding needs a workload of registers, sets, logs or queues"));
  return check_range("value-padding", s.cluster.value_padding, 0, 1 << 20);
}

Checked check_no_load(const RunSettings& s) {
  if (!s.no_load || (s.programs.scenario.empty() && (!s.schedule || s.schedule->operations.empty()))) return {};
  return std::unexpected(
      std::string("--no-load cannot be combined with a scenario, or a schedule that lists operations"));
}

Checked check_rate(double rate) {
  if (std::isnan(rate)) return std::unexpected(std::string("rate nan is not a number"));
  if (rate < 0) return std::unexpected(fmt::format("rate must be at least 0, not {}", rate));
  if (rate > 1e6) return std::unexpected(fmt::format("rate {} exceeds 1000000", rate));
  return {};
}

}  // namespace

std::vector<RunFlag> load_flags() {
  std::vector<RunFlag> table = {
      rows::duration({"time-limit", "TIME", kLoadFlags, "how long the workload runs (default 20s)"},
                     &RunSettings::time_limit),
      rows::number({"rate", "OPS", kLoadFlags, "total operations per second; 0 is unlimited (default 200)"},
                   &RunSettings::rate, rows::kAlwaysWritten),
      rows::choice({"no-load", "", kLoadFlags,
                    "send no operations before the final reads, to watch what the nodes do by themselves"},
                   &RunSettings::no_load, true),
      {.name = "concurrency",
       .argument = "COUNT",
       .group = kLoadFlags,
       .help = "number of clients; 2n means two per node (default 2n)",
       .read = [](RunSettings& s, const std::string& typed) -> Checked {
         const auto clients = parse_concurrency(typed, s.nodes);
         if (!clients) return std::unexpected(clients.error());
         s.concurrency = *clients;
         return {};
       },
       .write = [](const RunSettings& s) { return rows::Written(std::to_string(s.concurrency)); }},
      rows::number(
          {"send-ahead", "PERCENT", kLoadFlags,
           "with --sim: percentage of writes behind which the client pipelines a read, a removal or a write of "
           "the same key (default 0)"},
          &RunSettings::send_ahead),
      rows::number({"keys", "COUNT", kLoadFlags, "number of keys in use at a time (default: two per client)"},
                   &RunSettings::keys),
  };
  rows::append(table,
               std::vector{rows::number({"value-padding", "BYTES", kLoadFlags,
                                         "make the strings in registers this much longer; for a target file also those "
                                         "in sets, logs and queues (default 0)"},
                                        &ClusterSettings::value_padding)},
               &RunSettings::cluster);
  rows::append(table, shape_flags(), &RunSettings::shape);
  table.push_back(rows::one_of({"coordination", "WHO", kLoadFlags,
                                "server: each client sticks to one node, which coordinates its requests; client: each "
                                "request goes directly to a replica of its key (default server)"},
                               &RunSettings::coordination, "coordination"));
  return table;
}

std::string_view why_folders_do_not_suffice(const RunSettings& s, const System& system) {
  if (!s.cluster.survives_kill()) return "does not promise to keep its data when all nodes restart";
  if (!s.cluster.roles.empty()) return "has roles, whose jobs may keep files elsewhere";
  return system.traits().images ? "runs from an image, which may keep files elsewhere" : "";
}

Checked check_load(const RunSettings& s, const System& system) {
  return first_error({check_cart_layout(s), check_time("time-limit", s.time_limit, Millis(100), kMaxTimeLimit),
                      check_range("concurrency", s.concurrency, 1, kMaxConcurrency),
                      check_range("send-ahead", s.send_ahead, 0, 100), check_rate(s.rate), check_no_load(s),
                      check_padding(s, system), check_age(s, system), check_shape(s), check_retries(s, system),
                      check_coordination(s, system)});
}

std::expected<int, std::string> parse_concurrency(const std::string& text, int nodes) {
  int number = 0;
  auto [rest, error] = std::from_chars(text.data(), text.data() + text.size(), number);
  std::string_view unit(rest, static_cast<size_t>(text.data() + text.size() - rest));
  if (error == std::errc::result_out_of_range || number > kMaxConcurrency) {
    return std::unexpected(fmt::format("concurrency must be at most {1}, not {0}", text, kMaxConcurrency));
  }
  if (error != std::errc() || !(unit.empty() || unit == "n") || number < 1) {
    return std::unexpected(
        fmt::format("concurrency \"{}\": expected a number of clients, or 2n for two per node", text));
  }
  return unit == "n" ? number * nodes : number;
}

}  // namespace harness

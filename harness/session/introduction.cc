#include "harness/session/introduction.h"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <unistd.h>

#include <climits>

#include "checkers/explain.h"
#include "harness/base/duration.h"
#include "harness/base/privileges.h"
#include "harness/report/text.h"
#include "harness/session/results/store.h"
#include "harness/settings/calm_start.h"

namespace harness {

std::string title_of(const RunSettings& settings) {
  if (!settings.programs.scenario.empty()) return settings.workload + " in a scenario";
  if (settings.nemeses == std::vector<std::string>{"none"})
    return settings.workload +
           (settings.schedule && !settings.schedule->faults.empty() ? " under scheduled faults" : " without faults");
  return fmt::format("{} under {}", settings.workload, fmt::join(settings.nemeses, ", "));
}

// What the store must survive, by the same guarantees as the checkers use. The built-in store describes that itself.
static std::string durability_text(const RunSettings& settings) {
  const std::optional<checkers::Guarantees> declared = declared_guarantees(settings);
  if (!declared) return "";
  if (declared->survives_kill) return ", and to keep data across crashes";
  const int spare = declared->spare_disks(settings.nodes);
  if (spare == 0) return ", but not required to keep data across crashes";
  return spare == 1 ? ", also if one node crashes and loses its memory"
                    : fmt::format(", also if {} nodes crash and lose their memory", spare);
}

std::string cluster_text(const RunSettings& settings, const System& system) {
  if (!settings.cluster.roles.empty()) {
    const bool has_only_rules = rules_of(data_of(settings)).opaque && !settings.cluster.linearizable();
    return fmt::format("{} of {}, {}", fmt::join(node_names(settings), ", "), system.name(),
                       has_only_rules ? "expected to keep its rules"
                                      : system.describe(settings.cluster, data_of(settings)).front().text);
  }
  return fmt::format("{} {} of {}, {}{}", settings.nodes, settings.nodes == 1 ? "node" : "nodes",
                     settings.cluster.program.empty() ? std::string(system.name()) : "your program",
                     system.describe(settings.cluster, data_of(settings)).front().text, durability_text(settings));
}

std::string rate_text(const RunSettings& settings) {
  if (settings.no_load) return "no operations";
  return settings.rate > 0 ? fmt::format("{} operations a second in total", settings.rate)
                           : "as fast as they are answered";
}

namespace {

std::string clients_text(const RunSettings& settings) {
  if (!settings.programs.scenario.empty())
    return fmt::format("{}, directed by the scenario for up to {}", checkers::count(settings.concurrency, "client"),
                       to_flag(settings.time_limit));
  const size_t listed = settings.schedule ? settings.schedule->operations.size() : 0;
  const std::string load =
      listed == 0 ? rate_text(settings) : checkers::count(static_cast<int64_t>(listed), "scheduled operation");
  const Millis calm = calm_start_of(settings).length;
  return fmt::format("{}, {}, for {}{}{}", checkers::count(settings.concurrency, "client"), load,
                     to_flag(settings.time_limit),
                     calm > Millis(0) ? fmt::format(", after {} in which the first writes settle", to_flag(calm)) : "",
                     client_driven(settings) ? ", each operation sent directly to a replica of its key" : "");
}

}  // namespace

// A container's host name is its id, unless the user has chosen another.
std::string redis_cli_text() {
  char container[HOST_NAME_MAX + 1] = {};
  ::gethostname(container, HOST_NAME_MAX);
  return in_container() ? fmt::format("docker exec -it {} redis-cli", container) : "redis-cli";
}

std::string ports_text(const Hosts& hosts) {
  std::vector<std::string> ports;
  for (const Host& host : hosts.hosts()) {
    if (host.outside_port != 0) ports.push_back(fmt::format("{} {}", host.name, host.outside_port));
  }
  return ports.empty() ? "" : fmt::format("{} -p PORT   ({})", redis_cli_text(), fmt::join(ports, ", "));
}

std::string dashboard_text(const std::string& url, const std::string& listen, std::string_view flag) {
  if (!in_container()) return url;
  const int port = std::atoi(url.substr(url.rfind(':') + 1).c_str());
  const bool is_on_loopback = listen.empty() || listen.starts_with("127.") || listen.starts_with("[::1]");
  return fmt::format("{0}   inside this container; from outside, only {1} -p 127.0.0.1:{2}:{2}{3}", url,
                     is_on_loopback ? "if you start it with" : "if it was started with", port,
                     is_on_loopback ? fmt::format(" and give {} 0.0.0.0:{}", flag, port) : "");
}

void print_introduction(Terminal& terminal, const RunSettings& settings, const System& system, const Hosts& hosts,
                        const std::filesystem::path& directory) {
  const ClusterSettings& c = settings.cluster;
  terminal.print_line("");
  terminal.print_line(terminal.paint(Colour::kBold, title_of(settings)) + fmt::format(", seed {}", c.seed));
  std::vector<Fact> facts;
  for (const auto& [label, text, is_detail] : system.describe(c, data_of(settings))) {
    if (settings.verbose || !is_detail) facts.push_back({label, text});
  }
  facts.front() = {"cluster", cluster_text(settings, system)};
  facts.insert(facts.end(), {{"hosts", hosts.describe()}, {"clients", clients_text(settings)}});
  if (settings.sim && settings.world.old_writes > 0)
    facts.push_back(
        {"age", "the store has taken " + checkers::count(settings.world.old_writes, "write") + " before this run"});
  if (!tour_of(settings).empty())
    facts.push_back(
        {"tour", "at the end, the store must accept writes without any one of " + checkers::join(tour_of(settings))});
  if (!settings.verbose) return print_facts(terminal, facts);
  facts.insert(facts.end(),
               {{"look inside", system.traits().serves_outside ? ports_text(hosts) : ""}, {"store", shown(directory)}});
  print_facts(terminal, facts);
  const checkers::TestInfo test = test_info(settings, system);
  print_promises(terminal, test.promises, test);
  terminal.print_line("");
}

}  // namespace harness

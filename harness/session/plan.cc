#include "harness/session/plan.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "harness/base/duration.h"
#include "harness/report/text.h"
#include "harness/session/store.h"

namespace harness {

std::string title_of(const RunSettings& settings) {
  return fmt::format("{} under {}", settings.workload, fmt::join(settings.nemeses, ", "));
}

std::string cluster_text(const RunSettings& settings, const System& system) {
  return fmt::format("{} {} of {}, {}", settings.nodes, settings.nodes == 1 ? "node" : "nodes", system.name(),
                     system.describe(settings.cluster, data_of(settings)).front().second);
}

namespace {

std::string clients_text(const RunSettings& settings) {
  const std::string rate = settings.rate > 0 ? fmt::format("{} operations a second together", settings.rate)
                                             : "as fast as they are answered";
  return fmt::format("{}, {}, for {}{}", settings.concurrency, rate, to_flag(settings.time_limit),
                     client_driven(settings) ? ", each operation to a home of its key" : "");
}

}  // namespace

std::string doors_text(const Hosts& hosts) {
  std::vector<std::string> doors;
  for (const Host& host : hosts.hosts()) {
    if (host.outside_port != 0) doors.push_back(fmt::format("{} {}", host.name, host.outside_port));
  }
  return doors.empty() ? "" : fmt::format("redis-cli -p PORT   ({})", fmt::join(doors, ", "));
}

void print_plan(Terminal& terminal, const RunSettings& settings, const System& system, const Hosts& hosts,
                const std::filesystem::path& directory, const std::vector<checkers::Promise>& promises) {
  const ClusterSettings& c = settings.cluster;
  terminal.print_line("");
  terminal.print_line(terminal.paint(Colour::kBold, title_of(settings)) + fmt::format(", seed {}", c.seed));
  std::vector<Fact> facts;
  for (const auto& [label, text] : system.describe(c, data_of(settings))) facts.push_back({label, text});
  facts.front() = {"cluster", cluster_text(settings, system)};
  facts.insert(facts.end(), {{"hosts", hosts.describe()},
                             {"clients", clients_text(settings)},
                             {"look inside", system.traits().serves_outside ? doors_text(hosts) : ""},
                             {"store", shown(directory)}});
  print_facts(terminal, facts);
  print_promises(terminal, promises);
  terminal.print_line("");
}

}  // namespace harness

#include "harness/session/up.h"

#include <fmt/format.h>

#include <algorithm>

#include "harness/base/scratch.h"
#include "harness/base/signals.h"
#include "harness/browser/dashboard/dashboard.h"
#include "harness/report/text.h"
#include "harness/session/plan.h"
#include "harness/session/session.h"

namespace harness {

tl::expected<void, RunError> up(RunSettings settings, const System& system, const std::string& listen,
                                Terminal& terminal) {
  if (system.can(Capability::kStandardStreams)) {
    return tl::unexpected(RunError{
        kBadArguments, fmt::format("up: nodes of {} are asked through their standard input alone", system.name())});
  }
  if (system.can(Capability::kMembership))
    settings.cluster.spares = std::clamp(kMaxNodes - settings.nodes, 0, kSpareHosts);
  settings.dashboard = listen;

  const Scratch scratch("up");
  const auto made = Session::create(settings, system,
                                    {.nodes = scratch.path(), .title = "A cluster to play with", .playground = true});
  if (!made) return tl::unexpected(made.error());
  Session& session = **made;
  if (auto started = session.start_nodes(); !started) return started;

  const Hosts& hosts = session.environment().hosts;
  terminal.print_line("");
  print_facts(terminal, {{"cluster", cluster_text(settings, system)},
                         {"hosts", hosts.describe()},
                         {"look inside", system.traits().serves_outside ? doors_text(hosts) : ""},
                         {"dashboard", session.dashboard()->url()}});
  terminal.print_line("\n  It stays up until ctrl-C, and leaves nothing behind.");
  session.environment().loop.run_until(Signals::interrupted);
  session.stop_nodes();
  return {};
}

}  // namespace harness

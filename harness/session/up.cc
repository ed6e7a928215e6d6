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

tl::expected<void, RunError> up(RunSettings settings, const System& system, const std::string& listen, bool with_load,
                                Terminal& terminal) {
  if (system.can(Capability::kStandardStreams)) {
    return tl::unexpected(RunError{
        kBadArguments,
        fmt::format("up: nodes of {} talk only through standard input and output; use harness run", system.name())});
  }
  if (system.traits().membership != nullptr)
    settings.cluster.spares = std::clamp(kMaxNodes - settings.nodes, 0, kSpareHosts);
  settings.dashboard = listen;

  const Scratch scratch("up");
  const auto made = Session::create(settings, system,
                                    {.nodes = scratch.path(), .title = "A cluster to play with", .playground = true});
  if (!made) return tl::unexpected(made.error());
  Session& session = **made;
  session.recorder().discard_records();
  if (auto started = session.start_nodes(); !started) return started;
  if (with_load) session.phases().clients().start();

  const Hosts& hosts = session.environment().hosts;
  terminal.print_line("");
  print_facts(terminal, {{"cluster", cluster_text(settings, system)},
                         {"hosts", hosts.describe()},
                         {"load", with_load ? fmt::format("{}, {}", settings.workload, rate_text(settings)) : ""},
                         {"look inside", system.traits().serves_outside ? ports_text(hosts) : ""},
                         {"dashboard", session.dashboard()->url()}});
  terminal.print_line("\n  It stays up until ctrl-C, and leaves nothing behind.");
  session.environment().loop.run_until(Signals::interrupted);
  session.phases().clients().abandon("the cluster is stopped");
  session.stop_nodes();
  return {};
}

}  // namespace harness

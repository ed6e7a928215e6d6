#include "harness/session/up.h"

#include <fmt/format.h>

#include <CLI/CLI.hpp>
#include <algorithm>
#include <string_view>

#include "harness/base/signals.h"
#include "harness/cli/command.h"

namespace harness {

namespace {

constexpr const char* kUpExamples = R"(Examples
  harness up
      Five nodes. The dashboard shows the ring, what each node holds and which
      nodes it sees as down. Cut the network there, kill nodes, add some, write
      to both sides and see what is left.
  harness up --workload counter --rate 500
      With clients that work from the start. Without these flags, a button
      starts them.
  harness up --nodes 3 --replicas 2 --strict
  harness up --listen 127.0.0.1:9000
)";

// The flags of `harness run` that `up` takes too.
constexpr std::string_view kUpFlags[] = {
    "workload",        "rate",     "concurrency", "target", "bug",  "nodes",   "replicas", "read-quorum",
    "write-quorum",    "sloppy",   "strict",      "merge",  "ring", "storage", "no-hints", "no-anti-entropy",
    "request-timeout", "memory-mb"};

int up_command(const TypedFlags& flags, const std::string& listen) {
  auto system = system_of(flags);
  if (!system) return complain(kBadArguments, system.error());
  auto settings = settings_of(flags, **system);
  if (!settings) return complain(kBadArguments, settings.error());
  if (!settings->ssh.hosts.empty()) {
    return complain(kBadArguments,
                    "up runs its nodes on this machine; for other hosts use run --dashboard --keep-running");
  }
  const bool with_load = flags.contains("rate") || flags.contains("workload") || flags.contains("concurrency");
  const Signals signals;
  Terminal terminal(stdout);
  try {
    const auto ended = up(std::move(*settings), **system, listen, with_load, terminal);
    return ended ? 0 : complain(ended.error().exit_code, ended.error().message);
  } catch (const std::exception& error) {
    return complain(kHarnessFailed, fmt::format("failed: {}", error.what()));
  }
}

}  // namespace

CarryOut add_up(CLI::App& app) {
  struct Typed {
    TypedFlags flags;
    std::string listen;
  };
  auto typed = std::make_shared<Typed>();
  app.footer(kUpExamples);
  add_run_flags(app, typed->flags, [](const RunFlag& flag) {
    return std::find(std::begin(kUpFlags), std::end(kUpFlags), flag.name) != std::end(kUpFlags);
  });
  app.add_option("--listen", typed->listen,
                 "where the dashboard is (default 127.0.0.1:8420, or the next free port; port 0: any)")
      ->type_name("IP:PORT")
      ->group("Output");
  return [typed] { return up_command(typed->flags, typed->listen); };
}

}  // namespace harness

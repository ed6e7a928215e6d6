#include <fmt/format.h>

#include <CLI/CLI.hpp>
#include <filesystem>

#include "harness/base/event_loop.h"
#include "harness/base/signals.h"
#include "harness/browser/serve/site.h"
#include "harness/cli/command.h"
#include "harness/report/text.h"
#include "harness/session/run.h"
#include "harness/session/store.h"

namespace harness {

namespace {

constexpr const char* kServeExamples = R"(Examples
  harness serve
      The runs in the folder store, newest first, each with its verdict, its
      report and its files.
  harness serve --store /var/lib/runs --listen 127.0.0.1:9000
)";

int serve_command(const std::string& store, const std::string& listen) {
  if (std::error_code error; !std::filesystem::is_directory(store, error))
    return complain(kBadArguments, fmt::format("--store: there is no folder {}", store));
  auto listener = http::Listener::open(listen);
  if (!listener) return complain(kBadArguments, "--listen: " + listener.error());
  const Signals signals;
  EventLoop loop;
  Runs runs(store);
  http::Server server(loop.base(), std::move(*listener));
  add_runs(server, runs, store);
  Terminal terminal(stdout);
  print_facts(terminal, {{"store", shown(std::filesystem::absolute(store))}, {"in a browser", server.url()}});
  terminal.print_line("\n  Until ctrl-C.");
  loop.run_until(Signals::interrupted);
  return 0;
}

}  // namespace

CarryOut add_serve(CLI::App& app) {
  struct Typed {
    std::string store = "store";
    std::string listen;
  };
  auto typed = std::make_shared<Typed>();
  app.footer(kServeExamples);
  app.option_defaults()->multi_option_policy(CLI::MultiOptionPolicy::TakeLast);
  app.add_option("--store", typed->store, "folder of the runs")->type_name("DIR")->capture_default_str();
  app.add_option("--listen", typed->listen,
                 "where to serve them (default 127.0.0.1:8420, or the next free port; port 0: any)")
      ->type_name("IP:PORT");
  return [typed] { return serve_command(typed->store, typed->listen); };
}

}  // namespace harness

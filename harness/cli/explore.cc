// The command `harness explore`.
#include <fmt/format.h>

#include <algorithm>

#include "checkers/verdict.h"
#include "harness/base/duration.h"
#include "harness/base/signals.h"
#include "harness/cli/command.h"
#include "harness/cli/flags.h"
#include "harness/cli/options.h"
#include "harness/cli/results.h"
#include "harness/dynamo/explore/explore.h"
#include "harness/report/terminal.h"
#include "harness/session/run.h"

namespace harness {

namespace {

struct ExploreFlags {
  std::string bug;  // "all" prints a table of all planted bugs
  std::string workload = "counter";
  int nodes = 3;
  std::string script = "w =";
  std::string fault = "crash";
  std::optional<size_t> states;
  SteadyClock::time_point deadline;
  bool json = false;
};

constexpr size_t kFewStates = 3'000;  // with --bug all, the most states to explore in each test case

std::string counted(size_t number) { return with_commas(static_cast<int64_t>(number)); }

std::string none(node::Bug bug) {
  const std::string_view why = why_not_shown(bug);
  return why.empty() ? "not found in these cases" : fmt::format("not found: {}", why);
}

checkers::Value to_value(const Explored& explored) {
  checkers::Value value;
  value.set("states", static_cast<int64_t>(explored.states));
  value.set("complete", explored.complete);
  value.set("steps", checkers::List(explored.steps.begin(), explored.steps.end()));
  value.set("violation", explored.violation.empty() ? checkers::Value() : checkers::Value(explored.violation));
  return value;
}

// Prints, for each deliberately planted bug, the smallest test case that reveals it.
int explore_all(const ExploreFlags& flags, Terminal& terminal) {
  const size_t most_states = flags.states.value_or(kFewStates);
  checkers::List results;
  constexpr const char* kRow = "  {:<25} {:>9} {:>6} {:>7}  {}";
  terminal.print_line(fmt::format(kRow, "bug", "states", "depth", "events", "smallest case that exposes it"));
  bool stopped = false;
  for (const node::BugName& bug : node::all_bugs()) {
    size_t states = 0, depth = 0;
    const ExploreSettings* shown_by = nullptr;
    Explored explored;
    for (const ExploreSettings& each : tiny_cases()) {
      ExploreSettings settings = each;
      settings.bug = bug.bug;
      settings.most_states = most_states;
      settings.deadline = flags.deadline;
      explored = explore(settings);
      if (SteadyClock::now() >= flags.deadline)
        return complain(kNoVerdict, "the time ran out before all bugs were tried; raise --time");
      if (Signals::interrupted())
        return complain(kNoVerdict, "interrupted before all bugs were tried; run the command again");
      states += explored.states;
      depth = std::max(depth, explored.depth);
      stopped = stopped || (explored.violation.empty() && !explored.complete);
      if (explored.violation.empty()) continue;
      shown_by = &each;
      break;
    }
    checkers::Value result = to_value(explored);
    result.set("bug", bug.name);
    result.set("states", static_cast<int64_t>(states));
    if (shown_by != nullptr) result.set("case", to_text(*shown_by));
    if (shown_by == nullptr) result.set("why_not", none(bug.bug));
    results.push_back(std::move(result));
    terminal.print_line(shown_by == nullptr ? fmt::format(kRow, bug.name, counted(states), depth, "", none(bug.bug))
                                            : fmt::format(kRow, bug.name, counted(states), explored.depth,
                                                          explored.events, to_text(*shown_by)));
  }
  terminal.print_line("");
  terminal.print_line(
      "  " +
      wrap(fmt::format(
               "states: total visited over all cases tried; depth: number of steps to the violation or, if none was "
               "found, the greatest depth reached; events: how many of those steps are operations or faults{}",
               stopped ? fmt::format("; at most {} states were tried per case (--states)", counted(most_states)) : ""),
           2));
  if (flags.json) print_json(std::move(results));
  return 0;
}

int explore_command(const ExploreFlags& flags) {
  Signals signals;
  Terminal terminal(flags.json ? stderr : stdout);
  if (flags.bug == "all") return explore_all(flags, terminal);
  ExploreSettings settings;
  const auto workload = parse_enum<TinyWorkload>("workload", flags.workload);
  if (!workload) return complain(kBadArguments, workload.error());
  settings.workload = *workload;
  settings.nodes = flags.nodes;
  settings.deadline = flags.deadline;
  settings.most_states = flags.states.value_or(settings.most_states);
  const auto script = parse_script(flags.script, flags.nodes);
  if (!script) return complain(kBadArguments, "--script " + script.error());
  settings.script = *script;
  const auto fault = parse_fault(flags.fault);
  if (!fault) return complain(kBadArguments, fault.error());
  settings.fault = *fault;
  if (auto valid = validate(settings); !valid) return complain(kBadArguments, valid.error());
  const auto& bugs = node::all_bugs();
  if (const auto bug = std::ranges::find(bugs, flags.bug, &node::BugName::name); bug != bugs.end()) {
    settings.bug = bug->bug;
  } else if (!flags.bug.empty()) {
    return complain(
        kBadArguments,
        fmt::format("unknown bug \"{}\"; harness list bugs shows them, and --bug all tries each", flags.bug));
  }
  const Explored explored = explore(settings);
  if (flags.json) print_results(to_value(explored));
  const std::string states = counted(explored.states);
  if (explored.violation.empty()) {
    terminal.print_line(
        explored.complete
            ? fmt::format("  ✓ no violation in any of the {} reachable states of {}", states, to_text(settings))
            : fmt::format("  no violation in the first {} states of {}; raise {} to explore the rest", states,
                          to_text(settings), SteadyClock::now() >= flags.deadline ? "--time" : "--states"));
    return explored.complete ? 0 : 2;
  }
  terminal.print_line(fmt::format(
      "  ✗ the shortest path to a violation has {} steps ({} states explored):", explored.steps.size(), states));
  for (size_t i = 0; i < explored.steps.size(); ++i) {
    terminal.print_line(fmt::format("    {:>2}  {}", i + 1, explored.steps[i]));
  }
  terminal.print_line("        " + wrap("then " + explored.violation, 8));
  return 1;
}

}  // namespace

CarryOut add_explore(CLI::App& app) {
  auto flags = std::make_shared<ExploreFlags>();
  ExploreFlags& f = *flags;
  app.footer(R"(Examples
  harness explore
      Explore an increment, its retry, and a crash.
  harness explore --workload set --script "w1 r3" --fault none \
    --bug repair-with-first-reply
  harness explore --bug all
      Show which planted bugs can be found, and in how few steps.

This command tries every order of the operations, message deliveries, disk syncs
and one fault, shortest sequences first. There is one key, stored on every node,
with strict quorums and W = R = 2. A script has one to four operations, which
start in the order given: w (write), = (retry that write), r (read). A digit
after an operation selects its node; by default the nodes take turns. Time does
not advance, so hints, timeouts, anti-entropy and membership changes are not
explored.
)");
  add_value(app, "--bug", "NAME", f.bug,
            "plant a bug in every node; see harness list bugs. With all, try each bug in turn");
  add_value(app, "--workload", "NAME", f.workload, "counter, register, set or cart");
  add_count(app, "--nodes", f.nodes, 2, 3, "number of nodes");
  app.add_option("--script", f.script,
                 "1 to 4 operations, separated by spaces: w (write), r (read), = (retry the write); \"w1 r3\" writes "
                 "on node 1, then reads on node 3 (default \"w =\": a write and its retry)")
      ->type_name("TEXT");
  add_value(app, "--fault", "NAME", f.fault, "none, crash, lose-disk or clock; injected at most once, on one node");
  add_value(app, "--states", "COUNT", f.states,
            "maximum number of states (default 200,000; with --bug all, 3,000 per case)")
      ->check(from_one_to(1'000'000'000));
  add_deadline(app, f.deadline);
  add_json_flag(app, f.json);
  return [flags] { return explore_command(*flags); };
}

}  // namespace harness

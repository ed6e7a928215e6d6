// harness matrix: the anomalies that clients see in each mode of the store, under each kind of fault.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <set>

#include "checkers/verdict.h"
#include "harness/base/checks.h"
#include "harness/base/comma_list.h"
#include "harness/base/duration.h"
#include "harness/base/shell.h"
#include "harness/base/signals.h"
#include "harness/cli/command.h"
#include "harness/cli/options.h"
#include "harness/dynamo/search/anomalies.h"
#include "harness/dynamo/system/settings.h"
#include "harness/report/advice.h"
#include "harness/report/terminal.h"
#include "harness/session/run.h"
#include "harness/settings/worlds.h"
#include "harness/systems/all.h"

namespace harness {

namespace {

struct MatrixFlags {
  std::string target = "dynamo";
  std::string workload = "all";
  std::string nemesis = "none,partition,kill,pause,lose-disk";  // each nemesis gets its own table
  int seeds = 3;
  uint64_t seed = 1;
  std::string time_limit = "20s";
  SteadyClock::time_point deadline;
  bool json = false;
};

struct Variant {
  std::string workload;
  std::string name;
  std::vector<Flag> flags;  // the flags of `harness run` other than the workload

  std::string title() const { return workload + ", " + name; }
};

// The modes of each workload, from the weakest to the strongest.
const std::vector<Variant>& modes() {
  static const Flag strict{"strict", ""}, plain{"plain", ""};
  static const std::vector<Variant> all = {
      {"cart", "last-write-wins", {{"merge", "last-write-wins"}}},
      {"cart", "union", {{"merge", "union"}}},
      {"cart", "observed-remove", {}},
      {"cart", "observed-remove, by item", {{"cart-layout", "segregated"}}},
      {"cart", "observed-remove, strict", {strict}},
      {"counter", "repeats counted", {{"bug", "double-increment"}}},
      {"counter", "identified", {}},
      {"counter", "identified, strict", {strict}},
      {"register", "R=W=1", {strict, plain, {"read-quorum", "1"}, {"write-quorum", "1"}}},
      {"register", "sloppy", {plain}},
      {"register", "sloppy, siblings", {}},
      {"register", "R+W>N", {strict, plain}},
      {"register", "R+W>N, siblings", {strict}},
      {"register", "linearizable", {{"lin", ""}}},
  };
  return all;
}

// The modes of another store: its own settings, and others for each flag that its target file passes on.
std::vector<Variant> modes_of(const System& system) {
  const auto has = [](const std::vector<std::string>& all, std::string_view one) {
    return std::ranges::count(all, one) > 0;
  };
  const std::vector<std::string>& passed = system.traits().passed_flags;
  std::vector<Variant> all;
  for (const std::string workload : {"cart", "counter", "register", "set", "g-set"}) {
    if (!has(system.traits().data, workload)) continue;
    const ClusterSettings& own = system.settings_for(workload);
    for (const std::string merge : {"last-write-wins", "union", "observed-remove"}) {
      if (usage_of(workloads::data_of(workload)).has_tags && has(passed, "merge") && merge != to_string(own.merge))
        all.push_back({workload, merge, {{"merge", merge}}});
    }
    for (const int quorum : std::set{1, majority(own.replicas)}) {
      if (!has(passed, "read-quorum") || !has(passed, "write-quorum") || own.linearizable()) break;
      const std::string size = std::to_string(quorum);
      if (quorum != own.read_quorum || quorum != own.write_quorum)
        all.push_back({workload, "R=W=" + size, {{"read-quorum", size}, {"write-quorum", size}}});
    }
    all.push_back({workload, "as it is", {}});
  }
  return all;
}

std::expected<Played, RunError> play_on_real_nodes(const TypedFlags& flags, const RunSettings& /*settings*/,
                                                   const System& /*system*/) {
  TypedFlags typed = flags;
  typed["json"] = "";  // all text for people then goes to standard error
  const ChildResult run = run_command_in_child(typed, /*captured=*/true);
  if (run.end != ChildResult::End::kVerdict)
    return std::unexpected(RunError{kHarnessFailed, "a run failed:" + run.errors});
  return judge_stored_run(run.results["run"]["directory"].string());
}

// Which runs the matrix of a store has, and where they take place.
struct MatrixPlan {
  std::vector<Variant> rows;
  std::vector<Flag> flags;  // of every run
  std::string_view place;
  std::expected<Played, RunError> (*play)(const TypedFlags&, const RunSettings&, const System&);
};

MatrixPlan plan_of_matrix(const MatrixFlags& flags, const System& system) {
  const Flag time_limit{"time-limit", flags.time_limit};
  if (flags.target != "dynamo")
    return {
        modes_of(system), {{"target", flags.target}, {"rate", "100"}, time_limit}, "on real nodes", play_on_real_nodes};
  return {modes(),
          {{"nemesis-interval", "2s"}, {"rate", "400"}, time_limit, {"sim", ""}},
          "in simulation",
          [](const TypedFlags&, const RunSettings& settings, const System& store) { return play(settings, store); }};
}

std::vector<Flag> flags_of(const Variant& mode, const std::string& nemesis, const MatrixPlan& plan) {
  std::vector<Flag> all = {{"workload", mode.workload}};
  all.insert(all.end(), mode.flags.begin(), mode.flags.end());
  all.push_back({"nemesis", nemesis});
  all.insert(all.end(), plan.flags.begin(), plan.flags.end());
  return all;
}

struct Cell {
  AnomalyCounts counts;
  int runs = 0;
  int64_t judged = 0;   // the runs whose verdict is not unknown
  std::string broken;   // a guarantee that the mode violated, or empty
  std::string refused;  // why the mode cannot be run under the nemesis; empty if it can
};

std::expected<RunSettings, std::string> settings_with(const TypedFlags& typed, const System& system) {
  auto settings = settings_of(typed, system);
  if (!settings) return settings;
  auto drawn = nemesis::draw_schedule(nemesis_settings(*settings));
  if (!drawn) return std::unexpected(drawn.error());
  return settings;
}

// Runs the seeds of one mode under one nemesis, while there is time. Returns an error only if the harness itself fails.
std::expected<Cell, std::string> cell_of(TypedFlags typed, const MatrixFlags& flags, const MatrixPlan& plan,
                                         const System& system) {
  Cell cell;
  for (; cell.runs < flags.seeds && SteadyClock::now() < flags.deadline; ++cell.runs) {
    const uint64_t seed = flags.seed + static_cast<uint64_t>(cell.runs);
    typed["seed"] = std::to_string(seed);
    auto settings = settings_with(typed, system);
    if (!settings) {
      cell.refused = settings.error();
      return cell;
    }
    auto played = plan.play(typed, *settings, system);
    if (!played) return std::unexpected(played.error().message);
    cell.judged += played->judgement.verdict != checkers::Verdict::kUnknown;
    cell.counts += count_anomalies(*played, *settings);
    if (cell.broken.empty() && settings->cluster.dynamo.bug.empty() && !played->failures.empty())
      cell.broken = fmt::format("{} (--seed {})", to_text(played->failures.front()), seed);
  }
  return cell;
}

std::string percent(const Frequency& tally) {
  if (tally.of == 0) return "";
  if (tally.count == 0) return "0";
  const double share = 100.0 * static_cast<double>(tally.count) / static_cast<double>(tally.of);
  return share < 0.1 ? "< 0.1 %" : fmt::format("{:.1f} %", share);
}

constexpr int kModeColumns = 31;
constexpr int kAnomalyColumns = 11;

std::string heading(const std::string& first) {
  std::string line = "  " + pad(first, kModeColumns);
  for (const AnomalyInfo& info : all_anomalies()) line += pad_left(info.name, kAnomalyColumns);
  return line;
}

std::string row(const Terminal& terminal, const Variant& mode, const Cell& cell) {
  std::string line = "  " + pad(mode.title(), kModeColumns);
  if (!cell.refused.empty()) return line + terminal.paint(Colour::kDim, "  " + for_this_command(cell.refused));
  for (const AnomalyInfo& info : all_anomalies()) {
    const Frequency& tally = cell.counts[info.anomaly];
    const bool met = tally.count > 0 && info.anomaly != Family::kAvailability;
    line += terminal.paint(met ? Colour::kRed : Colour::kNone, pad_left(percent(tally), kAnomalyColumns));
  }
  if (cell.judged == 0) line += "\n" + terminal.paint(Colour::kDim, "    the verdict of every run was unknown");
  if (!cell.broken.empty()) line += "\n" + terminal.paint(Colour::kRed, "    violates its guarantee: " + cell.broken);
  return line;
}

checkers::Value to_value(const Variant& mode, const std::string& nemesis, const std::vector<Flag>& flags,
                         const Cell& cell) {
  std::vector<std::string> arguments;
  for (const Flag& flag : flags) {
    arguments.push_back("--" + flag.name);
    if (!flag.value.empty()) arguments.push_back(flag.value);
  }
  checkers::Value value;
  value.set("mode", mode.title());
  value.set("nemesis", nemesis);
  value.set("command", fmt::format("{} run {}", program_name(), command_of(arguments)));
  for (const AnomalyInfo& info : all_anomalies()) {
    const Frequency& tally = cell.counts[info.anomaly];
    if (tally.of == 0) continue;
    checkers::Value counted;
    counted.set("count", tally.count);
    counted.set("of", tally.of);
    value.set(info.name, std::move(counted));
  }
  if (cell.refused.empty() && cell.judged == 0) value.set("unknown", true);
  if (!cell.broken.empty()) value.set("broken", cell.broken);
  if (!cell.refused.empty()) value.set("refused", cell.refused);
  return value;
}

int matrix_command(const MatrixFlags& flags) {
  auto system = make_system(flags.target, node_program());
  if (!system) return complain(kBadArguments, system.error());
  const MatrixPlan plan = plan_of_matrix(flags, **system);
  std::vector<Variant> rows = plan.rows;
  if (rows.empty() || !check_feature(Feature::kTargetCheck, world_of(**system, /*simulated=*/false), flags.target))
    return complain(
        kBadArguments,
        fmt::format("--target {}: matrix needs a target file with carts, counters, registers or sets", flags.target));
  std::set<std::string> workloads;
  for (const Variant& mode : rows) workloads.insert(mode.workload);
  std::erase_if(rows,
                [&flags](const Variant& mode) { return flags.workload != "all" && mode.workload != flags.workload; });
  if (rows.empty())
    return complain(kBadArguments,
                    fmt::format("--workload \"{}\": choose from {}, all", flags.workload, fmt::join(workloads, ", ")));
  const std::vector<std::string> nemeses = comma_list(flags.nemesis);
  for (const std::string& nemesis : nemeses) {  // checks all names before the first run starts
    if (auto known = check_name("nemesis", nemesis, nemesis::all_nemeses()); !known) return refuse_flags(known.error());
  }
  if (auto valid = parse_duration(flags.time_limit); !valid)
    return complain(kBadArguments, "--time-limit: " + valid.error());

  Signals signals;
  Terminal terminal(flags.json ? stderr : stdout);
  checkers::List cells;
  int64_t broken = 0, judged = 0;
  bool is_late = false;
  terminal.print_line(fmt::format("  each row is {} runs of {} {}, starting at seed {}", flags.seeds, flags.time_limit,
                                  plan.place, flags.seed));
  for (const std::string& nemesis : nemeses) {
    terminal.print_line("");
    terminal.print_line(terminal.paint(Colour::kDim, heading(nemesis)));
    for (const Variant& mode : rows) {
      const std::vector<Flag> of_run = flags_of(mode, nemesis, plan);
      if (terminal.interactive()) terminal.show_status("  " + mode.title() + " …");
      auto cell = cell_of(as_typed(of_run), flags, plan, **system);
      terminal.clear_status();
      if (Signals::interrupted())
        return complain(kNoVerdict, "interrupted before the matrix was complete; run the command again");
      if (!cell) return complain(kHarnessFailed, cell.error());
      broken += !cell->broken.empty();
      judged += cell->judged;
      is_late = cell->refused.empty() && cell->runs < flags.seeds;
      if (is_late && cell->broken.empty()) break;  // figures from fewer runs are not shown, unless a run has failed
      terminal.print_line(row(terminal, mode, *cell));
      cells.push_back(to_value(mode, nemesis, of_run, *cell));
    }
    if (is_late) break;
  }
  terminal.print_line("");
  for (const AnomalyInfo& info : all_anomalies())
    terminal.print_line("  " + pad(info.name, 12) + wrap(std::string(info.what), 14, Terminal::kTextColumns - 14));
  if (flags.json) Terminal(stdout).print_line(checkers::to_json(checkers::Value(std::move(cells))));
  const int code = checkers::exit_code(checkers::verdict_of(broken, is_late ? 0 : judged));
  return is_late ? complain(code, "the time ran out before the matrix was complete; raise --time, or lower --runs")
                 : code;
}

}  // namespace

CarryOut add_matrix(CLI::App& app) {
  auto flags = std::make_shared<MatrixFlags>();
  MatrixFlags& f = *flags;
  app.footer(R"(Examples
  harness matrix
      Run every mode without faults, and under partitions, kills, pauses and
      lost disks.
  harness matrix --workload register --nemesis partition,clock --runs 20
  harness matrix --target couchdb --workload cart --nemesis partition --runs 1
      Use real runs, with the merges and quorums that the target file supports.

For each mode, the table shows the percentage of operations that saw an anomaly,
allowed or not, and the percentage that got no answer. A cell is empty if the
workload cannot have that anomaly. The exit code is 1 if a mode violated its
guarantee.
)");
  add_value(app, "--target", "SYSTEM", f.target,
            "the store to test: a target file or a name from harness list systems");
  add_value(app, "--workload", "NAME", f.workload, "cart, counter, register or all");
  add_value(app, "--nemesis", "LIST", f.nemesis, "faults, separated by commas; see harness list nemeses");
  add_count(app, "--runs", f.seeds, 1, 10'000, "number of runs for each mode and fault");
  add_value(app, "--seed", "NUMBER", f.seed, "the first seed");
  add_value(app, "--time-limit", "TIME", f.time_limit, "how long the workload runs in each run");
  add_deadline(app, f.deadline);
  add_json_flag(app, f.json);
  return [flags] { return matrix_command(*flags); };
}

}  // namespace harness

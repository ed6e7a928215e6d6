#include "harness/cli/fuzz_setup.h"

#include <fmt/format.h>

#include <CLI/CLI.hpp>
#include <algorithm>
#include <thread>
#include <utility>

#include "harness/base/comma_list.h"
#include "harness/base/duration.h"
#include "harness/base/printable.h"
#include "harness/base/shell.h"
#include "harness/cli/command.h"
#include "harness/cli/flags.h"
#include "harness/cli/spellings.h"
#include "harness/cli/test.h"
#include "harness/settings/subjects.h"

namespace harness {
namespace {

constexpr std::chrono::milliseconds kDefaultSearchTime{60'000};

Checked take_duration(TypedFlags& flags, const char* name, auto& into) {
  const std::string text = take_flag(flags, name).value_or("");
  if (text.empty()) return {};
  const auto duration = parse_duration(text);
  if (!duration) return std::unexpected(fmt::format("--{}: {}", name, duration.error()));
  into = *duration;
  return {};
}

// Returns the name of a flag that sets a limit, or "".
std::string limit_in(const TypedFlags& flags) {
  const auto last =
      std::find_if(flags.rbegin(), flags.rend(), [](const auto& flag) { return flag.first.starts_with("require-"); });
  return last == flags.rend() ? "" : last->first;
}

// With --bin, flags mean what they mean to `harness test`. What they leave open is still chosen at random.
Checked follow_test(SwarmFrame& frame, std::vector<std::string>& notes) {
  TypedFlags& flags = frame.flags;
  TypedFlags typed = flags;
  typed["workload"] = frame.workload;
  typed["nemesis"] = "pause";  // --nemesis-interval is translated only beside a nemesis
  if (frame.time_limit) typed["time-limit"] = to_flag(*frame.time_limit);
  const auto test = test_as_run(typed);
  if (!test) return std::unexpected(test.error());
  const TypedFlags& run = test->flags;
  const auto adopt = [&](const char* name) { return run.contains(name) && flags.emplace(name, run.at(name)).second; };
  for (const auto& [flag, why] : test->ignored) {
    flags.erase(flag);
    notes.push_back(why);
  }
  if (adopt("no-load")) flags.erase("rate");
  if (take_flag(flags, "nemesis-interval") && adopt("nemesis-interval") && !frame.time_limit && adopt("time-limit")) {
    notes.push_back(
        fmt::format("with --nemesis-interval, each run lasts {} unless --time-limit is given", run.at("time-limit")));
  }
  const bool has_nodes = take_flag(flags, "nodes").has_value();
  if (has_nodes) {
    for (const char* rule : {"nodes", "as-maelstrom", "first-node", "topology", "request-timeout", "convergence-limit"})
      adopt(rule);
    notes.emplace_back("--nodes also selects the names, topology, timeouts and rules of harness test");
    if (flags["nodes"] == "1" && std::erase(frame.nemeses, "partition") > 0) {
      if (frame.nemeses.empty()) frame.nemeses = {"none"};
      notes.emplace_back(kNoPartitionOfOne);
    }
  }
  // The limits of a challenge hold for its own network only.
  const std::string limit = limit_in(flags);
  if (!limit.empty() && (has_nodes || limit != "require-availability") && adopt("sim-latency"))
    notes.push_back(fmt::format("with --{}, the network has the latencies of harness test, and no random ones", limit));
  return {};
}

// Checks that all of `frame` fits together. Otherwise draw_swarm(), which picks random settings until they are valid,
// would loop forever.
Checked check_frame(const SwarmFrame& frame, const SearchStrategy& strategy) {
  if (!frame.workloads.empty() || !frame.beside_all.empty()) {
    for (const std::string& workload : frame.workloads.empty() ? std::vector{frame.workload} : frame.workloads) {
      SwarmFrame part = frame;
      part.workload = workload;
      part.workloads = part.beside_all = {};
      if (auto fits = check_frame(part, strategy); !fits) return fits;
      part.nemeses = frame.beside_all;
      if (auto fits = part.nemeses.empty() ? Checked() : check_frame(part, strategy); !fits) return fits;
    }
    return {};
  }
  auto sample = strategy.sample(frame, {{"sim", ""}, {"seed", "0"}, {"bin", command_of(frame.program)}});
  if (!sample) return std::unexpected(sample.error());
  sample->cluster.spares = spares_needed(*sample);
  if (auto valid = validate(*sample, strategy.system()); !valid) return valid;
  if (auto obeyed = check_typed_flags(frame.flags, *sample, strategy.system()); !obeyed) return obeyed;
  sample->nemesis_interval = kShortestInterval;
  if (auto schedule = nemesis::draw_schedule(nemesis_settings(*sample)); !schedule)
    return std::unexpected(schedule.error());
  if (can_draw_swarm(frame, strategy)) return {};
  return std::unexpected(
      std::string("no fault can be scheduled with these flags: try a longer --time-limit, or more nodes"));
}

std::expected<SwarmFrame, std::string> frame_of(TypedFlags flags, std::vector<std::string>& notes) {
  SwarmFrame frame;
  const auto take = [&flags](const char* name) { return take_flag(flags, name).value_or(""); };
  frame.target = take("target");
  frame.program = words_of(take("bin"));
  frame.bug = take("bug");
  frame.plugin_file = take("mend");
  frame.workload = take("workload");
  if (frame.workload.find(',') != std::string::npos) frame.workloads = comma_list(frame.workload);
  if (!frame.workloads.empty()) frame.workload = frame.workloads.front();
  frame.nemeses = comma_list(take("nemesis"));
  if (std::ranges::count(frame.nemeses, "none") == 0 && std::erase(frame.nemeses, "all") > 0)
    frame.beside_all = std::exchange(frame.nemeses, {});
  if (const std::string name = take("mode"); !name.empty()) {
    const auto mode = parse_enum<Mode>("mode", name);
    if (!mode) return std::unexpected(mode.error());
    frame.mode = *mode;
    if (*mode == Mode::kLin && frame.workload.empty() && frame.program.empty()) frame.workload = "register";
  }
  if (auto taken = take_duration(flags, "time-limit", frame.time_limit); !taken) return std::unexpected(taken.error());
  if (take_flag(flags, "tour")) frame.has_tours = true;
  if (take_flag(flags, "no-tour")) {
    if (frame.has_tours) return std::unexpected(std::string("--tour and --no-tour exclude each other"));
    frame.has_tours = false;
  }
  frame.flags = std::move(flags);
  if (frame.program.empty()) return frame;
  if (!frame.workloads.empty()) return std::unexpected(std::string("a search with --bin takes only one workload"));
  return follow_test(frame, notes).transform([&frame] { return frame; });
}

}  // namespace

std::expected<FuzzSetup, std::string> setup_of_seeds(TypedFlags typed) {
  FuzzSetup setup;
  for (const char* name : {"target", "bin", "workload", "nemesis", "mode", "bug", "mend", "time-limit"}) {
    if (typed.contains(name) && typed.at(name).empty()) typed.erase(name);
  }
  auto system = system_of(typed);
  if (!system) return std::unexpected(system.error());
  setup.system = std::move(*system);
  setup.strategy = search_strategy(*setup.system);

  // No node is available or fast while it is paused, so a limit would fail under faults that the user has not chosen.
  const std::string limit = typed.contains("bin") ? limit_in(typed) : "";
  if (!limit.empty() && typed.emplace("nemesis", "none").second) {
    setup.notes.push_back(fmt::format(
        "with --{}, no faults are injected unless you name them: add --nemesis partition, or --nemesis all", limit));
  }
  // Searches can be merged if their arguments are equal, so defaults are left out.
  std::erase_if(typed, [&limit](const auto& flag) {
    return flag.second == "all" && (flag.first == "workload" || (flag.first == "nemesis" && limit.empty()));
  });
  if (!typed.contains("bin") && typed.contains("target") && typed.at("target") == "dynamo") typed.erase("target");
  setup.arguments = arguments_of(kOfSeeds, typed);

  setup.settings.independent = take_flag(typed, "independent").has_value();
  setup.settings.shrink_time = setup.strategy->shrink_time();
  auto frame = frame_of(std::move(typed), setup.notes);
  if (!frame) return std::unexpected(frame.error());
  if (auto fits = check_frame(*frame, *setup.strategy); !fits) return std::unexpected(fits.error());
  setup.settings.frame = std::move(*frame);
  return setup;
}

Checked read_search_flags(TypedFlags flags, CampaignSettings& settings) {
  const auto count = [&flags](const char* name) { return std::stoi(take_flag(flags, name).value_or("0")); };
  settings.runs = count("runs");
  if (settings.runs == 0) settings.time = kDefaultSearchTime;
  settings.jobs = count("jobs");
  if (settings.jobs == 0) settings.jobs = static_cast<int>(std::max(1u, std::thread::hardware_concurrency()));
  settings.first_only = settings.first_class_only = flags.contains("first-only");
  const auto from = parse_origin(flags["from"]);
  if (!from) return std::unexpected("--from: " + defused(from.error()));
  settings.from = *from;
  const auto known = KnownFindings::read(flags["known"]);
  if (!known) return std::unexpected(known.error());
  settings.known = *known;
  RunSettings first;
  const Checked read = read_flags({{"seed", flags["seed"]}}, first);
  settings.first_seed = first.cluster.seed;
  return first_error(
      {read, take_duration(flags, "time", settings.time), take_duration(flags, "shrink-time", settings.shrink_time)});
}

std::expected<FuzzSetup, std::string> fuzz_setup_of(const std::vector<std::string>& arguments) {
  TypedFlags flags;
  CLI::App app;
  app.set_help_flag();
  add_flags(app, kOfSeeds, flags);
  if (auto parsed = parse_arguments(app, in_own_spelling(app, arguments)); !parsed)
    return std::unexpected(parsed.error());
  return setup_of_seeds(std::move(flags));
}

}  // namespace harness

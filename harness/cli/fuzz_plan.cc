#include "harness/cli/fuzz_plan.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "harness/base/duration.h"
#include "harness/base/printable.h"
#include "harness/base/signals.h"
#include "harness/cli/command.h"
#include "harness/report/advice.h"
#include "harness/report/text.h"
#include "harness/search/fuzz/episodes.h"

namespace harness {
namespace {

void print_tours(Terminal& terminal, const Pace& pace) {
  std::map<std::vector<std::string>, std::vector<std::string>> workloads;  // by tour
  for (const auto& [workload, nodes] : pace.tours) workloads[nodes].push_back(workload);
  for (const auto& [nodes, names] : workloads) {
    const std::string under = workloads.size() > 1 ? fmt::format("under {}, ", fmt::join(names, ", ")) : "";
    const std::string text =
        nodes.empty() ? "a new cluster accepted no write while any one node was cut off, so seeds have no tour"
                      : fmt::format("a new cluster works without any one of {}, so seeds end with a tour of these",
                                    fmt::join(nodes, ", "));
    terminal.print_line("  " + wrap(under + text, 4, terminal.width()));
  }
}

}  // namespace

// What the flags leave open is taken from the settings that the first seeds will have.
void print_plan(Terminal& terminal, const FuzzSetup& setup) {
  constexpr int64_t kMaxSeeds = 200;
  const CampaignSettings& settings = setup.settings;
  const SwarmFrame& frame = settings.frame;
  std::set<std::string> workloads(frame.workloads.begin(), frame.workloads.end());
  std::set<std::string> nemeses(frame.nemeses.begin(), frame.nemeses.end());
  const bool is_open = frame.workload.empty() || frame.nemeses.empty();
  if (!frame.workload.empty()) workloads.insert(frame.workload);
  nemeses.insert(frame.beside_all.begin(), frame.beside_all.end());
  const int64_t seeds = !is_open ? 0 : settings.runs == 0 ? kMaxSeeds : std::min(settings.runs, kMaxSeeds);
  for (int64_t i = 0; i < seeds && !Signals::interrupted(); ++i) {
    const RunSettings run = draw_swarm(frame, *setup.strategy, settings.first_seed + static_cast<uint64_t>(i));
    workloads.insert(run.workload);
    nemeses.merge(nemeses_of(run));
  }
  if (nemeses.size() > 1) nemeses.erase("none");
  print_facts(terminal, {{"workloads", fmt::format("{}", fmt::join(workloads, ", "))},
                         {"faults", fmt::format("{}", fmt::join(nemeses, ", "))}});
  for (const std::string& what : setup.strategy->left_out(frame))
    print_facts(terminal, {{"not tested", for_this_command(what)}});
  for (const std::string& note : setup.notes) print_facts(terminal, {{"note", note}});
  const bool could_have_episodes = setup.strategy->learns() || frame.pace.election > Millis(0);
  if (const std::string flag = flag_against_episodes(frame); could_have_episodes && !flag.empty()) {
    print_facts(terminal,
                {{"note", fmt::format("with --{}, faults come as in harness run, and not in aimed episodes", flag)}});
  }
}

void print_pace(Terminal& terminal, const SwarmFrame& frame) {
  const Pace& pace = frame.pace;
  if (const size_t sites = pace.crash_sites.size(); sites > 0) {
    terminal.print_line(fmt::format("  a first run showed {} {} of crash points, which the seeds try in turn", sites,
                                    sites == 1 ? "kind" : "kinds"));
  }
  if (pace.clients > 0) {
    terminal.print_line(fmt::format(
        "  by what they cost in a first run, an episode gets about {} operations from {} clients", pace.operations,
        frame.flags.contains("concurrency") ? frame.flags.at("concurrency") : std::to_string(pace.clients)));
  }
  if (pace.starts_formed)
    terminal.print_line("  the first start is slow, so most seeds begin from the data folders of a formed cluster");
  print_tours(terminal, pace);
  if (pace.alone) terminal.print_line("  the store also works with one node, so some seeds crash such a node");
  for (const auto& [wrapper, program] : pace.wrappers) {
    print_facts(terminal,
                {{"note", defused(fmt::format("{} is a wrapper, which makes each of its starts slower. Name {} in the "
                                              "target file, or put its folder first on the PATH",
                                              wrapper, program))}});
  }
  if (pace.start + pace.election == Millis(0)) return;
  std::vector<std::string> parts;
  for (const auto& [what, time] :
       {std::pair("start", pace.start), {"elect a leader", pace.election}, {"recover", pace.recovery}}) {
    if (time > Millis(0)) parts.push_back(fmt::format("{} to {}", to_text(time), what));
  }
  terminal.print_line(fmt::format("  in a run without faults, the program took {}", fmt::join(parts, ", ")));
  if (pace.election == Millis(0) || pace.takeover.empty()) return;
  parts.clear();
  for (const auto& [type, is_sent] : pace.takeover) parts.push_back((is_sent ? "sends " : "gets ") + type);
  terminal.print_line(
      "  " + wrap(fmt::format("on taking over, a new leader {}", fmt::join(parts, ", ")), 4, terminal.width()));
}

}  // namespace harness

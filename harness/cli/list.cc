#include <fmt/format.h>
#include <fmt/ranges.h>

#include <CLI/CLI.hpp>
#include <algorithm>
#include <fstream>
#include <iterator>

#include "checkers/verdict.h"
#include "harness/base/nearest.h"
#include "harness/cli/command.h"
#include "harness/cli/results.h"
#include "harness/dynamo/system/bugs.h"
#include "harness/hosts/actions/injector.h"
#include "harness/hosts/kind.h"
#include "harness/report/terminal.h"
#include "harness/session/run.h"
#include "harness/systems/all.h"
#include "harness/systems/system.h"
#include "nemesis/nemesis.h"
#include "workloads/workload.h"

namespace harness {

namespace {

struct Entry {
  std::string name;
  std::string what;
  checkers::Map more = {};
};
template <typename Infos>
std::vector<Entry> entries(const Infos& infos) {
  std::vector<Entry> all;
  for (const auto& info : infos) all.push_back({std::string(info.name), std::string(info.what)});
  return all;
}
std::vector<Entry> nemeses() {
  std::vector<Entry> all = entries(nemesis::all_nemeses());
  for (Entry& entry : all) {
    const nemesis::Nemesis& listed = *nemesis::find_nemesis(entry.name);
    if (!nemesis::why_impossible(listed, kRealHosts.why_not).empty()) {
      entry.what += " (only with --sim)";
    } else if (const std::string why = nemesis::why_impossible(listed, why_not_on_this_machine); !why.empty()) {
      entry.what += fmt::format(" (not available for real nodes on this machine: {})", why);
    } else if (!nemesis::why_impossible(listed, kSimulatedHosts.why_not).empty()) {
      entry.what += " (not with --sim)";
    }
  }
  return all;
}
std::vector<Entry> bugs() {
  std::vector<Entry> all;
  for (const BugInfo& bug : all_bugs()) {
    all.push_back({std::string(bug.name),
                   std::string(bug.what),
                   {{"checker", bug.checker}, {"command", command_for(bug)}, {"seed", bug.seed}}});
  }
  return all;
}
std::vector<Entry> checkers_of_all() {
  std::vector<Entry> all;
  for (const auto& checker : checkers::all_checkers())
    all.push_back({std::string(checker.name), std::string(checker.promise)});
  return all;
}
// A bundled target file begins with a comment. Its first sentence, without the link to the manual, says what it tests.
std::vector<Entry> systems() {
  std::vector<Entry> all = entries(all_systems());
  for (const std::string& name : bundled_targets()) {
    std::string line;
    std::getline(std::ifstream(target_file_of(name)).ignore(2), line);
    all.push_back({name, line.substr(0, std::min(line.find(" (docs/"), line.find(". ")))});
  }
  return all;
}

struct Listed {
  std::string_view name;
  std::vector<Entry> (*entries)();
};
constexpr Listed kLists[] = {
    {"workloads", [] { return entries(workloads::all_workloads()); }},
    {"nemeses", nemeses},
    {"partitions", [] { return entries(nemesis::partition_shapes()); }},
    {"checkers", checkers_of_all},
    {"bugs", bugs},
    {"systems", systems},
};

void print_entries(Terminal& terminal, const std::vector<Entry>& all) {
  constexpr int kNames = 26;
  const std::string indent(2 + kNames, ' ');
  for (const Entry& entry : all) {
    terminal.print_line("  " + terminal.paint(Colour::kBold, pad(entry.name, kNames)) + wrap(entry.what, 2 + kNames));
    for (const auto& [name, value] : entry.more) {
      if (!value.is_string()) continue;
      const bool command = name == "command";
      const std::string text = command ? value.string() : fmt::format("caught by {}:", value.string());
      // The text is not wrapped, so that it can be copied.
      terminal.print_line(indent + (command ? terminal.paint(Colour::kDim, text) : text));
    }
  }
}

checkers::Value to_value(const std::vector<Entry>& all) {
  checkers::List list;
  for (const Entry& entry : all) {
    checkers::Map fields{{"name", entry.name}, {"what", entry.what}};
    fields.insert(fields.end(), entry.more.begin(), entry.more.end());
    list.emplace_back(std::move(fields));
  }
  return list;
}

int list_command(const std::string& what, bool json) {
  const auto* list =
      std::find_if(std::begin(kLists), std::end(kLists), [&](const Listed& each) { return each.name == what; });
  if (list == std::end(kLists)) {
    std::vector<std::string> names;
    for (const Listed& each : kLists) names.emplace_back(each.name);
    return complain(kBadArguments, fmt::format("cannot list \"{}\": choose from {}{}", what, fmt::join(names, ", "),
                                               did_you_mean(what, names)));
  }
  if (json) {
    print_json(to_value(list->entries()));
    return 0;
  }
  Terminal terminal(stdout);
  print_entries(terminal, list->entries());
  if (what == "nemeses") {
    terminal.print_line("\nShapes of partitions (--partition)");
    print_entries(terminal, entries(nemesis::partition_shapes()));
  }
  return 0;
}

}  // namespace

CarryOut add_list(CLI::App& app) {
  auto what = std::make_shared<std::string>();
  auto json = std::make_shared<bool>(false);
  app.footer(R"(Examples
  harness list nemeses
      List the faults that --nemesis accepts.
  harness list bugs
      List the planted bugs, each with a command that exposes it.
)");
  app.add_option("WHAT", *what, "workloads, nemeses, partitions, checkers, bugs or systems")->required()->type_name("");
  app.add_flag("--json", *json, "print the list as JSON");
  return [what, json] { return list_command(*what, *json); };
}

}  // namespace harness

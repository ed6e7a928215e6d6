#include "harness/session/report_facts.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "harness/base/shell.h"
#include "harness/session/introduction.h"
#include "harness/session/results/store.h"
#include "harness/settings/run_flags.h"
#include "harness/systems/ring_layout.h"

namespace harness {

namespace {

using checkers::List;
using checkers::Map;
using checkers::Value;

Value ring_of(const RunSettings& settings, const System& system) {
  List ring;
  if (system.traits().ring == nullptr) return ring;
  for (const Arc& arc : system.traits().ring->arcs(settings.cluster, node_names(settings.nodes)))
    ring.emplace_back(Map{{"from", arc.from}, {"to", arc.to}, {"homes", List(arc.homes.begin(), arc.homes.end())}});
  return ring;
}

Value places_of(const System& system, const checkers::Judgement& judgement) {
  Value places{Map{}};
  if (system.traits().ring == nullptr) return places;
  for (const checkers::Result& result : judgement.results) {
    for (const checkers::Witness& witness : result.witnesses) {
      if (!witness.key.empty()) places.set(witness.key, system.traits().ring->position(witness.key));
    }
  }
  return places;
}

}  // namespace

ReportFacts report_facts(const RunSettings& settings, const System& system,
                         const std::vector<nemesis::FaultEvent>& executed, const checkers::Judgement& judgement) {
  nemesis::Schedule faults;
  faults.faults = executed;
  ReportFacts facts;
  facts.title = title_of(settings);
  // All of Maelstrom's nodes are one kind of store, and only their program tells them apart.
  std::vector<std::string> program = settings.cluster.program;
  for (std::string& word : program) word = std::filesystem::path(word).filename();
  facts.store = program.empty() ? std::string(system.name()) : fmt::to_string(fmt::join(program, " "));
  facts.facts = {{"again", again_line(settings, system)}, {"seed", std::to_string(settings.cluster.seed)}};
  facts.schedule = nemesis::to_text(faults);
  facts.ring = ring_of(settings, system);
  facts.places = places_of(system, judgement);
  return facts;
}

Fact shrink_fact(const std::filesystem::path& directory, bool invalid) {
  std::error_code ignored;
  if (!invalid || directory.empty() || !std::filesystem::exists(directory / "schedule.txt", ignored))
    return {"shrink", ""};
  return {"shrink", fmt::format("{} shrink {}", program_name(), shell_quoted(shown(directory)))};
}

}  // namespace harness

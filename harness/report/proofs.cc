#include "harness/report/proofs.h"

#include <fmt/format.h>

#include <algorithm>

#include "checkers/formats/rows/row_places.h"
#include "checkers/history_file.h"
#include "harness/base/duration.h"
#include "harness/report/wording.h"

namespace harness {

using checkers::Event;

namespace {

const Event* event_at(const checkers::History& history, int64_t index) {
  const auto found = std::ranges::lower_bound(history.events, index, {}, &Event::index);
  return found != history.events.end() && found->index == index ? &*found : nullptr;
}

void print_event(Terminal& terminal, const Event& event) {
  std::string who = event.process == checkers::kNemesisProcess ? "nemesis" : fmt::format("process {}", event.process);
  std::string line = fmt::format("{:>9}  {:<12}{:<7}{}", event.index, who, to_string(event.type), event.f);
  if (!event.key.empty()) line += " of " + event.key;
  if (!event.value.is_null()) line += "  " + to_json(event.value);
  if (!event.fields.is_null()) line += "  " + to_json(event.fields);
  terminal.print_line("     " + terminal.paint(Colour::kDim, wrap(on_one_line(line), 35, terminal.width())));
}

void print_lines_of(Terminal& terminal, const checkers::Witness& witness, const checkers::History& history,
                    const checkers::RowAccount* rows) {
  if (rows != nullptr) {
    for (const size_t row : rows_of(*rows, witness.events)) {
      const std::string line = fmt::format("{:>9}  {}", place_of_row(*rows->table, row),
                                           checkers::clipped(to_json(rows->table->as_written(row))));
      terminal.print_line("     " + terminal.paint(Colour::kDim, on_one_line(line)));
    }
    return;
  }
  std::vector<int64_t> indices = witness.events;
  std::sort(indices.begin(), indices.end());
  for (const int64_t index : indices) {
    if (const Event* event = event_at(history, index)) print_event(terminal, *event);
  }
}

}  // namespace

void print_proofs(Terminal& terminal, const checkers::Judgement& judgement, const checkers::History& history,
                  const checkers::RowAccount* rows) {
  for (const checkers::Result& result : judgement.results) {
    const std::string name = shown_name(result.checker, history.test);
    int64_t number = 0;
    for (const checkers::Witness& witness : result.witnesses) {
      terminal.print_line("");
      terminal.print_line(terminal.paint(
          Colour::kBold,
          fmt::format("Proof {} of {} by the {} checker: {}", ++number,
                      with_commas(static_cast<int64_t>(result.witnesses.size())), name, witness.title())));
      if (!witness.key.empty()) terminal.print_line("     key " + wrap(on_one_line(witness.key), 9, terminal.width()));
      terminal.print_line("     " + wrap(witness.proof.str("\n"), 5, terminal.width()));
      print_lines_of(terminal, witness, history, rows);
    }
    if (const int64_t more = result.violations - static_cast<int64_t>(result.witnesses.size());
        more > 0 && !result.witnesses.empty())
      terminal.print_line(fmt::format("\n     {} found {} more", name, with_commas(more)));
  }
}

}  // namespace harness

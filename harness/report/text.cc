#include "harness/report/text.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "harness/base/duration.h"
#include "harness/report/advice.h"
#include "harness/report/findings.h"
#include "harness/report/operations_table.h"
#include "harness/report/wording.h"

namespace harness {

using checkers::Promise;
using checkers::Verdict;

namespace {

constexpr int kNameColumn = 13;     // the width of the table column for names, such as those of checkers
constexpr int kVerdictColumn = 12;  // wide enough for "✗ INVALID"
constexpr int kTextColumn = 2 + kVerdictColumn + kNameColumn;

struct Look {
  std::string_view mark;
  std::string_view word;
  Colour colour;
};

constexpr Look kAllowedLoss = {"!", "allowed", Colour::kYellow};

Look look_of(Verdict verdict) {
  switch (verdict) {
    case Verdict::kValid:
      return {"✓", "valid", Colour::kGreen};
    case Verdict::kInvalid:
      return {"✗", "INVALID", Colour::kRed};
    case Verdict::kUnknown:
      return {"?", "unknown", Colour::kYellow};
    case Verdict::kReported:
      return {"·", "info only", Colour::kDim};
  }
  return {};
}

Look look_of(Promise::Status status) {
  switch (status) {
    case Promise::Status::kPromised:
      return {"", "promised", Colour::kGreen};
    case Promise::Status::kExpected:
      return {"", "expected", Colour::kYellow};
    case Promise::Status::kNotJudged:
      return {"", "not checked", Colour::kDim};
  }
  return {};
}

void heading(Terminal& terminal, std::string_view text) {
  terminal.print_line("");
  terminal.print_line(terminal.paint(Colour::kBold, text));
}

std::string evidence_text(const std::vector<checkers::Evidence>& evidence) {
  std::vector<std::string> parts;
  for (const auto& item : evidence) parts.push_back(fmt::format("{}: {}", item.what, with_commas(item.count)));
  return fmt::format("{}", fmt::join(parts, " · "));
}

// Shortens `summary` to fit in `width` by dropping clauses from its end. The first clause is always kept.
std::string first_clauses(const std::string& summary, int width) {
  if (width_of(summary) <= width) return summary;
  std::string kept = summary;
  int open_brackets = 0;
  for (size_t i = 0; i + 1 < summary.size(); ++i) {
    const std::string_view next(summary.data() + i, 2);
    if (open_brackets == 0 && (next == "; " || next == ": " || next == ", " || next == " (")) {
      if (kept != summary && width_of(std::string_view(summary.data(), i)) > width) break;
      kept = summary.substr(0, i);
    }
    open_brackets += summary[i] == '(' ? 1 : summary[i] == ')' ? -1 : 0;
  }
  return kept;
}

// Prints one checker's row, such as "  ✓ valid     cart         TEXT". TEXT is wrapped within its column.
void print_row(Terminal& terminal, const Look& look, const std::string& checker, const std::string& text) {
  const std::string label =
      pad(look.mark.empty() ? look.word : fmt::format("{} {}", look.mark, look.word), kVerdictColumn);
  const std::string name = pad(checker + " ", kNameColumn);
  terminal.print_line("  " + terminal.paint(look.colour, label) + name +
                      wrap(for_this_command(text), kTextColumn, terminal.width() - (width_of(name) - kNameColumn)));
}

void print_result(Terminal& terminal, const checkers::Result& result, const std::string& name, Detail detail) {
  const bool lossy = has_allowed_loss(result);
  const bool passed = !lossy && (result.verdict == Verdict::kValid || result.verdict == Verdict::kReported);
  // Never shorten the summaries of these checkers. They state the main result of the run: the number of messages, or
  // the isolation level that holds.
  const bool is_answer = name == "messages" || name == "list-append" || name == "rw-register";
  const bool shortened = detail == Detail::kBrief && passed && !is_answer;
  const std::string summary = on_one_line(result.summary);
  print_row(terminal, lossy ? kAllowedLoss : look_of(result.verdict), name,
            shortened ? first_clauses(summary, terminal.width() - kTextColumn) : summary);
  if (detail != Detail::kFull || result.evidence.empty()) return;
  terminal.print_line(pad("", kTextColumn) + terminal.paint(Colour::kDim, wrap(evidence_text(result.evidence),
                                                                               kTextColumn, terminal.width())));
}

// The key of a violation, or else its nodes.
std::string where(const checkers::Witness& witness) {
  using enum checkers::Anomaly;
  if (witness.kind() == kDuplicateId || witness.kind() == kAnotherAnswer) return "";  // their key means nothing
  if (!witness.key.empty()) return " in key " + on_one_line(witness.key);
  return witness.replicas.empty() ? "" : fmt::format(" on {}", fmt::join(witness.replicas, ", "));
}

// "The cart checker", or "The rule billed-once". The result has a witness.
std::string subject_for(const checkers::Result& result, const std::string& name) {
  return "The " + name + (result.witnesses.front().kind() == checkers::Anomaly::kBrokenRule ? "" : " checker");
}

// One line for each checker that saw the same as the leading one. Their proofs are in the report and in results.json.
void print_others(Terminal& terminal, const Finding& finding, const checkers::TestInfo& test) {
  if (!finding.others.empty()) terminal.print_line("\n  On the same keys or operations:");
  for (const checkers::Result* other : finding.others) {
    const checkers::Witness& witness = other->witnesses.front();
    const std::string line = fmt::format("{} {} too ({}): {}", subject_for(*other, shown_name(other->checker, test)),
                                         other->verdict == Verdict::kInvalid ? "found a violation" : "saw an anomaly",
                                         witness.title(), witness.proof.conclusion.str());
    terminal.print_line("     " + wrap(on_one_line(line), 5, terminal.width()));
  }
}

void print_witnesses(Terminal& terminal, const checkers::Result& result, const std::string& name) {
  const bool invalid = result.verdict == Verdict::kInvalid;
  const int width = terminal.width();
  heading(terminal, fmt::format("{} {}", subject_for(result, name),
                                invalid ? "found a violation" : "saw an anomaly, but reached no verdict"));
  if (!result.promise.empty())
    terminal.print_line("  " +
                        terminal.paint(Colour::kDim, wrap("It checks this promise: " + result.promise, 2, width)));
  constexpr int kShown = 2;  // how many kinds of violations to print; the report and results.json have more
  int number = 0;
  for (const checkers::Witness& witness : result.witnesses) {
    if (number == kShown) break;
    if (number > 0 && witness.anomaly == result.witnesses.front().anomaly) continue;
    const std::string anomaly = terminal.paint(invalid ? Colour::kRed : Colour::kYellow, witness.title());
    terminal.print_line(fmt::format("\n  {}. {}", ++number, wrap(anomaly + where(witness), 5, width)));
    terminal.print_line("     " + wrap(witness.proof.str("\n"), 5, width));
  }
  const int64_t more = std::max(result.violations, static_cast<int64_t>(result.witnesses.size())) - number;
  if (more > 0) terminal.print_line(fmt::format("\n  and {} more", with_commas(more)));
}

// Prints the overall verdict. If a valid run lost data, prints the loss instead of a green tick.
void print_headline(Terminal& terminal, Verdict verdict, const std::string& losses) {
  const Look look = look_of(verdict);
  const std::string_view meaning = verdict == Verdict::kValid     ? "no violation of the store's guarantees was found"
                                   : verdict == Verdict::kInvalid ? "a promise was broken; the proof is above"
                                                                  : "there was too little evidence for a verdict";
  const std::string label = terminal.paint(look.colour, fmt::format("{} {}", look.mark, look.word));
  const std::string headline = verdict == Verdict::kValid && !losses.empty()
                                   ? terminal.paint(Colour::kYellow, "! valid, with losses  " + losses)
                                   : fmt::format("{}  {}", label, meaning);
  terminal.print_line("\n  " + wrap(headline, 2, terminal.width()));
}

}  // namespace

void print_facts(Terminal& terminal, const std::vector<Fact>& facts) {
  for (const Fact& fact : facts) {
    if (fact.value.empty()) continue;
    const bool to_copy = fact.name == "again" || fact.name == "story" || fact.name == "shrink" ||
                         fact.name == "store" || fact.name == "report";
    terminal.print_line("  " + terminal.paint(Colour::kDim, pad(fact.name, kNameColumn)) +
                        (to_copy ? fact.value : wrap(for_this_command(fact.value), 2 + kNameColumn, terminal.width())));
  }
}

void print_promises(Terminal& terminal, const std::vector<Promise>& promises, const checkers::TestInfo& test) {
  heading(terminal, "What this run promises");
  for (const Promise& promise : promises)
    print_row(terminal, look_of(promise.status), shown_name(promise.checker, test), promise.text);
}

void print_judgement(Terminal& terminal, const checkers::Judgement& judgement, const std::vector<std::string>& notes,
                     const checkers::TestInfo& test, Detail detail, const std::string& sentence) {
  heading(terminal, "Verdict");
  for (const checkers::Result& result : judgement.results) {
    const bool is_table = result.checker == "stats" || (result.checker == "availability" && detail != Detail::kBrief);
    if (is_table && result.verdict == Verdict::kReported && !result.details.map().empty()) continue;
    print_result(terminal, result, shown_name(result.checker, test), detail);
  }
  if (detail != Detail::kBrief) print_operations_table(terminal, judgement);
  // Details of "unknown" verdicts are shown only if no checker found a violation.
  const bool any_invalid = judgement.verdict == Verdict::kInvalid;
  if (any_invalid && !sentence.empty()) {
    heading(terminal, "What went wrong");
    terminal.print_line("  " + wrap(sentence, 2, terminal.width()));
  }
  for (const Finding& finding : findings_of(judgement)) {
    const Verdict verdict = finding.lead->verdict;
    if (verdict != Verdict::kInvalid && (any_invalid || verdict != Verdict::kUnknown)) continue;
    print_witnesses(terminal, *finding.lead, shown_name(finding.lead->checker, test));
    print_others(terminal, finding, test);
  }
  print_headline(terminal, judgement.verdict, allowed_losses(judgement, test));
  const auto print_lines = [&terminal](std::string_view label, Colour colour, const std::vector<std::string>& lines) {
    for (const std::string& line : lines) {
      terminal.print_line("  " + terminal.paint(colour, pad(label, kNameColumn)) +
                          wrap(for_this_command(on_one_line(line)), 2 + kNameColumn, terminal.width()));
    }
  };
  if (!any_invalid) print_lines("allowed", Colour::kDim, checkers::allowed(judgement));
  print_lines("not tested", Colour::kYellow, checkers::not_tested(judgement));
  print_lines("next step", Colour::kYellow, checkers::advice(judgement));
  for (const std::string& note : notes)
    terminal.print_line("  " + terminal.paint(Colour::kYellow, wrap(for_this_command(note), 2, terminal.width())));
}

}  // namespace harness

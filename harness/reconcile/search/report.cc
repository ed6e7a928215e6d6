#include "harness/reconcile/search/report.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <numeric>

#include "checkers/verdict.h"
#include "harness/base/duration.h"
#include "harness/base/line_program.h"
#include "harness/reconcile/replay/laws.h"
#include "harness/reconcile/replay/story.h"
#include "harness/report/junit.h"

namespace harness {

namespace {

using reconcile::Coverage;
using reconcile::Failure;
using reconcile::Json;

constexpr int kStoryIndent = 6;
constexpr int64_t kManyUpdates = 200;

std::string counted(int64_t count, const std::string& one, const std::string& many = "") {
  return with_commas(count) + " " + (count == 1 ? one : many.empty() ? one + "s" : many);
}

void print_wrapped(Terminal& terminal, const std::string& text, Colour colour = Colour::kNone, int hanging = 0) {
  const int width = std::max(40, terminal.columns()) - kStoryIndent;
  const std::string lines = wrap(defused(text), hanging, width);
  for (size_t begin = 0; begin < lines.size();) {
    const size_t end = std::min(lines.find('\n', begin), lines.size());
    terminal.print_line(std::string(kStoryIndent, ' ') + terminal.paint(colour, lines.substr(begin, end - begin)));
    begin = end + 1;
  }
}

void print_headline(Terminal& terminal, const KindReport& report, const std::string& text) {
  const int code = report.exit_code();
  const std::string mark = code == 0   ? terminal.paint(Colour::kGreen, "✓")
                           : code == 1 ? terminal.paint(Colour::kRed, "✗")
                                       : terminal.paint(Colour::kYellow, "?");
  terminal.print_line(fmt::format(
      "  {} {}", mark,
      wrap(
          defused(report.rules.kind + (report.rules.kind == "values" ? " (a multi-value register)" : "") + ": " + text),
          4, terminal.columns() - 4)));
}

void print_story(Terminal& terminal, const KindReport& report) {
  const reconcile::Outcome& outcome = report.found.smallest;
  // The states of libraries and of documents mean little to a reader, who needs the values to follow the indexes.
  const bool by_values = report.rules.features.live || reconcile::has_edits(report.rules.kind);
  const auto print_json_text = [&terminal](const char* label, const std::string& json) {
    if (json.empty()) return;
    const std::string line = fmt::format("{:{}}{} {}", "", kStoryIndent + 6, label, defused(json.substr(0, 1000)));
    terminal.print_line(terminal.paint(Colour::kDim, clip(line, terminal.columns())));
  };
  for (const reconcile::TakenStep& taken : reconcile::steps_to_print(outcome)) {
    print_wrapped(terminal, fmt::format("{:<3} {}", std::to_string(taken.step.number) + ".", taken.text), Colour::kNone,
                  4);
    print_json_text(by_values ? "shows" : "state", by_values ? taken.shows : taken.state);
    if (!by_values) print_json_text("delta", taken.delta);
  }
  if (!outcome.failure) return;
  const Failure& failure = *outcome.failure;
  print_wrapped(terminal, failure.text, Colour::kBold, 4);
  if (!by_values && (outcome.steps.empty() || outcome.steps.back().state != failure.state))
    print_json_text("state", failure.state);
  if (!failure.law.empty()) {
    print_wrapped(terminal, fmt::format("This violates {}: {}.", failure.law, reconcile::statement_of(failure.law)));
  }
}

// Formats the coverage statistics. Lines are wrapped only between two statistics.
std::string coverage_text(const reconcile::Rules& rules, const Coverage& covered, int width) {
  std::vector<std::string> parts{
      "covered: " + counted(std::reduce(covered.updates.begin(), covered.updates.end()), "update"),
      counted(covered.concurrent_pairs, "pair") + " of concurrent updates"};
  if (covered.removals > 0) parts.push_back(counted(covered.removals, "removal"));
  if (covered.equal_writes > 0)
    parts.push_back(counted(covered.equal_writes, "write") + " of a value that was written before");
  if (covered.equal_times > 0) parts.push_back(counted(covered.equal_times, "equal time"));
  if (covered.earlier_times > 0) parts.push_back(counted(covered.earlier_times, "earlier time"));
  if (const auto& amounts = covered.amounts) {
    parts.push_back(fmt::format("amounts from {} to {}", with_commas(amounts->first), with_commas(amounts->second)));
  }
  parts.push_back(counted(covered.merges, "merge"));
  if (rules.deltas != reconcile::Deltas::kNone) {
    parts.push_back(fmt::format("{} delivered ({} out of order, {} repeated)", counted(covered.deltas, "delta"),
                                with_commas(covered.deltas_out_of_order), with_commas(covered.deltas_repeated)));
  }
  parts.push_back(counted(covered.crashes, "crash", "crashes"));
  if (covered.reloads > 0) parts.push_back(counted(covered.reloads, "reload"));
  if (covered.syncs > 0) parts.push_back(counted(covered.syncs, "sync"));
  if (covered.transactions > 0) parts.push_back(counted(covered.transactions, "transaction"));
  if (covered.collections > 0) parts.push_back(counted(covered.collections, "garbage collection"));
  parts.push_back("up to " + counted(covered.most_actors, "writer"));
  parts.push_back(fmt::format("up to {} by one writer", counted(covered.most_updates, "update")));
  if (covered.most_items > 0) parts.push_back("up to " + counted(covered.most_items, "item"));
  if (covered.most_keys > 0) parts.push_back("up to " + counted(covered.most_keys, "key"));
  if (covered.awkward_names > 0) parts.push_back(counted(covered.awkward_names, "unusual name"));
  std::vector<std::string> lines;
  for (const std::string& part : parts) {
    if (lines.empty() || width_of(lines.back() + "; " + part + ";") > width) {
      lines.push_back(part);
    } else {
      lines.back() += "; " + part;
    }
  }
  return fmt::format("{}", fmt::join(lines, ";\n"));
}

// What a search could not have found a mistake in. Empty for a replay, which draws nothing.
std::vector<std::string> never_drawn(const reconcile::Rules& rules, const Coverage& covered) {
  const bool timed = reconcile::has_times(rules.kind), any_order = rules.deltas == reconcile::Deltas::kAny;
  const std::pair<bool, std::string> cases[] = {
      {covered.concurrent_pairs == 0, "concurrent updates"},
      {covered.could_remove && covered.removals == 0, "removals"},
      {rules.merges && covered.merges == 0, "merges between updates"},
      {rules.deltas != reconcile::Deltas::kNone && covered.deltas == 0, "deltas"},
      {any_order && covered.deltas_out_of_order == 0, "deltas out of order"},
      {any_order && covered.deltas_repeated == 0, "repeated deltas"},
      {covered.crashes == 0, "crashes"},
      {rules.features.live && covered.reloads == 0, "reloads"},
      {rules.features.collect && covered.collections == 0, "garbage collection"},
      {timed && covered.equal_times == 0, "equal times of one author"},
      {timed && covered.earlier_times == 0, "clocks that step back"},
      {timed, fmt::format("times outside 1 to {}", covered.latest_time)},
      {rules.kind == "register" || rules.kind.ends_with("map:register"), "times (only an lww-register gets them)"},
      {covered.has_names && covered.awkward_names == 0, "unusual item names"},
      {covered.most_updates < kManyUpdates, "hundreds of updates by one writer"},
      {rules.limits != reconcile::Limits(), "anything beyond the limits " + abbreviated(to_json(rules.limits).dump())}};
  std::vector<std::string> never;
  for (const auto& [missing, what] : cases) {
    if (missing && !covered.updates.empty()) never.push_back(what);
  }
  return never;
}

std::string goes_wrong(const KindReport& report) {
  constexpr size_t kLongestCommand = 40;
  const std::string& command = report.reconciler;
  return fmt::format("{} fails on this history", command.empty()                    ? "the built-in store's merge"
                                                 : command.size() > kLongestCommand ? "the program"
                                                                                    : command);
}

std::string headline_of(const KindReport& report) {
  const reconcile::Findings& found = report.found;
  if (report.exit_code() == 1) return goes_wrong(report);
  if (!report.replayed.empty())
    return report.exit_code() == 0 ? "this history passes" : "this history could not be replayed to its end";
  const std::string tried = fmt::format("{} {} of {}", found.histories, found.histories == 1 ? "history" : "histories",
                                        counted(report.rules.replicas, "replica"));
  if (found.histories < report.wanted) return fmt::format("{} after {}; none failed", report.stopped, tried);
  if (found.coverage.changes == 0) return tried + ", but no update changed the value of any replica";
  return tried + (reconcile::is_laws(report.rules.kind) ? ", all laws hold" : ", all reads match the reference model");
}

const char* name_of(Failure::Cause cause) {
  constexpr const char* kNames[] = {"wrong-value", "law", "bad-answer", "timeout", "too-large", "impossible"};
  return kNames[static_cast<size_t>(cause)];
}

Json parsed_or_null(const std::string& json) { return json.empty() ? Json() : Json::parse(json); }
Json text_or_null(const std::string& text) { return text.empty() ? Json() : Json(text); }

}  // namespace

int KindReport::exit_code() const {
  const auto& failure = found.smallest.failure;
  const bool wrong = failure && failure->cause != Failure::Cause::kImpossible;
  if (!wrong && (failure || found.histories < wanted)) return checkers::exit_code(checkers::Verdict::kUnknown);
  const bool searched = !found.coverage.updates.empty();
  return checkers::exit_code(checkers::verdict_of(wrong ? 1 : 0, searched ? found.coverage.changes : found.histories));
}

void print_search(Terminal& terminal, const KindReport& report) {
  const reconcile::Findings& found = report.found;
  print_headline(terminal, report, headline_of(report));
  if (!found.smallest.failure) {
    print_wrapped(terminal, report.hint);
    if (found.histories == 0) return;
    print_wrapped(terminal, coverage_text(report.rules, found.coverage, terminal.columns() - kStoryIndent),
                  Colour::kDim);
    if (const auto never = never_drawn(report.rules, found.coverage); !never.empty())
      print_wrapped(terminal, fmt::format("not covered by these histories: {}", fmt::join(never, "; ")));
    return;
  }
  print_story(terminal, report);
  if (!report.hint.empty()) print_wrapped(terminal, report.hint);
  print_wrapped(
      terminal,
      fmt::format("Found in history {}, which had {} before shrinking.{}", found.histories,
                  counted(static_cast<int64_t>(found.steps_before_shrinking), "step"),
                  found.shrinking_unfinished ? " Shrinking was stopped early, so a smaller history may fail too." : ""),
      Colour::kDim);
  if (!report.picture.empty())
    terminal.print_line(fmt::format("{:{}}picture: {}", "", kStoryIndent, defused(report.picture)));
  // The command is not wrapped, so that it can be pasted.
  if (!report.again.empty())
    terminal.print_line(fmt::format("{:{}}again: {}", "", kStoryIndent, defused(report.again)));
}

void print_replay(Terminal& terminal, const KindReport& report, bool one_of_many) {
  print_headline(terminal, report, headline_of(report) + (one_of_many ? " (" + report.replayed + ")" : ""));
  if (!one_of_many || report.exit_code() != 0) print_story(terminal, report);
}

std::string to_junit(const std::vector<KindReport>& reports) {
  constexpr const char* kVerdicts[] = {"valid", "invalid", "unknown"};  // by exit code
  checkers::List cases;
  for (const KindReport& report : reports) {
    cases.emplace_back(checkers::Map{{"checker", report.replayed.empty() ? report.rules.kind : report.replayed},
                                     {"verdict", kVerdicts[report.exit_code()]},
                                     {"summary", headline_of(report)},
                                     {"advice", reconcile::story_of(report.found.smallest) + report.again}});
  }
  return junit_xml({{"reconcile", checkers::Map{{"results", std::move(cases)}}}});
}

Json to_json(const KindReport& report) {
  const Coverage& covered = report.found.coverage;
  const reconcile::Outcome& smallest = report.found.smallest;
  const int code = report.exit_code();
  Json json{{"kind", report.rules.kind},
            {"valid", code == 2 ? Json("unknown") : Json(code == 0)},
            {"histories", code == 1 ? report.wanted : report.found.histories},
            {"tried", report.found.histories},
            {"replicas", report.rules.replicas},
            {"local", report.rules.local},
            {"deltas", reconcile::kDeltasNames[static_cast<size_t>(report.rules.deltas)]},
            {"out_of_time", !smallest.failure && report.found.histories < report.wanted},
            {"wrong", code == 1 ? Json(reconcile::story_of(smallest)) : Json()},
            {"failure", nullptr},
            {"replayed", text_or_null(report.replayed)},
            {"never_drawn", never_drawn(report.rules, covered)},
            {"coverage",
             {{"updates", covered.updates},
              {"removals", covered.removals},
              {"concurrent_pairs", covered.concurrent_pairs},
              {"repeated_values", covered.equal_writes},
              {"amounts", covered.amounts ? Json(*covered.amounts) : Json()},
              {"equal_times", covered.equal_times},
              {"earlier_times", covered.earlier_times},
              {"merges", covered.merges},
              {"deltas", covered.deltas},
              {"deltas_out_of_order", covered.deltas_out_of_order},
              {"deltas_repeated", covered.deltas_repeated},
              {"crashes", covered.crashes},
              {"reloads", covered.reloads},
              {"syncs", covered.syncs},
              {"transactions", covered.transactions},
              {"collections", covered.collections},
              {"most_actors", covered.most_actors},
              {"most_updates", covered.most_updates},
              {"most_items", covered.most_items},
              {"most_keys", covered.most_keys},
              {"awkward_names", covered.awkward_names}}}};
  if (!smallest.failure) return json;
  Json steps = Json::array();
  for (const reconcile::TakenStep& taken : smallest.steps) {
    Json& step = steps.emplace_back(reconcile::to_json(taken.step));
    step["text"] = taken.text;
    if (!taken.shows.empty()) step["shows"] = taken.shows;
    if (!taken.state.empty()) step["state"] = Json::parse(taken.state);
    if (!taken.delta.empty()) step["delta"] = Json::parse(taken.delta);
  }
  const Failure& failure = *smallest.failure;
  json["failure"] = {{"cause", name_of(failure.cause)},
                     {"text", failure.text},
                     {"law", text_or_null(failure.law)},
                     {"expected", failure.expected},
                     {"shown", failure.shown},
                     {"state", parsed_or_null(failure.state)},
                     {"steps", std::move(steps)},
                     {"shrunk", !report.found.shrinking_unfinished},
                     {"hint", text_or_null(report.hint)},
                     {"picture", text_or_null(report.picture)},
                     {"file", text_or_null(report.file)}};
  return json;
}

}  // namespace harness

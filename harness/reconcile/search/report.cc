#include "harness/reconcile/search/report.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <numeric>

#include "harness/reconcile/base/text.h"
#include "harness/reconcile/replay/laws.h"
#include "harness/reconcile/replay/orders.h"
#include "harness/reconcile/replay/story.h"
#include "harness/reconcile/search/patterns.h"

namespace harness::reconcile {

namespace {

constexpr int64_t kManyUpdates = 200;

// Lines are wrapped only between two parts.
std::string in_lines(const std::vector<std::string>& parts, size_t width) {
  std::vector<std::string> lines;
  for (const std::string& part : parts) {
    if (lines.empty() || (lines.back() + "; " + part + ";").size() > width) {
      lines.push_back(part);
    } else {
      lines.back() += "; " + part;
    }
  }
  return fmt::format("{}", fmt::join(lines, ";\n"));
}

std::string coverage_text(const Rules& rules, const Coverage& covered, size_t width) {
  std::vector<std::string> parts{
      "covered: " + counted(std::reduce(covered.updates.begin(), covered.updates.end()), "update"),
      counted(covered.concurrent_pairs, "pair") + " of concurrent updates"};
  if (covered.removals > 0) parts.push_back(counted(covered.removals, "removal"));
  if (covered.refusals > 0) parts.push_back(counted(covered.refusals, "refusal"));
  if (covered.equal_writes > 0)
    parts.push_back(counted(covered.equal_writes, "write") + " of a value that was written before");
  if (covered.equal_times > 0) parts.push_back(counted(covered.equal_times, "equal time"));
  if (covered.earlier_times > 0) parts.push_back(counted(covered.earlier_times, "earlier time"));
  if (const auto& amounts = covered.amounts) {
    parts.push_back(fmt::format("amounts from {} to {}", grouped(amounts->first), grouped(amounts->second)));
  }
  parts.push_back(counted(covered.merges, "merge"));
  if (rules.features.three_way) {
    parts.push_back(fmt::format("{} with changes on both sides ({} criss-cross)",
                                counted(covered.two_sided_merges, "merge"), grouped(covered.criss_cross_merges)));
  }
  if (covered.invariants > 0) parts.push_back(counted(covered.invariants, "invariant"));
  if (covered.settings.any()) parts.push_back(counted(static_cast<int64_t>(covered.settings.count()), "setting"));
  if (rules.deltas != Deltas::kNone) {
    parts.push_back(fmt::format("{} delivered ({} out of order, {} repeated)", counted(covered.deltas, "delta"),
                                grouped(covered.deltas_out_of_order), grouped(covered.deltas_repeated)));
  }
  parts.push_back(counted(covered.crashes, "crash", "crashes"));
  if (covered.reloads > 0) parts.push_back(counted(covered.reloads, "reload"));
  if (covered.syncs > 0) parts.push_back(counted(covered.syncs, "sync"));
  if (covered.transactions > 0) parts.push_back(counted(covered.transactions, "transaction"));
  if (covered.undos > 0) parts.push_back(counted(covered.undos, "undo or redo", "undos and redos"));
  if (covered.unread_steps > 0) parts.push_back(counted(covered.unread_steps, "step") + " without a read");
  if (covered.collections > 0) parts.push_back(counted(covered.collections, "garbage collection"));
  parts.push_back("up to " + counted(covered.most_actors, "writer"));
  parts.push_back(fmt::format("up to {} by one writer", counted(covered.most_updates, "update")));
  if (covered.most_items > 0) parts.push_back("up to " + counted(covered.most_items, "item"));
  if (covered.most_keys > 0) parts.push_back("up to " + counted(covered.most_keys, "key"));
  if (covered.awkward_names > 0) parts.push_back(counted(covered.awkward_names, "unusual name"));
  return in_lines(parts, width);
}

std::string comparisons_text(const Coverage::Comparisons& count, size_t width) {
  std::vector<std::string> parts{
      fmt::format("compared with the orders of their updates: {} that an order gives", counted(count.matched, "value")),
      grouped(count.undecided) + " on which the orders differ",
      fmt::format("{} left out for more than {} updates or {} orders", grouped(count.too_many), kMaxUpdatesInOrder,
                  kMaxOrders)};
  if (count.unlisted > 0)
    parts.push_back(grouped(count.unlisted) + " left out for an operation that is not listed in another order");
  return in_lines(parts, width);
}

// What a type without a model may still get wrong, and how to have that checked. Empty if nothing can be added.
std::string caveat_of(const Report& report) {
  if (!is_laws(report.rules.kind) || report.replayed || report.tried == 0 || !report.new_findings().empty()) return "";
  constexpr const char* kSequentialAdvice = R"(To find lost updates, add "sequential": true to the description.)";
  constexpr const char* kInvariantsAdvice = R"(To check the rules of your application, state them as "invariants".)";
  const bool has_invariants = report.coverage.invariants > 0;
  if (report.rules.features.sequential) {
    if (report.coverage.concurrent_comparisons == 0)
      return "No concurrent updates were compared with their orders, so replicas may agree on a wrong answer.";
    if (has_invariants) return "";
    return fmt::format("Where the orders of updates differ, any value passes. {}", kInvariantsAdvice);
  }
  return fmt::format("Only the laws {}were checked, so replicas may agree on a wrong answer. {}{}{}",
                     has_invariants ? "and the invariants " : "", kSequentialAdvice, has_invariants ? "" : " ",
                     has_invariants ? "" : kInvariantsAdvice);
}

std::string patterns_text(const PatternUse& use, size_t width) {
  std::vector<std::string> parts;
  for (size_t i = 0; i < patterns().size(); ++i) {
    if (use.histories[i] == 0) continue;
    parts.push_back(fmt::format("{}{} {}", parts.empty() ? "histories with each pattern: " : "", patterns()[i].name,
                                grouped(use.histories[i])));
  }
  return in_lines(parts, width);
}

// What a search could not have found a mistake in. Empty for a replay, which draws nothing.
std::vector<std::string> never_drawn(const Report& report) {
  if (report.replayed || report.tried == 0) return {};
  const Rules& rules = report.rules;
  const Coverage& covered = report.coverage;
  const bool timed = has_times(rules.kind), any_order = rules.deltas == Deltas::kAny;
  const std::pair<bool, std::string> cases[] = {
      {covered.concurrent_pairs == 0, "concurrent updates"},
      {covered.could_remove && covered.removals == 0, "removals"},
      {rules.merges && covered.merges == 0, "merges between updates"},
      {rules.features.sequential && covered.concurrent_comparisons == 0, "other orders of concurrent updates"},
      {rules.features.three_way && covered.criss_cross_merges == 0, "criss-cross merges"},
      {rules.deltas != Deltas::kNone && covered.deltas == 0, "deltas"},
      {any_order && covered.deltas_out_of_order == 0, "deltas out of order"},
      {any_order && covered.deltas_repeated == 0, "repeated deltas"},
      {covered.crashes == 0, "crashes"},
      {rules.features.live && covered.reloads == 0, "reloads"},
      {rules.features.collect && covered.collections == 0, "garbage collection"},
      {rules.kind == "document" && covered.undos == 0, "undo"},
      {timed && covered.equal_times == 0, "equal times of one author"},
      {timed && covered.earlier_times == 0, "clocks that step back"},
      {timed, fmt::format("times outside 1 to {}", covered.latest_time)},
      {rules.kind == "register" || rules.kind.ends_with("map:register"), "times (only an lww-register gets them)"},
      {covered.has_names && covered.awkward_names == 0, "unusual item names"},
      {covered.most_updates < kManyUpdates, "hundreds of updates by one writer"},
      {rules.limits != Limits(), "anything beyond the limits " + abbreviated(to_json(rules.limits).dump())}};
  std::vector<std::string> never;
  for (const auto& [missing, what] : cases) {
    if (missing) never.push_back(what);
  }
  for (size_t i = 0; i < rules.settings.size(); ++i) {
    if (!covered.settings[i]) never.push_back("the setting " + abbreviated(rules.settings[i].value.dump()));
  }
  for (size_t i = 0; i < patterns().size(); ++i) {
    const bool is_run = patterns()[i].place == Pattern::Place::kRuns;  // the counts above cover the other patterns
    if (patterns()[i].needs_removals && !covered.could_remove) continue;
    if (is_run && report.patterns.possible[i] && report.patterns.histories[i] == 0)
      never.emplace_back(patterns()[i].name);
  }
  return never;
}

void add_story(std::vector<Line>& lines, const Rules& rules, const Outcome& outcome) {
  using enum Line::Style;
  // The states of libraries and of documents mean little to a reader, who needs the values to follow the indexes.
  const bool by_values = rules.features.live || has_edits(rules.kind);
  const auto add_detail = [&lines](const std::string& label, const std::string& text) {
    if (!text.empty()) lines.push_back({kDetail, label + " " + text});
  };
  if (!rules.setting.is_null()) lines.push_back({kPlain, "setting: " + abbreviated(rules.setting.dump())});
  for (const TakenStep& taken : steps_to_print(outcome)) {
    lines.push_back({kStep, fmt::format("{:<3} {}", std::to_string(taken.step.number) + ".", taken.text)});
    const bool has_state = !by_values && !taken.state.empty();
    add_detail(has_state ? "state" : "shows", has_state ? taken.state : taken.shows);
    if (taken.step.unread) lines.push_back({kDetail, "it is not read"});
    if (!by_values) add_detail("delta", taken.delta);
  }
  if (!outcome.failure) return;
  const Failure& failure = *outcome.failure;
  lines.push_back({kFailure, failure.text});
  if (!by_values && (outcome.steps.empty() || outcome.steps.back().state != failure.state))
    add_detail("state", failure.state);
  if (!failure.law.empty())
    lines.push_back({kPlain, fmt::format("This violates {}: {}.", failure.law, statement_of(failure.law))});
  const std::string& errors = failure.remains.errors;
  if (!errors.empty()) lines.push_back({kPlain, "It wrote this to standard error:"});
  for (size_t begin = 0, end = 0; begin < errors.size(); begin = end + 1) {
    end = std::min(errors.find('\n', begin), errors.size());
    lines.push_back({kVerbatim, "  | " + abbreviated(errors.substr(begin, end - begin))});
  }
}

std::string remark_on_invariant(const Report& report, const Failure& failure) {
  using enum Failure::BrokenBy;
  if (failure.broken_by == kUpdate)
    return "The update breaks the invariant at its own replica, which could have refused it.";
  if (failure.broken_by != kMerge) return "";
  if (!failure.knows_concurrent)
    return "Only the merge breaks the invariant, although no updates are concurrent. So the merge itself is wrong.";
  const bool by_update_too = std::ranges::any_of(report.new_findings(), [&failure](const Finding* each) {
    return each->smallest.failure->broken_by == kUpdate && each->smallest.failure->invariant == failure.invariant;
  });
  if (by_update_too) return "In this history only the merge breaks the invariant. In another one, an update does.";
  return "Each update kept the invariant at its own replica, and only the merge breaks it. So these operations need "
         "coordination, unless the merge can settle their conflict.";
}

std::string remark_on_repeating(const Finding& finding) {
  using enum Finding::Repeats;
  if (finding.repeats == kAfterEarlierHistories) {
    return fmt::format(
        "Alone, this history does not fail like this in a new process, so it was not shrunk. It fails after {}, which "
        "the saved one includes. Look for state that outlives a replica, such as a global variable or a damaged heap.",
        counted(std::ssize(finding.history.earlier), "earlier history", "earlier histories"));
  }
  if (finding.repeats == kNever) {
    return "This history did not fail like this when it was replayed, neither alone nor after the earlier ones, so it "
           "was not shrunk. Look for random IDs, clocks, threads or uninitialised memory.";
  }
  if (finding.repeats == kNotTried && !finding.shrunk)
    return "The search was stopped before this history was replayed in a new process.";
  return finding.shrunk ? ""
                        : "Shrinking was stopped early, so a smaller history may fail too. A replay that is given time "
                          "to shrink goes on from here.";
}

void add_other_symptoms(std::vector<Line>& lines, const Finding& finding) {
  if (finding.other_symptoms.empty()) return;
  lines.push_back(
      {Line::Style::kRemark, fmt::format("It also shows as: {}.", fmt::join(finding.other_symptoms, "; "))});
}

Json parsed_or_null(const std::string& json) { return json.empty() ? Json() : Json::parse(json); }
Json text_or_null(const std::string& text) { return text.empty() ? Json() : Json(text); }

Json coverage_json(const Report& report) {
  const Coverage& covered = report.coverage;
  const int replicas = report.replayed ? 0 : report.rules.replicas;
  Json histories = Json::object();
  for (size_t i = 0; i < patterns().size(); ++i) {
    if (report.patterns.possible[i]) histories[patterns()[i].name] = report.patterns.histories[i];
  }
  return {{"updates", std::vector(covered.updates.begin(), covered.updates.begin() + replicas)},
          {"patterns", histories},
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
          {"awkward_names", covered.awkward_names},
          {"undos", covered.undos},
          {"unread_steps", covered.unread_steps},
          {"refusals", covered.refusals},
          {"invariants", covered.invariants},
          {"settings", covered.settings.count()},
          {"two_sided_merges", covered.two_sided_merges},
          {"criss_cross_merges", covered.criss_cross_merges},
          {"orders",
           {{"matched", covered.comparisons.matched},
            {"undecided", covered.comparisons.undecided},
            {"too_many", covered.comparisons.too_many},
            {"unlisted", covered.comparisons.unlisted}}}};
}

Json json_of(const Finding& finding) {
  constexpr const char* kCauses[] = {"wrong-value", "law",       "invariant", "bad-answer",
                                     "timeout",     "too-large", "impossible"};
  constexpr const char* kBrokenBy[] = {"start", "update", "merge", "loading", "collection"};
  constexpr const char* kRepeats[] = {"alone", "after-earlier-histories", "never", "not-tried"};
  Json steps = Json::array();
  for (const TakenStep& taken : finding.smallest.steps) {
    Json& step = steps.emplace_back(to_json(taken.step));
    step["text"] = taken.text;
    if (!taken.shows.empty()) step["shows"] = taken.shows;
    if (taken.refusals > 0) step["refusals"] = taken.refusals;
    if (!taken.result.is_null()) step["result"] = taken.result;
    if (!taken.state.empty()) step["state"] = Json::parse(taken.state);
    if (!taken.delta.empty()) step["delta"] = Json::parse(taken.delta);
  }
  const Failure& failure = *finding.smallest.failure;
  const Remains& remains = failure.remains;
  const bool is_invariant = failure.cause == Failure::Cause::kInvariant;
  return {{"name", text_or_null(finding.name)},
          {"other_symptoms", finding.other_symptoms},
          {"histories", finding.histories},
          {"first_history", finding.first_history},
          {"cause", kCauses[static_cast<size_t>(failure.cause)]},
          {"text", failure.text},
          {"law", text_or_null(failure.law)},
          {"invariant", is_invariant ? Json(failure.invariant) : Json()},
          {"broken_by", is_invariant ? Json(kBrokenBy[static_cast<size_t>(failure.broken_by)]) : Json()},
          {"setting", finding.history.rules.setting},
          {"expected", failure.expected},
          {"shown", failure.shown},
          {"state", parsed_or_null(failure.state)},
          {"signal", text_or_null(remains.signal)},
          {"exit_code", remains.exit_code ? Json(*remains.exit_code) : Json()},
          {"stderr", text_or_null(remains.errors)},
          {"steps", std::move(steps)},
          {"shrunk", finding.shrunk},
          {"repeats", kRepeats[static_cast<size_t>(finding.repeats)]},
          {"hint", text_or_null(finding.advice)},
          {"picture", text_or_null(finding.picture)},
          {"file", text_or_null(finding.file)}};
}

}  // namespace

std::string headline_of(const Report& report, const std::string& subject, const std::string& stopped) {
  const size_t wrong = report.new_findings().size();
  if (wrong == 1) return subject + " fails on this history";
  if (wrong > 1) return fmt::format("{} fails with {} different symptoms", subject, wrong);
  if (report.replayed) {
    if (!report.findings.empty()) return "this history has a known finding";
    return report.evidence > 0 ? "this history passes" : "this history could not be replayed to its end";
  }
  const std::string tried = fmt::format("{} {} of {}", report.tried, report.tried == 1 ? "history" : "histories",
                                        counted(report.rules.replicas, "replica"));
  const bool has_known = !report.findings.empty();
  if (report.tried < report.wanted)
    return fmt::format("{} after {}; {}", stopped, tried, has_known ? "all findings are known" : "none failed");
  if (report.evidence == 0) {
    return tried + (has_known ? ", but known findings ended all in which a value changed"
                              : ", but no update changed the value of any replica");
  }
  if (has_known) return tried + ", all findings are known";
  if (report.rules.kind == "document") return tried + ", all edits act as on plain JSON, and replicas agree";
  const bool has_invariants = report.coverage.invariants > 0;
  if (!is_laws(report.rules.kind))
    return tried + ", all reads match the reference model" + (has_invariants ? ", and all invariants hold" : "");
  return fmt::format("{}, all laws {}hold{}", tried, has_invariants ? "and invariants " : "",
                     report.coverage.concurrent_comparisons > 0 ? ", and no lost update was found" : "");
}

std::vector<Line> lines_of(const Report& report, const Finding& finding) {
  using enum Line::Style;
  std::vector<Line> lines{{kVerbatim, "finding: " + finding.name}};
  add_story(lines, finding.history.rules, finding.smallest);
  if (std::string text = remark_on_invariant(report, *finding.smallest.failure); !text.empty())
    lines.push_back({kPlain, std::move(text)});
  if (report.replayed && finding.again.empty() && finding.replay.empty()) return lines;
  if (!finding.advice.empty()) lines.push_back({kPlain, finding.advice});
  const std::string remark = remark_on_repeating(finding);
  lines.push_back(
      {finding.shrunk ? kRemark : kPlain,
       fmt::format(
           "{} had {}{}.{}{}{}",
           report.replayed ? "The saved history" : fmt::format("Found in history {}, which", finding.first_history),
           counted(static_cast<int64_t>(finding.steps_before_shrinking), "step"),
           finding.smallest.steps.size() < finding.steps_before_shrinking ? " before shrinking" : "",
           finding.histories > 1
               ? fmt::format(" {} of {} histories failed like this.", grouped(finding.histories), grouped(report.tried))
               : "",
           remark.empty() ? "" : " ", remark)});
  add_other_symptoms(lines, finding);
  if (!finding.picture.empty()) lines.push_back({kVerbatim, "picture: " + finding.picture});
  if (!finding.again.empty()) lines.push_back({kVerbatim, "again: " + finding.again});
  if (!finding.replay.empty()) lines.push_back({kVerbatim, "replay it with " + finding.replay});
  return lines;
}

std::vector<Line> lines_of(const Report& report, size_t width) {
  using enum Line::Style;
  std::vector<Line> lines;
  for (const Finding* finding : report.new_findings()) {
    if (!lines.empty()) lines.push_back({kVerbatim, ""});
    std::ranges::move(lines_of(report, *finding), std::back_inserter(lines));
  }
  const bool has_failed = !lines.empty();
  for (const Finding& each : report.findings) {
    if (!each.known) continue;
    lines.push_back(
        {kVerbatim, fmt::format("known, in {}: {}", counted(each.histories, "history", "histories"), each.name)});
    add_other_symptoms(lines, each);
  }
  if (!report.note.empty()) lines.push_back({kPlain, report.note});
  if (report.replayed && report.findings.empty()) add_story(lines, report.rules, *report.replayed);
  if (report.replayed || report.tried == 0 || has_failed) return lines;
  lines.push_back({kRemark, coverage_text(report.rules, report.coverage, width)});
  if (report.coverage.comparisons != Coverage::Comparisons())
    lines.push_back({kRemark, comparisons_text(report.coverage.comparisons, width)});
  if (std::string text = patterns_text(report.patterns, width); !text.empty())
    lines.push_back({kRemark, std::move(text)});
  if (const auto never = never_drawn(report); !never.empty())
    lines.push_back({kPlain, fmt::format("not covered by these histories: {}", fmt::join(never, "; "))});
  if (std::string text = caveat_of(report); !text.empty()) lines.push_back({kPlain, std::move(text)});
  return lines;
}

std::string plain_text(const std::vector<Line>& lines) {
  std::string text;
  for (const Line& line : lines)
    text += (line.style == Line::Style::kDetail ? "      " + abbreviated(line.text) : line.text) + "\n";
  return text;
}

Json to_json(const Report& report) {
  const Verdict verdict = report.verdict();
  Json findings = Json::array(), known = Json::array();
  for (const Finding& each : report.findings) {
    if (each.known)
      known.push_back({{"name", each.name}, {"other_symptoms", each.other_symptoms}, {"histories", each.histories}});
    if (!each.known) findings.push_back(json_of(each));
  }
  Json failure = findings.empty() ? Json() : findings[0];
  if (report.replayed && report.replayed->failure && report.findings.empty())  // a step was not possible
    failure = json_of(Finding{.name = "", .smallest = *report.replayed, .shrunk = true});
  return {{"kind", report.rules.kind},
          {"valid", verdict == Verdict::kUnknown ? Json("unknown") : Json(verdict == Verdict::kValid)},
          {"histories", verdict == Verdict::kInvalid ? report.wanted : report.tried},
          {"tried", report.tried},
          {"replicas", report.rules.replicas},
          {"local", report.rules.local},
          {"deltas", kDeltasNames[static_cast<size_t>(report.rules.deltas)]},
          {"out_of_time", failure.is_null() && report.tried < report.wanted},
          {"wrong", findings.empty() ? Json() : Json(story_of(report.new_findings()[0]->smallest))},
          {"failure", failure},
          {"findings", findings},
          {"known", known},
          {"never_drawn", never_drawn(report)},
          {"caveat", text_or_null(caveat_of(report))},
          {"coverage", coverage_json(report)}};
}

}  // namespace harness::reconcile

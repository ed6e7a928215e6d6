#include "checkers/judge/coverage.h"

#include <algorithm>

#include "checkers/judge/checker.h"

namespace checkers {
namespace {

bool has_row(const std::vector<Promise>& table, const std::string& checker, bool promised) {
  return std::any_of(table.begin(), table.end(), [&](const Promise& row) {
    return row.checker == checker && (row.status == Promise::Status::kPromised) == promised;
  });
}

bool is_checker(const std::string& name) {
  const std::vector<Checker>& all = table_of_checkers();
  return std::any_of(all.begin(), all.end(), [&name](const Checker& checker) { return checker.info.name == name; });
}

bool has_evidence(const Result& result) {
  return std::any_of(result.evidence.begin(), result.evidence.end(),
                     [](const Evidence& each) { return each.count > 0; });
}

}  // namespace

bool is_left_out(const TestInfo& test, std::string_view checker) {
  constexpr std::string_view kLeftOut[] = {"convergence", "durability", "recovery",
                                           "siblings",    "sessions",   "quorum-reads"};
  return test.has(kNoFinalReads) && std::find(std::begin(kLeftOut), std::end(kLeftOut), checker) != std::end(kLeftOut);
}

void demand_every_promise(const TestInfo& test, std::vector<Result>& results) {
  const std::vector<Promise> today = derive_promises(test);
  for (const Promise& row : test.promises) {
    if (row.status != Promise::Status::kPromised) continue;
    // The history may come from an earlier version of the harness. Skip a guarantee that the current version no longer
    // gives for the same settings.
    if (is_checker(row.checker) && !has_row(today, row.checker, true)) continue;
    const auto result = std::find_if(results.begin(), results.end(),
                                     [&row](const Result& each) { return each.checker == row.checker; });
    if (result == results.end()) {
      results.push_back(result_of(row.checker, row.text));
      results.back().summary = "no checker covered this guarantee: " + row.text;
      continue;
    }
    // The verdict `reported` means measured, but not judged. Accept it if this checker also covers a property that the
    // run does not guarantee.
    const bool judged = result->verdict == Verdict::kValid ||
                        (result->verdict == Verdict::kReported && has_row(today, row.checker, false));
    if (result->verdict == Verdict::kInvalid || result->verdict == Verdict::kUnknown) continue;
    if (judged && has_evidence(*result)) continue;
    result->verdict = Verdict::kUnknown;
    result->summary += "; this promise was not tested: \"" + row.text + "\"";
  }
  const auto is_valid = [](const Result& result) { return result.verdict == Verdict::kValid; };
  const auto valid = std::find_if(results.begin(), results.end(), is_valid);
  const bool decided = std::any_of(results.begin(), results.end(), [](const Result& result) {
    return result.verdict == Verdict::kInvalid || result.verdict == Verdict::kUnknown;
  });
  if (!decided && std::count_if(results.begin(), results.end(), is_valid) == 1 && valid->checker == "crashes") {
    valid->verdict = Verdict::kUnknown;
    valid->summary += ", but nothing else was checked";
  }
}

}  // namespace checkers

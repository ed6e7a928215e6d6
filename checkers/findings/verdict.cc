#include "checkers/verdict.h"

#include <fmt/format.h>

#include <algorithm>
#include <cassert>

#include "checkers/explain.h"
#include "checkers/findings/stored.h"

namespace checkers {
namespace {

constexpr struct GapRow {
  std::string_view name, suffix = {}, unit = {}, text = "{1} ({2} in all)";
} kGaps[] = {
#define GAP(id, ...) {.name = __VA_ARGS__},
#include "checkers/gaps.def"
#undef GAP
    {"{}"}};

const GapRow& row_of(Gap gap) { return kGaps[static_cast<size_t>(gap)]; }

std::string full_name(const Untested& untested) {
  const GapRow& row = row_of(untested.gap);
  return fmt::format(fmt::runtime(std::string(row.name).append(row.suffix)), untested.detail);
}

std::string describe_exempted(const Witness& witness, int64_t number) {
  if (witness.kind() == Anomaly::kReturnedItem) return count(number, "removed item") + " came back";
  if (witness.kind() != Anomaly::kUncheckedWrite) return count(number, witness.title());
  return count(number, "write") + " exempt from the durability check";
}

}  // namespace

std::string Untested::group() const {
  return gap == Gap::kOther ? group_of_gap(detail) : fmt::format(fmt::runtime(row_of(gap).name), detail);
}

std::string Untested::text() const {
  return fmt::format(fmt::runtime(row_of(gap).text), checkers::count(count, row_of(gap).unit), full_name(*this), count);
}

std::string_view to_string(Verdict verdict) {
  constexpr std::string_view kNames[] = {"valid", "invalid", "unknown", "reported"};
  return kNames[static_cast<size_t>(verdict)];
}

void Result::conclude(Evidence what_was_examined, bool promised) {
  examined = std::move(what_was_examined);
  verdict = verdict_of(violations, examined.count);
  if (verdict == Verdict::kValid && !promised) verdict = Verdict::kReported;
}

void Result::doubt(Unknown why, std::string what_to_change) {
  if (verdict == Verdict::kInvalid) return;
  verdict = Verdict::kUnknown;
  if (obstacle.kind == Unknown::kTooLittleEvidence) obstacle.kind = why;
  if (advice.empty()) advice = std::move(what_to_change);
}

void Result::withdraw(Unknown why, std::string what_to_change) {
  verdict = Verdict::kUnknown;
  violations = 0;
  obstacle.kind = why;
  advice = std::move(what_to_change);
}

Result& Result::refuse(Obstacle why) {
  assert(verdict == Verdict::kUnknown && violations == 0);
  refused = true;
  summary = "not checked: " + why.why.str();
  obstacle = std::move(why);
  return *this;
}

void Result::leave_out(Gap gap, int64_t count, std::string detail) {
  if (count <= 0) return;
  gaps.push_back({gap, std::move(detail), count});
  left_out.push_back({full_name(gaps.back()), count});
}

std::vector<std::string> not_tested(const Judgement& judgement) {
  std::vector<std::string> lines;
  for (const Result& result : judgement.results) {
    for (const Untested& each : result.gaps) {
      std::string line = each.text();
      if (std::find(lines.begin(), lines.end(), line) == lines.end()) lines.push_back(std::move(line));
    }
  }
  for (const std::string& nemesis : judgement.nemeses_left_out) lines.push_back("nemesis " + nemesis);
  return lines;
}

std::vector<std::string> allowed(const Judgement& judgement) {
  std::vector<std::string> lines;
  std::vector<std::string_view> kinds;  // two checkers may exempt the same anomalies
  for (const Result& result : judgement.results) {
    for (const auto& [number, assumed, witness] : result.exemptions) {
      if (std::ranges::count(kinds, witness.anomaly) > 0) continue;
      kinds.push_back(witness.anomaly);
      const std::string some = assumed > 0 && assumed < number ? fmt::format(" ({} assumed)", assumed) : "";
      lines.push_back(fmt::format("{}{}{} {}", describe_exempted(witness, number), some,
                                  number == 1 ? ":" : "; for example,", witness.explanation));
    }
  }
  return lines;
}

std::vector<std::string> advice(const Judgement& judgement) {
  std::vector<std::string> lines;
  if (judgement.verdict != Verdict::kUnknown) return lines;
  for (const Result& result : judgement.results) {
    if (!result.advice.empty() && std::ranges::count(lines, result.advice) == 0) lines.push_back(result.advice);
  }
  if (lines.empty())
    lines.emplace_back("choose a checker that gives a verdict with --checker, or name the data type with --model");
  return lines;
}

int exit_code(Verdict verdict) { return verdict == Verdict::kInvalid ? 1 : verdict == Verdict::kUnknown ? 2 : 0; }

}  // namespace checkers

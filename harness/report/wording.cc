#include "harness/report/wording.h"

#include <fmt/format.h>

#include <algorithm>
#include <cctype>
#include <string_view>

#include "checkers/explain.h"
#include "checkers/promises.h"
#include "harness/base/duration.h"

namespace harness {

namespace {

using checkers::Family;

int64_t allowed_count(const checkers::Result& result, Family family) {
  const bool passed = result.verdict == checkers::Verdict::kValid || result.verdict == checkers::Verdict::kReported;
  return passed && result.frequencies.contains(family) ? result.frequencies.at(family).count : 0;
}

}  // namespace

std::string shown_name(const std::string& checker, const checkers::TestInfo& test) {
  if (checker == "quorum-reads" && checkers::StoreModel(test).is_external()) return "fresh-reads";
  // If the history names no workload, assume that the store keeps siblings (concurrent versions).
  const bool has_siblings = test.workload.empty() || test.has("contexts");
  return checker == "siblings" && !has_siblings ? "values" : checker;
}

bool has_allowed_loss(const checkers::Result& result) {
  return allowed_count(result, Family::kLoss) + allowed_count(result, Family::kRevival) > 0;
}

std::string allowed_losses(const checkers::Judgement& judgement, const checkers::TestInfo& test) {
  std::vector<std::string> losses;
  const char* write =
      std::ranges::any_of(judgement.results,
                          [](const auto& each) { return each.checker == "cart" || each.checker == "set"; })
          ? "addition"
          : "write";
  for (const Family kind : {Family::kLoss, Family::kRevival}) {
    int64_t count = 0;  // the maximum and not the sum, because two checkers may count the same writes
    for (const checkers::Result& result : judgement.results) count = std::max(count, allowed_count(result, kind));
    if (count == 0) continue;
    losses.push_back(
        kind == Family::kLoss
            ? fmt::format("{} acknowledged {}{} lost", with_commas(count), write, count == 1 ? " was" : "s were")
            : fmt::format("{} removed item{} came back", with_commas(count), count == 1 ? "" : "s"));
  }
  if (losses.empty()) return "";
  const checkers::Promises promises(test);
  const bool by_merge = promises.store.merge != checkers::StoreModel::Merge::kObservedRemove;
  return fmt::format("{}, which {}", checkers::join(losses, " and "),
                     by_merge ? "--merge " + promises.merge + " allows" : "the settings of this run allow");
}

void replace_example(checkers::Judgement& judgement, const std::string& anomaly, std::string sentence) {
  sentence.front() = static_cast<char>(std::tolower(static_cast<unsigned char>(sentence.front())));
  if (sentence.ends_with('.')) sentence.pop_back();
  for (checkers::Result& result : judgement.results) {
    for (auto& [count, assumed, witness] : result.exemptions) {
      if (witness.anomaly != anomaly) continue;
      witness.explanation = sentence;
      witness.proof = {checkers::Text("{}", sentence), {}, {}, {}};
    }
  }
}

}  // namespace harness

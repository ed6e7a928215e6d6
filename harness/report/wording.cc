#include "harness/report/wording.h"

#include <fmt/format.h>

#include <algorithm>
#include <string_view>

#include "checkers/explain.h"
#include "harness/base/duration.h"

namespace harness {

namespace {

struct KindOfLoss {
  std::string_view detail;  // the field of Result::details that counts this kind of loss
  std::string_view one, several;
};
constexpr KindOfLoss kKindsOfLoss[] = {
    {"lost additions", "acknowledged addition was lost", "acknowledged additions were lost"},
    {"lost writes", "acknowledged write was lost", "acknowledged writes were lost"},
    {"returned items", "removed item came back", "removed items came back"},
};

int64_t allowed_count(const checkers::Result& result, const KindOfLoss& kind) {
  const bool passed = result.verdict == checkers::Verdict::kValid || result.verdict == checkers::Verdict::kReported;
  return passed ? result.details[kind.detail].integer() : 0;
}

}  // namespace

std::string shown_name(const std::string& checker, const checkers::TestInfo& test) {
  if (checker == "quorum-reads" && (test.guarantees || test.has("black-box"))) return "fresh-reads";
  // If the history names no workload, assume that the store keeps siblings (concurrent versions).
  const bool has_siblings = test.workload.empty() || test.has("contexts");
  return checker == "siblings" && !has_siblings ? "values" : checker;
}

std::string shown_anomaly(const std::string& anomaly) {
  constexpr std::pair<std::string_view, std::string_view> kNames[] = {
      {"returned item", "removed item came back"},
      {"value replaced twice", "conflicting operations both succeeded"},
      {"another answer", "wrong reply"},
      {"update held aside", "update never reached the replicas"},
      {"too few holders", "too few acknowledgements"},
      {"failed write kept", "failed write took effect"},
      {"failed send", "failed send took effect"},
      {"error report", "error in a node"},
      {"phantom version", "stored value that nobody wrote"},
      {"value from nowhere", "value that nobody wrote"},
      {"read your writes", "read-your-writes violation"},
      {"over budget", "livelock"},
      {"no order", "not linearizable"},
      {"changed by a power cycle", "changed by a restart"}};
  for (const auto& [name, shown] : kNames) {
    if (name == anomaly) return std::string(shown);
  }
  return anomaly;
}

std::string in_lines(std::string proof) {
  bool is_quoted = false;
  for (size_t at = 1; at + 6 < proof.size(); ++at) {
    if (proof[at] == '"' && proof[at - 1] != '\\') is_quoted = !is_quoted;
    if (proof.compare(at, 3, "…") == 0) is_quoted = false;  // a truncated string has no closing quote
    const bool ends = proof[at] == '.' || (proof[at] == ',' && proof.compare(at + 3, 3, " = ") == 0);
    if (ends && !is_quoted && proof[at + 1] == ' ') proof[at + 1] = '\n';
  }
  return proof;
}

bool has_allowed_loss(const checkers::Result& result) {
  return std::any_of(std::begin(kKindsOfLoss), std::end(kKindsOfLoss),
                     [&result](const KindOfLoss& kind) { return allowed_count(result, kind) > 0; });
}

std::string allowed_losses(const checkers::Judgement& judgement, const checkers::TestInfo& test) {
  std::vector<std::string> losses;
  for (const KindOfLoss& kind : kKindsOfLoss) {
    int64_t count = 0;  // the maximum and not the sum, because two checkers may count the same writes
    for (const checkers::Result& result : judgement.results) count = std::max(count, allowed_count(result, kind));
    if (count > 0) losses.push_back(fmt::format("{} {}", with_commas(count), count == 1 ? kind.one : kind.several));
  }
  if (losses.empty()) return "";
  const std::string& merge = test.guarantees ? test.guarantees->merge : test.merge;
  const bool by_merge = merge == "last-write-wins" || merge == "union";
  return fmt::format("{}, which {}", checkers::join(losses, " and "),
                     by_merge ? "--merge " + merge + " allows" : "the settings of this run allow");
}

}  // namespace harness

#include "harness/dynamo/search/anomalies.h"

namespace harness {

namespace {

using checkers::Result;

void count_in(const Result& result, AnomalyCounts& counts) {
  for (const auto& [family, frequency] : result.frequencies) counts[family] = frequency;
}

}  // namespace

const std::vector<AnomalyInfo>& all_anomalies() {
  static const std::vector<AnomalyInfo> anomalies = {
      {Family::kLoss, "lost",
       "acknowledged additions and writes that are missing at the end, and counter values that are too low"},
      {Family::kRevival, "came back", "items that reappear after an acknowledged removal"},
      {Family::kRepetition, "twice", "counter values above the sum of all increments"},
      {Family::kStaleness, "stale", "reads that miss a write which was acknowledged before they began"},
      {Family::kSession, "session", "reads that are older than what their own client had written or read"},
      {Family::kOrder, "no order", "keys that are not linearizable"},
      {Family::kAvailability, "unanswered", "operations that failed, or whose outcome is unknown"},
  };
  return anomalies;
}

AnomalyCounts& AnomalyCounts::operator+=(const AnomalyCounts& other) {
  for (size_t i = 0; i < tallies_.size(); ++i) {
    tallies_[i].count += other.tallies_[i].count;
    tallies_[i].of += other.tallies_[i].of;
  }
  return *this;
}

AnomalyCounts count_anomalies(const Played& played, const RunSettings& settings) {
  AnomalyCounts counts;
  for (const Result& result : played.judgement.results) count_in(result, counts);
  // Count violations of linearizability even in consistency modes that do not guarantee it. Skip registers that may
  // hold siblings (concurrent values).
  if (rules_of(data_of(settings)).siblings && settings.cluster.one_value()) {
    checkers::CheckOptions how;
    how.only = {"linearizable"};
    for (const Result& result : checkers::judge(played.history, how).results) count_in(result, counts);
  }
  return counts;
}

}  // namespace harness

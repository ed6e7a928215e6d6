// Counts the anomalies that clients saw in a run, including those that the consistency mode allows. An allowed anomaly
// is not a violation, but somebody who chooses a mode wants to know how often it happens.
#pragma once

#include <array>
#include <cstdint>
#include <string_view>
#include <vector>

#include "harness/search/fuzz/play.h"
#include "harness/settings/settings.h"

namespace harness {

using checkers::Family, checkers::Frequency;

struct AnomalyInfo {
  Family anomaly;
  std::string_view name;
  std::string_view what;
};
const std::vector<AnomalyInfo>& all_anomalies();

class AnomalyCounts {
 public:
  Frequency& operator[](Family anomaly) { return tallies_[static_cast<size_t>(anomaly)]; }
  const Frequency& operator[](Family anomaly) const { return tallies_[static_cast<size_t>(anomaly)]; }
  AnomalyCounts& operator+=(const AnomalyCounts& other);
  friend bool operator==(const AnomalyCounts&, const AnomalyCounts&) = default;

 private:
  std::array<Frequency, static_cast<size_t>(Family::kOther)> tallies_{};
};

// Counts each kind of anomaly in a finished run. `settings` must be the settings of that run.
AnomalyCounts count_anomalies(const Played& played, const RunSettings& settings);

}  // namespace harness

#include "checkers/anomaly.h"

#include <fmt/format.h>

#include <algorithm>

#include "checkers/explain.h"

namespace checkers {
namespace {

constexpr const char* kTookEffect = "A write to {} was reported as failed, yet took effect.";
constexpr const char* kNeverWritten = "A client read a value from {} that nobody had written.";
constexpr const char* kNotYetWritten = "A client read a value from {} before it was written.";
constexpr const char* kDuplicated = "An element was duplicated in {}.";
constexpr const char* kSeenReplaced = "A value of {} was seen after it had been replaced.";
constexpr const char* kRevisionsOutOfOrder = "The store's revisions do not follow the order of its operations.";
constexpr const char* kTooHigh = "The value of {} is higher than the clients' increments can explain.";
constexpr const char* kTooLow = "The value of {} is lower than the clients' increments can explain.";

constexpr struct AnomalyRow {
  Family family;
  std::string_view name, title, conclusion;
} kAnomalies[] = {
#define ANOMALY(id, family, ...) {Family::family, __VA_ARGS__},
#include "checkers/anomalies.def"
#undef ANOMALY
    {Family::kOther, "", "", ""}};

constexpr std::pair<std::string_view, std::string_view> kOrderSuffixes[] = {
    {"-process", ", given each process's order"}, {"-realtime", ", given real-time order"}};

const AnomalyRow& row_of(Anomaly anomaly) { return kAnomalies[static_cast<size_t>(anomaly)]; }

}  // namespace

Family family_of(Anomaly anomaly) { return row_of(anomaly).family; }

std::string_view to_string(Anomaly anomaly) { return row_of(anomaly).name; }

std::string_view to_string(Family family) {
  constexpr std::string_view kNames[] = {
      "loss",  "staleness", "revival",   "failed-write", "repetition", "duplicate",    "wrong-sum",    "wrong-value",
      "order", "session",   "isolation", "divergence",   "cluster",    "availability", "node-failure", "other"};
  static_assert(std::size(kNames) == static_cast<size_t>(Family::kOther) + 1);
  return kNames[static_cast<size_t>(family)];
}

Anomaly anomaly_named(std::string_view name) {
  for (const auto& [suffix, meaning] : kOrderSuffixes) {
    if (name.ends_with(suffix)) name.remove_suffix(suffix.size());
  }
  return static_cast<Anomaly>(std::ranges::find(kAnomalies, &row_of(Anomaly::kOther), name, &AnomalyRow::name) -
                              kAnomalies);
}

std::string title_of_anomaly(std::string_view name) {
  const AnomalyRow& row = row_of(anomaly_named(name));
  return std::string(row.title.empty() || row.name != name ? name : row.title);
}

std::string conclusion_of_anomaly(std::string_view name, const std::string& key) {
  const std::string_view pattern = row_of(anomaly_named(name)).conclusion;
  if (pattern.empty()) return fmt::format("The history shows an anomaly: {}.", title_of_anomaly(name));
  // "register:1" is plainly a key, but "0" and "broadcast" are not.
  const std::string named = fmt::format("{}\"{}\"", key.find(':') == std::string::npos ? "key " : "", excerpt(key));
  std::string text = fmt::format(fmt::runtime(pattern), key.empty() ? "the data" : named);
  for (const auto& [suffix, meaning] : kOrderSuffixes) {
    if (name.ends_with(suffix)) text.insert(text.size() - 1, meaning);
  }
  return text;
}

}  // namespace checkers

#include "harness/search/fuzz/symptoms.h"

#include <algorithm>
#include <bit>
#include <cstdlib>
#include <set>
#include <string_view>

#include "harness/search/fuzz/run_effects.h"

namespace harness {
namespace {

// Each of these may follow from those before it.
enum SymptomRank : size_t { kLost, kRepeated, kReturned, kBadValue, kBadSum, kNotIsolated, kStale, kDiffering, kApart };
constexpr std::string_view kSymptomTitles[] = {"data is lost",
                                               "an update counts too often",
                                               "removed data returns",
                                               "a value is wrong",
                                               "a sum is wrong",
                                               "transactions are not isolated",
                                               "a read is stale or out of order",
                                               "replicas differ",
                                               "no recovery"};

SymptomRank rank_of_symptom(const std::string& title) {
  return static_cast<SymptomRank>(
      std::min<size_t>(kApart, static_cast<size_t>(std::ranges::find(kSymptomTitles, title) - kSymptomTitles)));
}

SymptomRank rank_of_anomaly(checkers::Anomaly anomaly) {
  using enum checkers::Family;
  if (anomaly == checkers::Anomaly::kLostRemoval || anomaly == checkers::Anomaly::kLostDeletion) return kReturned;
  switch (checkers::family_of(anomaly)) {
    case kLoss:
      return kLost;
    case kFailedWrite:
    case kRepetition:
    case kDuplicate:
      return kRepeated;
    case kRevival:
      return kReturned;
    case kWrongValue:
      return kBadValue;
    case kWrongSum:
      return kBadSum;
    case kIsolation:
      return kNotIsolated;
    case kStaleness:
    case kOrder:
    case kSession:
      return kStale;
    case kDivergence:
      return kDiffering;
    default:
      return kApart;
  }
}

// Lost and repeated updates of a counter can give the same sum, unless they all go one way, or each is another power of
// 4 (checkers/counter/traceable.h).
bool has_ambiguous_sums(const std::string& key, const checkers::History& history) {
  bool rises = false, falls = false, is_traceable = true;
  std::set<int64_t> sizes;
  for (const checkers::Event& event : history.events) {
    if (event.type != checkers::EventType::kInvoke || event.key != key || event.f != "add") continue;
    const int64_t amount = event.value.integer(), size = std::abs(amount);
    (amount < 0 ? falls : rises) = true;
    is_traceable =
        is_traceable && std::has_single_bit(static_cast<uint64_t>(size)) && size % 3 == 1 && sizes.insert(size).second;
  }
  return rises && falls && !is_traceable;
}

bool is_only_a_wrong_sum(const FailureClass& failure, const Played& played) {
  for (const checkers::Result& result : played.judgement.results) {
    for (const checkers::Witness& witness : result.witnesses) {
      const bool is_its = result.checker == failure.checker && witness.anomaly == failure.anomaly;
      if (is_its && !has_ambiguous_sums(witness.key, played.history)) return false;
    }
  }
  return true;
}

}  // namespace

std::string symptom_of(const FailureClass& failure) {
  if (!failure.signature.empty() || failure.checker == "crashes") return "";
  const checkers::Anomaly anomaly = checkers::anomaly_named(failure.anomaly);
  if (failure.checker == "recovery" && anomaly != checkers::Anomaly::kToleranceIsLost)
    return std::string(kSymptomTitles[kApart]);
  const SymptomRank rank = rank_of_anomaly(anomaly);
  return rank == kApart ? to_text(failure.symptom()) : std::string(kSymptomTitles[rank]);
}

bool begins_with_symptom(const std::string& name) {
  return std::ranges::any_of(kSymptomTitles, [&name](std::string_view title) { return name.starts_with(title); });
}

std::vector<FailureClass> with_symptoms(const Played& played) {
  std::vector<FailureClass> all = without_consequences(played);
  for (FailureClass& each : all) {
    each.title = symptom_of(each);
    if (rank_of_symptom(each.title) <= kRepeated && is_only_a_wrong_sum(each, played))
      each.title = kSymptomTitles[kBadSum];
  }
  return all;
}

std::vector<FailureClass> leading_failures(const std::vector<FailureClass>& all) {
  std::vector<FailureClass> kept;
  SymptomRank leading = kApart;
  for (const FailureClass& each : all) leading = std::min(leading, rank_of_symptom(each.title));
  for (const FailureClass& each : all) {
    const SymptomRank rank = rank_of_symptom(each.title);
    const bool is_new = each.title.empty() || std::ranges::count(kept, each.title, &FailureClass::title) == 0;
    if (is_new && (rank == leading || rank == kApart)) kept.push_back(each);
  }
  return kept;
}

bool is_same_symptom(const std::string& one, const std::string& other) {
  const auto [first, last] = std::minmax({rank_of_symptom(one), rank_of_symptom(other)});
  return one == other || (first <= kRepeated && last == kBadSum);
}

std::optional<FailureClass> parse_name(const std::string& name) {
  const size_t at = name.find(kNeeds);
  if (at == std::string::npos || !name.ends_with(')')) return std::nullopt;
  const size_t begin = at + kNeeds.size();
  return FailureClass{"", "", "", name.substr(begin, name.size() - 1 - begin), name.substr(0, at)};
}

bool has_name(const FailureClass& failure, const std::string& name) {
  const std::optional<FailureClass> parsed = parse_name(name);
  return name == to_text(failure) ||
         (parsed && (parsed->title == to_text(failure) || parsed->title == symptom_of(failure)));
}

bool covers(const FailureClass& known, const FailureClass& other) {
  if (known.title.empty() || other.title.empty()) return to_text(known) == to_text(other);
  const bool is_same = is_same_symptom(known.title, other.title);
  const EffectNames needed = effects_named(known.needs);
  if (std::ranges::none_of(needed, names_a_place)) return is_same && known.needs == other.needs;
  const SymptomRank cause = rank_of_symptom(known.title), rank = rank_of_symptom(other.title);
  // One missing sync may lose data in one run and, if the file is torn, repeat data in another.
  const bool lacks_sync = std::ranges::any_of(
      needed, [](const std::string& each) { return kind_of_effect(each) == EffectKind::kUnsynced; });
  const bool follows = cause <= kRepeated && (rank > kRepeated || lacks_sync) && rank != kApart;
  return (is_same || follows) && std::ranges::includes(effects_named(other.needs), needed);
}

bool is_better_name(const FailureClass& one, const FailureClass& other) {
  return std::pair(one.needs.size(), rank_of_symptom(one.title)) <
         std::pair(other.needs.size(), rank_of_symptom(other.title));
}

}  // namespace harness

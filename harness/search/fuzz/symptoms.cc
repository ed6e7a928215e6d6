#include "harness/search/fuzz/symptoms.h"

#include <algorithm>
#include <bit>
#include <cstdlib>
#include <functional>
#include <set>

#include "harness/search/fuzz/known.h"

namespace harness {
namespace {

Symptom symptom_of_anomaly(checkers::Anomaly anomaly) {
  using enum checkers::Family;
  if (anomaly == checkers::Anomaly::kLostRemoval || anomaly == checkers::Anomaly::kLostDeletion)
    return Symptom::kReturned;
  switch (checkers::family_of(anomaly)) {
    case kLoss:
      return Symptom::kLost;
    case kFailedWrite:
    case kRepetition:
    case kDuplicate:
      return Symptom::kRepeated;
    case kRevival:
      return Symptom::kReturned;
    case kWrongValue:
      return Symptom::kBadValue;
    case kWrongSum:
      return Symptom::kBadSum;
    case kIsolation:
      return Symptom::kNotIsolated;
    case kStaleness:
    case kOrder:
    case kSession:
      return Symptom::kStale;
    case kDivergence:
      return Symptom::kDiffering;
    default:
      return Symptom::kOther;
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

std::optional<Symptom> symptom_of(const FailureClass& failure) {
  if (failure.checker == "crashes" || failure.checker == "assertions") return std::nullopt;
  if (!failure.signature.empty()) return Symptom::kOther;
  const checkers::Anomaly anomaly = checkers::anomaly_named(failure.anomaly);
  if (failure.checker == "recovery" && anomaly != checkers::Anomaly::kToleranceIsLost) return Symptom::kNoRecovery;
  return symptom_of_anomaly(anomaly);
}

std::vector<FailureClass> with_symptoms(const Played& played, const System& system) {
  std::vector<FailureClass> all = without_consequences(played);
  for (FailureClass& each : all) {
    each.symptom = symptom_of(each);
    if (each.symptom && !system.can(Capability::kBlackBox)) each.symptom = Symptom::kOther;
    if (each.symptom && each.symptom <= Symptom::kRepeated && is_only_a_wrong_sum(each, played))
      each.symptom = Symptom::kBadSum;
  }
  return all;
}

std::vector<FailureClass> leading_failures(const std::vector<FailureClass>& all) {
  Symptom leading = Symptom::kOther;
  for (const FailureClass& each : all) leading = std::min(leading, each.symptom.value_or(leading));
  std::vector<FailureClass> kept;
  for (const FailureClass& each : all) {
    const bool follows = each.symptom > leading && each.symptom <= Symptom::kDiffering;
    if (!follows && std::ranges::none_of(kept, std::bind_front(have_same_symptom, each))) kept.push_back(each);
  }
  return kept;
}

std::vector<FailureClass> unexplained_failures(const std::vector<FailureClass>& all) {
  const std::vector<FailureClass> leading = leading_failures(all);
  std::vector<FailureClass> others;
  for (const Symptom symptom : {Symptom::kRepeated, Symptom::kBadValue}) {
    const auto first = std::ranges::find(all, symptom, &FailureClass::symptom);
    if (first != all.end() && !std::ranges::contains(leading, *first)) others.push_back(*first);
  }
  return others;
}

bool has_name(const FailureClass& failure, const std::string& name) {
  FailureClass with_symptom = failure;
  with_symptom.symptom = symptom_of(failure);
  const std::string title = failure.signature.empty() ? name.substr(0, name.find(" (")) : name;
  return fits_line(title, title_of(failure)) || title == title_of(with_symptom) ||
         (with_symptom.symptom && name.starts_with(title_of(with_symptom) + " ("));
}

}  // namespace harness

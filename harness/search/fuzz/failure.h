// A finding of a search, and its name (docs/reference/searches.md). The name is made last, and never read again, except
// from a user's list of known findings.
#pragma once

#include <compare>
#include <optional>
#include <string>
#include <string_view>

#include "harness/search/fuzz/needs.h"

namespace harness {

// What went wrong, in words that do not depend on the workload or the checker. Up to kDiffering, each may follow from
// those before it.
enum class Symptom {
  kLost,
  kRepeated,
  kReturned,
  kBadValue,
  kBadSum,
  kNotIsolated,
  kStale,
  kDiffering,
  kNoRecovery,
  kOther,  // it is called by its checker and its anomaly
};
std::optional<Symptom> symptom_titled(std::string_view title);  // never kOther

// The checker that reported a failure, the anomaly, and for a crash or an assertion which one it was. Two runs whose
// failures have the same name are taken to show the same bug.
struct FailureClass {
  std::string checker;
  std::string anomaly;
  std::string signature = {};           // Witness::signature
  std::optional<Symptom> symptom = {};  // set if replays are to name the failure (causes.h)
  std::optional<Needs> needs = {};      // set when they have done so

  FailureClass as_checked() const { return {checker, anomaly, signature}; }
  bool is_unnamed() const { return symptom && !needs; }
  friend auto operator<=>(const FailureClass&, const FailureClass&) = default;
};

bool have_same_symptom(const FailureClass& one, const FailureClass& other);
inline bool have_same_name(const FailureClass& one, const FailureClass& other) {
  return have_same_symptom(one, other) && one.needs == other.needs;
}
bool is_outage(const FailureClass& failure);  // the store does not answer, or does not converge

// "cart: lost addition", "data is lost (needs restart)". A * is written as \*, so that a list takes it literally.
std::string to_text(const FailureClass& failure);
std::string title_of(const FailureClass& failure);   // the same without the brackets
std::string to_folder(const FailureClass& failure);  // "cart-lost-addition"
inline constexpr std::string_view kNeeds = " (needs ";

// What a search no longer tests if this line is known, such as "loss of data when a node restarts".
std::string given_up_by(const std::string& line);

// The fields that search.json has for a failure. Their texts must be safe to print.
checkers::Value to_value(const FailureClass& failure);
FailureClass failure_in(const checkers::Value& value);

}  // namespace harness

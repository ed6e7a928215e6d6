#include "harness/search/fuzz/failure.h"

#include <fmt/format.h>

#include <algorithm>

#include "checkers/anomaly.h"
#include "harness/base/printable.h"

namespace harness {
namespace {

// In the order of Symptom.
constexpr struct SymptomRow {
  std::string_view title, noun;
} kSymptomRows[] = {
    {"data is lost", "loss of data"},
    {"an update counts too often", "updates that count too often"},
    {"removed data returns", "the return of removed data"},
    {"a value is wrong", "wrong values"},
    {"a sum is wrong", "wrong sums"},
    {"transactions are not isolated", "the isolation of transactions"},
    {"a read is stale or out of order", "stale or reordered reads"},
    {"replicas differ", "the agreement of replicas"},
    {"no recovery", "recovery"},
};

const SymptomRow& row_of(Symptom symptom) { return kSymptomRows[static_cast<size_t>(symptom)]; }

bool has_common_title(const FailureClass& failure) {
  return failure.symptom.value_or(Symptom::kOther) != Symptom::kOther;
}

std::string without_wildcards(const std::string& text) {
  std::string escaped;
  for (const char letter : on_one_line(text)) escaped += letter == '*' ? std::string("\\*") : std::string(1, letter);
  return escaped;
}

}  // namespace

std::optional<Symptom> symptom_titled(std::string_view title) {
  const SymptomRow* row = std::ranges::find(kSymptomRows, title, &SymptomRow::title);
  return row == std::end(kSymptomRows) ? std::nullopt : std::optional(static_cast<Symptom>(row - kSymptomRows));
}

bool have_same_symptom(const FailureClass& one, const FailureClass& other) {
  return one.symptom == other.symptom && (has_common_title(one) || one.as_checked() == other.as_checked());
}

bool is_outage(const FailureClass& failure) {
  return failure.checker == "availability" || failure.checker == "recovery" || failure.checker == "convergence";
}

std::string title_of(const FailureClass& failure) {
  if (has_common_title(failure)) return std::string(row_of(*failure.symptom).title);
  if (checkers::anomaly_named(failure.anomaly) == checkers::Anomaly::kBrokenRule) return failure.checker + " is broken";
  return fmt::format("{}: {}{}{}", failure.checker, checkers::title_of_anomaly(failure.anomaly),
                     failure.signature.empty() ? "" : ": ", without_wildcards(failure.signature));
}

std::string to_text(const FailureClass& failure) {
  if (failure.needs)
    return fmt::format("{}{}{})", title_of(failure), kNeeds, without_wildcards(to_text(*failure.needs)));
  return title_of(failure) + (failure.is_unnamed() ? " (not named)" : "");
}

std::string to_folder(const FailureClass& failure) {
  std::string name = failure.checker + "-" + failure.anomaly;
  for (char& c : name) {
    const bool plain = (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9');
    if (!plain) c = '-';
  }
  return name;
}

std::string given_up_by(const std::string& line) {
  const size_t at = line.ends_with(')') ? line.find(kNeeds) : std::string::npos;
  const std::string title = line.substr(0, at);
  const std::optional<Symptom> symptom = symptom_titled(title);
  const std::string what = symptom ? std::string(row_of(*symptom).noun) : fmt::format("failures like \"{}\"", title);
  if (at == std::string::npos) return what + ", whatever the faults";
  const size_t begin = at + kNeeds.size();
  return what + " " + circumstances_of(std::string_view(line).substr(begin, line.size() - 1 - begin));
}

checkers::Value to_value(const FailureClass& failure) {
  checkers::Value value = checkers::Map{{"checker", failure.checker},
                                        {"anomaly", failure.anomaly},
                                        {"signature", failure.signature},
                                        {"symptom", failure.symptom ? title_of(failure) : ""},
                                        {"needs", failure.needs ? to_text(*failure.needs) : ""}};
  if (failure.needs) value.set("faults", to_value(*failure.needs));
  return value;
}

FailureClass failure_in(const checkers::Value& value) {
  FailureClass failure{value["checker"].string(), value["anomaly"].string(), value["signature"].string()};
  if (const std::string& title = value["symptom"].string(); !title.empty())
    failure.symptom = symptom_titled(title).value_or(Symptom::kOther);
  if (const std::string& text = value["needs"].string(); !text.empty())
    failure.needs = value["faults"].is_null() ? Needs{{Need::Kind::kOther, text}} : needs_in(value["faults"]);
  return failure;
}

}  // namespace harness

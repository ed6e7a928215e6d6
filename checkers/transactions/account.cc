#include "checkers/transactions/account.h"

#include <fmt/format.h>

#include <algorithm>
#include <cassert>
#include <tuple>

#include "checkers/input.h"
#include "checkers/transactions/decide.h"
#include "checkers/transactions/proofs.h"

namespace checkers::transactions {
namespace {

// Without this, a history seems to fail a weak level and to pass a stronger one.
std::string_view meaning_of_prefix(std::string_view name) {
  if (name.starts_with("strong-session-")) return " (which includes each client's own order, but not real time)";
  return name.starts_with("strong-") ? " (which includes real-time order)" : "";
}

std::string names_of(const std::vector<Model>& models) {
  std::string names;
  for (const Model& model : models) {
    if (!names.empty()) names += model == models.back() ? " and " : ", ";
    names.append(name_of(model)).append(meaning_of_prefix(name_of(model)));
  }
  return names;
}

Value list_of(const std::vector<Model>& models) {
  List names;
  for (const Model& model : models) names.emplace_back(name_of(model));
  return names;
}

// True if there is a dependency of the kind `edge` from transaction `earlier` to transaction `later`. For rw, `earlier`
// read a list without an element that `later` appended. For ww, `later` appended to a list after `earlier` did.
bool appends_later(const Steps& steps, uint32_t earlier, Edge edge, uint32_t later) {
  for (const Step& write : steps.of(later)) {
    if (!write.write) continue;
    const uint32_t place = steps.versions[write.what].place;
    for (const Step& step : steps.of(earlier)) {
      if (step.key != write.key) continue;
      if (edge == Edge::kRw && !step.write && step.what < kOdd && (place == 0 || place > step.what)) return true;
      if (!step.write) continue;
      const uint32_t own = steps.versions[step.what].place;
      if (edge == Edge::kWw && own > 0 && (place == 0 || place > own)) return true;
      break;
    }
  }
  return false;
}

// Shortens a dependency cycle of list-append transactions, by skipping transactions that are irrelevant to the anomaly.
// A cycle can have such detours because ww and rw edges lead only to the writer of a list's very next element. Example:
// A -rw-> B -ww-> C becomes A -rw-> C, if A also missed C's append.
std::vector<Hop> shortened(const Steps& steps, std::vector<Hop> hops) {
  constexpr size_t kLongest = 200;  // longer cycles are not shortened, because shortening takes quadratic time
  if (!steps.on_lists || hops.size() > kLongest) return hops;
  const Cycle whole = named(hops);
  for (size_t turn = 0, turns = hops.size(); turn < turns; ++turn) {
    for (size_t i = hops.size() - 1; i > 1; --i) {
      if (!appends_later(steps, hops[0].from, hops[0].edge, hops[i].from)) continue;
      std::vector<Hop> shorter = hops;
      shorter.erase(shorter.begin() + 1, shorter.begin() + static_cast<ptrdiff_t>(i));
      if (const Cycle then = named(shorter); then.anomaly != whole.anomaly || then.order != whole.order) continue;
      hops = std::move(shorter);
      break;
    }
    std::rotate(hops.begin(), hops.begin() + 1, hops.end());
  }
  std::rotate(hops.begin(),
              std::find_if(hops.begin(), hops.end(), [&](const Hop& hop) { return hop.from == whole.hops[0].from; }),
              hops.end());
  return hops;
}

// True if some cycle has an rw edge to a write that began after the reader returned. Such a proof is harder to follow.
bool blames_latecomer(const Steps& steps, const Refutation& refutation) {
  for (const Case& one : refutation.cases) {
    for (size_t i = 0; i < one.cycle.size(); ++i) {
      const uint32_t next = one.cycle[(i + 1) % one.cycle.size()].from;
      if (one.cycle[i].edge == Edge::kRw && steps.began_after(next, one.cycle[i].from)) return true;
    }
  }
  return false;
}

// Returns the number of steps in the proof. A ww edge counts as two steps, because the proof must also quote the read
// that shows the order of the writes.
size_t length_of(const Refutation& refutation) {
  size_t length = 0;
  for (const Case& one : refutation.cases) {
    for (const Hop& hop : one.cycle) length += hop.edge == Edge::kWw ? 2 : 1;
  }
  return length;
}

}  // namespace

Account::Account(const Steps& steps, const Model& asked)
    : steps_(steps), asked_(asked), standing_(asked), named_(steps.all.size(), false), in_violation_(named_) {}

void Account::add(const Flaw& anomaly) {
  const Anomaly certain = certain_anomaly(steps_, anomaly);
  standing_.rule_out(certain, Order::kFree);
  ++counts_[name_of(anomaly.kind)];
  const uint32_t cause = anomaly.second == kNone ? anomaly.transaction : anomaly.second;
  if (anomaly.kind == Anomaly::kLostUpdate) named_[anomaly.transaction] = named_[cause] = true;
  if (!rules_out(certain, Order::kFree, asked_)) return;
  // Normally a transaction counts in only one violation. But each unwritten or duplicate list element counts
  // separately. Only a key's longest read is examined, so all such elements would otherwise be merged into one
  // violation.
  const bool of_element = anomaly.kind == Anomaly::kGarbageRead || anomaly.kind == Anomaly::kDuplicateElements;
  if (!in_violation_[cause] || (steps_.on_lists && of_element))
    findings_.add([&] { return witness_of(steps_, anomaly); });
  in_violation_[anomaly.transaction] = in_violation_[cause] = named_[anomaly.transaction] = named_[cause] = true;
}

void Account::add(const Cycle& cycle) {
  assert(!cycle.hops.empty() && family_of(cycle.anomaly) == Family::kIsolation);
  // Record the cycle as refuting strict serializability (the default Model), which allows no cycle of any kind.
  add(refutation_of(cycle, Model{}), false);
}

void Account::add(const Model& model, Decision decision) {
  if (decision.refutations.empty() && decision.cut_short.empty() && standing_.is_open(model))
    standing_.establish(model);
  const bool stands_in = !can_be_decided(asked_) && model.order <= asked_.order;
  if (!decision.cut_short.empty() && (model == asked_ || stands_in)) {
    cut_short_ = decision.cut_short;
    if (!decision.advice.empty()) advice_ = decision.advice;
  }
  for (Refutation& refutation : decision.refutations) add(std::move(refutation), true);
}

void Account::add(Refutation refutation, bool searched) {
  standing_.rule_out(refutation.anomaly, refutation.order);
  standing_.rule_out(refutation.model);
  const bool violation = rules_out(refutation.anomaly, refutation.order, asked_) || implies(asked_, refutation.model);
  for (Case& one : refutation.cases) one.cycle = shortened(steps_, std::move(one.cycle));
  entries_.push_back({std::move(refutation), searched, violation});
}

// Counts the anomalies and writes their proofs. Violations that share a transaction count only once. The entries are
// sorted first, so that the one with the clearest and shortest proof is the one reported.
void Account::count_entries() {
  constexpr size_t kReadable = 12;
  const auto rank = [&](const Entry& entry) {
    const Refutation& one = entry.refutation;
    const int order = one.order == Order::kFree ? 0 : one.order == asked_.order ? 1 : 2;
    // The checks of different isolation models may report the same transactions under different anomalies. Prefer the
    // worst anomaly.
    return std::tuple(!entry.violation, order == 2, length_of(one) > kReadable, blames_latecomer(steps_, one), order,
                      entry.searched, entry.searched ? one.anomaly : Anomaly::kG0, length_of(one));
  };
  std::stable_sort(entries_.begin(), entries_.end(), [&](const Entry& a, const Entry& b) { return rank(a) < rank(b); });
  for (const Entry& entry : entries_) {
    const Refutation& one = entry.refutation;
    const auto touches = [&](const std::vector<bool>& marks) {
      return std::any_of(one.transactions.begin(), one.transactions.end(), [&](uint32_t each) { return marks[each]; });
    };
    const bool counts = entry.violation && !touches(in_violation_);
    const bool of_interest = one.order == Order::kFree || one.order == asked_.order;
    if (counts || (of_interest && (!entry.searched || !touches(named_)))) {
      ++counts_[name_of(one.anomaly, one.order)];
      for (const uint32_t each : one.transactions) named_[each] = true;
    }
    if (!counts) continue;
    findings_.add([&] { return witness_of(steps_, one); });
    for (const uint32_t each : one.transactions) in_violation_[each] = true;
  }
}

std::string Account::summary() const {
  std::vector<std::string> found;
  for (const auto& [name, count] : counts_)
    found.push_back(count == 1 ? name : fmt::format("{} ({} times)", name, count));
  const std::vector<Model> left = standing_.strongest(), open = standing_.open();
  std::string text;
  if (!found.empty() && findings_.count() == 0 && !standing_.is_open(asked_)) {
    text = fmt::format(": {} holds, and allows the anomalies that were found: {}. They rule out {}", name_of(asked_),
                       join(found), names_of(standing_.weakest_broken()));
    if (!left.empty()) text += "; the history still satisfies " + names_of(left);
  } else if (!found.empty()) {
    text = fmt::format(": found {}. That rules out {}", join(found), names_of(standing_.weakest_broken()));
    if (!left.empty()) text += "; the history still satisfies " + names_of(left);
    if (left.empty() && open.empty()) text += " and all stronger levels";
  } else if (!left.empty()) {
    text = ": the history satisfies " + names_of(left);
  }
  if (standing_.is_open(asked_)) {
    text += fmt::format("; whether {} holds is not known: {}", name_of(asked_),
                        cut_short_.empty() ? "this model is not checked directly, and the results for stronger and "
                                             "weaker models do not imply an answer"
                                           : cut_short_);
  } else if (!open.empty()) {
    text += "; not decided: " + names_of(open);
  }
  return text;
}

void Account::move_into(Result& result) {
  count_entries();
  Value anomalies{Map()};
  for (const auto& [name, count] : counts_) anomalies.set(name, count);
  result.details.set("model", name_of(asked_));
  result.details.set("anomalies", std::move(anomalies));
  result.details.set("rules_out", list_of(standing_.weakest_broken()));
  result.details.set("strongest_that_holds", list_of(standing_.strongest()));
  result.details.set("undecided", list_of(standing_.open()));
  result.summary += summary();
  if (!standing_.holds(asked_))
    result.doubt(cut_short_.empty() ? Unknown::kTooLittleEvidence : Unknown::kBudget,
                 result.examined.count > 0 ? advice_ : "");
  findings_.move_into(result);  // makes the result invalid if an anomaly rules out the requested model
}

}  // namespace checkers::transactions

#include "checkers/collections/cart_tally.h"

#include <fmt/format.h>

#include <cassert>

#include "checkers/collections/cart_words.h"
#include "checkers/semantics/kind_rules.h"

namespace checkers {
namespace {

List listed_additions(const std::vector<Addition>& additions, Collection collection) {
  List list;
  for (const Addition& addition : additions) {
    Value named = Map{{"key", addition.operation->key()}};
    named.set(collection == Collection::kSet ? "member" : "item", addition.item);
    if (collection == Collection::kCart) named.set("quantity", addition.quantity);
    named.set("tag", addition.tag);
    named.set("event", addition.operation->invoked);
    list.push_back(std::move(named));
  }
  return list;
}

// Anomalies that the run's settings allow get only this example in the summary, not a full explanation.
std::string example_of(const std::vector<Addition>& additions, Collection collection) {
  if (additions.empty()) return "";
  const Addition& first = additions.front();
  return fmt::format(", for example {} in \"{}\" (added at event {})", goods(collection, first.item, first.quantity),
                     first.operation->key(), first.operation->invoked);
}

// Names the reason why an anomaly is expected in this run: either the way the store merges conflicting versions, or
// replicas that are never repaired.
std::string why_expected(Family family, const Promises& promises) {
  const bool by_merge =
      promises.store.merges_by_time() || (promises.store.merges_by_union() && family == Family::kRevival);
  return by_merge ? promises.merge : "replicas that stay behind";
}

bool is_promised(const Promise& promise) { return promise.status == Promise::Status::kPromised; }

std::string summary_of_additions(const CartTally& tally, const CheckerInput& input) {
  if (tally.final_reads == 0) return "no final read succeeded";
  if (tally.judged + tally.violations.count() + tally.wrong_contents.count() == 0)
    return "nothing was checked: no addition had to survive (each was unacknowledged, possibly removed, or allowed to "
           "be lost)";
  if (tally.lost == 0) return lost_of(0, tally.judged - tally.contested, "addition");
  std::string losses = lost_of(tally.lost, tally.judged, "addition");
  if (is_promised(input.promises.lost_additions) || tally.violations.count() > 0) return losses;
  return fmt::format("{} ({}, expected with {}){}", losses, percent(tally.lost, tally.judged),
                     why_expected(Family::kLoss, input.promises),
                     example_of(tally.first_lost, collection_of(input.history.test)));
}

void summarize_removals(const CartTally& tally, const CheckerInput& input, std::string& summary) {
  const int64_t violations = tally.violations.count();
  const bool may_return = !is_promised(input.promises.returned_items);
  const std::string came_back = count(tally.returned, "removed item") + " came back";
  const std::string reason = why_expected(Family::kRevival, input.promises);
  if (may_return && violations == 0) {
    summary += fmt::format("; {} (expected with {}){}", came_back, reason,
                           example_of(tally.first_returned, collection_of(input.history.test)));
    return;
  }
  if (tally.returned > 0) add_clause(summary, came_back, tally.lost == 0 && violations > 0);
  if (may_return)
    summary += fmt::format("; the merge rule ({}) cannot explain {} of these anomalies", reason, violations);
}

}  // namespace

Result result_of_carts(std::string checker, const CheckerInput& input, CartTally tally) {
  assert(tally.lost <= tally.judged && tally.contested <= tally.judged);
  const Promises& promises = input.promises;
  const bool only_returns = tally.lost == 0 && tally.returned > 0 && tally.violations.count() > 0;
  Result result =
      result_of(std::move(checker), (only_returns ? promises.returned_items : promises.lost_additions).text);
  result.evidence = {{"acknowledged additions", tally.acknowledged},
                     {"additions that must be there at the end", tally.judged},
                     {"acknowledged removals", tally.removals},
                     {"final reads", tally.final_reads},
                     {"reads looked at", tally.reads}};
  const Collection collection = collection_of(input.history.test);
  result.details = Map{{"lost additions", tally.lost},
                       {"returned items", tally.returned},
                       {"lost", listed_additions(tally.first_lost, collection)},
                       {"returned", listed_additions(tally.first_returned, collection)}};
  result.frequencies = {{Family::kLoss, {tally.lost, tally.judged}},
                        {Family::kRevival, {tally.returned, tally.removals}}};
  result.leave_out(Gap::kContestedAdditions, tally.contested);
  result.leave_out(Gap::kUnsureRemovals, tally.untested_removals);
  result.leave_out(Gap::kWipedWrites, tally.wiped);
  result.leave_out(Gap::kBehindWhileStarved, tally.in_doubt);

  tally.wrong_contents.move_into(result);  // they come first, because they may cause the other violations
  tally.violations.move_into(result);
  result.conclude({"additions that had to be there at the end", tally.judged - tally.contested},
                  is_promised(promises.lost_additions));
  // If every addition had a rival, the evidence has to come from the checker `quiet-writes`.
  if (result.verdict == Verdict::kUnknown && tally.contested > 0) result.verdict = Verdict::kReported;
  if (tally.in_doubt > 0) result.doubt();

  result.summary = summary_of_additions(tally, input);
  if (result.verdict == Verdict::kReported && tally.lost > 0 && !tally.any_shown) {
    result.doubt();
    result.summary += "; every read was empty, so the store may not be storing anything";
  }
  summarize_removals(tally, input, result.summary);
  tally.exemptions.move_into(result);
  if (const int64_t wrong = tally.wrong_contents.count(); wrong > 0) {
    add_clause(result.summary,
               fmt::format("reads showed {} wrong {} (never added, duplicated, or with a wrong quantity)", wrong,
                           wrong == 1 ? "entry" : "entries"),
               tally.lost == 0);
  }
  return result;
}

}  // namespace checkers

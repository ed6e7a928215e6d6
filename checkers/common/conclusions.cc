#include "checkers/common/conclusions.h"

#include <fmt/format.h>

#include <string>
#include <string_view>

#include "checkers/explain.h"

namespace checkers {
namespace {

// A sentence must be true of every witness of its anomalies, whichever checker found it.
constexpr struct {
  std::string_view anomalies;  // separated by |
  std::string_view sentence;   // {} is the key
} kConclusions[] = {
    {"lost addition", "An add operation on {} was lost."},
    {"lost element", "An element that was added to {} is lost."},
    {"lost write", "An acknowledged write to {} is lost."},
    {"lost record|lost message", "An entry of {} is lost."},
    {"lost transaction", "A committed write to {} is lost."},
    {"lost transfer", "The balances are wrong, as if acknowledged transfers were lost."},
    {"failed transfer kept", "The balances are wrong, as if a failed transfer had taken effect."},
    {"returned item|lost removal", "An element that was removed from {} has come back."},
    {"wrong effect", "A write that nothing conflicted with left {} in a wrong state."},
    {"applied twice", "An operation on {} took effect more than once."},
    {"stale read", "A client read an outdated state of {}."},
    {"stale replica", "At the end of the run, some nodes still return a wrong value for {}."},
    {"new value, then old|replaced value seen|superseded value returned",
     "A value of {} was seen after it had been replaced."},
    {"superseded sibling", "A read of {} returned a value together with the one that had replaced it."},
    {"several values at once", "A read of {} returned several values, where only one is allowed."},
    {"value replaced twice",
     "Two operations both replaced the same value of {}, but only one of them could have succeeded."},
    {"no order|values out of each other", "No order of the operations explains what clients saw."},
    {"not first in, first out", "An element left the queue before an older one."},
    {"not last in, first out", "An element left the stack while a newer one was on top of it."},
    {"falsely empty", "A client saw {} as empty when it was not."},
    {"reads in no order", "Two reads of {} contradict each other."},
    {"additions out of order", "A read of {} shows a later addition without an earlier one."},
    {"value from nowhere|item from nowhere|element from nowhere|record from nowhere|message from "
     "nowhere|garbage-read|ThinAir",
     "A client read a value from {} that nobody had written."},
    {"value from the future|item from the future|element from the future|future-read",
     "A client read a value from {} before it was written."},
    {"failed write|failed write seen|failed write kept|failed addition|failed element|failed append|failed send",
     "A write to {} was reported as failed, yet took effect."},
    {"doubled item|doubled addition|duplicate element|duplicate-elements|duplicate record|duplicate message|append "
     "seen twice",
     "An element was duplicated in {}."},
    {"append seen in two places", "Two reads of {} disagree about the order of its appends."},
    {"wrong quantity|wrong item", "A read of {} shows an item or a quantity that differs from what was added."},
    {"increment counted twice", "The value of {} is too high, as if an increment had counted twice."},
    {"decrement counted twice", "The value of {} is too low, as if a decrement had counted twice."},
    {"lost increment", "The value of {} is too low, as if an increment were lost."},
    {"lost decrement", "The value of {} is too high, as if a decrement were lost."},
    {"sum too high|failed increment counted", "The value of {} is higher than the clients' increments can explain."},
    {"sum too low|failed decrement counted", "The value of {} is lower than the clients' increments can explain."},
    {"impossible sum", "The value of {} is not a sum of increments that clients sent."},
    {"counter went back", "A read of {} misses increments that had already taken effect."},
    {"replicas differ", "The replicas of {} still differ at the end of the run."},
    {"final reads differ|final values differ", "Reads of {} still disagree at the end of the run."},
    {"update held aside",
     "An update of {} remains in a hint or an extra copy on one node, and is missing from the replicas."},
    {"too few holders", "A write to {} was acknowledged by fewer nodes than its write quorum W."},
    {"more homes than replicas", "More than N different nodes acted as replicas of {} when they acknowledged writes."},
    {"two tables of one epoch", "The same epoch has two different routing tables."},
    {"epoch went back", "A node went back to an older routing table."},
    {"key is refused|no recovery", "At the end of the run, no node serves {}."},
    {"malformed answer|malformed range", "The store sent a malformed response."},
    {"another answer", "The reply to an echo request differs from the message that was sent."},
    {"duplicate id", "The same id was given out twice."},
    {"unexpected account", "An account holds money that nobody gave it."},
    {"two writes at one revision|revision from the future|revision goes back",
     "The store's revisions do not follow the order of its operations."},
    {"wrong state of a key", "A response contradicts the state that a key had at the response's revision."},
    {"key outlives its lease", "A key is still there after its lease was revoked."},
    {"poll before the commit", "A poll shows a message of a transaction that had not committed."},
    {"wrong total", "The balances do not add up to the money in the bank."},
    {"wrong balance", "The final balances do not follow from the transfers."},
    {"negative balance", "An account is overdrawn."},
    {"impossible balance|account without balance", "A read shows no valid balance for an account."},
    {"diverging records|two messages at one offset", "One offset of {} holds two different entries."},
    {"reordered appends|send goes back", "A later entry of {} comes before an earlier one."},
    {"reordered read|poll goes back", "A read of {} returned offsets out of order, or the same offset again."},
    {"read skips a record|poll skips a message", "A read of {} skips an entry."},
    {"offset that nobody committed", "The committed offset of {} is higher than any offset that clients committed."},
    {"read your writes", "A process did not see its own write to {}."},
    {"monotonic reads", "A process read an older value of {} than it had read before."},
    {"monotonic writes", "A process saw a write, but not an earlier one by the same writer."},
    {"writes follow reads", "A process saw a write, but not what its writer had read before."},
    {"CyclicCO", "Some operations depend on each other in a cycle."},
    {"CyclicCF", "Reads disagree about the order of some writes."},
    {"WriteCOInitRead|WriteCORead", "A read misses a write that causally precedes it."},
    {"G0", "The writes of some transactions cannot be put into one order."},
    {"skipped-append", "A read of {} shows the appends of one transaction with a gap, or in the wrong order."},
    {"G1a", "A transaction read what a failed transaction wrote."},
    {"G1b", "A transaction read an intermediate state of another."},
    {"G1c", "Some transactions depend on each other in a cycle."},
    {"G-single-item", "A transaction missed a write that it had to see."},
    {"G-nonadjacent-item|G2-item", "Some transactions missed each other's writes, so no serial order explains them."},
    {"fractured-read", "A transaction saw only a part of what another wrote."},
    {"causality-violation", "A transaction saw an effect, but missed its cause."},
    {"dirty-update", "A transaction updated a value that a failed transaction had written."},
    {"incompatible-order", "Two reads of {} disagree about the order of its elements."},
    {"lost-update", "Two transactions updated {} from the same state, and neither saw the other."},
    {"internal", "A transaction contradicts its own earlier reads or writes of {}."},
};

std::string conclusion_of(const Witness& witness) {
  std::string_view anomaly = witness.anomaly;
  if (anomaly == "no recovery" && witness.key == "echo") return "At the end of the run, no node serves requests.";
  if (anomaly == "applied twice" && witness.key.empty())
    return "The final balances are wrong, as if transfers had been applied twice.";
  for (const std::string_view order : {"-process", "-realtime"}) {
    if (anomaly.ends_with(order)) anomaly.remove_suffix(order.size());
  }
  // "register:1" is plainly a key, but "0" and "broadcast" are not.
  const char* label = witness.key.find(':') == std::string::npos ? "key " : "";
  const bool of_all = anomaly == "stale replica" || anomaly == "no recovery";
  const char* unnamed = of_all                                              ? "the data"
                        : anomaly.find("element") != std::string_view::npos ? "the collection"
                                                                            : "the key";
  const std::string key = witness.key.empty() ? unnamed : fmt::format("{}\"{}\"", label, excerpt(witness.key));
  for (const auto& [anomalies, sentence] : kConclusions) {
    if (fmt::format("|{}|", anomalies).find(fmt::format("|{}|", anomaly)) == std::string::npos) continue;
    std::string text = fmt::format(fmt::runtime(sentence), key);
    if (anomaly != witness.anomaly)
      text.insert(text.size() - 1,
                  witness.anomaly.ends_with("-process") ? ", given each process's order" : ", given real-time order");
    return text;
  }
  return fmt::format("The history shows an anomaly: {}.", witness.anomaly);
}

}  // namespace

Witness with_conclusion(Witness witness) {
  if (witness.explanation.starts_with("Let ")) witness.explanation.insert(0, conclusion_of(witness) + " ");
  return witness;
}

}  // namespace checkers

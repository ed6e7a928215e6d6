// The sentence with which a story begins: what was acknowledged, what was read instead, and why.
//
// A reason comes from the nodes' logs or messages. Faults get a sentence of their own, because only a replay
// without a fault shows that it was needed.
#include <fmt/format.h>

#include <algorithm>
#include <cctype>
#include <map>
#include <set>

#include "checkers/explain.h"
#include "harness/report/story/draft.h"
#include "harness/report/story/phrases.h"
#include "harness/report/story/trace.h"

namespace harness {
namespace {

using checkers::Operation;

// "register:1" and "x" read as names, but "broadcast" reads as a word and "0" as a value.
std::string name_of_key(const std::string& key) {
  const bool letter = key.size() == 1 && std::isalpha(static_cast<unsigned char>(key[0])) != 0;
  return key.empty() || letter || (key.find(':') != std::string::npos && key[0] != '{')
             ? key
             : fmt::format("key \"{}\"", key);
}

// "8 x kill, 4 x partition"
std::string kinds_of_faults(const std::vector<const checkers::Event*>& faults) {
  std::map<std::string, int> counts;
  for (const checkers::Event* each : faults) {
    const std::string& custom = each->value["fault"].string();
    ++counts[!custom.empty() ? custom : each->f == "start-partition" ? "partition" : each->f];
  }
  std::vector<std::string> kinds;
  for (const auto& [kind, times] : counts) kinds.push_back(fmt::format("{} x {}", times, checkers::excerpt(kind)));
  return checkers::join(kinds);
}

class Sentence {
 public:
  explicit Sentence(const Draft& draft) : draft_(draft), key_(name_of_key(checkers::excerpt(draft.subject.key))) {}

  std::string what_happened() const {
    const auto& [kind, read, write, earlier] = draft_.contradiction;
    switch (kind) {
      case Contradiction::Kind::kMissing:
        return fmt::format("{}, but {}", outcome(*write),
                           read == nullptr ? "no client ever received it" : misses(*read, *write));
      case Contradiction::Kind::kBack:
        return fmt::format("{}, but {} still returned {}", outcome(*write), a_read(*read), item_of(*write));
      case Contradiction::Kind::kUndeleted:
        return fmt::format("the deletion{} was acknowledged{}, but {} still returned {}", of_key(" of "),
                           at(earlier->end()), a_read(*read), name_of(*write));
      case Contradiction::Kind::kFailedSeen:
        return fmt::format("{}, but {}", outcome(*write),
                           value_written(*write) ? observed(*read) : a_read(*read) + " returned it");
      case Contradiction::Kind::kWentBack:
        if (write != nullptr && !value_written(*write))
          return fmt::format("{} returned {}{}, but {}", a_read(*earlier), name_of(*write), of_key(" in "),
                             misses(*read, *write));
        return fmt::format("{}{}, but later {}", observed(*earlier), of_key(" as the value of "), observed(*read));
      case Contradiction::Kind::kSum:
        return wrong_sum(*read, write);
      case Contradiction::Kind::kDiverged: {
        const Rival& side = draft_.selection.sides.back();
        if (draft_.selection.life == nullptr) return differing_reads(side, draft_.selection.sides.front());
        return fmt::format("{}, but at the end of the run only {} had it", outcome(*write), all_of(side.having));
      }
      case Contradiction::Kind::kOther:
        break;
    }
    return by_the_proof();
  }

  // `label` and these faults, or "" if there are none.
  std::string faults(const std::string& label, const std::vector<const checkers::Event*>& all) const {
    if (all.size() > kMaxNamedFaults) return fmt::format("{}: {}.", label, counted_by_kind(all));
    std::vector<std::string> clauses;
    for (const checkers::Event* each : all)
      clauses.push_back(past_of_fault(*each, draft_.background.nodes.size()) + at(each->time));
    return clauses.empty() ? "" : fmt::format("{}: {}.", label, checkers::join(clauses, ", and "));
  }

  std::string faults(const std::string& label, const std::vector<int64_t>& events) const {
    std::vector<const checkers::Event*> all = draft_.background.operations.faults();
    std::erase_if(all, [&events](const checkers::Event* each) { return std::ranges::count(events, each->index) == 0; });
    return faults(label, all);
  }

  std::string tour() const {
    return "This showed only in the tour, which cuts off one node after another. " +
           (draft_.earlier_faults.empty() ? "No fault had been injected before it."
                                          : faults("Faults before it", draft_.earlier_faults));
  }

  // The reads between which the key went wrong, or "" if the first sentence says all that is known.
  std::string turning_point() const {
    const auto& [right, wrong] = draft_.selection.turn;
    if (!draft_.selection.slip.empty()) return draft_.selection.slip;
    const std::string first = wrong == draft_.contradiction.read || wrong == nullptr ? "" : where_and_when(*wrong);
    if (right == nullptr) return first.empty() ? "" : fmt::format("The first wrong read was{}.", first);
    return fmt::format("The last correct read was{}{}.", where_and_when(*right),
                       first.empty() ? "" : ", and the first wrong one" + first);
  }

  // The last step of the proof, if no row can say what it does: how copies differ, or why writes were refused.
  std::string untold_evidence() const {
    const Subject& subject = draft_.subject;
    const bool is_untold = subject.is(Anomaly::kWritesAreRefused) || subject.is(Anomaly::kToleranceIsLost) ||
                           (subject.is(Anomaly::kReplicasDiffer) && draft_.selection.life == nullptr);
    return is_untold && !subject.found->proof.steps.empty() ? subject.found->proof.steps.back().str() : "";
  }

 private:
  std::string at(checkers::Nanos time) const { return draft_.story.timed ? " at " + checkers::seconds(time) : ""; }
  // "12 between 1.000 s and 9.000 s (8 x kill, 4 x start-partition)"
  static std::string counted_by_kind(const std::vector<const checkers::Event*>& faults) {
    return fmt::format("{} between {} and {} ({})", faults.size(), checkers::seconds(faults.front()->time),
                       checkers::seconds(faults.back()->time), kinds_of_faults(faults));
  }
  std::string of_key(std::string_view preposition) const { return key_.empty() ? "" : std::string(preposition) + key_; }

  // "the write of 3 to x was acknowledged at 1.200 s"
  std::string outcome(const Operation& write) const {
    const char* preposition = access_of(write) == Access::kRemove ? " from " : takes_away(write) ? " in " : " to ";
    const std::string it = "the " + semantics_of(write).noun(write) + of_key(preposition);
    if (write.ok())
      return it + " was acknowledged" + at(write.end()) + (lacks_quorum(write) ? " by " + acknowledgers_of(write) : "");
    return write.failed() ? it + " was reported as failed" + at(write.end()) : it + " got no definite answer";
  }

  std::string a_read(const Operation& read) const {
    const std::string name = !is_read(read)                  ? "a compare-and-set"
                             : read.final()                  ? "the final read"
                             : read.field("ahead").boolean() ? "a pipelined read"
                                                             : "a read";
    return name + where_and_when(read);
  }

  std::string where_and_when(const Operation& read) const {
    const std::string node =
        read.node().empty() ? fmt::format(" by process {}", read.invocation->process) : " through " + read.node();
    return node + (read.final() ? "" : at(read.end()));
  }

  std::string observed(const Operation& read) const {
    if (is_read(read))
      return fmt::format("{} returned {}", a_read(read), set_off(semantics_of(read).shown(read, {}), read.result()));
    return fmt::format("{} found {} and succeeded", a_read(read), plain_text(*value_required(read)));
  }

  std::string misses(const Operation& read, const Operation& write) const {
    if (!value_written(write))
      return a_read(read) + (Trace(write).names_an_action() ? " did not reflect it" : " did not return it");
    const Operation* other = is_read(read) ? writer_of(read, draft_.selection) : nullptr;
    if (other == nullptr || read.values_read().size() != 1) return observed(read);
    if (draft_.subject.is(Anomaly::kLostWrite) && draft_.background.promises.contexts &&
        other->returned > write.invoked)
      return fmt::format("{} did not return it as a sibling of {}", a_read(read), semantics_of(read).shown(read, {}));
    return observed(read) + (other->returned < write.invoked ? ", an older value" : "");
  }

  // Without logs, only reads show what the nodes hold.
  std::string differing_reads(const Rival& side, const Rival& other) const {
    std::string text =
        fmt::format("{}, but at the end of the run only {} returned it", outcome(*side.write), all_of(side.having));
    if (&other == &side || !value_written(*other.write)) return text;
    const bool overlap = other.write->returned > side.write->invoked;
    return fmt::format("{}, while {} returned {}, the value of {} write", text, all_of(other.having),
                       name_of(*other.write), overlap ? "a concurrent" : "an earlier");
  }

  std::string wrong_sum(const Operation& read, const Operation* missed) const {
    const auto origin = draft_.selection.wrong.find(&read);
    const std::string sum = origin == draft_.selection.wrong.end() ? "" : origin->second.sum;
    if (missed == nullptr)
      return fmt::format("the updates{} add up to {}, but {}", of_key(" of "), sum, observed(read));
    return fmt::format("{}, but {}{}", outcome(*missed), observed(read),
                       sum.empty() ? ", without that addition" : " when it should have been " + sum);
  }

  // Any operation with its outcome: "process 1's dequeue returned 5".
  std::string did(const Operation& operation) const {
    if (is_read(operation) && operation.ok()) return observed(operation);
    return semantics_of(operation).deed(operation, draft_.subject.key, draft_.selection.chosen);
  }

  // A member of a set that `earlier` returned, that `later` did not, and that nobody removed; or "".
  std::string vanished(const Operation& earlier, const Operation& later) const {
    if (!is_read(earlier) || !earlier.ok() || !is_read(later) || !later.ok() || earlier.returned > later.invoked)
      return "";
    std::set<std::string> explained;
    for (const checkers::Value& each : later.result().list()) explained.insert(item_of(each).string());
    for (const Operation* write : draft_.selection.writes) {
      if (access_of(*write) == Access::kRemove) explained.insert(item_of(*write));
    }
    for (const checkers::Value& each : earlier.result().list()) {
      if (!explained.contains(item_of(each).string())) return checkers::excerpt(item_of(each).string());
    }
    return "";
  }

  // The checker's conclusion, and the evidence for it.
  std::string by_the_proof() const {
    const Subject& subject = draft_.subject;
    const checkers::Proof& proof = subject.found->proof;
    std::string conclusion = (proof.gist.empty() ? proof.conclusion : proof.gist).str();
    if (conclusion.ends_with('.')) conclusion.pop_back();
    if (!proof.gist.empty() || subject.is(Family::kAvailability)) return conclusion;
    std::vector<std::string> evidence;
    constexpr size_t kMaxEdges = 4;
    for (const CycleStep& step : draft_.story.cycle)
      evidence.push_back((evidence.empty() ? "transaction " : "") + step.reason);
    if (evidence.size() > kMaxEdges) evidence = {fmt::format("a cycle of {}", evidence.size())};
    if (const Operation* read = draft_.contradiction.read) {
      std::vector<const Operation*> others = draft_.selection.cited;
      std::erase(others, read);
      if (std::string plainer = in_plainer_words(conclusion, *read, others); !plainer.empty()) return plainer;
      if (!others.empty() && draft_.reason.empty()) evidence.push_back(did(*others.back()));
      evidence.push_back(subject.is(Anomaly::kLostTransaction) ? "the final read does not show that write"
                                                               : did(*read));
      if (subject.is(Anomaly::kDuplicateId) && evidence.size() == 2)
        evidence = {evidence[0] + at(others.back()->end()), evidence[1] + at(read->end())};
    }
    if (evidence.empty()) return conclusion;
    return fmt::format(fmt::runtime(draft_.reason.empty() ? "{}: {}" : "{} ({})"), conclusion,
                       checkers::join(evidence, ", and "));
  }

  std::string in_plainer_words(const std::string& conclusion, const Operation& read,
                               const std::vector<const Operation*>& others) const {
    const Subject& subject = draft_.subject;
    const std::string gone = subject.is(Family::kStaleness) && others.size() == 1 ? vanished(*others[0], read) : "";
    if (!gone.empty())
      return fmt::format("{} returned the element \"{}\"{}, but later {} did not", a_read(*others[0]), gone,
                         of_key(" of "), a_read(read));
    if (subject.is(Anomaly::kMalformedAnswer))
      return fmt::format("{} to {} {}", conclusion, owner_of(read).str(), read.f());
    if (subject.is(Anomaly::kSupersededSibling) && others.size() == 2)
      return fmt::format("the write of {}{} replaced the value {}, but {} returned both", name_of(*others[1]),
                         of_key(" to "), name_of(*others[0]), a_read(read));
    return subject.is(Anomaly::kTooFewHolders) && lacks_quorum(read)
               ? outcome(read) + ", which is less than a write quorum"
               : "";
  }

  const Draft& draft_;
  const std::string key_;
};

// The story of a period has no operations to put into words of its own.
void add_lead_from_proof(Draft& draft, const std::string& needed) {
  const checkers::Witness& witness = *draft.subject.found;
  Story& story = draft.story;
  const bool is_whole = draft.subject.is(Anomaly::kFailedAssertion);  // its conclusion has only a name
  story.sentence = is_whole ? witness.explanation : witness.proof.conclusion.str();
  std::ranges::replace(story.sentence, '\n', ' ');
  for (const checkers::Text& step : witness.proof.steps) {
    if (!is_whole && witness.proof.definitions.empty()) story.circumstances.push_back(step.str());
  }
  story.circumstances.insert(story.circumstances.end(), {needed, draft.subject.node_failure});
  std::erase(story.circumstances, "");
}

}  // namespace

void add_lead(Draft& draft) {
  const Sentence sentence(draft);
  Story& story = draft.story;
  const std::string needed =
      sentence.faults(story.needed_faults.size() > 1 ? "The run passes without any one of these faults"
                                                     : "The run passes without this fault",
                      story.needed_faults);
  if (draft.subject.is_of_a_period()) return add_lead_from_proof(draft, needed);
  story.sentence = capital(sentence.what_happened()) + (draft.reason.empty() ? "" : ", because " + draft.reason) + ".";
  story.has_reason = !draft.reason.empty();
  const char* label = !draft.earlier_faults.empty() ? "The only fault before that, which may be unrelated"
                      : story.faults.size() > 1     ? "Injected faults that were active"
                                                    : "Injected fault that was active";
  // Only the history of a run is known to record all faults.
  const std::vector<FaultBand>& bands = draft.background.bands;
  const bool none =
      !draft.history.test.promises.empty() && (bands.empty() || bands.front().from->time > draft.shown_at());
  story.circumstances = {sentence.untold_evidence(), sentence.turning_point(), needed,
                         draft.is_of_tour ? sentence.tour()
                         : none           ? "No fault had been injected."
                         : draft.earlier_faults.size() > 1
                             ? fmt::format("No fault was active then, but {} had come before ({}).",
                                           draft.earlier_faults.size(), kinds_of_faults(draft.earlier_faults))
                             : sentence.faults(label, story.faults),
                         draft.subject.node_failure};
  std::erase(story.circumstances, "");
}

}  // namespace harness

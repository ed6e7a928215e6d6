// The sentence with which a story begins: what was acknowledged, what was read instead, and why.
//
// A reason comes from the nodes' logs or messages. Faults get a sentence of their own, because no record says that a
// fault was the cause.
#include <fmt/format.h>

#include <algorithm>
#include <cctype>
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

// `text` describes `value`. A string with spaces needs quotes to stand out from the sentence.
std::string set_off(const std::string& text, const checkers::Value& value) {
  return value.string().find(' ') == std::string::npos ? text : fmt::format("\"{}\"", text);
}

class Sentence {
 public:
  explicit Sentence(const Draft& draft) : draft_(draft), key_(name_of_key(checkers::excerpt(draft.subject.key))) {}

  std::string what_happened() const {
    const auto& [kind, read, write, earlier] = draft_.contradiction;
    switch (kind) {
      case Contradiction::Kind::kMissing:
        return fmt::format("{}, but {}", outcome(*write),
                           read == nullptr ? "no dequeue ever returned it" : misses(*read, *write));
      case Contradiction::Kind::kBack:
        return fmt::format("{}, but {} still returned {}", outcome(*write), a_read(*read), item_of(*write));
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

  // The two most relevant faults, in the order of time.
  std::string faults() const {
    std::vector<const checkers::Event*> faults;
    // A fault explains neither an earlier read, nor why the store had refused a write and applied it.
    const auto& [kind, read, write, earlier] = draft_.contradiction;
    const Operation* last = kind == Contradiction::Kind::kFailedSeen ? write : read;
    for (const checkers::Event* each : draft_.faults) {
      if (last != nullptr && last->completion != nullptr && each->index > last->completion->index) continue;
      if (faults.empty() || (faults.size() == 1 &&
                             (faults.front()->f != each->f || faults.front()->value["fault"] != each->value["fault"])))
        faults.push_back(each);
    }
    std::ranges::sort(faults, {}, &checkers::Event::index);
    std::vector<std::string> clauses;
    clauses.reserve(faults.size());
    for (const checkers::Event* each : faults)
      clauses.push_back(past_of_fault(*each, draft_.background.nodes.size()) + at(each->time));
    if (!clauses.empty()) {
      const char* label = draft_.faults_came_before ? "The last fault before that, which may be unrelated"
                          : clauses.size() > 1      ? "Injected faults"
                                                    : "Injected fault";
      return fmt::format("{}: {}.", label, checkers::join(clauses, ", and "));
    }
    // Only the history of a run is known to record all faults.
    const std::vector<FaultBand>& bands = draft_.background.bands;
    const bool none = bands.empty() || bands.front().from->time > draft_.last_time();
    return none && !draft_.history.test.promises.empty() ? "No fault had been injected." : "";
  }

 private:
  std::string at(checkers::Nanos time) const { return draft_.story.timed ? " at " + checkers::seconds(time) : ""; }
  std::string of_key(std::string_view preposition) const { return key_.empty() ? "" : std::string(preposition) + key_; }

  // "the write of 3 to x was acknowledged at 1.200 s"
  std::string outcome(const Operation& write) const {
    const std::string& f = write.f();
    const checkers::Value& member = write.argument()["member"];
    const std::string name = f == "add" && member.is_string() ? checkers::excerpt(to_json(member))
                                                              : set_off(name_of(write), write.argument());
    const std::string noun = f == "add" ? "addition" : f == "append" || f == "enqueue" ? f : "write";
    const std::string it = Trace(write).names_an_action()
                               ? fmt::format("the {}{}", name, of_key(f == "remove" ? " from " : " in "))
                               : fmt::format("the {} of {}{}", noun, name, of_key(" to "));
    if (write.ok())
      return it + " was acknowledged" + at(write.end()) + (lacks_quorum(write) ? " by " + holders_of(write) : "");
    return write.failed() ? it + " was reported as failed" + at(write.end()) : it + " got no definite answer";
  }

  std::string a_read(const Operation& read) const {
    const std::string name = !is_read(read)                  ? "a compare-and-set"
                             : read.final()                  ? "the final read"
                             : read.field("ahead").boolean() ? "a pipelined read"
                                                             : "a read";
    const std::string node =
        read.node().empty() ? fmt::format(" by process {}", read.invocation->process) : " through " + read.node();
    return name + node + (read.final() ? "" : at(read.end()));
  }

  std::string records_read(const Operation& read) const {
    const checkers::List& pairs = read.result().list();
    const auto offset = [](const checkers::Value& pair) { return pair.list().empty() ? 0 : pair.list()[0].integer(); };
    for (size_t i = 1; draft_.subject.found == "reordered read" && i < pairs.size(); ++i) {
      if (offset(pairs[i]) <= offset(pairs[i - 1]))
        return fmt::format("offset {} after offset {}", offset(pairs[i]), offset(pairs[i - 1]));
    }
    return fmt::format("the [offset, record] pair{} {}", pairs.size() == 1 ? "" : "s", value_read(read));
  }

  std::string observed(const Operation& read) const {
    if (is_read(read) && draft_.history.test.workload == "log" && !read.result().list().empty())
      return fmt::format("{} returned {}", a_read(read), records_read(read));
    if (is_read(read)) return fmt::format("{} returned {}", a_read(read), set_off(value_read(read), read.result()));
    return fmt::format("{} found {} and succeeded", a_read(read), text_of(read.argument().list().front()));
  }

  std::string misses(const Operation& read, const Operation& write) const {
    if (!value_written(write))
      return a_read(read) + (Trace(write).names_an_action() ? " did not reflect it" : " did not return it");
    const auto other = std::ranges::find_if(
        draft_.selection.writes, [&](const Operation* each) { return is_read(read) && Trace(*each).in(read); });
    if (other == draft_.selection.writes.end() || read.values_read().size() != 1) return observed(read);
    if (draft_.subject.found == "lost write" && draft_.history.test.has("contexts") &&
        (*other)->returned > write.invoked)
      return fmt::format("{} did not return it as a sibling of {}", a_read(read), value_read(read));
    return observed(read) + ((*other)->returned < write.invoked ? ", an older value" : "");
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

  // What a successful operation of the workload `kafka` says about the log in question, or "".
  std::string on_kafka_log(const Operation& operation) const {
    const checkers::Value &result = operation.result(), &part = result[draft_.subject.key];
    if (operation.f() == "send" && result["offset"].is_int())
      return fmt::format("send of {} got offset {}", name_of(operation), result["offset"].integer());
    if (operation.f() == "assign" && part.is_int())
      return fmt::format("assign returned the committed offset {}", part.integer());
    if (operation.f() != "poll" || !result.is_map()) return "";
    std::vector<std::string> messages;
    for (const checkers::Value& pair : part.list())
      messages.push_back(text_of(pair.list().empty() ? pair : pair.list().back()));
    return fmt::format("poll of that log returned the messages [{}]", checkers::excerpt(checkers::join(messages)));
  }

  // A long list is shown only by its end, which may hide the element that a failed transaction appended.
  std::string failed_element_in(const Operation& reader) const {
    for (const Operation* writer : draft_.selection.chosen) {
      for (const checkers::Value& step : writer->argument().list()) {
        const checkers::List& written = step.list();
        const auto shows_it = [&written](const checkers::Value& each) {
          const checkers::List& read = each.list();
          return read.size() == 3 && read[1] == written[1] && std::ranges::count(read[2].list(), written[2]) > 0;
        };
        if (writer->failed() && written.size() == 3 && std::ranges::any_of(reader.result().list(), shows_it))
          return text_of(written[2]);
      }
    }
    return "";
  }

  // Any operation with its outcome: "process 1's dequeue returned 5".
  std::string did(const Operation& operation) const {
    if (is_read(operation) && draft_.subject.found == "wrong total") {
      double total = 0;  // a store may answer with numbers whose sum overflows
      for (const auto& [account, balance] : operation.result().map()) total += static_cast<double>(balance.integer());
      if (operation.result().is_map()) return fmt::format("{} returned a total of {}", a_read(operation), total);
    }
    if (is_read(operation) && operation.ok()) return observed(operation);
    const int64_t process = operation.invocation->process;
    const char* ended = operation.ok() ? "succeeded" : operation.failed() ? "failed" : "got no definite answer";
    if (const std::string text = operation.ok() ? on_kafka_log(operation) : ""; !text.empty())
      return fmt::format("process {}'s {}", process, text);
    if (operation.f() == "echo" && !operation.ok()) return fmt::format("process {}'s echo request {}", process, ended);
    if (operation.f() == "txn") {
      if (const std::string element = operation.ok() ? failed_element_in(operation) : ""; !element.empty())
        return "another transaction read a list that contains " + element;
      return fmt::format("process {}'s transaction {} {}", process, steps_of(operation, draft_.subject.key),
                         operation.ok() ? "committed" : ended);
    }
    const std::string name =
        operation.f() == "remove" ? item_of(operation) : set_off(name_of(operation), operation.argument());
    const std::string it = fmt::format(
        "process {}'s {}{}", process, operation.f(),
        operation.argument().is_null() || (operation.result().is_map() && item_of(operation).empty()) ? ""
                                                                                                      : " of " + name);
    if (const checkers::Value& offset = operation.field("offset"); operation.ok() && offset.is_int())
      return fmt::format("{} got offset {}", it, offset.integer());
    if (operation.ok() && !operation.acks().empty())
      return fmt::format("{} was acknowledged by {}", it, holders_of(operation));
    return returns_a_value(operation)
               ? fmt::format("{} returned {}", it, set_off(text_of(operation.result()), operation.result()))
               : fmt::format("{} {}", it, ended);
  }

  // A member of a set that `earlier` returned, that `later` did not, and that nobody removed; or "".
  std::string vanished(const Operation& earlier, const Operation& later) const {
    if (!is_read(earlier) || !earlier.ok() || !is_read(later) || !later.ok() || earlier.returned > later.invoked)
      return "";
    std::set<std::string> explained;
    for (const checkers::Value& each : later.result().list()) explained.insert(item_in(each));
    for (const Operation* write : draft_.selection.writes) {
      if (write->f() == "remove") explained.insert(item_of(*write));
    }
    for (const checkers::Value& each : earlier.result().list()) {
      if (!explained.contains(item_in(each))) return checkers::excerpt(item_in(each));
    }
    return "";
  }

  // The checker's conclusion, and the evidence for it.
  std::string by_the_proof() const {
    const Subject& subject = draft_.subject;
    std::string conclusion = subject.conclusion.empty() ? subject.found : subject.conclusion;
    std::vector<std::string> evidence;
    constexpr size_t kMaxEdges = 4;
    for (const CycleStep& step : draft_.story.cycle)
      evidence.push_back((evidence.empty() ? "transaction " : "") + step.reason);
    if (evidence.size() > kMaxEdges) evidence = {fmt::format("a cycle of {}", evidence.size())};
    const Operation* read = draft_.contradiction.read;
    // These conclusions name their evidence themselves.
    const bool is_complete = conclusion.starts_with("Process ") || conclusion.starts_with("In the log ") ||
                             conclusion.starts_with("At the end of the run, no node") ||
                             subject.found.find("transfer") != std::string::npos ||
                             conclusion.starts_with("The final balances") ||
                             conclusion.find(" revision ") != std::string::npos;
    if (read != nullptr && !is_complete) {
      std::vector<const Operation*> others = draft_.selection.cited;
      std::erase(others, read);
      const std::string gone = subject.found == "stale read" && others.size() == 1 ? vanished(*others[0], *read) : "";
      if (!gone.empty()) {
        return fmt::format("{} returned the element \"{}\"{}, but later {} did not", a_read(*others[0]), gone,
                           of_key(" of "), a_read(*read));
      }
      if (subject.found == "malformed answer")
        return fmt::format("{} to process {}'s {}", conclusion, read->invocation->process, read->f());
      if (subject.found == "superseded sibling" && others.size() == 2) {
        return fmt::format("the write of {}{} replaced the value {}, but {} returned both", name_of(*others[1]),
                           of_key(" to "), name_of(*others[0]), a_read(*read));
      }
      if (lacks_quorum(*read) && subject.found == "too few holders")
        return fmt::format("{}, which is less than a write quorum", outcome(*read));
      if (!others.empty() && draft_.reason.empty()) evidence.push_back(did(*others.back()));
      evidence.push_back(subject.found == "lost transaction" ? "the final read does not show that write" : did(*read));
      if (subject.found == "duplicate id" && evidence.size() == 2) {
        evidence[0] += at(others.back()->end());
        evidence[1] += at(read->end());
      }
    }
    if (evidence.empty()) return conclusion;
    return fmt::format(fmt::runtime(draft_.reason.empty() ? "{}: {}" : "{} ({})"), conclusion,
                       checkers::join(evidence, ", and "));
  }

  const Draft& draft_;
  const std::string key_;
};

}  // namespace

void add_lead(Draft& draft) {
  const Sentence sentence(draft);
  Story& story = draft.story;
  story.sentence = capital(sentence.what_happened()) + (draft.reason.empty() ? "" : ", because " + draft.reason) + ".";
  story.circumstances = {draft.selection.slip, sentence.faults(), draft.subject.node_failure};
  std::erase(story.circumstances, "");
}

}  // namespace harness

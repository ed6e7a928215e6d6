#include "checkers/transactions/proofs.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>
#include <tuple>

#include "checkers/explain.h"
#include "checkers/transactions/cycles.h"

namespace checkers::transactions {
namespace {

// Formats the event numbers of a transaction for a proof. If the history records only completions, a transaction has
// only one event.
Text events_of(const Operation& source) {
  if (source.completion == nullptr) return moment(source.invoked) + ", never answered";
  const char* outcome = source.ok() ? "" : source.failed() ? ", failed" : ", outcome unknown";
  if (source.completion->index == source.invoked) return moment(source.invoked) + outcome;
  return Text(Text::Kind::kPeriod, fmt::format("events {} and {}", source.invoked, source.completion->index),
              source.invoked) +
         outcome;
}

std::string text_of(const Value& value) { return value.is_string() ? value.string() : excerpt(to_json(value)); }

// Formats a value. For a list, only the last elements are shown, because they are what matters in a proof.
std::string end_of(const Value& value) {
  constexpr size_t kShown = 4;
  if (value.is_null()) return "nothing";
  if (!value.is_list()) return text_of(value);
  const List& list = value.list();
  std::string out = list.size() > kShown ? fmt::format("[… {} more", list.size() - kShown) : "[";
  for (size_t i = list.size() - std::min(kShown, list.size()); i < list.size(); ++i)
    (out += out.size() > 1 ? ", " : "") += text_of(list[i]);
  return out + "]";
}

// Says where two lists differ. That may be long before the ends that end_of() shows.
std::string first_difference(const List& one, const List& other) {
  const auto [mine, theirs] = std::ranges::mismatch(one, other);
  if (mine == one.end() || theirs == other.end()) return "";
  return fmt::format(": at position {}, the first has the value {}, and the second has the value {}",
                     mine - one.begin() + 1, text_of(*mine), text_of(*theirs));
}

// Builds the text of a proof. It names the transactions A, B …, and tracks which of their reads and writes are
// mentioned.
// A transaction gets its letter when it is first mentioned. So a Text that mentions several takes braces, which
// evaluate its arguments from left to right with every compiler.
class Cast {
 public:
  explicit Cast(const Steps& steps) : steps_(steps) {}

  Text letter(uint32_t transaction) {
    auto found =
        std::find_if(cast_.begin(), cast_.end(), [&](const Member& one) { return one.transaction == transaction; });
    if (found == cast_.end()) found = cast_.insert(cast_.end(), {transaction, {}});
    return checkers::letter(found - cast_.begin());
  }
  // Returns one read or write of a transaction, and marks it as mentioned. The proof introduces each transaction ("Let
  // A = …") with only its marked steps.
  const List& step(uint32_t transaction, uint32_t step) {
    letter(transaction);
    std::find_if(cast_.begin(), cast_.end(), [&](const Member& one) {
      return one.transaction == transaction;
    })->steps.insert(step);
    return steps_.words(transaction, step);
  }
  uint32_t step_of(uint32_t version) const {
    const uint32_t writer = steps_.versions[version].writer;
    const auto all = steps_.of(writer);
    return static_cast<uint32_t>(
        std::find_if(all.begin(), all.end(), [&](const Step& one) { return one.write && one.what == version; }) -
        all.begin());
  }
  // Returns a phrase such as "A's append of 1 to x".
  Text write(uint32_t version) {
    const uint32_t writer = steps_.versions[version].writer;
    const List& words = step(writer, step_of(version));
    return steps_.on_lists ? Text("{}'s append of {} to key {}", letter(writer), text_of(words[2]), text_of(words[1]))
                           : Text("{}'s write of key {} = {}", letter(writer), text_of(words[1]), text_of(words[2]));
  }
  // Returns a phrase such as "B's read of key x = [1]".
  Text read(uint32_t transaction, uint32_t at) {
    static const Value kNothing;
    const List& words = step(transaction, at);
    return Text("{}'s read of key {} = {}", letter(transaction), text_of(words[1]),
                steps_.on_lists && words[2].is_null() ? "[]" : end_of(words.size() > 2 ? words[2] : kNothing));
  }

  Witness witness(Anomaly anomaly, const Text& because, const Particulars& particulars) const {
    std::vector<Cited> cited;
    for (const Member& member : cast_) {
      const Operation* source = steps_.all[member.transaction].source;
      cited.emplace_back(source,
                         Text("{} (process {}, {})", shown(member), source->invocation->process, events_of(*source)));
    }
    return prove(anomaly, cited, because, particulars);
  }

 private:
  struct Member {
    uint32_t transaction;
    std::set<uint32_t> steps;
  };

  // Formats a transaction with only the steps that the proof mentions.
  std::string shown(const Member& member) const {
    std::string out = "[";
    uint32_t next = 0;
    const auto gap = [&](size_t until) {
      if (next < until) (out += out.size() > 1 ? ", " : "") += "…";
    };
    for (const uint32_t step : member.steps) {
      gap(step);
      const List& words = steps_.words(member.transaction, step);
      (out += out.size() > 1 ? ", " : "") += fmt::format("{} {}", words[0].string(), text_of(words[1]));
      if (words.size() > 2) out += " " + (steps_.on_lists && words[2].is_null() ? "[]" : end_of(words[2]));
      next = step + 1;
    }
    gap(steps_.of(member.transaction).size());
    return out + "]";
  }

  const Steps& steps_;
  std::vector<Member> cast_;
};

// Explains why one transaction must come before another.
class Reason {
 public:
  Reason(const Steps& steps, Cast& proof) : steps_(steps), proof_(proof) {}

  // Assumes that one version precedes another, until the matching forget().
  void suppose(uint32_t earlier, uint32_t later) { supposed_.emplace_back(earlier, later); }
  void forget() { supposed_.pop_back(); }

  Text because(uint32_t from, uint32_t to, Edge edge) {
    switch (edge) {
      case Edge::kWw:
        return overwritten(from, to);
      case Edge::kWr:
        return shown(from, to);
      case Edge::kRw:
        return steps_.on_lists ? missed(from, to) : replaced(from, to);
      default:
        if (!steps_.began_after(to, from))  // the history has no real time
          return Text{"{} came before {} in the same process", proof_.letter(from), proof_.letter(to)};
        return Text{"{} was answered at {}, before {} began at {}{}",
                    proof_.letter(from),
                    moment(steps_.all[from].returned()),
                    proof_.letter(to),
                    moment(steps_.all[to].called()),
                    edge == Edge::kProcess ? " in the same process" : ""};
    }
  }

 private:
  template <typename Fits>
  static uint32_t find(std::span<const Step> steps, Fits fits) {
    return static_cast<uint32_t>(std::find_if(steps.begin(), steps.end(), fits) - steps.begin());
  }

  static bool follows_own_write(std::span<const Step> steps, const Step& read) {
    return std::any_of(steps.data(), &read, [&](const Step& step) { return step.write && step.key == read.key; });
  }
  // The step in which a transaction read a version of a register, or kNone.
  uint32_t read_of(uint32_t transaction, uint32_t version) const {
    const auto steps = steps_.of(transaction);
    const uint32_t read = find(steps, [&](const Step& step) {
      return !step.write && step.what == version && !follows_own_write(steps, step);
    });
    return read == steps.size() ? kNone : read;
  }

  Text shown(uint32_t writer, uint32_t reader) {
    const auto steps = steps_.of(reader);
    uint32_t version = kNone;
    const uint32_t read = find(steps, [&](const Step& step) {
      if (step.write || step.what >= kOdd) return false;
      version = step.what;
      if (steps_.on_lists) {
        const uint32_t first = steps_.longest[step.key].first_state;
        size_t length = step.what;
        do {
          version = steps_.shown[first + length];
        } while (length-- > 0 && (version == kNone || steps_.all[steps_.versions[version].writer].failed()));
      }
      return version != kNone && steps_.versions[version].writer == writer;
    });
    if (read == steps.size()) return shown_within(writer, reader);
    return Text{"{} shows {}", proof_.read(reader, read), proof_.write(version)};
  }

  // For causality, an element in the middle of a list counts as well.
  Text shown_within(uint32_t writer, uint32_t reader) {
    const auto steps = steps_.of(reader);
    for (const Step& write : steps_.of(writer)) {
      const uint32_t place = write.write ? steps_.versions[write.what].place : 0;
      const uint32_t read = find(steps, [&](const Step& step) {
        return !step.write && step.key == write.key && step.what < kOdd && step.what >= place;
      });
      if (place > 0 && read < steps.size())
        return Text{"{} shows {}", proof_.read(reader, read), proof_.write(write.what)};
    }
    return "of what was read";
  }

  // Describes a read by `reader` that certainly missed a write by `writer`. Such a read saw a register's initial state,
  // or a list without the element that `writer` appended. Returns "" if there is no such read.
  Text missed(uint32_t reader, uint32_t writer) const {
    const auto steps = steps_.of(reader);
    uint32_t version = kNone;
    const uint32_t read = find(steps, [&](const Step& step) {
      if (step.write || step.what == kOdd || step.what == kUntold || follows_own_write(steps, step)) return false;
      for (const Step& other : steps_.of(writer)) {
        if (!other.write || other.key != step.key) continue;
        const uint32_t place = steps_.versions[other.what].place;
        version = other.what;
        if (steps_.on_lists ? place == 0 || place > step.what : step.what == kInitial) return true;
      }
      return false;
    });
    if (read == steps.size()) return "";
    return Text{"{} misses {}", proof_.read(reader, read), proof_.write(version)};
  }

  // The first transaction that read at least `length` elements of a list, and the step of that read.
  std::pair<uint32_t, uint32_t> first_to_show(uint32_t key, uint32_t length) const {
    for (uint32_t reader = 0;; ++reader) {
      const uint32_t read = find(steps_.of(reader), [&](const Step& step) {
        return !step.write && step.key == key && step.what < kOdd && step.what >= length;
      });
      if (read < steps_.of(reader).size()) return {reader, read};
    }
  }

  Text overwritten(uint32_t first, uint32_t second) {
    for (const auto& [earlier, later] : supposed_) {
      if (steps_.versions[earlier].writer == first && steps_.versions[later].writer == second)
        return Text{"{} precedes {}", proof_.write(earlier), proof_.write(later)};
    }
    for (const Step& one : steps_.of(first)) {
      for (const Step& other : steps_.of(second)) {
        if (!one.write || !other.write || one.key != other.key || !steps_.on_lists) continue;
        const uint32_t place = steps_.versions[one.what].place, next = steps_.versions[other.what].place;
        const Longest::Sequel& sequel = steps_.longest[one.key].sequel;
        const auto mine = std::ranges::find(sequel.versions, one.what),
                   theirs = std::ranges::find(sequel.versions, other.what);
        const bool is_in_sequel = next == 0 && mine < theirs;
        if (!is_in_sequel && (place == 0 || (next > 0 && next < place))) continue;
        const auto [reader, read] =
            is_in_sequel ? std::pair(sequel.reader, sequel.step) : first_to_show(one.key, std::max(place, next));
        const bool shows_both = next > 0 || (is_in_sequel && theirs != sequel.versions.end());
        const Text writes = Text{"{} precedes {}", proof_.write(one.what), proof_.write(other.what)};
        return Text("{}, as {} {}", writes, proof_.read(reader, read),
                    shows_both ? "shows" : "shows by containing the first element but not the second");
      }
    }
    return "of what was written";
  }

  // Explains an rw edge on registers: the writer replaced the version that the reader saw.
  Text replaced(uint32_t reader, uint32_t writer) {
    if (Text initial = missed(reader, writer); !initial.empty()) return initial;
    for (const auto& [earlier, later] : supposed_) {
      const uint32_t read = read_of(reader, earlier);
      if (read == kNone || steps_.versions[later].writer != writer) continue;
      const Text shows = proof_.read(reader, read);
      return Text("{} misses {}, a later version", shows, proof_.write(later));
    }
    for (const Step& step : steps_.of(reader)) {
      if (step.write || step.what >= kOdd) continue;
      const uint32_t read = read_of(reader, step.what), same = read_of(writer, step.what);
      for (const Step& write : steps_.of(writer)) {
        if (read == kNone || same == kNone || !write.write || write.key != step.key) continue;
        const Text shows = proof_.read(reader, read);
        proof_.step(writer, same);
        return Text{"{} misses {} ({} read the same value, and then overwrote it)", shows, proof_.write(write.what),
                    proof_.letter(writer)};
      }
    }
    return "of what was read";
  }

  const Steps& steps_;
  Cast& proof_;
  std::vector<std::pair<uint32_t, uint32_t>> supposed_;
};

const char* word_for(Edge edge) {
  switch (edge) {
    case Edge::kWw:
      return "ww";
    case Edge::kWr:
      return "wr";
    case Edge::kRw:
      return "rw";
    case Edge::kProcess:
      return "process";
    default:
      return "realtime";
  }
}

std::string key_of(const Steps& steps, uint32_t key) { return text_of(*steps.keys[key]); }

// Writes a refutation as a proof by cases. Of two cases, the shorter is explained first; in a tie, the one with the
// more severe anomaly. The proof's last cycle is also stored in Witness::cycle.
class Argument {
 public:
  Argument(const Steps& steps, const Refutation& refutation)
      : steps_(steps), refutation_(refutation), proof_(steps), reason_(steps, proof_) {
    for (const Case& one : refutation.cases) {
      if (!one.cycle.empty()) {
        sizes_.push_back({1, named(one.cycle).anomaly});
        continue;
      }
      const Size a = sizes_[one.if_first[0]], b = sizes_[one.if_first[1]];
      sizes_.push_back({std::min(a.cycles + b.cycles, kMostCycles + 1), std::max(a.mildest, b.mildest)});
    }
  }

  Witness witness() {
    const Particulars particulars{.key = "", .suffix = suffix_of(refutation_.order)};
    if (sizes_.empty() || sizes_.back().cycles > kMostCycles)
      return proof_.witness(refutation_.anomaly, without_cases(), particulars);
    const auto whole = static_cast<uint32_t>(sizes_.size() - 1);
    const Case* last = &refutation_.cases[whole];
    while (last->cycle.empty()) last = &refutation_.cases[last->if_first[last_side(*last)]];
    for (const Hop& hop : last->cycle) proof_.letter(hop.from);
    explain(whole);
    say("No order satisfies all of these constraints");
    Witness witness = proof_.witness(refutation_.anomaly, text_ + ".", particulars);
    for (const Hop& hop : last->cycle)
      witness.cycle.push_back(
          {proof_.letter(hop.from).str(), steps_.all[hop.from].source->invoked, word_for(hop.edge)});
    return witness;
  }

 private:
  static constexpr size_t kMostCycles = 8;
  struct Size {
    size_t cycles;
    Anomaly mildest;
    auto operator<=>(const Size&) const = default;
  };

  int last_side(const Case& one) const { return sizes_[one.if_first[0]] < sizes_[one.if_first[1]] ? 1 : 0; }

  // Adds a sentence. One that an earlier case has said becomes a clause of the sentence before it, in its `brief` form.
  void say(const Text& sentence, const Text& brief = "") {
    if (said_.insert(sentence.str()).second) {
      text_ += (text_.empty() ? "" : ".\n") + sentence;
    } else if (!brief.empty()) {
      text_ += "; " + brief;
    }
  }

  void explain(uint32_t number) {
    const Case& one = refutation_.cases[number];
    if (!one.cycle.empty()) return explain_cycle(one.cycle);
    for (const Chain& chain : one.chains) {
      if (chain.first == chain.last) continue;
      show_members(chain);
      const Text first = proof_.write(chain.first);
      say(Text("From {} to {} each writer had read the value that it replaced, so no other write can lie between them",
               first, proof_.write(chain.last)));
    }
    const int last = last_side(one);
    for (const int side : {1 - last, last}) {
      const uint32_t earlier = one.chains[side].last, later = one.chains[1 - side].first;
      const Text first = proof_.write(earlier);
      const Text order = Text("{} precedes {}", first, proof_.write(later));
      say((side == last ? "That is impossible, which leaves only the other case: " : "Suppose that ") + order,
          (side == last ? "that is impossible, so again " : "suppose again that ") + order);
      reason_.suppose(earlier, later);
      explain(one.if_first[side]);
      reason_.forget();
    }
  }

  // Adds the writers of a version chain to the proof. Each of them read the previous writer's version. For a long
  // chain, it adds only the writer whose read is most likely stale. That is the one with the largest delay between the
  // previous writer's call and its own.
  void show_members(const Chain& chain) {
    constexpr size_t kShortChain = 6;
    // One entry per writer: (the delay between the previous writer's call and its own, the writer, the step in which it
    // read the previous version).
    std::vector<std::tuple<int64_t, uint32_t, uint32_t>> members;
    for (uint32_t version = chain.last; version != chain.first;) {
      const uint32_t writer = steps_.versions[version].writer;
      const auto steps = steps_.of(writer);
      uint32_t read = 0;
      for (uint32_t i = 0; !steps[i].write || steps[i].key != steps_.versions[version].key; ++i) {
        if (shows_other(steps_, writer, steps[i]) && steps[i].key == steps_.versions[version].key) read = i;
      }
      version = steps[read].what;
      members.emplace_back(steps_.all[writer].called() - steps_.all[steps_.versions[version].writer].called(), writer,
                           read);
    }
    if (members.size() > kShortChain) members = {*std::max_element(members.begin(), members.end())};
    for (const auto& [since, writer, read] : members) {
      const auto steps = steps_.of(writer);
      for (uint32_t i = read; i < steps.size(); ++i) {
        if (steps[i].key == steps[read].key) proof_.step(writer, i);
      }
    }
  }

  void explain_cycle(const std::vector<Hop>& hops) {
    for (size_t i = 0; i < hops.size(); ++i) {
      const uint32_t from = hops[i].from, to = hops[(i + 1) % hops.size()].from;
      const Text why = reason_.because(from, to, hops[i].edge);
      const char* opening = i + 1 == hops.size() ? "Yet " : i == 0 ? "Then " : "";
      const Text order = Text{"{} is before {}", proof_.letter(from), proof_.letter(to)};
      say(Text("{}{}, because {}", opening, order, why),
          Text("{}{}, as above", i + 1 == hops.size() ? "yet " : "", order));
    }
  }

  // True if `reader` made a stale read: it read a version of a register after a later write had been acknowledged.
  bool reads_stale(uint32_t reader, const Writers& writers) const {
    for (const Step& read : steps_.of(reader)) {
      if (steps_.on_lists || read.write || (read.what >= kOdd && read.what != kInitial)) continue;
      for (const uint32_t other : writers.of(read.key)) {
        const bool later = read.what == kInitial || steps_.began_after(other, steps_.versions[read.what].writer);
        if (later && steps_.began_after(reader, other)) return true;
      }
    }
    return false;
  }

  // Returns a short explanation for use when the full proof is too long or missing. It names the most suspicious
  // transactions: first those with a stale read, then those that lie on the most cycles.
  Text without_cases() {
    constexpr size_t kMostNamed = 12;
    const Writers writers(steps_);
    std::vector<uint32_t> all = refutation_.transactions;
    std::map<uint32_t, std::pair<bool, size_t>> suspicion;
    for (const uint32_t one : all) suspicion[one].first = reads_stale(one, writers);
    for (const Case& one : refutation_.cases) {
      for (const Hop& hop : one.cycle) ++suspicion[hop.from].second;
    }
    std::stable_sort(all.begin(), all.end(), [&](uint32_t a, uint32_t b) { return suspicion[a] > suspicion[b]; });
    for (size_t i = 0; i < std::min(all.size(), kMostNamed); ++i) {
      for (uint32_t step = 0; step < steps_.of(all[i]).size(); ++step) proof_.step(all[i], step);
    }
    return Text(
        "These transactions{} break {} in every order of their writes{}.",
        all.size() > kMostNamed ? Text(" and {} more", all.size() - kMostNamed) : "", name_of(refutation_.model),
        sizes_.empty()
            ? ", no matter whether a read of the initial value saw the initial state or a later write of the same value"
            : "; the cases are too many to be listed here");
  }

  const Steps& steps_;
  const Refutation& refutation_;
  Cast proof_;
  Reason reason_;
  std::vector<Size> sizes_;  // indexed by case
  Text text_;
  std::set<std::string> said_;
};

}  // namespace

Witness witness_of(const Steps& steps, const Flaw& anomaly) {
  Cast proof(steps);
  const uint32_t a = anomaly.transaction;
  const uint32_t key = steps.of(a)[anomaly.step].key;
  Text because;
  switch (anomaly.kind) {
    case Anomaly::kDuplicateElements:
      because = Text{"{} shows {} more than once.", proof.read(a, anomaly.step), proof.write(anomaly.version)};
      break;
    case Anomaly::kSkippedAppend:
      because = proof.read(a, anomaly.step);
      because += Text{" shows {}.\n{} came first, yet the list does not show it before that element.",
                      proof.write(anomaly.version), proof.write(steps.versions[anomaly.version].previous)};
      break;
    case Anomaly::kG1a:
      because = Text{"{} shows {}, which failed and so never happened.", proof.read(a, anomaly.step),
                     proof.write(anomaly.version)};
      break;
    case Anomaly::kDirtyUpdate:
      because = Text{"{} shows {}, which includes what {} appended before it failed.", proof.read(a, anomaly.step),
                     proof.write(anomaly.version), proof.letter(anomaly.second)};
      break;
    case Anomaly::kGarbageRead:
      because = Text("{} shows {}, which nobody had written.", proof.read(a, anomaly.step),
                     text_of(steps.on_lists ? steps.words(a, anomaly.step)[2].list()[anomaly.version - 1]
                                            : steps.words(a, anomaly.step)[2]));
      break;
    case Anomaly::kG1b:
      because = Text{"{} shows {}, but not the later write of {} to the same key.", proof.read(a, anomaly.step),
                     proof.write(anomaly.version), proof.letter(anomaly.second)};
      break;
    case Anomaly::kFutureRead:
      for (uint32_t i = 0; i <= anomaly.step; ++i) {
        if (steps.of(a)[i].key == key) proof.step(a, i);
      }
      because = Text{"{} read its own future write: {} came after the read that returned its value.", proof.letter(a),
                     proof.write(anomaly.version)};
      break;
    case Anomaly::kIncompatibleOrder: {
      const Longest& longest = steps.longest[key];
      const auto all = steps.of(longest.reader);
      const auto read = std::find_if(all.begin(), all.end(), [&](const Step& step) {
        return !step.write && step.key == key && step.what == longest.list->size();
      });
      const Text one = proof.read(a, anomaly.step);
      const Text other = proof.read(longest.reader, static_cast<uint32_t>(read - all.begin()));
      because = Text("Compare {} with {}{}.\nIn a list that only grows, one read must be a prefix of the other.", one,
                     other, first_difference(steps.words(a, anomaly.step)[2].list(), *longest.list));
      break;
    }
    case Anomaly::kLostUpdate:
      because = Text(
          "Both read the same state of key {}, and both wrote it: the later one replaced a write that it had not seen.",
          key_of(steps, key));
      for (const uint32_t each : {a, anomaly.second}) {
        for (uint32_t i = 0; i < steps.of(each).size(); ++i) {
          if (steps.of(each)[i].key == key) proof.step(each, i);
        }
      }
      break;
    default:
      because = Text{"{} contradicts what {} itself had read or written before.", proof.read(a, anomaly.step),
                     proof.letter(a)};
      for (uint32_t i = 0; i < anomaly.step; ++i) {
        if (steps.of(a)[i].key == key) proof.step(a, i);
      }
  }
  return proof.witness(anomaly.kind, because, {.key = key_of(steps, key)});
}

Witness witness_of(const Steps& steps, const Refutation& refutation) { return Argument(steps, refutation).witness(); }

}  // namespace checkers::transactions

#include "checkers/transactions/proofs.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "checkers/explain.h"

namespace checkers::transactions {
namespace {

std::string text_of(const Value& value) { return value.is_string() ? value.string() : excerpt(to_json(value)); }

// The last elements of a list are those that tell.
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

// Gives letters to transactions, and remembers which of their steps a proof speaks of.
class Proof {
 public:
  explicit Proof(const Steps& steps) : steps_(steps) {}

  std::string letter(uint32_t transaction) {
    auto found =
        std::find_if(cast_.begin(), cast_.end(), [&](const Member& one) { return one.transaction == transaction; });
    if (found == cast_.end()) found = cast_.insert(cast_.end(), {transaction, {}});
    const auto number = static_cast<size_t>(found - cast_.begin());
    return number < 26 ? std::string(1, static_cast<char>('A' + number)) : fmt::format("T{}", number + 1);
  }
  // The step, which is shown in the cast from now on.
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
  // "A's append of 1 to x"
  std::string write(uint32_t version) {
    const uint32_t writer = steps_.versions[version].writer;
    const List& words = step(writer, step_of(version));
    return steps_.on_lists
               ? fmt::format("{}'s append of {} to {}", letter(writer), text_of(words[2]), text_of(words[1]))
               : fmt::format("{}'s write of {} = {}", letter(writer), text_of(words[1]), text_of(words[2]));
  }
  // "B's read of x = [1]"
  std::string read(uint32_t transaction, uint32_t at) {
    static const Value kNothing;
    const List& words = step(transaction, at);
    return fmt::format("{}'s read of {} = {}", letter(transaction), text_of(words[1]),
                       steps_.on_lists && words[2].is_null() ? "[]" : end_of(words.size() > 2 ? words[2] : kNothing));
  }

  Witness witness(std::string anomaly, std::string_view key, const std::string& because) const {
    Witness witness;
    witness.anomaly = std::move(anomaly);
    witness.key = key;
    std::string cast;
    for (size_t i = 0; i < cast_.size(); ++i) {
      const Operation& source = *steps_.all[cast_[i].transaction].source;
      (cast += cast.empty() ? "Let " : ", ") += fmt::format(
          "{} = {} (process {}, {})", i < 26 ? std::string(1, static_cast<char>('A' + i)) : fmt::format("T{}", i + 1),
          shown(cast_[i]), source.invocation->process,
          source.completion == nullptr ? fmt::format("event {}, never answered", source.invoked)
                                       : fmt::format("events {} and {}{}", source.invoked, source.completion->index,
                                                     source.ok()       ? ""
                                                     : source.failed() ? ", failed"
                                                                       : ", outcome unknown"));
      witness.events.push_back(source.invoked);
      if (source.completion != nullptr) witness.events.push_back(source.completion->index);
    }
    std::sort(witness.events.begin(), witness.events.end());
    witness.explanation = cast + ". " + because;
    return witness;
  }

 private:
  struct Member {
    uint32_t transaction;
    std::set<uint32_t> steps;
  };

  // Only the steps that matter.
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

// Why one transaction is before the next.
class Reason {
 public:
  Reason(const Steps& steps, Proof& proof, const Inference* inference, Order order)
      : steps_(steps), proof_(proof), inference_(inference), order_(order) {}

  // Sentences that the last reason stands on; each is told once.
  std::string premises() { return std::exchange(premises_, {}); }

  std::string because(uint32_t from, uint32_t to, Edge edge) {
    if (const Inferred* one = inferred(from, to, edge)) return follows(*one);
    switch (edge) {
      case Edge::kWw:
        return overwritten(from, to);
      case Edge::kWr:
        return shown(from, to);
      case Edge::kRw:
        return missed(from, to);
      default:
        return fmt::format("{} was answered at event {}, before {} began at event {}{}", proof_.letter(from),
                           steps_.all[from].returned(), proof_.letter(to), steps_.all[to].called(),
                           edge == Edge::kProcess ? " in the same process" : "");
    }
  }

 private:
  template <typename Fits>
  static uint32_t find(std::span<const Step> steps, Fits fits) {
    return static_cast<uint32_t>(std::find_if(steps.begin(), steps.end(), fits) - steps.begin());
  }

  std::string shown(uint32_t writer, uint32_t reader) {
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
    if (read == steps.size()) return "of what was read";
    return fmt::format("{} shows {}", proof_.read(reader, read), proof_.write(version));
  }

  // Empty: no read shows it by itself.
  std::string missed(uint32_t reader, uint32_t writer) const {
    const auto steps = steps_.of(reader);
    uint32_t version = kNone;
    const uint32_t read = find(steps, [&](const Step& step) {
      if (step.write || step.what == kOdd || step.what == kUntold) return false;
      for (const Step& other : steps_.of(writer)) {
        if (!other.write || other.key != step.key) continue;
        const uint32_t place = steps_.versions[other.what].place;
        version = other.what;
        if (steps_.on_lists ? place == 0 || place > step.what : step.what == kInitial) return true;
      }
      return false;
    });
    if (read == steps.size()) return "";
    return fmt::format("{} misses {}", proof_.read(reader, read), proof_.write(version));
  }

  std::string overwritten(uint32_t first, uint32_t second) {
    for (const Step& one : steps_.of(first)) {
      for (const Step& other : steps_.of(second)) {
        if (!one.write || !other.write || one.key != other.key || !steps_.on_lists) continue;
        const uint32_t place = steps_.versions[one.what].place, next = steps_.versions[other.what].place;
        if (place == 0 || (next > 0 && next < place)) continue;
        const Longest& longest = steps_.longest[one.key];
        const uint32_t read = find(steps_.of(longest.reader), [&](const Step& step) {
          return !step.write && step.key == one.key && step.what == longest.list->size();
        });
        const std::string writes = fmt::format("{} precedes {}", proof_.write(one.what), proof_.write(other.what));
        return fmt::format("{}, as {} {}", writes, proof_.read(longest.reader, read),
                           next > 0 ? "shows" : "shows: it has the first alone");
      }
    }
    return "of what was written";
  }

  const Inferred* inferred(uint32_t from, uint32_t to, Edge edge) const {
    if (inference_ == nullptr || (edge == Edge::kRw && !missed(from, to).empty())) return nullptr;
    const auto& all = inference_->inferred();
    const auto found = std::find_if(all.begin(), all.end(), [&](const Inferred& one) {
      return one.from == from && one.to == to && one.edge == edge;
    });
    return found == all.end() ? nullptr : &*found;
  }

  // "B is before A, because C's read of x = 1 shows A's write, and not B's, which was there before C."
  std::string follows(const Inferred& one) {
    const bool first_rule = one.edge == Edge::kWw;
    const uint32_t other = first_rule ? one.from : one.to;
    first_rule ? lead(other, one.reader, one.round) : lead(one.writer, other, one.round);
    const auto writes = [&](uint32_t transaction) {
      uint32_t version = kNone;
      for (const Step& step : steps_.of(transaction)) {
        if (step.write && step.key == one.key) version = step.what;
      }
      return version;
    };
    const uint32_t version = writes(one.writer);
    const uint32_t read = find(steps_.of(one.reader), [&](const Step& step) {
      return !step.write && step.key == one.key && step.what == version;
    });
    return fmt::format("{} shows {}, not {}, and {} is before {}", proof_.read(one.reader, read), proof_.write(version),
                       proof_.write(writes(other)), proof_.letter(first_rule ? other : one.writer),
                       proof_.letter(first_rule ? one.reader : other));
  }

  // Tells why one is before the other, step by step, by what was known before that round.
  void lead(uint32_t from, uint32_t to, uint32_t round) {
    const std::vector<Hop> way = inference_->way(from, to, order_, round);
    for (size_t i = 0; i < way.size(); ++i) {
      const uint32_t next = i + 1 < way.size() ? way[i + 1].from : to;
      if (!told_.emplace(way[i].from, next).second) continue;
      const std::string why = because(way[i].from, next, way[i].edge);
      premises_ += fmt::format("{} is before {}, because {}. ", proof_.letter(way[i].from), proof_.letter(next), why);
    }
  }

  const Steps& steps_;
  Proof& proof_;
  const Inference* inference_;
  const Order order_;
  std::string premises_;
  std::set<std::pair<uint32_t, uint32_t>> told_;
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

}  // namespace

Witness prove(const Steps& steps, const Oddity& oddity) {
  Proof proof(steps);
  const uint32_t a = oddity.transaction;
  const uint32_t key = steps.of(a)[oddity.step].key;
  std::string because;
  switch (oddity.anomaly) {
    case Anomaly::kDuplicateElements:
      because = fmt::format("{} shows {} more than once.", proof.read(a, oddity.step), proof.write(oddity.version));
      break;
    case Anomaly::kG1a:
      because = fmt::format("{} shows {}, which failed and so never happened.", proof.read(a, oddity.step),
                            proof.write(oddity.version));
      break;
    case Anomaly::kDirtyUpdate:
      because = fmt::format("{} shows {}, which stands on what {} appended before it failed.",
                            proof.read(a, oddity.step), proof.write(oddity.version), proof.letter(oddity.second));
      break;
    case Anomaly::kGarbageRead:
      because = fmt::format("{} shows {}, which nobody wrote.", proof.read(a, oddity.step),
                            text_of(steps.on_lists ? steps.words(a, oddity.step)[2].list()[oddity.version - 1]
                                                   : steps.words(a, oddity.step)[2]));
      break;
    case Anomaly::kG1b:
      because = fmt::format("{} shows {}, which {} itself replaced later: a state in the middle of a transaction.",
                            proof.read(a, oddity.step), proof.write(oddity.version), proof.letter(oddity.second));
      break;
    case Anomaly::kFutureRead:
      for (uint32_t i = 0; i <= oddity.step; ++i) {
        if (steps.of(a)[i].key == key) proof.step(a, i);
      }
      because = fmt::format("{} read what it had not written yet: {} came after the read that shows it.",
                            proof.letter(a), proof.write(oddity.version));
      break;
    case Anomaly::kIncompatibleOrder: {
      const Longest& longest = steps.longest[key];
      const auto all = steps.of(longest.reader);
      const auto read = std::find_if(all.begin(), all.end(), [&](const Step& step) {
        return !step.write && step.key == key && step.what == longest.list->size();
      });
      because = fmt::format(
          "{} is no beginning of {}, nor the other way round: a list that only grows never held both.",
          proof.read(a, oddity.step), proof.read(longest.reader, static_cast<uint32_t>(read - all.begin())));
      break;
    }
    case Anomaly::kLostUpdate:
      because = fmt::format(
          "Both read the same state of {}, and both wrote it: the later one replaced a write that it "
          "had not seen.",
          key_of(steps, key));
      for (const uint32_t each : {a, oddity.second}) {
        for (uint32_t i = 0; i < steps.of(each).size(); ++i) {
          if (steps.of(each)[i].key == key) proof.step(each, i);
        }
      }
      break;
    default:
      because = fmt::format("{} contradicts what {} itself had read or written before.", proof.read(a, oddity.step),
                            proof.letter(a));
      for (uint32_t i = 0; i < oddity.step; ++i) {
        if (steps.of(a)[i].key == key) proof.step(a, i);
      }
  }
  return proof.witness(name_of(oddity.anomaly), key_of(steps, key), because);
}

Witness prove(const Steps& steps, const Cycle& cycle, const Inference* inference) {
  Proof proof(steps);
  for (const Hop& hop : cycle.hops) proof.letter(hop.from);
  Reason reason(steps, proof, inference, cycle.order);
  std::string because;
  for (size_t i = 0; i < cycle.hops.size(); ++i) {
    const uint32_t from = cycle.hops[i].from, to = cycle.hops[(i + 1) % cycle.hops.size()].from;
    const bool last = i + 1 == cycle.hops.size();
    const std::string why = reason.because(from, to, cycle.hops[i].edge);
    because += reason.premises() + fmt::format("{}{} is before {}, because {}. ",
                                               last     ? "Yet "
                                               : i == 0 ? "Then "
                                                        : "",
                                               proof.letter(from), proof.letter(to), why);
  }
  Witness witness = proof.witness(name_of(cycle.anomaly, cycle.order), "", because + "No order has both.");
  for (const Hop& hop : cycle.hops) {
    witness.cycle.push_back({proof.letter(hop.from), steps.all[hop.from].source->invoked, word_for(hop.edge)});
  }
  return witness;
}

}  // namespace checkers::transactions

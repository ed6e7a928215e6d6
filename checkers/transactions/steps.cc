#include "checkers/transactions/steps.h"

#include <fmt/format.h>

#include <algorithm>
#include <ranges>
#include <unordered_map>
#include <unordered_set>
#include <utility>

#include "checkers/explain.h"
#include "checkers/formats/syntax/value_ids.h"

namespace checkers::transactions {
namespace {

// A hash table from (key, value) to version. Consecutive value ids are stored side by side in groups of eight, for
// cache locality.
class VersionTable {
 public:
  // The table's entry for this key and value. If the entry is kNone, the caller must assign a version to it.
  uint32_t& at(uint32_t key, uint32_t value) {
    if (2 * (count_ + 1) > entries_.size()) grow();
    Entry& entry = entries_[slot(key, value)];
    if (entry.version == kNone) {
      entry.key = key;
      entry.value = value;
      ++count_;
    }
    return entry.version;
  }
  uint32_t find(uint32_t key, uint32_t value) const {
    return count_ == 0 || value == kNoNumber ? kNone : entries_[slot(key, value)].version;
  }

 private:
  struct Entry {
    uint32_t key = 0, value = 0, version = kNone;
  };

  size_t slot(uint32_t key, uint32_t value) const {
    const uint64_t mixed = (uint64_t{key} << 32 | value >> 3) * 0x9E3779B97F4A7C15u;
    for (size_t i = (mixed ^ mixed >> 32) * 8 + (value & 7);; ++i) {
      const Entry& entry = entries_[i & (entries_.size() - 1)];
      if (entry.version == kNone || (entry.key == key && entry.value == value)) return i & (entries_.size() - 1);
    }
  }
  void grow() {
    std::vector<Entry> old(std::max<size_t>(64, 2 * entries_.size()));
    old.swap(entries_);
    for (const Entry& entry : old) {
      if (entry.version != kNone) entries_[slot(entry.key, entry.value)] = entry;
    }
  }

  std::vector<Entry> entries_;  // the size is a power of two; at most half full
  size_t count_ = 0;
};

bool same(const Value& a, const Value& b) {
  if (a.notation() == nullptr && b.notation() == nullptr && a.is_int() && b.is_int()) return a.integer() == b.integer();
  return a == b;
}

bool begins(const List& whole, const List& part) {
  return part.size() <= whole.size() &&
         (share_elements(whole, part) || std::equal(part.begin(), part.end(), whole.begin(), same));
}

const Value& told_by(const Operation& operation) {
  return operation.ok() && operation.completion->value.is_list() ? operation.completion->value : operation.argument();
}

class StepReader {
 public:
  StepReader(const CheckerInput& input, bool on_lists) : input_(input) { out_.on_lists = on_lists; }

  Steps read() {
    const std::vector<Operation>& operations = input_.operations.all();
    out_.all.reserve(operations.size());
    out_.steps.reserve(3 * operations.size());
    out_.versions.reserve(3 * operations.size() / 2);
    ProgressMeter progress(input_.options, "transactions", operations.size());
    for (size_t i = 0; i < operations.size(); ++i) {
      fetch_ahead(operations, i);
      if (!progress.advance()) out_.refused = "interrupted before";
      if (!out_.refused.empty() || !add(operations[i])) return std::move(out_);
    }
    if (repeated_ > 0) {
      constexpr size_t kOnPurpose = 10;
      out_.refused = std::move(repeats_);
      out_.repeats = true;
      out_.few_values = !out_.on_lists && repeated_ >= kOnPurpose && 4 * repeated_ >= out_.versions.size();
      return std::move(out_);
    }
    link_own_versions();
    out_.on_lists ? arrange_lists() : find_what_registers_showed();
    find_what_happened();
    return std::move(out_);
  }

 private:
  // Prefetches into the CPU cache the results of upcoming operations, including their nested lists, which are scattered
  // in memory. This halves the time of the pass over the operations.
  static void fetch_ahead(const std::vector<Operation>& operations, size_t now) {
    constexpr size_t kAnswer = 24, kSteps = 16, kWords = 8;
    const auto answer = [&](size_t ahead) {
      return now + ahead < operations.size() ? operations[now + ahead].completion : nullptr;
    };
    if (const Event* event = answer(kAnswer)) __builtin_prefetch(&event->value);
    if (const Event* event = answer(kSteps)) {
      const List& steps = event->value.list();
      __builtin_prefetch(steps.data());
      __builtin_prefetch(steps.data() + steps.size());
    }
    if (const Event* event = answer(kWords)) {
      for (const Value& step : event->value.list()) {
        const List& words = step.list();
        if (words.empty()) continue;
        __builtin_prefetch(&words.front());
        __builtin_prefetch(&words.back());
      }
    }
  }

  bool refuse(Text why) {
    out_.refused = std::move(why);
    return false;
  }

  bool add(const Operation& operation) {
    const Value& told = told_by(operation);
    const bool answered = operation.ok() && operation.completion->value.is_list();
    if (!told.is_list()) return refuse(fmt::format("{} is not a list of steps [f key value]", excerpt(to_json(told))));
    out_.incomplete += operation.ok() && operation.result().list().size() < operation.argument().list().size();
    const auto transaction = static_cast<uint32_t>(out_.all.size());
    out_.all.push_back({&operation, static_cast<uint32_t>(out_.steps.size())});
    for (const Value& step : told.list()) {
      if (!add(step, transaction, answered)) return false;
    }
    return true;
  }

  bool add(const Value& words, uint32_t transaction, bool answered) {
    static const Value kNothing;
    const List& parts = words.list();
    const std::string_view f = parts.empty() ? kNothing.string() : parts[0].string();
    const bool reads = f == "r" || f == "read";
    const bool writes = out_.on_lists ? f == "append" : f == "w" || f == "write";
    if (!(reads && parts.size() == 2) && !((reads || writes) && parts.size() == 3))
      return refuse(fmt::format(
          "{} is not a step of a transaction on {}", excerpt(to_json(words)),
          out_.on_lists ? "lists: [append key element], [r key list]" : "registers: [w key value], [r key value]"));
    const uint32_t key = keys_.id(parts[1]);
    if (key == out_.keys.size()) {
      out_.keys.push_back(&parts[1]);
      if (out_.on_lists) out_.longest.emplace_back();
    }
    const Value& value = parts.size() == 3 ? parts[2] : kNothing;
    if (writes) return add_write(key, value, transaction);
    out_.reads += answered;
    out_.steps.push_back({key, answered ? add_read(key, value, transaction) : kUntold, false});
    return !out_.on_lists || value.is_list() || value.is_null() ||
           refuse(fmt::format("{} reads a value that is not a list", excerpt(to_json(words))));
  }

  // Records one write. Each value may be written to a key only once, not counting failed writes, so that a read
  // identifies the write that it saw. A repeated value is noted here, and the history is refused later.
  bool add_write(uint32_t key, const Value& value, uint32_t transaction) {
    const auto fresh = static_cast<uint32_t>(out_.versions.size());
    uint32_t& known = versions_.at(key, values_.id(value));
    if (known != kNone && !out_.all[transaction].failed()) {
      const Operation& first = *out_.all[out_.versions[known].writer].source;
      if (!first.failed() && repeated_++ == 0) {
        repeats_ = Text(
            "{} is written to {} twice, at {} and {}: each value of a key must be written once, so that a read shows "
            "which write it saw",
            value, *out_.keys[key], moment(first.invoked), moment(out_.all[transaction].called()));
      }
      if (first.failed()) failed_tries_.emplace(fresh, known);
      known = kNone;
    }
    if (known == kNone) known = fresh;
    out_.steps.push_back({key, fresh, true});
    out_.versions.push_back({key, transaction, 0, false});
    return true;
  }

  // Records a read, and returns what to store in Step::what. For a list, that is the list's length. For a register, it
  // is the id of the value; a later pass replaces the id by the index of the version.
  uint32_t add_read(uint32_t key, const Value& value, uint32_t transaction) {
    if (!out_.on_lists) {
      if (value.is_null() || is_initial(key, value))
        initial_reads_.push_back({transaction, static_cast<uint32_t>(out_.steps.size())});
      return values_.id(value);
    }
    const List& list = value.list();
    Longest& longest = out_.longest[key];
    const bool longer = longest.list == nullptr || list.size() > longest.list->size();
    if (longest.list != nullptr && !(longer ? begins(list, *longest.list) : begins(*longest.list, list))) {
      disputed_.resize(out_.keys.size());
      disputed_[key] = true;
    }
    if (longer) longest = {&list, transaction, 0};
    return static_cast<uint32_t>(list.size());
  }

  bool is_initial(uint32_t key, const Value& value) const {
    const std::optional<Value>& initial = input_.options.initial;
    if (!initial) return false;
    if (!initial->is_map()) return *initial == value;
    const Value& name = *out_.keys[key];
    const Value& own = (*initial)[name.is_string() ? name.string() : to_json(name)];
    return !own.is_null() && own == value;
  }

  // Returns the version that `reader` saw when it read `value`, or kNone if nobody wrote the value. If a failed write
  // of the value was retried, this is normally the retry's version. It is the failed write's version if the retry began
  // only after the read returned.
  uint32_t version_seen(uint32_t reader, uint32_t key, uint32_t value) const {
    const uint32_t version = versions_.find(key, value);
    if (version == kNone || failed_tries_.empty() || !out_.began_after(out_.versions[version].writer, reader))
      return version;
    const auto earlier = failed_tries_.find(version);
    return earlier == failed_tries_.end() ? version : earlier->second;
  }

  void find_what_registers_showed() {
    for (uint32_t reader = 0; reader < out_.all.size(); ++reader) {
      for (Step& step : std::span(out_.steps).subspan(out_.all[reader].first_step, out_.of(reader).size())) {
        if (step.write || step.what >= kOdd) continue;
        step.what = version_seen(reader, step.key, step.what);
        if (step.what == kNone) step.what = kOdd;
      }
    }
    for (Ambiguous& read : initial_reads_) {
      Step& step = out_.steps[read.step];
      read.version = step.what;
      step.what = read.version == kOdd ? kInitial : source_of(read);
      if (step.what == kUntold) out_.ambiguous.push_back(read);
    }
  }

  // Finds the source of a read that returned the initial value, when some transaction also wrote that value. Returns
  // the written version or kInitial if only one of them is possible, and kUntold if both are.
  uint32_t source_of(const Ambiguous& read) const {
    const Version& version = out_.versions[read.version];
    for (uint32_t i = read.step; i-- > out_.all[read.reader].first_step;) {
      const Step& step = out_.steps[i];
      if (step.write && step.key == version.key) return step.what == read.version ? read.version : kInitial;
    }
    return version.writer == read.reader || !version.last || out_.all[version.writer].failed() ? kInitial : kUntold;
  }

  void arrange_lists() {
    if (!disputed_.empty()) hold_against_longest();
    for (uint32_t key = 0; key < out_.longest.size(); ++key) {
      Longest& longest = out_.longest[key];
      longest.first_state = static_cast<uint32_t>(out_.shown.size());
      out_.shown.push_back(kNone);
      if (longest.list == nullptr) continue;
      uint32_t place = 0;
      for (const Value& element : *longest.list) {
        const uint32_t version = version_seen(longest.reader, key, values_.find(element));
        ++place;
        if (version != kNone && out_.versions[version].place == 0) out_.versions[version].place = place;
        out_.shown.push_back(version);
      }
    }
  }

  // Marks a list read as impossible (kOdd) if it is not a prefix of the longest list read from its key. Looks only at
  // keys whose reads contradict each other.
  void hold_against_longest() {
    disputed_.resize(out_.keys.size());
    std::vector<bool> has_misplaced(out_.keys.size());
    for (uint32_t transaction = 0; transaction < out_.all.size(); ++transaction) {
      const size_t first = out_.all[transaction].first_step;
      for (uint32_t i = 0; i < out_.of(transaction).size(); ++i) {
        Step& step = out_.steps[first + i];
        if (step.write || !disputed_[step.key] || step.what == kUntold) continue;
        if (begins(*out_.longest[step.key].list, out_.words(transaction, i)[2].list())) continue;
        step.what = kOdd;
        note_dispute(transaction, i, step.key);
        if (!has_misplaced[step.key]) has_misplaced[step.key] = find_misplaced(transaction, i, step.key);
      }
    }
  }

  // The other elements may have been rolled back between the two reads.
  void note_dispute(uint32_t reader, uint32_t step, uint32_t key) {
    Longest& longest = out_.longest[key];
    const auto acknowledged = [&](const List& list, uint32_t by) {
      return list | std::views::filter([this, key, by](const Value& element) {
               const uint32_t version = version_seen(by, key, values_.find(element));
               return version != kNone && out_.all[out_.versions[version].writer].ok();
             });
    };
    auto first = acknowledged(*longest.list, longest.reader),
         second = acknowledged(out_.words(reader, step)[2].list(), reader);
    const auto [in_first, in_second] = std::ranges::mismatch(first, second);
    if (in_second == second.end()) return;
    if (in_first != first.end()) {
      longest.undisputed = std::min(longest.undisputed, static_cast<uint32_t>(in_first.base() - longest.list->begin()));
      longest.sequel = {.is_disputed = true};
      return;
    }
    std::vector<uint32_t> further;
    for (const Value& element : std::ranges::subrange(in_second, second.end()))
      further.push_back(version_seen(reader, key, values_.find(element)));
    Longest::Sequel& sequel = longest.sequel;
    const auto [known, fresh] = std::ranges::mismatch(sequel.versions, further);
    if (fresh == further.end()) return;
    if (known != sequel.versions.end()) {
      sequel.versions.erase(known, sequel.versions.end());
      sequel.is_disputed = true;
    } else if (!sequel.is_disputed) {
      sequel = {std::move(further), reader, step};
    }
  }

  bool find_misplaced(uint32_t reader, uint32_t step, uint32_t key) {
    std::unordered_set<uint32_t> shown = {kNone};
    for (const Value& element : out_.words(reader, step)[2].list()) {
      const uint32_t version = version_seen(reader, key, values_.find(element));
      if (version == kNone) continue;
      const Version& append = out_.versions[version];
      const bool repeated = !shown.insert(version).second;
      if (!repeated && (shown.contains(append.previous) || !out_.all[append.writer].ok())) continue;
      out_.misplaced.push_back({reader, step, version, repeated});
      return true;
    }
    return false;
  }

  void find_what_happened() {
    for (Transaction& transaction : out_.all) transaction.happened = transaction.ok();
    for (Version& version : out_.versions) {
      if (version.place > 0) out_.all[version.writer].happened = !out_.all[version.writer].failed();
    }
    if (out_.on_lists) return;
    for (const Step& step : out_.steps) {
      if (step.write || step.what >= kOdd) continue;
      Transaction& writer = out_.all[out_.versions[step.what].writer];
      writer.happened = !writer.failed();
    }
  }

  void link_own_versions() {
    std::vector<uint32_t> latest(out_.keys.size(), kNone);  // indexed by key
    for (uint32_t i = 0; i < out_.versions.size(); ++i) {
      Version& version = out_.versions[i];
      version.last = true;
      const uint32_t before = std::exchange(latest[version.key], i);
      if (before == kNone || out_.versions[before].writer != version.writer) continue;
      version.previous = before;
      out_.versions[before].last = false;
    }
  }

  const CheckerInput& input_;
  Steps out_;
  ValueIds keys_, values_;
  VersionTable versions_;
  std::vector<Ambiguous> initial_reads_;                 // all reads of registers that show the initial value
  std::unordered_map<uint32_t, uint32_t> failed_tries_;  // version → an earlier, failed version with the same value
  std::vector<bool> disputed_;  // Per key, true if its reads contradict each other. Empty if no key has such reads.
  size_t repeated_ = 0;         // the number of writes that repeat a value of their key
  Text repeats_;                // a description of the first write that repeats a value
};

}  // namespace

const List& Steps::words(uint32_t transaction, size_t step) const {
  return told_by(*all[transaction].source).list()[step].list();
}

Steps read_steps(const CheckerInput& input, bool on_lists) { return StepReader(input, on_lists).read(); }

}  // namespace checkers::transactions

// Checks the quorum reads of registers. A read must cover every write that was acknowledged before the read began. A
// read covers a write if it returns that write, or a descendant of it, among its siblings. Descent is taken from the
// causal contexts that the clients recorded. One recent sibling is not enough, because a concurrent write could still
// be missing.
#include <fmt/format.h>

#include <algorithm>
#include <cassert>
#include <map>

#include "checkers/common/acknowledged_writes.h"
#include "checkers/common/clocks.h"
#include "checkers/common/seen_too_early.h"
#include "checkers/quorum_reads/quorum_reads.h"
#include "checkers/siblings/register_history.h"

namespace checkers {
namespace {

// A set that holds one write and all its ancestors. A write is identified by its position in order of invocation. The
// set contains every acknowledged write below position `all_below_`. Only later writes are stored, as one bit each,
// which saves memory in long histories.
class Ancestry {
 public:
  void insert(size_t position) {
    if (position < all_below_) return;
    grow(position / 64);
    words_[position / 64 - first_word_] |= uint64_t{1} << (position % 64);
  }

  void merge(const Ancestry& other, const std::vector<Write>& writes) {
    plain_until_ = std::max(plain_until_, other.plain_until_);
    all_below_ = std::max(all_below_, other.all_below_);
    for (size_t i = 0; i < other.words_.size(); ++i) {
      if (other.words_[i] == 0) continue;
      grow(other.first_word_ + i);
      words_[other.first_word_ + i - first_word_] |= other.words_[i];
    }
    settle(writes);
  }

  // Adds every write that began before the event `until`. Call this for a write without a causal context, and pass its
  // return event. Such a write may supersede any write that began before it returned.
  void insert_plain(int64_t until) { plain_until_ = std::max(plain_until_, until); }

  bool contains(size_t position, const Operation& write) const {
    return position < all_below_ || write.invoked < plain_until_ || bit(position);
  }

  // The set contains every acknowledged write below this position.
  size_t all_below() const { return all_below_; }

  // Advances `all_below_` past the writes that the set contains, and past those that were not acknowledged.
  void settle(const std::vector<Write>& writes) {
    while (all_below_ < writes.size()) {
      const Operation& write = *writes[all_below_].operation;
      const bool beyond = all_below_ / 64 >= first_word_ + words_.size() && write.invoked >= plain_until_;
      if (beyond || (write.ok() && !contains(all_below_, write))) break;
      ++all_below_;
    }
    if (!words_.empty() && all_below_ / 64 > first_word_) {
      const size_t done = std::min(words_.size(), all_below_ / 64 - first_word_);
      words_.erase(words_.begin(), words_.begin() + static_cast<std::ptrdiff_t>(done));
      first_word_ += done;
    }
  }

 private:
  bool bit(size_t position) const {
    const size_t word = position / 64;
    return word >= first_word_ && word < first_word_ + words_.size() &&
           (words_[word - first_word_] >> (position % 64) & 1) != 0;
  }

  void grow(size_t word) {
    if (words_.empty()) first_word_ = word;
    if (word < first_word_) {
      words_.insert(words_.begin(), first_word_ - word, 0);
      first_word_ = word;
    }
    if (word >= first_word_ + words_.size()) words_.resize(word - first_word_ + 1, 0);
  }

  size_t all_below_ = 0;
  int64_t plain_until_ = -1;
  size_t first_word_ = 0;
  std::vector<uint64_t> words_;
};

class RegisterReads {
 public:
  RegisterReads(const CheckerInput& input, const RegisterHistory& history, QuorumTally& tally)
      : input_(input), history_(history), tally_(tally) {
    for (const Write& write : history.writes()) {
      if (write.operation->ok() && is_promised()) overlapping_.add(*write.operation);
    }
    if (tally.lag.is_replicated()) return;
    for (const RegisterRead& read : history.reads()) {
      for (const size_t sibling : read.siblings) {
        const Operation* write = history.writes()[sibling].operation;
        if (write->returned == kNever && write->attempts() == 1 && write->invoked < read.operation->returned)
          shown_at_.emplace(write, read.operation->returned);
      }
    }
  }

  void judge() {
    if (history_.any_context()) {
      judge_by_context();
    } else {
      judge_by_time();
    }
  }

 private:
  void judge_by_context();
  void judge_by_time();
  void note(const RegisterRead& read, size_t position, Missed& missed);
  std::optional<Cause> why_stale(const RegisterRead& read, const Operation& write) const;
  const Operation* missed_without_cause(const RegisterRead& read, const Operation& oldest) const;
  void report(const RegisterRead& read, Missed missed);
  bool begin(const RegisterRead& read);
  // The event after which `write` cannot take effect. On a single node it has done so once a read shows it.
  int64_t over_at(const Operation& write) const {
    const auto shown = shown_at_.find(&write);
    return shown != shown_at_.end() ? shown->second : write.returned;
  }
  bool is_promised() const { return !input_.promises.by_clock || input_.promises.fresh_but_for_clocks(); }
  bool meet(const RegisterRead& read, const Operation& write) const {
    const auto may_win = [&](size_t shown) {
      return why_clocks_may_prefer(tally_.lag, *history_.writes()[shown].operation, write).has_value();
    };
    return is_promised() && tally_.overlap(*read.operation, write) &&
           !(input_.promises.by_clock && std::ranges::any_of(read.siblings, may_win)) && !why_deleted(read, write);
  }
  std::optional<Cause> why_deleted(const RegisterRead& read, const Operation& write) const {
    return read.siblings.empty() ? history_.deletions().why_won(tally_.lag, write, *read.operation) : std::nullopt;
  }

  const CheckerInput& input_;
  const RegisterHistory& history_;
  QuorumTally& tally_;
  OverlappingWrites overlapping_{tally_.overlap};
  std::map<const Operation*, int64_t> shown_at_;  // of a single node's unanswered writes: when a read showed each
};

// Counts the read. Returns false if the read shows only values that nobody wrote, because staleness is then undefined.
bool RegisterReads::begin(const RegisterRead& read) {
  if (read.siblings.empty() && !read.unknown.empty()) return false;
  tally_.note_answered(*read.operation);
  tally_.judged += overlapping_.before(*read.operation);
  return true;
}

void RegisterReads::note(const RegisterRead& read, size_t position, Missed& missed) {
  const Operation& write = *history_.writes()[position].operation;
  ++tally_.looked_at;
  if (!write.ok() || write.returned >= read.operation->invoked) return;
  if (history_.may_be_deleted(history_.writes()[position], *read.operation)) return;
  if (input_.lost_disks.excuse(write, read.operation->end())) {
    ++tally_.excused;
    return;
  }
  missed.add(write, meet(read, write));
}

// Either the read's replica lacked `write`, or the value that it shows has won against `write`.
std::optional<Cause> RegisterReads::why_stale(const RegisterRead& read, const Operation& write) const {
  for (const size_t sibling : read.siblings) {
    const Operation& shown = *history_.writes()[sibling].operation;
    if (const std::optional<Cause> cause = why_clocks_may_prefer(tally_.lag, shown, write)) return cause;
  }
  if (const std::optional<Cause> cause = why_deleted(read, write)) return cause;
  if (const std::optional<Cause> cause = tally_.lag.behind(write, *read.operation)) return cause;
  for (const size_t sibling : read.siblings) {
    const Operation& shown = *history_.writes()[sibling].operation;
    const bool may_stay =
        shown.attempts() > 1 || in_one_clock_tick(shown, write) || tally_.lag.forgotten(shown, *read.operation);
    if (may_stay && !history_.any_context())
      return Cause{shown.attempts() > 1 ? Cause::kUnanswered : Cause::kOverlap, nullptr, &shown};
  }
  return std::nullopt;
}

// A replica that may lack the `oldest` missed write may lack the later ones too. But a value that may have won against
// that write need not have won against them. Returns one for which there is no cause, or null.
const Operation* RegisterReads::missed_without_cause(const RegisterRead& read, const Operation& oldest) const {
  if (history_.any_context() || tally_.lag.behind(oldest, *read.operation)) return nullptr;
  const std::vector<Write>& writes = history_.writes();
  auto each =
      std::ranges::upper_bound(writes, oldest.invoked, {}, [](const Write& write) { return write.operation->invoked; });
  for (; each != writes.end() && each->operation->invoked < read.operation->invoked; ++each) {
    const Operation& write = *each->operation;
    const bool is_due = write.ok() && write.returned < read.operation->invoked &&
                        !input_.lost_disks.excuse(write, read.operation->end());
    if (is_due && !why_stale(read, write)) return &write;
  }
  return nullptr;
}

void RegisterReads::report(const RegisterRead& read, Missed missed) {
  if (missed.versions == 0) return;
  assert(missed.oldest != nullptr && missed.oldest->returned < read.operation->invoked);
  tally_.note_stale(*read.operation, missed);
  if (missed.must_show == nullptr) {
    if (read.operation->final()) return;  // the checkers of final reads judge it
    if (const std::optional<Cause> cause = why_stale(read, *missed.oldest)) {
      missed.must_show = missed_without_cause(read, *missed.oldest);
      if (missed.must_show == nullptr)
        return tally_.exemptions.add(Anomaly::kStaleRead, *missed.oldest, *read.operation, *cause);
    }
  }
  tally_.findings.add([&] {
    const Operation &a = missed.must_show != nullptr ? *missed.must_show : *missed.oldest, &b = *read.operation;
    std::vector<const Operation*> operations = {&a, &b};
    Text yet = "Yet {B} returned no value at all";
    if (!read.siblings.empty()) {
      yet = "Yet {B} shows neither";
      for (const size_t sibling : read.siblings) {
        const Write& write = history_.writes()[sibling];
        if (began_after(*write.operation, b)) {
          yet += Text(".\nThe value \"{}\" had not been written yet", write.value);
          continue;
        }
        if (operations.size() < 6) operations.push_back(write.operation);
        std::vector<std::string> parents;
        for (const size_t parent : write.parents)
          parents.push_back(fmt::format("\"{}\"", history_.writes()[parent].value));
        yet += Text(".\nThe value \"{}\" ", write.value);
        if (write.plain && write.operation->returned == kNever && over_at(*write.operation) < a.invoked) {
          yet += Text("had been read at {}, before {A} began", moment(over_at(*write.operation)));
        } else if (write.plain) {
          yet +=
              write.operation->returned < a.invoked ? "was written before {A} began" : "was written without a context";
        } else {
          yet += parents.empty() ? "was written without having seen any value"
                                 : Text("replaced only {}", excerpt(join(parents)));
        }
      }
    }
    return prove(Anomaly::kStaleRead, {&a, &b},
                 Text("{A} returned before {B} began.\n{B} had to show {A}'s value or a later one that superseded it, "
                      "because {}.\n{}.",
                      why_read_must_see(b, a, tally_), yet),
                 {.also = operations});
  });
}

// Finds stale reads by using the causal contexts of the writes. It visits the writes once, parents first, and computes
// each write's ancestors from those of its parents. To save memory, each set of ancestors is freed after its last use.
void RegisterReads::judge_by_context() {
  const std::vector<Write>& writes = history_.writes();
  std::vector<int64_t> uses(writes.size(), 0);
  for (const Write& write : writes) {
    for (const size_t parent : write.parents) ++uses[parent];
  }
  std::vector<const RegisterRead*> reads;
  for (const RegisterRead& read : history_.reads()) {
    reads.push_back(&read);
    for (const size_t sibling : read.siblings) ++uses[sibling];
  }
  std::stable_sort(reads.begin(), reads.end(), [](const RegisterRead* a, const RegisterRead* b) {
    return a->operation->returned < b->operation->returned;
  });

  std::vector<Ancestry> ancestry(writes.size());
  const auto take = [&](Ancestry& into, size_t position) {
    into.merge(ancestry[position], writes);
    if (--uses[position] == 0) ancestry[position] = Ancestry();
  };
  const std::vector<RegisterHistory::Step> order = history_.parents_first();
  std::vector<bool> known(writes.size(), false);
  auto step = order.begin();
  for (const RegisterRead* read : reads) {
    for (; step != order.end() && step->known_at < read->operation->returned; ++step) {
      const Write& write = writes[step->position];
      Ancestry own;
      for (const size_t parent : write.parents) take(own, parent);
      own.insert(step->position);
      if (write.plain) own.insert_plain(write.operation->returned);
      if (uses[step->position] > 0) ancestry[step->position] = std::move(own);
      known[step->position] = true;
    }
    Ancestry shown;
    for (const size_t sibling : read->siblings) {
      // Skip the sibling if its write, or an ancestor of that write, began only after this read returned. The checker
      // `siblings` reports that error.
      if (known[sibling]) take(shown, sibling);
    }
    if (!begin(*read)) continue;
    shown.settle(writes);
    Missed missed;
    for (size_t position = shown.all_below();
         position < writes.size() && writes[position].operation->invoked < read->operation->invoked; ++position) {
      if (!shown.contains(position, *writes[position].operation)) note(*read, position, missed);
    }
    report(*read, missed);
  }
}

// Judges reads by time alone, for histories in which no write has a causal context. A read that shows write A is stale
// if another write began after A returned, and was acknowledged before the read began.
// Takes O(n log n). If nodes lost their disks, each stale read also costs a pass over the key's writes.
void RegisterReads::judge_by_time() {
  const std::vector<Write>& writes = history_.writes();
  AcknowledgedWrites all;
  std::map<int, AcknowledgedWrites> strict;  // acknowledged strict-quorum writes, grouped by quorum size W
  for (const Write& write : writes) {
    if (!write.operation->ok()) continue;
    all.add(*write.operation);
    if (write.operation->strict && is_promised()) strict[write.operation->w].add(*write.operation);
  }
  all.finish();
  for (auto& [w, of_w] : strict) of_w.finish();

  WritesOver over(all);
  for (const RegisterRead& read : history_.reads()) {
    over.advance(read.operation->invoked);
    if (!begin(read)) continue;
    // The event by which all writes that this read shows were over, and all deletions that it may show.
    int64_t shown_until = history_.deletions().until(*read.operation);
    for (const size_t sibling : read.siblings) shown_until = std::max(shown_until, over_at(*writes[sibling].operation));
    const Operation* oldest = all.first_over_after(shown_until);
    if (oldest == nullptr || oldest->returned >= read.operation->invoked) continue;
    Missed missed;
    if (input_.lost_disks.any()) {
      for (size_t position = 0; position < writes.size(); ++position) {
        if (writes[position].operation->invoked > shown_until) note(read, position, missed);
      }
    } else {
      missed.versions = over.begun_after(shown_until);
      missed.oldest = oldest;
      for (auto w = strict.begin(); read.operation->strict && w != strict.end(); ++w) {
        const Operation* first = w->second.first_over_after(shown_until);
        if (first == nullptr || first->returned >= read.operation->invoked || !meet(read, *first)) continue;
        if (missed.must_show == nullptr || first->returned < missed.must_show->returned) missed.must_show = first;
      }
    }
    report(read, missed);
  }
}

}  // namespace

void judge_register_reads(const CheckerInput& input, QuorumTally& tally) {
  ProgressMeter progress(input.options, "quorum-reads", input.operations.all().size());
  for (const KeyOperations& key : input.operations.by_key()) {
    if (!progress.advance(key.operations.size())) break;
    const RegisterHistory history(key, input.options.initial);
    RegisterReads(input, history, tally).judge();
  }
}

}  // namespace checkers

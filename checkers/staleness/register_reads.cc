#include "checkers/staleness/register_reads.h"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <unordered_map>

#include "checkers/common/acknowledged_writes.h"
#include "checkers/common/seen_too_early.h"
#include "checkers/semantics/kind_rules.h"
#include "checkers/semantics/register_writes.h"
#include "checkers/semantics/semantics.h"

namespace checkers {
namespace {

using Shows = ReadFacts::Shows;

// The value that a write, put or compare-and-set wrote; null for a delete; nullopt for any other operation.
std::optional<Value> written(const Operation& operation) {
  if (writes_register(operation) || operation.is(Op::kPut)) return new_value(operation);
  if (operation.is(Op::kDelete)) return Value();
  return {};
}

class Key {
 public:
  Key(const CheckerInput& input, const KeyOperations& key) : input_(input), key_(key) {}

  // Returns false if some operation is neither a read nor a write. `refused` then names that operation.
  bool gather(std::string& refused) {
    for (const Operation* operation : key_.operations) {
      if (is_read(*operation)) {
        if (operation->ok()) reads_.push_back(operation);
      } else if (const std::optional<Value> value = written(*operation)) {
        writers_[to_json(*value)].push_back(operation);
        if (operation->ok()) acknowledged_.add(*operation);
        if (!operation->failed()) begun_.push_back(operation->invoked);
      } else {
        refused = fmt::format("this checker handles only reads and writes of registers, not \"{}\"", operation->f());
        return false;
      }
    }
    return true;
  }

  bool has_writers() const { return !writers_.empty(); }

  void look(std::vector<ReadFacts>& out) {
    acknowledged_.finish();
    WritesOver over(acknowledged_);
    for (const Operation* read : reads_) {
      over.advance(read->invoked);
      ReadFacts facts;
      facts.read = read;
      find_shown(*read, facts);
      const auto begun = std::lower_bound(begun_.begin(), begun_.end(), read->returned) - begun_.begin();
      facts.alone = begun == static_cast<std::ptrdiff_t>(over.count());
      if (facts.shows == Shows::kRegular) {
        facts.versions_behind = over.begun_after(shown_until_);
        if (facts.versions_behind > 0) {
          facts.shows = Shows::kStale;
          facts.missed = acknowledged_.first_over_after(shown_until_);
        }
      }
      out.push_back(facts);
    }
  }

 private:
  // Finds the writes whose values `read` returned, and classifies the read in `facts`. Sets `shown_until_` to the
  // latest return event among these writes.
  void find_shown(const Operation& read, ReadFacts& facts) {
    shown_until_ = std::numeric_limits<int64_t>::min();
    const Value& result = read.result();
    const bool siblings =
        result.is_list() && !input_.history.test.workload.empty() && rules_of(input_.data_type.kind).siblings;
    if (!siblings || result.list().empty()) consider(siblings ? Value() : result, read, facts);
    if (siblings) {
      for (const Value& value : result.list()) consider(value, read, facts);
    }
  }

  void consider(const Value& value, const Operation& read, ReadFacts& facts) {
    const std::optional<Value>& asked = input_.options.initial;
    const bool initial = value.is_null() || (asked ? value == *asked : is_empty_text(value));
    bool wrote = initial;
    if (initial) shown_until_ = std::max<int64_t>(shown_until_, -1);
    Shows otherwise = Shows::kUnwritten;
    const Operation* culprit = nullptr;
    const auto found = writers_.find(to_json(value));
    if (found != writers_.end()) {
      for (const Operation* write : found->second) {
        const bool later = began_after(*write, read);
        if (write->failed() && later) continue;
        if (write->failed() || later) {
          if (otherwise != Shows::kFuture) culprit = write;
          otherwise = later ? Shows::kFuture : Shows::kFailed;
          continue;
        }
        wrote = true;
        if (write->returned <= shown_until_) continue;
        shown_until_ = write->returned;
        facts.shown = write;
      }
    }
    if (wrote) return;
    facts.shows = otherwise;
    facts.shown = culprit;
  }

  bool is_empty_text(const Value& value) const { return input_.data_type.name == "kv" && value == Value(""); }

  const CheckerInput& input_;
  const KeyOperations& key_;
  std::vector<const Operation*> reads_;
  std::unordered_map<std::string, std::vector<const Operation*>> writers_;
  AcknowledgedWrites acknowledged_;
  std::vector<int64_t> begun_;  // the invocation events of all writes, except failed ones
  int64_t shown_until_ = 0;
};

}  // namespace

ObservedReads look_at_reads(const CheckerInput& input) {
  ObservedReads out;
  ProgressMeter progress(input.options, "reads", input.operations.all().size());
  for (const KeyOperations& operations : input.operations.by_key()) {
    if (!progress.advance(operations.operations.size())) break;
    Key key(input, operations);
    if (!key.gather(out.refused)) return out;
    out.written = out.written || key.has_writers();
    key.look(out.reads);
  }
  return out;
}

}  // namespace checkers

#include "checkers/linear/from_operations.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <span>
#include <unordered_map>

#include "checkers/formats/events/jepsen_operation.h"
#include "checkers/formats/syntax/value_ids.h"
#include "checkers/linear/fields.h"
#include "checkers/linear/key_value_call.h"
#include "checkers/linear/list_append.h"
#include "checkers/semantics/kind_rules.h"
#include "checkers/semantics/register_writes.h"

namespace checkers::linear {
namespace {

using Source = checkers::Operation;

class Translator {
 public:
  explicit Translator(const CheckerInput& input)
      : input_(input),
        model_(input.data_type.name),
        transactions_(model_ == "multi-register" || model_ == "list-append") {}

  Translation translate(std::optional<Nanos> end) {
    if (model_ == "custom") {
      out_.refused =
          "a model program named in a history is not started automatically: pass the target file's model with --model";
      return std::move(out_);
    }
    if (!set_initial()) {
      out_.refused = fmt::format(
          "{}: the models are register, cas-register, multi-register, list-append, mutex, reentrant-mutex, kv, queue "
          "and stack",
          model_.empty() ? "the data type of its keys is not clear (" + input_.data_type.why + ")"
                         : "a " + input_.data_type.name + " cannot be checked for linearizability");
      return std::move(out_);
    }
    if (model_ == "list-append" && !note_lists()) return std::move(out_);
    out_.history.operations.reserve(input_.sweep.size());
    out_.sources.reserve(input_.sweep.size());
    const bool all_seen = input_.sweep.each("linearizable: operations", [&](uint32_t position, const Source& source) {
      position_ = position;
      add(source, end);
      return out_.refused.empty();
    });
    for (const Use& use : uses_) out_.observations += use.written || imported_ ? use.observed : 0;
    if (is_lock() && out_.history.operations.size() == 1) out_.observations = 0;  // nobody competed for it
    if (!all_seen && out_.refused.empty()) out_.refused = "interrupted before";
    return std::move(out_);
  }

 private:
  void add(const Source& source, std::optional<Nanos> end) {
    if (!transactions_ && source.key_number == out_.keys.size()) {
      out_.keys.push_back(source.key());
      if (end) ends_.push_back(input_.lost_disks.end_of_key(source, input_.promises.spare_disks));
    }
    if (end && !transactions_) end = ends_[source.key_number];
    out_.late += end && source.end() > *end;
    if (end && source.start() > *end) return;
    Operation operation;
    operation.called = source.invoked;
    operation.returned = source.ok() && (!end || source.end() <= *end) ? source.returned : kOpen;
    operation.failed = source.failed();
    // Ignore the real-time order of transactions in two cases:
    // - The operation is not named "txn". Such operations come from Jepsen's long-fork test, which allows stale reads.
    // - The history has only completions, so it does not say when transactions began.
    if (transactions_ && (!source.is(Op::kTxn) || is_supplied(*source.invocation))) forget_times(operation);
    if (!fill(source, operation) || (imported_ && !operation.failed && !takes_whole(source, operation))) return;
    note_use(operation);
    if (is_mismatch(source) && (!end || source.end() <= *end))
      out_.mismatches.push_back({source.invoked, source.returned, operation.expected, operation.key, position_});
    out_.history.operations.push_back(operation);
    out_.sources.push_back(position_);
  }

  // Returns false, and says why in `refused`, if `operation` lacks a part of `source` that may matter.
  bool takes_whole(const Source& source, const Operation& operation) {
    const bool guessed = input_.options.model.empty();
    for (const auto& [name, value] : field_names_.telling_fields(source)) {
      if (guessed || (!is_lock() && field_names_.kind_of(name) == FieldNames::Kind::kCondition))
        return refuse(fmt::format("{} with a field \"{}\"", source.f(), name));
      ++out_.ignored[name];
    }
    if (transactions_) return true;
    // The whole model of key-value stores knows these words for a missing key, and that null beside true is a refusal.
    const checkers::Value& answer = source.result();
    if (operation.kind == Kind::kRead) {
      const bool absent =
          answer.is_string() && (answer.string() == "ErrNoKey" || (answer.string().empty() && model_ != "kv"));
      return !(guessed && absent) || refuse(source.f() + " of a missing key");
    }
    if (source.is(Op::kCas) && source.ok()) {
      cas_says_true_ |= answer.boolean();
      cas_says_null_ |= answer.is_null();
      if (cas_says_true_ && cas_says_null_) return refuse("cas that returns true or null");
    }
    const bool tells =
        is_lock() ? source.result() == checkers::Value(false) : !only_acknowledges(source.argument(), source.result());
    if (tells) return refuse(fmt::format("{} that returns {}", source.f(), to_json(source.result())));
    return !(guessed && source.argument().is_map() && has_version(source.argument())) ||
           refuse(source.f() + " with a version");
  }

  void note_use(const Operation& operation) {
    uses_.resize(out_.keys.size());
    const auto note = [&](int32_t key, bool writes, bool observes) {
      Use& use = uses_[static_cast<size_t>(key)];
      use.written |= writes;
      use.observed += observes && operation.returned != kOpen;
    };
    const Kind kind = operation.kind;
    if (kind != Kind::kTransaction)
      return note(operation.key, kind != Kind::kRead, kind == Kind::kRead || kind == Kind::kCas);
    for (const Step& step : std::span(out_.history.steps).last(static_cast<size_t>(operation.expected)))
      note(step.key, step.write, !step.write);
  }

  void forget_times(Operation& operation) {
    out_.any_time = true;
    operation.called = first_event();
    if (operation.returned != kOpen) operation.returned = operation.called + 1;
  }
  int64_t first_event() const { return input_.operations.all().front().invoked; }

  // True if the model is any kind of lock. In the model "lock", which the harness's own runs use, a lock records its
  // holder and only the holder can release it. In the model "mutex", a lock is just held or free.
  bool is_lock() const { return model_ == "lock" || model_ == "mutex" || model_ == "reentrant-mutex"; }

  // Returns false if the model is not supported.
  bool set_initial() {
    const std::optional<checkers::Value>& asked = input_.options.initial;
    if (model_ == "kv") {
      if (asked && !asked->is_null() && !asked->is_string()) return false;  // the whole model takes any value
      out_.history.initial = text(asked ? std::string_view(asked->string()) : std::string_view());
    } else if (is_lock() || model_ == "list-append") {
      out_.history.initial = 0;
    } else if (model_ == "register" || model_ == "cas-register" || model_ == "multi-register") {
      const bool each = model_ == "multi-register" && asked && asked->is_map();
      if (asked && !each) out_.history.initial = number(*asked);
      if (each) write_first(*asked);
    } else {
      return false;
    }
    return true;
  }

  // Gives each key its own initial value, by adding a write before all other operations.
  void write_first(const checkers::Value& values) {
    if (input_.operations.all().empty()) return;
    const int64_t before = first_event();
    for (const auto& [name, value] : values.map()) {
      const int32_t of = key(name);
      first_values_.resize(out_.keys.size());
      first_values_[static_cast<size_t>(of)] = number(value);
      out_.history.operations.push_back({before - 2, before - 1, number(value), 0, of, Kind::kWrite, false});
      out_.sources.push_back(kNoNumber);
    }
  }

  // Translates a register's value to an integer id. Null stands for the initial value.
  Value number(const checkers::Value& value) {
    if (value.is_null()) return out_.history.initial;
    const uint32_t id = values_.id(value);
    if (id == out_.values.size()) out_.values.push_back(value);
    return 1 + Value{id};
  }
  Value number(const checkers::Value& value, int32_t key) {
    const auto of = static_cast<size_t>(key);
    return value.is_null() && of < first_values_.size() ? first_values_[of] : number(value);
  }

  // Translates the key in a transaction's step to an integer id.
  int32_t key(const std::string& name) {
    const auto [found, fresh] = key_numbers_.emplace(name, static_cast<int32_t>(out_.keys.size()));
    if (fresh) out_.keys.push_back(name);
    return found->second;
  }

  // Translates a string to an integer id. The string must live as long as the checker's input.
  Value text(std::string_view text) {
    const uint32_t number = text_numbers_.number(text, static_cast<uint32_t>(out_.history.texts.size()));
    if (number == out_.history.texts.size()) out_.history.texts.emplace_back(text);
    return number;
  }

  // Returns false if the operation gives no information, or if it cannot be judged. In the latter case `refused` says
  // why.
  bool fill(const Source& source, Operation& operation) {
    if (transactions_) return fill_transaction(source, operation);
    operation.key = static_cast<int32_t>(source.key_number);
    const std::string_view f = source.f();
    if (is_lock()) {
      operation.kind = Kind::kCas;
      const bool acquires = source.is(Op::kAcquire, Op::kLock);
      if (!acquires && !source.is(Op::kRelease, Op::kUnlock)) return refuse(f);
      const Value held = model_ == "lock" ? std::max<Value>(1, number(source.argument())) : 1;
      operation.expected = acquires ? 0 : held;
      operation.value = acquires ? held : 0;
      return model_ != "reentrant-mutex" || is_outermost(source, acquires);
    } else if (model_ == "kv") {
      const bool empties = source.is(Op::kDelete) && source.argument().is_null() && !input_.options.initial;
      if (!source.is(Op::kGet, Op::kPut, Op::kAppend) && !empties) return refuse(f);
      operation.kind = source.is(Op::kGet) ? Kind::kRead : source.is(Op::kAppend) ? Kind::kAppend : Kind::kWrite;
      if (source.is(Op::kGet) && operation.returned == kOpen) return false;
      const checkers::Value& value = source.is(Op::kGet) ? source.result() : source.argument();
      if (!value.is_null() && !value.is_string())
        return refuse(source.f() + " of a value that is not a string: " + to_json(value));
      operation.value = value.is_null() ? out_.history.initial : text(value.string());
    } else if (source.is(Op::kRead, Op::kGet)) {
      operation.kind = Kind::kRead;
      return operation.returned != kOpen && fill_read(source, operation);
    } else if (source.is(Op::kWrite, Op::kPut, Op::kDelete)) {
      operation.kind = Kind::kWrite;
      operation.value = source.is(Op::kDelete) ? 0 : number(source.argument());
    } else if (source.is(Op::kCas)) {
      operation.kind = Kind::kCas;
      const List& pair = source.argument().list();
      if (pair.size() != 2) return refuse(source.f() + " of " + to_json(source.argument()));
      operation.expected = number(pair[0]);
      operation.value = number(pair[1]);
    } else {
      return refuse(f);
    }
    return true;
  }

  // True if this is the holder's first acquire of a reentrant lock, or the matching last release. Nested acquires and
  // releases do not matter to other processes.
  bool is_outermost(const Source& source, bool acquires) {
    int& held = held_[{source.client, source.key_number}];
    const bool outermost = acquires ? held == 0 : held <= 1;
    if (source.ok()) held = acquires ? held + 1 : std::max(0, held - 1);
    return outermost;
  }

  bool fill_read(const Source& source, Operation& operation) {
    const checkers::Value* result = &source.result();
    // In the harness's own runs, a read returns the list of all siblings.
    if (result->is_list() && reads_siblings_) {
      static const checkers::Value kNothing;
      const List& siblings = result->list();
      if (siblings.size() > 1) {
        out_.siblings.push_back(position_);
        return false;
      }
      result = siblings.empty() ? &kNothing : &siblings.front();
    }
    operation.value = number(*result);
    return true;
  }

  static const checkers::Value& steps_of(const Source& source) {
    return source.ok() ? source.result() : source.argument();
  }
  int32_t key_of(const List& step) { return key(step[1].is_string() ? step[1].string() : to_json(step[1])); }
  static bool is_read(const List& step) { return step[0].string() == "read" || step[0].string() == "r"; }

  // Returns false if an element was appended twice, because it is then unclear which of the two appends a read saw.
  bool note_lists() {
    for (const Source& source : input_.operations.all()) {
      for (const checkers::Value& micro : steps_of(source).list()) {
        const List& step = micro.list();
        if (step.size() != 3 || source.failed()) continue;
        if (is_read(step)) {
          if (source.ok()) lists_.note_read(key_of(step), step[2].list());
        } else if (!lists_.note_append(key_of(step), step[2])) {
          out_.refused = fmt::format("{} was appended to {} twice, but elements must be unique to tell appends apart",
                                     to_json(step[2]), to_json(step[1]));
          return false;
        }
      }
    }
    lists_.arrange();
    return true;
  }

  // Adds one step of a transaction on registers. `told` says whether the transaction was answered.
  bool add_register_step(const List& step, bool told) {
    const std::string& f = step[0].string();
    const bool write = f == "write" || f == "w";
    if (!write && !is_read(step)) return refuse("txn with " + f);
    const int32_t of = key_of(step);
    out_.history.steps.push_back({of, write, step.size() == 3 && (write || told) ? number(step[2], of) : kUntold});
    return true;
  }
  bool add_list_step(const List& step, bool told) {
    const int32_t of = key_of(step);
    if (is_read(step)) {
      if (step.size() == 3 && !step[2].is_list() && !step[2].is_null())
        return refuse("txn that reads " + to_json(step[2]));
      out_.history.steps.push_back({of, false, told && step.size() == 3 ? lists_.read(of, step[2].list()) : kUntold});
    } else if (step[0].string() != "append") {
      return refuse("txn with " + step[0].string());
    } else {
      out_.history.steps.push_back(lists_.append(of, step[2]));
    }
    return true;
  }
  // True if some read shows an append of this transaction. If not, and the transaction's outcome is unknown, the caller
  // can drop the transaction.
  bool was_seen(const List& steps) {
    return std::any_of(steps.begin(), steps.end(), [&](const checkers::Value& micro) {
      const List& step = micro.list();
      return step.size() == 3 && !is_read(step) && lists_.was_seen(key_of(step), step[2]);
    });
  }

  bool fill_transaction(const Source& source, Operation& operation) {
    const checkers::Value& steps = steps_of(source);
    if (!steps.is_list()) return refuse(source.f() + " of " + to_json(steps));
    const bool told = operation.returned != kOpen;
    if (model_ == "list-append" && !told && !was_seen(steps.list())) return false;
    operation.kind = Kind::kTransaction;
    operation.value = static_cast<Value>(out_.history.steps.size());
    for (const checkers::Value& micro : steps.list()) {
      const List& step = micro.list();
      const bool asks = step.size() == 2 && is_read(step);  // a read without a value: [r key]
      if (step.size() != 3 && !asks) return refuse("txn with " + to_json(micro));
      if (!(model_ == "list-append" ? add_list_step(step, told) : add_register_step(step, told))) return false;
    }
    operation.expected = static_cast<Value>(out_.history.steps.size()) - operation.value;
    if (operation.expected > 0) operation.key = out_.history.steps[static_cast<size_t>(operation.value)].key;
    return operation.expected > 0;
  }

  bool refuse(std::string_view what) {
    out_.refused = fmt::format("the model {} has no operation {}", model_, what);
    return false;
  }

  const CheckerInput& input_;
  const std::string_view model_;
  const bool transactions_;
  std::vector<std::optional<Nanos>> ends_;  // the cut-off time of each key; empty if the history has none
  const bool reads_siblings_ = rules_of(input_.history.test).siblings;
  const bool imported_ = input_.history.test.workload.empty();
  FieldNames field_names_;
  bool cas_says_true_ = false, cas_says_null_ = false;
  Translation out_;
  struct Use {
    bool written = false;
    int64_t observed = 0;
  };
  std::vector<Use> uses_;  // of each key
  uint32_t position_ = 0;  // the position of the current operation
  ValueIds values_;
  ListAppends lists_;
  std::unordered_map<std::string, int32_t> key_numbers_;
  // (client, key) → how many times the client holds the reentrant lock.
  std::map<std::pair<uint32_t, uint32_t>, int> held_;
  std::vector<Value> first_values_;  // the initial value of each key, if the keys start with different values
  TextTable text_numbers_;
};

}  // namespace

Translation translate(const CheckerInput& input, std::optional<Nanos> end) { return Translator(input).translate(end); }

}  // namespace checkers::linear

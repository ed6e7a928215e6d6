#include "checkers/operations.h"

#include <algorithm>
#include <limits>

#include "checkers/formats/events/jepsen_operation.h"
#include "checkers/numbering.h"
#include "checkers/semantics/kind_rules.h"
#include "checkers/store_model.h"

namespace checkers {
namespace {

const Value kNull;

// The value of `returned` for an operation whose timing is unknown, because the history lacks its invocation. The value
// is greater than the index of every invocation, so the operation counts as concurrent with all later ones.
constexpr int64_t kAfterAllBegan = kNever / 2;

bool is_strict(std::string_view mode) { return StoreModel::mode_named(mode) != StoreModel::Mode::kSloppy; }

int quorum(const Value& asked, int otherwise) { return asked.is_int() ? static_cast<int>(asked.integer()) : otherwise; }

Outcome outcome_of(const Operation& operation) {
  const EventType type = operation.completion != nullptr ? operation.completion->type : EventType::kInfo;
  if (type == EventType::kOk) return Outcome::kOk;
  // An unanswered read had no effect and returned nothing, so it counts as failed.
  if (type == EventType::kFail || operation.is(Op::kRead)) return Outcome::kFail;
  return Outcome::kInfo;
}

// Early reads, and all rounds of final reads but the last, are ordinary reads: the store had not settled yet, or a tour
// has written since. A run that was stopped during its tour has no final reads.
void keep_last_final_reads(const History& history, std::vector<Operation>& operations) {
  const std::vector<Nanos> rounds = history.final_read_rounds();
  const std::optional<Nanos> tour = history.phase_time(kTour);
  if (rounds.size() < 2 && !history.phase_time("early-reads") && !tour) return;
  const bool has_last_round = !rounds.empty() && rounds.back() > tour.value_or(Nanos::min());
  for (Operation& operation : operations)
    operation.may_be_final &= has_last_round && operation.start() >= rounds.back();
}

std::optional<DataKind> kind_meant_by(const std::vector<std::string>& checkers) {
  for (const std::string& checker : checkers) {
    if (const std::optional<DataKind> kind = kind_read_by(checker)) return kind;
  }
  return std::nullopt;
}

}  // namespace

Op op_named(std::string_view f) {
  static constexpr std::string_view kOpNames[] = {
      "read",   "write",    "cas",       "add",   "remove",  "append",  "txn",    "get",    "put",
      "delete", "enqueue",  "dequeue",   "drain", "acquire", "release", "lock",   "unlock", "generate",
      "echo",   "transfer", "broadcast", "watch", "send",    "poll",    "assign", "commit"};
  static_assert(std::size(kOpNames) == static_cast<size_t>(Op::kOther));
  size_t number = 0;
  while (number < std::size(kOpNames) &&
         (f.size() != kOpNames[number].size() || f[0] != kOpNames[number][0] || f != kOpNames[number]))
    ++number;
  return static_cast<Op>(number);
}

const Value& Operation::result() const { return ok() ? completion->value : kNull; }

const Value& Operation::field(std::string_view name) const {
  if (completion != nullptr) {
    const Value& value = completion->fields[name];
    if (!value.is_null()) return value;
  }
  return invocation->fields[name];
}

List Operation::values_read() const {
  const Value& read = result();
  return read.is_list() ? read.list() : read.is_null() ? List{} : List{read};
}

std::vector<std::string> Operation::acks() const {
  std::vector<std::string> nodes;
  for (const Value& node : field("acks").list()) nodes.push_back(node.string());
  return nodes;
}

std::string Operation::answering_node() const {
  const List& all = field("attempts").list();
  return all.empty() ? node() : all.back()["node"].string();
}

int64_t Operation::attempts() const {
  int64_t possible = 0;
  for (const Value& attempt : field("attempts").list()) possible += attempt["outcome"].string() != "fail";
  return possible > 0 ? possible : 1;
}

TestInfo settings_of(const History& history, const CheckOptions& options) {
  TestInfo test = history.test;
  if (!test.workload.empty()) return test;
  if (options.quorums) {
    test.replicas = options.quorums->replicas;
    test.read_quorum = options.quorums->read;
    test.write_quorum = options.quorums->write;
    test.mode = "strict";
  } else if (test.nodes.empty()) {
    // N is unknown; a huge N ensures that no two quorums are assumed to overlap.
    test.replicas = std::numeric_limits<int>::max();
  }
  return test;
}

Defaults::Defaults(const TestInfo& test) : fixed(test.guarantees.has_value()), kind(kind_of(test)) {
  strict = test.guarantees ? test.guarantees->order != Guarantees::Order::kEventual : is_strict(test.mode);
  if (fixed) return;
  r = test.read_quorum;
  w = test.write_quorum;
}

void settle(Operation& operation, const Defaults& defaults) {
  operation.invoked = operation.invocation->index;
  operation.op = op_named(operation.f());
  operation.kind = defaults.kind;
  operation.outcome = outcome_of(operation);
  if (operation.outcome != Outcome::kInfo && operation.completion != nullptr)
    operation.returned = operation.completion->index;
  operation.r = defaults.r;
  operation.w = defaults.w;
  operation.strict = defaults.strict;
  operation.may_be_final = false;
  const auto is_bare = [](const Event* event) { return event == nullptr || event->fields.is_null(); };
  if (is_bare(operation.invocation) && is_bare(operation.completion)) return;
  if (operation.returned != kNever && is_supplied(*operation.invocation)) operation.returned = kAfterAllBegan;
  // One pass over the fields. Those of the completion come last, so they win, as in Operation::field().
  for (const Event* event : {operation.invocation, operation.completion}) {
    if (event == nullptr) continue;
    for (const auto& [text, value] : event->fields.map()) {
      const std::string_view name = text;
      operation.may_be_final |= name == "final" || name == "final?";
      if (defaults.fixed || value.is_null()) continue;
      if (name == "r") operation.r = quorum(value, defaults.r);
      if (name == "w") operation.w = quorum(value, defaults.w);
      if (name == "mode") operation.strict = value.is_string() ? is_strict(value.string()) : defaults.strict;
    }
  }
}

// Makes a single pass over the events, because they can take hundreds of megabytes.
Operations::Operations(const History& history, const CheckOptions& options, Part part) {
  constexpr size_t kNone = static_cast<size_t>(-1);
  IntegerTable clients;
  TextTable key_numbers;
  std::vector<std::string_view> keys;
  std::vector<size_t> open;  // per client, the position in all_ of the client's open operation
  const Defaults defaults(settings_of(history, options));
  // Reserve a little extra for operations that never completed, to avoid reallocating a huge vector.
  if (part != Part::kQuiet) all_.reserve(history.events.size() / 2 + history.events.size() / 64 + 64);
  // An export may have lost the phases.
  const Nanos quiet_from =
      history.test.has(kQuietRound) ? history.phase_time(kQuietRound).value_or(Nanos(0)) : Nanos::max();
  ProgressMeter progress(options, "operations", history.events.size());
  for (const Event& event : history.events) {
    if (!progress.advance()) break;
    if (event.process == kNemesisProcess) {
      faults_.push_back(&event);
      continue;
    }
    const bool is_quiet = event.time >= quiet_from && event.fields["quiet"].boolean();
    if (part == (is_quiet ? Part::kUntilFinalReads : Part::kQuiet)) continue;
    const uint32_t client = clients.number(event.process, clients_);
    if (client == clients_) {
      ++clients_;
      open.push_back(kNone);
    }
    if (event.type == EventType::kInvoke) {
      if (open[client] != kNone) settle(all_[open[client]], defaults);
      open[client] = all_.size();
      Operation& operation = all_.emplace_back();
      operation.invocation = &event;
      operation.client = client;
      operation.key_number = key_numbers.number(event.key, static_cast<uint32_t>(keys.size()));
      if (operation.key_number == keys.size()) keys.push_back(event.key);
      operation.name_number = number_of(event.f);
    } else if (open[client] != kNone) {
      Operation& operation = all_[open[client]];
      operation.completion = &event;
      settle(operation, defaults);
      open[client] = kNone;
    }
  }
  for (const size_t position : open) {
    if (position != kNone) settle(all_[position], defaults);
  }
  keep_last_final_reads(history, all_);
  data_type_ = data_type_of(history, names_, options.model);
  if (history.test.workload.empty()) data_type_.kind = kind_meant_by(options.only).value_or(data_type_.kind);
  group_by_key(keys);
}

const Event* Operations::last_record(std::string_view f) const {
  const auto found = std::find_if(faults_.rbegin(), faults_.rend(), [f](const Event* event) { return event->f == f; });
  return found == faults_.rend() ? nullptr : *found;
}

uint32_t Operations::number_of(std::string_view name) {
  const auto known = std::find(names_.begin(), names_.end(), name);
  if (known != names_.end()) return static_cast<uint32_t>(known - names_.begin());
  names_.push_back(name);
  return static_cast<uint32_t>(names_.size()) - 1;
}

void Operations::group_by_key(const std::vector<std::string_view>& keys) {
  std::vector<size_t> end(keys.size() + 1, 0);
  for (const Operation& operation : all_) ++end[operation.key_number + 1];
  for (size_t key = 0; key < keys.size(); ++key) end[key + 1] += end[key];
  grouped_.resize(all_.size());
  for (Operation& operation : all_) {
    operation.kind = data_type_.kind;  // of an imported history, it is known only now
    grouped_[end[operation.key_number]++] = &operation;
  }
  size_t begin = 0;
  for (size_t key = 0; key < keys.size(); ++key) {
    by_key_.push_back({keys[key], {grouped_.data() + begin, end[key] - begin}});
    begin = end[key];
  }
}

}  // namespace checkers

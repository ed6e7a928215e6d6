#include "checkers/formats/events/history_builder.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "checkers/formats/events/intervals.h"
#include "checkers/formats/events/jepsen_operation.h"
#include "checkers/formats/events/line_order.h"
#include "checkers/formats/syntax/edn.h"

namespace checkers {
namespace {

// Returns the key from a value of the form [key value] or, for a cas, [key old new]. Null if the value has neither
// form.
const Value* key_in(const Event& event) {
  const List& list = event.value.list();
  if (list.size() != 2 && !(event.f == "cas" && list.size() == 3)) return nullptr;
  return list[0].is_list() || list[0].is_map() || list[0].is_null() ? nullptr : &list[0];
}

// Turns [key value] into value, and [key old new] into [old new].
Value without_key(const List& keyed) { return keyed.size() == 2 ? Value(keyed[1]) : Value(List{keyed[1], keyed[2]}); }

}  // namespace

std::optional<EventType> event_type(std::string_view name) {
  if (name == "invoke") return EventType::kInvoke;
  if (name == "ok") return EventType::kOk;
  if (name == "fail") return EventType::kFail;
  if (name == "info") return EventType::kInfo;
  return std::nullopt;
}

uint32_t KeyTexts::number(const Value& written) {
  if (const uint32_t known = numbers_.find(written); known != kNoNumber) return known;
  std::string text = written.string();
  if (!written.is_string()) text = canonical_text(written);
  for (;; text += '\'') {  // keys like 5 and "5" have the same text; append ' to make it unique
    const auto [entry, fresh] = history_.keys.emplace(text, written);
    if (!fresh) continue;
    texts_.push_back(&entry->first);
    return numbers_.id(entry->second);
  }
}

std::optional<std::string> HistoryBuilder::add(Event&& event, int64_t line) {
  if (event.process == kNamedProcess) number_name(event);
  if (event.f.empty()) {
    const Event* open = event.type != EventType::kInvoke ? open_of(event.process) : nullptr;
    if (open == nullptr && !completions_alone_ && !is_list_of_steps(event.value))
      return "the operation has no field f, and its value is not a transaction";
    event.f = open != nullptr ? open->f : "txn";
  }
  if (event.index == kMissing && last_index_ == std::numeric_limits<int64_t>::max())
    return fmt::format("no index follows index {}", last_index_);
  if (event.index == kMissing) event.index = last_index_ + 1;
  if (clock_ == Clock::kOne && event.time.count() == kMissing && !event.fields[kWrittenTime].is_null())
    return "field \"time\" must be an integer, found " + to_json(event.fields[kWrittenTime]);
  if (event.type != EventType::kInfo && event.process != kNemesisProcess) {
    if (event.time.count() != kMissing) {
      ++timed_;
    } else if (untimed_++ == 0) {
      time_field_ = time_field_of(event);
    } else if (!time_field_.empty() && !stamp_of(event.fields[time_field_])) {
      time_field_.clear();
    }
  }
  if (event.time.count() == kMissing) event.time = last_time_;
  if (events_ > 0 && event.index <= last_index_) {
    return fmt::format("index {} does not follow index {}", event.index, last_index_);
  }
  if (events_ > 0 && event.time < last_time_) {
    if (clock_ == Clock::kOne) {
      return fmt::format("time runs backwards: {} ns after {} ns", event.time.count(), last_time_.count());
    }
    if (backwards_++ == 0) first_backwards_ = line;
    int64_t by = 0;
    if (__builtin_sub_overflow(last_time_.count(), event.time.count(), &by)) by = std::numeric_limits<int64_t>::max();
    most_backwards_ = std::max(most_backwards_, Nanos(by));
  }
  last_index_ = event.index;
  last_time_ = event.time;
  if (event.process == kNemesisProcess) {
    history.events.push_back(std::move(event));
  } else {
    if (auto reason = keyed_ ? split(event) : std::nullopt) return reason;
    if (auto reason = supply_invocation(event)) return reason;
    if (auto reason = event.type == EventType::kInvoke ? invoke(event) : complete(event)) return reason;
  }
  ++events_;
  return std::nullopt;
}

// Creates an invocation for `event` if the history records only completions. That is assumed if the first client event
// of an imported history is the completion of a transaction.
std::optional<std::string> HistoryBuilder::supply_invocation(const Event& event) {
  if (operations_.size() == 0 && event.type != EventType::kInvoke && clock_ != Clock::kOne &&
      (event.f == "txn" || (event.key.empty() && is_list_of_steps(event.value)))) {
    completions_alone_ = true;
    history.notes.emplace_back(
        "the history has only completions: it does not say when transactions began, so their real-time order is not "
        "checked");
  }
  if (!completions_alone_) return std::nullopt;
  if (event.type == EventType::kInvoke) {
    return fmt::format(
        "process {} invokes {}, but the history began with a completion without an invocation: all transactions must "
        "have an invocation, or none may",
        shown_process(event.process), event.f);
  }
  Event invocation = supplied_invocation(event);
  auto reason = invoke(invocation);
  ++events_;
  return reason;
}

const Event* HistoryBuilder::open_of(int64_t process) const {
  const uint32_t number = processes_.find(process);
  return number != kNoNumber && slots_[number] != kNoNumber ? &open_[slots_[number]].pair.invocation : nullptr;
}

std::optional<std::string> HistoryBuilder::split(Event& event) {
  if (!event.key.empty()) return std::nullopt;
  const List& list = event.value.list();
  if (list.size() == 2 || (event.f == "cas" && list.size() == 3)) {
    event.key = key_of(list[0]);
    event.value = without_key(list);
    return std::nullopt;
  }
  // A failed operation often has its error in place of its value.
  const bool told_nothing = event.type == EventType::kFail || event.type == EventType::kInfo;
  if (told_nothing && open_of(event.process) != nullptr) return std::nullopt;
  return fmt::format("expected a value [key value], found {}", to_json(event.value));
}

std::optional<std::string> HistoryBuilder::invoke(Event& event) {
  if (const Event* open = open_of(event.process)) {
    return fmt::format("process {} invokes {} while its {} of index {} is still open", shown_process(event.process),
                       event.f, open->f, open->index);
  }
  if (all_pairs_) note_pair(event, nullptr);
  highest_process_ = std::max(highest_process_, event.process);
  const uint32_t number = processes_.number(event.process, static_cast<uint32_t>(slots_.size()));
  if (number == slots_.size()) slots_.emplace_back();
  if (free_slots_.empty()) {
    free_slots_.push_back(static_cast<uint32_t>(open_.size()));
    open_.emplace_back();
  }
  slots_[number] = free_slots_.back();
  free_slots_.pop_back();
  Open& open = open_[slots_[number]];
  open.position = operations_.make_room();
  open.pair.invocation = std::move(event);
  open.pair.invoked_at = events_;
  open.pair.completed_at = 0;
  return std::nullopt;
}

std::optional<std::string> HistoryBuilder::complete(Event& event) {
  const Event* invocation = open_of(event.process);
  if (invocation == nullptr) {
    return fmt::format("process {} completes {} without an invocation", shown_process(event.process), event.f);
  }
  if (event.f != invocation->f) {
    return fmt::format("process {} completes {}, but its open operation of index {} is {}",
                       shown_process(event.process), event.f, invocation->index, invocation->f);
  }
  if (event.key.empty()) event.key = invocation->key;
  if (event.key != invocation->key) {
    return fmt::format("process {} completes {} of key {}, but its open operation of index {} is of key {}",
                       shown_process(event.process), event.f, event.key, invocation->index, invocation->key);
  }
  if (all_pairs_) note_pair(event, invocation);
  free_slots_.push_back(std::exchange(slots_[processes_.find(event.process)], kNoNumber));
  Open& open = open_[free_slots_.back()];
  open.pair.completion = std::move(event);
  open.pair.completed_at = events_;
  operations_.put(open.position, open.pair);
  return std::nullopt;
}

tl::expected<PackedHistory, ReadError> HistoryBuilder::finish() {
  if (timed_ > 0 && time_field_ != kWrittenTime) time_field_.clear();
  LineTimes times{time_field_, !time_field_.empty() || untimed_ == 0, 1, ""};
  if (backwards_ > 0) {
    times.line = first_backwards_;
    times.note = fmt::format(
        "timestamps are out of order on {} line{} (first on line {}, by at most {} ns), so events are ordered by line "
        "instead",
        backwards_, backwards_ == 1 ? "" : "s", first_backwards_, most_backwards_.count());
  }
  for (Open& open : open_) {
    if (!open.pair.completed()) operations_.put(open.position, open.pair);
  }
  if (!names_.empty()) {
    if (highest_process_ > std::numeric_limits<int64_t>::max() - static_cast<int64_t>(names_.size()) - 1)
      return tl::unexpected(
          ReadError{1, 1,
                    fmt::format("process number {} is too large: no numbers are left for the named processes",
                                highest_process_)});
    note_names();
  }
  if (!names_.empty() || split_at_finish_) revise();
  PackedHistory packed{std::move(history), std::move(operations_), events_};
  if (completions_alone_ || (backwards_ == 0 && times.field.empty())) return packed;
  return settle_order(std::move(packed), times);
}

// Rewrites the stored operations once the whole file is read. Processes that the file identifies by name get their
// final numeric ids. Values of the form [key value] are split if split_keys() decided so.
void HistoryBuilder::revise() {
  PackedOperations revised;
  EventPair pair;
  for (size_t position = 0; position < operations_.size(); ++position) {
    operations_.take(position, pair);
    int64_t& process = pair.invocation.process;
    if (process <= kNamedProcess) process = highest_process_ + 1 + (kNamedProcess - process);
    if (split_at_finish_) split_key(pair);
    revised.put(revised.make_room(), pair);
  }
  operations_ = std::move(revised);
}

void HistoryBuilder::note_broken_off(int64_t line) {
  history.notes.push_back(
      fmt::format("the last line ({}) has no newline and may be truncated, so it was ignored", line));
}

void HistoryBuilder::number_name(Event& event) {
  Map fields = event.fields.map();
  const auto field = std::find_if(fields.begin(), fields.end(), [](const auto& one) { return one.first == "process"; });
  const auto known = names_.emplace(field->second.string(), names_.size()).first;
  event.process = kNamedProcess - known->second;
  fields.erase(field);
  event.fields = fields.empty() ? Value() : Value(std::move(fields));
}

std::string HistoryBuilder::shown_process(int64_t process) const {
  for (const auto& [name, number] : names_) {
    if (process == kNamedProcess - number) return name;
  }
  return std::to_string(process);
}

void HistoryBuilder::note_names() {
  constexpr size_t kMostTold = 8;
  std::vector<std::string> told;
  for (const auto& [name, number] : names_) {
    if (told.size() < kMostTold) told.push_back(fmt::format("{} is {}", name, highest_process_ + 1 + number));
  }
  history.notes.push_back(fmt::format("named processes are shown as numbers: {}{}", fmt::join(told, ", "),
                                      names_.size() > kMostTold ? ", …" : ""));
}

void HistoryBuilder::note_pair(const Event& event, const Event* invocation) {
  const List& list = event.value.list();
  // A cas with the value [old new] is a pair, but not a [key value] pair.
  const bool two_values = event.f == "cas" && list.size() == 2 && list[1].list().size() != 2;
  const Value* key = two_values ? nullptr : key_in(event);
  if (invocation == nullptr) {
    all_pairs_ = key != nullptr && event.key.empty();
    // Only ok completions count: a failed one often has its error in place of its value.
  } else if (event.type == EventType::kOk) {
    all_pairs_ = key != nullptr && *key == invocation->value.list()[0];
  }
}

void HistoryBuilder::split_key(EventPair& pair) {
  const uint32_t key = keys_.number(pair.invocation.value.list()[0]);
  pair.invocation.key = keys_.text(key);
  pair.invocation.value = without_key(pair.invocation.value.list());
  pair.completion.f = pair.invocation.f;
  const Value* written = pair.completed() ? key_in(pair.completion) : nullptr;
  if (written != nullptr && keys_.find(*written) == key)
    pair.completion.value = without_key(pair.completion.value.list());
}

}  // namespace checkers

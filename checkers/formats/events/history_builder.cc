#include "checkers/formats/events/history_builder.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <iterator>

#include "checkers/formats/events/intervals.h"
#include "checkers/formats/events/jepsen_operation.h"
#include "checkers/formats/events/line_order.h"

namespace checkers {

std::optional<EventType> event_type(std::string_view name) {
  if (name == "invoke") return EventType::kInvoke;
  if (name == "ok") return EventType::kOk;
  if (name == "fail") return EventType::kFail;
  if (name == "info") return EventType::kInfo;
  return std::nullopt;
}

HistoryBuilder::HistoryBuilder(const Reading& how, const GivenReading& given)
    : clock_(Clock::kSeveral), keyed_(how.keyed), keys_(history) {
  if (how.keyed || !how.detects_keys) detection_.rule_out();
  if (given.has_flags) flags_.emplace(given);
}

std::optional<std::string> HistoryBuilder::add(Event&& event, int64_t line) {
  if (event.fields.map().size() > kMaxFieldsOfOperation) return too_many_fields();
  const bool skipped = flags_ && flags_->skips(event);
  if (event.process == kNamedProcess) number_name(event);
  if (flags_) {
    flags_->correct(event);
    if (leave_out(event, skipped)) return std::nullopt;
  }
  if (is_note(event)) {
    if (client_notes_++ == 0) first_note_ = event.f;
    pass_over(event);
    return std::nullopt;
  }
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

// Returns true if the event belongs to an operation that --skip leaves out, for its invocation or for its completion.
bool HistoryBuilder::leave_out(const Event& event, bool skipped) {
  const bool invokes = event.type == EventType::kInvoke;
  const Event* open = open_of(event.process);
  const bool ends_skipped = skipping_.erase(event.process) > 0 && !invokes;
  if (!skipped && !ends_skipped) return false;
  skipped_ += !ends_skipped;
  if (invokes && open == nullptr) skipping_.insert(event.process);
  if (!invokes && open != nullptr && (event.f.empty() || event.f == open->f)) {
    Open& withdrawn = close(event.process);
    withdrawn_.push_back(withdrawn.pair.invoked_at);
    withdrawn.pair.completed_at = events_;  // so that finish() does not take it for an open operation
    withdrawn.pair.completion = {};
    operations_.put(withdrawn.position, withdrawn.pair);
  }
  pass_over(event);
  return true;
}

// Proofs count the events of a file without indices, including those that are left out.
void HistoryBuilder::pass_over(const Event& event) {
  if (event.index == kMissing && last_index_ < std::numeric_limits<int64_t>::max()) ++last_index_;
}

// True for the completion of a transaction, if no client of this imported history has invoked anything.
bool HistoryBuilder::may_lack_invocation(const Event& event) const {
  return (operations_.size() == 0 || completions_alone_) && event.type != EventType::kInvoke && clock_ != Clock::kOne &&
         (event.f == "txn" || event.f.empty() || (event.key.empty() && is_list_of_steps(event.value)));
}

// A generator of Jepsen may give a client an `info` that completes nothing, such as "start logging".
bool HistoryBuilder::is_note(const Event& event) const {
  return event.type == EventType::kInfo && event.process != kNemesisProcess && clock_ != Clock::kOne &&
         open_of(event.process) == nullptr && !may_lack_invocation(event);
}

// Frees the slot of the process's open operation. The result is valid until the next invocation.
HistoryBuilder::Open& HistoryBuilder::close(int64_t process) {
  free_slots_.push_back(std::exchange(slots_[processes_.find(process)], kNoNumber));
  return open_[free_slots_.back()];
}

// Creates an invocation for `event` if the history records only completions. That is assumed if the first client event
// of an imported history is the completion of a transaction.
std::optional<std::string> HistoryBuilder::supply_invocation(const Event& event) {
  if (!completions_alone_ && may_lack_invocation(event)) {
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
  if (has_room_for_key(event.f, event.value)) {
    split_key(event, keys_);
    return std::nullopt;
  }
  // A failed operation often has its error in place of its value.
  const bool needs_key =
      event.type == EventType::kInvoke || (event.type == EventType::kOk && !is_bare_answer(event.value));
  if (!needs_key && open_of(event.process) != nullptr) return std::nullopt;
  return expected_a_pair(event.value);
}

std::optional<std::string> HistoryBuilder::invoke(Event& event) {
  if (const Event* open = open_of(event.process)) {
    return fmt::format("process {} invokes {} while its {} of index {} is still open", shown_process(event.process),
                       event.f, open->f, open->index);
  }
  if (detection_.is_possible()) detection_.note_invocation(event);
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
  if (detection_.is_possible() && event.type == EventType::kOk) detection_.note_answer(*invocation, event.value);
  Open& open = close(event.process);
  open.pair.completion = std::move(event);
  open.pair.completed_at = events_;
  operations_.put(open.position, open.pair);
  return std::nullopt;
}

std::expected<PackedHistory, ReadError> HistoryBuilder::finish() {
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
      return std::unexpected(
          ReadError{1, 1,
                    fmt::format("process number {} is too large: no numbers are left for the named processes",
                                highest_process_)});
    note_names();
  }
  if (flags_) std::ranges::move(flags_->notes(), std::back_inserter(history.notes));
  if (skipped_ > 0)
    history.notes.push_back(fmt::format("--skip leaves out {} operation{}", skipped_, skipped_ == 1 ? "" : "s"));
  if (client_notes_ > 0)
    history.notes.push_back(fmt::format("ignored {} info event{} without an invocation, as Jepsen does (first: \"{}\")",
                                        client_notes_, client_notes_ == 1 ? "" : "s", first_note_));
  if (!names_.empty() || !withdrawn_.empty() || detection_.found_pairs()) revise();
  PackedHistory packed{std::move(history), std::move(operations_), events_};
  if (completions_alone_ || (backwards_ == 0 && times.field.empty())) return packed;
  return settle_order(std::move(packed), times);
}

// Rewrites the stored operations once the whole file is read. Processes that the file identifies by name get their
// final numeric ids, detected keys are split, and operations whose completion was skipped are removed.
void HistoryBuilder::revise() {
  std::ranges::sort(withdrawn_);
  const auto close_gaps = [this](size_t& at) {
    at -= static_cast<size_t>(std::ranges::lower_bound(withdrawn_, at) - withdrawn_.begin());
  };
  PackedOperations revised;
  EventPair pair;
  for (size_t position = 0; position < operations_.size(); ++position) {
    operations_.take(position, pair);
    if (!withdrawn_.empty()) {
      if (std::ranges::binary_search(withdrawn_, pair.invoked_at)) continue;
      close_gaps(pair.invoked_at);
      close_gaps(pair.completed_at);
    }
    int64_t& process = pair.invocation.process;
    if (process <= kNamedProcess) process = highest_process_ + 1 + (kNamedProcess - process);
    if (detection_.found_pairs()) {
      if (pair.completed()) remove_repeated_key(pair.invocation, pair.completion.value);
      split_key(pair.invocation, keys_);
    }
    revised.put(revised.make_room(), pair);
  }
  operations_ = std::move(revised);
  events_ -= withdrawn_.size();
}

void HistoryBuilder::note_broken_off(int64_t line) {
  broken_off = line;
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

}  // namespace checkers

// The part of reading a history that all file formats share. The builder turns events, in file order, into a
// PackedHistory, and rejects sequences of events that no run can have recorded. On the way it applies the flags that
// select events and fields (event_flags.h), and then splits the keys (keys.h).
#pragma once

#include <expected>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "checkers/formats/events/event_flags.h"
#include "checkers/formats/events/keys.h"
#include "checkers/formats/syntax/text_input.h"
#include "checkers/history.h"
#include "checkers/history_file.h"
#include "checkers/numbering.h"
#include "checkers/packed_history.h"

namespace checkers {

class HistoryBuilder {
 public:
  // Whether the events' timestamps come from one clock or from several.
  // - kOne: times never run backwards, as in the harness's histories.
  // - kSeveral: times may run backwards, because Jepsen takes timestamps on several threads, or because logs were
  //   joined. finish() then decides which order counts (line_order.h).
  enum class Clock { kOne, kSeveral };
  // For events whose keys and fields are final.
  explicit HistoryBuilder(Clock clock) : clock_(clock), keys_(history) { detection_.rule_out(); }
  // For events as a file has them. `given` must outlive the builder.
  HistoryBuilder(const Reading& how, const GivenReading& given);

  // Marks an event's index or time as not given in the file.
  static constexpr int64_t kMissing = std::numeric_limits<int64_t>::min();
  // The placeholder in Event::process when the file gives a name instead of a number. The name is kept in the event's
  // field "process".
  static constexpr int64_t kNamedProcess = -2;

  // Appends an event, and fills in what it lacks. The index defaults to the next index, and the time to the previous
  // event's time. `f` defaults to that of the process's open operation, or to "txn" if the value is a transaction
  // (Elle's histories have no `f`).
  //
  // Returns an error if the event contradicts earlier ones: a completion without an invocation, a second open operation
  // of a process, an index that does not grow, or time that runs backwards under Clock::kOne. As an exception, a
  // history of transactions may have no invocations at all. In other people's histories, an `info` without an
  // invocation is a note of its client, and is left out.
  std::optional<std::string> add(Event&& event, int64_t line);

  void expect_one_clock() { clock_ = Clock::kOne; }
  // True if `event` would be the first event whose time runs backwards. add() reports a line number only for that
  // event, so the caller need not compute one for the others.
  bool steps_back(const Event& event) const {
    return backwards_ == 0 && events_ > 0 && event.time.count() != kMissing && event.time < last_time_;
  }

  // The string for Event::key that represents `written`.
  const std::string& key_of(const Value& written) { return keys_.text_of(written); }

  // Notes that the last line of the file was ignored, because that line has no newline and may be cut off.
  void note_broken_off(int64_t line);

  // Says that the file has a field for keys, so that its values are not taken for pairs [key value].
  void expect_keys_apart() { detection_.rule_out(); }

  size_t events() const { return events_; }

  // Call after the last event. Returns the history, or an error.
  std::expected<PackedHistory, ReadError> finish();

  int64_t broken_off = 0;  // the line of note_broken_off()
  History history;         // the history so far; its `events` hold only the events of the nemesis

 private:
  // An operation that waits for its completion. The operation is packed once the completion arrives.
  struct Open {
    EventPair pair;
    size_t position = 0;
  };

  bool leave_out(const Event& event, bool skipped);
  void pass_over(const Event& event);
  bool may_lack_invocation(const Event& event) const;
  bool is_note(const Event& event) const;
  Open& close(int64_t process);
  std::optional<std::string> supply_invocation(const Event& event);
  std::optional<std::string> invoke(Event& event);
  std::optional<std::string> complete(Event& event);
  std::optional<std::string> split(Event& event);
  const Event* open_of(int64_t process) const;
  void number_name(Event& event);
  void note_names();
  void revise();
  std::string shown_process(int64_t process) const;

  Clock clock_;
  const bool keyed_ = false;
  KeyTexts keys_;
  KeyDetection detection_;
  std::optional<EventFlags> flags_;
  std::set<int64_t> skipping_;     // the processes whose last invocation was skipped
  std::vector<size_t> withdrawn_;  // the positions among all events of invocations whose completion was skipped
  int64_t skipped_ = 0;            // operations and faults
  int64_t client_notes_ = 0;
  std::string first_note_;  // its `f`
  IntegerTable processes_;
  // Maps each process name to an index n. Until finish() runs, the process is stored under the temporary id
  // `kNamedProcess - n`.
  std::map<std::string, int64_t> names_;
  int64_t highest_process_ = -1;
  PackedOperations operations_;
  std::vector<uint32_t> slots_;  // per process: the position of its open operation in open_, or kNoNumber
  std::vector<Open> open_;
  std::vector<uint32_t> free_slots_;
  size_t events_ = 0;
  int64_t last_index_ = -1;
  Nanos last_time_{0};
  int64_t backwards_ = 0, first_backwards_ = 0;
  Nanos most_backwards_{0};
  size_t timed_ = 0, untimed_ = 0;  // invocations and answers with and without a time
  std::string time_field_;          // the other name under which each of the latter has its time so far, or empty
  bool completions_alone_ = false;
};

// Shortens an error or a note by cutting out its middle. Errors and notes quote the file, in which one word may be
// megabytes long.
std::string clipped(std::string reason);

// An error at byte `offset` of `text`, which begins at `first_line` of the file.
ReadError error_in(std::string_view text, size_t offset, std::string reason, int64_t first_line = 1);

// Parses the name of an event type, such as "invoke".
std::optional<EventType> event_type(std::string_view name);

// Each of these adds all events of a file to `builder`, or returns the first error.
std::optional<ReadError> add_json_events(HistoryBuilder& builder, TextInput& in, const Reading& how);
std::optional<ReadError> add_edn_events(HistoryBuilder& builder, TextInput& in, const Reading& how);
std::optional<ReadError> add_log_events(HistoryBuilder& builder, TextInput& in, const Reading& how);
bool looks_like_log(std::string_view head);

}  // namespace checkers

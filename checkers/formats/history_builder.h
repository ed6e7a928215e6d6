// The part of reading that all formats share: events in the order of the file become a PackedHistory, and what no run
// can have recorded is refused. Used by the readers only.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <tl/expected.hpp>
#include <vector>

#include "checkers/formats/text_input.h"
#include "checkers/formats/value_ids.h"
#include "checkers/history.h"
#include "checkers/history_file.h"
#include "checkers/numbering.h"
#include "checkers/packed_history.h"

namespace checkers {

// The texts that stand for keys in Events. How a key was written, where that says more, is kept in History::keys.
class KeyTexts {
 public:
  explicit KeyTexts(History& history) : history_(history) {}

  // Numbers are dense; equal keys share one.
  uint32_t number(const Value& written);
  uint32_t find(const Value& written) const { return numbers_.find(written); }  // kNoNumber: it has none yet
  const std::string& text(uint32_t number) const { return *texts_[number]; }

 private:
  History& history_;
  ValueIds numbers_;
  std::vector<const std::string*> texts_;  // in History::keys
};

class HistoryBuilder {
 public:
  // One clock stamps our own histories. Jepsen's stamp operations on several threads before one writes them down: there
  // times may run backwards a little, and the order of the file is what counts; how much it was is noted.
  enum class Clock { kOne, kSeveral };
  HistoryBuilder(Clock clock, const Reading& how) : clock_(clock), keyed_(how.keyed), keys_(history) {}

  // Of an event whose line has none.
  static constexpr int64_t kMissing = std::numeric_limits<int64_t>::min();
  // Of an event whose process has a name instead of a number: the field "process" has it.
  static constexpr int64_t kNamedProcess = -2;

  // Appends an event; a missing index is the next one, a missing time that of the event before, and a missing f that of
  // the open operation, or "txn" where the value is a transaction (Elle's histories have no f). Returns why the event
  // contradicts those before it: a completion without an invocation, a second open operation of a process, an index
  // that does not grow, time that runs backwards on one clock. Transactions may all come without invocations.
  std::optional<std::string> add(Event&& event, int64_t line);

  void expect_one_clock() { clock_ = Clock::kOne; }
  // Would this event be the first of which it is told that time runs backwards there?
  bool steps_back(const Event& event) const {
    return backwards_ == 0 && events_ > 0 && event.time.count() != kMissing && event.time < last_time_;
  }

  // The text that stands for a key.
  const std::string& key_of(const Value& written) { return keys_.text(keys_.number(written)); }

  // The last line, which has no end, is left out: it may have broken off in the middle.
  void note_broken_off(int64_t line);

  // Where every client operation has a value [key value], splits all of them. (A read that is not keyed is invoked with
  // nil; a cas carries two values, and keyed [key [old new]] or [key old new]; a transaction is a list of lists.)
  void split_keys() { split_at_finish_ = all_pairs_; }

  size_t events() const { return events_; }

  // After the last event: the history, or why it is none.
  tl::expected<PackedHistory, ReadError> finish();

  History history;  // of the events it has those of the nemesis alone

 private:
  // An operation waits here for its completion, and is packed then.
  struct Open {
    EventPair pair;
    size_t position = 0;
  };

  std::optional<std::string> supply_invocation(const Event& event);
  std::optional<std::string> invoke(Event& event);
  std::optional<std::string> complete(Event& event);
  std::optional<std::string> split(Event& event);
  const Event* open_of(int64_t process) const;
  void number_name(Event& event);
  void note_names();
  void split_key(EventPair& pair);
  void revise();
  std::string shown_process(int64_t process) const;
  void note_pair(const Event& event, const Event* invocation);

  Clock clock_;
  const bool keyed_;
  KeyTexts keys_;
  IntegerTable processes_;
  std::map<std::string, int64_t> names_;  // of processes; until all numbers are known that of n is kNamedProcess - n
  int64_t highest_process_ = -1;
  PackedOperations operations_;
  std::vector<uint32_t> slots_;  // by number of the process: where its operation is in open_, or kNoNumber
  std::vector<Open> open_;
  std::vector<uint32_t> free_slots_;
  size_t events_ = 0;
  int64_t last_index_ = -1;
  Nanos last_time_{0};
  int64_t backwards_ = 0, first_backwards_ = 0;
  Nanos most_backwards_{0};
  bool all_pairs_ = true;  // so far every client operation has a value [key value]
  bool split_at_finish_ = false;
  bool completions_alone_ = false;
};

// Errors and notes quote the file, where one word may be megabytes long. What follows the quotation is kept.
std::string clipped(std::string reason);

// The name of an event's type in all formats, e.g. "invoke".
std::optional<EventType> event_type(std::string_view name);

tl::expected<PackedHistory, ReadError> read_json_lines(TextInput& in, const Reading& how);
tl::expected<PackedHistory, ReadError> read_edn(TextInput& in, const Reading& how);
tl::expected<PackedHistory, ReadError> read_log(TextInput& in, const Reading& how);
bool looks_like_log(std::string_view head);

}  // namespace checkers

#include "checkers/formats/events/event_flags.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "checkers/formats/events/intervals.h"
#include "checkers/formats/events/line_order.h"
#include "checkers/formats/events/value_flags.h"

namespace checkers {
namespace {

// Follows a path such as "meta.trace_id" or "args.0". A name may have dots of its own.
Value part_at(const Value& whole, std::string_view path) {
  for (size_t i = 0; i < whole.list().size() && i < 10; ++i) {
    if (path == std::to_string(i)) return whole.list()[i];
  }
  const size_t dot = path.find('.');
  if (dot == std::string_view::npos || !whole[path].is_null()) return whole[path];
  return part_at(whole[path.substr(0, dot)], path.substr(dot + 1));
}

// Returns false if `whole` has no such part.
bool remove_part(Value& whole, std::string_view path) {
  const Map& parts = whole.map();
  if (std::ranges::count(parts, path, &Map::value_type::first) > 0) {
    Map rest;
    for (const auto& part : parts) {
      if (part.first != path) rest.push_back(part);
    }
    whole = rest.empty() ? Value() : Value(std::move(rest));
    return true;
  }
  const size_t dot = path.find('.');
  if (dot == std::string_view::npos) return false;
  Value inner = whole[path.substr(0, dot)];
  if (!remove_part(inner, path.substr(dot + 1))) return false;
  whole.set(path.substr(0, dot), std::move(inner));
  return true;
}

constexpr std::string_view kInsideValue = "value.";

Value field_of_event(const Event& event, std::string_view path) {
  if (path == "type") return to_string(event.type);
  if (path == "f") return event.f;
  if (path == "key") return event.key;
  if (path == "index") return event.index;
  if (path == "time") return event.time.count();
  if (path == "value") return event.value;
  if (path == "process" && event.process != HistoryBuilder::kNamedProcess)
    return event.process == kNemesisProcess ? Value("nemesis") : Value(event.process);
  return path.starts_with(kInsideValue) ? part_at(event.value, path.substr(kInsideValue.size()))
                                        : part_at(event.fields, path);
}

// Returns false if the event has no such field.
bool remove_field_of_event(Event& event, std::string_view path) {
  constexpr int64_t kMissing = HistoryBuilder::kMissing;
  if (path == "index") return std::exchange(event.index, kMissing) != kMissing;
  if (path == "time")
    return std::exchange(event.time, Nanos(kMissing)) != Nanos(kMissing) || remove_part(event.fields, kWrittenTime);
  return path.starts_with(kInsideValue) ? remove_part(event.value, path.substr(kInsideValue.size()))
                                        : remove_part(event.fields, path);
}

bool is_keyword_value(const Value& value) {
  return value.notation() != nullptr && value.notation()->kind == Notation::Kind::kKeyword;
}

// The FIELD of a rule FIELD=TEXT, or "".
std::string_view field_tested_by(const GivenReading::Rule& rule) {
  const size_t equals = rule.text.find('=');
  return std::string_view(rule.text).substr(0, equals == std::string::npos ? 0 : equals);
}

bool fits_event(const GivenReading::Rule& rule, const Event& event) {
  if (const std::string_view path = field_tested_by(rule); !path.empty()) {
    if (matches_field(rule.text.substr(path.size() + 1), field_of_event(event, path))) return true;
  }
  // In Jepsen, an operation that went wrong may have a keyword such as :timed-out in place of its value.
  const bool has_error_as_value = (event.type == EventType::kFail || event.type == EventType::kInfo) &&
                                  event.fields["error"].is_null() && is_keyword_value(event.value);
  const Value& error = has_error_as_value ? event.value : event.fields["error"];
  return (event.type != EventType::kInvoke && matches(rule.text, to_string(event.type))) ||
         (!says_nothing(error) && matches(rule.text, text_of_cell(error))) ||
         (rule.meaning == Meaning::kSkipped && matches(rule.text, event.f));
}

// A field that a rule tests has a meaning now, so the checkers must not refuse it. They pass over bookkeeping anyway.
std::vector<std::string> explained_fields(const GivenReading& given) {
  std::vector<std::string> paths;
  for (const GivenReading::Rule& rule : given.rules) {
    const std::string path(field_tested_by(rule));
    if (!path.empty() && (!has_word_of(path, kBookkeepingWords) || std::ranges::count(given.ignored(), path) > 0))
      paths.push_back(path);
  }
  return paths;
}

class AnswerFlags {
 public:
  explicit AnswerFlags(ReadingAccount& account) : account_(account), explained_(explained_fields(account.given)) {}

  void apply(PackedOperations& operations) {
    for (size_t position = 0; position < operations.size(); ++position) {
      EventPair pair;
      operations.take(position, pair);
      add(pair);
    }
    operations = {};
    if (delete_refused_ && !account_.given.for_program) mark_deletes_as_found(intervals_);
    ValueFlags(account_, intervals_, "value").apply(std::move(refusals_));
    for (; !intervals_.empty(); intervals_.pop_front(), places_.pop_front()) {
      auto& [invoked_at, completed_at, index, time] = places_.front();
      Interval& interval = intervals_.front();
      EventPair pair{std::move(interval.invocation),
                     {index, time, interval.outcome, 0, "", "", std::move(interval.output), std::move(interval.fields)},
                     invoked_at,
                     completed_at};
      operations.put(operations.make_room(), pair);
    }
  }

 private:
  // What an Interval lacks of an EventPair.
  struct Place {
    size_t invoked_at, completed_at;
    int64_t index;  // of the completion, like the time
    Nanos time;
  };

  std::optional<Meaning> meaning_by_rules(const Event& completion, std::optional<KeyValueVerb> verb) {
    for (const GivenReading::Rule& rule : account_.given.rules) {
      if (rule.meaning == Meaning::kSkipped || !can_mean(verb, rule.meaning) || !fits_event(rule, completion)) continue;
      ++account_.meanings[rule.meaning][rule.text];
      return rule.meaning;
    }
    return std::nullopt;
  }

  void add(EventPair& pair) {
    Event& completion = pair.completion;
    completion.process = pair.invocation.process;
    completion.f = pair.invocation.f;
    completion.key = pair.invocation.key;
    const std::optional<KeyValueVerb> verb = key_value_verb(completion.f);
    const std::optional<Meaning> meaning = pair.completed() ? meaning_by_rules(completion, verb) : std::nullopt;
    for (const std::string& path : explained_) {
      remove_part(pair.invocation.fields, path);
      remove_part(completion.fields, path);
    }
    places_.push_back({pair.invoked_at, pair.completed_at, completion.index, completion.time});
    Interval& interval = intervals_.emplace_back();
    interval.invocation = std::move(pair.invocation);
    if (!pair.completed()) return;
    interval.outcome = completion.type;
    interval.output = std::move(completion.value);
    interval.fields = std::move(completion.fields);
    const bool succeeded = meaning ? meaning == Meaning::kOk : completion.type == EventType::kOk;
    if (!succeeded && may_show_held_value(interval, verb)) {
      if (account_.given.ignores_output_of_refusals) {
        refusals_[intervals_.size() - 1] = std::exchange(interval.output, Value());
      } else if (meaning == Meaning::kRefused && verb == KeyValueVerb::kCas && !is_bare_answer(interval.output) &&
                 !is_keyword_value(interval.output)) {
        interval.outcome = EventType::kFail;  // the checkers then ask for --cas-output, instead of losing the output
        return;
      }
    }
    if (!meaning) return;
    set_meaning(interval, *meaning);
    if (interval.outcome == EventType::kOk) remove_part(interval.fields, "error");
    delete_refused_ |= meaning == Meaning::kRefused && verb == KeyValueVerb::kDelete;
  }

  ReadingAccount& account_;
  const std::vector<std::string> explained_;
  std::deque<Interval> intervals_;
  std::deque<Place> places_;
  std::map<size_t, Value> refusals_;
  bool delete_refused_ = false;
};

}  // namespace

EventFlags::EventFlags(const GivenReading& given) : given_(given) {
  const std::vector<std::string> later = explained_fields(given);  // a rule must see them first
  for (const std::string& path : given.ignored()) {
    if (std::ranges::count(later, path) == 0) ignored_.push_back(path);
  }
  never_seen_.insert(ignored_.begin(), ignored_.end());
}

bool EventFlags::skips(const Event& event) const {
  return std::ranges::any_of(given_.rules, [&event](const GivenReading::Rule& rule) {
    return rule.meaning == Meaning::kSkipped && fits_event(rule, event);
  });
}

void EventFlags::correct(Event& event) {
  for (const std::string& path : ignored_) {
    if (remove_field_of_event(event, path)) never_seen_.erase(path);
  }
  const auto renamed = given_.operations.find(event.f);
  if (renamed != given_.operations.end() && event.process != kNemesisProcess) event.f = renamed->second;
}

std::vector<std::string> EventFlags::notes() const {
  std::vector<std::string> notes;
  for (const std::string& path : never_seen_) notes.push_back(note_on_missing_field(path));
  return notes;
}

void apply_flags_to_answers(PackedHistory& packed, ReadingAccount& account) {
  const GivenReading& given = account.given;
  const auto is_about_answers = [](const GivenReading::Rule& rule) { return rule.meaning != Meaning::kSkipped; };
  if (std::ranges::none_of(given.rules, is_about_answers) && explained_fields(given).empty() &&
      given.values.value_or(GivenReading::Values::kExact) == GivenReading::Values::kExact &&
      given.ignores_output_of_appends != true && !given.ignores_output_of_refusals && !given.ignores_input_of_reads &&
      !given.ignores_output_of_writes)
    return;
  AnswerFlags(account).apply(packed.operations);
  std::vector<std::string>& notes = packed.rest.notes;
  notes.insert(notes.end(), account.conventions.begin(), account.conventions.end());
  for (const auto& [meaning, counts] : account.meanings) {
    for (const auto& [text, count] : counts)
      notes.push_back(fmt::format("{} applies to {} operation{}", as_typed({{std::string(name_of(meaning)), text}}),
                                  count, count == 1 ? "" : "s"));
  }
}

}  // namespace checkers

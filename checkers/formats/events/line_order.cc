// No rule here has a threshold in seconds, because a file does not name the unit of its times.
#include "checkers/formats/events/line_order.h"

#include <fmt/format.h>

#include <algorithm>
#include <limits>
#include <unordered_map>

#include "checkers/base/names.h"
#include "checkers/formats/events/intervals.h"

namespace checkers {
namespace {

constexpr long double kBeforeAll = std::numeric_limits<long double>::lowest();

long double time_of_line(const Event& event, const LineTimes& times) {
  const auto stamp = times.field.empty() ? std::nullopt : stamp_of(event.fields[times.field]);
  return stamp ? stamp->at : static_cast<long double>(event.time.count());
}

// How the lines of the clients lie in the file.
class LineSurvey {
 public:
  LineSurvey(const PackedHistory& packed, const LineTimes& times) : lines_(packed.events) {
    collect(packed.operations, times);
    walk();
  }

  bool disagrees = false;    // lines and times differ on whether one operation ended before another began
  bool has_seam = false;     // time runs backwards at a place that no process has lines on both sides of
  bool interleaved = false;  // some line stands between an invocation and its answer
  // A client of a shared log reads the clock after it has written its previous line, so the time cannot be earlier
  // than any up to that line. This is set if it is earlier by more than a typical operation takes.
  bool lags = false;
  // Many invocations and hardly any answers stand after lines of a later time: clients write both after the call.
  bool written_afterwards = false;
  bool in_repeated_hour = false;
  std::optional<int64_t> goes_back;  // a process whose own times run backwards

 private:
  struct Line {
    long double time = kBeforeAll;  // stays so for faults and unknown outcomes, whose place does not matter
    size_t next = 0;                // the next line of the process, or 0
    bool answers = false;
  };

  void collect(const PackedOperations& operations, const LineTimes& times) {
    std::unordered_map<int64_t, size_t> last;
    std::vector<double> durations;
    EventPair pair;
    const auto add = [&](size_t at, long double time, bool answers) {
      lines_[at] = {time, 0, answers};
      const auto [previous, first] = last.try_emplace(pair.invocation.process, at);
      if (first) return;
      Line& before = lines_[std::exchange(previous->second, at)];
      before.next = at;
      if (time < before.time) goes_back = pair.invocation.process;
      if (!answers) return;
      lines_[at].time = std::max(time, before.time);
      durations.push_back(static_cast<double>(lines_[at].time - before.time));
    };
    for (size_t position = 0, answered_at = 0; position < operations.size(); ++position) {
      operations.get(position, pair);
      if (const auto stamp = times.field.empty() ? std::nullopt : stamp_of(pair.invocation.fields[times.field]))
        in_repeated_hour |= may_occur_twice(*stamp);
      interleaved = interleaved || pair.invoked_at < answered_at;
      add(pair.invoked_at, time_of_line(pair.invocation, times), false);
      if (pair.completed() && pair.completion.type != EventType::kInfo)
        add(answered_at = pair.completed_at, time_of_line(pair.completion, times), true);
    }
    const auto middle = durations.begin() + std::ssize(durations) / 2;
    std::nth_element(durations.begin(), middle, durations.end());
    if (!durations.empty()) typical_ = *middle;
  }

  void walk() {
    long double invoked = kBeforeAll, answered = kBeforeAll;  // the latest so far
    size_t late_invocations = 0, late_answers = 0;
    for (size_t at = 0, reach = 0; at < lines_.size(); ++at) {
      const Line& line = lines_[at];
      if (line.time == kBeforeAll) continue;
      (line.answers ? late_answers : late_invocations) += line.time < (line.answers ? invoked : answered);
      const long double latest = std::max({invoked, answered, line.time});
      has_seam = has_seam || (reach < at && line.time < latest);
      lags = lags || (line.next != 0 && lines_[line.next].time + typical_ < latest);
      long double& own = line.answers ? answered : invoked;
      own = std::max(own, line.time);
      reach = std::max(reach, line.next);
    }
    disagrees = late_invocations + late_answers > 0;
    written_afterwards = late_invocations > 1 + lines_.size() / 40 && late_invocations > 4 * late_answers;
  }

  std::vector<Line> lines_;
  double typical_ = 0;
};

std::expected<PackedHistory, ReadError> ordered_by_times(PackedHistory packed, const LineTimes& times) {
  std::deque<Interval> intervals;
  const auto begin = [&](Event& event) -> Interval& {
    Interval& interval = intervals.emplace_back();
    interval.start = interval.end = time_of_line(event, times);
    interval.invocation = std::move(event);
    return interval;
  };
  for (Event& fault : std::exchange(packed.rest.events, {})) begin(fault);
  for (size_t position = 0; position < packed.operations.size(); ++position) {
    EventPair pair;
    packed.operations.take(position, pair);
    Interval& interval = begin(pair.invocation);
    if (!pair.completed()) continue;
    interval.end = std::max(interval.start, time_of_line(pair.completion, times));
    interval.outcome = pair.completion.type;
    interval.output = std::move(pair.completion.value);
    interval.fields = std::move(pair.completion.fields);
  }
  HistoryBuilder builder(HistoryBuilder::Clock::kOne);
  builder.history = std::move(packed.rest);
  builder.history.notes.emplace_back(
      "the lines are not in order of time, as in logs that were joined: events are ordered and numbered by their "
      "times, which must come from one clock");
  return history_of(std::move(intervals), 1, builder, {});
}

}  // namespace

std::string time_field_of(const Event& event) {
  if (!event.fields[kWrittenTime].is_null()) return std::string(kWrittenTime);
  for (const auto& [name, value] : event.fields.map()) {
    const std::string word = folded(name);
    const bool is_time =
        word.find("time") != std::string::npos
            ? word.find("timeout") == std::string::npos && word.find("live") == std::string::npos
            : is_word_of(word, " t ts tsns tsus tsms tns tus tms at when date clock now nanos millis ");
    if (is_time && stamp_of(value)) return name;
  }
  return "";
}

std::expected<PackedHistory, ReadError> settle_order(PackedHistory packed, const LineTimes& times) {
  const LineSurvey survey(packed, times);
  const bool joined = survey.has_seam || !survey.interleaved || survey.written_afterwards;
  if (!survey.disagrees || (!joined && !survey.lags)) {
    if (!times.note.empty()) packed.rest.notes.push_back(times.note);
    return packed;
  }
  if (survey.in_repeated_hour)
    return std::unexpected(ReadError{
        times.line, 1, fmt::format("{}; or leave them out if the order of the lines is right", kRepeatedHour)});
  if (joined && times.complete && !survey.goes_back) return ordered_by_times(std::move(packed), times);
  const std::string why = !times.complete    ? "some lines have no time"
                          : survey.goes_back ? fmt::format("time runs backwards within process {}", *survey.goes_back)
                                             : "either the clocks differ or lines were written late";
  return std::unexpected(ReadError{times.line, 1,
                                   fmt::format("the times contradict the order of the lines, and {}: sort the lines if "
                                               "the times are right, or leave out the times if the order is right",
                                               why)});
}

}  // namespace checkers

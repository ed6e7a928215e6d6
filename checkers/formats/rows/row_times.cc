// Reads the start and the end of each row, and refuses times that have lost their order.
#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <cmath>
#include <cstdio>
#include <set>
#include <tuple>
#include <utility>

#include "checkers/base/names.h"
#include "checkers/formats/rows/rows.h"
#include "checkers/formats/syntax/characters.h"

namespace checkers {
namespace {

constexpr long double kSecond = 1e9L;

// In nanoseconds, from "1.5ms", "1m2s", "0:00:01.5", "0 days 00:00:01.5", "P0DT0H0M1.5S" or {"secs": 1, "nanos": 5}.
std::optional<long double> length_of(const Value& written) {
  if (const Map& parts = written.map();
      parts.size() == 2 && parts[0].first.starts_with("sec") && parts[1].first.starts_with("nano"))
    return parts[0].second.integer() * kSecond + parts[1].second.integer();
  std::string_view text = written.string();
  if (text.starts_with('P')) text.remove_prefix(text.starts_with("PT") ? 2 : 1);
  if (text.empty()) return std::nullopt;
  long double sum = 0;
  for (int colons = 0; !text.empty();) {
    double number = 0;
    const auto [rest, error] =
        std::from_chars(text.data(), text.data() + text.size(), number, std::chars_format::fixed);
    if (error != std::errc() || !is_digit(text[0])) return std::nullopt;
    text.remove_prefix(static_cast<size_t>(rest - text.data()));
    const std::string_view written_unit = text.substr(0, text.find_first_of("0123456789"));
    text.remove_prefix(written_unit.size());
    const std::string unit = folded(written_unit);
    const bool hours = unit == "h" || (written_unit == ":" && colons == 0),
               minutes = unit == "m" || (written_unit == ":" && colons == 1);
    const long double worth = is_word_of(unit, " d dt day days ")   ? 86'400 * kSecond
                              : hours                               ? 3'600 * kSecond
                              : minutes                             ? 60 * kSecond
                              : written_unit.empty() && colons == 2 ? kSecond
                                                                    : nanos_in(unit);
    if (worth == 0) return std::nullopt;
    colons += written_unit == ":";
    sum += std::round(number * worth);
  }
  return sum;
}

// A date as spreadsheets show it: "1/31/2026 1:00:00.250 PM", "31.01.2026 13:00:00,250" or "2026-01-31 1:00:00".
struct ShownDate {
  int first = 0, second = 0, third = 0, hour = 0;
  char separator = 0;
  std::string rest = {};  // from the colon after the hour

  static std::optional<ShownDate> of(const std::string& text) {
    ShownDate date;
    int used = 0;
    if (std::sscanf(text.c_str(), "%4d%c%2d%*1[-/.]%4d%*[, ]%2d%n", &date.first, &date.separator, &date.second,
                    &date.third, &date.hour, &used) != 5)
      return std::nullopt;
    date.rest = text.substr(static_cast<size_t>(used));
    if (date.rest.ends_with(" AM") || date.rest.ends_with(" PM")) {
      date.hour = date.hour % 12 + (date.rest.ends_with(" PM") ? 12 : 0);
      date.rest.resize(date.rest.size() - 3);
    }
    return date;
  }
  bool year_first() const { return first > 31; }
  std::string iso(bool day_first) const {
    if (year_first()) return fmt::format("{:04}-{:02}-{:02}T{:02}{}", first, second, third, hour, rest);
    return fmt::format("{:04}-{:02}-{:02}T{:02}{}", third < 100 ? 2000 + third : third, day_first ? second : first,
                       day_first ? first : second, hour, rest);
  }
};

// The largest power of ten that divides all times of a column.
struct Tick {
  int64_t size = 1'000'000'000'000'000'000;
  bool doubles = false;
  size_t repeats = 0;  // of the time in the row before
  long double last = -1;

  void note(long double time, bool is_whole = false) {
    repeats += std::exchange(last, time) == time;

    if (size == 0 || (size == 1 && is_whole)) return;
    const int64_t whole = std::abs(time) < 9e18L ? std::llrint(time) : 1;
    if (whole != time) size = 0;
    while (size > 1 && whole % size != 0) size /= 10;
  }
};

// The unit in which a number is a time between 2001 and 2096, or 0.
int64_t unit_of_epoch(long double time) {
  for (int64_t unit = 1; unit <= kSecond; unit *= 1000) {
    if (time * unit >= 1e18L && time * unit < 4e18L) return unit;
  }
  return 0;
}

class RowTimes {
 public:
  RowTimes(RowAccount& account, std::deque<Interval>& intervals)
      : account_(account), fields_(account.fields), rows_(account.table->rows()), intervals_(intervals) {}

  std::optional<RowError> read(long double& unit) {
    if (const int64_t end = named_unit(FieldRole::kEnd);
        from_ == FieldRole::kStart && unit_ != 0 && end != 0 && named_unit(from_) != 0 && end != named_unit(from_))
      return RowError{0, "the start and the end must have the same unit"};
    if (std::string why = find_order_of_dates(); !why.empty()) return RowError{0, std::move(why)};
    if (may_cross_midnight())
      return RowError{0, "the times of day may cross midnight, so their order is not known: add the date to each"};
    for (size_t i = 0; i < intervals_.size(); ++i) {
      if (std::string why = read_one(account_.pairs[i], intervals_[i]); !why.empty())
        return RowError{account_.pairs[i].call, std::move(why)};
    }
    if (auto coarse = account_.given.times ? std::nullopt : find_coarse_times()) return coarse;
    if (by_duration_) allow_for_rounding();
    unit = clock_ != Stamp::Kind::kNumber ? 1 : unit_ != 0 ? unit_ : start_tick_.size == 0 ? kSecond : 1;
    return std::nullopt;
  }

 private:
  int64_t named_unit(FieldRole role) const {
    const auto given = account_.given.units.find(role == FieldRole::kDuration ? role : FieldRole::kStart);
    if (given != account_.given.units.end()) return given->second;
    return fields_.has(role) ? unit_in_name(account_.table->columns()[fields_[role][0]].name) : 0;
  }

  // Whether the day or the month comes first matters only if both change within the file.
  std::string find_order_of_dates() {
    if (!fields_.has(from_)) return "";
    const std::vector<Value>& samples = account_.table->columns()[fields_[from_][0]].samples;
    const auto sample = samples.empty() ? std::nullopt : ShownDate::of(samples[0].string());
    if (!sample || sample->year_first()) return "";
    std::set<int> firsts, seconds;
    for (const RowTable::Row& row : rows_) {
      for (const FieldRole role : {from_, FieldRole::kEnd}) {
        if (const auto date = ShownDate::of(fields_.value(row, role).string()))
          firsts.insert(date->first), seconds.insert(date->second);
      }
    }
    if (firsts.empty()) return "";
    const bool clear = *firsts.rbegin() > 12 || *seconds.rbegin() > 12 || sample->separator == '.';
    day_first_ = clear ? *seconds.rbegin() <= 12 : firsts.size() > 1;
    return clear || firsts.size() == 1 || seconds.size() == 1
               ? ""
               : "it is unclear whether the dates put the day or the month first: write them as 2026-01-31";
  }

  // Times of day lie on a circle. They are in order if the longest pause between them is the one that holds midnight.
  bool may_cross_midnight() const {
    constexpr long double kDay = 86'400 * kSecond;
    std::vector<long double> times;
    for (const RowPair& pair : account_.pairs) {
      for (const auto& [row, role] : {std::pair(pair.call, from_), {pair.answer, to_}}) {
        if (row == RowPair::kNoReturn || role == FieldRole::kDuration) continue;
        const Value& written = fields_.value(rows_[row], role);
        if (says_nothing(written)) continue;
        const std::string& text = written.string();
        const auto time = text.find(':') <= 2 ? length_of(written) : std::nullopt;
        if (time && *time < kDay) times.push_back(*time);
        if (time ? *time >= kDay : times.empty()) return false;
      }
    }
    if (times.empty()) return false;
    std::ranges::sort(times);
    const long double over_midnight = kDay - times.back() + times.front();
    return std::ranges::adjacent_find(times, [&](long double a, long double b) { return b - a > over_midnight; }) !=
           times.end();
  }

  std::optional<Stamp> stamp(const Value& written) const {
    if (const auto plain = stamp_of(written)) return plain;
    if (const auto date = ShownDate::of(written.string())) return stamp_of(date->iso(day_first_));
    if (const auto length = length_of(written)) return Stamp{*length, Stamp::Kind::kLocalDate};
    return std::nullopt;
  }

  // A data frame turns a column with gaps into doubles, which rounds nanoseconds since 1970 by at most this much.
  static long double rounding_of(const Value& time) {
    return time.is_double() && time.number() > 0x1p53 ? time.number() * 0x1p-52 : 0;
  }
  bool is_ambiguous(const Stamp& time) const { return !account_.given.times && may_occur_twice(time); }
  static std::string why_ambiguous() {
    return fmt::format("{}; if the clock was not set back, pass --times exact", kRepeatedHour);
  }
  static std::string no_time(const Value& found) {
    return "a time must be a number or like 2026-01-31T12:00:00.250Z, found " + to_json(found);
  }

  std::string read_one(const RowPair& pair, Interval& interval) {
    const bool answered = pair.answer != RowPair::kNoReturn;
    if (fields_.has(FieldRole::kEvent) && !fields_.has(FieldRole::kTime)) {
      clock_ = Stamp::Kind::kNumber;
      interval.start = pair.call;
      interval.end = answered ? pair.answer : pair.call;
      return "";
    }
    const Value& from = fields_.value(rows_[pair.call], from_);
    if (says_nothing(from)) return "the operation has no start";
    const auto start = stamp(from);
    if (!start) return no_time(from);
    if (is_ambiguous(*start)) return why_ambiguous();
    if (!clock_) clock_ = start->kind;
    interval.start = interval.end = start->at - rounding_of(from);
    start_tick_.note(start->at, from.is_int());
    start_tick_.doubles |= from.is_double();
    const Value to = answered ? fields_.value(rows_[pair.answer], to_) : Value();
    if (start->kind != clock_) return kMixedClocks;
    if (says_nothing(to)) return leave_open(interval);
    return by_duration_ ? add_duration(to, *start, interval) : set_end(from, to, *start, interval);
  }

  std::string leave_open(Interval& interval) {
    if (interval.outcome != EventType::kOk) return "";
    interval.outcome = EventType::kInfo;
    ++account_.meanings[Meaning::kUnknown]["no end"];
    return "";
  }

  std::string set_end(const Value& from, const Value& to, const Stamp& start, Interval& interval) {
    const auto end = stamp(to);
    if (!end) return no_time(to);
    // A language without null marks a missing end by 0, -1, the year 1 or its largest integer.
    if ((end->at <= 0 && end->at < start.at && start.at >= 0) || end->at >= 9.2e18L) return leave_open(interval);
    if (end->kind != clock_) return kMixedClocks;
    if (is_ambiguous(*end)) return why_ambiguous();
    interval.end = end->at + rounding_of(to);
    end_tick_.note(end->at, to.is_int());
    end_tick_.doubles |= to.is_double();
    return interval.end >= interval.start
               ? ""
               : fmt::format("the operation ends at {}, before its start at {}", to_json(to), to_json(from));
  }

  std::string add_duration(const Value& written, const Stamp& start, Interval& interval) {
    const auto number = written.is_map() ? std::nullopt : stamp_of(written);
    const bool bare = number && number->kind == Stamp::Kind::kNumber;
    const auto length = bare ? std::optional(number->at) : length_of(written);
    if (!length) return "a duration must be a number or like 1.5ms, found " + to_json(written);
    if (*length < 0) return leave_open(interval);
    if (clock_ == Stamp::Kind::kNumber && unit_ == 0) unit_ = unit_of_epoch(start.at);
    const int64_t clock = clock_ == Stamp::Kind::kNumber ? unit_ : 1;
    int64_t own = bare ? duration_unit_ : 1;
    // Without a unit, a duration is the difference of two readings of the clock. Beside whole seconds or milliseconds,
    // or beside a date, it is as likely to be finer.
    const bool like_clock = clock == 0 || (clock_ == Stamp::Kind::kNumber &&
                                           (clock == 1 ? written.is_int() : clock == kSecond && fractional_));
    if (own == 0 && !like_clock) return "the unit of the duration is not known: give it, as in --unit duration=ms";
    if (own != 0 && clock == 0) return "the unit of the start is not known: give it, as in --unit start=ms";
    const long double scaled = own == 0 ? *length : *length * own / clock;
    end_tick_.note(scaled);
    (from_ == FieldRole::kEnd ? interval.start : interval.end) += from_ == FieldRole::kEnd ? -scaled : scaled;
    return "";
  }

  // If a clock drops its fractions, an operation may last a tick longer than its start and its duration say.
  void allow_for_rounding() {
    const std::string time = account_.paths(from_);
    if (from_ == FieldRole::kTime && !account_.given.fields.contains(FieldRole::kTime)) {
      account_.doubts.push_back(
          {ReadingDoubt::Effect::kEither,
           fmt::format("\"{}\" may be either the start time or the end time of an operation", time),
           {{"field", "start=" + time}},
           {{"field", "end=" + time}}});
    }
    const bool is_date = clock_ != Stamp::Kind::kNumber;
    const auto tick = std::min<int64_t>(std::max(start_tick_.size, end_tick_.size), is_date ? 1'000'000'000 : 1);
    if (account_.given.times == GivenReading::Times::kRounded) {
      for (Interval& interval : intervals_)
        (from_ == FieldRole::kEnd ? interval.start : interval.end) += from_ == FieldRole::kEnd ? -tick : tick;
    } else if (!account_.given.times && tick * (is_date ? 1 : unit_) > 1) {
      account_.doubts.push_back({ReadingDoubt::Effect::kLaxer,
                                 "times and durations may have been rounded down",
                                 {{"times", "exact"}},
                                 {{"times", "rounded"}}});
    }
  }

  std::optional<RowError> find_coarse_times() const {
    constexpr std::string_view kFix =
        "record finer times and save all their digits, or accept these with --times exact";
    for (const auto& [one, other] : {std::pair(start_tick_, end_tick_), std::pair(end_tick_, start_tick_)}) {
      // A few times may be rounder than the others by chance, but then they do not repeat.
      const bool coarser =
          one.size / 1000 >= other.size || (one.size > other.size && 4 * one.repeats >= intervals_.size());
      if (!by_duration_ && one.doubles && intervals_[0].start >= 1e9L && one.size >= 1000 && coarser)
        return RowError{
            0, fmt::format("either the starts or the ends have been rounded to multiples of {}: {}", one.size, kFix)};
    }
    // Small numbers without a process are positions, and may be equal on purpose.
    std::vector<std::tuple<int64_t, long double, size_t>> instants;
    for (size_t i = 0; i < intervals_.size(); ++i) {
      const Interval& one = intervals_[i];
      const bool counts =
          one.invocation.process >= 0 || (one.invocation.process == Interval::kNoProcess && one.start >= 1e6L);
      if (counts && one.outcome == EventType::kOk &&
          one.end - one.start <= one.end * 0x1p-50L * (end_tick_.doubles && one.end > 0x1p53L))
        instants.emplace_back(one.invocation.process, one.start, i);
    }
    std::ranges::sort(instants);
    size_t ties = 0, first = intervals_.size();
    for (size_t i = 1; i < instants.size(); ++i) {
      const auto& [process, time, interval] = instants[i];
      if (process != std::get<0>(instants[i - 1]) || time != std::get<1>(instants[i - 1])) continue;
      ++ties;
      first = std::min(first, interval);
    }
    if (ties < 2 || 4 * ties < intervals_.size()) return std::nullopt;
    return RowError{account_.pairs[first].call,
                    fmt::format("the times are too coarse to order a client's operations: {} of {} have the same start "
                                "and end times as the client's previous operation; {}",
                                ties, intervals_.size(), kFix)};
  }

  static constexpr const char* kMixedClocks =
      "the times must be all numbers, all dates with a zone, or all dates without one";

  RowAccount& account_;
  const RowFields& fields_;
  const std::deque<RowTable::Row>& rows_;
  std::deque<Interval>& intervals_;
  const bool by_duration_ =
      fields_.has(FieldRole::kDuration) && !(fields_.has(FieldRole::kStart) && fields_.has(FieldRole::kEnd));
  const FieldRole from_ = fields_.has(FieldRole::kStart)  ? FieldRole::kStart
                          : fields_.has(FieldRole::kTime) ? FieldRole::kTime
                          : by_duration_                  ? FieldRole::kEnd
                                                          : FieldRole::kStart;
  const FieldRole to_ = by_duration_                     ? FieldRole::kDuration
                        : fields_.has(FieldRole::kEvent) ? FieldRole::kTime
                                                         : FieldRole::kEnd;
  const int64_t duration_unit_ = named_unit(FieldRole::kDuration);
  const bool fractional_ = fields_.has(from_) &&
                           std::ranges::any_of(account_.table->columns()[fields_[from_][0]].samples, &Value::is_double);
  int64_t unit_ = named_unit(from_);
  std::optional<Stamp::Kind> clock_;
  bool day_first_ = false;
  Tick start_tick_, end_tick_;  // the latter is that of the durations if there are no ends
};

}  // namespace

std::optional<RowError> read_times(RowAccount& account, std::deque<Interval>& intervals, long double& unit) {
  return RowTimes(account, intervals).read(unit);
}

}  // namespace checkers

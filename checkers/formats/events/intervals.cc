#include "checkers/formats/events/intervals.h"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <cmath>
#include <tuple>
#include <unordered_map>

#include "checkers/formats/syntax/characters.h"
#include "checkers/formats/syntax/json.h"

namespace checkers {
namespace {

// Reads 2026-01-31T12:00:00.5+01:00. A space may replace the T; the fraction and the zone are optional.
std::optional<Stamp> date_of(std::string_view text) {
  bool good = true;
  const auto skip = [&text](std::string_view any) {
    const bool found = !text.empty() && any.find(text[0]) != std::string_view::npos;
    text.remove_prefix(found ? 1 : 0);
    return found;
  };
  const auto digits = [&](int count, int most, std::string_view then = "") {
    int number = 0;
    for (; count > 0 && !text.empty() && is_digit(text[0]); --count, text.remove_prefix(1))
      number = number * 10 + (text[0] - '0');
    good = good && count == 0 && number <= most && (then.empty() || skip(then));
    return number;
  };
  const std::chrono::year_month_day day{std::chrono::year(digits(4, 9999, "-/")),
                                        std::chrono::month(static_cast<unsigned>(digits(2, 12, "-/"))),
                                        std::chrono::day(static_cast<unsigned>(digits(2, 31, "Tt ")))};
  const int64_t hour = digits(2, 23, ":"), minute = digits(2, 59, ":"), second = digits(2, 60);
  int64_t nanos = 0, zone = 0;
  if (skip(".,")) {
    for (int64_t worth = 100'000'000; !text.empty() && is_digit(text[0]); worth /= 10) nanos += worth * digits(1, 9);
  }
  skip(" ");
  const Stamp::Kind kind = text.empty() ? Stamp::Kind::kLocalDate : Stamp::Kind::kDateWithZone;
  if (const int64_t sign = text.starts_with('-') ? -1 : 1; skip("+-")) {
    zone = sign * 60 * digits(2, 23);
    if (skip(":") || !text.empty()) zone += sign * digits(2, 59);
    if (text.starts_with(' ')) text = "";  // Go adds the name of the zone
  } else if (text == "Z" || text == "z" || text == "UTC") {
    text = "";
  }
  if (!good || !text.empty() || !day.ok()) return std::nullopt;
  const int64_t days = std::chrono::sys_days(day).time_since_epoch().count();
  return Stamp{1e9L * (((days * 24 + hour) * 60 + minute - zone) * 60 + second) + nanos, kind};
}

// Lends the numbers that no process of the file has.
class SpareProcesses {
 public:
  explicit SpareProcesses(const std::deque<Interval>& intervals) {
    for (const Interval& interval : intervals) busy_.try_emplace(interval.invocation.process, false);
  }

  void begin(Event& invocation) {
    const int64_t own = invocation.process;
    if (own != Interval::kNoProcess && !std::exchange(busy_[own], true)) return;
    overlaps += own != Interval::kNoProcess;
    invocation.fields.set(kOwnProcess, own == Interval::kNoProcess ? none_ : Value(own));
    for (; free_.empty(); ++next_) {
      if (!busy_.contains(next_)) free_.push_back(next_);
    }
    invocation.process = free_.back();
    free_.pop_back();
  }
  void end(int64_t process) {
    const auto own = busy_.find(process);
    if (own == busy_.end()) return free_.push_back(process);
    own->second = false;
  }

  int64_t overlaps = 0;

 private:
  std::unordered_map<int64_t, bool> busy_;
  std::vector<int64_t> free_;
  int64_t next_ = 0;
  const Value none_ = "none";
};

// At equal times, starts come before ends. Each are sorted alone, because most files are in the order of one of them.
std::vector<EventOrigin> in_order_of_time(const std::deque<Interval>& intervals) {
  // Two parts hold all bits of a time, and compare much faster than a long double.
  struct Moment {
    double coarse;
    float rest;
    uint32_t interval;

    bool operator<(const Moment& other) const { return std::tie(coarse, rest) < std::tie(other.coarse, other.rest); }
  };
  std::vector<Moment> starts, ends;
  const auto add = [&starts](std::vector<Moment>& moments, long double at) {
    const auto coarse = static_cast<double>(at);
    moments.push_back({coarse, static_cast<float>(at - coarse), static_cast<uint32_t>(starts.size())});
  };
  for (const Interval& interval : intervals) {
    if (interval.invocation.process != kNemesisProcess) add(ends, interval.end);
    add(starts, interval.start);
  }
  for (std::vector<Moment>* moments : {&starts, &ends}) {
    if (!std::is_sorted(moments->begin(), moments->end())) std::stable_sort(moments->begin(), moments->end());
  }
  std::vector<EventOrigin> order;
  order.reserve(starts.size() + ends.size());
  auto start = starts.begin();
  for (const Moment& end : ends) {
    for (; start != starts.end() && !(end < *start); ++start) order.push_back({start->interval, false});
    order.push_back({end.interval, true});
  }
  for (; start != starts.end(); ++start) order.push_back({start->interval, false});
  return order;
}

}  // namespace

std::optional<Stamp> stamp_of(const Value& written) {
  if (written.is_int()) return Stamp{static_cast<long double>(written.integer())};
  if (written.is_double() && std::isfinite(written.number())) return Stamp{written.number()};
  if (!written.is_string()) return std::nullopt;
  if (const auto date = date_of(written.string())) return date;
  if (const auto time_of_day = date_of("1970-01-01T" + written.string())) return time_of_day;
  const auto number = parse_json(written.string());
  return number && !number->is_string() ? stamp_of(*number) : std::nullopt;
}

bool may_occur_twice(const Stamp& stamp) {
  struct Change {
    unsigned month, first_day, weekday;  // the first such weekday from that day on; 0 is Sunday
    int from_hour, until_hour;
  };
  constexpr Change kChanges[] = {{10, 25, 0, 0, 4},    // Europe, Israel
                                 {10, 24, 6, 23, 24},  // Lebanon, Greenland
                                 {10, 25, 4, 23, 24},  // Egypt
                                 {11, 1, 0, 0, 2},     // North America, Cuba
                                 {4, 1, 0, 1, 4},      // Australia, New Zealand
                                 {4, 1, 6, 21, 24}};   // Chile
  if (stamp.kind != Stamp::Kind::kLocalDate || stamp.at < 1e18L || stamp.at > 9e18L) return false;
  const auto hours = static_cast<int64_t>(stamp.at / 3600e9L);
  const std::chrono::sys_days day{std::chrono::days(hours / 24)};
  const std::chrono::year_month_day date(day);
  return std::ranges::any_of(kChanges, [&](const Change& change) {
    return date.month() == std::chrono::month(change.month) && unsigned{date.day()} - change.first_day < 7 &&
           std::chrono::weekday(day).c_encoding() == change.weekday && hours % 24 >= change.from_hour &&
           hours % 24 < change.until_hour;
  });
}

std::expected<PackedHistory, ReadError> history_of(std::deque<Interval> intervals, long double unit,
                                                   HistoryBuilder& builder, const Reading& how,
                                                   std::vector<EventOrigin>* origins) {
  std::vector<EventOrigin> moments = in_order_of_time(intervals);
  // Reports show the time since the test began, so a clock that has run for more than a day is set back.
  const long double first = moments.empty() ? 0 : intervals[moments[0].interval].start;
  const long double zero = first < 0 || first * unit > 86'400e9L ? first : 0;
  SpareProcesses spare(intervals);
  ProgressMeter progress(how, "events ordered", moments.size());
  for (const auto& [i, ends] : moments) {
    Interval& interval = intervals[i];
    const long double at = ends ? interval.end : interval.start;
    if (!progress.advance()) return std::unexpected(ReadError{interval.line, 1, "interrupted while it was read"});

    Event event;
    if (ends) {
      spare.end(event.process = interval.invocation.process);
      event.type = interval.outcome;
      event.value = std::move(interval.output);
      event.fields = std::move(interval.fields);
    } else {
      if (interval.invocation.process != kNemesisProcess) spare.begin(interval.invocation);
      std::swap(event, interval.invocation);
      interval.invocation.process = event.process;
    }
    event.index = HistoryBuilder::kMissing;
    event.time = Nanos(std::llrint(std::min((at - zero) * unit, 9e18L)));
    if (auto reason = builder.add(std::move(event), interval.line))
      return std::unexpected(ReadError{interval.line, 1, std::move(*reason)});
  }
  if (origins != nullptr) *origins = std::move(moments);
  if (spare.overlaps > 0) {
    builder.history.notes.push_back(
        fmt::format("operations that start before or exactly when the previous operation of their process ends: {}. "
                    "They count as concurrent with that operation, and are shown under new process numbers",
                    spare.overlaps));
  }
  return builder.finish();
}

}  // namespace checkers

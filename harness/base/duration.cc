#include "harness/base/duration.h"

#include <fmt/format.h>

#include <charconv>
#include <cmath>
#include <cstdint>

#include "harness/reconcile/base/text.h"

namespace harness {

using std::chrono::milliseconds;

namespace {

// The longest duration that a flag accepts: one week. That is more than any run needs, and small enough to rule out
// overflow.
constexpr double kLongestMs = 7.0 * 24 * 3600 * 1000;

double unit_ms(std::string_view unit) {
  if (unit == "ms") return 1;
  if (unit.empty() || unit == "s") return 1000;
  if (unit == "m" || unit == "min") return 60'000;
  if (unit == "h") return 3'600'000;
  return 0;
}

std::string three_digits(double value) {
  if (value >= 99.95) return fmt::format("{:.0f}", value);
  if (value >= 9.995) return fmt::format("{:.1f}", value);
  return fmt::format("{:.2f}", value);
}

}  // namespace

std::expected<milliseconds, std::string> parse_duration(std::string_view text) {
  double number = 0;
  auto [rest, error] = std::from_chars(text.data(), text.data() + text.size(), number);
  if (error != std::errc() || !std::isfinite(number) || number < 0) {
    return std::unexpected(fmt::format("\"{}\" is not a duration such as 20s, 500ms or 2m", text));
  }
  std::string_view unit(rest, static_cast<size_t>(text.data() + text.size() - rest));
  double factor = unit_ms(unit);
  if (factor == 0) {
    return std::unexpected(fmt::format("\"{}\": unknown unit \"{}\"; use ms, s, m or h", text, unit));
  }
  double ms = number * factor;
  if (ms > kLongestMs) return std::unexpected(fmt::format("\"{}\" exceeds seven days", text));
  return milliseconds(std::llround(ms));
}

std::string to_flag(milliseconds duration) {
  int64_t ms = duration.count();
  if (ms != 0 && ms % 60'000 == 0) return fmt::format("{}m", ms / 60'000);
  if (ms % 1000 == 0) return fmt::format("{}s", ms / 1000);
  return fmt::format("{}ms", ms);
}

std::string to_text(std::chrono::nanoseconds duration) {
  double ns = static_cast<double>(duration.count());
  if (ns < 999.5e3) return three_digits(ns / 1e3) + " µs";
  if (ns < 999.5e6) return three_digits(ns / 1e6) + " ms";
  if (ns < 119.95e9) return fmt::format("{:.1f} s", ns / 1e9);
  int64_t seconds = std::llround(ns / 1e9);
  return fmt::format("{} min {:02} s", seconds / 60, seconds % 60);
}

std::string with_commas(int64_t number) { return reconcile::grouped(number); }

std::string rounded_with_commas(double number) { return with_commas(std::llround(number)); }

}  // namespace harness

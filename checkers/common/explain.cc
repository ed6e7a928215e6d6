#include "checkers/explain.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cctype>
#include <sstream>
#include <utility>

#include "checkers/findings/stored.h"
#include "checkers/semantics/semantics.h"

namespace checkers {

std::string seconds(Nanos time) { return fmt::format("{:.3f} s", std::chrono::duration<double>(time).count()); }

std::string duration(Nanos time) {
  const auto nanos = static_cast<double>(time.count());
  if (nanos < 1e3) return fmt::format("{:.3g} ns", nanos);
  if (nanos < 999.5e3) return fmt::format("{:.3g} us", nanos / 1e3);
  if (nanos < 999.5e6) return fmt::format("{:.3g} ms", nanos / 1e6);
  return fmt::format("{:.4g} s", nanos / 1e9);
}

std::string percent(int64_t part, int64_t whole) {
  return whole == 0 ? "-" : fmt::format("{:.1f} %", 100.0 * static_cast<double>(part) / static_cast<double>(whole));
}

std::string count(int64_t n, std::string_view noun) { return fmt::format("{} {}{}", n, noun, n == 1 ? "" : "s"); }

std::string lost_of(int64_t lost, int64_t all, std::string_view noun) {
  if (lost == 0) return fmt::format("no {} was lost ({} checked)", noun, count(all, noun));
  return fmt::format("{} of {} {} lost", lost, count(all, noun), lost == 1 ? "was" : "were");
}

void add_clause(std::string& summary, const std::string& clause, bool first) {
  summary = first ? clause + "; " + summary : summary + "; " + clause;
}

std::string join(const std::vector<std::string>& words, std::string_view separator) {
  return fmt::format("{}", fmt::join(words, separator));
}

std::string excerpt(std::string text) {
  constexpr size_t kLongest = 200;
  if (text.size() <= kLongest) return text;
  size_t end = kLongest;
  // Do not cut a UTF-8 character in two.
  while (end > 0 && (static_cast<unsigned char>(text[end]) & 0xC0) == 0x80) --end;
  return text.substr(0, end) + "…";
}

Text owner_of(const Operation& operation) {
  return {Text::Kind::kOwner, fmt::format("process {}'s", operation.invocation->process), operation.invocation->index};
}

std::string through(const Operation& operation) {
  return operation.node().empty() ? "" : " through " + operation.node();
}

Text mention(const Operation& operation) {
  const Event& began = *operation.invocation;
  const Semantics& semantics = semantics_of(operation);
  // An imported history may have no times and no keys; the description then leaves them out.
  const bool timed = operation.end() != Nanos{0};
  std::string when = fmt::format("event {}", began.index);
  if (timed) when += fmt::format(", from {}", seconds(began.time));
  if (operation.completion != nullptr) {
    when = fmt::format("events {} and {}", began.index, operation.completion->index);
    if (timed) when += fmt::format(", {} to {}", seconds(began.time), seconds(operation.completion->time));
  }
  return Text("{} {}{}{} ({})", owner_of(operation), operation.final() ? "final " : "", began.f,
              semantics.argument(operation) + semantics.target(operation),
              Text(Text::Kind::kPeriod, when, began.index));
}

Text with_outcome(const Operation& operation) {
  return mention(operation) + semantics_of(operation).outcome(operation);
}

Text precedes(const Text& a, const Operation& first, const Text& b, const Operation& second) {
  return Text("{} returned at {} and {} began at {}", a, moment(first.returned), b, moment(second.invoked));
}

std::string describe(const Operation& operation) { return mention(operation).str(); }
std::string describe_with_end(const Operation& operation) { return with_outcome(operation).str(); }
std::string before(std::string_view a, const Operation& first, std::string_view b, const Operation& second) {
  return precedes(a, first, b, second).str();
}

void Findings::move_into(Result& result) {
  if (count_ > 0) result.verdict = Verdict::kInvalid;
  result.violations += count_;
  for (Witness& witness : witnesses_) {
    if (result.witnesses.size() < kKept) result.witnesses.push_back(with_proof(std::move(witness)));
  }
}

static size_t rank_of(size_t of_a_thousand, size_t samples) {
  return std::max<size_t>(1, (samples * of_a_thousand + 999) / 1000) - 1;
}

int64_t quantile(const std::vector<int64_t>& sorted, size_t of_a_thousand) {
  return sorted[rank_of(of_a_thousand, sorted.size())];
}

Value quantiles(std::vector<int64_t>& samples) {
  constexpr std::pair<const char*, size_t> kQuantiles[] = {{"p50", 500}, {"p95", 950}, {"p99", 990}, {"max", 1000}};
  if (samples.empty()) return Value();
  Value out;
  auto from = samples.begin();
  for (const auto& [name, of_a_thousand] : kQuantiles) {
    const auto at = samples.begin() + static_cast<ptrdiff_t>(rank_of(of_a_thousand, samples.size()));
    std::nth_element(from, at, samples.end());
    out.set(name, *at);
    from = at;
  }
  return out;
}

std::string stable_words(const std::string& message) {
  const auto is_of_word = [](unsigned char c) { return std::isalnum(c) != 0 || c == '_' || c > 127; };
  const auto is_digit = [](char c) { return c >= '0' && c <= '9'; };
  std::vector<std::string> kept;
  std::istringstream tokens(message);
  bool has_time = false;
  for (std::string token; tokens >> token;) {
    // Before the time of day, a log line has only its date, its process and the like.
    const bool is_time =
        std::ranges::count(token, ':') == 2 && token.find_first_not_of("0123456789:.,") == std::string::npos;
    if (is_time && !std::exchange(has_time, true) && !tokens.eof()) kept.clear();
    token.erase(0, token.rfind('/') + 1);
    std::string rest;
    for (auto at = token.begin(); at != token.end();) {
      const auto end = std::max(at + 1, std::find_if_not(at, token.end(), is_of_word));
      if (std::none_of(at, end, is_digit)) rest.append(at, end);
      at = end;
    }
    if (rest == token || std::ranges::any_of(rest, is_of_word)) kept.push_back(rest);
  }
  std::erase(kept, "");
  return excerpt(join(kept, " "));
}

}  // namespace checkers

#include "checkers/explain.h"

#include <fmt/format.h>

#include <algorithm>

#include "checkers/common/conclusions.h"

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

// The word between an operation and its key: a read *of*, an enqueue *to*.
static std::string_view preposition_of(const std::string& f) {
  if (f == "read" || f == "get" || f == "drain") return "of";
  if (f == "acquire" || f == "release" || f == "generate" || f == "cas") return "on";
  return f == "remove" || f == "dequeue" ? "from" : "to";
}

// The argument of an operation: in words for carts, sets and Kafka's logs, and otherwise as JSON.
static std::string argument_of(const Event& began) {
  const Value &value = began.value, &item = value[value["item"].is_null() ? "member" : "item"];
  if ((began.f == "add" || began.f == "remove") && item.is_string()) {
    std::vector<std::string> details;
    if (value["quantity"].is_int()) details.push_back("quantity " + to_json(value["quantity"]));
    if (value["tag"].is_string()) details.push_back("unique tag " + value["tag"].string());
    return to_json(item) + (details.empty() ? "" : " (" + join(details) + ")");
  }
  if (began.f == "send" && value["key"].is_string() && !value["msg"].is_null())
    return fmt::format("message {} to log {}", to_json(value["msg"]), to_json(value["key"]));
  if (!began.key.empty() || (began.f != "poll" && began.f != "assign")) return to_json(value);
  std::vector<std::string> logs;
  for (const auto& [log, offset] : value.map())
    logs.push_back(fmt::format("log \"{}\"{}", log, began.f == "poll" ? " from offset " + to_json(offset) : ""));
  return logs.empty() ? to_json(value) : join(logs);
}

std::string describe(const Operation& operation) {
  const Event& began = *operation.invocation;
  const bool by_owner = began.f == "acquire" || began.f == "release";
  std::string what = began.value.is_null()
                         ? ""
                         : fmt::format(" {} {}", by_owner ? "with owner id" : "of", excerpt(argument_of(began)));
  if (began.f == "read" && !began.value.is_list() && !began.value.is_map()) what.clear();  // a copy of its result
  if (began.f == "write" && began.value.is_null()) what = " of null";
  if (began.f == "txn" && !began.value.is_null()) what = " " + excerpt(to_json(began.value));
  if (began.f == "echo" || began.f == "generate") what = " request";
  if (const List& pair = began.value.list(); began.f == "cas" && pair.size() == 2)
    what = fmt::format(" from {} to {}", excerpt(to_json(pair[0])), excerpt(to_json(pair[1])));
  // An imported history may have no times and no keys; the description then leaves them out.
  const bool timed = operation.end() != Nanos{0};
  std::string when = fmt::format("event {}", began.index);
  if (timed) when += fmt::format(", from {}", seconds(began.time));
  if (operation.completion != nullptr) {
    when = fmt::format("events {} and {}", began.index, operation.completion->index);
    if (timed) when += fmt::format(", {} to {}", seconds(began.time), seconds(operation.completion->time));
  }
  if (began.f == "assign") what += ", which fetches the committed offsets";
  if (began.key.empty() || began.f == "echo" || began.f == "generate") {
    return fmt::format("process {}'s {}{}{} ({})", began.process, operation.final() ? "final " : "", began.f, what,
                       when);
  }
  return fmt::format("process {}'s {}{}{} {} \"{}\" ({})", began.process, operation.final() ? "final " : "", began.f,
                     what, preposition_of(began.f), began.key, when);
}

// Shortens the read of a set from [{"member":"a"}] to ["a"], so that more of it fits into an excerpt.
static Value with_bare_members(const Value& result) {
  List members;
  for (const Value& entry : result.list()) {
    if (entry.map().size() != 1 || !entry["member"].is_string()) return result;
    members.push_back(entry["member"]);
  }
  return members.empty() ? result : Value(std::move(members));
}

// A cart that is too long for an excerpt loses its tags rather than its last items.
static std::string text_of_read(const Value& result) {
  const std::string json = to_json(with_bare_members(result));
  std::vector<std::string> items;
  for (const Value& entry : result.list()) {
    if (!entry["item"].is_string() || !entry["quantity"].is_int()) return excerpt(json);
    items.push_back(fmt::format("{} x {}", entry["quantity"].integer(), entry["item"].string()));
  }
  return excerpt(items.empty() || excerpt(json) == json ? json : "[" + join(items) + "] (tags omitted)");
}

std::string describe_with_end(const Operation& operation) {
  std::string text = describe(operation);
  const bool reads = operation.f() == "read" || operation.f() == "get" || operation.f() == "txn";
  if (reads && operation.ok()) {
    if (const std::string node = operation.node(); !node.empty()) text += fmt::format(" through {}", node);
    const auto writes = [](const Value& step) {
      return !step.list().empty() && (step.list()[0].string() == "w" || step.list()[0].string() == "append");
    };
    if (operation.f() == "txn" && operation.result().is_list() &&
        std::ranges::all_of(operation.result().list(), writes))
      return text + ", which committed";
    return text + ", which returned " + text_of_read(operation.result());
  }
  if (operation.f() == "remove" && operation.result()["removed"].is_list()) {
    const Value& tags = operation.result()["removed"];
    text += tags.list().empty() ? ", which found nothing to remove"
                                : ", which removed the additions tagged " + excerpt(to_json(tags));
  }
  if (operation.failed()) return text + ", which failed";
  if (!operation.ok()) return text + ", whose outcome is unknown";
  const std::vector<std::string> acks = operation.acks();
  return text + (acks.empty() ? ", which succeeded" : fmt::format(", acknowledged by {}", join(acks)));
}

std::string before(std::string_view a, const Operation& first, std::string_view b, const Operation& second) {
  return fmt::format("{} returned at event {} and {} began at event {}", a, first.returned, b, second.invoked);
}

Witness make_witness(std::string anomaly, const std::vector<const Operation*>& operations, std::string explanation) {
  Witness witness;
  witness.anomaly = std::move(anomaly);
  witness.explanation = std::move(explanation);
  for (const Operation* operation : operations) {
    witness.key = operation->key();
    witness.events.push_back(operation->invoked);
    if (operation->completion != nullptr) witness.events.push_back(operation->completion->index);
  }
  std::sort(witness.events.begin(), witness.events.end());
  witness.events.erase(std::unique(witness.events.begin(), witness.events.end()), witness.events.end());
  return witness;
}

void Findings::move_into(Result& result) {
  if (count_ > 0) result.verdict = Verdict::kInvalid;
  result.violations += count_;
  for (Witness& witness : witnesses_) {
    if (result.witnesses.size() < kKept) result.witnesses.push_back(with_conclusion(std::move(witness)));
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

}  // namespace checkers

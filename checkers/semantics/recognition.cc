#include "checkers/semantics/recognition.h"

#include <algorithm>

#include "checkers/explain.h"

namespace checkers {
namespace {

const Value& first_sample(const Samples& samples, std::string_view f, EventType type, bool may_be_null) {
  static const Value kNone;
  if (!samples.has(f)) return kNone;
  for (const Event& event : samples.history.events) {
    if (event.type == type && event.f == f && is_of_client(event) && (may_be_null || !event.value.is_null()))
      return event.value;
  }
  return kNone;
}

}  // namespace

bool Samples::has_only(std::initializer_list<std::string_view> allowed) const {
  return std::ranges::all_of(names, [allowed](std::string_view f) { return std::ranges::count(allowed, f) > 0; });
}

const Value& Samples::asked(std::string_view f) const { return first_sample(*this, f, EventType::kInvoke, true); }
const Value& Samples::argument(std::string_view f) const { return first_sample(*this, f, EventType::kInvoke, false); }
const Value& Samples::answered(std::string_view f) const { return first_sample(*this, f, EventType::kOk, false); }

Recognition with_unexpected_argument(Recognition recognition, std::string_view advice) {
  recognition.misfit = "reads have an argument" + std::string(advice);
  recognition.reads_have_argument = true;
  return recognition;
}

bool asks_for_something(const Value& asked) {
  return asked.integer() != 0 || !asked.string().empty() || !asked.list().empty() || !asked.map().empty();
}

bool is_like(const Value& a, const Value& b) {
  return a.is_list() == b.is_list() && a.is_map() == b.is_map() && a.is_string() == b.is_string();
}

std::string in_words(const Value& value) { return excerpt(to_json(value)); }

}  // namespace checkers

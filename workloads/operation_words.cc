// The text form of operations in a schedule.
#include <algorithm>
#include <cassert>
#include <charconv>

#include "workloads/kind_usage.h"

namespace workloads {
namespace {

constexpr size_t kLongestKey = 500;  // in bytes; the node has the same limit

std::string word_of(Operation::Kind kind, const OperationForm& form) {
  return std::string(name_of(kind)) + "." + std::string(form.f.empty() ? "call" : form.f);
}

std::optional<Operation> parse_operands(Operation::Kind kind, const OperationForm& form, Words operands) {
  Operation operation;
  operation.kind = kind;
  operation.f = form.f;
  if (form.keyed) {
    if (operands.empty() || operands.front().size() > kLongestKey) return std::nullopt;
    operation.key = std::move(operands.front());
    operands.erase(operands.begin());
  }
  const bool fits = form.parse != nullptr ? form.parse(std::move(operands), operation) : operands.empty();
  return fits ? std::optional(std::move(operation)) : std::nullopt;
}

std::string syntax_of(const OperationForm& form) {
  if (form.operands.empty()) return form.keyed ? "KEY" : "no arguments";
  return (form.keyed ? "KEY " : "") + std::string(form.operands);
}

}  // namespace

const OperationForm& form_of(const Operation& operation) {
  const std::vector<OperationForm>& forms = usage_of(operation.kind).operations;
  const auto form =
      std::ranges::find_if(forms, [&](const OperationForm& each) { return each.f.empty() || each.f == operation.f; });
  assert(form != forms.end() && "a workload generates only the operations of its kind");
  return *form;
}

OperationForm read_form(Answer (*answer)(const Operation&, const checkers::Value&)) {
  return {.f = "read",
          .parse =
              [](Words operands, Operation& read) {
                read.around = take_flag(operands, "around");
                read.ahead = read.around;
                return operands.empty();
              },
          .print = [](const Operation& read) { return read.around ? Words{"around"} : Words(); },
          .answer = answer,
          .writes = only_reads};
}

bool take_flag(Words& words, std::string_view flag) {
  const bool there = !words.empty() && words.back() == flag;
  if (there) words.pop_back();
  return there;
}

std::optional<int64_t> number_in(const std::string& word) {
  constexpr int64_t kLargest = 1'000'000'000;
  int64_t number = 0;
  const char* end = word.data() + word.size();
  const auto [rest, error] = std::from_chars(word.data(), end, number);
  if (error != std::errc() || rest != end || number > kLargest || number < -kLargest) return {};
  return number;
}

std::string to_words(const Operation& operation) {
  const OperationForm& form = form_of(operation);
  std::string text = word_of(operation.kind, form) + (form.keyed ? " " + operation.key : "");
  for (const std::string& word : form.print != nullptr ? form.print(operation) : Words()) text += " " + word;
  return operation.ahead && !operation.around ? text + " ahead" : text;
}

std::expected<Operation, std::string> parse_operation(const Words& words) {
  const std::string first = words.empty() ? "" : words.front();
  for (const Operation::Kind kind : checkers::all_kinds()) {
    if (!first.starts_with(name_of(kind))) continue;
    for (const OperationForm& form : usage_of(kind).operations) {
      if (word_of(kind, form) != first) continue;
      Words operands(words.begin() + 1, words.end());
      if (auto operation = parse_operands(kind, form, operands)) return std::move(*operation);
      // The flag is tried second, because a key or a member may have its name.
      if (auto operation = take_flag(operands, "ahead") ? parse_operands(kind, form, operands) : std::nullopt) {
        operation->ahead = true;
        return std::move(*operation);
      }
      return std::unexpected(first + ": expected " + syntax_of(form));
    }
  }
  std::string known;
  for (const Operation::Kind kind : checkers::all_kinds()) {
    for (const OperationForm& form : usage_of(kind).operations)
      known += (known.empty() ? "" : ", ") + word_of(kind, form);
  }
  return std::unexpected("\"" + first + "\" is not an operation: choose from " + known);
}

}  // namespace workloads

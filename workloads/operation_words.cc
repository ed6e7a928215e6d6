// The text form of operations in a schedule.
#include <algorithm>
#include <charconv>
#include <optional>

#include "checkers/formats/syntax/json.h"
#include "workloads/common.h"

namespace workloads {
namespace {

using checkers::List;
using checkers::Map;
using checkers::Value;
using Kind = Operation::Kind;
using Words = std::vector<std::string>;

constexpr size_t kLongestKey = 500;          // in bytes; the node has the same limit
constexpr int64_t kLargest = 1'000'000'000;  // the largest quantity or amount, so that sums cannot overflow
constexpr size_t kMostSteps = 100;           // the most steps that a transaction may have

struct Form {
  Kind kind;
  std::string_view f;
  std::string_view word;
  std::string_view operands;      // the operands that follow the key
  std::string_view key = "KEY ";  // the key's placeholder in the syntax; empty if the operands name several keys
};
constexpr Form kForms[] = {
    {Kind::kCart, "add", "cart.add", "ITEM QUANTITY"},
    {Kind::kCart, "remove", "cart.remove", "ITEM [unseen]"},
    {Kind::kCart, "read", "cart.read", ""},
    {Kind::kCounter, "add", "counter.add", "AMOUNT [unidentified]"},
    {Kind::kCounter, "read", "counter.read", ""},
    {Kind::kRegister, "write", "register.write", "[blind] [identified]"},
    {Kind::kRegister, "read", "register.read", ""},
    {Kind::kRegister, "cas", "register.cas", "[blind]"},
    {Kind::kRegister, "delete", "register.delete", ""},
    {Kind::kSet, "add", "set.add", "MEMBER"},
    {Kind::kSet, "remove", "set.remove", "MEMBER [unseen]"},
    {Kind::kSet, "read", "set.read", ""},
    {Kind::kLog, "append", "log.append", ""},
    {Kind::kLog, "read", "log.read", ""},
    {Kind::kWatch, "write", "watch.write", ""},
    {Kind::kWatch, "delete", "watch.delete", ""},
    {Kind::kWatch, "watch", "watch.watch", "[again]"},
    {Kind::kQueue, "enqueue", "queue.enqueue", ""},
    {Kind::kQueue, "dequeue", "queue.dequeue", ""},
    {Kind::kLock, "acquire", "lock.acquire", ""},
    {Kind::kLock, "release", "lock.release", ""},
    {Kind::kEcho, "echo", "echo.echo", ""},
    {Kind::kUniqueIds, "generate", "unique-ids.generate", ""},
    {Kind::kElection, "read", "election.read", ""},
    {Kind::kAppend, "txn", "append.txn", "up to 100 operations, each r KEY or append KEY, where KEY is 0 or more", ""},
    {Kind::kTxnRegister, "txn", "txn-register.txn", "up to 100 operations, each r KEY or w KEY, where KEY is 0 or more",
     ""},
    {Kind::kBank, "transfer", "bank.transfer", "FROM TO AMOUNT, with two account numbers from 1 to 8", ""},
    {Kind::kBank, "read", "bank.read", "", ""},
    {Kind::kKafka, "send", "kafka.send", "KEY", ""},
    {Kind::kKafka, "poll", "kafka.poll", "KEY …", ""},
    {Kind::kKafka, "commit", "kafka.commit", "KEY …", ""},
    {Kind::kKafka, "assign", "kafka.assign", "KEY …", ""},
    {Kind::kCustom, "", "custom.call", "[F,KEY,INPUT] as JSON without spaces", ""},
};

tl::unexpected<std::string> expected(const Form& form) {
  std::string text = std::string(form.key) + std::string(form.operands);
  if (text.ends_with(' ')) text.pop_back();
  return tl::unexpected(std::string(form.word) + ": expected " + (text.empty() ? "no arguments" : text));
}

std::optional<int64_t> number_of(const std::string& word) {
  int64_t number = 0;
  const char* end = word.data() + word.size();
  const auto [rest, error] = std::from_chars(word.data(), end, number);
  if (error != std::errc() || rest != end || number > kLargest || number < -kLargest) return {};
  return number;
}

// Removes the last word if that word equals `last`. Returns true if a word was removed.
bool take(Words& words, std::string_view last) {
  const bool there = !words.empty() && words.back() == last;
  if (there) words.pop_back();
  return there;
}

// Parses steps like "r 1 append 2". Their values are filled in later, by Workload::bind().
std::optional<Value> steps_of(const Words& words, std::string_view write) {
  List steps;
  for (size_t i = 0; i + 1 < words.size(); i += 2) {
    const auto key = number_of(words[i + 1]);
    if (!key || *key < 0 || (words[i] != "r" && words[i] != write)) return {};
    steps.push_back(List{words[i], *key, Value()});
  }
  if (words.size() % 2 != 0 || steps.empty() || steps.size() > kMostSteps) return {};
  return steps;
}

std::optional<Value> transfer_of(const Words& words) {
  if (words.size() != 3) return {};
  const auto from = number_of(words[0]), to = number_of(words[1]), amount = number_of(words[2]);
  const auto is_account = [](const std::optional<int64_t>& number) {
    return number && *number >= 1 && *number <= kAccounts;
  };
  if (!is_account(from) || !is_account(to) || from == to || !amount || *amount < 1) return {};
  return Map{{"from", *from}, {"to", *to}, {"amount", *amount}};
}

// Parses the keys of a kafka operation. Messages and offsets are filled in later, by Workload::bind().
std::optional<Value> logs_of(const Words& keys, bool sends) {
  if (sends) return keys.size() == 1 ? std::optional<Value>(Map{{"key", keys[0]}}) : std::nullopt;
  Value offsets = Map{};
  for (const std::string& key : keys) offsets.set(key, 0);
  return offsets;
}

// Parses an operation whose operands name its keys: transactions, bank and kafka.
tl::expected<Operation, std::string> parse_of_several_keys(const Form& form, const Words& operands) {
  Operation operation;
  operation.kind = form.kind;
  operation.f = form.f;
  if (form.kind == Kind::kCustom) {
    const List call = checkers::parse_json(operands.size() == 1 ? operands[0] : "").value_or(Value()).list();
    if (call.size() != 3 || call[0].string().empty() || !call[1].is_string()) return expected(form);
    operation.f = call[0].string();
    operation.key = call[1].string();
    operation.value = call[2];
    return operation;
  }
  if (form.f == "read") return operands.empty() ? tl::expected<Operation, std::string>(operation) : expected(form);
  const auto value = form.kind == Kind::kKafka  ? logs_of(operands, form.f == "send")
                     : form.kind == Kind::kBank ? transfer_of(operands)
                                                : steps_of(operands, form.kind == Kind::kAppend ? "append" : "w");
  if (!value) return expected(form);
  operation.value = *value;
  return operation;
}

std::string words_of_several_keys(const Operation& operation) {
  std::string words;
  const auto add = [&words](const Value& word) {
    words += " " + (word.is_string() ? word.string() : std::to_string(word.integer()));
  };
  if (operation.f == "send") return " " + operation.value["key"].string();
  for (const auto& [name, value] : operation.value.map()) add(operation.kind == Kind::kKafka ? Value(name) : value);
  for (const Value& step : operation.value.list()) {
    add(step.list()[0]);
    add(step.list()[1]);
  }
  return words;
}

}  // namespace

std::string to_words(const Operation& operation) {
  std::string words;
  if (operation.kind == Kind::kCustom) {
    for (const char c : to_json(List{operation.f, operation.key, operation.value}))
      words += c == ' ' ? "\\u0020" : std::string(1, c);
    return "custom.call " + words;
  }
  for (const Form& form : kForms) {
    if (form.kind != operation.kind || form.f != operation.f) continue;
    if (form.key.empty()) return std::string(form.word) + words_of_several_keys(operation);
    words = std::string(form.word) + " " + operation.key;
  }
  if (operation.f == "read") return words + (operation.around ? " around" : operation.ahead ? " ahead" : "");
  switch (operation.kind) {
    case Kind::kCart:
      words += " " + operation.value["item"].string();
      if (operation.f == "add") return words + " " + std::to_string(operation.value["quantity"].integer());
      return operation.has_observed ? words : words + " unseen";
    case Kind::kSet:
      words += " " + operation.value["member"].string();
      return operation.f == "add" || operation.has_observed ? words : words + " unseen";
    case Kind::kCounter:
      return words + " " + std::to_string(operation.value.integer()) + (operation.unidentified ? " unidentified" : "");
    case Kind::kRegister:
      if (operation.f == "cas") return operation.blind ? words + " blind" : words;
      return words + (operation.blind ? " blind" : "") + (operation.identified ? " identified" : "");
    case Kind::kWatch:
      return operation.blind ? words + " again" : words;
    default:  // Workload::bind() fills in everything else
      return words;
  }
}

tl::expected<Operation, std::string> parse_operation(const Words& words) {
  const auto* form = std::find_if(std::begin(kForms), std::end(kForms),
                                  [&](const Form& known) { return !words.empty() && known.word == words[0]; });
  if (form == std::end(kForms)) {
    std::string known;
    for (const Form& each : kForms) known += (known.empty() ? "" : ", ") + std::string(each.word);
    return tl::unexpected("\"" + (words.empty() ? "" : words[0]) + "\" is not an operation: choose from " + known);
  }
  if (form->key.empty()) return parse_of_several_keys(*form, Words(words.begin() + 1, words.end()));
  if (words.size() < 2 || words[1].size() > kLongestKey) return expected(*form);
  Operation operation;
  operation.kind = form->kind;
  operation.f = form->f;
  operation.key = words[1];
  Words operands(words.begin() + 2, words.end());
  if (form->f == "read") {
    operation.around = take(operands, "around");
    operation.ahead = operation.around || take(operands, "ahead");
    if (!operands.empty()) return expected(*form);
  } else if (form->operands.empty()) {
    if (!operands.empty()) return expected(*form);
  } else if (form->kind == Kind::kRegister) {
    operation.identified = form->f == "write" && take(operands, "identified");
    operation.blind = take(operands, "blind");
    if (!operands.empty()) return expected(*form);
  } else if (form->kind == Kind::kWatch) {
    operation.blind = take(operands, "again");
    if (!operands.empty()) return expected(*form);
  } else if (form->kind == Kind::kCounter) {
    operation.unidentified = take(operands, "unidentified");
    const auto amount = operands.size() == 1 ? number_of(operands[0]) : std::nullopt;
    if (!amount) return expected(*form);
    operation.value = *amount;
  } else if (form->kind == Kind::kCart && form->f == "add") {
    const auto quantity = operands.size() == 2 ? number_of(operands[1]) : std::nullopt;
    if (quantity.value_or(0) == 0) return expected(*form);
    operation.value = Map{{"item", operands[0]}, {"quantity", *quantity}};
  } else {
    operation.has_observed = form->f == "remove" && !take(operands, "unseen");
    if (operands.size() != 1) return expected(*form);
    operation.value = Map{{form->kind == Kind::kSet ? "member" : "item", operands[0]}};
  }
  return operation;
}

}  // namespace workloads

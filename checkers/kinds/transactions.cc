// Transactions, which read and append to lists, or read and write registers.
#include <fmt/format.h>

#include <algorithm>
#include <span>

#include "checkers/durability/tally.h"
#include "checkers/kinds/shared.h"
#include "checkers/semantics/kind_rules.h"
#include "checkers/semantics/semantics.h"

namespace checkers::kinds {
namespace {

struct TransactionSteps : Semantics {
  Access access(const Operation&) const override { return Access::kTransaction; }
  Text argument(const Operation& each) const override {
    return each.argument().is_null() ? "" : Text(" {}", each.argument());
  }
  Text outcome(const Operation& each) const override {
    if (!each.ok()) return Semantics::outcome(each);
    const auto writes = [](const Value& step) {
      return !step.list().empty() && (step.list()[0].string() == "w" || step.list()[0].string() == "append");
    };
    const bool only_writes = each.result().is_list() && std::ranges::all_of(each.result().list(), writes);
    return through(each) + (only_writes ? ", which committed" : Text(", which returned {}", each.result()));
  }
  Words name(const Operation& each) const override { return steps(each, ""); }
  Words request(const Operation& each) const override { return "begins " + text_of_steps(each.argument(), false); }
  Words answer(const Operation& each, const Words& key) const override { return "commits " + steps(each, key); }
  Words deed(const Operation& each, const Words& key, const Others& cited) const override {
    if (const Words element = failed_element_in(each, cited); !element.empty())
      return "another transaction read a list that contains " + element;
    return fmt::format("{} transaction {} {}", owner_of(each).str(), steps(each, key),
                       each.ok()       ? "committed"
                       : each.failed() ? "failed"
                                       : "got no definite answer");
  }

  static Words steps(const Operation& each, const Words& key) {
    return text_of_steps(each.ok() ? each.result() : each.argument(), each.ok(), key);
  }

  // The steps of a transaction as text: "[append x 1, r y […,3,4,5]]". Only the end of a long list is shown.
  static Words text_of_steps(const Value& steps, bool answered, const std::string& key = "") {
    constexpr size_t kMostSteps = 12;
    constexpr std::ptrdiff_t kLastElements = 3;
    std::vector<std::string> texts;
    const auto is_of_key = [&key](const Value& step) {
      return step.list().size() > 1 && plain_text(step.list()[1]) == key;
    };
    const bool only_key = std::ranges::any_of(steps.list(), is_of_key);
    for (const Value& step : steps.list()) {
      if (only_key && !is_of_key(step)) {
        if (texts.empty() || texts.back() != "…") texts.emplace_back("…");
        continue;
      }
      if (texts.size() == kMostSteps) return fmt::format("[{}, …]", join(texts));
      std::vector<std::string> words;
      for (const Value& word : step.list()) {
        if (const List& list = word.list(); std::ssize(list) > kLastElements) {
          words.push_back("[…," + plain_text(List(list.end() - kLastElements, list.end())).substr(1));
        } else if (answered || !word.is_null()) {
          words.push_back(plain_text(word));
        }
      }
      texts.push_back(join(words, " "));
    }
    return fmt::format("[{}]", join(texts));
  }

  // A long list is shown only by its end, which may hide the element that a failed transaction appended.
  static Words failed_element_in(const Operation& reader, const Others& cited) {
    for (const Operation* writer : cited) {
      for (const Value& step : writer->argument().list()) {
        const List& written = step.list();
        const auto shows_it = [&written](const Value& each) {
          const List& read = each.list();
          return read.size() == 3 && read[1] == written[1] && std::ranges::count(read[2].list(), written[2]) > 0;
        };
        if (writer->failed() && written.size() == 3 && std::ranges::any_of(reader.result().list(), shows_it))
          return plain_text(written[2]);
      }
    }
    return "";
  }
};

// True for a step of a transaction, such as [:r x 1] or [:append x 2]. An invoked read may omit its value.
bool is_step(const Value& value) {
  const List& parts = value.list();
  if (parts.size() < 2 || !parts[0].is_string() || parts[1].is_list()) return false;
  return parts.size() == 3 || (parts.size() == 2 && (parts[0].string() == "r" || parts[0].string() == "read"));
}

bool is_transaction(const Value& value) {
  return !value.list().empty() && std::all_of(value.list().begin(), value.list().end(), is_step);
}

// Returns a transaction step that is neither a read nor one of `writes`, or null. Only the start of the history is
// searched; the transaction checkers later look at all steps.
const Value* other_step(const History& history, const std::vector<std::string_view>& writes) {
  constexpr size_t kLookedAt = 20'000;
  for (const Event& event : std::span(history.events).first(std::min(history.events.size(), kLookedAt))) {
    const bool told = event.type == EventType::kInvoke || event.type == EventType::kOk;
    if (!is_of_client(event) || !told || event.value.is_null()) continue;
    if (!event.value.is_list()) return &event.value;
    for (const Value& step : event.value.list()) {
      if (!is_step(step)) return &step;
      const std::string& f = step.list()[0].string();
      if (f != "r" && f != "read" && std::ranges::count(writes, f) == 0) return &step;
    }
  }
  return nullptr;
}

// True if the transactions append to lists. The first step that writes or returns a value decides.
bool are_on_lists(const History& history) {
  for (const Event& event : history.events) {
    if (!is_of_client(event) || (event.type != EventType::kInvoke && event.type != EventType::kOk)) continue;
    for (const Value& step : event.value.list()) {
      if (!is_step(step)) return false;
      const std::string& f = step.list()[0].string();
      if (f != "r" && f != "read") return f == "append";
      if (step.list().size() > 2 && !step.list()[2].is_null()) return step.list()[2].is_list();
    }
  }
  return false;
}

template <bool on_lists>
std::optional<Recognition> recognise_transactions(const Samples& samples) {
  const auto has_steps = [&samples](std::string_view f) { return f == "txn" || is_transaction(samples.asked(f)); };
  if (std::ranges::none_of(samples.names, has_steps) || are_on_lists(samples.history) != on_lists) return std::nullopt;
  Recognition found{Recognition::kSteps, on_lists ? "list-append" : "multi-register", "",
                    ", whose values are transactions"};
  if (const Value* step =
          on_lists ? other_step(samples.history, {"append"}) : other_step(samples.history, {"w", "write"}))
    found.misfit = fmt::format("{} is not a step of a {}", to_json(*step), found.model);
  return found;
}

void define_isolation(const TestInfo& test, const PromiseLimits& limits, Promises& promises) {
  const bool has_own_limit = promises.store.has_target_file() || limits.of_writes.empty();
  promises.isolation = {
      "rw-register", Promise::Status::kPromised,
      fmt::format("transactions satisfy {}{}", test.isolation, has_own_limit ? limits.of_writes : limits.of_history)};
}

std::vector<Promise> only_isolation(const TestInfo&, const Promises& promises, const PromiseLimits&) {
  return {promises.isolation};
}

}  // namespace

const Semantics& describe_transaction(const Operation& operation) {
  return describe_as<TransactionSteps, Op::kTxn>(operation);
}

KindRules append() {
  return {.name = "append",
          .model = "list-append",
          .describe = describe_transaction,
          .checkers = {"list-append", "durability"},
          .durability = DurabilityRule{"each append of a committed transaction appears exactly once in the final "
                                       "reads, and no append of a failed one appears",
                                       [](DurabilityTally& tally) { judge_each_end(tally, judge_list_end, true); }},
          .promises = only_isolation,
          .adapt_promises = [](const TestInfo&, const PromiseLimits&,
                               Promises& promises) { promises.isolation.checker = "list-append"; },
          .recognise = recognise_transactions<true>,
          .imported = {{"list-append", {"list-append"}}},
          .transactions = true};
}

KindRules txn_register() {
  return {.name = "txn-register",
          .model = "multi-register",
          .describe = describe_transaction,
          .checkers = {"rw-register", "durability"},
          .durability = DurabilityRule{kRegisterDurability,
                                       [](DurabilityTally& tally) { judge_each_end(tally, judge_register_end, true); }},
          .promises = only_isolation,
          .define_promises = define_isolation,
          .recognise = recognise_transactions<false>,
          .imported = {{"multi-register", {"rw-register"}, FirstValue::kReplaced}},
          .overwrites = true,
          .transactions = true};
}

}  // namespace checkers::kinds

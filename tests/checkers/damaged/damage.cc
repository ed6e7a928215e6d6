#include "tests/checkers/damaged/damage.h"

#include <fmt/format.h>

#include <utility>

#include "checkers/explain.h"
#include "checkers/history_file.h"

namespace checkers::damaged {
namespace {

size_t any_place(Random& random, size_t size) { return random.below(static_cast<uint32_t>(size)); }

History correct_history(const Store& store, Random& random) {
  History history;
  Value state;
  const auto record = [&](Event event) {
    event.index = std::ssize(history.events);
    event.time = std::chrono::milliseconds(10 * event.index);
    history.events.push_back(std::move(event));
  };
  const auto execute = [&](Event& event) {
    event.type = store.apply(state, event) ? EventType::kOk : EventType::kFail;
  };
  std::vector<std::optional<Event>> clients(1 + random.below(4));
  std::vector<int64_t> processes = {0, 1, 2, 3};
  const bool reliable = random.one_in(2);
  const int operations = store.operations - static_cast<int>(random.below(3));
  for (int begun = 0, ended = 0; ended < operations;) {
    const size_t client = any_place(random, clients.size());
    std::optional<Event>& open = clients[client];
    if (!open) {
      if (begun == operations) continue;
      open = store.request(random, ++begun);
      if (open->process == kNemesisProcess) continue;
      open->process = processes[client];
      record(*open);
    } else if (open->type != EventType::kInvoke) {
      if (open->type == EventType::kInfo) processes[client] += 4;
      record(*std::exchange(open, std::nullopt));
      ++ended;
    } else if (reliable || !random.one_in(4)) {
      execute(*open);
    } else {
      open->type = random.one_in(3) ? EventType::kFail : EventType::kInfo;
      if (Event lost = *open; open->type == EventType::kInfo && !random.one_in(3)) execute(lost);
    }
  }
  for (int node = 0; Event event : store.finals) {
    event.process = 100;
    event.fields = Map{{"final", true}, {"node", fmt::format("n{}", ++node)}};
    record(event);
    execute(event);
    record(event);
  }
  return history;
}

// Follows a path to a random part of `whole`. Returns `whole` with that part changed, or nullopt if it has none.
using Change = std::function<Value(const Value&)>;
std::optional<Value> changed(const Value& whole, const std::string& path, Random& random, const Change& change) {
  if (path.empty() || path == "*") return change(whole);
  const std::string name = path.substr(0, path.find('/')), rest = path.substr(std::min(path.size(), name.size() + 1));
  Map map = whole.map();
  std::vector<Value> list = whole.list();
  std::vector<Value*> parts;
  for (auto& [key, part] : map) {
    if (name == "*" || name == key) parts.push_back(&part);
  }
  for (size_t i = 0; i < list.size(); ++i) {
    if (name == "*" || name == std::to_string(i) || holds(list[i], name)) parts.push_back(&list[i]);
  }
  if (parts.empty()) return std::nullopt;
  Value& part = *parts[any_place(random, parts.size())];
  const std::optional<Value> other = changed(part, rest, random, change);
  if (!other) return std::nullopt;
  part = *other;
  return whole.is_map() ? Value(map) : Value(list);
}

// Returns `other`, or a neighbour of `value`, which may be a value that no answer has.
Value replaced(const Value& value, const Value& other, Random& random) {
  if (value.is_bool()) return !value.boolean();
  if (value.is_int() && random.one_in(2)) return value.integer() + (value.integer() > 1 && random.one_in(2) ? -1 : 1);
  return value.is_string() && random.one_in(4) ? value.string() + "0" : other;
}

Value with_an_element_changed(const Value& whole, const Value& other, Random& random) {
  if (Map map = whole.map(); whole.is_map()) {
    if (!map.empty() && random.one_in(2)) map.erase(map.begin() + random.below(static_cast<uint32_t>(map.size())));
    Value result = map;
    if (other.map().empty() || random.one_in(2)) return result;
    const auto& [key, value] = other.map()[any_place(random, other.map().size())];
    result.set(key, value);
    return result;
  }
  List list = whole.list();
  const List& others = other.list().empty() ? whole.list() : other.list();
  if (others.empty()) return whole;
  const Value& another = others[any_place(random, others.size())];
  if (list.empty() || random.one_in(6)) return with(whole, another);
  Value* at = &list[any_place(random, list.size())];
  const uint32_t kind = random.below(5);
  if (kind < 2) list.erase(at);
  if (kind == 2) std::swap(*at, list[any_place(random, list.size())]);
  if (kind == 3) list.insert(at, Value(*at));
  if (kind == 4) *at = replaced(*at, another, random);
  return list;
}

// Returns a random answer with one change, or nullopt if this attempt changed nothing.
std::optional<Event> damaged_answer(const Store& store, const History& history, Random& random) {
  const std::string path =
      store.parts.empty() || random.one_in(16) ? "" : store.parts[any_place(random, store.parts.size())];
  const std::string name = path.substr(0, path.find('/'));
  std::vector<const Event*> answers;
  for (const Event& each : history.events) {
    if (each.type == EventType::kOk &&
        (path.empty() ? !each.fields["final"].boolean() : each.f == name || !each.fields[name].is_null()))
      answers.push_back(&each);
  }
  if (answers.empty()) return std::nullopt;
  Event answer = *answers[any_place(random, answers.size())];
  if (path.empty()) {
    answer.type = EventType::kFail;
    return answer;
  }
  const auto whole = [&](const Event& each) -> Value {
    return Map{{name, each.f == name ? each.value : each.fields[name]}};
  };
  Value other;  // the same part of any answer
  if (!changed(whole(*answers[any_place(random, answers.size())]), path, random,
               [&](const Value& part) { return other = part; }))
    return std::nullopt;
  const std::optional<Value> result = changed(whole(answer), path, random, [&](const Value& part) {
    return path.ends_with('*') ? with_an_element_changed(part, other, random) : replaced(part, other, random);
  });
  if (!result || *result == whole(answer)) return std::nullopt;
  if (answer.f == name) {
    answer.value = (*result)[name];
  } else {
    answer.fields.set(name, (*result)[name]);
  }
  return answer;
}

bool can_go_on(const Store& store, const Value& state, const Calls& left) {
  int64_t first_return = kNever;
  for (const Operation& each : left) first_return = std::min(first_return, each.returned);
  if (first_return == kNever) return true;
  for (auto next = left.begin(); next != left.end() && next->invoked < first_return; ++next) {
    Value after = state;
    Event answer = *next->invocation;
    if (!store.apply(after, answer)) continue;
    if (next->ok() && answer.value != next->result() &&
        !(store.also_fits && store.also_fits(answer.value, next->result())))
      continue;
    Calls rest = left;
    rest.erase(rest.begin() + (next - left.begin()));
    if (can_go_on(store, after, rest)) return true;
  }
  return false;
}

std::string in_lines(const History& history, const Judgement& judgement) {
  std::string text;
  for (const Event& event : history.events) text += to_line(event);
  for (const Result& result : judgement.results) text += result.summary + "\n";
  return text;
}

}  // namespace

void compare(const Store& store, const TestInfo& test, const CheckOptions& how, const Oracle& oracle) {
  constexpr int kAttemptsPerHistory = 30;
  SCOPED_TRACE(join({test.workload, join(how.only), how.model, how.isolation}, " "));
  Random random(1);
  std::map<Verdict, size_t> verdicts;
  for (size_t done = 0, cases = number_of_cases(2'000); done < cases;) {
    History history = correct_history(store, random);
    history.test = test;
    for (int attempt = 0; attempt < kAttemptsPerHistory; ++attempt) {
      const std::optional<Event> answer = attempt == 0 ? history.events[0] : damaged_answer(store, history, random);
      if (!answer) continue;
      Event& place = history.events[static_cast<size_t>(answer->index)];
      const Event before = std::exchange(place, *answer);
      const std::optional<bool> valid = oracle(history, Operations(history).all());
      const Judgement judgement = judge(history, how);
      ASSERT_TRUE(attempt > 0 || valid != false) << "The oracle rejects a correct store:\n"
                                                 << in_lines(history, judgement);
      ASSERT_TRUE(valid != (judgement.verdict == Verdict::kInvalid))
          << "This is not " << to_string(judgement.verdict) << ":\n"
          << in_lines(history, judgement) << "Before the change: " << to_line(before);
      if (valid != true) place = before;
      verdicts[judgement.verdict] += valid.has_value();
      ++done;
    }
  }
  EXPECT_GT(verdicts[Verdict::kValid], verdicts[Verdict::kUnknown]);
  EXPECT_GT(verdicts[Verdict::kInvalid], 0U);
}

bool has_execution(const Store& store, const Calls& calls) {
  Calls left = calls;
  std::erase_if(left, std::mem_fn(&Operation::failed));
  return can_go_on(store, {}, left);
}

Oracle by_execution(const Store& store) {
  return [store](const History&, const Calls& calls) { return has_execution(store, calls); };
}

Oracle by_execution_between_writes(const Store& store) {
  return [store](const History&, const Calls& calls) -> std::optional<bool> {
    if (has_execution(store, calls)) return true;
    Calls alone;
    for (const Operation& each : calls) {
      const bool overlaps = std::ranges::any_of(calls, [&](const Operation& write) {
        return &write != &each && write.f() != "read" && !write.failed() && !precedes(write, each) &&
               !precedes(each, write);
      });
      if (overlaps && each.f() != "read" && !each.failed()) return std::nullopt;
      if (!overlaps) alone.push_back(each);
    }
    return has_execution(store, alone) ? std::nullopt : std::optional(false);
  };
}

TestInfo run_of(const std::string& workload, Guarantees::Order order) {
  TestInfo test;
  test.workload = workload;
  test.nodes = {"n1", "n2", "n3"};
  test.capabilities = {"black-box"};
  test.guarantees = Guarantees{.order = order};
  return test;
}

Event call(std::string f, Value value, Value fields, std::string key) {
  return {.f = std::move(f), .key = std::move(key), .value = std::move(value), .fields = std::move(fields)};
}

Calls answered(Calls calls, std::string_view f) {
  std::erase_if(calls, [f](const Operation& each) { return each.f() != f || !each.ok(); });
  return calls;
}

Calls not_failed(Calls calls, std::string_view f) {
  std::erase_if(calls, [f](const Operation& each) { return each.f() != f || each.failed(); });
  return calls;
}

bool in_any_order(const Value& a, const Value& b) {
  if (a.is_list() && b.is_list()) return std::ranges::is_permutation(a.list(), b.list(), in_any_order);
  if (a.map().empty() || a.map().size() != b.map().size()) return a == b;
  return std::ranges::all_of(a.map(), [&](const auto& entry) { return in_any_order(entry.second, b[entry.first]); });
}

}  // namespace checkers::damaged

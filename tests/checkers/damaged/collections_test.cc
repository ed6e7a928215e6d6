// Damaged histories of carts, sets, queues, banks, ids and echoes.
#include <set>

#include "tests/checkers/damaged/damage.h"

namespace checkers::damaged {
namespace {

TEST(Damaged, Carts) {
  const auto request = [](Random& random, int unique) {
    const char* item = random.one_in(2) ? "bread" : "milk";
    if (random.one_in(2)) return call("add", addition(item, 1 + unique % 2, "s:" + std::to_string(unique)));
    return random.one_in(3) ? call("remove", Map{{"item", item}}) : call("read");
  };
  const auto apply = [](Value& state, Event& event) {
    const std::string item = event.value["item"].string();
    if (event.f == "add") {
      state.set(item, with(state[item], event.value));
    } else if (event.f == "remove") {
      List tags;
      for (const Value& added : state[item].list()) tags.push_back(added["tag"]);
      event.value.set("removed", tags);
      state.set(item, {});
    } else {
      std::vector<Line> lines;
      for (const auto& [name, additions] : state.map()) {
        if (!additions.is_null()) lines.push_back({name, {}});
        for (const Value& added : additions.list())
          lines.back().tags.emplace_back(added["tag"].string(), added["quantity"].integer());
      }
      event.value = cart(lines);
    }
    return true;
  };
  const Store store = {request,
                       apply,
                       {"read", "read/*", "read/*/item", "read/*/quantity", "read/*/tags/*", "remove/removed/*"},
                       {call("read")},
                       in_any_order};
  // A removal may name more tags than it has found, as long as it removes no others.
  Store trusting = store;
  trusting.also_fits = [](const Value& answer, const Value& recorded) {
    const auto is_named = [&](const Value& tag) { return holds(recorded["removed"], tag); };
    return answer.is_map() ? std::ranges::all_of(answer["removed"].list(), is_named) : in_any_order(answer, recorded);
  };
  const auto oracle = [&](const History& history, const Calls& calls) {
    const std::optional<bool> valid = by_execution_between_writes(store)(history, calls);
    return valid == by_execution_between_writes(trusting)(history, calls) ? valid : std::nullopt;
  };
  for (const TestInfo& test : {Scenario("cart", "strict").history.test, run_of("cart")})
    compare(store, test, {.only = {"cart", "quorum-reads"}}, oracle);
}

TEST(Damaged, ARemovalThatNamesAnotherItemsTagExcusesNoLoss) {
  Scenario s("cart");
  s.add(0, "k", "milk", 1, "s:1").invoke(0, "remove", "k", Map{{"item", "bread"}});
  s.ok(0, Map{{"item", "bread"}, {"removed", texts({"s:1"})}}).final_read(0, "k", "n1", List{});
  EXPECT_EQ(check(s.history, "cart").verdict, Verdict::kInvalid);
}

TEST(Damaged, Sets) {
  const auto request = [](Random& random, int unique) {
    const std::string member = std::to_string(random.below(3));
    if (random.one_in(2)) return call("add", Map{{"member", member}, {"tag", "s:" + std::to_string(unique)}});
    return random.one_in(3) ? call("remove", Map{{"member", member}}) : call("read");
  };
  const auto apply = [](Value& state, Event& event) {
    const Value line = Map{{"member", event.value["member"]}};
    std::vector<Value> others = state.list();
    std::erase(others, line);
    state = event.f == "add" ? with(others, line) : List(others);
    if (event.f == "read") event.value = state;
    return true;
  };
  const Store store = {request, apply, {"read", "read/*", "read/*/member"}, {call("read")}, in_any_order};
  compare(store, run_of("set", Guarantees::Order::kReadAfterWrite), {.only = {"set", "quorum-reads"}},
          by_execution_between_writes(store));
  compare(store, run_of("set"), {.only = {"set", "strong-set"}}, by_execution_between_writes(store));
}

// Reads show only what was added, and the last one shows all that was known before it began.
bool keeps_known_elements(const History&, const Calls& calls) {
  const Calls reads = answered(calls, "read");
  return std::ranges::all_of(reads, [&](const Operation& read) {
    List expected;
    for (const Operation& add : not_failed(calls, "add")) {
      const auto shows = [&](const Operation& each) { return holds(each.result(), add.argument()); };
      if (read.final() ? add.ok() || std::ranges::any_of(reads, shows) : shows(read) && !precedes(read, add))
        expected.push_back(add.argument());
    }
    return in_any_order(expected, read.result());
  });
}

TEST(Damaged, GrowingSets) {
  const auto request = [](Random& random, int unique) { return random.one_in(2) ? call("read") : call("add", unique); };
  const auto apply = [](Value& state, Event& event) {
    if (event.f == "add") state = with(state, event.value);
    if (event.f == "read") event.value = state.list();
    return true;
  };
  const Store store = {request, apply, {"read", "read/*"}, {call("read")}, in_any_order};
  compare(store, {}, {.only = {"strong-set"}}, by_execution(store));
  compare(store, {}, {.only = {"set-full"}}, keeps_known_elements);
}

Store queue_store(bool is_stack, int values) {
  const auto request = [values](Random& random, int unique) {
    return random.below(5) < 2 ? call("dequeue") : call("enqueue", unique % values);
  };
  const auto apply = [is_stack](Value& state, Event& event) {
    List elements = state.list();
    if (event.f == "enqueue") {
      elements.insert(is_stack ? elements.end() : elements.begin(), event.value);
    } else if (event.f == "drain") {
      event.value = std::exchange(elements, {});
    } else if (!elements.empty()) {
      event.value = elements.back();
      elements.pop_back();
    }
    state = elements;
    return true;
  };
  return {request, apply, {"dequeue", "drain/*"}, {call("drain")}, in_any_order};
}

size_t unanswered_dequeues(const Calls& calls) {
  return not_failed(calls, "dequeue").size() - answered(calls, "dequeue").size();
}

// Replays the events on a multiset. Only `total` allows an element to come out twice, and demands that all come out.
bool fits_a_multiset(const Calls& calls, bool total) {
  std::multimap<int64_t, Value> taken;  // by the event of the answer
  for (const Operation& each : answered(calls, "dequeue")) taken.emplace(each.returned, each.result());
  for (const Value& element : calls.back().result().list()) taken.emplace(calls.back().returned, element);
  Calls left = not_failed(calls, "enqueue"), missing = answered(calls, "enqueue");
  for (const auto& [event, element] : taken) {
    if (element.is_null()) continue;
    const auto source = std::ranges::find(left, element, &Operation::argument);
    if (source == left.end() || source->invoked > event) return false;
    if (!total) left.erase(source);
    if (const auto found = std::ranges::find(missing, element, &Operation::argument); found != missing.end())
      missing.erase(found);
  }
  return !total || missing.size() <= unanswered_dequeues(calls);
}

TEST(Damaged, QueuesAndStacks) {
  for (const int values : {3, 100}) {
    for (const bool is_stack : {false, true}) {
      const Store store = queue_store(is_stack, values);
      compare(store, run_of("queue"), {.only = {"linearizable"}, .model = is_stack ? "stack" : "queue"},
              [&](const History&, const Calls& calls) -> std::optional<bool> {
                if (has_execution(store, calls)) return true;
                // A drain is not atomic: an unanswered dequeue may take effect in its middle.
                if (unanswered_dequeues(calls) > 0 && has_execution(store, Calls(calls.begin(), calls.end() - 1)))
                  return std::nullopt;
                return false;
              });
    }
    for (const bool total : {false, true})
      compare(queue_store(false, values), run_of("queue"), {.only = {total ? "total-queue" : "queue"}},
              [total](const History&, const Calls& calls) { return fits_a_multiset(calls, total); });
  }
}

TEST(Damaged, Banks) {
  const auto request = [](Random& random, int unique) {
    if (random.one_in(2)) return call("read");
    return call("transfer",
                Map{{"from", 1 + unique % 3}, {"to", 1 + (unique + 1) % 3}, {"amount", 1 + int64_t{random.below(3)}}});
  };
  const auto apply = [](Value& state, Event& event) {
    while (state.map().size() < 8) state.set(std::to_string(state.map().size() + 1), 100);
    if (event.f == "read") {
      event.value = state;
      return true;
    }
    const std::string from = to_json(event.value["from"]), to = to_json(event.value["to"]);
    const int64_t amount = event.value["amount"].integer();
    state.set(from, state[from].integer() - amount);
    state.set(to, state[to].integer() + amount);
    return true;
  };
  const Store store = {request, apply, {"read", "read/*", "read/1"}, {call("read")}};
  compare(store, run_of("bank"), {.only = {"bank", "durability"}, .initial = 800},
          [&](const History&, const Calls& calls) {
            for (const Operation& read : answered(calls, "read")) {
              int64_t total = 0;
              for (const auto& [account, balance] : read.result().map()) total += balance.integer();
              if (total != 800) return false;
            }
            Calls lasting = not_failed(calls, "transfer");
            lasting.push_back(calls.back());
            return has_execution(store, lasting);
          });
}

TEST(Damaged, UniqueIds) {
  const auto apply = [](Value& last, Event& event) {
    event.value = last = last.integer() + 1;
    return true;
  };
  compare({[](Random&, int) { return call("generate"); }, apply, {"generate"}}, run_of("unique-ids"),
          {.only = {"unique-ids"}}, [](const History&, const Calls& calls) {
            std::set<int64_t> ids;
            return std::ranges::all_of(answered(calls, "generate"), [&](const Operation& each) {
              return ids.insert(each.result().integer()).second;
            });
          });
}

TEST(Damaged, Echoes) {
  const Store store = {[](Random&, int unique) {
                         return call("echo", List{unique, "a"});
                       },
                       [](Value&, Event&) { return true; },
                       {"echo", "echo/*"}};
  compare(store, run_of("echo"), {.only = {"echo"}}, by_execution(store));
}

}  // namespace
}  // namespace checkers::damaged

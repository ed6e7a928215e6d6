// Damaged histories of registers, locks, counters and elections.
#include <set>
#include <utility>

#include "tests/checkers/damaged/damage.h"

namespace checkers::damaged {
namespace {

Store register_store() {
  const auto request = [](Random& random, int unique) {
    const char* key = random.one_in(4) ? "j" : "k";
    return random.one_in(2) ? call("read", {}, {}, key) : call("write", unique, {}, key);
  };
  const auto apply = [](Value& state, Event& event) {
    const Value now = state[event.key];
    if (event.f == "cas" && now != event.value.list()[0]) return false;
    if (event.f == "read") event.value = now;
    state.set(event.key, event.f == "cas" ? event.value.list()[1] : event.value);
    return true;
  };
  return {request, apply, {"read"}, {call("read"), call("read")}};
}

bool reads_from(const Operation& read, const Operation& write) {
  return read.f() == "read" && write.f() == "write" && read.key() == write.key() && read.result() == write.argument();
}

// The read shows a write that had begun, and no write lies wholly between the two.
bool is_regular(const Operation& read, const Calls& calls) {
  const Calls writes = not_failed(calls, "write");
  const auto source = std::ranges::find_if(writes, [&](const Operation& each) { return reads_from(read, each); });
  if (source == writes.end() ? !read.result().is_null() : precedes(read, *source)) return false;
  return std::ranges::none_of(writes, [&](const Operation& each) {
    return each.key() == read.key() && precedes(each, read) && (source == writes.end() || precedes(*source, each));
  });
}

Oracle regular_where(bool (*counts)(const Operation& read, const Calls&)) {
  return [counts](const History&, const Calls& calls) {
    return std::ranges::all_of(answered(calls, "read"),
                               [&](const Operation& read) { return !counts(read, calls) || is_regular(read, calls); });
  };
}

TEST(Damaged, Registers) {
  const Store store = register_store();
  const TestInfo run = run_of("register", Guarantees::Order::kReadAfterWrite);
  const Oracle regular = regular_where([](const Operation&, const Calls&) { return true; });
  compare(store, run_of("register"), {.only = {"linearizable"}}, by_execution(store));
  compare(store, run, {.only = {"regular"}}, regular);
  compare(store, run, {.only = {"quorum-reads", "siblings"}}, regular);
  compare(store, run, {.only = {"durability"}},
          regular_where([](const Operation& read, const Calls&) { return read.final(); }));
  compare(store, run, {.only = {"safe"}}, regular_where([](const Operation& read, const Calls& calls) {
            return std::ranges::all_of(not_failed(calls, "write"), [&](const Operation& write) {
              return write.key() != read.key() || precedes(write, read) || precedes(read, write);
            });
          }));
  compare(store, run, {.only = {"convergence"}}, [](const History&, const Calls& calls) {
    const Operation &a = calls.end()[-2], &b = calls.back();
    return a.result() == b.result() || std::ranges::any_of(not_failed(calls, "write"), [&](const Operation& write) {
             return !write.ok() && (reads_from(a, write) || reads_from(b, write));
           });
  });
}

TEST(Damaged, RegistersWithCompareAndSet) {
  Store store = register_store();
  for (const int values : {3, 100}) {
    store.request = [values](Random& random, int unique) {
      if (random.one_in(3)) return call("cas", List{(unique - 1) % values, unique % values});
      return random.one_in(2) ? call("read") : call("write", unique % values);
    };
    compare(store, {}, {.only = {"linearizable"}, .model = "cas-register"}, by_execution(store));
  }
}

TEST(Damaged, Texts) {
  const auto request = [](Random& random, int unique) {
    return random.one_in(2) ? call("get") : call(random.one_in(4) ? "put" : "append", std::to_string(unique % 5));
  };
  const auto apply = [](Value& state, Event& event) {
    if (event.f == "get") event.value = state.string();
    state = (event.f == "append" ? state.string() : "") + event.value.string();
    return true;
  };
  const Store store = {request, apply, {"get"}};
  compare(store, {}, {.only = {"linearizable"}, .model = "kv"}, by_execution(store));
}

TEST(Damaged, Locks) {
  const Store store = {[](Random& random, int) { return call(random.one_in(2) ? "acquire" : "release"); },
                       [](Value& held, Event& event) {
                         return std::exchange(held, event.f == "acquire").boolean() != (event.f == "acquire");
                       },
                       {}};
  compare(store, {}, {.only = {"linearizable"}, .model = "mutex"}, by_execution(store));
}

// A read puts its source after all other writes in its causal past. That must not contradict causal order, nor, for
// convergence, the other reads.
bool is_causal(Calls calls, bool convergent) {
  std::erase_if(calls, [](const Operation& each) { return each.f() == "read" ? !each.ok() : each.failed(); });
  std::vector<uint32_t> past(calls.size());  // a bit for each earlier call
  const auto add = [](std::vector<uint32_t>& order, size_t a, size_t b) {
    for (size_t i = 0; i < order.size(); ++i) order[i] |= i == b || (order[i] >> b & 1) != 0 ? order[a] | 1U << a : 0;
    return (order[a] >> a & 1) == 0;
  };
  for (size_t a = 0; a < calls.size(); ++a) {
    for (size_t b = 0; b < calls.size(); ++b) {
      if (((a < b && calls[a].client == calls[b].client) || reads_from(calls[b], calls[a])) && !add(past, a, b))
        return false;
    }
  }
  std::vector<uint32_t> order = past;
  for (size_t read = 0; read < calls.size(); ++read) {
    if (calls[read].f() != "read") continue;
    if (!convergent) order = past;
    size_t source = 0;
    while (source < calls.size() && !reads_from(calls[read], calls[source])) ++source;
    if (source == calls.size() && !calls[read].result().is_null()) return false;
    for (size_t i = 0; i < calls.size(); ++i) {
      const bool known = calls[i].f() == "write" && calls[i].key() == calls[read].key() && (past[read] >> i & 1) != 0;
      if (known && i != source && (source == calls.size() || !add(order, i, source))) return false;
    }
  }
  return true;
}

TEST(Damaged, Causality) {
  for (const bool convergent : {false, true}) {
    compare(register_store(), {}, {.only = {convergent ? "causal-convergent" : "causal"}, .model = "register"},
            [convergent](const History&, const Calls& calls) { return is_causal(calls, convergent); });
  }
}

std::optional<bool> keeps_sessions(const History&, const Calls& calls) {
  const Calls reads = answered(calls, "read"), writes = not_failed(calls, "write");
  const auto in_session = [](const Operation& a, const Operation& b) { return a.client == b.client && precedes(a, b); };
  // Whether the session of `later` had made or read the write before.
  const auto knew = [&](const Operation& later, const Operation& write) {
    return in_session(write, later) || std::ranges::any_of(reads, [&](const Operation& each) {
             return in_session(each, later) && reads_from(each, write);
           });
  };
  bool kept = true;
  for (const Operation& read : reads) {
    const auto source = std::ranges::find_if(writes, [&](const Operation& each) { return reads_from(read, each); });
    // The guarantees say nothing about values that nobody had written.
    if (source == writes.end() ? !read.result().is_null() : precedes(read, *source)) return std::nullopt;
    int64_t happened = source == writes.end() ? -1 : source->returned;
    bool shown_before = false;
    for (const Operation& other : reads) {
      if (other.key() != read.key()) continue;
      if (other.result() == read.result()) happened = std::min(happened, other.returned);
      if (!in_session(other, read)) continue;
      kept &= !shown_before || other.result() == read.result();
      shown_before |= other.result() == read.result();
    }
    for (const Operation& write : writes) {
      if (write.key() != read.key() || write.invoked < happened) continue;
      kept &= !knew(read, write) && std::ranges::none_of(writes, [&](const Operation& seen) {
        return knew(read, seen) && knew(seen, write);
      });
    }
  }
  return kept;
}

TEST(Damaged, Sessions) { compare(register_store(), run_of("register"), {.only = {"sessions"}}, keeps_sessions); }

std::optional<bool> shows_newest_siblings(const History&, const Calls& calls) {
  const Calls writes = answered(calls, "write");
  if (writes.size() < not_failed(calls, "write").size()) return std::nullopt;  // its context is not recorded
  const std::function<bool(const Operation&, const Operation&)> replaces = [&](const auto& later, const auto& write) {
    return std::ranges::any_of(writes, [&](const Operation& parent) {
      return holds(later.field("parents"), parent.argument()) && (&parent == &write || replaces(parent, write));
    });
  };
  if (std::ranges::any_of(calls, [](const auto& each) { return each.failed() && each.field("parents").is_list(); }))
    return std::nullopt;
  for (const Operation& read : answered(calls, "read")) {
    std::set<int64_t> expected, shown;  // a write may be stored twice
    for (const Value& value : read.result().list()) shown.insert(value.integer());
    for (const Operation& write : writes) {
      const bool replaced = std::ranges::any_of(writes, [&](const Operation& later) {
        return holds(read.result(), later.argument()) && replaces(later, write);
      });
      if (!replaced && !precedes(read, write) && (precedes(write, read) || holds(read.result(), write.argument())))
        expected.insert(write.argument().integer());
      const auto is_child = [&](const Operation& later) {
        return holds(read.result(), later.argument()) && holds(later.field("parents"), write.argument());
      };
      // Before the final reads, only a value beside its direct successor is a violation.
      if (replaced && !read.final() && holds(read.result(), write.argument()) && std::ranges::none_of(writes, is_child))
        return std::nullopt;
    }
    if (expected != shown) return false;
  }
  return true;
}

// An even value replaces all siblings, and an odd one joins them.
TEST(Damaged, Siblings) {
  const auto request = [](Random& random, int unique) {
    return random.one_in(2) ? call("read") : call("write", unique);
  };
  const auto apply = [](Value& state, Event& event) {
    if (event.f == "read") {
      event.value = state.list();
    } else {
      event.fields.set("parents", event.value.integer() % 2 == 0 ? std::exchange(state, {}).list() : List());
      state = with(state, event.value);
    }
    return true;
  };
  const Store store = {request, apply, {"read", "read/*"}, {call("read")}};
  compare(store, Scenario("register", "strict").history.test, {.only = {"siblings", "quorum-reads"}},
          shows_newest_siblings);
}

TEST(Damaged, Counters) {
  const auto request = [](Random& random, int unique) {
    return random.one_in(2) ? call("read") : call("add", random.one_in(4) ? -unique : unique);
  };
  const auto apply = [](Value& state, Event& event) {
    state = state.integer() + event.value.integer();
    if (event.f == "read") event.value = state;
    return true;
  };
  Store store = {request, apply, {"read"}};
  compare(store, {}, {.only = {"counter"}}, by_execution_between_writes(store));
  store.finals = {call("read")};
  for (const auto order : {Guarantees::Order::kReadAfterWrite, Guarantees::Order::kLinearizable})
    compare(store, run_of("counter", order), {.only = {"counter", "quorum-reads"}}, by_execution_between_writes(store));
}

bool is_safe_election(const History& history, const Calls& calls) {
  const Calls reads = answered(calls, "read");
  for (const Operation& a : reads) {
    const Value &term = a.result()["term"], &leader = a.result()["leader"];
    std::set<std::string> behind;
    for (const Operation& b : reads) {
      const Value& other = b.result()["leader"];
      if (b.result()["term"] == term && !leader.is_null() && !other.is_null() && other != leader) return false;
      if (!precedes(a, b) || b.result()["term"].integer() >= term.integer()) continue;
      behind.insert(b.node());
      const auto restarts = [&](const Event& event) { return holds(event.value["nodes"], a.node()); };
      if (a.node() == b.node() &&
          std::none_of(history.events.begin() + a.invoked, history.events.begin() + b.returned, restarts))
        return false;
    }
    if (!leader.is_null() && 2 * behind.size() >= history.test.nodes.size()) return false;
  }
  return true;
}

TEST(Damaged, Elections) {
  const auto request = [](Random& random, int) {
    const Value node = random.one_in(2) ? "n1" : random.one_in(4) ? "n3" : "n2";
    if (!random.one_in(5)) return call("read", {}, Map{{"node", node}});
    return Event{
        0, {}, EventType::kInfo, kNemesisProcess, "start", "", Map{{"nodes", List(1, node)}}, Map{{"effect", "up"}}};
  };
  const auto apply = [](Value& reads, Event& event) {
    const int64_t before = std::exchange(reads, reads.integer() + 1).integer(), term = 2 + before / 4;
    event.value = Map{{"term", term}, {"leader", before % 4 == 0 ? Value() : "n" + std::to_string(1 + term % 3)}};
    return true;
  };
  compare({.request = request, .apply = apply, .parts = {"read", "read/term", "read/leader"}, .operations = 10},
          run_of("election"), {.only = {"election"}}, is_safe_election);
}

}  // namespace
}  // namespace checkers::damaged

// Damaged histories of logs, watches and etcd.
#include <utility>

#include "tests/checkers/collections/feeds.h"
#include "tests/checkers/damaged/damage.h"

namespace checkers::damaged {
namespace {

int64_t offset_in(const Value& entry) { return entry.list()[0].integer(); }

// Appends [offset, record], and returns the offset. Offsets have gaps.
int64_t append_to(Value& log, const Value& record) {
  log = with(log, List{2 * std::ssize(log.list()) + 2, record});
  return offset_in(log.list().back());
}

List entries_from(const Value& log, int64_t offset) {
  return List(std::ranges::lower_bound(log.list(), offset, {}, offset_in), log.list().end());
}

bool begins_with(const Value& whole, const Value& part) {
  return std::ranges::mismatch(whole.list(), part.list()).in2 == part.list().end();
}

// The one log of which all answers must be parts.
struct WholeLog {
  struct Append {
    Operation call;
    Value record, offset;
  };
  struct Read {
    Operation call;
    int64_t from;
    Value entries;
  };
  std::vector<Append> appends;
  std::vector<Read> reads;
  std::map<int64_t, Value> records;  // by offset; exists() fills it

  static bool shows(const Read& read, const Append& append) {
    return std::ranges::any_of(read.entries.list(), [&](const Value& each) { return each.list()[1] == append.record; });
  }

  bool exists() {
    for (const Append& each : appends) {
      if (each.call.ok() && !records.emplace(each.offset.integer(), each.record).second) return false;
      for (const Append& earlier : appends) {
        if (each.call.ok() && earlier.call.client == each.call.client && &earlier < &each &&
            earlier.offset.integer() > each.offset.integer())
          return false;
      }
    }
    for (const Read& read : reads) {
      for (const Value& entry : read.entries.list()) {
        const auto source = std::ranges::find(appends, entry.list()[1], &Append::record);
        if (source == appends.end() || precedes(read.call, source->call)) return false;
        if (source->offset.is_null()) source->offset = offset_in(entry);
        if (source->offset != offset_in(entry)) return false;
        records.emplace(offset_in(entry), source->record);
      }
    }
    List log;
    for (const auto& [offset, record] : records) log.push_back(List{offset, record});
    return std::ranges::all_of(
        reads, [&](const Read& read) { return begins_with(entries_from(log, read.from), read.entries); });
  }
};

TEST(Damaged, Logs) {
  const auto request = [](Random& random, int unique) {
    return random.one_in(2) ? call("read") : call("append", unique);
  };
  const auto apply = [](Value& log, Event& event) {
    if (event.f == "append") event.fields.set("offset", append_to(log, event.value));
    if (event.f == "read") event.value = log.list();
    return true;
  };
  Store store = {request, apply, {"offset", "read", "read/*", "read/*/0", "read/*/1"}, {call("read"), call("read")}};
  store.also_fits = [](const Value& a, const Value& b) {
    return std::ranges::equal(a.list(), b.list(),
                              [](const Value& x, const Value& y) { return x.list()[1] == y.list()[1]; });
  };
  for (const auto order : {Guarantees::Order::kReadAfterWrite, Guarantees::Order::kLinearizable}) {
    compare(store, run_of("log", order), {.only = {"log"}}, [&](const History&, const Calls& calls) {
      WholeLog log;
      for (const Operation& each : not_failed(calls, "append"))
        log.appends.push_back({each, each.argument(), each.field("offset")});
      for (const Operation& each : answered(calls, "read")) log.reads.push_back({each, 0, each.result()});
      if (order == Guarantees::Order::kLinearizable) return log.exists() && has_execution(store, calls);
      for (const auto& append : log.appends) {
        bool shown = false;
        for (const auto& read : log.reads) {
          if (!WholeLog::shows(read, append) && (precedes(append.call, read.call) || (shown && read.call.final())))
            return false;
          shown |= WholeLog::shows(read, append);
        }
      }
      return log.exists();
    });
  }
}

TEST(Damaged, AnUnansweredRecordDoesNotHideThatAReadMissesAnAcknowledgedOne) {
  Scenario s("log");
  s.history.test = run_of("log", Guarantees::Order::kReadAfterWrite);
  s.invoke(0, "append", "k", "a").info(0).read(1, "k", List(1, List{0, "a"}));
  s.invoke(1, "append", "k", "b").ok(1).read(1, "k", List{});
  EXPECT_EQ(check(s.history, "log").verdict, Verdict::kInvalid);
}

// A poll from offset 0 may begin anywhere.
WholeLog::Read poll_of(const Operation& poll, int64_t from, const Value& entries) {
  return {poll, from > 0 || entries.list().empty() ? from : offset_in(entries.list()[0]), entries};
}

bool is_polled_up_to(const WholeLog& log, int64_t offset) {
  return std::ranges::all_of(log.appends, [&](const auto& send) {
    return !send.call.ok() || send.offset.integer() > offset ||
           std::ranges::any_of(log.reads, [&](const auto& poll) { return WholeLog::shows(poll, send); });
  });
}

TEST(Damaged, Kafka) {
  const auto request = [](Random& random, int unique) {
    if (random.one_in(2)) return call("send", Map{{"key", "k"}, {"msg", unique}});
    return call(random.one_in(2)   ? "poll"
                : random.one_in(2) ? "commit"
                                   : "assign",
                Map{{"k", int64_t{random.below(5)}}});
  };
  const auto apply = [](Value& log, Event& event) {
    if (event.f == "send") event.value.set("offset", append_to(log, event.value["msg"]));
    if (event.f == "poll") event.value.set("k", entries_from(log, event.value["k"].integer()));
    if (event.f == "assign") event.value.set("k", 2);
    return true;
  };
  const Store store = {request,
                       apply,
                       {"send/offset", "assign/k", "poll/*", "poll/k/*", "poll/k/*/0", "poll/k/*/1"},
                       {call("poll", Map{{"k", 0}})}};
  compare(store, run_of("kafka"), {.only = {"kafka"}}, [](const History&, const Calls& calls) {
    WholeLog log;
    for (const Operation& each : not_failed(calls, "send"))
      log.appends.push_back({each, each.argument()["msg"], each.result()["offset"]});
    for (const Operation& each : answered(calls, "poll"))
      log.reads.push_back(poll_of(each, each.argument()["k"].integer(), each.result()["k"]));
    if (!log.exists()) return false;
    for (const Operation& assign : answered(calls, "assign")) {
      int64_t committed = -1;
      for (const Operation& each : not_failed(calls, "commit")) {
        if (!precedes(assign, each)) committed = std::max(committed, each.argument()["k"].integer());
      }
      const auto next = log.records.upper_bound(committed);
      if (next != log.records.end() && next->first < assign.result()["k"].integer()) return false;
    }
    const List& last = log.reads.back().entries.list();
    return is_polled_up_to(log, last.empty() ? kNever : offset_in(last.back()));
  });
}

TEST(Damaged, JepsensKafka) {
  const Event poll = call("poll", List(1, List(1, "poll")));
  const auto request = [&](Random& random, int unique) {
    return random.one_in(2) ? poll : call("send", List(1, List{"send", "k", unique}));
  };
  const auto apply = [](Value& state, Event& event) {
    Value log = state["log"];
    const Value message = event.value.list()[0].list().back();
    const std::string consumer = std::to_string(event.process);
    event.value = List(1, event.f == "send" ? List{"send", "k", List{append_to(log, message), message}}
                                            : List{"poll", Map{{"k", entries_from(log, state[consumer].integer())}}});
    if (event.f == "poll" && !log.is_null()) state.set(consumer, offset_in(log.list().back()) + 1);
    state.set("log", log);
    return true;
  };
  const Store store = {request, apply, {"send/0/2/0", "poll/0/1/k/*", "poll/0/1/k/*/0", "poll/0/1/k/*/1"}, {poll}};
  compare(store, {}, {.only = {"kafka"}}, [](const History&, const Calls& calls) {
    const auto operand = [](const Value& steps) { return steps.list()[0].list().back(); };
    WholeLog log;
    for (const Operation& each : not_failed(calls, "send"))
      log.appends.push_back({each, operand(each.argument()), each.ok() ? offset_in(operand(each.result())) : Value()});
    std::map<uint32_t, int64_t> positions;
    int64_t reached = 0;
    for (const Operation& each : calls) {
      const List entries = operand(each.completion->value)["k"].list();  // even if the poll failed
      log.reads.push_back(poll_of(each, positions[each.client], entries));
      if (entries.empty() || !each.ok()) continue;
      positions[each.client] = offset_in(entries.back()) + 1;
      reached = std::max(reached, offset_in(entries.back()));
    }
    return log.exists() && is_polled_up_to(log, reached);
  });
}

TEST(Damaged, Watches) {
  const auto request = [](Random& random, int unique) {
    if (random.one_in(2)) return call("watch", Map{{"from", 1 + int64_t{random.below(4)}}, {"until", 0}});
    return random.one_in(3) ? call("delete") : call("write", std::to_string(unique));
  };
  const auto apply = [](Value& log, Event& event) {
    event.value = event.f == "watch" ? Map{{"events", entries_from(log, event.value["from"].integer())}}
                                     : Map{{"revision", append_to(log, event.value)}};
    return true;
  };
  compare(
      {request, apply, {"write/revision", "delete/revision", "watch/events/*", "watch/events/*/0", "watch/events/*/1"}},
      run_of("watch"), {.only = {"watch"}},
      [](const History&, const Calls& calls) { return some_feed_explains(calls); });
}

Event etcd_request(Random& random, int unique) {
  if (random.one_in(3))
    return call(
        "range",
        Map{{"Range", Map{{"Start", "a"}, {"End", random.one_in(3) ? "" : "z"}, {"Limit", int64_t{random.below(2)}}}}});
  const Value key = random.one_in(2) ? "a" : "b";
  const Value step = random.one_in(3)
                         ? Map{{"Type", "delete-operation"}, {"Delete", Map{{"Key", key}}}}
                         : Map{{"Type", "put-operation"},
                               {"Put", Map{{"Key", key}, {"Value", Map{{"Value", std::to_string(unique)}}}}}};
  const List conditions(random.one_in(3), Map{{"Key", key}, {"ExpectedRevision", 2 * int64_t{random.below(2)}}});
  return call("txn", Map{{"Txn", Map{{"Conditions", conditions}, {"OperationsOnSuccess", List(1, step)}}}});
}

// The state holds the pairs of the keys "a" and "b", and a watch's response for each revision.
bool apply_to_etcd(Value& state, Event& event) {
  const Value asked = std::exchange(event.value, {}), &range = asked["Range"], &txn = asked["Txn"];
  const auto revision = [&] { return 1 + std::ssize(state["changes"].list()); };
  const auto fails = [&](const Value& test) {
    return test["ExpectedRevision"] != state[test["Key"].string()]["ModRevision"].integer();
  };
  if (event.f == "watch") {
    event.value.set("Responses", state["changes"].list());
  } else if (event.f == "range") {
    std::vector<Value> pairs = {state["a"], range["End"] == "z" ? state["b"] : Value()};
    std::erase(pairs, Value());
    if (range["Limit"] == 1 && pairs.size() > 1) pairs.pop_back();
    event.value.set("Range", Map{{"KVs", pairs}, {"Count", std::ssize(pairs)}});  // not checked at the limit
  } else if (std::ranges::any_of(txn["Conditions"].list(), fails)) {
    event.value.set("Txn", Map{{"Failure", true}});
  } else {
    const Value &step = txn["OperationsOnSuccess"].list()[0], &value = step["Put"]["Value"];
    const std::string& key = step[value.is_null() ? "Delete" : "Put"]["Key"].string();
    const bool deletes = value.is_null() && !state[key].is_null();
    event.value.set("Txn", Map{{"Results", List(1, value.is_null() ? Map{{"Deleted", int{deletes}}} : Map())}});
    const Value change = Map{{"Type", step["Type"]}, {"Key", key}, {"Value", value}, {"Revision", revision() + 1}};
    if (deletes || !value.is_null()) state.set("changes", with(state["changes"], Map{{"Events", List(1, change)}}));
    state.set(key, value.is_null() ? Value() : Map{{"Key", key}, {"Value", value}, {"ModRevision", revision()}});
  }
  event.value.set("Revision", revision());
  return true;
}

TEST(Damaged, Etcd) {
  const Store store = {etcd_request,
                       apply_to_etcd,
                       {"range/Revision", "range/Range", "range/Range/KVs/*", "range/Range/KVs/*/Key",
                        "range/Range/KVs/*/Value", "range/Range/KVs/*/ModRevision", "txn/Revision",
                        "txn/Txn/Results/0/Deleted", "watch/Responses/*", "watch/Responses/*/Events/0/Key",
                        "watch/Responses/*/Events/0/Revision", "watch/Responses/*/Events/0/Value/Value"},
                       {call("watch", Map{{"Watch", Map{{"Key", ""}, {"WithPrefix", true}, {"Revision", 1}}}})},
                       [](const Value& answer, const Value& recorded) {
                         return answer["Responses"].is_list() &&
                                begins_with(answer["Responses"], recorded["Responses"]);
                       }};
  compare(store, {}, {.only = {"etcd"}}, [&](const History& history, const Calls& calls) -> std::optional<bool> {
    if (has_execution(store, calls)) return true;
    // Unanswered writes need not fit together, and the store may not have been empty at first.
    const bool certain =
        std::ranges::all_of(calls, &Operation::ok) && check(history, "etcd").verdict != Verdict::kUnknown;
    return certain ? std::optional(false) : std::nullopt;
  });
}

}  // namespace
}  // namespace checkers::damaged

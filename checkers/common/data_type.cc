#include "checkers/data_type.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>
#include <span>
#include <utility>

#include "checkers/base/spelling.h"
#include "checkers/explain.h"
#include "checkers/formats/events/intervals.h"
#include "checkers/formats/syntax/value_ids.h"

namespace checkers {
namespace {

using Names = std::set<std::string_view>;

struct Row {
  std::string_view data_type;
  std::vector<std::string_view> operations;
  // Unless this list is empty, the history must contain at least one of the operations listed here.
  std::vector<std::string_view> one_of = {};
};

const Row kRows[] = {
    {"register", {"read", "write"}, {"write"}},
    {"cas-register", {"read", "write", "cas"}, {"cas"}},
    {"mutex", {"acquire", "release", "lock", "unlock"}},
    {"kv", {"get", "put", "append"}},
    {"queue", {"enqueue", "dequeue", "drain"}},
    {"stack", {"push", "pop", "peek"}, {"push"}},
    {"unique-ids", {"generate"}},
    {"echo", {"echo"}},
    {"set", {"add", "read"}, {"add"}},  // by_values() decides between set and counter
    {"set", {"broadcast", "read"}, {"broadcast"}},
    {"bank", {"transfer", "read"}, {"transfer"}},
};

template <typename List>
bool contains(const List& list, std::string_view item) {
  return std::find(list.begin(), list.end(), item) != list.end();
}

std::string_view guess_by_names(const Names& seen) {
  for (const Row& row : kRows) {
    const auto in = [](const std::vector<std::string_view>& list) {
      return [&list](std::string_view f) { return contains(list, f); };
    };
    if (std::all_of(seen.begin(), seen.end(), in(row.operations)) &&
        (row.one_of.empty() || std::any_of(seen.begin(), seen.end(), in(row.one_of))))
      return row.data_type;
  }
  const auto writes = [](std::string_view f) { return key_value_verb(f) != KeyValueVerb::kGet; };
  const auto is_verb = [](std::string_view f) { return key_value_verb(f).has_value(); };
  return std::all_of(seen.begin(), seen.end(), is_verb) && std::any_of(seen.begin(), seen.end(), writes) ? "kv" : "";
}

bool is_client(const Event& event) { return event.process != kNemesisProcess; }

std::vector<std::string_view> operations_seen(const History& history) {
  std::vector<std::string_view> seen;  // a vector suffices, because there are only a few distinct names
  for (const Event& event : history.events) {
    if (is_client(event) && !contains(seen, event.f)) seen.push_back(event.f);
  }
  return seen;
}

// Returns a sample value of the operation `f`, from its first event of the given `type`. Completions with a null value
// are skipped. One sample suffices, because within a history all values of an operation have the same shape.
const Value& first_value(const History& history, std::string_view f, EventType type) {
  static const Value kNone;
  for (const Event& event : history.events) {
    if (event.type != type || event.f != f || !is_client(event)) continue;
    if (type == EventType::kInvoke || !event.value.is_null()) return event.value;
  }
  return kNone;
}

// Skips invocations without a value, such as a write of null that deletes its key.
const Value& first_argument(const History& history, std::string_view f) {
  const auto found = std::ranges::find_if(history.events, [f](const Event& event) {
    return event.type == EventType::kInvoke && event.f == f && is_client(event) && !event.value.is_null();
  });
  return found != history.events.end() ? found->value : first_value(history, f, EventType::kInvoke);
}

bool is_like(const Value& a, const Value& b) {
  return a.is_list() == b.is_list() && a.is_map() == b.is_map() && a.is_string() == b.is_string();
}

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
    if (!is_client(event) || !told || event.value.is_null()) continue;
    if (!event.value.is_list()) return &event.value;
    for (const Value& step : event.value.list()) {
      if (!is_step(step)) return &step;
      const std::string& f = step.list()[0].string();
      if (f != "r" && f != "read" && !contains(writes, f)) return &step;
    }
  }
  return nullptr;
}

// True if the transactions append to lists. The first step that writes or returns a value decides.
bool are_on_lists(const History& history) {
  for (const Event& event : history.events) {
    if (!is_client(event) || (event.type != EventType::kInvoke && event.type != EventType::kOk)) continue;
    for (const Value& step : event.value.list()) {
      if (!is_step(step)) return false;
      const std::string& f = step.list()[0].string();
      if (f != "r" && f != "read") return f == "append";
      if (step.list().size() > 2 && !step.list()[2].is_null()) return step.list()[2].is_list();
    }
  }
  return false;
}

// True if some process acquires a lock that it already holds.
bool taken_again_by_its_owner(const History& history) {
  std::set<std::pair<int64_t, std::string_view>> held;
  for (const Event& event : history.events) {
    if (!is_client(event)) continue;
    const bool acquires = event.f == "acquire" || event.f == "lock";
    if (acquires && event.type == EventType::kOk && !held.emplace(event.process, event.key).second) return true;
    if (!acquires && event.type == EventType::kInvoke) held.erase({event.process, event.key});
  }
  return false;
}

std::string in_words(const Value& value) { return excerpt(to_json(value)); }

// True if the invocation of a read has a real argument. Some programs pass 0, "" or [] as a mere placeholder.
bool asks_for_something(const Value& asked) {
  return asked.integer() != 0 || !asked.string().empty() || !asked.list().empty() || !asked.map().empty();
}

// True if both are lists, both are maps, or both are scalars. Null matches anything.
bool has_same_shape(const Value& a, const Value& b) {
  return a.is_null() || b.is_null() || (a.is_list() == b.is_list() && a.is_map() == b.is_map());
}

// Checks that a history's values fit the data type that was guessed from its operation names. The names alone can
// mislead: for example, a semaphore has the same operation names as a lock. Each unlike_…() function returns an empty
// string if the values fit. Otherwise it says how they differ, and which option overrides the guess.
class Shapes {
 public:
  Shapes(const History& history, DataType& data_type) : history_(history), data_type_(data_type) {}

  std::string unexpected_argument(const std::string& hint) const {
    data_type_.reads_have_argument = true;
    return "reads have an argument" + hint;
  }

  const Value& asked(std::string_view f) const { return first_value(history_, f, EventType::kInvoke); }
  const Value& answered(std::string_view f) const { return first_value(history_, f, EventType::kOk); }

  // Says why the history's values do not fit a register, or returns an empty string if they fit. Looks only at the
  // first value of each kind of operation, because the history may be a sample that holds no more (see judge_packed()).
  std::string unlike_register(std::string_view read, std::string_view write) const {
    const Value &written = first_argument(history_, write), &shown = answered(read);
    if (!written.is_null() && !written.is_list() && shown.is_list())
      return "reads return lists, but writes do not write lists; pass --checker set-full to check them as a set of all "
             "writes";
    if (read == "read" ? !asked(read).is_null() : asks_for_something(asked(read)))
      return unexpected_argument("; pass --per-key to treat it as a key, or --model register to ignore it");
    if (!has_same_shape(written, shown)) {
      return fmt::format(
          "reads return a different type of value ({}) than writes write ({}); pass --model register to check them "
          "anyway",
          in_words(shown), in_words(written));
    }
    return "";
  }

  // Says why the values do not fit a plain lock, or returns an empty string. In a plain lock, an operation's value is
  // empty or is the name of the calling process.
  std::string unlike_mutex() const {
    constexpr std::string_view kHint = "; pass --model mutex to check it as a plain lock";
    // The name under which each process holds the lock. After a process has crashed, another process may take over its
    // name.
    std::map<int64_t, const Value*> name_of;
    for (const Event& event : history_.events) {
      if (!is_client(event)) continue;
      if (!event.fields[kOwnProcess].is_null())
        return fmt::format("an operation has no process, or overlaps another operation of its process{}", kHint);
      for (const char* field : {"fence", "token", "permits"}) {
        if (!event.fields[field].is_null())
          return fmt::format("the operations have a field {}, like those of a fenced lock or a semaphore{}", field,
                             kHint);
      }
      if (event.type == EventType::kInfo) name_of.erase(event.process);
      if (event.type == EventType::kInfo || event.type == EventType::kFail) continue;
      const auto [own, fresh] = name_of.emplace(event.process, &event.value);
      // The value true only says that the lock was acquired.
      if (event.value.is_null() || event.value.boolean()) continue;
      const auto shares = [&](const auto& other) {
        return other.first != event.process && *other.second == event.value;
      };
      const bool is_name = (event.value.is_string() || event.value.is_int()) && *own->second == event.value &&
                           !(fresh && std::any_of(name_of.begin(), name_of.end(), shares));
      if (!is_name) {
        return fmt::format(
            "an operation has the value {}, which does not name the lock's holder, so this may be a fenced lock or a "
            "semaphore{}",
            in_words(event.value), kHint);
      }
    }
    return "";
  }

  std::string unlike_counter() const {
    return asks_for_something(asked("read")) ? unexpected_argument("; pass --checker counter to ignore it") : "";
  }

  std::string unlike_set(std::string_view add) const {
    const Value &added = asked(add), &shown = answered("read");
    if (added.is_null() || added.is_map() || !(shown.is_list() || shown.is_null()) ||
        (add == "add" && added.is_int() && shown.is_null()))
      return "the values fit neither a counter nor a set; choose a checker with --checker";
    if (!shown.list().empty() && !is_like(shown.list().front(), added))
      return "reads return a different type of element than was added; pass --checker set-full to check them anyway";
    if (asks_for_something(asked("read")) && !(asked("read") == shown))
      return unexpected_argument(", which may select a part of the set; pass --checker set-full to ignore it");
    if (const Value* twice = added_and_listed_twice(add))
      return fmt::format("{} is added twice and appears twice in a read, so this may be a multiset or a log",
                         in_words(*twice));
    return "";
  }

  std::string unlike_queue() const {
    const Value &put = asked("enqueue"), &drained = answered("drain");
    for (const Value& out : {answered("dequeue"), drained.list().empty() ? drained : drained.list().front()}) {
      if (!put.is_null() && !out.is_null() && !(out == Value(List{})) && !is_like(put, out)) {
        return fmt::format(
            "dequeues return a different type of value ({}) than was enqueued ({}); pass --checker queue to check them "
            "anyway",
            in_words(out), in_words(put));
      }
    }
    return "";
  }

  std::string unlike_bank() const {
    if (!asked("transfer").is_map() && !asked("transfer").is_list())
      return "transfers name no accounts; pass --checker bank to check only the reads";
    if (asks_for_something(asked("read")) && !(asked("read") == answered("read")))
      return unexpected_argument(", which may select some of the accounts; pass --checker bank to ignore it");
    return "";
  }

  std::string unlike_ids() const {
    const auto is_answer = [](const Event& event) { return is_client(event) && event.type == EventType::kOk; };
    const bool any = std::any_of(history_.events.begin(), history_.events.end(), is_answer);
    return any && answered("generate").is_null() ? "no response has an id as its value" : "";
  }

 private:
  const Value* added_and_listed_twice(std::string_view add) const {
    // Per key: the values that were added, and the values that were added more than once.
    std::map<std::string_view, ValueIds> added, again;
    for (const Event& event : history_.events) {
      if (!is_client(event)) continue;
      if (event.f == add && (event.type == EventType::kOk || event.type == EventType::kInfo)) {
        ValueIds& ids = added[event.key];
        (ids.find(event.value) == kNoNumber ? ids : again[event.key]).id(event.value);
      }
    }
    for (const Event& event : history_.events) {
      const auto repeated = again.find(event.key);
      if (event.f != "read" || event.type != EventType::kOk || repeated == again.end()) continue;
      std::set<uint32_t> listed;
      for (const Value& element : event.value.list()) {
        const uint32_t id = repeated->second.find(element);
        if (id != kNoNumber && !listed.insert(id).second) return &element;
      }
    }
    return nullptr;
  }

  const History& history_;
  DataType& data_type_;
};

// Looks at the history's values to correct or reject `data_type`, the data type that was guessed from the operation
// names.
DataType by_values(const History& history, const Names& seen, DataType data_type) {
  const Shapes shapes(history, data_type);
  std::string& name = data_type.name;
  std::string unlike;
  if (seen.count("txn") > 0 ||
      std::any_of(seen.begin(), seen.end(), [&](std::string_view f) { return is_transaction(shapes.asked(f)); })) {
    const bool lists = are_on_lists(history);
    name = lists ? "list-append" : "multi-register";
    data_type.why += ", whose values are transactions";
    if (const Value* step = lists ? other_step(history, {"append"}) : other_step(history, {"w", "write"}))
      unlike = fmt::format("{} is not a step of a {}", to_json(*step), name);
  } else if (name == "register" || name == "cas-register") {
    unlike = shapes.unlike_register("read", "write");
  } else if (name == "mutex") {
    unlike = shapes.unlike_mutex();
    if (unlike.empty() && taken_again_by_its_owner(history)) {
      name = "reentrant-mutex";
      data_type.why += ", and a process acquires a lock that it already holds";
    }
  } else if (name == "kv") {
    const Value& put = shapes.asked("put");
    // Only the model of key-value stores knows this word for a missing key.
    const bool plain = shapes.answered("get").string() != "ErrNoKey";
    if (plain && seen.size() == seen.count("get") + seen.count("put") && !put.is_null() && !put.is_string())
      name = "register";
    if (name == "register" || asks_for_something(shapes.asked("get"))) unlike = shapes.unlike_register("get", "put");
  } else if (name == "set" && shapes.asked("add").is_int() && shapes.answered("read").is_int()) {
    name = "counter";
    unlike = shapes.unlike_counter();
  } else if (name == "set") {
    unlike = shapes.unlike_set(seen.count("add") > 0 ? "add" : "broadcast");
  } else if (name == "queue") {
    unlike = shapes.unlike_queue();
  } else if (name == "bank") {
    unlike = shapes.unlike_bank();
  } else if (name == "unique-ids") {
    unlike = shapes.unlike_ids();
  } else if (name.empty()) {
    data_type.why += "; choose what to check with --checker or --model";
  }
  if (!unlike.empty()) return {"", data_type.why + ", but " + unlike, data_type.reads_have_argument};
  return data_type;
}

// Recognizes the two kinds of history whose `txn` is not a list of reads and writes. Returns "" for all others.
std::string kafka_or_etcd(const History& history, const Names& seen) {
  for (const std::string_view f : {"send", "poll", "txn", "range", "watch"}) {
    if (!seen.contains(f)) continue;
    const Value& asked = first_value(history, f, EventType::kInvoke);
    if (asked["Txn"].is_map() || asked["Range"].is_map() || asked["Watch"].is_map()) return "etcd";
    if (asked.list().empty() || asked.list()[0].list().empty()) continue;
    if (const std::string& step = asked.list()[0].list()[0].string(); step == "send" || step == "poll") return "kafka";
  }
  return "";
}

// Translates a workload's name to the name of the data type that it tests, such as "append" to "list-append".
std::string data_type_of_run(const std::string& workload) {
  if (workload == "append") return "list-append";
  return workload == "txn-register" ? "multi-register" : workload;
}

}  // namespace

DataType data_type_of(const History& history, const std::string& model) {
  return data_type_of(history, model.empty() ? operations_seen(history) : std::vector<std::string_view>(), model);
}

DataType data_type_of(const History& history, const std::vector<std::string_view>& names, const std::string& model) {
  // The data type "queue" promises no order, but the model of that name does.
  if (!model.empty()) return {model == "queue" ? "fifo-queue" : model, "it was chosen with --model"};
  if (!history.test.workload.empty())
    return {data_type_of_run(history.test.workload), "the history's first line names the workload"};
  const Names seen(names.begin(), names.end());
  if (seen.empty()) return {"", "it has no operations"};
  const std::string why =
      "the history has operations named " + join(std::vector<std::string>(seen.begin(), seen.end()));
  if (std::string name = kafka_or_etcd(history, seen); !name.empty()) return {std::move(name), why};
  return by_values(history, seen, {std::string(guess_by_names(seen)), why});
}

std::string other_than(std::string_view data, const History& history, const DataType& data_type) {
  const std::string& workload = history.test.workload;
  const std::string is = workload.empty() ? data_type.name : data_type_of_run(workload);
  if (is.empty() || is == data) return "";
  return fmt::format("not checked: this checker does not apply to this kind of history, {}{}", is,
                     workload.empty() ? ": " + data_type.why : "");
}

}  // namespace checkers

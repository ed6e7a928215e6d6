// The data types that proofs and stories know.
#include <fmt/format.h>

#include <algorithm>
#include <cctype>
#include <set>

#include "checkers/datatypes/register_writes.h"
#include "checkers/datatypes/semantics.h"

namespace checkers {
namespace types {
namespace {

// A list that a read returns has the siblings.
struct Register : Semantics {
  Access access(const Operation&) const override { return Access::kReplace; }
  std::optional<bool> reflects(const Operation& read, const Operation& write) const override {
    const Value &shown = read.result(), &value = new_value(write);
    if (shown.is_map()) return {};
    return shown.is_list() ? std::ranges::count(shown.list(), value) > 0 : !value.is_null() && shown == value;
  }
  Text argument(const Operation& write) const override {
    return is_cas(write) ? Text(" from {} to {}", *value_required(write), new_value(write))
                         : Text(" of {}", write.argument());
  }
  Words request(const Operation& write) const override {
    return is_cas(write) ? fmt::format("replaces {} with {}", plain_text(*value_required(write)), name(write))
                         : Semantics::request(write);
  }
};

// The deletion of a register. A read of no value does not show which deletion it has seen.
struct Deletion : Semantics {
  Text argument(const Operation&) const override { return ""; }
  Words target(const Operation& deletion) const override {
    return deletion.key().empty() ? "" : fmt::format(" of \"{}\"", excerpt(deletion.key()));
  }
  Words name(const Operation&) const override { return "deletion"; }
  Words noun(const Operation&) const override { return "deletion"; }
  Words request(const Operation&) const override { return "deletes the key"; }
};

// A cart or a set.
struct Items : Semantics {
  Access access(const Operation& write) const override {
    return write.is(Op::kRemove) ? Access::kRemove : Access::kInsert;
  }
  std::optional<bool> reflects(const Operation& read, const Operation& write) const override {
    const std::vector<std::string> tags = tags_of(write);
    if (!read.result().is_list() || (tags.empty() && write.result()["removed"].is_list())) return {};
    const auto is_it = [&](const Value& entry) {
      if (item_of(write).empty()) return entry == write.argument();
      if (tags.empty() || entry["tags"].is_null())
        return (entry.is_string() ? entry : item_of(entry)).string() == item_of(write);
      bool found = false;
      for_each_tag(entry, [&](const std::string& tag, int64_t) { found |= std::ranges::count(tags, tag) > 0; });
      return found;
    };
    return std::ranges::any_of(read.result().list(), is_it) != write.is(Op::kRemove);
  }
  Text argument(const Operation& write) const override {
    const Value& value = write.argument();
    if (!item_of(value).is_string()) return Semantics::argument(write);
    std::vector<Text> details;
    if (value["quantity"].is_int()) details.emplace_back(Text("quantity {}", value["quantity"]));
    if (value["tag"].is_string()) details.emplace_back("unique tag " + excerpt(value["tag"].string()));
    return Text(" of {}{}", item_of(value), details.empty() ? "" : Text(" ({})", joined(details)));
  }
  Text outcome(const Operation& write) const override {
    const Value& tags = write.result()["removed"];
    if (!tags.is_list()) return Semantics::outcome(write);
    return (tags.list().empty() ? ", which found nothing to remove"
                                : Text(", which removed the additions tagged {}", tags)) +
           Semantics::outcome(write);
  }
  Words name(const Operation& write) const override {
    const Value &value = write.argument(), &quantity = value["quantity"];
    Words item = item_of(write).empty() ? plain_text(value) : excerpt(item_of(write));
    // A member such as "rich" would read as a word of the sentence.
    if (value["member"].is_string() && std::isdigit(static_cast<unsigned char>(item[0])) == 0) item = '"' + item + '"';
    if (write.is(Op::kRemove)) return "removal of " + item;
    if (quantity.integer() < 0) return fmt::format("decrease of {} by {}", item, to_json(quantity).substr(1));
    return quantity.is_int() ? fmt::format("{} x {}", quantity.integer(), item) : item;
  }
  Words request(const Operation& write) const override {
    return (write.is(Op::kRemove) ? "requests the " : takes_away(write) ? "requests a " : "adds ") + name(write);
  }
};

// Jepsen's sets of integers have the same additions, and their reads do show which.
struct Counter : Items {
  Access access(const Operation&) const override { return Access::kIncrement; }
  Words name(const Operation& write) const override { return fmt::format("{:+}", write.argument().integer()); }
};

// A read returns the records, or [offset, record] pairs.
struct Log : Semantics {
  Access access(const Operation&) const override { return Access::kInsert; }
  std::optional<bool> reflects(const Operation& read, const Operation& write) const override {
    if (!read.result().is_list()) return {};
    return std::ranges::any_of(read.result().list(), [&](const Value& each) {
      return each == write.argument() || (!each.list().empty() && each.list().back() == write.argument());
    });
  }
  Words answer(const Operation& write, const Words& key) const override {
    const Value& offset = write.field("offset");
    return offset.is_int() ? fmt::format("gets OK: {} is at offset {}", name(write), offset.integer())
                           : Semantics::answer(write, key);
  }
};

struct Kafka : Semantics {
  static bool names_log(const Value& sent) { return sent["key"].is_string() && !sent["msg"].is_null(); }
  Text argument(const Operation& operation) const override {
    const Value& value = operation.argument();
    if (names_log(value)) return Text(" of message {} to log {}", value["msg"], value["key"]);
    std::vector<Words> logs;
    for (const auto& [log, offset] : value.map())
      logs.push_back(
          fmt::format("log \"{}\"{}", log, operation.is(Op::kPoll) ? " from offset " + to_json(offset) : ""));
    return (logs.empty() || operation.is(Op::kSend) ? Semantics::argument(operation) : " of " + excerpt(join(logs))) +
           (operation.is(Op::kAssign) ? ", which fetches the committed offsets" : "");
  }
  Words request(const Operation& operation) const override {
    const Value& value = operation.argument();
    if (names_log(value))
      return fmt::format("sends message {} to log \"{}\"", plain_text(value["msg"]), plain_text(value["key"]));
    return operation.is(Op::kPoll) && value.is_map() ? "polls these logs from these offsets: " + name(operation)
                                                     : Semantics::request(operation);
  }
  Words answer(const Operation& operation, const Words& key) const override {
    const Value& pairs = operation.result()[key];
    if (!pairs.is_list()) return Semantics::answer(operation, key);
    return fmt::format("gets these [offset, message] pairs of log \"{}\": {}", excerpt(key), plain_text(pairs));
  }
};

struct Queue : Semantics {
  Access access(const Operation&) const override { return Access::kOffer; }
  // What became of the elements around a lost one.
  Words remark(Anomaly anomaly, const Others& cited, const Others& all) const override {
    if (anomaly != Anomaly::kLostElement) return "";
    const Operation& lost = *cited.front();
    std::set<std::string> returned;
    int64_t in_doubt = 0;
    for (const Operation* each : all) {
      if (each->is(Op::kEnqueue) || each->failed()) continue;
      in_doubt += !each->ok();
      returned.insert(plain_text(each->result()));
      for (const Value& element : each->result().list()) returned.insert(plain_text(element));
    }
    const Operation *before = nullptr, *after = nullptr;
    for (const Operation* each : all) {
      if (!each->is(Op::kEnqueue) || !each->ok()) continue;
      if (each->invoked < lost.invoked) before = each;
      if (each->invoked > lost.invoked && after == nullptr) after = each;
    }
    std::vector<std::string> sentences;
    for (const Operation* each : {before, after}) {
      if (each == nullptr) continue;
      sentences.push_back(
          fmt::format("The element enqueued just {} it, {}, {}.", each == before ? "before" : "after", name_of(*each),
                      returned.contains(plain_text(each->argument())) ? "was dequeued" : "was never dequeued either"));
    }
    if (in_doubt == 0)
      sentences.emplace_back("No dequeue timed out, so no client can have taken the element without knowing.");
    return join(sentences, " ");
  }
};

struct Transactions : Semantics {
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

// A register whose changes are answered with their revisions.
struct Revisions : Register {
  Text argument(const Operation& change) const override { return Semantics::argument(change); }
  Words answer(const Operation& change, const Words&) const override {
    return "gets OK, with revision " + to_json(change.result()["revision"]);
  }
  // Which of two changes with one revision the watches delivered.
  Words remark(Anomaly anomaly, const Others& cited, const Others& all) const override {
    if (anomaly != Anomaly::kSharedRevision || &semantics_of(*cited.back()) != this) return "";
    const Value& revision = cited.front()->result()["revision"];
    std::set<std::string> delivered;
    for (const Operation* each : all) {
      for (const Value& event : each->result()["events"].list()) {
        if (const List& pair = event.list(); pair.size() == 2 && pair[0] == revision)
          delivered.insert(pair[1].is_null() ? "a deletion" : "the write of " + plain_text(pair[1]));
      }
    }
    if (delivered.size() != 1) return "";
    return fmt::format(
        "At revision {}, watches delivered only {}, as if the other change had been acknowledged but not applied.",
        plain_text(revision), *delivered.begin());
  }
};

struct Watches : Semantics {
  Words request(const Operation& watch) const override {
    return "watches from revision " + to_json(watch.argument()["from"]);
  }
  Words answer(const Operation& watch, const Words&) const override {
    std::vector<std::string> events;
    for (const Value& event : watch.result()["events"].list()) {
      if (const List& pair = event.list(); pair.size() == 2)
        events.push_back(
            fmt::format("{} ({})", plain_text(pair[0]), pair[1].is_null() ? "deleted" : plain_text(pair[1])));
    }
    std::string text =
        events.empty() ? "no event" : (events.size() == 1 ? "revision " : "revisions ") + excerpt(all_of(events));
    if (const Value& oldest = watch.result()["compacted"]; oldest.is_int())
      text += fmt::format("; the store says that its history now begins at revision {}", oldest.integer());
    return "gets " + text;
  }
};

struct Lock : Semantics {
  Text argument(const Operation& each) const override {
    return each.argument().is_null() ? "" : Text(" with owner id {}", each.argument());
  }
  Words request(const Operation& each) const override { return each.f() + "s the lock" + argument(each).str(); }
};

struct Bank : Semantics {
  Words request(const Operation& transfer) const override {
    const Value& value = transfer.argument();
    return fmt::format("transfers {} from account {} to account {}", plain_text(value["amount"]),
                       plain_text(value["from"]), plain_text(value["to"]));
  }
};

// Echoes and unique ids. Their workloads file all requests under a key that means nothing.
struct Service : Semantics {
  Text argument(const Operation&) const override { return " request"; }
  Words target(const Operation&) const override { return ""; }
  Words request(const Operation& each) const override {
    return each.is(Op::kEcho) ? "requests an echo of " + excerpt(to_json(each.argument())) : "requests an id";
  }
  Words answer(const Operation& each, const Words&) const override { return "gets " + excerpt(to_json(each.result())); }
};

struct Election : Semantics {
  Words shown(const Operation& read, const std::vector<Words>&) const override {
    const Value& leader = read.result()["leader"];
    return fmt::format("{} in term {}", leader.is_null() ? "no leader" : plain_text(leader),
                       read.result()["term"].integer());
  }
};

template <typename Type>
const Type kOne;

}  // namespace
}  // namespace types

const Semantics& semantics_of(const Operation& operation) {
  using types::kOne;
  const Value &argument = operation.argument(), &result = operation.result();
  if (operation.is(Op::kWrite, Op::kDelete) && result["revision"].is_int()) return kOne<types::Revisions>;
  if (operation.is(Op::kDelete) && argument.is_null() && result.is_null()) return kOne<types::Deletion>;
  if (is_cas(operation) || (operation.is(Op::kWrite) && !argument.is_list())) return kOne<types::Register>;
  if (operation.is(Op::kAdd) && argument.is_int()) return kOne<types::Counter>;
  if (operation.is(Op::kAdd, Op::kRemove)) return kOne<types::Items>;
  if (operation.is(Op::kAppend)) return kOne<types::Log>;
  if (operation.is(Op::kSend, Op::kPoll, Op::kAssign)) return kOne<types::Kafka>;
  if (operation.is(Op::kEnqueue)) return kOne<types::Queue>;
  if (operation.is(Op::kTxn)) return kOne<types::Transactions>;
  if (operation.is(Op::kWatch) && argument["from"].is_int()) return kOne<types::Watches>;
  if (operation.is(Op::kAcquire, Op::kRelease)) return kOne<types::Lock>;
  if (operation.is(Op::kTransfer) && argument["amount"].is_int()) return kOne<types::Bank>;
  if (operation.is(Op::kEcho, Op::kGenerate)) return kOne<types::Service>;
  if (operation.is(Op::kRead) && result["term"].is_int()) return kOne<types::Election>;
  return kOne<Semantics>;
}

std::optional<Value> value_written(const Operation& operation) {
  return access_of(operation) == Access::kReplace ? std::optional(new_value(operation)) : std::nullopt;
}

std::optional<Value> value_required(const Operation& operation) {
  return is_cas(operation) ? std::optional(operation.argument().list()[0]) : std::nullopt;
}

std::vector<std::string> tags_of(const Operation& write) {
  std::vector<std::string> tags;
  if (write.is(Op::kAdd) && write.argument()["tag"].is_string()) tags.push_back(write.argument()["tag"].string());
  for (const Value& tag : write.result()["removed"].list()) tags.push_back(tag.string());
  return tags;
}

bool takes_away(const Operation& write) { return write.is(Op::kRemove) || write.argument()["quantity"].integer() < 0; }

bool is_requested_as(const Operation& operation, std::string_view message_type) {
  return message_type == operation.f() || (operation.is(Op::kAdd) && op_named(message_type) == Op::kBroadcast);
}

}  // namespace checkers

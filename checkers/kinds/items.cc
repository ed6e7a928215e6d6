// Carts and sets: clients add items to a key, and remove them. A set is a cart without quantities.
#include <fmt/format.h>

#include <algorithm>
#include <cctype>
#include <map>
#include <set>

#include "checkers/formats/syntax/value_ids.h"
#include "checkers/kinds/shared.h"
#include "checkers/quorum_reads/quorum_reads.h"
#include "checkers/semantics/kind_rules.h"
#include "checkers/semantics/semantics.h"

namespace checkers::kinds {
namespace {

struct ItemChange : Semantics {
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

const Semantics& describe_on_items(const Operation& operation) {
  if (operation.is(Op::kAdd, Op::kRemove, Op::kBroadcast, Op::kWrite)) return kSemantics<ItemChange>;
  return kSemantics<Semantics>;
}

void promise_items(Collection collection, const PromiseLimits& limits, Promises& promises) {
  using enum Promise::Status;
  const bool is_set = collection == Collection::kSet;
  const bool union_merge = promises.store.merges_by_union();
  const bool last_write_wins = promises.store.merges_by_time();
  const std::string bag = is_set ? "set" : "cart";
  const std::string item = is_set ? "member" : "item";
  promises.lost_additions =
      last_write_wins
          ? Promise{bag, kExpected,
                    "acknowledged additions may be lost: last-write-wins keeps one of two concurrent " + bag +
                        "s; losses are counted, and a loss without a conflicting write is a violation"}
      : !promises.finals_complete
          ? Promise{bag, kExpected, "final reads may miss acknowledged additions: " + limits.lag}
          : Promise{
                bag, kPromised,
                (is_set ? "an acknowledged addition is in the final set, unless a client may have removed that member"
                        : "an acknowledged addition is in the final cart unless a client may have removed "
                          "it") +
                    limits.of_writes};
  if (union_merge || last_write_wins) {
    promises.returned_items = {
        bag, kExpected,
        "removed " + item + "s may come back: the " +
            (union_merge ? "union of two " + bag + "s still contains what only one of them removed"
                         : bag + " that wins may be the one without the removal") +
            "; such cases are only counted, but coming back for any other reason is a violation"};
  } else if (!promises.finals_complete) {
    promises.returned_items = {bag, kExpected, "final reads may show removed " + item + "s: " + limits.lag};
  } else if (is_set && !promises.store.shows_ids) {
    promises.returned_items = {
        bag, kPromised,
        fmt::format("a removed element stays removed, if {}",
                    promises.strict ? "the store had already acknowledged all additions of that element"
                                    : "its additions had settled, the removal's answer says that it was found, or a "
                                      "settled read has shown it as gone") +
            limits.of_writes};
  } else {
    promises.returned_items = {
        bag, kPromised,
        "once a removal is acknowledged, the additions that it removed must not be in the final " + bag +
            limits.of_writes};
  }
  promises.honest_items = {
      bag, kPromised,
      std::string("every read shows only additions that a client attempted, each once and with the correct ") +
          (is_set ? "member" : "quantity")};
}

void allow_stale_items(const TestInfo&, const PromiseLimits&, Promises& promises) {
  if (!promises.store.merges_by_time()) return;
  promises.quorum_reads = {"quorum-reads", Promise::Status::kExpected,
                           "reads may miss acknowledged additions, because last-write-wins discards concurrent writes"};
}

bool may_undo_items(const Promises& promises) { return promises.merge != Guarantees().merge; }

std::vector<Promise> cart_promises(const TestInfo& test, const Promises& promises, const PromiseLimits&) {
  std::vector<Promise> rows = {promises.lost_additions, promises.returned_items, promises.honest_items};
  if (test.segregated_carts) {
    rows.push_back({"cart", Promise::Status::kNotJudged,
                    "whether a read returns a consistent snapshot of a cart: each item is a separate key, and is read "
                    "and checked separately"});
  }
  return rows;
}

std::vector<Promise> set_promises(const TestInfo& test, const Promises& promises, const PromiseLimits& limits) {
  std::vector<Promise> rows = cart_promises(test, promises, limits);
  if (promises.one_object.status == Promise::Status::kPromised) rows.push_back(promises.one_object);
  return rows;
}

const Value* added_and_listed_twice(const Samples& samples, std::string_view add) {
  // Per key: the values that were added, and the values that were added more than once.
  std::map<std::string_view, ValueIds> added, again;
  for (const Event& event : samples.history.events) {
    if (!is_of_client(event)) continue;
    if (event.f == add && (event.type == EventType::kOk || event.type == EventType::kInfo)) {
      ValueIds& ids = added[event.key];
      (ids.find(event.value) == kNoNumber ? ids : again[event.key]).id(event.value);
    }
  }
  for (const Event& event : samples.history.events) {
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

std::optional<Recognition> recognise_set(const Samples& samples) {
  const std::string_view add = samples.has("add") ? "add" : "broadcast";
  if (!samples.has(add) || !samples.has_only({add, "read"})) return std::nullopt;
  Recognition found{Recognition::kNames, "set"};
  const Value &added = samples.asked(add), &shown = samples.answered("read");
  if (added.is_null() || added.is_map() || !(shown.is_list() || shown.is_null()) ||
      (add == "add" && added.is_int() && shown.is_null())) {
    found.misfit = "the values fit neither a counter nor a set; choose a checker with --checker";
  } else if (added.is_list() && !shown.list().empty() && !is_like(shown.list().front(), added)) {
    found.misfit =
        "adds have several parts, and reads may return only one of them; pass --checker set-full to compare whole "
        "values";
  } else if (asks_for_something(samples.asked("read")) && !(samples.asked("read") == shown)) {
    return with_unexpected_argument(found,
                                    ", which may select a part of the set; pass --checker set-full to ignore it");
  } else if (const Value* twice = added_and_listed_twice(samples, add)) {
    found.misfit = fmt::format("{} is added twice and appears twice in a read, so this may be a multiset or a log",
                               in_words(*twice));
  }
  return found;
}

constexpr ValueForm kItem = {R"({"item": "a"})", names_item};
constexpr ValueForm kItems = {R"([{"item": "a"}])", [](const Value& value) {
                                return (value.is_list() || value.is_null()) &&
                                       std::ranges::all_of(value.list(), names_item);
                              }};

}  // namespace

KindRules cart() {
  return {.name = "cart",
          .describe = describe_on_items,
          .checkers = {"cart", "convergence", "quorum-reads", "quiet-writes"},
          .check_stale_reads = judge_cart_reads,
          .promises = cart_promises,
          .define_promises = [](const TestInfo&, const PromiseLimits& limits,
                                Promises& promises) { promise_items(Collection::kCart, limits, promises); },
          .adapt_promises = allow_stale_items,
          .may_undo_writes = may_undo_items,
          .readers = {"cart"},
          .shapes = {{" add remove ", kItem}, {" read ", kAnything, kItems}},
          .collection = Collection::kCart,
          .replicated = true};
}

KindRules set() {
  return {
      .name = "set",
      .describe = describe_on_items,
      .checkers = {"set", "convergence", "strong-set", "quorum-reads", "quiet-writes"},
      .check_stale_reads = judge_cart_reads,
      .promises = set_promises,
      .define_promises =
          [](const TestInfo& test, const PromiseLimits& limits, Promises& promises) {
            promises.one_object = {
                "strong-set", status_of_one_object(test),
                "each addition, removal and read takes effect atomically between its invocation and its completion" +
                    limits.of_writes};
          },
      .adapt_promises =
          [](const TestInfo& test, const PromiseLimits& limits, Promises& promises) {
            promise_items(Collection::kSet, limits, promises);
            allow_stale_items(test, limits, promises);
          },
      .may_undo_writes = may_undo_items,
      .recognise = recognise_set,
      .imported = {{"set", {"set-full"}, FirstValue::kKeepsElements, Holds::kWithoutFaults}},
      .readers = {"set", "set-full", "strong-set"},
      .shapes = {{" add broadcast write ", kSomething, kUnread}, {" read remove "}},
      .collection = Collection::kSet,
      .replicated = true};
}

}  // namespace checkers::kinds

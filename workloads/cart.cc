// The workloads `cart` and `set`; a set is a cart without quantities. Each addition has a unique tag, session:seq. A
// removal lists the tags of the additions to remove, as far as the client knows them from its own reads and additions.
// If a removal lists no tags, the node first reads the cart to find them.
#include <algorithm>
#include <iterator>
#include <map>
#include <set>
#include <string_view>
#include <utility>

#include "checkers/semantics/entries.h"
#include "workloads/common.h"
#include "workloads/key_log.h"
#include "workloads/key_pool.h"
#include "workloads/kind_usage.h"
#include "workloads/memory.h"

namespace workloads {
namespace {

using checkers::EventType;
using checkers::Map;
using checkers::Value;

constexpr int kReadPercent = 25;
constexpr int kRemovePercent = 20;
// With at most this many different items, the workload removes more often (kRemovePercentOfFew). Carts then sometimes
// become empty, which leaves a tombstone.
constexpr int kFewItems = 3;
constexpr int kRemovePercentOfFew = 45;
constexpr int kObservedPercent = 65;  // share of the removals that list the additions to remove, if any are known
constexpr int kNegativePercent = 10;  // share of the additions with a quantity of -1
// The percentage of additions that add a never-used member. It applies only if the store's reads return no tags (ids of
// additions), because then adding a member again would hide the loss of its earlier addition.
constexpr int kUniquePercent = 50;
constexpr uint64_t kLargestQuantity = 3;

struct Style {
  Operation::Kind kind;
  const char* prefix;  // the prefix of the keys
  const char* item;    // the name of the field that holds an item
  bool quantities;
  std::vector<std::string_view> items;
};
const Style kCart = {
    Operation::Kind::kCart, "cart", "item", true, {"apples", "bread", "eggs", "milk", "rice", "salt", "soap", "tea"}};
// Sets draw from more values than carts do, so that fewer additions repeat a member. The loss of a repeated addition is
// harder to detect.
const Style kSet = {Operation::Kind::kSet, "set", "member", false, {"ada",     "alan",   "anita",  "barbara", "dennis",
                                                                    "donald",  "edsger", "fran",   "grace",   "jim",
                                                                    "john",    "ken",    "leslie", "lynn",    "nancy",
                                                                    "niklaus", "radia",  "rich",   "shafi",   "tony"}};

class Cart : public Workload {
 public:
  Cart(const Style& style, const Load& load)
      : style_(style),
        segregated_(style.kind == Operation::Kind::kCart && load.layout == CartLayout::kSegregated),
        tags_(load.tags),
        shop_(style.items.begin(), style.items.begin() + items_of(style, load.shape)),
        remove_percent_(shop_.size() <= kFewItems ? kRemovePercentOfFew : kRemovePercent),
        pool_(KeyPool::shaped({.prefix = style.prefix}, load)),
        items_(shop_.begin(), shop_.end()) {}

  Operation next(int64_t process, Random& random) override {
    const KeyPool::Pick pick = pool_.pick(random);
    Operation operation = bind(process, draw(process, pick, random));
    if (pick.last) views_.forget_key(pick.key);
    return operation;
  }

  Operation bind(int64_t process, Operation operation) override {
    const std::string_view f = operation.f;
    keys_.note(operation.key);
    if (segregated_ && f != "read") items_.insert(operation.value[style_.item].string());
    lay_out(operation);
    // Creates the process's view of the cart if there is none. Reads need one too, to store their result.
    View& view = views_.of(process, operation.key);
    if (f == "add") {
      operation.session = session_of(process);
      operation.seq = ++view.seq;
      operation.value.set("tag", operation.session + ":" + std::to_string(operation.seq));
    } else if (operation.has_observed) {
      Tags* const known = view.find(operation.value[style_.item].string());
      // Minimizing a schedule may have dropped the operations from which the process learned the item's tags (ids of
      // additions). The removal is then sent without tags, and the node looks them up.
      operation.has_observed = known != nullptr;
      if (operation.has_observed) operation.observed = known->all();
    }
    return operation;
  }

  void completed(int64_t process, const Operation& operation, EventType outcome, const Value& value) override {
    pool_.completed(operation, outcome);
    if (outcome == EventType::kInfo) return views_.forget_process(process);
    View* view = views_.find(process, operation.key);
    if (view == nullptr) return;
    // A failed addition's sequence number is not reused, so that each id (session:seq) belongs to only one addition.
    if (outcome == EventType::kFail) return;
    const std::string_view f = operation.f;
    if (f == "add") {
      view->tags_of(operation.value[style_.item].string()).more.push_back(operation.value["tag"].string());
    } else if (f == "remove") {
      forget_tags(*view, value[style_.item].string(), value["removed"]);
      if (!tags_) view->forget(operation.value[style_.item].string());
    } else if (f == "read") {
      view->tags.clear();
      for (const Value& line : value.list()) {
        const Value& tags = line["tags"];
        // Without tags the view has only the members, so that removals also meet old additions of other clients.
        if (!tags_ || !tags.map().empty() || !tags.list().empty())
          view->tags_of(line[style_.item].string()).read = tags;
      }
    }
  }

  std::vector<std::string> written_keys() const override { return keys_.keys(); }
  Operation final_read(const std::string& key) const override {
    Operation read = read_of(style_.kind, key, true);
    lay_out(read);
    return read;
  }
  // Half of these keys become empty, which a store may treat differently.
  std::vector<Operation> early_removal(Random& random) override {
    const std::string key = pool_.pick_new(random).key;
    std::vector<Operation> operations = {add(key, random)};
    Operation removal = operation("remove", key, operations.front().value[style_.item].string());
    removal.has_observed = true;
    if (Operation other = add(key, random); random.chance(50) && other.value[style_.item] != removal.value[style_.item])
      operations.insert(operations.begin(), std::move(other));
    operations.push_back(std::move(removal));
    return operations;
  }
  std::optional<Operation> opposite_of(int64_t process, const Operation& write, Random& random) override {
    // After a key's last operation its sequence numbers are forgotten, so another addition would repeat a tag.
    if (views_.find(process, write.key) == nullptr) return std::nullopt;
    Operation opposite = write.f == "add" ? operation("remove", write.key, "") : add(write.key, random);
    opposite.value.set(style_.item, write.value[style_.item]);
    return opposite;
  }
  void leave_recent_keys_alone() override {
    for (const std::string& key : pool_.retire_recent()) views_.forget_key(key);
  }

 private:
  // The tags of one item that a process knows. Most are replaced by the next read before they are used, so those of a
  // read stay in the form that the read returned until then.
  struct Tags {
    std::string item;
    Value read = {};
    std::vector<std::string> more = {};  // these come after those of `read`

    std::vector<std::string>& all() {
      if (read.is_null()) return more;
      std::vector<std::string> all;
      all.reserve(read.map().size() + read.list().size() + more.size());
      for (const auto& [tag, quantity] : read.map()) all.push_back(tag);
      for (const Value& tag : read.list()) all.push_back(tag.string());
      std::move(more.begin(), more.end(), std::back_inserter(all));
      read = {};
      return more = std::move(all);
    }
  };

  // What a process knows of a cart: the result of the process's last read, plus what the process has added and removed
  // since.
  struct View {
    int64_t seq = 0;
    std::vector<Tags> tags;  // sorted by item; an item without known tags is left out

    auto place_of(const std::string& item) {
      if (tags.empty() || tags.back().item < item) return tags.end();  // a read lists its items in order
      return std::partition_point(tags.begin(), tags.end(), [&](const Tags& each) { return each.item < item; });
    }
    Tags* find(const std::string& item) {
      const auto place = place_of(item);
      return place != tags.end() && place->item == item ? &*place : nullptr;
    }
    Tags& tags_of(const std::string& item) {
      const auto place = place_of(item);
      return place != tags.end() && place->item == item ? *place : *tags.insert(place, Tags{item});
    }
    void forget(const std::string& item) {
      std::erase_if(tags, [&](const Tags& each) { return each.item == item; });
    }
  };

  static std::ptrdiff_t items_of(const Style& style, const Shape& shape) {
    const auto all = static_cast<int>(style.items.size());
    return shape.items == 0 ? all : std::clamp(shape.items, 1, all);
  }

  Operation draw(int64_t process, const KeyPool::Pick& pick, Random& random) {
    View& view = views_.of(process, pick.key);
    const auto dice = static_cast<int>(random.below(100));
    if (pick.only_read || (!pick.first && dice < kReadPercent && !pick.cold))
      return read_of(style_.kind, pick.key, false);
    if (!pick.first && dice >= kReadPercent && dice < kReadPercent + remove_percent_) {
      const bool observed = random.chance(kObservedPercent) || pick.cold;
      if (observed && !view.tags.empty()) return remove_observed(pick.key, view, random);
      // A removal that lists no tags (ids of additions) makes the node read the cart. So never send one to a "cold"
      // cart, which must stay unread until the end of the run.
      if (!pick.cold) return operation("remove", pick.key, some_item(random));
    }
    return add(pick.key, random);
  }

  void lay_out(Operation& operation) const {
    operation.segregated = segregated_;
    if (segregated_ && operation.f == "read") operation.items.assign(items_.begin(), items_.end());
  }

  std::string some_item(Random& random) const { return std::string(shop_[random.below(shop_.size())]); }

  Operation operation(const char* f, const std::string& key, const std::string& item) const {
    Operation operation;
    operation.kind = style_.kind;
    operation.f = f;
    operation.key = key;
    Map value;
    value.reserve(3);  // an addition also gets a quantity and a tag
    value.emplace_back(style_.item, item);
    operation.value = std::move(value);
    return operation;
  }

  Operation add(const std::string& key, Random& random) {
    std::string item = some_item(random);
    if (!tags_ && random.chance(kUniquePercent)) item += std::to_string(++unique_members_);
    Operation add = operation("add", key, item);
    if (style_.quantities) {
      const bool negative = random.chance(kNegativePercent);
      const auto quantity = static_cast<int64_t>(1 + random.below(kLargestQuantity));
      add.value.set("quantity", negative ? int64_t{-1} : quantity);
    }
    return add;
  }

  Operation remove_observed(const std::string& key, const View& view, Random& random) const {
    Operation remove = operation("remove", key, view.tags[random.below(view.tags.size())].item);
    remove.has_observed = true;
    return remove;
  }

  static void forget_tags(View& view, const std::string& item, const Value& removed) {
    Tags* const known = view.find(item);
    if (known == nullptr) return;
    std::vector<std::string>& tags = known->all();
    for (const Value& tag : removed.list()) std::erase(tags, tag.string());
    if (tags.empty()) view.forget(item);
  }

  const Style& style_;
  const bool segregated_;
  const bool tags_;
  const std::vector<std::string_view> shop_;  // the items from which operations choose at random
  const int remove_percent_;
  KeyPool pool_;
  std::set<std::string> items_;  // all items that a cart may hold: those of shop_, and any that a schedule added
  KeyLog keys_;
  Memory<View> views_;
  int64_t unique_members_ = 0;
};

}  // namespace

WorkloadInfo cart() {
  return {.name = "cart",
          .what =
              "shopping carts: add items, remove items, read the cart; additions must survive and removed items must "
              "not reappear",
          .data = Operation::Kind::kCart,
          .make = [](const Load& load) -> std::unique_ptr<Workload> { return std::make_unique<Cart>(kCart, load); },
          .removes = true,
          .ages = true};
}

WorkloadInfo set() {
  return {.name = "set",
          .what = "sets: add members, remove members, read all members",
          .data = Operation::Kind::kSet,
          .make = [](const Load& load) -> std::unique_ptr<Workload> { return std::make_unique<Cart>(kSet, load); },
          .removes = true,
          .ages = true};
}

namespace kinds {
namespace {

using checkers::List;
using checkers::Map;
using checkers::Value;

// Groups the additions that a cart holds by their items.
Answer read_additions(const Value& answer) {
  constexpr std::string_view kForm = R"(a list of {"item","quantity","tag"})";
  if (!answer.is_list() && !answer.is_null()) return expected_value(kForm, answer);
  std::map<std::string, std::map<std::string, int64_t>> items;
  for (const Value& addition : answer.list()) {
    const Value quantity = with_integers(addition["quantity"]);
    if (!addition["item"].is_string() || !addition["tag"].is_string() || !quantity.is_int() ||
        !std::in_range<int32_t>(quantity.integer()))
      return expected_value(kForm, addition);
    if (!items[addition["item"].string()].emplace(addition["tag"].string(), quantity.integer()).second)
      return expected_value("each addition once", addition);
  }
  List cart;
  for (const auto& [item, tags] : items) {
    int64_t sum = 0;
    for (const auto& [tag, quantity] : tags) sum += quantity;
    cart.emplace_back(
        Map{{"item", item}, {"quantity", std::max<int64_t>(0, sum)}, {"tags", Map(tags.begin(), tags.end())}});
  }
  return Value(std::move(cart));
}

Answer read_members(const Value& answer) {
  if (!answer.is_list() && !answer.is_null()) return expected_value("a list of strings", answer);
  List members;
  for (const Value& member : answer.list()) {
    if (!as_text(member).is_string()) return expected_value("a list of strings", answer);
    members.emplace_back(Map{{"member", as_text(member)}});
  }
  return Value(std::move(members));
}

bool parse_cart_addition(Words operands, Operation& addition) {
  const int64_t quantity = operands.size() == 2 ? number_in(operands[1]).value_or(0) : 0;
  if (quantity != 0) addition.value = Map{{"item", operands[0]}, {"quantity", quantity}};
  return quantity != 0;
}

// With `unseen`, a removal names no tags, and the node reads the key first.
bool parse_item(const char* field, Words operands, Operation& change) {
  change.has_observed = change.f == "remove" && !take_flag(operands, "unseen");
  if (operands.size() == 1) change.value = Map{{field, operands[0]}};
  return operands.size() == 1;
}
bool parse_cart_removal(Words operands, Operation& removal) { return parse_item("item", std::move(operands), removal); }
bool parse_member(Words operands, Operation& change) { return parse_item("member", std::move(operands), change); }

Words print_item(const Operation& change) {
  Words words = {checkers::item_of(change.value).string()};
  if (change.f == "remove" && !change.has_observed) words.emplace_back("unseen");
  if (change.f == "add" && change.value["quantity"].is_int()) words.push_back(to_json(change.value["quantity"]));
  return words;
}

// A table with a primary key refuses a member that its set already has.
bool probe_with_member(Operation& operation, bool must_be_new, Random& random) {
  constexpr uint64_t kFirstUnused = 1'000'000'000;
  if (!must_be_new) return true;
  if (operation.f == "add") operation.value.set("member", std::to_string(kFirstUnused + random.below(kFirstUnused)));
  return operation.f == "add";
}

void change_quietly(const QuietWrite& write, Operation& change) {
  change.f = write.takes_away ? "remove" : "add";
  change.has_observed = write.takes_away;
}

}  // namespace

KindUsage cart() {
  return {.operations = {{"add", "ITEM QUANTITY", parse_cart_addition, print_item},
                         {"remove", "ITEM [unseen]", parse_cart_removal, print_item},
                         read_form([](const Operation&, const Value& answer) { return read_additions(answer); })},
          .held = read_additions,
          .probe = Probe{[](Operation& operation, bool, Random&) { return operation.f == "add"; }},
          .write_quietly =
              [](const QuietWrite& write, Operation& change) {
                change_quietly(write, change);
                change.value.set("item", write.step == 0 ? "milk" : "flowers");
                if (!write.takes_away) change.value.set("quantity", 2);
              },
          .has_items = true,
          .has_tags = true};
}

KindUsage set() {
  return {.operations = {{"add", "MEMBER", parse_member, print_item},
                         {.f = "remove",
                          .operands = "MEMBER [unseen]",
                          .parse = parse_member,
                          .print = print_item,
                          .remark = whether_found},
                         read_form([](const Operation&, const Value& answer) { return read_members(answer); })},
          .argument = [](const Operation& operation) -> const Value& { return operation.value["member"]; },
          .held = read_members,
          .probe = Probe{.accepts = probe_with_member, .may_be_known = true},
          .write_quietly =
              [](const QuietWrite& write, Operation& change) {
                change_quietly(write, change);
                change.value.set("member", write.member);
              },
          .has_items = true,
          .has_strings = true};
}

}  // namespace kinds
}  // namespace workloads

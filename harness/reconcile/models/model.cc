#include "harness/reconcile/models/model.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <cmath>
#include <map>
#include <set>

#include "harness/reconcile/models/edit_model.h"

namespace harness::reconcile {

namespace {

// The amounts for increments. Some are too large for 16 bits or 32 bits, or for a float to hold exactly.
constexpr std::array<int64_t, 12> kAmounts = {
    1, 2, -1, 3, -2, 5, -100, 1, 70'001, 2147483649LL, -4294967299LL, 1'000'000'000'001LL};
constexpr std::string_view kMapPrefix = "map:";
constexpr size_t kDeepestMap = 4;

std::optional<Json> sorted_strings(const Json& value) {
  if (!is_list_of_strings(value)) return std::nullopt;
  Json sorted = value;
  std::sort(sorted.begin(), sorted.end());
  return sorted;
}

bool holds(const Json& list, const Json& element) { return std::find(list.begin(), list.end(), element) != list.end(); }

class CounterModel : public Model {
 public:
  CounterModel(const Rules& rules, bool grows_only) : amounts_(rules.amounts) {
    if (amounts_.empty()) amounts_.assign(kAmounts.begin(), kAmounts.end());
    if (grows_only)
      std::transform(amounts_.begin(), amounts_.end(), amounts_.begin(), [](int64_t n) { return std::abs(n); });
  }
  Json empty() const override { return 0; }
  std::string shape() const override { return "a number"; }
  // Converts whole numbers to integers, so 2.0 becomes 2. Fractions and numbers beyond 2^53 become doubles. Huge
  // numbers must not stay integers, because the JSON library treats the unsigned 2^64 - 1 as equal to -1.
  std::optional<Json> normalise(const Json& value) const override {
    if (!value.is_number()) return std::nullopt;
    const double number = value;
    return number == std::trunc(number) && std::abs(number) <= 0x1p53 ? Json(static_cast<int64_t>(number))
                                                                      : Json(number);
  }
  Json expected(const std::vector<Known>& known, const Json& /*shown*/) const override {
    int64_t total = 0;
    for (const Known& each : known) total += each.live ? each.update->operation["amount"].get<int64_t>() : 0;
    return total;
  }
  std::vector<Json> updates(const Json& /*shown*/, const Names& /*names*/) const override {
    std::vector<Json> all;
    for (const int64_t amount : amounts_) all.push_back({{"op", "increment"}, {"amount", amount}});
    return all;
  }

 private:
  std::vector<int64_t> amounts_;
};

// Whether the addition or the removal wins when an item is both added and removed. Also used for boolean flags, which
// behave like a set with one item.
enum class Bias { kGrowOnly, kAddWins, kRemoveWins, kRemovedForEver };

bool is_addition(const Json& operation) {
  const auto& op = operation["op"].get_ref<const std::string&>();
  return op == "add" || op == "enable";
}

bool supersedes_with(Bias bias, const Json& later) {
  return bias == Bias::kRemoveWins || (bias == Bias::kAddWins && !is_addition(later));
}

// Returns true if the item must be in the set, given `known`, the updates of that item. If both answers are allowed,
// returns `shown`, the replica's own answer.
bool is_present(Bias bias, const std::vector<Known>& known, bool shown) {
  Updates removals;
  bool added = false;
  bool removed = false;
  for (const Known& each : known) {
    const bool adds = is_addition(each.update->operation);
    removals[each.number] = !adds;
    (adds ? added : removed) |= each.live;
  }
  if (bias == Bias::kAddWins || bias == Bias::kGrowOnly) return added;
  if (!added || removed) return false;
  if (bias == Bias::kRemovedForEver) return true;
  // At this point, every removal of the item happened before some addition of it. Published remove-wins sets disagree
  // on this case. Some always contain the item. Others contain it only if one of the additions came after all removals.
  // Accept both answers.
  return shown || std::any_of(known.begin(), known.end(), [&removals](const Known& each) {
           return each.live && (removals & ~each.update->saw).none();
         });
}

class SetModel : public Model {
 public:
  explicit SetModel(Bias bias) : bias_(bias) {}
  Json empty() const override { return Json::array(); }
  std::string shape() const override { return "a list of strings"; }
  std::optional<Json> normalise(const Json& value) const override { return sorted_strings(value); }
  Json expected(const std::vector<Known>& known, const Json& shown) const override {
    std::map<std::string_view, std::vector<Known>> by_item;
    for (const Known& each : known)
      by_item[each.update->operation["item"].get_ref<const std::string&>()].push_back(each);
    const auto& sorted = shown.get_ref<const Json::array_t&>();
    Json items = Json::array();
    for (const auto& [item, of_item] : by_item) {
      Json name = item;
      const bool is_shown = std::binary_search(sorted.begin(), sorted.end(), name);
      if (is_present(bias_, of_item, is_shown)) items.push_back(std::move(name));
    }
    return items;
  }
  std::vector<Json> updates(const Json& /*shown*/, const Names& names) const override {
    std::vector<Json> all;
    for (const std::string& item : names.items) all.push_back({{"op", "add"}, {"item", item}});
    return all;
  }
  // Only items that the replica shows are removed, because some libraries refuse to remove others.
  std::vector<Json> removals(const Json& shown, const Names& names) const override {
    std::vector<Json> all;
    if (bias_ == Bias::kGrowOnly) return all;
    for (const std::string& item : names_shown(shown, names.items)) all.push_back({{"op", "remove"}, {"item", item}});
    return all;
  }
  void complete(Json& operation, const Author& author) const override {
    if (is_addition(operation)) operation["tag"] = fmt::format("{}:{}", author.actor, ++author.additions);
  }
  bool supersedes(const Json& later, const Json& earlier) const override {
    return later["item"] == earlier["item"] && supersedes_with(bias_, later);
  }

 private:
  const Bias bias_;
};

// Returns a map from each item to the tags of its additions. Superseded additions are left out.
Json tags_by_item(const std::vector<Known>& known) {
  Json cart = Json::object();
  for (const Known& each : known) {
    const Json& operation = each.update->operation;
    if (each.live && is_addition(operation)) cart[operation["item"].get<std::string>()].push_back(operation["tag"]);
  }
  for (Json& tags : cart) std::sort(tags.begin(), tags.end());
  return cart;
}

// An add-wins set that shows the tags of its additions. A removal names the tags that it removes.
class CartModel : public SetModel {
 public:
  CartModel() : SetModel(Bias::kAddWins) {}
  Json empty() const override { return Json::object(); }
  std::string shape() const override { return "an object with a list of tags for each item"; }
  std::optional<Json> normalise(const Json& value) const override {
    if (!value.is_object()) return std::nullopt;
    Json cart = Json::object();
    for (const auto& item : value.items()) {
      auto tags = sorted_strings(item.value());
      if (!tags) return std::nullopt;
      if (!tags->empty()) cart[item.key()] = std::move(*tags);
    }
    return cart;
  }
  Json expected(const std::vector<Known>& known, const Json& /*shown*/) const override { return tags_by_item(known); }
  std::string text(const Json& value) const override {
    std::vector<std::string> items;
    for (const auto& item : value.items()) {
      items.push_back(fmt::format("{} ({})", printed_name(item.key()),
                                  fmt::join(item.value().get<std::vector<std::string>>(), " ")));
    }
    return fmt::format("{{{}}}", fmt::join(items, ", "));
  }
  void complete(Json& operation, const Author& author) const override {
    SetModel::complete(operation, author);
    if (is_addition(operation)) return;
    std::vector<Known> of_item;
    std::ranges::copy_if(author.saw, std::back_inserter(of_item), [&item = operation["item"]](const Known& each) {
      return each.update->operation["item"] == item;
    });
    operation["observed"] = tags_by_item(of_item).value(operation["item"].get<std::string>(), Json::array());
  }
  bool supersedes(const Json& later, const Json& earlier) const override {
    return !is_addition(later) && is_addition(earlier) && holds(later["observed"], earlier["tag"]);
  }
  bool removes_by_tags() const override { return true; }
};

// The cart model for updates that are based on the replica's own state (Rules::local). Only the items are compared, so
// a program may return its own tags, or none.
class LocalCartModel : public SetModel {
 public:
  LocalCartModel() : SetModel(Bias::kAddWins) {}
  std::string shape() const override { return "a list of items, or an object with a list of tags for each"; }
  std::optional<Json> normalise(const Json& value) const override {
    if (!value.is_object()) return sorted_strings(value);
    Json items = Json::array();
    for (const auto& item : value.items()) {
      if (item.value() != Json::array()) items.push_back(item.key());
    }
    return items;
  }
  void complete(Json& operation, const Author& author) const override {
    CartModel().complete(operation, author);
    if (is_addition(operation)) return;
    const Json& shown = author.answer[author.answer.contains("items") ? "items" : "value"];
    if (shown.is_object()) operation["observed"] = shown[operation["item"].get<std::string>()];
  }
};

class FlagModel : public Model {
 public:
  explicit FlagModel(Bias bias) : bias_(bias) {}
  Json empty() const override { return false; }
  std::string shape() const override { return "true or false"; }
  std::optional<Json> normalise(const Json& value) const override {
    return value.is_boolean() ? std::optional<Json>(std::in_place, value) : std::nullopt;
  }
  Json expected(const std::vector<Known>& known, const Json& shown) const override {
    // A boolean flag that was never updated is true in some CRDT libraries, and false in others.
    if (known.empty() && bias_ == Bias::kRemoveWins) return shown;
    return is_present(bias_, known, shown.get<bool>());
  }
  std::vector<Json> updates(const Json& /*shown*/, const Names& /*names*/) const override {
    return std::vector<Json>(1, {{"op", "enable"}});
  }
  std::vector<Json> removals(const Json& shown, const Names& /*names*/) const override {
    return std::vector<Json>(shown.get<bool>() || bias_ == Bias::kRemoveWins ? 1 : 0, {{"op", "disable"}});
  }
  bool supersedes(const Json& later, const Json& /*earlier*/) const override { return supersedes_with(bias_, later); }

 private:
  const Bias bias_;
};

// The base class of the register models. A write supersedes the writes that its client had seen.
class WritesModel : public Model {
 public:
  // Returns the possible writes. A write of the register's current value is left out, because some CRDT libraries
  // ignore it.
  std::vector<Json> updates(const Json& shown, const Names& names) const override {
    std::vector<Json> all(2, {{"op", "write"}});
    for (const std::string& value : names.values) {
      if (!holds(shown, value)) all.push_back({{"op", "write"}, {"value", value}});
    }
    return all;
  }
  void complete(Json& operation, const Author& author) const override {
    if (operation["op"] == "write") operation.emplace("value", fmt::format("v{}", author.number + 1));
  }
  bool supersedes(const Json& /*later*/, const Json& /*earlier*/) const override { return true; }
};

class MultiValueModel : public WritesModel {
 public:
  Json empty() const override { return Json::array(); }
  std::string shape() const override { return "a list of strings"; }
  std::optional<Json> normalise(const Json& value) const override { return sorted_strings(value); }
  // If concurrent writes wrote the same value, a read may show that value once, or once per write.
  Json expected(const std::vector<Known>& known, const Json& shown) const override {
    std::map<Json, std::ptrdiff_t> writes;
    for (const Known& each : known) {
      if (each.live) ++writes[each.update->operation["value"]];
    }
    const auto& sorted = shown.get_ref<const Json::array_t&>();
    Json values = Json::array();
    for (const auto& [value, count] : writes) {
      const auto [first, last] = std::equal_range(sorted.begin(), sorted.end(), value);
      values.insert(values.end(), static_cast<size_t>(std::clamp<std::ptrdiff_t>(last - first, 1, count)), value);
    }
    return values;
  }
};

// Models the built-in store's GET and PUT: a multi-value register whose reads return a causal context.
class SiblingsModel : public MultiValueModel {
 public:
  bool has_causal_context() const override { return true; }
};

// A register that shows one of the writes that are not superseded.
class OneValueModel : public WritesModel {
 public:
  Json empty() const override { return nullptr; }
  std::string shape() const override { return "a string or null"; }
  std::optional<Json> normalise(const Json& value) const override {
    return value.is_string() || value.is_null() ? std::optional<Json>(std::in_place, value) : std::nullopt;
  }
  // If `shown` is wrong and several writes may win, returns their values joined by kOr. A delete is a write of null.
  Json expected(const std::vector<Known>& known, const Json& shown) const override {
    Json winners = Json::array();
    for (const Known& each : known) {
      if (may_win(each, known)) winners.push_back(each.update->operation.value("value", Json()));
    }
    if (holds(winners, shown)) return shown;
    if (std::all_of(winners.begin(), winners.end(), [](const Json& each) { return each.is_null(); })) return nullptr;
    std::vector<std::string> values;
    for (const Json& each : winners) values.push_back(each.is_null() ? "nothing" : each.get<std::string>());
    return fmt::format("{}", fmt::join(values, kOr));
  }
  std::string text(const Json& value) const override {
    if (value.is_null()) return "null";
    const auto& joined = value.get_ref<const std::string&>();
    std::vector<std::string> values;
    for (size_t begin = 0, end = 0; end != std::string::npos; begin = end + kOr.size()) {
      end = joined.find(kOr, begin);
      values.push_back(printed_name(joined.substr(begin, end - begin)));
    }
    return fmt::format("{}", fmt::join(values, kOr));
  }

 private:
  static constexpr std::string_view kOr = " or ";

  virtual bool may_win(const Known& write, const std::vector<Known>& /*known*/) const { return write.live; }
};

// A register that shows the write with the latest time.
class LastWriteModel : public OneValueModel {
 public:
  explicit LastWriteModel(const Rules& rules) : rising_times_(rules.rising_times) {}
  // A write's time is the latest that its author saw, plus "ticks". These are few, so that times are often equal.
  // The current value is written again too: that write must renew its time.
  std::vector<Json> updates(const Json& /*shown*/, const Names& names) const override {
    return with_other_ticks("write", WritesModel::updates(empty(), names));
  }
  void complete(Json& operation, const Author& author) const override {
    WritesModel::complete(operation, author);
    int64_t latest = author.clock;
    for (const Known& each : author.saw) latest = std::max(latest, each.update->time);
    operation["time"] = std::max<int64_t>(1, latest + operation.value("ticks", 1));
    operation.erase("ticks");
  }

 protected:
  std::vector<Json> with_other_ticks(const char* op, std::vector<Json> operations) const {
    for (const int ticks : {3, 0, -2}) {
      if (ticks > 0 || !rising_times_) operations.push_back({{"op", op}, {"ticks", ticks}});
    }
    return operations;
  }

 private:
  // Right registers differ on a write that is no later than one that it saw: it may lose, replace that write all the
  // same, or get a later time. So a write is only ruled out by one that is later in each of these ways.
  bool may_win(const Known& write, const std::vector<Known>& known) const override {
    bool may_be_held = write.live;
    for (const Known& other : known) {
      const bool saw_it = other.update->saw[write.number];
      if ((other.live || saw_it) && other.update->time > write.update->moved_time) return false;
      may_be_held = may_be_held || (other.live && saw_it);
    }
    return may_be_held;
  }

  const bool rising_times_;
};

// One key of a last-write-wins map. A delete has a time, and competes with the writes like one of them.
class LastWriteEntryModel : public LastWriteModel {
 public:
  // A test of the state's size removes until nothing is left to remove.
  explicit LastWriteEntryModel(const Rules& rules)
      : LastWriteModel(rules), absent_deletes_(rules.limits.absent_deletes && rules.state_limit == 0) {}
  std::vector<Json> removals(const Json& shown, const Names& /*names*/) const override {
    if (shown.is_null() && !absent_deletes_) return {};
    return with_other_ticks("delete", std::vector<Json>(1, {{"op", "delete"}}));
  }

 private:
  const bool absent_deletes_;
};

// A placeholder for kinds of CRDT without a model. It accepts every value, and the program under test supplies the
// operations.
class NoModel : public Model {
 public:
  Json empty() const override { return nullptr; }
  std::string shape() const override { return "any JSON"; }
  std::optional<Json> normalise(const Json& value) const override { return std::optional<Json>(std::in_place, value); }
  Json expected(const std::vector<Known>& /*known*/, const Json& shown) const override { return shown; }
  std::string text(const Json& value) const override { return value.dump(); }
  std::vector<Json> updates(const Json& /*shown*/, const Names& /*names*/) const override { return {}; }
};

template <typename Made, auto... kArguments>
std::unique_ptr<Model> make(const Rules& /*rules*/) {
  return std::make_unique<Made>(kArguments...);
}
template <bool kGrowsOnly>
std::unique_ptr<Model> make_counter(const Rules& rules) {
  return std::make_unique<CounterModel>(rules, kGrowsOnly);
}
std::unique_ptr<Model> make_last_write(const Rules& rules) { return std::make_unique<LastWriteModel>(rules); }
std::unique_ptr<Model> make_last_write_map(const Rules& rules) {
  return make_map_of_deletable(std::make_unique<LastWriteEntryModel>(rules));
}
std::unique_ptr<Model> make_cart(const Rules& rules) {
  return rules.local ? make<LocalCartModel>(rules) : make<CartModel>(rules);
}

size_t depth_of_maps(std::string_view kind) {
  return kind.starts_with(kMapPrefix) ? 1 + depth_of_maps(kind.substr(kMapPrefix.size())) : 0;
}

}  // namespace

std::string Model::text(const Json& value) const {
  if (!value.is_array()) return value.dump();
  std::vector<std::string> names;
  for (const Json& name : value) names.push_back(printed_name(name));
  return fmt::format("{{{}}}", fmt::join(names, ", "));
}

bool is_list_of_strings(const Json& value) {
  return value.is_array() && std::all_of(value.begin(), value.end(), [](const Json& each) { return each.is_string(); });
}

std::vector<std::string> names_shown(const Json& shown, const std::vector<std::string>& first) {
  std::set<std::string> rest;
  for (auto each = shown.begin(); each != shown.end(); ++each) {
    rest.insert(shown.is_object() ? each.key() : each->get_ref<const std::string&>());
  }
  std::vector<std::string> names;
  std::ranges::copy_if(first, std::back_inserter(names), [&rest](const std::string& name) { return rest.erase(name); });
  names.insert(names.end(), rest.begin(), rest.end());
  return names;
}

const std::vector<KindInfo>& kinds() {
  using enum KindInfo::Contexts;
  static const std::vector<KindInfo> all = {
      {"values", "Dynamo's siblings: a write replaces what its client had read", "values", kDefault, false,
       make<SiblingsModel>},
      {"cart", "Dynamo's cart: a removal undoes only the additions that its client had read", "items", kDefault, false,
       make_cart},
      {"counter", "the sum of all increments", "total", kOptional, true, make_counter<false>},
      {"grow-only-counter", "the sum of all increments, which are never negative", "total", kOptional, true,
       make_counter<true>},
      {"grow-only-set", "every element that was ever added", "value", kNever, true, make<SetModel, Bias::kGrowOnly>},
      {"add-wins-set", "a removal undoes the additions that it saw", "value", kOptional, true,
       make<SetModel, Bias::kAddWins>},
      {"remove-wins-set", "a removal also undoes concurrent additions", "value", kNever, true,
       make<SetModel, Bias::kRemoveWins>},
      {"two-phase-set", "a removed element can never be added again", "value", kNever, true,
       make<SetModel, Bias::kRemovedForEver>},
      {"mv-register", "keeps all concurrent writes; a write replaces those that it saw", "value", kNever, true,
       make<MultiValueModel>},
      {"register", "one of the concurrent writes, the same at all replicas", "value", kNever, true,
       make<OneValueModel>},
      {"lww-register", "the write with the latest timestamp", "value", kNever, true, make_last_write},
      {"lww-map", "for each key, the write or delete with the latest timestamp", "value", kNever, false,
       make_last_write_map},
      {"enable-wins-flag", "a flag that is on after a concurrent enable and disable", "value", kOptional, true,
       make<FlagModel, Bias::kAddWins>},
      {"disable-wins-flag", "a flag that is off after a concurrent enable and disable", "value", kNever, true,
       make<FlagModel, Bias::kRemoveWins>},
      {"list", "inserts and deletes by index; one order agrees with all reads", "value", kNever, false,
       make_list_model},
      {"text", "a list of characters, some of them outside the BMP", "value", kNever, false, make_list_model},
      {"tree", "nodes are added, moved and removed; each has one parent, and there is no cycle", "value", kNever, false,
       make_tree_model},
      {"laws", "any type: merging is commutative, associative and idempotent", "value", kNever, false, make<NoModel>},
  };
  return all;
}

bool updates_are_local(const KindInfo& kind, std::optional<bool> wanted) {
  return kind.contexts == KindInfo::Contexts::kNever || wanted.value_or(kind.contexts != KindInfo::Contexts::kDefault);
}

tl::expected<const KindInfo*, std::string> kind_named(const std::string& name) {
  const size_t depth = depth_of_maps(name);
  if (depth > kDeepestMap)
    return tl::unexpected(fmt::format("maps may be nested at most {} levels deep, not {}", kDeepestMap, depth));
  const std::string innermost = is_laws(name) ? "laws" : name.substr(depth * kMapPrefix.size());
  std::vector<std::string> names;
  for (const KindInfo& kind : kinds()) {
    if (depth > 0 && !kind.in_maps) continue;
    if (kind.name == innermost) return &kind;
    names.emplace_back(kind.name);
  }
  return tl::unexpected(
      fmt::format("{} {}, map:KIND", depth > 0 ? "a map may hold" : "there are", fmt::join(names, ", ")));
}

std::unique_ptr<Model> make_model(const Rules& rules) {
  std::unique_ptr<Model> model = kind_named(rules.kind).value()->make(rules);
  for (size_t depth = depth_of_maps(rules.kind); depth-- > 0;) model = make_map_model(std::move(model), depth);
  return model;
}

}  // namespace harness::reconcile

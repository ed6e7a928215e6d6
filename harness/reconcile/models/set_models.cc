// The models of sets, carts and flags.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <map>

#include "harness/reconcile/models/model.h"

namespace harness::reconcile {

namespace {

bool is_addition(const Json& operation) {
  const auto& op = operation["op"].get_ref<const std::string&>();
  return op == "add" || op == "enable";
}

// A list of pairs in braces would first allocate an array for each pair.
Json on_item(const char* op, const std::string& item) {
  Json operation;
  operation["op"] = op;
  operation["item"] = item;
  return operation;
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
    for (const std::string& item : names.items) all.push_back(on_item("add", item));
    return all;
  }
  // Only items that the replica shows are removed, because some libraries refuse to remove others.
  std::vector<Json> removals(const Json& shown, const Names& names) const override {
    std::vector<Json> all;
    if (bias_ == Bias::kGrowOnly) return all;
    for (const std::string& item : names_shown(shown, names.items)) all.push_back(on_item("remove", item));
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

}  // namespace

std::unique_ptr<Model> make_set_model(const Rules& /*rules*/, Bias bias) { return std::make_unique<SetModel>(bias); }
std::unique_ptr<Model> make_flag_model(const Rules& /*rules*/, Bias bias) { return std::make_unique<FlagModel>(bias); }

std::unique_ptr<Model> make_cart_model(const Rules& rules) {
  if (rules.local) return std::make_unique<LocalCartModel>();
  return std::make_unique<CartModel>();
}

}  // namespace harness::reconcile

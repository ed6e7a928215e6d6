#include "harness/reconcile/models/model.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <set>

#include "harness/reconcile/base/text.h"
#include "harness/reconcile/models/edit_model.h"

namespace harness::reconcile {

namespace {

constexpr std::string_view kMapPrefix = "map:";
constexpr size_t kDeepestMap = 4;

// A placeholder for kinds of CRDT without a model. It accepts every value, and the program under test supplies the
// operations.
class NoModel : public Model {
 public:
  Json empty() const override { return nullptr; }
  std::string shape() const override { return "any JSON"; }
  std::optional<Json> normalise(const Json& value) const override { return std::optional<Json>(std::in_place, value); }
  Json expected(const std::vector<Known>& /*known*/, const Json& shown) const override { return shown; }
  std::string text(const Json& value) const override { return value.dump(); }
  bool has_order() const override { return true; }
  std::vector<Json> updates(const Json& /*shown*/, const Names& /*names*/) const override { return {}; }
};

std::unique_ptr<Model> make_no_model(const Rules& /*rules*/) { return std::make_unique<NoModel>(); }

template <auto kMake, auto kArgument>
std::unique_ptr<Model> with(const Rules& rules) {
  return kMake(rules, kArgument);
}

// Removes the entries that two normalised values have in common, and returns their number.
size_t drop_common(Json& one, Json& other) {
  size_t common = 0;
  if (one.is_array() && other.is_array()) {
    const auto without = [](const Json& all, const Json& some) {
      Json rest = Json::array();
      std::set_difference(all.begin(), all.end(), some.begin(), some.end(), std::back_inserter(rest));
      return rest;
    };
    Json rest = without(one, other);
    common = one.size() - rest.size();
    other = without(other, one);
    one = std::move(rest);
  } else if (one.is_object() && other.is_object()) {
    for (const std::string& key : names_shown(one, {})) {
      if (!other.contains(key)) continue;
      common += one[key] == other[key] ? std::min(one.erase(key), other.erase(key)) : drop_common(one[key], other[key]);
    }
  }
  return common;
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

Contrast Model::contrast(Json one, Json other) const {
  constexpr size_t kMaxBytesInFull = 200;
  Contrast texts{text(one), text(other)};
  const auto is_long = [&texts] { return std::max(texts.one.size(), texts.other.size()) > kMaxBytesInFull; };
  if (is_long() && !has_order()) {
    const auto common = static_cast<int64_t>(drop_common(one, other));
    texts = {text(one), text(other),
             common == 0 ? "" : ", apart from " + counted(common, "entry", "entries") + " in both"};
  } else if (is_long() && one.is_structured() && one.type() == other.type()) {
    const std::string path = Json::diff(one, other).at(0)["path"];
    texts.remark = "; they differ at " + abbreviated(path);
  }
  if (is_long()) cut_to_difference(texts.one, texts.other);
  return texts;
}

std::string symptom_of(Json expected, Json shown) {
  drop_common(expected, shown);
  return shown.empty() ? "missing value" : expected.empty() ? "extra value" : "wrong value";
}

std::string place_in_any_value(const Json& initial, const Json& one, const Json& other, const std::string& path) {
  const auto here = [&path](const char* sort) {
    return path.empty() ? std::string(sort) : fmt::format("{} at {}", sort, path);
  };
  if (one.is_array() && other.is_array()) {
    if (std::is_permutation(one.begin(), one.end(), other.begin(), other.end())) return here("the order of a list");
    // A list that keeps its initial length is a tuple of fields.
    if (!initial.is_array() || one.size() != initial.size() || other.size() != initial.size())
      return here("the elements of a list");
    const auto index = static_cast<size_t>(std::mismatch(one.begin(), one.end(), other.begin()).first - one.begin());
    return place_in_any_value(initial[index], one[index], other[index], fmt::format("{}/{}", path, index));
  }
  for (const std::string& key : one.is_object() ? names_shown(one, {}) : std::vector<std::string>()) {
    if (!other.contains(key) || one[key] == other[key]) continue;
    if (!initial.contains(key)) return place_in_any_value(Json(), one[key], other[key], path);
    return place_in_any_value(initial[key], one[key], other[key], path + "/" + printed_name(key));
  }
  return path.empty() ? "" : here("the value");
}

bool is_list_of_strings(const Json& value) {
  return value.is_array() && std::all_of(value.begin(), value.end(), [](const Json& each) { return each.is_string(); });
}

std::optional<Json> sorted_strings(const Json& value) {
  if (!is_list_of_strings(value)) return std::nullopt;
  Json sorted = value;
  std::sort(sorted.begin(), sorted.end());
  return sorted;
}

bool holds(const Json& list, const Json& element) { return std::find(list.begin(), list.end(), element) != list.end(); }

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
       make_siblings_model},
      {"cart", "Dynamo's cart: a removal undoes only the additions that its client had read", "items", kDefault, false,
       make_cart_model},
      {"counter", "the sum of all increments", "total", kOptional, true, with<make_counter_model, false>},
      {"grow-only-counter", "the sum of all increments, which are never negative", "total", kOptional, true,
       with<make_counter_model, true>},
      {"grow-only-set", "every element that was ever added", "value", kNever, true,
       with<make_set_model, Bias::kGrowOnly>},
      {"add-wins-set", "a removal undoes the additions that it saw", "value", kOptional, true,
       with<make_set_model, Bias::kAddWins>},
      {"remove-wins-set", "a removal also undoes concurrent additions", "value", kNever, true,
       with<make_set_model, Bias::kRemoveWins>},
      {"two-phase-set", "a removed element can never be added again", "value", kNever, true,
       with<make_set_model, Bias::kRemovedForEver>},
      {"mv-register", "keeps all concurrent writes; a write replaces those that it saw", "value", kNever, true,
       make_multi_value_model},
      {"register", "one of the concurrent writes, the same at all replicas", "value", kNever, true,
       make_one_value_model},
      {"lww-register", "the write with the latest timestamp", "value", kNever, true, make_last_write_model},
      {"lww-map", "for each key, the write or delete with the latest timestamp", "value", kNever, false,
       make_last_write_map_model},
      {"enable-wins-flag", "a flag that is on after a concurrent enable and disable", "value", kOptional, true,
       with<make_flag_model, Bias::kAddWins>},
      {"disable-wins-flag", "a flag that is off after a concurrent enable and disable", "value", kNever, true,
       with<make_flag_model, Bias::kRemoveWins>},
      {"list", "inserts and deletes by index; one order agrees with all reads", "value", kNever, false,
       make_list_model},
      {"text", "a list of characters, some of them outside the BMP", "value", kNever, false, make_list_model},
      {"tree", "nodes are added, moved and removed; each has one parent, and there is no cycle", "value", kNever, false,
       make_tree_model},
      {"document", "nested maps, lists and texts; an edit acts as on plain JSON, and replicas agree", "value", kNever,
       false, make_document_model},
      {"laws", "any type: merging is commutative, associative and idempotent", "value", kNever, false, make_no_model},
  };
  return all;
}

bool updates_are_local(const KindInfo& kind, std::optional<bool> wanted) {
  return kind.contexts == KindInfo::Contexts::kNever || wanted.value_or(kind.contexts != KindInfo::Contexts::kDefault);
}

std::expected<const KindInfo*, std::string> kind_named(const std::string& name) {
  const size_t depth = depth_of_maps(name);
  if (depth > kDeepestMap)
    return std::unexpected(fmt::format("maps may be nested at most {} levels deep, not {}", kDeepestMap, depth));
  const std::string innermost = is_laws(name) ? "laws" : name.substr(depth * kMapPrefix.size());
  std::vector<std::string> names;
  for (const KindInfo& kind : kinds()) {
    if (depth > 0 && !kind.in_maps) continue;
    if (kind.name == innermost) return &kind;
    names.emplace_back(kind.name);
  }
  return std::unexpected(
      fmt::format("{} {}, map:KIND", depth > 0 ? "a map may hold" : "there are", fmt::join(names, ", ")));
}

std::unique_ptr<Model> make_model(const Rules& rules) {
  std::unique_ptr<Model> model = kind_named(rules.kind).value()->make(rules);
  for (size_t depth = depth_of_maps(rules.kind); depth-- > 0;) model = make_map_model(std::move(model), depth);
  return model;
}

}  // namespace harness::reconcile

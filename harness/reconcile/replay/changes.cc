#include "harness/reconcile/replay/changes.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "harness/reconcile/base/names.h"
#include "harness/reconcile/base/text.h"

namespace harness::reconcile {

namespace {

const Json* entry_at(const Json& value, const std::vector<std::string>& keys) {
  const Json* entry = &value;
  for (const std::string& key : keys) {
    if (!entry->contains(key)) return nullptr;
    entry = &(*entry)[key];
  }
  return entry;
}

// The entries or elements that either side has in this part, if it is an object on both sides or a list on both.
std::vector<ValuePart> parts_within(const ValuePart& part, const Json& a, const Json& b) {
  const Json *one = entry_at(a, part.keys), *other = entry_at(b, part.keys);
  if (part.element || one == nullptr || other == nullptr || one->type() != other->type() || !one->is_structured())
    return {};
  std::set<Json> names;
  for (const Json* side : {one, other}) {
    for (const auto& each : side->items()) names.insert(side->is_object() ? Json(each.key()) : each.value());
  }
  std::vector<ValuePart> parts;
  for (const Json& name : names) {
    ValuePart& inner = parts.emplace_back(part);
    if (one->is_object()) inner.keys.push_back(name);
    if (one->is_array()) inner.element.emplace(name);
  }
  return parts;
}

}  // namespace

Json ValuePart::of(const Json& value) const {
  const Json* entry = entry_at(value, keys);
  if (!element) return entry == nullptr ? Json::array() : Json::array({*entry});
  return entry != nullptr && entry->is_array() ? std::count(entry->begin(), entry->end(), *element) : 0;
}

std::string ValuePart::text() const {
  std::string path;
  for (const std::string& key : keys) path += "/" + printed_name(key);
  if (!element) return path.empty() ? "the value" : "the entry " + path;
  return fmt::format("the element {}{}", abbreviated(element->dump()), path.empty() ? "" : " of " + path);
}

std::vector<ValuePart> dropped_changes(const Json& ancestor, const Json& a, const Json& b, const Json& merged) {
  std::vector<ValuePart> dropped;
  for (std::vector<ValuePart> open(1); !open.empty();) {
    const ValuePart part = std::move(open.back());
    open.pop_back();
    const Json was = part.of(ancestor), one = part.of(a), other = part.of(b);
    if (one == other) continue;
    const bool is_one_sided = one == was || other == was;
    if (is_one_sided && part.of(merged) == (one == was ? other : one)) continue;
    if (is_one_sided) dropped.push_back(part);
    std::ranges::move(parts_within(part, a, b), std::back_inserter(open));
  }
  std::ranges::reverse(dropped);  // inner parts say more than those that contain them
  return dropped;
}

}  // namespace harness::reconcile

#include "harness/reconcile/adapter.h"

#include <fmt/format.h>

namespace harness::reconcile {

std::string what_is_missing(const AdapterFunctions& has, const Json& description) {
  const auto declares = [&description](const char* field) { return description.value(field, Json()) == true; };
  const auto* kind = description["kinds"].is_array() && !description["kinds"].empty()
                         ? description["kinds"][0].get_ptr<const std::string*>()
                         : nullptr;
  const std::pair<bool, const char*> mistakes[] = {
      {has.update + has.update_with_delta + has.update_with_result != 1,
       "either `update` or `update_with_delta` or `update_with_result`"},
      {has.merge && has.merge_three_way, "either `merge` or `merge_three_way`"},
      {declares("three_way") != has.merge_three_way, "`merge_three_way` for three-way merges, and only for those"},
      {description.contains("settings") != has.configure,
       "both `configure` and \"settings\" in its description, or neither"},
      {!has.read, "`read`"},
      {!has.merges() && (declares("merge") || !has.apply), "`merge`, or else deltas"},
      {description.value("deltas", Json("none")) != "none" && !(has.update_with_delta && has.apply),
       "`update_with_delta` and `apply` for deltas"},
      {kind != nullptr && kind->starts_with("laws") && !has.operations, "`operations` for the kind laws"},
      {declares("collect") && !has.collect, "`collect`"}};
  for (const auto& [is_wrong, needed] : mistakes) {
    if (is_wrong) return fmt::format("the adapter needs {}", needed);
  }
  return declares("live") ? "an adapter has no `save` and `load`, so it cannot have live replicas" : "";
}

}  // namespace harness::reconcile

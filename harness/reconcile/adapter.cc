#include "harness/reconcile/adapter.h"

#include <fmt/format.h>

#include "harness/reconcile/base/text.h"

namespace harness::reconcile {

std::string what_is_missing(const AdapterFunctions& has, const Json& description) {
  const auto declares = [&description](const char* field) { return description.value(field, Json()) == true; };
  const auto* kind = description["kinds"].is_array() && !description["kinds"].empty()
                         ? description["kinds"][0].get_ptr<const std::string*>()
                         : nullptr;
  const std::pair<bool, const char*> mistakes[] = {
      {has.update == has.update_with_delta, "either `update` or `update_with_delta`"},
      {!has.read, "`read`"},
      {!has.merge && (declares("merge") || !has.apply), "`merge`, or else deltas"},
      {!has.merge && has.create, "`merge` in order to use `create`"},
      {description.value("deltas", Json("none")) != "none" && !(has.update_with_delta && has.apply),
       "`update_with_delta` and `apply` for deltas"},
      {kind != nullptr && kind->starts_with("laws") && !has.operations, "`operations` for the kind laws"},
      {declares("collect") && !has.collect, "`collect`"}};
  for (const auto& [is_wrong, needed] : mistakes) {
    if (is_wrong) return fmt::format("the adapter needs {}", needed);
  }
  return declares("live") ? "an adapter copies its values, so it cannot have live replicas" : "";
}

NoAnswer thrown_by_adapter(const Request& request) {
  std::string what = "an exception that is no std::exception";
  try {
    throw;
  } catch (const std::exception& error) {
    what = error.what();
  } catch (...) {
  }
  const std::string asked = request.fields != nullptr ? abbreviated(request.fields->dump()) : std::string(request.op);
  return {fmt::format("then {} throws: {}", asked, abbreviated(what)), "exception: " + stable_words(what)};
}

}  // namespace harness::reconcile

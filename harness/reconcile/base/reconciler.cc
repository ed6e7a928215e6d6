#include "harness/reconcile/base/reconciler.h"

#include <fmt/format.h>

#include "harness/reconcile/base/text.h"

namespace harness::reconcile {

std::string to_text(const Request& request) {
  std::string text = request.fields != nullptr ? request.fields->dump() : fmt::format(R"({{"op":"{}"}})", request.op);
  text.pop_back();
  const auto add = [&text](const char* field, std::string_view json) {
    if (!json.empty()) text.append(",\"").append(field).append("\":").append(json);
  };
  const bool live = request.state.empty(), has_two_states = !live && request.op == "merge";
  add("kind", Json(request.kind).dump(-1, ' ', false, Json::error_handler_t::replace));
  if (live) add("replica", Json(request.replica).dump());
  add(has_two_states ? "a" : "state", request.state);
  add(has_two_states ? "b" : request.op == "apply" ? "delta" : "state", request.argument);
  add("ancestor", request.ancestor);
  if (request.setting != nullptr) add("setting", request.setting->dump());
  text += '}';
  return text;
}

std::string to_brief_text(const Request& request) {
  if (request.fields == nullptr) return std::string(request.op);
  return abbreviated(request.fields->dump(-1, ' ', false, Json::error_handler_t::replace));
}

}  // namespace harness::reconcile

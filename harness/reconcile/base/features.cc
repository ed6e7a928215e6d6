#include "harness/reconcile/base/features.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

namespace harness::reconcile {

namespace {

// Calls `visit` with each feature's name, its field, and the JSON for each value of that field. The default is first.
template <typename MaybeConstFeatures, typename Visit>
void each_feature(MaybeConstFeatures& features, const Visit& visit) {
  const Json flag = {false, true};
  visit("live", features.live, flag);
  visit("sync", features.sync, flag);
  visit("transactions", features.transactions, flag);
  visit("undo", features.undo, flag);
  visit("redo", features.redo, flag);
  visit("collect", features.collect, flag);
  visit("sequential", features.sequential, flag);
  visit("three_way", features.three_way, flag);
  visit("text_unit", features.text_unit, Json{nullptr, "code-points", "utf-16", "utf-8"});
  visit("intact_runs", features.intact_runs, Json{"none", "forward", "both"});
  visit("empty_containers", features.empty_vanish, Json{"stay", "vanish"});
}

}  // namespace

bool is_feature(const std::string& field) {
  const Features any;
  bool found = field == "undo_depth";
  each_feature(any, [&](const char* name, auto, const Json&) { found |= field == name; });
  return found;
}

std::expected<Features, std::string> parse_features(const Json& object) {
  Features features;
  std::string error;
  each_feature(features, [&]<typename Field>(const char* name, Field& field, const Json& values) {
    const auto found = std::find(values.begin(), values.end(), object.value(name, values[0]));
    if (found == values.end()) error = fmt::format("\"{}\" must be one of {}", name, values.dump());
    field = static_cast<Field>(found - values.begin());
  });
  if (!error.empty()) return std::unexpected(error);
  if (features.sync && !features.live) return std::unexpected<std::string>(R"("sync" needs "live": true)");
  if (features.redo && !features.undo) return std::unexpected<std::string>(R"("redo" needs "undo": true)");
  if (!object.contains("undo_depth")) return features;
  if (!object["undo_depth"].is_number_integer() || object["undo_depth"] < 1)
    return std::unexpected<std::string>(R"("undo_depth" must be an integer of at least 1)");
  if (!features.undo) return std::unexpected<std::string>(R"("undo_depth" needs "undo": true)");
  object["undo_depth"].get_to(features.undo_depth);
  return features;
}

Json to_json(const Features& features) {
  Json json = Json::object();
  each_feature(features, [&json](const char* name, auto field, const Json& values) {
    if (const auto index = static_cast<size_t>(field); index > 0) json[name] = values[index];
  });
  if (features.undo_depth > 0) json["undo_depth"] = features.undo_depth;
  return json;
}

}  // namespace harness::reconcile

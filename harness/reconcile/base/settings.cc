#include "harness/reconcile/base/settings.h"

#include <fmt/format.h>

#include <algorithm>

#include "harness/reconcile/base/features.h"

namespace harness::reconcile {

std::expected<std::vector<Setting>, std::string> parse_settings(const Json& description) {
  std::vector<Setting> settings;
  if (!description.contains("settings")) return settings;
  const Json& list = description["settings"];
  if (!list.is_array() || list.empty() || list.size() > kMaxSettings ||
      !std::all_of(list.begin(), list.end(), [](const Json& each) { return each.is_object(); })) {
    return std::unexpected(fmt::format("\"settings\" must be a list of 1 to {} objects", kMaxSettings));
  }
  for (const Json& value : list) {
    Json declared = description;
    if (value.contains("undo_depth")) declared["undo_depth"] = value["undo_depth"];
    const auto features = parse_features(declared);
    if (!features) return std::unexpected(fmt::format("setting {}: {}", settings.size() + 1, features.error()));
    settings.push_back({value, features->undo_depth});
  }
  return settings;
}

}  // namespace harness::reconcile

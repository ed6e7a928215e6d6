#include "harness/reconcile/base/history.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

namespace harness::reconcile {

namespace {

constexpr const char* kFormat = "reconcile-history";
constexpr int kVersion = 6;
constexpr int kMaxActor = 9999;
// The deepest JSON nesting allowed in a history file. An operation comes from a program's answer, so it may be nested
// 1000 levels deep. The file adds a few levels around it.
constexpr int kDeepestFile = 1010;
constexpr size_t kMostUpdatesInFile = 900;  // leaves room for the updates that --state-limit appends
constexpr int kMaxVary = 5;                 // the keys of four nested maps, and an item
// The largest amount of one increment. It is small enough that a double holds the sum of 512 amounts exactly.
constexpr int64_t kLargestAmount = int64_t{1} << 44;
constexpr const char* kStepNames[] = {"update", "remove",  "read",   "merge", "deliver", "persist",
                                      "crash",  "restart", "reload", "sync",  "collect"};  // in the order of Step::Do

// The functions below throw their errors. parse_history() catches and returns them.
template <typename Integer>
Integer integer_in(const Json& object, const char* field, Integer least, std::type_identity_t<Integer> most) {
  const Json& value = object.contains(field) ? object[field] : Json();
  if (!value.is_number_integer() || value.get<int64_t>() < least || value.get<int64_t>() > most) {
    throw std::invalid_argument(fmt::format("\"{}\" must be a number from {} to {}", field, least, most));
  }
  return value;
}

Step parse_step(const Json& json, const Rules& rules, const std::vector<Step>& before) {
  const auto* name = std::find(std::begin(kStepNames), std::end(kStepNames), json.value("do", ""));
  if (name == std::end(kStepNames)) {
    throw std::invalid_argument(fmt::format("\"do\" must be one of {}", fmt::join(kStepNames, ", ")));
  }
  Step step{.what = static_cast<Step::Do>(name - std::begin(kStepNames)),
            .replica = integer_in(json, "at", 1, rules.replicas) - 1,
            .number = static_cast<int>(before.size()) + 1};
  const bool has_other = step.receives_state() || json.contains("from");
  step.other = has_other ? integer_in(json, "from", 1, rules.replicas) - 1 : step.replica;
  if (step.updates()) {
    step.operation = json.value("operation", Json());
    if (step.operation.is_null()) throw std::invalid_argument("\"operation\" is missing");
    if (json.contains("count")) step.count = integer_in(json, "count", 1, kMostUpdatesInFile);
    if (json.contains("vary")) step.vary = integer_in(json, "vary", 1, kMaxVary);
    if (json.contains("clock")) step.clock = integer_in(json, "clock", int64_t{0}, kMaxClock);
    step.joined = json.value("joined", false);
  }
  step.unread = json.value("unread", false);
  if (json.contains("actor")) step.actor = integer_in(json, "actor", rules.replicas + 1, kMaxActor);
  if (step.what == Step::Do::kDeliver || json.contains("step")) {
    step.source = integer_in(json, "step", 1, step.number - 1);
  }
  return step;
}

// `place` is kept up to date, for the message of an error.
std::vector<Step> parse_steps(const Json& json, const Rules& rules, std::string& place) {
  if (!json.is_array()) throw std::invalid_argument("the steps must be a list");
  const std::string history = place;
  std::vector<Step> steps;
  size_t updates = 0;
  for (const Json& step : json) {
    place = fmt::format("{}step {}: ", history, steps.size() + 1);
    steps.push_back(parse_step(step, rules, steps));
    if (steps.back().updates()) updates += static_cast<size_t>(steps.back().count);
    if (updates > kMostUpdatesInFile)
      throw std::invalid_argument(fmt::format("a history may have at most {} updates", kMostUpdatesInFile));
  }
  return steps;
}

Rules parse_rules(const Json& json) {
  const auto deltas = deltas_named(json.value("deltas", "none"));
  if (!deltas) throw std::invalid_argument("\"deltas\" must be none, causal or any");
  Rules rules{.kind = json.at("kind"),
              .replicas = integer_in(json, "replicas", 1, kMostReplicas),
              .local = json.at("local"),
              .deltas = *deltas,
              .merges = json.value("merge", true),
              .amounts = json.value("amounts", std::vector<int64_t>()),
              .state_limit = json.value("state_limit", size_t{0})};
  if (const std::string why = check_amounts(rules.amounts); !why.empty()) throw std::invalid_argument(why);
  const auto limits = parse_limits(json.value("limits", Json::object()));
  if (!limits) throw std::invalid_argument(limits.error());
  rules.limits = *limits;
  const auto features = parse_features(json.value("features", Json::object()));
  if (!features) throw std::invalid_argument(features.error());
  rules.features = *features;
  rules.setting = json.value("setting", Json());
  if (!rules.setting.is_null() && !rules.setting.is_object())
    throw std::invalid_argument("\"setting\" must be an object");
  return rules;
}

}  // namespace

std::optional<Deltas> deltas_named(const std::string& name) {
  const auto* found = std::find(std::begin(kDeltasNames), std::end(kDeltasNames), name);
  if (found == std::end(kDeltasNames)) return std::nullopt;
  return static_cast<Deltas>(found - std::begin(kDeltasNames));
}

std::string check_amounts(const std::vector<int64_t>& amounts) {
  for (const int64_t amount : amounts) {
    if (amount < -kLargestAmount || amount > kLargestAmount) {
      return fmt::format("the amount {} is outside ±{}", amount, kLargestAmount);
    }
  }
  return "";
}

Json to_json(const Step& step) {
  Json json{{"do", kStepNames[static_cast<size_t>(step.what)]}, {"at", step.replica + 1}};
  if (step.receives_state() || (step.updates() && step.other != step.replica)) json["from"] = step.other + 1;
  if (step.updates()) json["operation"] = step.operation;
  if (step.count > 1) json["count"] = step.count;
  if (step.vary > 0) json["vary"] = step.vary;
  if (step.source > 0) json["step"] = step.source;
  if (step.joined) json["joined"] = true;
  if (step.unread) json["unread"] = true;
  if (step.clock > 0) json["clock"] = step.clock;
  if (step.actor > 0) json["actor"] = step.actor;
  return json;
}

// Writes one step per line, so that people can read and edit the file.
std::string to_file(const History& history) {
  const Rules& rules = history.rules;
  const auto text = [](const Json& json) { return json.dump(-1, ' ', false, Json::error_handler_t::replace); };
  std::vector<std::string> steps;
  for (const Step& step : history.steps) steps.push_back("\n    " + text(to_json(step)));
  std::vector<std::string> earlier;
  for (const std::vector<Step>& each : history.earlier) {
    Json list = Json::array();
    for (const Step& step : each) list.push_back(to_json(step));
    earlier.push_back("\n    " + text(list));
  }
  const auto line = [&text](const char* field, const Json& object) {
    return object.empty() ? "" : fmt::format("\n  \"{}\": {},", field, text(object));
  };
  return fmt::format(
      R"({{
  "format": "{}", "version": {}, "reconciler": {},
  "kind": {}, "replicas": {}, "local": {}, "deltas": "{}", "merge": {}, "amounts": {}, "state_limit": {},{}
  "steps": [{}
  ]
}}
)",
      kFormat, kVersion, text(history.reconciler), text(rules.kind), rules.replicas, rules.local,
      kDeltasNames[static_cast<size_t>(rules.deltas)], rules.merges, text(rules.amounts), rules.state_limit,
      line("limits", to_json(rules.limits)) + line("features", to_json(rules.features)) +
          (rules.setting.is_null() ? "" : fmt::format("\n  \"setting\": {},", text(rules.setting))) +
          (earlier.empty() ? "" : fmt::format("\n  \"earlier\": [{}\n  ],", fmt::join(earlier, ","))),
      fmt::join(steps, ","));
}

std::expected<History, std::string> parse_history(const std::string& text) {
  std::string place;
  try {
    const Json json = Json::parse(text, [](int depth, Json::parse_event_t, Json&) {
      if (depth > kDeepestFile)
        throw std::invalid_argument(fmt::format("the JSON is nested more than {} levels deep", kDeepestFile));
      return true;
    });
    if (!json.is_object() || json.value("format", Json()) != kFormat || !json.value("steps", Json()).is_array()) {
      return std::unexpected<std::string>("this is not a history saved by harness fuzz reconcile");
    }
    if (!json.at("version").is_number() || json["version"] != std::clamp(json["version"].get<int>(), 1, kVersion)) {
      return std::unexpected(
          fmt::format("the file has format version {}, but this program supports only versions 1 to {}",
                      json["version"].dump(), kVersion));
    }
    History history{parse_rules(json), {}, json.value("reconciler", "")};
    history.steps = parse_steps(json["steps"], history.rules, place);
    for (const Json& steps : json.value("earlier", Json::array())) {
      place = fmt::format("earlier history {}: ", history.earlier.size() + 1);
      history.earlier.push_back(parse_steps(steps, history.rules, place));
    }
    return history;
  } catch (const std::invalid_argument& error) {
    return std::unexpected(place + error.what());
  } catch (const Json::exception& error) {
    const std::string what = error.what();  // "[json.exception.NAME] reason"
    return std::unexpected(place + what.substr(what.find("] ") + 2));
  }
}

}  // namespace harness::reconcile

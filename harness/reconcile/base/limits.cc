#include "harness/reconcile/base/limits.h"

#include <fmt/format.h>

#include <algorithm>

#include "harness/reconcile/base/names.h"
#include "harness/reconcile/base/text.h"

namespace harness::reconcile {

namespace {

constexpr int64_t kMaxExactSum = int64_t{1} << 53;  // a double holds every sum up to this one exactly
constexpr size_t kMaxMinLength = 1000;
constexpr size_t kMaxTicks = 4000;  // all updates of a history together move a time by less than this from a clock

struct NumericLimit {
  const char* name;
  size_t Limits::*field;
  size_t least;
};
constexpr NumericLimit kNumericLimits[] = {
    {"max_items", &Limits::max_items, 1},       {"max_updates", &Limits::max_updates, 1},
    {"min_length", &Limits::min_length, 0},     {"max_length", &Limits::max_length, 1},
    {"max_actors", &Limits::max_actors, 1},     {"max_actor_number", &Limits::max_actor_number, 1},
    {"max_time", &Limits::max_time, kMaxTicks}, {"max_time_span", &Limits::max_time_span, kMaxTicks}};

bool is_alphabet(const Json& value) {
  if (!value.is_string()) return false;
  const auto characters = characters_of(value.get_ref<const std::string&>());
  return characters.size() >= 2 && std::set(characters.begin(), characters.end()).size() == characters.size();
}

// Returns what is wrong with the field, or "".
std::string set_limit(Limits& limits, const std::string& field, const Json& value) {
  for (const NumericLimit& limit : kNumericLimits) {
    if (field != limit.name) continue;
    if (!value.is_number_integer() || value < limit.least)
      return fmt::format("must be an integer of at least {}", limit.least);
    value.get_to(limits.*limit.field);
    return "";
  }
  if (field == "alphabet") {
    if (!is_alphabet(value)) return "must be a string of two or more characters, all different";
    value.get_to(limits.alphabet);
    return "";
  }
  if (field == "reserved") {
    const auto is_string = [](const Json& each) { return each.is_string(); };
    if (!value.is_array() || !std::all_of(value.begin(), value.end(), is_string)) return "must be a list of strings";
    value.get_to(limits.reserved);
    return "";
  }
  if (field == "absent_deletes") {
    if (!value.is_boolean()) return "must be true or false";
    value.get_to(limits.absent_deletes);
    return "";
  }
  std::string names;
  for (const NumericLimit& limit : kNumericLimits) names += fmt::format("{}, ", limit.name);
  return "does not exist; choose from " + names + "alphabet, reserved and absent_deletes";
}

}  // namespace

std::vector<std::string_view> characters_of(std::string_view text) {
  std::vector<std::string_view> characters;
  for (size_t length = 0; !text.empty(); text.remove_prefix(length)) {
    for (length = 1; length < text.size() && (text[length] & 0xC0) == 0x80;) ++length;
    characters.push_back(text.substr(0, length));
  }
  return characters;
}

bool Limits::allows(const std::string& name) const {
  if (name.size() < min_length || name.size() > max_length) return false;
  if (std::find(reserved.begin(), reserved.end(), name) != reserved.end()) return false;
  return alphabet.empty() || std::ranges::all_of(characters_of(name), [this](std::string_view character) {
           return alphabet.find(character) != std::string::npos;
         });
}

bool Limits::allows_clocks(int64_t earliest, int64_t latest) const {
  return latest <= kMaxClock && static_cast<size_t>(latest) + kMaxTicks <= max_time &&
         static_cast<size_t>(latest - earliest) + kMaxTicks <= max_time_span;
}

std::expected<Limits, std::string> parse_limits(const Json& json) {
  if (!json.is_object()) return std::unexpected<std::string>(R"(limits must be an object, such as {"max_items":100})");
  Limits limits;
  for (const auto& entry : json.items()) {
    const std::string why = set_limit(limits, entry.key(), entry.value());
    if (!why.empty()) return std::unexpected(fmt::format("the limit \"{}\" {}", abbreviated(entry.key()), why));
  }
  if (const size_t most = std::min(limits.max_length, kMaxMinLength); limits.min_length > most) {
    return std::unexpected(
        fmt::format("the limit \"min_length\" is {}, but must be at most {}", limits.min_length, most));
  }
  if (plain_names(limits).items.empty()) return std::unexpected<std::string>("no item name satisfies these limits");
  return limits;
}

Json to_json(const Limits& limits) {
  Json json = Json::object();
  for (const NumericLimit& limit : kNumericLimits) {
    if (limits.*limit.field != Limits().*limit.field) json[limit.name] = limits.*limit.field;
  }
  if (!limits.alphabet.empty()) json["alphabet"] = limits.alphabet;
  if (!limits.reserved.empty()) json["reserved"] = limits.reserved;
  if (!limits.absent_deletes) json["absent_deletes"] = false;
  return json;
}

bool Usage::admit(const Json& operation, const std::string& actor, int64_t clock) {
  const Names names = names_in(operation);
  const auto fit = [this](const std::vector<std::string>& wanted, const std::set<std::string>& used) {
    std::set<std::string> added;
    for (const std::string& name : wanted) {
      if (used.contains(name)) continue;
      if (!limits_.allows(name)) return false;
      added.insert(name);
    }
    return used.size() + added.size() <= limits_.max_items;
  };
  const auto is_allowed = [this](const std::string& value) { return value == kRepeatedValue || limits_.allows(value); };
  const auto made = updates_.find(actor);
  const int64_t amounts = amounts_ + std::abs(operation.value("amount", int64_t{0}));
  const int64_t earliest = std::min(earliest_clock_, clock), latest = std::max(latest_clock_, clock);
  const bool may_update =
      made == updates_.end() ? updates_.size() < limits_.max_actors : made->second < limits_.max_updates;
  if (!fit(names.items, items_) || !fit(names.keys, keys_) || !std::ranges::all_of(names.values, is_allowed) ||
      !may_update || !limits_.allows_clocks(earliest, latest) || amounts > kMaxExactSum) {
    return false;
  }
  items_.insert(names.items.begin(), names.items.end());
  keys_.insert(names.keys.begin(), names.keys.end());
  ++updates_[actor];
  amounts_ = amounts;
  earliest_clock_ = earliest;
  latest_clock_ = latest;
  return true;
}

}  // namespace harness::reconcile

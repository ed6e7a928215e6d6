#include "harness/search/reconcile/limits.h"

#include <fmt/format.h>

#include <algorithm>

#include "harness/search/reconcile/json_program.h"
#include "harness/search/reconcile/names.h"

namespace harness::reconcile {

namespace {

constexpr int64_t kMaxExactSum = int64_t{1} << 53;  // a double holds every sum up to this one exactly
constexpr size_t kMaxMinLength = 1000;

struct NumericLimit {
  const char* name;
  size_t Limits::*field;
  size_t least;
};
constexpr NumericLimit kNumericLimits[] = {{"max_items", &Limits::max_items, 1},
                                           {"max_updates", &Limits::max_updates, 1},
                                           {"min_length", &Limits::min_length, 0},
                                           {"max_length", &Limits::max_length, 1}};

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
  return "does not exist; choose from max_items, max_updates, min_length, max_length, alphabet and reserved";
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

tl::expected<Limits, std::string> parse_limits(const Json& json) {
  if (!json.is_object()) return tl::unexpected<std::string>(R"(limits must be an object, such as {"max_items":100})");
  Limits limits;
  for (const auto& entry : json.items()) {
    const std::string why = set_limit(limits, entry.key(), entry.value());
    if (!why.empty()) return tl::unexpected(fmt::format("the limit \"{}\" {}", abbreviated(entry.key()), why));
  }
  if (const size_t most = std::min(limits.max_length, kMaxMinLength); limits.min_length > most) {
    return tl::unexpected(
        fmt::format("the limit \"min_length\" is {}, but must be at most {}", limits.min_length, most));
  }
  if (plain_names(limits).items.empty()) return tl::unexpected<std::string>("no item name satisfies these limits");
  return limits;
}

Json to_json(const Limits& limits) {
  Json json = Json::object();
  for (const NumericLimit& limit : kNumericLimits) {
    if (limits.*limit.field != Limits().*limit.field) json[limit.name] = limits.*limit.field;
  }
  if (!limits.alphabet.empty()) json["alphabet"] = limits.alphabet;
  if (!limits.reserved.empty()) json["reserved"] = limits.reserved;
  return json;
}

bool Usage::admit(const Json& operation, const std::string& actor) {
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
  if (!fit(names.items, items_) || !fit(names.keys, keys_) || !std::ranges::all_of(names.values, is_allowed) ||
      (made != updates_.end() && made->second >= limits_.max_updates) || amounts > kMaxExactSum) {
    return false;
  }
  items_.insert(names.items.begin(), names.items.end());
  keys_.insert(names.keys.begin(), names.keys.end());
  ++updates_[actor];
  amounts_ = amounts;
  return true;
}

}  // namespace harness::reconcile

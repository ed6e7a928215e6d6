#include "harness/report/story/node_states.h"

#include <fmt/format.h>

#include <algorithm>

#include "checkers/explain.h"
#include "checkers/formats/syntax/json.h"
#include "harness/report/log_excerpts.h"

namespace harness {
namespace {

constexpr size_t kLongestField = 40;

// A list such as a log changes at its end, so a long value keeps that.
std::string text_of_state_field(const checkers::Value& value) {
  std::string text = value.is_string() ? value.string() : checkers::to_json(value);
  if (text.size() <= kLongestField) return text;
  const auto begins_character = [](char byte) { return (static_cast<unsigned char>(byte) & 0xc0) != 0x80; };
  return "…" + std::string(std::find_if(text.end() - kLongestField, text.end(), begins_character), text.end());
}

// The new end of a list that has only grown, if the list was too long to be shown whole. Otherwise "".
std::string gain_of_long_list(const checkers::Value& before, const checkers::Value& after) {
  const checkers::List &old = before.list(), &now = after.list();
  const auto [old_end, gain] = std::ranges::mismatch(old, now);
  if (old.empty() || old_end != old.end() || gain == now.end() || checkers::to_json(after).size() <= kLongestField)
    return "";
  return text_of_state_field(checkers::List(gain, now.end()));
}

}  // namespace

checkers::Value state_in_line(std::string_view line) {
  constexpr std::string_view kMark = "state {";
  if (!line.starts_with(kMark) || line.size() > kMaxStateBytes) return {};
  return checkers::parse_json(line.substr(kMark.size() - 1)).value_or(checkers::Value());
}

std::vector<NodeState> read_node_states(const std::filesystem::path& run, const std::vector<std::string>& nodes,
                                        checkers::Nanos zero) {
  std::vector<NodeState> states;
  for (const LogExcerpt& log : read_log_excerpts(run, zero, 2 * kMaxLogBytesForStates * (nodes.size() + 1))) {
    if (!std::ranges::contains(nodes, log.name)) continue;
    for (const auto& [offset, text, time] : log.lines) {
      if (!time || offset >= kMaxLogBytesForStates) break;
      const checkers::Value state = state_in_line(text);
      if (state.is_map() && (states.empty() || states.back().node != log.name || states.back().fields != state))
        states.push_back({std::max(*time, checkers::Nanos(0)), log.name, state, static_cast<int64_t>(offset)});
    }
  }
  std::ranges::stable_sort(states, {}, &NodeState::time);
  return states;
}

std::string changes_between(const checkers::Value& before, const checkers::Value& after) {
  std::vector<std::string> changes;
  for (const auto& [name, value] : after.map()) {
    if (before.is_null()) {
      changes.push_back(fmt::format("{} {}", name, text_of_state_field(value)));
    } else if (const std::string gain = gain_of_long_list(before[name], value); !gain.empty()) {
      changes.push_back(fmt::format("{} gains {}", name, gain));
    } else if (before[name] != value) {
      changes.push_back(fmt::format("{} {} → {}", name, text_of_state_field(before[name]), text_of_state_field(value)));
    }
  }
  for (const auto& [name, value] : before.map()) {
    if (!std::ranges::contains(after.map(), name, &checkers::Map::value_type::first) && !value.is_null())
      changes.push_back(fmt::format("{} {} → nothing", name, text_of_state_field(value)));
  }
  return checkers::excerpt(checkers::join(changes));
}

}  // namespace harness

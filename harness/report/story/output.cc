// Prints a story (the timeline that explains an anomaly), and converts it to JSON for HTML pages and for `--json`.
#include <fmt/format.h>

#include <algorithm>
#include <map>

#include "checkers/explain.h"
#include "harness/base/printable.h"
#include "harness/report/story/phrases.h"
#include "harness/report/story/story.h"
#include "harness/report/terminal.h"

namespace harness {

using checkers::Nanos;
using checkers::Value;

namespace {

struct Sign {
  std::string_view text;
  Colour colour;
};
Sign sign_of(Moment::Kind kind) {
  static constexpr Sign kSigns[] = {
      {"→", Colour::kCyan},   {"✓", Colour::kGreen},  {"✗", Colour::kRed}, {"?", Colour::kYellow},
      {"●", Colour::kNone},   {"◐", Colour::kYellow}, {"○", Colour::kDim}, {"○", Colour::kRed},
      {"⚡", Colour::kYellow}, {"✗", Colour::kRed},    {"↳", Colour::kRed}, {"·", Colour::kNone},
      {"‼", Colour::kYellow}, {"×", Colour::kYellow}, {"…", Colour::kDim}, {"◆", Colour::kNone}};
  return kSigns[static_cast<size_t>(kind)];
}

// Each text may have several lines.
std::vector<std::string> texts_of_story(const Terminal& terminal, const Story& story) {
  std::vector<std::string> texts;
  constexpr int kIndent = 14;
  const std::string anomaly = story.anomaly.empty() ? "" : " (" + story.anomaly + ")";
  if (!story.sentence.empty()) {
    texts.push_back(terminal.paint(Colour::kBold, wrap(story.sentence, 0)));
    for (const std::string& each : story.circumstances) texts.push_back(wrap(each, 0));
    if (story.moments.empty()) return texts;
    texts.emplace_back();
  }
  texts.push_back(terminal.paint(Colour::kBold, on_one_line("The story of " + story.title + anomaly)));
  std::vector<std::string> replicas;
  for (const Homes& homes : story.homes)
    replicas.push_back(all_of(homes.nodes) + (replicas.empty() ? "" : " from " + checkers::seconds(homes.from)));
  if (!replicas.empty() && !story.quorums.empty()) replicas.push_back(story.quorums);
  if (!replicas.empty()) texts.push_back(wrap("Replicas: " + checkers::join(replicas, "; "), 0));
  texts.emplace_back();
  for (const Moment& moment : story.moments) {
    const Sign sign = sign_of(moment.is_wrong ? Moment::Kind::kFound : moment.kind);
    texts.push_back(fmt::format("{:>9}  {} {}", when(story, moment), terminal.paint(sign.colour, sign.text),
                                terminal.paint(sign.colour, wrap(moment.text, kIndent))));
  }
  std::map<std::string, Value> last_states;
  for (const NodeState& state : story.states) last_states[state.node] = state.fields;
  if (!last_states.empty()) texts.emplace_back();
  for (const auto& [node, fields] : last_states)
    texts.push_back("  " + wrap(on_one_line(fmt::format("{} is now: {}", node, changes_between({}, fields))), 4));
  if (!story.conclusions.empty()) texts.emplace_back();
  for (const std::string& conclusion : story.conclusions) texts.push_back("  " + wrap(conclusion, 2));
  return texts;
}

size_t height_of(const std::vector<std::string>& texts) {
  size_t lines = texts.size();
  for (const std::string& text : texts) lines += static_cast<size_t>(std::ranges::count(text, '\n'));
  return lines;
}

}  // namespace

void print_story(Terminal& terminal, const Story& story, size_t max_lines) {
  constexpr size_t kRowsAboveStates = 10, kMinRows = 4;  // the last states give way to that many rows
  std::vector<std::string> texts = texts_of_story(terminal, story);
  for (size_t room = story.moments.size(); height_of(texts) > max_lines && room > kMinRows + 1; --room) {
    Story shorter = with_fewer_rows(story, room - 2);  // at least one row goes, besides the remark
    if (room <= kRowsAboveStates + 1) shorter.states.clear();
    texts = texts_of_story(terminal, shorter);
  }
  for (const std::string& text : texts) terminal.print_line(text);
}

std::string_view to_string(Moment::Kind kind) {
  static constexpr std::string_view kNames[] = {"asked",    "answered",    "failed", "open",  "taken",  "kept",
                                                "dropped",  "lost",        "fault",  "found", "before", "delivered",
                                                "repeated", "undelivered", "remark", "state"};
  return kNames[static_cast<size_t>(kind)];
}

std::string when(const Story& story, const Moment& moment) {
  if (moment.kind == Moment::Kind::kBefore || moment.kind == Moment::Kind::kRemark) return "";
  if (story.timed) return checkers::seconds(moment.time);
  return moment.event < 0 ? "" : fmt::format("event {}", moment.event);
}

Value to_value(const FaultBand& band) {
  const auto seconds = [](const checkers::Event* event) { return std::chrono::duration<double>(event->time).count(); };
  return checkers::Map{{"node", band.node},          {"kind", band.kind},
                       {"from", seconds(band.from)}, {"to", band.to == nullptr ? Value() : Value(seconds(band.to))},
                       {"text", band.text},          {"side", band.side ? Value(*band.side) : Value()}};
}

Value to_value(const Story& story) {
  const auto seconds = [](Nanos time) { return std::chrono::duration<double>(time).count(); };
  const auto list = [](const auto& items) { return checkers::List(items.begin(), items.end()); };
  checkers::List homes, bands, moments, cycle, states;
  for (const Homes& each : story.homes) {
    homes.push_back(checkers::Map{{"from", seconds(each.from)}, {"nodes", list(each.nodes)}});
  }
  for (const FaultBand& band : story.bands) bands.push_back(to_value(band));
  for (const Moment& moment : story.moments) {
    checkers::Map fields{{"time", seconds(moment.time)},
                         {"when", when(story, moment)},
                         {"kind", to_string(moment.kind)},
                         {"text", moment.text}};
    if (!moment.node.empty()) fields.emplace_back("node", moment.node);
    if (!moment.peer.empty()) fields.emplace_back("peer", moment.peer);
    if (moment.event >= 0) fields.emplace_back("event", moment.event);
    if (moment.about >= 0) fields.emplace_back("write", moment.about);
    if (!moment.hint_for.empty() && moment.kind != Moment::Kind::kKept) fields.emplace_back("hint", true);
    if (moment.is_wrong) fields.emplace_back("wrong", true);
    if (moment.replaced_by) fields.emplace_back("replaced_by", *moment.replaced_by);
    Value holders;
    for (const auto& [node, is_own] : moment.holders) holders.set(node, is_own ? "copy" : "hint");
    if (!holders.is_null()) fields.emplace_back("holders", std::move(holders));
    moments.emplace_back(std::move(fields));
  }
  for (const CycleStep& step : story.cycle) {
    cycle.push_back(
        checkers::Map{{"name", step.name}, {"text", step.text}, {"edge", step.edge}, {"reason", step.reason}});
  }
  for (const NodeState& each : story.states)
    states.push_back(checkers::Map{{"time", seconds(each.time)}, {"node", each.node}, {"fields", each.fields}});
  Value value;
  value.set("title", story.title);
  if (!story.sentence.empty()) value.set("sentence", story.sentence);
  if (!story.anomaly.empty()) value.set("anomaly", story.anomaly);
  value.set("circumstances", list(story.circumstances));
  value.set("has_reason", story.has_reason);
  value.set("faults", list(story.faults));
  value.set("needed_faults", list(story.needed_faults));
  value.set("nodes", list(story.nodes));
  if (story.among_clients) value.set("among_clients", true);
  value.set("homes", std::move(homes));
  value.set("bands", std::move(bands));
  value.set("moments", std::move(moments));
  if (!cycle.empty()) value.set("cycle", std::move(cycle));
  if (!states.empty()) value.set("states", std::move(states));
  value.set("conclusions", list(story.conclusions));
  return value;
}

}  // namespace harness

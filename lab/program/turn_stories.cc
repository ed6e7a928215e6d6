#include "lab/program/turn_stories.h"

#include <fmt/format.h>

#include <algorithm>
#include <fstream>
#include <span>

#include "checkers/explain.h"
#include "checkers/findings/stored.h"
#include "checkers/history_file.h"
#include "harness/base/printable.h"
#include "harness/base/signals.h"
#include "harness/report/terminal.h"
#include "harness/session/run.h"

namespace harness::lab {

namespace fs = std::filesystem;

namespace {

std::string party_named(const std::string& name) {
  return name == "c0" ? "the harness" : is_client_name(name) ? "a client" : name;
}

std::string content_of(const Message& arrow) {
  constexpr int kMaxBody = 60;
  return on_one_line(arrow.fields.empty() ? arrow.type : arrow.type + " " + clip(arrow.fields, kMaxBody));
}

std::string sending_of(const Message& arrow) {
  return fmt::format("{} sends {} to {}", party_named(arrow.from), content_of(arrow), party_named(arrow.to));
}

// A message that a node has sent or received.
struct OwnMessage {
  checkers::Nanos time{0};
  const Message* arrow = nullptr;
  bool is_sent = false;
};

std::vector<OwnMessage> messages_of(const std::string& node, const Turns& turns) {
  std::vector<OwnMessage> messages;
  for (const Turn& turn : turns.all) {
    if (turn.node != node) continue;
    if (turn.received) messages.push_back({turn.time, &turns.messages[*turn.received], false});
    for (const size_t sent : turn.sent) messages.push_back({turn.time, &turns.messages[sent], true});
  }
  return messages;
}

// The last of these messages of a node, and then the row `found`.
Story last_messages(const std::vector<std::string>& nodes, std::span<const OwnMessage> messages, Moment found) {
  constexpr size_t kMaxMessages = 6;
  Story story;
  story.title = "the last messages of " + found.node;
  story.nodes = nodes;
  for (const auto& [time, arrow, is_sent] : messages.last(std::min(kMaxMessages, messages.size()))) {
    if (is_sent) {
      story.moments.push_back({time, Moment::Kind::kAsked, found.node, "", sending_of(*arrow)});
    } else {
      story.moments.push_back(
          {time, Moment::Kind::kDelivered, found.node, arrow->from,
           fmt::format("{} receives {} from {}", found.node, content_of(*arrow), party_named(arrow->from))});
    }
  }
  found.kind = Moment::Kind::kFound;
  story.moments.push_back(std::move(found));
  return story;
}

std::string reason_for(const checkers::NodeExit& exit) {
  const std::string& report = exit.report;
  // The simulator has refused a message. Its reason comes first, and the node's own prints after it.
  if (exit.code == kBadArguments && !report.empty())
    return report.substr(0, std::min(report.find(". "), report.find('\n')));
  if (!report.empty() && !exit.message.empty()) return exit.message;
  const std::string how = exit.signal != 0 ? "it was killed by " + signal_name(exit.signal)
                                           : fmt::format("it exited with code {}", exit.code);
  return exit.message.empty() ? how : fmt::format("{}, after printing {}", how, exit.message);
}

}  // namespace

checkers::History history_in(const fs::path& run) {
  std::ifstream file(run / "history.jsonl");
  return checkers::read_history(file).value_or(checkers::History());
}

std::optional<Story> tell_exit(const fs::path& run, const checkers::NodeExit& exit, const std::string& proof) {
  const std::vector<std::string> nodes = harness::nodes_of(history_in(run));
  const Turns turns = read_turns(run, nodes, {});
  if (turns.all.empty()) return std::nullopt;
  std::vector<OwnMessage> messages = messages_of(exit.node, turns);
  std::erase_if(messages, [&exit](const OwnMessage& each) { return each.time > exit.time; });
  Story story = last_messages(nodes, messages, {.time = exit.time, .node = exit.node, .text = exit.node + " stops"});
  if (exit.expected || checkers::cause_of_exit(exit).kind != checkers::ExitCause::kProcess) {
    story.moments.back().text = "the harness reports the failure";
    story.sentence = on_one_line(proof.substr(0, proof.find('\n')));
    return story;
  }
  std::string moment = "at " + checkers::seconds(exit.time);
  for (const Turn& turn : turns.all) {
    if (turn.node == exit.node && turn.time == exit.time && !turn.cause.empty())
      moment = "while it handled " + on_one_line(turn.cause);
  }
  constexpr int kMaxReason = 300;
  story.sentence = fmt::format("{} stopped {}: {}", exit.node, moment, on_one_line(clip(reason_for(exit), kMaxReason)));
  if (!story.sentence.ends_with('.')) story.sentence += '.';
  return story;
}

// Nodes start side by side, so only the order of each node's own messages is the same in all runs.
std::optional<Story> tell_difference(const fs::path& first, const fs::path& second) {
  const std::vector<std::string> nodes = harness::nodes_of(history_in(first));
  const Turns turns = read_turns(first, nodes, {}), again = read_turns(second, nodes, {});
  const auto are_equal = [](const OwnMessage& a, const OwnMessage& b) {
    return std::tie(a.arrow->from, a.arrow->to, a.arrow->type, a.arrow->fields) ==
           std::tie(b.arrow->from, b.arrow->to, b.arrow->type, b.arrow->fields);
  };
  std::optional<Story> earliest;
  for (const std::string& node : nodes) {
    const std::vector<OwnMessage> ours = messages_of(node, turns), theirs = messages_of(node, again);
    const auto [one, other] = std::ranges::mismatch(ours, theirs, are_equal);
    if (one == ours.end() || other == theirs.end() || !one->is_sent || !other->is_sent) continue;
    if (earliest && earliest->moments.back().time <= one->time) continue;
    earliest = last_messages(nodes, {ours.begin(), one + 1},
                             {.time = one->time,
                              .node = node,
                              .text = fmt::format("in a second run, {} instead", sending_of(*other->arrow))});
    earliest->sentence =
        fmt::format("{} sent different messages in two runs, although it had received the same.", node);
  }
  return earliest;
}

}  // namespace harness::lab

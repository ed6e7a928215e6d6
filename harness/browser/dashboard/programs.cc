#include "harness/browser/dashboard/programs.h"

#include <fmt/format.h>

#include <algorithm>
#include <ranges>

#include "checkers/formats/syntax/json.h"
#include "harness/report/terminal.h"

namespace harness {

using checkers::List;
using checkers::Map;
using checkers::Value;

namespace {

constexpr const char* kUser = "c00";  // no other client has a leading zero
constexpr size_t kMaxLogLines = 20, kMaxTraffic = 100, kMaxRequests = 8;
constexpr int kMaxTrafficOfAKind = 3, kMaxAnswer = 4'000;
constexpr std::chrono::milliseconds kOverdue{300};

bool is_same_kind(const Message& a, const Message& b) { return a.from == b.from && a.to == b.to && a.type == b.type; }

}  // namespace

ProgramWatch::ProgramWatch(Loop& loop, maelstrom::Cluster& cluster) : loop_(loop), cluster_(cluster) {
  for (const std::string& name : cluster.setup().names)
    logs_.emplace(name, Log{maelstrom::LogFollower(cluster.setup().logs / (name + ".log"))});
  cluster.on_message = [this](std::string_view type, std::string_view line) {
    hear(type == "send", checkers::parse_json(line).value_or(Value()));
  };
}

ProgramWatch::~ProgramWatch() {
  cluster_.on_message = [](std::string_view, std::string_view) {};
}

void ProgramWatch::read_logs(const std::function<void(const std::string&)>& note) {
  for (auto& [name, log] : logs_) {
    for (const std::string& line : log.file.new_lines()) {
      if (Value state = state_in_line(line); state.is_map()) {
        if (log.state.is_map() && log.state["role"] != state["role"])
          note(fmt::format("{}: {}", name, changes_between(log.state, state)));
        log.state = std::move(state);
      } else {
        log.lines.push_back(clip(line, kMaxShownFields));
        if (log.lines.size() > kMaxLogLines) log.lines.pop_front();
      }
    }
  }
}

std::expected<void, std::string> ProgramWatch::request(const std::string& node, const std::string& json) {
  if (!cluster_.is_node(node)) return std::unexpected(fmt::format("there is no node \"{}\"", node));
  Value body = checkers::parse_json(json).value_or(Value());
  if (!body["type"].is_string())
    return std::unexpected(std::string(R"(a request is a JSON object with a type, such as {"type": "read"})"));
  const std::vector<std::string>& names = cluster_.setup().names;
  const auto running = cluster_.running().find(static_cast<int>(std::ranges::find(names, node) - names.begin()));
  if (running == cluster_.running().end() || running->second->process() == nullptr)
    return std::unexpected(fmt::format("{} is not running", node));
  const int64_t number = cluster_.next_request_of(kUser);
  requests_[number] = Map{{"node", node}, {"body", clip(checkers::to_json(body), kMaxShownFields)}};
  if (requests_.size() > kMaxRequests) requests_.erase(requests_.begin());
  body.set("msg_id", number);
  const Value envelope = Map{{"id", cluster_.sent(kUser, node)}, {"src", kUser}, {"dest", node}, {"body", body}};
  hear(false, envelope);
  running->second->process()->write(checkers::to_json(envelope));
  return {};
}

void ProgramWatch::hear(bool is_sent, const Value& envelope) {
  const Message arrow = message_of(envelope, loop_.now().time_since_epoch());
  if (arrow.from == "clock" || arrow.to == "clock") return;
  const auto asked = requests_.find(envelope["body"]["in_reply_to"].integer());
  if (arrow.to == kUser && asked != requests_.end())
    asked->second.set("answer", clip(checkers::to_json(envelope["body"]), kMaxAnswer));
  const int64_t id = envelope["id"].integer();
  if (!is_sent) {
    const auto sent = std::ranges::find_if(traffic_, [&](const Traffic& each) {
      return each.awaited_since && is_same_kind(each.arrow, arrow) && each.arrow.fields == arrow.fields &&
             each.first_id <= id;
    });
    if (sent != traffic_.end()) return sent->awaited_since.reset();
    if (cluster_.is_node(arrow.from)) return;  // only the messages of clients and services are first seen on arrival
  }
  Traffic& traffic = traffic_for(arrow, id);
  ++traffic.count;
  if (is_sent && cluster_.is_node(arrow.to) && !traffic.awaited_since) traffic.awaited_since = arrow.sent;
}

// Only the last few of a kind are kept, so that numbered heartbeats do not push out all other messages.
ProgramWatch::Traffic& ProgramWatch::traffic_for(const Message& arrow, int64_t id) {
  const auto is_like = [&arrow](const Traffic& each) { return is_same_kind(each.arrow, arrow); };
  const auto last = std::ranges::find_if(traffic_, is_like);
  const bool among_nodes = cluster_.is_node(arrow.from) && cluster_.is_node(arrow.to);
  if (among_nodes && last != traffic_.end() && last->arrow.fields == arrow.fields) return *last;
  int alike = 0;
  std::erase_if(traffic_, [&](const Traffic& each) { return is_like(each) && ++alike >= kMaxTrafficOfAKind; });
  if (traffic_.size() == kMaxTraffic) traffic_.pop_back();
  return traffic_.emplace_front(Traffic{arrow, id});
}

Value ProgramWatch::snapshot() const {
  Map states, logs;
  for (const auto& [name, log] : logs_) {
    if (log.state.is_map()) states.emplace_back(name, log.state);
    logs.emplace_back(name, List(log.lines.begin(), log.lines.end()));
  }
  List messages, requests;
  const auto shown = [](const std::string& name) { return name == kUser ? "you" : name; };
  for (const auto& [arrow, first_id, count, awaited_since] : traffic_) {
    const bool is_overdue = awaited_since && loop_.now().time_since_epoch() - *awaited_since > kOverdue;
    messages.push_back(Map{{"from", shown(arrow.from)},
                           {"to", shown(arrow.to)},
                           {"type", arrow.type},
                           {"body", clip(arrow.fields, kMaxShownFields)},
                           {"count", count},
                           {"fate", is_overdue      ? "overdue"
                                    : awaited_since ? "flying"
                                                    : "delivered"}});
  }
  for (const auto& [number, asked] : std::views::reverse(requests_)) requests.push_back(asked);
  return Map{{"states", states}, {"logs", logs}, {"messages", messages}, {"requests", requests}};
}

}  // namespace harness

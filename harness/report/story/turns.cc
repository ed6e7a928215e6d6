#include "harness/report/story/turns.h"

#include <fmt/format.h>

#include <algorithm>
#include <deque>
#include <fstream>
#include <map>
#include <tuple>

#include "checkers/formats/syntax/json.h"
#include "harness/report/story/messages.h"
#include "harness/report/terminal.h"

namespace harness {

using checkers::Nanos;
using checkers::Value;

namespace {

class TurnReader {
 public:
  TurnReader(const std::vector<std::string>& nodes, const std::vector<NodeState>& states) {
    for (const std::string& name : nodes) nodes_.try_emplace(name);
    for (const NodeState& state : states) nodes_[state.node].states.push_back(&state);
  }

  void add(const Value& record) {
    if (!record["time"].is_int()) return;
    now_ = Nanos(record["time"].integer());
    if (record["type"].string() == "send") add_sent(record["message"]);
    if (record["type"].string() == "receive") add_received(record["message"], record["log_size"]);
  }

  Turns take() {
    constexpr std::chrono::milliseconds kStillInFlight{100};
    for (const auto& [name, node] : nodes_) place_states(name, [](const NodeState&) { return true; });
    for (Arrow& arrow : turns_.arrows) arrow.lost = !arrow.received && now_ - arrow.sent > kStillInFlight;
    std::erase_if(turns_.all, [](const Turn& t) { return !t.received && t.sent.empty() && t.state == nullptr; });
    std::ranges::stable_sort(turns_.all, {}, &Turn::time);
    return std::move(turns_);
  }

 private:
  struct OfNode {
    std::deque<const NodeState*> states;    // those that have no turn yet
    std::optional<size_t> turn;             // its latest
    std::map<int64_t, std::string> sleeps;  // by msg_id: the milliseconds that it asked `clock` for
  };

  Turn& begin(Turn turn) {
    nodes_[turn.node].turn = turns_.all.size();
    return turns_.all.emplace_back(std::move(turn));
  }

  // The turn in which the node acts at this time. If no message has just arrived, a timer of its own has woken it.
  Turn& turn_at(const std::string& name, Nanos time) {
    const std::chrono::milliseconds reaction(is_virtual_ ? 0 : 20);
    const std::optional<size_t> last = nodes_[name].turn;
    if (last && time - turns_.all[*last].time <= reaction) return turns_.all[*last];
    return begin({time, name, last && time <= now_ ? "a timer" : ""});
  }

  void place_states(const std::string& name, const auto& is_due) {
    for (OfNode& node = nodes_[name]; !node.states.empty() && is_due(*node.states.front()); node.states.pop_front()) {
      const NodeState* state = node.states.front();
      // In real time, the harness may notice a report only with the node's next message.
      const bool is_late = !is_virtual_ && node.turn && state->time == now_;
      Turn& turn = is_late ? turns_.all[*node.turn] : turn_at(name, state->time);
      (turn.state == nullptr ? turn : begin({turn.time, name, turn.cause, turn.received})).state = state;
    }
  }

  // A request counts from its arrival, because a node that restarts may use its msg_ids again.
  void note_request(const Value& envelope, size_t arrow) {
    const Value& id = envelope["body"]["msg_id"];
    if (id.is_int()) requests_[{envelope["src"].string(), envelope["dest"].string(), id.integer()}] = arrow;
  }

  std::optional<size_t> request_answered_by(const Value& envelope) const {
    const Value& id = envelope["body"]["in_reply_to"];
    if (!id.is_int()) return std::nullopt;
    const auto found = requests_.find({envelope["dest"].string(), envelope["src"].string(), id.integer()});
    return found == requests_.end() ? std::nullopt : std::optional(found->second);
  }

  void add_sent(const Value& envelope) {
    Arrow arrow = arrow_of(envelope, now_);
    if (!nodes_.contains(arrow.from)) arrow.from = last_receiver_;  // it is forwarded under a client's name
    if (arrow.from.empty()) return;
    is_virtual_ = is_virtual_ || (now_ > Nanos(0) && now_ == last_receipt_);
    place_states(arrow.from, [this](const NodeState& state) { return state.time < now_; });
    Turn& turn = turn_at(arrow.from, now_);
    if (arrow.to == "clock") {
      nodes_[arrow.from].sleeps[envelope["body"]["msg_id"].integer()] =
          fmt::format("{:.0f}", envelope["body"]["ms"].number());
      return;
    }
    arrow.request = request_answered_by(envelope);
    if (!nodes_.contains(arrow.to)) {  // the log has no deliveries to clients and services
      arrow.received = now_;
      note_request(envelope, turns_.arrows.size());
    }
    turn.sent.push_back(arrow_by_id_[envelope["id"].integer()] = turns_.arrows.size());
    turns_.arrows.push_back(std::move(arrow));
  }

  void add_received(const Value& envelope, const Value& log_size) {
    const std::string& name = envelope["dest"].string();
    if (!nodes_.contains(name)) return;
    place_states(name, [&](const NodeState& state) {  // older runs have no log_size
      return log_size.is_int() ? state.offset < log_size.integer() : state.time < now_;
    });
    last_receiver_ = name;
    last_receipt_ = now_;
    if (envelope["src"].string() == "clock") {
      const auto sleep = nodes_[name].sleeps.extract(envelope["body"]["in_reply_to"].integer());
      begin({now_, name, sleep ? fmt::format("a timer of {} ms", sleep.mapped()) : "a timer"});
      return;
    }
    const auto [known, is_new] = arrow_by_id_.try_emplace(envelope["id"].integer(), turns_.arrows.size());
    if (is_new) turns_.arrows.push_back(arrow_of(envelope, now_));
    Arrow& arrow = turns_.arrows[known->second];
    if (is_new) arrow.request = request_answered_by(envelope);
    note_request(envelope, known->second);
    const std::string sender = arrow.from == "c0"           ? "the harness"
                               : is_client_name(arrow.from) ? "a client"
                                                            : arrow.from;
    begin({now_, name, fmt::format("{}{} from {}", arrow.received ? "a duplicate of " : "", arrow.type, sender),
           known->second});
    arrow.received = arrow.received.value_or(now_);
  }

  Turns turns_;
  std::map<std::string, OfNode> nodes_;
  std::map<int64_t, size_t> arrow_by_id_;
  std::map<std::tuple<std::string, std::string, int64_t>, size_t> requests_;  // arrows, by src, dest and msg_id
  std::string last_receiver_;
  Nanos now_{0}, last_receipt_{0};
  bool is_virtual_ = false;  // a node has reacted in no time
};

std::string without_digits(std::string text) {
  std::erase_if(text, [](char c) { return c >= '0' && c <= '9'; });
  return text;
}

// A message is news if it changes a state, or differs in its fate or body from the last one of its type on its link.
// Heartbeats may be numbered, so numbers are ignored while their sender reports the same state.
std::vector<bool> which_are_news(const Turns& turns) {
  std::vector<bool> news(turns.arrows.size());
  std::map<std::string, const NodeState*> states;
  std::map<std::tuple<std::string, std::string, std::string>, std::pair<const Arrow*, const NodeState*>> last;
  const auto end_of = [](const std::string& name) { return is_client_name(name) ? "" : name; };
  std::vector<bool> compared(news.size());
  const auto compare = [&](size_t index) {
    const Arrow& arrow = turns.arrows[index];
    const NodeState* state = states[is_client_name(arrow.from) ? arrow.to : arrow.from];
    const auto [before, state_before] =
        std::exchange(last[{end_of(arrow.from), end_of(arrow.to), arrow.type}], {&arrow, state});
    const bool is_idle = state != nullptr && state == state_before;
    news[index] = before == nullptr || before->lost != arrow.lost ||
                  (is_idle ? without_digits(before->body) != without_digits(arrow.body) : before->hash != arrow.hash);
    compared[index] = true;
  };
  for (const Turn& turn : turns.all) {
    if (turn.received && !compared[*turn.received]) compare(*turn.received);  // of a client or a service
    if (turn.state != nullptr) states[turn.node] = turn.state;
    if (turn.state != nullptr && turn.received) news[*turn.received] = true;
    std::ranges::for_each(turn.sent, compare);
  }
  return news;
}

}  // namespace

Arrow arrow_of(const Value& envelope, Nanos sent) {
  constexpr int kMaxName = 60;
  const auto name = [](const Value& text) { return clip(text.string(), kMaxName); };
  const std::string body = other_fields(envelope["body"]);
  return {name(envelope["src"]),     name(envelope["dest"]),         name(envelope["body"]["type"]),
          clip(body, kMaxArrowBody), std::hash<std::string>()(body), sent};
}

Turns read_turns(const std::filesystem::path& run, const std::vector<std::string>& nodes,
                 const std::vector<NodeState>& states) {
  TurnReader reader(nodes, states);
  std::ifstream file(run / "messages.jsonl", std::ios::binary);
  size_t bytes = 0;
  for (std::string line; bytes < kMostLogBytes && std::getline(file, line); bytes += line.size())
    reader.add(checkers::parse_json(line).value_or(Value()));
  Turns turns = reader.take();
  const std::vector<bool> news = which_are_news(turns);
  for (Turn& turn : turns.all) {
    turn.routine = turn.state == nullptr && !(turn.received && news[*turn.received]) &&
                   std::ranges::none_of(turn.sent, [&news](size_t each) { return news[each]; });
  }
  return turns;
}

}  // namespace harness

#include "harness/report/story/turns.h"

#include <fmt/format.h>

#include <algorithm>
#include <deque>
#include <fstream>
#include <map>
#include <tuple>

#include "checkers/formats/syntax/json.h"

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
    for (Message& message : turns_.messages) message.lost = !message.received && now_ - message.sent > kStillInFlight;
    std::erase_if(turns_.all, [](const Turn& t) { return !t.received && t.sent.empty() && t.state == nullptr; });
    std::ranges::stable_sort(turns_.all, {}, &Turn::time);
    return std::move(turns_);
  }

 private:
  struct OfNode {
    std::deque<const NodeState*> states;    // those that have no turn yet
    std::optional<size_t> turn;             // its latest
    std::optional<size_t> request;          // Message::request of the last message that it received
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
  void note_request(const Value& envelope, size_t message) {
    const Value& id = envelope["body"]["msg_id"];
    if (id.is_int()) requests_[{envelope["src"].string(), envelope["dest"].string(), id.integer()}] = message;
  }

  std::optional<size_t> request_answered_by(const Value& envelope) const {
    const Value& id = envelope["body"]["in_reply_to"];
    if (!id.is_int()) return std::nullopt;
    const auto found = requests_.find({envelope["dest"].string(), envelope["src"].string(), id.integer()});
    return found == requests_.end() ? std::nullopt : std::optional(found->second);
  }

  void add_sent(const Value& envelope) {
    Message message = message_of(envelope, now_);
    message.passed_on = is_client_name(message.from);
    if (!nodes_.contains(message.from)) message.from = last_receiver_;
    if (message.from.empty()) return;
    is_virtual_ = is_virtual_ || (now_ > Nanos(0) && now_ == last_receipt_);
    place_states(message.from, [this](const NodeState& state) { return state.time < now_; });
    Turn& turn = turn_at(message.from, now_);
    OfNode& sender = nodes_[message.from];
    if (message.to == "clock") {
      sender.sleeps[envelope["body"]["msg_id"].integer()] = fmt::format("{:.0f}", envelope["body"]["ms"].number());
      return;
    }
    message.answers = request_answered_by(envelope);
    message.request = sender.request;
    if (!nodes_.contains(message.to)) {  // the log has no deliveries to clients and services
      message.received = now_;
      note_request(envelope, turns_.messages.size());
    }
    turn.sent.push_back(message_by_id_[envelope["id"].integer()] = turns_.messages.size());
    turns_.messages.push_back(std::move(message));
  }

  // Returns the index of the message that has arrived. Those of clients and services are first seen here.
  size_t note_arrival(const Value& envelope) {
    Messages& all = turns_.messages;
    const auto [known, is_new] = message_by_id_.try_emplace(envelope["id"].integer(), all.size());
    if (is_new) {
      Message& message = all.emplace_back(message_of(envelope, now_));
      message.from_client = is_client_name(message.from);
      message.answers = request_answered_by(envelope);
      if (message.answers) message.request = all[*message.answers].request;
      if (message.from_client) message.request = known->second;
    } else if (all[known->second].received) {
      all.push_back(Message(all[std::exchange(known->second, all.size())]));
    }
    all[known->second].received = now_;
    return known->second;
  }

  void add_received(const Value& envelope, const Value& log_size) {
    const std::string& name = envelope["dest"].string();
    if (!nodes_.contains(name)) return;
    place_states(name, [&](const NodeState& state) {  // older runs have no log_size
      return log_size.is_int() ? state.offset < log_size.integer() : state.time < now_;
    });
    last_receiver_ = name;
    last_receipt_ = now_;
    nodes_[name].request.reset();
    if (envelope["src"].string() == "clock") {
      const auto sleep = nodes_[name].sleeps.extract(envelope["body"]["in_reply_to"].integer());
      begin({now_, name, sleep ? fmt::format("a timer of {} ms", sleep.mapped()) : "a timer"});
      return;
    }
    const auto sent = message_by_id_.find(envelope["id"].integer());
    const bool is_duplicate = sent != message_by_id_.end() && turns_.messages[sent->second].received;
    const size_t index = note_arrival(envelope);
    const Message& message = turns_.messages[index];
    note_request(envelope, index);
    nodes_[name].request = message.request;
    const std::string sender = message.from == "c0" ? "the harness" : message.from_client ? "a client" : message.from;
    begin(
        {now_, name, fmt::format("{}{} from {}", is_duplicate ? "a duplicate of " : "", message.type, sender), index});
  }

  Turns turns_;
  std::map<std::string, OfNode> nodes_;
  std::map<int64_t, size_t> message_by_id_;
  std::map<std::tuple<std::string, std::string, int64_t>, size_t> requests_;  // messages, by src, dest and msg_id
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
  std::vector<bool> news(turns.messages.size());
  std::map<std::string, const NodeState*> states;
  std::map<std::tuple<std::string, std::string, std::string>, std::pair<const Message*, const NodeState*>> last;
  const auto end_of = [](const std::string& name) { return is_client_name(name) ? "" : name; };
  std::vector<bool> compared(news.size());
  const auto compare = [&](size_t index) {
    const Message& message = turns.messages[index];
    const NodeState* state = states[is_client_name(message.from) ? message.to : message.from];
    const auto [before, state_before] =
        std::exchange(last[{end_of(message.from), end_of(message.to), message.type}], {&message, state});
    const bool is_idle = state != nullptr && state == state_before;
    news[index] =
        before == nullptr || before->lost != message.lost ||
        (is_idle ? without_digits(before->fields) != without_digits(message.fields) : before->fields != message.fields);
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

Turns read_turns(const std::filesystem::path& run, const std::vector<std::string>& nodes,
                 const std::vector<NodeState>& states) {
  constexpr size_t kMostLogBytes = size_t{64} << 20;
  TurnReader reader(nodes, states);
  std::ifstream file(run / "messages.jsonl", std::ios::binary);
  size_t bytes = 0;
  for (std::string line; bytes < kMostLogBytes && std::getline(file, line); bytes += line.size())
    reader.add(checkers::parse_json(line).value_or(Value()));
  Turns turns = reader.take();
  turns.is_cut = bytes >= kMostLogBytes;
  const std::vector<bool> news = which_are_news(turns);
  for (Turn& turn : turns.all) {
    turn.routine = turn.state == nullptr && !(turn.received && news[*turn.received]) &&
                   std::ranges::none_of(turn.sent, [&news](size_t each) { return news[each]; });
  }
  return turns;
}

}  // namespace harness

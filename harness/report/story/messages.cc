#include "harness/report/story/messages.h"

#include <algorithm>
#include <cctype>
#include <fstream>
#include <map>
#include <set>
#include <tuple>

#include "checkers/formats/syntax/json.h"
#include "harness/report/story/trace.h"
#include "harness/report/terminal.h"

namespace harness {

using checkers::Nanos;
using checkers::Operation;
using checkers::Value;

bool is_client_name(const std::string& name) { return name.starts_with('c') && name != "clock"; }

std::string other_fields(const Value& body) {
  checkers::Map fields = body.map();
  std::erase_if(fields, [](const auto& field) {
    return field.first == "type" || field.first == "msg_id" || field.first == "in_reply_to";
  });
  return fields.empty() ? "" : checkers::to_json(Value(std::move(fields)));
}

bool names_value(std::string_view json, std::string_view value) {
  const auto in_word = [&](size_t i) {
    return i < json.size() && (std::isalnum(static_cast<unsigned char>(json[i])) != 0 || json[i] == '-');
  };
  for (size_t at = json.find(value); at != std::string_view::npos; at = json.find(value, at + 1)) {
    if (!in_word(at - 1) && !in_word(at + value.size())) return true;
  }
  return false;
}

namespace {

bool is_service_name(const std::string& name) {
  return name == "disk" || name.ends_with("-kv") || name.ends_with("-tso");
}

// Reads messages.jsonl. The file records only what nodes sent and received, so a message between nodes appears twice,
// and a message to or from a client or a service only once.
class MessageReader {
 public:
  void add_sent(Nanos time, const Value& envelope) {
    Message message = message_of(time, envelope);
    if (is_client_name(message.to) || message.to == "clock") return;
    message.passed_on = is_client_name(message.from);
    message.request = handling_[message.from];
    if (is_service_name(message.to)) {
      message.received = time;
      service_calls_[{message.from, envelope["body"]["msg_id"].integer()}] = message.request;
    } else {
      under_way_[envelope["id"].integer()] = log_.size();
    }
    log_.push_back(std::move(message));
  }

  void add_received(Nanos time, const Value& envelope) {
    std::optional<size_t>& request = handling_[envelope["dest"].string()];
    if (const auto sent = under_way_.find(envelope["id"].integer()); sent != under_way_.end()) {
      if (log_[sent->second].received) {  // the network has duplicated the message
        log_.push_back(Message(log_[sent->second]));
        sent->second = log_.size() - 1;
      }
      log_[sent->second].received = time;
      request = log_[sent->second].request;
      return;
    }
    Message message = message_of(time, envelope);
    request.reset();
    if (message.from == "clock") return;
    message.received = time;
    message.from_client = is_client_name(message.from);
    request = message.from_client ? std::optional(log_.size())
                                  : service_calls_[{message.to, envelope["body"]["in_reply_to"].integer()}];
    message.request = request;
    log_.push_back(std::move(message));
  }

  Messages take() { return std::move(log_); }

 private:
  static Message message_of(Nanos time, const Value& envelope) {
    const Value& body = envelope["body"];
    return {envelope["src"].string(), envelope["dest"].string(), body["type"].string(), other_fields(body), time};
  }

  Messages log_;
  std::map<int64_t, size_t> under_way_;                    // by a message's id: its index in log_
  std::map<std::string, std::optional<size_t>> handling_;  // the client request that each node is handling
  // Maps a call to a service (calling node, msg_id) to the client request that caused it.
  std::map<std::pair<std::string, int64_t>, std::optional<size_t>> service_calls_;
};

bool is_request_for(const Message& message, const Operation& operation) {
  if (!message.from_client || !is_requested_as(operation, message.type)) return false;
  const Value& argument = operation.argument();
  const std::string value = argument.is_int() || argument.is_string() ? plain_text(argument) : item_of(operation);
  return value.empty() || names_value(message.fields, value);
}

// Returns the log indices of the client's requests for an operation: the first request and its retries.
std::vector<size_t> requests_of(const Messages& log, const Operation& operation) {
  std::vector<size_t> requests;
  const auto first = std::find_if(log.begin(), log.end(), [&](const Message& message) {
    return message.sent >= operation.start() && message.to == operation.invocation->fields["node"].string() &&
           is_request_for(message, operation);
  });
  const bool has_identity = first != log.end() && names_value(first->fields, "request_id");
  for (auto each = first; each != log.end(); ++each) {
    const bool same = has_identity && each->from_client && each->fields == first->fields;
    if (each == first || same) requests.push_back(static_cast<size_t>(each - log.begin()));
  }
  return requests;
}

// Shows each message at most twice: that is enough to see that it is repeated.
std::vector<Delivery> without_long_repeats(const std::vector<const Message*>& messages) {
  std::map<std::tuple<std::string, std::string, std::string, std::optional<size_t>, bool>, int> seen;
  std::vector<Delivery> shown;
  for (const Message* each : messages) {
    const int before = seen[{each->from, each->to, each->type + each->fields, each->request, !each->received}]++;
    if (before < 2) shown.push_back({each, each->from_client || (before > 0 && each->received)});
  }
  return shown;
}

}  // namespace

Messages read_messages(std::istream& lines) {
  MessageReader reader;
  size_t bytes = 0;
  for (std::string line; bytes < kMostLogBytes && std::getline(lines, line); bytes += line.size()) {
    const Value record = checkers::parse_json(line).value_or(Value());
    const Nanos time(record["time"].integer());
    if (record["type"].string() == "send") reader.add_sent(time, record["message"]);
    if (record["type"].string() == "receive") reader.add_received(time, record["message"]);
  }
  return reader.take();
}

Messages read_messages(const std::filesystem::path& run) {
  std::ifstream file(run / "messages.jsonl", std::ios::binary);
  return read_messages(file);
}

std::vector<const Message*> messages_about(const Messages& log, const std::vector<const Operation*>& operations) {
  Nanos begin = Nanos::max();
  std::set<size_t> requests;
  std::vector<std::string> elements;
  for (const Operation* operation : operations) {
    begin = std::min(begin, operation->start());
    for (const size_t request : requests_of(log, *operation)) requests.insert(request);
    if (!item_of(*operation).empty()) elements.push_back(item_of(*operation));
  }
  std::vector<const Message*> messages;
  for (const Message& each : log) {
    const auto is_named = [&each](const std::string& element) { return names_value(each.fields, element); };
    const bool caused = each.request && requests.contains(*each.request);
    if (caused || (each.sent >= begin && !each.from_client && std::ranges::any_of(elements, is_named)))
      messages.push_back(&each);
  }
  return messages;
}

Deliveries deliveries_for(const Messages& log, const std::vector<const Operation*>& operations, Nanos end,
                          const std::vector<const Message*>& wanted) {
  Nanos begin = Nanos::max();
  std::set<const Message*> repeated_requests;
  for (const Operation* operation : operations) {
    begin = std::min(begin, operation->start());
    const std::vector<size_t> its = requests_of(log, *operation);
    for (size_t i = 1; i < its.size(); ++i) repeated_requests.insert(&log[its[i]]);
  }
  std::vector<const Message*> messages;
  for (const Message& each : log) {
    const bool in_time = each.sent >= begin && each.received.value_or(each.sent) <= end;
    if (in_time && (!each.from_client || repeated_requests.contains(&each))) messages.push_back(&each);
  }
  const size_t all = messages.size();
  const auto arrives_earlier = [](const Message* a, const Message* b) {
    return a->received.value_or(a->sent) < b->received.value_or(b->sent);
  };
  std::stable_sort(messages.begin(), messages.end(), arrives_earlier);
  std::vector<Delivery> shown = without_long_repeats(messages);
  if (shown.size() > kMostDeliveries) {
    std::erase_if(shown, [&](const Delivery& each) { return !std::ranges::binary_search(wanted, each.message); });
    shown.resize(std::min(shown.size(), kMostDeliveries));
  }
  const size_t left_out = all - shown.size();
  return {std::move(shown), left_out};
}

std::string text_of(const Message& message) {
  constexpr int kLongest = 80;
  return clip(message.fields.empty() ? message.type : message.type + " " + message.fields, kLongest);
}

}  // namespace harness

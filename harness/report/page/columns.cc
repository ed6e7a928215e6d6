#include "harness/report/page/columns.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "checkers/operations.h"
#include "harness/pages/page.h"

namespace harness {

namespace {

using checkers::Event;
using checkers::Operation;
using checkers::Value;

// Stores the differences between successive numbers as LEB128, with the sign in the lowest bit.
class Column {
 public:
  void add(int64_t number) {
    const int64_t difference = number - last_;
    last_ = number;
    auto rest = static_cast<uint64_t>(difference) << 1 ^ static_cast<uint64_t>(difference >> 63);
    for (; rest >= 0x80; rest >>= 7) bytes_ += static_cast<char>(rest | 0x80);
    bytes_ += static_cast<char>(rest);
  }
  const std::string& bytes() const { return bytes_; }

 private:
  int64_t last_ = 0;
  std::string bytes_;
};

class TextTable {
 public:
  int64_t number_of(std::string_view text) {
    const auto found = numbers_.find(text);
    if (found != numbers_.end()) return found->second;
    const auto number = static_cast<int64_t>(numbers_.size());
    numbers_.emplace(text, number);
    checkers::append_json_string(json_ += number == 0 ? "" : ",", text);
    return number;
  }
  const std::string& json() const { return json_; }  // the strings as JSON, separated by commas

 private:
  struct Hash : std::hash<std::string_view> {
    using is_transparent = void;
  };
  std::unordered_map<std::string, int64_t, Hash, std::equal_to<>> numbers_;
  std::string json_;
};

// Assigns each client process a lane in the picture. After an operation of unknown outcome, a client continues under a
// new process id, which gets the same lane as the old id.
class Lanes {
 public:
  int64_t of(const Operation& operation) {
    const int64_t process = operation.invocation->process;
    const auto known = lanes_.find(process);
    const int64_t lane = known != lanes_.end() ? known->second : take(process, operation.invoked);
    if (operation.outcome == checkers::Outcome::kInfo && operation.completion != nullptr) {
      lanes_.erase(process);
      left_.emplace(process, Left{lane, operation.completion->index});
    }
    return lane;
  }

 private:
  struct Left {
    int64_t lane;
    int64_t at;  // the lane is free after the history event with this index
  };

  // Finds a lane for a new process, preferably the lane of the same client. A client's new process id is its old id
  // plus the number of clients.
  int64_t take(int64_t process, int64_t now) {
    auto successor_of = left_.end();
    for (auto left = left_.begin(); left != left_.end() && process >= count_; ++left) {
      if (left->second.at > now) continue;
      successor_of = left;
      if ((process - left->first) % count_ == 0) break;
    }
    const int64_t lane = successor_of == left_.end() ? count_++ : successor_of->second.lane;
    if (successor_of != left_.end()) left_.erase(successor_of);
    lanes_.emplace(process, lane);
    return lane;
  }

  std::map<int64_t, int64_t> lanes_;  // the lane of each process
  std::map<int64_t, Left> left_;      // free lanes, by the process that used them last
  int64_t count_ = 0;
};

// Returns the length to which values are truncated. It shrinks as the number of operations grows, so that a page with a
// million operations can still be opened.
size_t longest_value(size_t operations) {
  constexpr size_t kBudget = 30'000'000, kLeast = 40, kMost = 200;
  return std::clamp(kBudget / std::max<size_t>(operations, 1), kLeast, kMost);
}

void append_brief(std::string& out, const Value& value, size_t longest) {
  if (out.size() > longest) return;
  if (value.is_list() || value.is_map()) {
    const char* separator = "";
    out += value.is_map() ? "{" : "[";
    for (const Value& element : value.list()) {
      out += separator;
      append_brief(out, element, longest);
      separator = ",";
      if (out.size() > longest) return;
    }
    for (const auto& [name, field] : value.map()) {
      checkers::append_json_string(out += separator, name);
      append_brief(out += ":", field, longest);
      separator = ",";
      if (out.size() > longest) return;
    }
    out += value.is_map() ? "}" : "]";
  } else if (value.is_string() && value.string().size() > longest) {
    checkers::append_json_string(out, std::string_view(value.string()).substr(0, longest + 1));
  } else {
    checkers::append_json(out, value);
  }
}

// The fields of an operation that have no column of their own, as "acks: [\"n1\"], r: 2".
std::string extra_fields(const Event& began, const Event& ended, bool with_quorums, size_t longest) {
  std::string text;
  const auto add = [&](const std::string& name, const Value& value) {
    if (name == "node" || name == "error" || name == "final" || text.size() > longest) return;
    if (!with_quorums && (name == "r" || name == "w" || name == "mode")) return;
    append_brief(((text += text.empty() ? "" : ", ") += name) += ": ", value, longest);
  };
  for (const auto& [name, value] : ended.fields.map()) add(name, value);
  for (const auto& [name, value] : began.fields.map()) {
    if (ended.fields[name].is_null()) add(name, value);
  }
  return cut_after(std::move(text), longest);
}

}  // namespace

std::string cut_after(std::string text, size_t longest) {
  if (text.size() <= longest) return text;
  size_t end = longest;
  while (end > 0 && (static_cast<unsigned char>(text[end]) & 0xC0) == 0x80) --end;
  return text.substr(0, end) + "…";
}

std::string brief_json(const Value& value, size_t longest) {
  std::string out;
  append_brief(out, value, longest);
  return cut_after(std::move(out), longest);
}

Axis::Axis(const checkers::History& history)
    : timed_(std::any_of(history.events.begin(), history.events.end(),
                         [](const Event& event) { return event.time != checkers::Nanos{0}; })) {}

std::string columns_json(const checkers::History& history, const Axis& axis, const std::set<int64_t>& events,
                         size_t most) {
  const checkers::Operations operations(history, {}, checkers::Operations::Part::kAll);
  const size_t longest = longest_value(std::min(operations.all().size(), most));
  size_t drawn = 0, left_out = 0;
  Column start, length, lane, process, outcome, name, key, value, error, node, extra, invoked, returned;
  TextTable names, keys, values, errors, nodes, extras;
  Lanes lanes;
  const bool with_quorums = !history.test.guarantees;  // they mean nothing to a store that declares its guarantees
  errors.number_of("");
  extras.number_of("");
  for (const Operation& operation : operations.all()) {
    if (checkers::is_of_ageing(*operation.invocation) && !events.contains(operation.invoked)) continue;
    const int64_t its_lane = lanes.of(operation);
    if (drawn >= most && events.count(operation.invoked) == 0) {
      ++left_out;
      continue;
    }
    ++drawn;
    const Event& began = *operation.invocation;
    const Event& ended = operation.completion != nullptr ? *operation.completion : began;
    const Value& said = ended.value.is_null() || operation.failed() ? began.value : ended.value;
    start.add(axis.at(began));
    length.add(axis.at(ended) - axis.at(began));
    lane.add(its_lane);
    process.add(began.process);
    outcome.add(static_cast<int64_t>(operation.outcome));
    name.add(names.number_of(operation.final() ? "final " + began.f : began.f));
    key.add(keys.number_of(began.key));
    value.add(values.number_of(said.is_null() ? "" : brief_json(said, longest)));
    const Value& why = ended.fields["error"];
    error.add(why.is_null() ? 0 : errors.number_of(why.is_string() ? why.string() : brief_json(why, longest)));
    node.add(nodes.number_of(ended.fields["node"].is_string() ? ended.fields["node"].string() : operation.node()));
    const bool with_extras = drawn <= kMaxWithExtraFields || events.contains(operation.invoked);
    extra.add(with_extras ? extras.number_of(extra_fields(began, ended, with_quorums, longest)) : 0);
    invoked.add(began.index);
    returned.add(operation.completion != nullptr ? ended.index - began.index : 0);
  }
  std::string json = fmt::format("{{\"count\":{},\"left_out\":{},\"timed\":{},\"longest\":{},\"with_extras\":{}", drawn,
                                 left_out, axis.timed(), longest, kMaxWithExtraFields);
  const auto text = [&json](std::string_view title, const Column& column) {
    json += fmt::format(",\"{}\":\"{}\"", title, web::base64(column.bytes()));
  };
  text("start", start);
  text("length", length);
  text("lane", lane);
  text("process", process);
  text("outcome", outcome);
  text("f", name);
  text("key", key);
  text("value", value);
  text("error", error);
  text("node", node);
  text("extra", extra);
  text("invoked", invoked);
  text("returned", returned);
  const auto list = [&json](std::string_view title, const TextTable& table) {
    json += fmt::format(",\"{}\":[{}]", title, table.json());
  };
  list("names", names);
  list("keys", keys);
  list("values", values);
  list("errors", errors);
  list("nodes", nodes);
  list("extras", extras);
  return json + "}";
}

}  // namespace harness

#include "harness/systems/program/requests.h"

#include <fmt/format.h>
#include <strings.h>

#include <algorithm>
#include <charconv>
#include <optional>
#include <sstream>
#include <utility>

#include "checkers/formats/events/reading_flags.h"
#include "checkers/formats/syntax/json.h"
#include "harness/systems/definite_errors.h"
#include "harness/systems/program/redirects.h"
#include "harness/systems/program/replaced.h"

namespace harness {
namespace {

using checkers::List;
using checkers::Map;
using checkers::Value;
using Protocol = Requests::Protocol;

constexpr std::string_view kKey = "{key}", kValue = "{value}", kExpected = "{expected}";

// Formats a value or key for a request: a string without quotes, anything else as JSON.
std::string plain(const Value& value) { return value.is_string() ? value.string() : to_json(value); }

std::string percent_encoded(const std::string& text) {
  std::string out;
  for (const char c : text) {
    const bool safe = (c >= '0' && c <= '9') || (c >= 'A' && c <= 'Z') || (c >= 'a' && c <= 'z') ||
                      std::string_view("-._~:").find(c) != std::string_view::npos;
    out += safe ? std::string(1, c) : fmt::format("%{:02X}", static_cast<unsigned char>(c));
  }
  return out;
}

// Splits a template such as "PUT /{key} {"value":{value}}" into method, path and body.
Request http_parts(const std::string& text) {
  const size_t first = text.find(' '), second = first == std::string::npos ? first : text.find(' ', first + 1);
  if (second == std::string::npos) return {text.substr(0, first), first == second ? "" : text.substr(first + 1), ""};
  return {text.substr(0, first), text.substr(first + 1, second - first - 1), text.substr(second + 1)};
}

Value parsed(const std::string& text) { return checkers::parse_json(text).value_or(Value(text)); }

// Follows a path of field names and list indices, such as "kvs.0.value". Returns null if the path leads nowhere.
Value found_at(Value value, const std::string& path) {
  std::istringstream steps(path);
  for (std::string step; std::getline(steps, step, '.');) {
    size_t place = 0;
    const bool number = std::from_chars(step.data(), step.data() + step.size(), place).ec == std::errc();
    if (value.is_list() && number) {
      value = place < value.list().size() ? Value(value.list()[place]) : Value();
    } else if (value.is_int() || !value.list().empty()) {
      return Map{{"in place of an object", value}};  // which fits no value
    } else {
      value = Value(value[step]);
    }
  }
  return value;
}

// Converts a log offset to an integer. A Redis stream id "A-B" becomes A * 1,000,000 + B, which preserves the order.
// Returns null if `given` is neither a number nor such an id.
Value offset_of(const Value& given) {
  constexpr int64_t kPerMillisecond = 1'000'000;
  const std::string text = plain(given);
  const size_t dash = text.find('-');
  const Value first = dash == std::string::npos ? Value(0) : parsed(text.substr(0, dash));
  const Value second = parsed(dash == std::string::npos ? text : text.substr(dash + 1));
  if (!first.is_int() || !second.is_int() || second.integer() < 0) return {};
  if (first.integer() > (INT64_MAX - second.integer()) / kPerMillisecond) return {};
  return first.integer() * kPerMillisecond + second.integer();
}

// An entry of a log is a record, or [offset, record]. In a Redis stream it is [id, [field, record]].
Value log_entry(const Value& entry) {
  if (entry.list().size() != 2) return entry.is_int() ? Value(plain(entry)) : entry;
  const Value& record = entry.list()[1];
  return List{offset_of(entry.list()[0]), plain(record.list().empty() ? record : record.list().back())};
}

// Converts a value from the store to the JSON type that the harness expects for this data type. For example, a
// counter's "5" becomes 5, and a register's 5 becomes "5".
Value in_words_of(DataType data, Value value) {
  if (data == DataType::kSet && value.is_null()) return List{};
  if (value.is_null()) return value;
  if (data == DataType::kCounter && value.is_string()) return parsed(value.string());
  if (data == DataType::kRegister && !value.is_list() && !value.is_map()) return plain(value);
  if ((data != DataType::kSet && data != DataType::kLog) || !value.is_list()) return value;
  List members;
  for (const Value& member : value.list())
    members.push_back(data == DataType::kLog ? log_entry(member) : plain(member));
  return members;
}

Value value_of(const Reply& reply) {
  switch (reply.kind) {
    case Reply::Kind::kInteger:
      return reply.integer;
    case Reply::Kind::kNull:
      return {};
    case Reply::Kind::kArray: {
      List all;
      for (const Reply& element : reply.elements) all.push_back(value_of(element));
      return all;
    }
    default:
      return reply.text;
  }
}

constexpr int64_t kFine = 200, kAccepted = 202, kElsewhere = 300, kNotFound = 404, kBroken = 500;  // statuses of HTTP

Value error_line(bool definite, std::string why) {
  if (definite) return Map{{"type", "fail"}, {"refused", true}, {"error", std::move(why)}};
  return Map{{"type", "info"}, {"error", std::move(why)}};
}

Value mismatch_line(std::string why) { return Map{{"type", "fail"}, {"mismatch", true}, {"error", std::move(why)}}; }

Value cas_line(const Requests::Data& own, const Value& found) {
  const std::string text = checkers::text_of_cell(found);
  const auto fits = [&text](const std::string& pattern) { return checkers::matches(pattern, text); };
  if (std::ranges::any_of(own.mismatch, fits)) return mismatch_line("the key has another value");
  if (std::ranges::any_of(own.swapped, fits)) return Map{{"type", "ok"}, {"value", Value()}};
  return Map{
      {"type", "info"},
      {"error", fmt::format("it is not known what the answer {} to a cas means: list it under swapped or mismatch "
                            "in [client.register]",
                            beginning_of(text))},
      {"undescribed", true}};
}

// Translates the store's successful answer `found` into the JSON answer format of client programs
// (docs/guides/targets.md).
Value success_line(DataType data, std::string_view f, const Value& found, const Requests::Data& own) {
  if (f == "read") return Map{{"type", "ok"}, {"value", in_words_of(data, found_at(found, own.value))}};
  if (f == "cas") return cas_line(own, found);
  if (found == Value(false) && f != "delete" && f != "remove")
    return error_line(false, fmt::format("the store answered no to a {}, which has no condition", f));
  return Map{{"type", "ok"}, {"value", f == "append" ? offset_of(found) : Value()}};
}

// True if `text` begins as JSON, and ends inside of a text, a list or an object.
bool breaks_off(const std::string& text) {
  const auto times = [&text](char c) { return std::count(text.begin(), text.end(), c); };
  return text.find_first_of("\"[{") == 0 && (times('"') % 2 == 1 || times('[') + times('{') > times(']') + times('}'));
}

// Translates the store's answer to the operation `f` into the JSON answer format of client programs
// (docs/guides/targets.md).
Value answer_line(const Requests& requests, DataType data, std::string_view f, const Reply& answer) {
  constexpr size_t kShown = 200;
  const Requests::Data& own = requests.data.at(data);
  const std::string& path = own.value;
  if (requests.protocol != Protocol::kHttp) {
    const bool is_error = answer.kind == Reply::Kind::kError;
    if (is_error && f == "cas" && names_redis_error(requests.mismatch_errors, answer.text))
      return mismatch_line(answer.text);
    if (is_error) return error_line(names_redis_error(requests.definite_errors, answer.text), answer.text);
    // Commands such as SREM and DEL answer how many they have found.
    if ((f == "remove" || f == "delete") && answer.kind == Reply::Kind::kInteger)
      return Map{{"type", "ok"}, {"value", answer.integer == 1}};
    // A Lua script or a conditional SET in Redis reports "false" as a null reply.
    return success_line(data, f, f == "cas" && answer.kind == Reply::Kind::kNull ? false : value_of(answer), own);
  }
  if (answer.integer == kNotFound && (f == "read" || f == "delete")) return success_line(data, f, Value(), {});
  if (answer.integer < kFine || answer.integer == kAccepted || answer.integer >= kElsewhere) {
    std::string why = fmt::format("HTTP status {}: {}", answer.integer, answer.text.substr(0, kShown));
    if (f == "cas" && names_http_error(requests.mismatch_errors, answer.integer, answer.text))
      return mismatch_line(std::move(why));
    return error_line(names_http_error(requests.definite_errors, answer.integer, answer.text), std::move(why));
  }
  const bool is_blank = answer.text.find_first_not_of(" \r\n") == std::string::npos;
  const std::optional<Value> json = is_blank ? Value() : checkers::parse_json(answer.text);
  if (!json && answer.ends_with_connection && breaks_off(answer.text))
    return Map{{"type", "info"},
               {"error", "the connection closed in the middle of the response: " + beginning_of(answer.text)},
               {"stray", beginning_of(answer.text)}};
  const std::string text = answer.text.substr(0, answer.text.find_last_not_of("\r\n") + 1);
  if (json || f != "read" || path.empty()) return success_line(data, f, json.value_or(text), own);
  return Map{{"type", "info"},
             {"error", fmt::format("cannot look up {}, because the response is not JSON", path)},
             {"malformed", beginning_of(answer.text)}};
}

class TemplateScript : public Script {
 public:
  TemplateScript(const Requests& requests, DataType data, std::unique_ptr<Script> script)
      : requests_(requests), data_(data), script_(std::move(script)) {}

  Request request() const override {
    if (redirect_.needs_asking) return {"ASKING"};
    const Request line = script_->request();
    f_ = parsed(line.front())["f"].string();
    Request request = filled_request(requests_, data_, line);
    if (!redirect_.path.empty()) request[1] = redirect_.path;
    return request;
  }
  std::optional<Completion> on_reply(const Reply& reply) override {
    after_asking_ = std::exchange(redirect_.needs_asking, false);
    if (after_asking_) return std::nullopt;
    Value line = answer_line(requests_, data_, f_, reply);
    // Follow a redirect only if it is in the list of errors which guarantee that the request had no effect. Otherwise,
    // sending the request again could apply a write twice.
    const auto redirect = requests_.protocol == Protocol::kHttp ? http_redirect(reply) : redis_redirect(reply);
    if (redirect && line["refused"].boolean()) {
      redirect_ = *redirect;
      line.set("redirect", redirect_.node);
    }
    Reply converted;
    converted.kind = Reply::Kind::kString;
    converted.text = to_json(line);
    return script_->on_reply(converted);
  }
  std::optional<Completion> on_loss(Loss loss, const std::string& why) override {
    return script_->on_loss(redirect_.needs_asking ? Loss::kNotSent : loss, why);
  }
  bool new_attempt() const override { return !after_asking_ && script_->new_attempt(); }
  std::string redirect() const override { return after_asking_ ? "" : script_->redirect(); }
  Completion give_up(const std::string& why) override { return script_->give_up(why); }

 private:
  const Requests& requests_;
  const DataType data_;
  const std::unique_ptr<Script> script_;
  mutable std::string f_;      // the operation's name, such as "read"; set by request()
  Redirect redirect_;          // the last redirect, if there was one
  bool after_asking_ = false;  // Redis' command ASKING was just answered, so the real request must go to the same node.
};

}  // namespace

std::vector<KnownRequest> known_requests(std::string_view workload) {
  // The Lua script contains no spaces, because templates are split into arguments at spaces.
  constexpr std::string_view kCompareAndSet =
      "EVAL return(redis.call('GET',KEYS[1])==ARGV[1])and(redis.call('SET',KEYS[1],ARGV[2])) 1 {key} {expected} "
      "{value}";
  constexpr KnownRequest kGet = {"read", "GET {key}"}, kSet = {"write", "SET {key} {value}"};
  constexpr KnownRequest kAdd = {"add", "SADD {key} {value}"}, kMembers = {"read", "SMEMBERS {key}"};
  if (workload == "counter") return {{"add", "INCRBY {key} {value}"}, kGet};
  if (workload == "register") return {kGet, kSet};
  if (workload == "register-delete") return {kGet, kSet, {"delete", "DEL {key}"}};
  if (workload == "lin-kv") return {kGet, kSet, {"cas", kCompareAndSet}};
  if (workload == "set") return {kAdd, kMembers, {"remove", "SREM {key} {value}"}};
  if (workload == "g-set") return {kAdd, kMembers};
  if (workload == "log") return {{"append", "XADD {key} 0-* record {value}"}, {"read", "XRANGE {key} - +"}};
  return {};
}

bool sends_scripts(const Requests& requests) {
  for (const auto& [type, data] : requests.data) {
    for (const auto& [operation, text] : data.templates) {
      const Request words = split_request(Protocol::kRedis, text);
      for (const char* command : {"EVAL", "EVALSHA", "FCALL"}) {
        if (!words.empty() && strcasecmp(words.front().c_str(), command) == 0) return true;
      }
    }
  }
  return false;
}

Request split_request(Protocol protocol, const std::string& text) {
  if (protocol == Protocol::kHttp) return http_parts(text)[1].starts_with('/') ? http_parts(text) : Request();
  Request words;
  std::istringstream in(text);
  for (std::string word; in >> word;) words.push_back(word);
  return words;
}

Question leader_question(Protocol protocol, const std::string& request, const std::string& answer_contains) {
  if (protocol == Protocol::kNone) {
    return {{to_json(Map{{"f", request}})}, [](const Reply& reply) {
              const Value answer = parsed(reply.text);
              return answer["type"].string() == "ok" && answer["value"] == Value(true);
            }};
  }
  return {split_request(protocol, request), [protocol, answer_contains](const Reply& reply) {
            const bool is_http = protocol == Protocol::kHttp;
            const bool is_error = is_http ? reply.integer >= kElsewhere : reply.kind == Reply::Kind::kError;
            return !is_error &&
                   (is_http ? reply.text : plain(value_of(reply))).find(answer_contains) != std::string::npos;
          }};
}

std::string template_error(Protocol protocol, std::string_view operation, const std::string& text) {
  if (protocol == Protocol::kHttp && split_request(protocol, text).empty())
    return "expected a method and a path, as in \"GET /{key}\"";
  if (text.find(kKey) == std::string::npos) return "the request must contain {key}";
  if (operation != "read" && operation != "delete" && text.find(kValue) == std::string::npos)
    return "the request must contain {value}";
  if (operation == "cas" && text.find(kExpected) == std::string::npos) return "the request must contain {expected}";
  return "";
}

Request filled_request(const Requests& requests, DataType data, const Request& line) {
  const Value operation = parsed(line.front());
  const List& exchange = operation["value"].list();  // [expected, new] of a cas; empty for other operations
  const Value& value = exchange.empty() ? operation["value"] : exchange.back();
  const auto filled = [&](const std::string& part, const auto& written) {
    const std::string with_expected = exchange.empty() ? part : replaced(part, kExpected, written(exchange.front()));
    return replaced(replaced(with_expected, kKey, written(operation["key"])), kValue, written(value));
  };
  const std::string& text = requests.data.at(data).templates.at(operation["f"].string());
  if (requests.protocol == Protocol::kHttp) {
    const Request parts = http_parts(text);
    return {parts[0], filled(parts[1], [](const Value& each) { return percent_encoded(plain(each)); }),
            filled(parts[2], [](const Value& each) { return to_json(each); })};
  }
  Request words = split_request(requests.protocol, text);
  for (std::string& word : words) word = filled(word, plain);
  return words;
}

bool is_ready_answer(const Requests& requests, DataType data, const Reply& answer) {
  if (requests.protocol != Protocol::kHttp) {
    return answer.kind != Reply::Kind::kError || !names_redis_error({"LOADING"}, answer.text);
  }
  if (answer.integer >= kElsewhere) return answer.integer < kBroken;
  return is_served_read(requests, data, answer);
}

bool is_served_read(const Requests& requests, DataType data, const Reply& answer) {
  return answer_line(requests, data, "read", answer)["type"].string() == "ok";
}

std::unique_ptr<Script> template_script(const Requests& requests, DataType data, std::unique_ptr<Script> script) {
  return std::make_unique<TemplateScript>(requests, data, std::move(script));
}

}  // namespace harness

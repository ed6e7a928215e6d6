#include "harness/systems/program/requests.h"

#include <fmt/format.h>

#include <charconv>
#include <optional>
#include <sstream>
#include <utility>

#include "checkers/formats/json.h"
#include "harness/systems/definite_errors.h"
#include "harness/systems/program/replaced.h"

namespace harness {
namespace {

using checkers::List;
using checkers::Map;
using checkers::Value;
using Protocol = Requests::Protocol;

constexpr std::string_view kKey = "{key}", kValue = "{value}";

// A value or key without quotes: a text as it is, a number in digits.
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

std::optional<Value> json_of(const std::string& text) {
  Value value;
  checkers::JsonReader reader(text);
  return reader.read(value) && reader.end() ? std::optional(value) : std::nullopt;
}
Value parsed(const std::string& text) { return json_of(text).value_or(Value(text)); }

// Follows a path of field names and list indices, such as "kvs.0.value". Returns null if the path leads nowhere.
Value found_at(Value value, const std::string& path) {
  std::istringstream steps(path);
  for (std::string step; std::getline(steps, step, '.');) {
    size_t place = 0;
    const bool number = std::from_chars(step.data(), step.data() + step.size(), place).ec == std::errc();
    if (value.is_list() && number) {
      value = place < value.list().size() ? Value(value.list()[place]) : Value();
    } else {
      value = Value(value[step]);
    }
  }
  return value;
}

// Converts a value to the type that client programs use for this data. A store may return a number as text, or a text
// of digits as a number.
Value in_words_of(std::string_view data, Value value) {
  if (data == "set" && value.is_null()) return List{};
  if (value.is_null()) return value;
  if (data == "counter" && value.is_string()) return parsed(value.string());
  if (data == "register" && !value.is_list() && !value.is_map()) return plain(value);
  if (data != "set" || !value.is_list()) return value;
  List members;
  for (const Value& member : value.list()) members.emplace_back(plain(member));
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

constexpr int64_t kFine = 200, kElsewhere = 300, kNotFound = 404, kBroken = 500;  // statuses of HTTP

Value error_line(bool definite, std::string why) {
  if (definite) return Map{{"type", "fail"}, {"refused", true}, {"error", std::move(why)}};
  return Map{{"type", "info"}, {"error", std::move(why)}};
}

class TemplateScript : public Script {
 public:
  TemplateScript(const Requests& requests, std::string_view data, std::unique_ptr<Script> script)
      : requests_(requests), data_(data), script_(std::move(script)) {}

  Request request() const override {
    const Request line = script_->request();
    reads_ = parsed(line.front())["f"].string() == "read";
    return filled_request(requests_, data_, line);
  }
  std::optional<Completion> on_reply(const Reply& reply) override {
    return script_->on_reply(read_answer(requests_, data_, reads_, reply));
  }
  std::optional<Completion> on_loss(Loss loss, const std::string& why) override { return script_->on_loss(loss, why); }
  bool new_attempt() const override { return script_->new_attempt(); }
  Completion give_up(const std::string& why) override { return script_->give_up(why); }

 private:
  const Requests& requests_;
  const std::string data_;
  const std::unique_ptr<Script> script_;
  mutable bool reads_ = false;
};

}  // namespace

std::vector<KnownRequest> known_requests(std::string_view data) {
  if (data == "counter") return {{"add", "INCRBY {key} {value}"}, {"read", "GET {key}"}};
  if (data == "register") return {{"read", "GET {key}"}, {"write", "SET {key} {value}"}};
  if (data == "set") {
    return {{"add", "SADD {key} {value}"}, {"read", "SMEMBERS {key}"}, {"remove", "SREM {key} {value}"}};
  }
  return {};
}

std::string template_error(Protocol protocol, std::string_view operation, const std::string& text) {
  if (protocol == Protocol::kHttp) {
    const Request parts = http_parts(text);
    if (parts[1].empty() || parts[1].front() != '/') return "expected a method and a path, as in \"GET /{key}\"";
  }
  if (text.find(kKey) == std::string::npos) return "expected {key} somewhere in it";
  if (operation != "read" && text.find(kValue) == std::string::npos) return "expected {value} somewhere in it";
  return "";
}

Request filled_request(const Requests& requests, std::string_view data, const Request& line) {
  const Value operation = parsed(line.front());
  const Value &key = operation["key"], &value = operation["value"];
  const std::string& text = requests.data.at(std::string(data)).templates.at(operation["f"].string());
  if (requests.protocol == Protocol::kHttp) {
    Request parts = http_parts(text);
    parts[1] = replaced(replaced(parts[1], kKey, percent_encoded(plain(key))), kValue, percent_encoded(plain(value)));
    parts[2] = replaced(replaced(parts[2], kKey, to_json(key)), kValue, to_json(value));
    return parts;
  }
  Request words;
  std::istringstream in(text);
  for (std::string word; in >> word;) words.push_back(replaced(replaced(word, kKey, plain(key)), kValue, plain(value)));
  return words;
}

Reply read_answer(const Requests& requests, std::string_view data, bool reads, const Reply& answer) {
  constexpr size_t kShown = 200;
  const std::string& path = requests.data.at(std::string(data)).value;
  const auto ok = [&](const Value& value) {
    return Map{{"type", "ok"}, {"value", reads ? in_words_of(data, found_at(value, path)) : Value()}};
  };
  Value line;
  if (requests.protocol != Protocol::kHttp) {
    line = answer.kind == Reply::Kind::kError
               ? error_line(names_redis_error(requests.definite_errors, answer.text), answer.text)
               : Value(ok(value_of(answer)));
  } else if (answer.integer >= kFine && answer.integer < kElsewhere) {
    const std::optional<Value> json = answer.text.empty() ? Value() : json_of(answer.text);
    if (json || !reads || path.empty()) {
      line = ok(json.value_or(answer.text));
    } else {
      line = Map{{"type", "fail"},
                 {"error", fmt::format("the answer is no JSON, in which {} could be looked for: {}", path,
                                       answer.text.substr(0, kShown))}};
    }
  } else if (answer.integer == kNotFound && reads) {
    line = Map{{"type", "ok"}, {"value", in_words_of(data, Value())}};
  } else {
    line = error_line(names_http_error(requests.definite_errors, answer.integer, answer.text),
                      fmt::format("HTTP status {}: {}", answer.integer, answer.text.substr(0, kShown)));
  }
  Reply reply;
  reply.kind = Reply::Kind::kString;
  reply.text = to_json(line);
  return reply;
}

bool is_ready_answer(const Requests& requests, std::string_view data, const Reply& answer) {
  if (requests.protocol != Protocol::kHttp) {
    return answer.kind != Reply::Kind::kError || !names_redis_error({"LOADING"}, answer.text);
  }
  if (answer.integer >= kElsewhere) return answer.integer < kBroken;
  return parsed(read_answer(requests, data, true, answer).text)["type"].string() == "ok";
}

std::unique_ptr<Script> template_script(const Requests& requests, std::string_view data,
                                        std::unique_ptr<Script> script) {
  return std::make_unique<TemplateScript>(requests, data, std::move(script));
}

}  // namespace harness

#include "harness/maelstrom/services.h"

#include <algorithm>

namespace harness::maelstrom {

using checkers::Map;
using checkers::Value;

namespace {

constexpr int kNotSupported = 10, kNoSuchKey = 20, kOtherValue = 22;
constexpr size_t kMostLag = 8;  // requests, where the last write wins

Value error(int code, const char* text) { return Map{{"type", "error"}, {"code", code}, {"text", text}}; }

}  // namespace

const Value* Service::value_at(const std::string& key, size_t writes) const {
  const auto known = values_.find(key);
  if (known == values_.end()) return nullptr;
  const auto& values = known->second;
  const auto later = std::upper_bound(values.begin(), values.end(), writes,
                                      [](size_t at, const auto& each) { return at < each.first; });
  return later == values.begin() ? nullptr : &std::prev(later)->second;
}

void Service::write(const std::string& client, const std::string& key, Value value) {
  values_[key].emplace_back(++writes_, std::move(value));
  seen_[client] = writes_;
}

Value Service::answer(const std::string& client, const Value& request, uint64_t draw) {
  const std::string key = checkers::to_json(request["key"]);
  const std::string& type = request["type"].string();
  if (kind_ == Kind::kTimestamps) {
    if (type != "ts") return error(kNotSupported, "there is only ts");
    return Map{{"type", "ts_ok"}, {"ts", static_cast<int64_t>(writes_++)}};
  }
  size_t latest = writes_;
  if (kind_ == Kind::kLastWriteWins) latest -= std::min<size_t>(writes_++, draw % kMostLag);
  if (type == "read") {
    size_t& seen = seen_[client];
    seen = kind_ == Kind::kSequential ? seen + draw % (latest - seen + 1) : latest;
    const Value* value = value_at(key, seen);
    return value == nullptr ? error(kNoSuchKey, "key does not exist") : Map{{"type", "read_ok"}, {"value", *value}};
  }
  if (type == "write") {
    write(client, key, request["value"]);
    return Map{{"type", "write_ok"}};
  }
  if (type != "cas") return error(kNotSupported, "there are read, write and cas");
  const Value* value = value_at(key, latest);
  if (value == nullptr && !request["create_if_not_exists"].boolean()) return error(kNoSuchKey, "key does not exist");
  if (value != nullptr && !(*value == request["from"])) return error(kOtherValue, "the key holds another value");
  write(client, key, request["to"]);
  return Map{{"type", "cas_ok"}};
}

}  // namespace harness::maelstrom

#include "harness/simulation/maelstrom/services.h"

#include <algorithm>

namespace harness::maelstrom {

using checkers::Map;
using checkers::Value;

namespace {

constexpr int kNoSuchKey = 20, kOtherValue = 22;
constexpr size_t kMostLag = 31;  // the most writes by which the sequential store may lag behind

Value error(int code, const std::string& text) { return Map{{"type", "error"}, {"code", code}, {"text", text}}; }

struct KvStep {
  Value answer;
  const Value* written = nullptr;  // the value to store, which points into the request; null if there is none
};

// Carries out a read, write or cas on a key whose current value is `held`. A cas honours create_if_not_exists only if
// `may_create` is true.
KvStep step_of(const Value& request, const Value* held, bool may_create) {
  const std::string& type = request["type"].string();
  if (type == "write") return {Map{{"type", "write_ok"}}, &request["value"]};
  const bool creates = type == "cas" && may_create && request["create_if_not_exists"].boolean();
  if (held == nullptr && !creates) return {error(kNoSuchKey, "key does not exist")};
  if (type == "read") return {Map{{"type", "read_ok"}, {"value", *held}}};
  if (held == nullptr || *held == request["from"]) return {Map{{"type", "cas_ok"}}, &request["to"]};
  return {error(kOtherValue, "current value " + to_json(*held) + " is not " + to_json(request["from"]))};
}

}  // namespace

const Value* Service::value_at(const std::string& key, size_t writes) const {
  const auto known = values_.find(key);
  if (known == values_.end()) return nullptr;
  const auto& values = known->second;
  const auto later = std::upper_bound(values.begin(), values.end(), writes,
                                      [](size_t at, const auto& each) { return at < each.first; });
  return later == values.begin() ? nullptr : &std::prev(later)->second;
}

Value Service::answer(const std::string& client, const Value& request, uint64_t draw) {
  const std::string& type = request["type"].string();
  if (kind_ == Kind::kTimestamps) {
    return type == "ts" ? Value(Map{{"type", "ts_ok"}, {"ts", static_cast<int64_t>(writes_++)}}) : Value();
  }
  if (type != "read" && type != "write" && type != "cas") return {};
  return kind_ == Kind::kLastWriteWins ? answer_by_a_replica(request, draw) : answer_in_order(client, request, draw);
}

Value Service::answer_in_order(const std::string& client, const Value& request, uint64_t draw) {
  const std::string key = checkers::to_json(request["key"]);
  size_t& seen = seen_[client];
  if (kind_ == Kind::kSequential) {
    const size_t oldest = std::max(seen, writes_ - std::min(writes_, kMostLag));
    seen = oldest + draw % (writes_ - oldest + 1);
    const Value* held = value_at(key, seen);
    const KvStep step = step_of(request, held, true);
    if (step.written == nullptr || (held != nullptr && *held == *step.written)) return step.answer;
  }
  const KvStep step = step_of(request, value_at(key, writes_), true);
  if (step.written != nullptr) values_[key].emplace_back(++writes_, *step.written);
  seen = writes_;
  return step.answer;
}

Value Service::answer_by_a_replica(const Value& request, uint64_t draw) {
  const Replica& source = replicas_[draw % 2];
  Replica &merged = replicas_[draw / 2 % 2], &asked = replicas_[draw / 4 % 2];
  if (&source != &merged) {
    merged.clock = std::max(merged.clock, source.clock);
    for (const auto& [key, theirs] : source.values) {
      auto& ours = merged.values.try_emplace(key, theirs).first->second;
      if (ours.first <= theirs.first) ours = theirs;
    }
  }
  const std::string key = checkers::to_json(request["key"]);
  const auto held = asked.values.find(key);
  const KvStep step = step_of(request, held == asked.values.end() ? nullptr : &held->second.second, false);
  if (step.written != nullptr) asked.values[key] = {asked.clock++, *step.written};
  return step.answer;
}

}  // namespace harness::maelstrom

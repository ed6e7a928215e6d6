#include "harness/simulation/maelstrom/disk_service.h"

#include "checkers/formats/syntax/json.h"

namespace harness::maelstrom {

using checkers::Map;
using checkers::Value;

DiskService::DiskService(const std::vector<node::StoredItem>& image) {
  for (const node::StoredItem& item : image) values_.emplace(item.key, item.value);
}

Value DiskService::serve(const Value& request, node::Effects& effects) {
  constexpr int kNotSupported = 10, kKeyDoesNotExist = 20;
  const auto answer = [&request](Value body) {
    body.set("in_reply_to", request["msg_id"]);
    return body;
  };
  const std::string key = checkers::to_json(request["key"]);
  if (request["type"].string() == "write") {
    values_[key] = checkers::to_json(request["value"]);
    effects.emplace_back(node::Persist{++writes_, node::Table::kState, key, values_[key]});
    waiting_.push_back(answer(Map{{"type", "write_ok"}}));
    return {};
  }
  if (request["type"].string() != "read")
    return answer(Map{{"type", "error"}, {"code", kNotSupported}, {"text", "a disk knows only read and write"}});
  const auto stored = values_.find(key);
  if (stored == values_.end())
    return answer(Map{{"type", "error"}, {"code", kKeyDoesNotExist}, {"text", "key does not exist"}});
  return answer(Map{{"type", "read_ok"}, {"value", checkers::parse_json(stored->second).value_or(Value())}});
}

std::vector<Value> DiskService::answers_for(const node::Persisted& persisted) {
  std::vector<Value> answers;
  while (!waiting_.empty() && writes_ - waiting_.size() < persisted.through) {
    answers.push_back(std::move(waiting_.front()));
    waiting_.pop_front();
  }
  return answers;
}

}  // namespace harness::maelstrom

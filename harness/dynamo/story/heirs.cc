#include "harness/dynamo/story/heirs.h"

namespace harness {

using checkers::Operation;

Heirs::Heirs(const Trace& trace, const std::vector<const Operation*>& candidates) : trace_(trace) {
  const Operation& write = trace.write();
  if (!write.argument().is_string()) return;
  std::multimap<std::string, std::string> children;
  for (const Operation* each : candidates) {
    by_value_[each->argument().string()] = each;
    for (const checkers::Value& parent : each->field("parents").list())
      children.emplace(parent.string(), each->argument().string());
  }
  for (std::vector open = {write.argument().string()}; !open.empty();) {
    const auto [value, is_new] = descendants_.insert(open.back());
    open.pop_back();
    if (!is_new) continue;
    for (auto [child, end] = children.equal_range(*value); child != end; ++child) open.push_back(child->second);
  }
}

const Operation* Heirs::holder_in(const Change& change) {
  const node::Linear& linear = change.record.linear;
  if (trace_.in(change.record, change.versions)) {
    if (!linear.empty()) tag_ = linear.tag;
    return &trace_.write();
  }
  if (by_value_.empty()) return nullptr;
  for (const checkers::Value& version : change.versions) {
    const auto found = by_value_.find(version["value"].string());
    if (found == by_value_.end()) continue;
    const bool is_later = tag_ && linear.tag > *tag_ && found->second->end() > trace_.write().start();
    if (is_later || descendants_.contains(found->first)) return found->second;
  }
  return nullptr;
}

}  // namespace harness

#include "harness/report/story/trace.h"

#include <fmt/format.h>

#include <algorithm>
#include <cctype>

#include "checkers/explain.h"

namespace harness {

using checkers::Operation;
using checkers::Value;

namespace {

bool alive(const Value& version, const std::string& tag) {
  if (version["id"].string() == tag) return true;
  const checkers::List& entries = version["entries"].list();
  return std::any_of(entries.begin(), entries.end(), [&](const Value& entry) { return entry["tag"].string() == tag; });
}

}  // namespace

Trace::Trace(const Operation& write, const std::vector<const Operation*>& cited)
    : write_(&write), removal_(access_of(write) == Access::kRemove), tags_(tags_of(write)) {
  if (access_of(write) == Access::kIncrement) {
    session_ = write.session();
    seq_ = write.seq();
  } else if (tags_.empty() && !removal_) {
    value_ = value_written(write).value_or(write.argument());
  }
  for (const Operation* other : cited) {
    if (removal_ && tags_.empty() && item_of(*other) == item_of(write) && other->returned < write.invoked)
      tags_ = tags_of(*other);
  }
}

bool Trace::in(const node::Record& record, const checkers::Versions& versions) const {
  const auto any = [&](auto matches) { return std::any_of(versions.begin(), versions.end(), matches); };
  if (removal_) {
    return std::all_of(tags_.begin(), tags_.end(), [&](const std::string& tag) {
      return record.context.contains(node::Dot::parse(tag)) &&
             !any([&](const Value& version) { return alive(version, tag); });
    });
  }
  if (!tags_.empty()) return any([&](const Value& version) { return alive(version, tags_.front()); });
  if (!session_.empty()) {
    return any(
        [&](const Value& version) { return version["id"].string() == session_ && version["seq"].integer() >= seq_; });
  }
  const std::string padded = value_.string() + "_";  // by --value-padding
  return any([&](const Value& version) {
    return version["value"] == value_ || version["value"].string().starts_with(padded);
  });
}

std::string whose(const Trace& trace) {
  return fmt::format("process {}'s {}", trace.write().invocation->process, trace.name());
}

}  // namespace harness

#include "harness/report/story/trace.h"

#include <fmt/format.h>

#include <algorithm>
#include <cctype>

#include "checkers/common/register_writes.h"
#include "checkers/explain.h"
#include "harness/report/story/origin.h"

namespace harness {

using checkers::Operation;
using checkers::Value;

namespace {

bool alive(const Value& version, const std::string& tag) {
  if (version["id"].string() == tag) return true;
  const checkers::List& entries = version["entries"].list();
  return std::any_of(entries.begin(), entries.end(), [&](const Value& entry) { return entry["tag"].string() == tag; });
}

// Returns true if `element`, one entry in the result of a read, includes the addition that `tag` identifies. The
// element's field "tags" is a map keyed by tag for a cart, and a list for a set. If the element has no such field,
// returns whether its field "member" equals `item`.
bool shows(const Value& element, const std::string& tag, const std::string& item) {
  const Value& tags = element["tags"];
  if (tags.is_null()) return element["member"].is_string() && element["member"].string() == item;
  if (tags.is_list()) return std::ranges::count(tags.list(), tag, &Value::string) > 0;
  return !tags[tag].is_null();
}

}  // namespace

std::string item_of(const Operation& operation) { return item_in(operation.argument()); }

std::string item_in(const Value& value) {
  return value["item"].is_string() ? value["item"].string() : value["member"].string();
}

std::string text_of(const Value& value) {
  if (value.is_null()) return "nothing";
  return checkers::excerpt(value.is_string() ? value.string() : checkers::to_json(value));
}

std::string name_of(const Operation& write) {
  const Value& value = write.argument();
  std::string item = item_of(write);
  // A member such as "rich" would read as a word of the sentence.
  if (value["member"].is_string() && std::isdigit(static_cast<unsigned char>(item[0])) == 0) item = '"' + item + '"';
  if (write.f() == "remove") return "removal of " + item;
  if (write.f() == "send" && value["key"].is_string() && !value["msg"].is_null())
    return fmt::format("message {} to log \"{}\"", text_of(value["msg"]), text_of(value["key"]));
  if (value["quantity"].integer() < 0)
    return fmt::format("decrease of {} by {}", item, to_json(value["quantity"]).substr(1));
  if (value["quantity"].is_int()) return fmt::format("{} x {}", value["quantity"].integer(), item);
  if (!item.empty()) return item;
  if (write.f() == "add" && value.is_int()) return fmt::format("{:+}", value.integer());
  return text_of(new_value(write));
}

Trace::Trace(const Operation& write) : write_(&write), name_(name_of(write)), removal_(write.f() == "remove") {
  const Value& value = write.argument();
  if (removal_) {
    for (const Value& tag : write.result()["removed"].list()) tags_.push_back(tag.string());
  } else if (value["tag"].is_string()) {
    tags_ = {value["tag"].string()};
  } else if (value.is_int() && write.f() == "add") {
    session_ = write.session();
    seq_ = write.seq();
  } else {
    value_ = new_value(write);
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
  return any([&](const Value& version) { return version["value"] == value_; });
}

bool Trace::shows_in(const Operation& read) const {
  if (read.key() != write_->key()) return false;
  if (value_written(*write_)) return !read.result().is_map();
  const std::string& f = write_->f();
  return read.result().is_list() && (f == "add" || f == "remove" || f == "append" || f == "write");
}

bool Trace::in(const Operation& read) const {
  const Value& result = read.result();
  if (!result.is_list()) return !value_.is_null() && result == value_;
  const std::string item = item_of(*write_);
  const Value& wanted = value_.is_null() ? write_->argument() : value_;
  return std::ranges::any_of(result.list(), [&](const Value& each) {
    if (each.is_string() && !item.empty()) return each.string() == item;
    if (!tags_.empty())
      return std::ranges::any_of(tags_, [&](const std::string& tag) { return shows(each, tag, item); });
    // A read of a log returns [offset, record] pairs.
    return each == wanted || (write_->f() == "append" && !each.list().empty() && each.list().back() == wanted);
  });
}

std::string whose(const Trace& trace) {
  return fmt::format("process {}'s {}", trace.write().invocation->process, trace.name());
}

}  // namespace harness

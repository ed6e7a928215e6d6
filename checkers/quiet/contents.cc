#include "checkers/quiet/contents.h"

#include "checkers/semantics/entries.h"

namespace checkers {

Contents Contents::shown_by(const Value& result_of_read) {
  Contents shown{{}, static_cast<uint64_t>(result_of_read.integer())};
  for (const Value& line : result_of_read.list()) {
    if (line["item"].is_null()) {
      shown.entries.insert({(line.is_map() ? line["member"] : line).string()});
      continue;
    }
    for_each_tag(line, [&](std::string_view tag, int64_t quantity) {
      shown.entries.insert({line["item"].string(), std::string(tag), quantity});
    });
  }
  return shown;
}

Contents Contents::after(const std::string& f, const Value& argument) const {
  if (f == "write") return {{Entry{argument.string()}}};
  if (f == "delete") return {};
  if (argument.is_int()) return {{}, sum + static_cast<uint64_t>(argument.integer())};
  Contents next = *this;
  const std::string& name = item_of(argument).string();
  if (f == "remove") {
    std::erase_if(next.entries, [&name](const Entry& each) { return each.name == name; });
  } else if (argument["item"].is_string()) {
    next.entries.insert({name, argument["tag"].string(), argument["quantity"].integer()});
  } else if (!entries.contains({name})) {
    next.entries.insert({name});
  }
  return next;
}

}  // namespace checkers

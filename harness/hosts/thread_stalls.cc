#include "harness/hosts/thread_stalls.h"

#include <fmt/format.h>

#include "checkers/explain.h"
#include "harness/base/printable.h"

namespace harness {

void add_stalls(checkers::Value& value, const std::vector<ThreadStall>& stalls) {
  checkers::List list;
  for (const ThreadStall& each : stalls) {
    list.push_back(checkers::Map{{"node", each.node},
                                 {"thread", each.thread},
                                 {"moment", each.moment},
                                 {"function", on_one_line(each.function)},
                                 {"length_ns", each.length.count()},
                                 {"age_ns", each.age.count()}});
  }
  if (!list.empty()) value.set("stalls", std::move(list));
}

std::vector<ThreadStall> stalls_in(const checkers::Event& record) {
  std::vector<ThreadStall> stalls;
  for (const checkers::Value& each : record.value["stalls"].list()) {
    stalls.push_back({each["node"].string(), each["thread"].string(), each["moment"].string(),
                      each["function"].string(), checkers::Nanos(each["length_ns"].integer()),
                      checkers::Nanos(each["age_ns"].integer())});
  }
  return stalls;
}

std::string in_words(const ThreadStall& stall) {
  return on_one_line(fmt::format("{} on {} is held for up to {} {}{}", stall.thread, stall.node,
                                 checkers::duration(stall.length), stall.moment,
                                 stall.function.empty() ? "" : ", in " + stall.function));
}

}  // namespace harness

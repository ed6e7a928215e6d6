// The rows of a story for what a Maelstrom node has written to the service `disk`, and did not find after its restart.
#include <fmt/format.h>

#include <algorithm>
#include <deque>
#include <map>
#include <utility>

#include "checkers/explain.h"
#include "harness/report/story/draft.h"

namespace harness {
namespace {

using checkers::Value;

// A disk answers writes in their order, and reads too.
struct DiskTraffic {
  std::deque<const Message*> writes, reads;                     // those that have no answer yet
  std::map<std::string, std::vector<const Message*>> in_doubt;  // by key: the writes that had none at the last kill
};

void add_lost_write(Draft& draft, const Message& write, const Value& before) {
  const Value written = field_of(write, "value");
  const std::string what =
      written.is_map() ? changes_between(before, written) : checkers::excerpt(checkers::to_json(written));
  draft.add(Moment::Weight::kEssential, write.sent, Moment::Kind::kLost, write.from,
            fmt::format("{} writes to its disk, but the kill loses that write: {}", write.from, what));
}

// `found` is what the node has read after its restart. Of the writes after that value, the first and the last get rows.
void add_writes_after(Draft& draft, std::vector<const Message*> writes, const Value& found, checkers::Nanos since) {
  const auto is_found = [&found](const Message* write) { return field_of(*write, "value") == found; };
  writes.erase(writes.begin(), std::find_if(writes.rbegin(), writes.rend(), is_found).base());
  if (writes.empty() || writes.back()->sent < since) return;
  add_lost_write(draft, *writes.front(), found);
  const Message* last = *std::ranges::find(writes, writes.back()->fields, &Message::fields);  // it may be repeated
  if (last != writes.front()) add_lost_write(draft, *last, field_of(*writes.front(), "value"));
}

}  // namespace

void add_lost_writes(Draft& draft, checkers::Nanos since) {
  std::map<std::string, DiskTraffic> disks;  // by node
  for (const Message& each : draft.background.messages) {
    if (each.sent > draft.selection.end) return;
    DiskTraffic& disk = disks[each.to == "disk" ? each.from : each.to];
    if (each.to == "disk" && each.type == "write") {
      disk.writes.push_back(&each);
    } else if (each.to == "disk" && each.type == "read") {
      disk.reads.push_back(&each);
    } else if (each.from_client && each.type == "init") {
      for (const Message* write : std::exchange(disk, {}).writes)
        disk.in_doubt[checkers::to_json(field_of(*write, "key"))].push_back(write);
    } else if (each.from == "disk" && each.type == "write_ok") {
      if (!disk.writes.empty()) disk.writes.pop_front();
    } else if (each.from == "disk" && !disk.reads.empty()) {
      const auto doubtful = disk.in_doubt.extract(checkers::to_json(field_of(*disk.reads.front(), "key")));
      disk.reads.pop_front();
      if (doubtful) add_writes_after(draft, doubtful.mapped(), field_of(each, "value"), since);
    }
  }
}

}  // namespace harness

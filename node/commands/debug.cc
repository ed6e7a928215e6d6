#include "node/commands/debug.h"

#include "node/commands/dump.h"
#include "node/wire/command.h"
#include "node/wire/replies.h"
#include "node/wire/resp.h"

namespace node {

namespace {

constexpr size_t kDumpPage = 500;

// DEBUG DIVERGE: changes a record's contents but not its dots, as a damaged disk would.
std::string diverge(Turn& turn, Replica& replica, const std::string& key) {
  Record record = replica.records.latest(storage_key(slot_of(key), key));
  if (record.siblings.empty() && record.tallies.empty() && !record.linear.value)
    return error_reply("this node holds no version of the key");
  for (Sibling& sibling : record.siblings) {
    if (auto* plain = std::get_if<PlainValue>(&sibling.content)) plain->bytes += "!";
    if (auto* line = std::get_if<CartLine>(&sibling.content)) line->item += "!";
    if (auto* cart = std::get_if<WholeCart>(&sibling.content)) cart->entries.clear();
  }
  if (record.linear.value) *record.linear.value += "!";
  for (Tally& tally : record.tallies) ++tally.plus;
  replica.replace(turn, key, record);
  return ok_reply();
}

}  // namespace

std::string debug_command(Turn& turn, Replica& replica, const Stats& stats, const Words& words) {
  if (!replica.options().debug_commands) {
    return error_reply("DEBUG is off; start the node with --debug-commands");
  }
  std::string what = words.size() > 1 ? to_upper(words[1]) : "";
  std::string resp;
  if (what == "DUMP" && words.size() == 3) {
    DumpPage page;
    if (!dump_page(replica, words[2], kDumpPage, page)) return error_reply("not a cursor: begin with 0");
    resp::array(resp, 1 + page.lines.size());
    resp::bulk(resp, page.next);
    for (const std::string& line : page.lines) resp::bulk(resp, line);
  } else if (what == "RECORD" && words.size() == 3) {
    const Record record = replica.records.visible(storage_key(slot_of(words[2]), words[2]));
    if (record.empty()) {
      resp::null(resp);
    } else {
      resp::bulk(resp, record_json(words[2], record, ""));
    }
  } else if (what == "STATS") {
    std::vector<std::string> flat;
    for (const auto& [field, value] : stats) {
      flat.push_back(field);
      flat.push_back(std::to_string(value));
    }
    resp::words(resp, flat);
  } else if (what == "DIVERGE" && words.size() == 3) {
    return diverge(turn, replica, words[2]);
  } else {
    return error_reply("DEBUG DUMP cursor, DEBUG RECORD key, DEBUG STATS, DEBUG DIVERGE key");
  }
  return resp;
}

}  // namespace node

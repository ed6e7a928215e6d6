#include "node/commands/dump.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

namespace node {

namespace {

// Keys and values are binary, so each byte is escaped separately. A JSON library would insist on UTF-8.
std::string json_string(std::string_view bytes) {
  std::string text = "\"";
  for (const char c : bytes) {
    if (c == '"' || c == '\\') text += '\\';
    if (c >= 0x20 && c <= 0x7e) {
      text += c;
    } else {
      text += fmt::format("\\u{:04x}", static_cast<unsigned char>(c));
    }
  }
  return text + '"';
}

std::string fields_of(const PlainValue& plain) { return R"("value":)" + json_string(plain.bytes); }

std::string fields_of(const CartLine& line) {
  if (line.of_set()) return R"("member":)" + json_string(line.item);
  return fmt::format(R"("item":{},"quantity":{})", json_string(line.item), line.quantity);
}

std::string fields_of(const WholeCart& cart) {
  std::vector<std::string> entries;
  for (const CartEntry& entry : cart.entries) {
    entries.push_back(fmt::format(R"({{"tag":{},{}}})", json_string(entry.tag.to_string()), fields_of(entry.line)));
  }
  return fmt::format(R"("entries":[{}])", fmt::join(entries, ","));
}

// Appends a table's records to the page. Returns false if the page filled up before the table's end.
template <typename Line>
bool page_table(const RecordTable& table, const std::string& from, size_t limit, char name, DumpPage& page, Line line) {
  return table.tree().each_from(from, [&](const Tree::Item& item) {
    if (page.lines.size() == limit) {
      page.next = name + to_hex(item.key);
      return false;
    }
    const std::string key(item.key);
    const Record record = table.visible(key);
    if (!record.empty()) page.lines.push_back(line(key, record));
    return true;
  });
}

// Adds a line that counts the writes that are not on disk yet, and the misplaced records, unless there are none.
void add_unsettled(const Replica& replica, DumpPage& page) {
  size_t strays = 0;
  for (const Slot slot : replica.misplaced_slots()) strays += replica.records.tree().count({slot, 0, 0});
  std::vector<std::string> fields;
  if (replica.journal.unsynced() > 0) fields.push_back(fmt::format(R"("unsynced":{})", replica.journal.unsynced()));
  if (strays > 0) fields.push_back(fmt::format(R"("strays":{})", strays));
  if (!fields.empty()) page.lines.push_back(fmt::format("{{{}}}", fmt::join(fields, ",")));
}

}  // namespace

std::string record_json(const std::string& key, const Record& record, const std::string& home) {
  std::vector<std::string> versions;
  const auto add = [&](const std::string& id, const std::string& fields) {
    versions.push_back(fmt::format(R"({{"id":{},{}}})", json_string(id), fields));
  };
  for (const auto& [dot, content] : record.siblings) {
    add(dot.to_string(), std::visit([](const auto& each) { return fields_of(each); }, content));
  }
  for (const Tally& tally : record.tallies) {
    add(tally.actor.to_string(), fmt::format(R"("seq":{},"plus":{},"minus":{})", tally.n, tally.plus, tally.minus));
  }
  const auto& [tag, value, claims] = record.linear;
  if (value) add(fmt::format("{}@{}", tag.counter, tag.actor.to_string()), R"("value":)" + json_string(*value));
  return fmt::format(R"({{"key":{},"versions":[{}],"context":"{}"{}}})", json_string(key), fmt::join(versions, ","),
                     record.context.token(), home.empty() ? "" : R"(,"home":)" + json_string(home));
}

bool dump_page(const Replica& replica, const std::string& cursor, size_t limit, DumpPage& page) {
  page.next = "0";
  bool hints = !cursor.empty() && cursor[0] == 'h';
  bool records = cursor == "0" || (!cursor.empty() && cursor[0] == 'r');
  if (!hints && !records) return false;
  if (cursor == "0") add_unsettled(replica, page);
  std::string from = from_hex(std::string_view(cursor).substr(1));
  if (records) {
    bool done = page_table(replica.records, from, limit, 'r', page, [](const std::string& key, const Record& r) {
      return record_json(key_of_storage_key(key), r, "");
    });
    if (!done) return true;
    from.clear();
  }
  page_table(replica.hints, from, limit, 'h', page, [&](const std::string& key, const Record& r) {
    NodeIndex home = replica.home_of_hint(key);
    return record_json(key_of_storage_key(Replica::storage_key_of_hint(key)), r,
                       home == Ring::kNobody ? "?" : replica.name(home));
  });
  return true;
}

}  // namespace node

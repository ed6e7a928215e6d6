#include "node/commands/dump.h"

#include <fmt/format.h>
#include <algorithm>

#include <nlohmann/json.hpp>

namespace node {

namespace {

using DumpJson = nlohmann::ordered_json;

// Keys and values are binary, and JSON has only text. So each byte becomes the character with the same number.
std::string as_characters(std::string_view bytes) {
  const auto beyond_ascii = std::ranges::find_if(bytes, [](unsigned char byte) { return byte >= 0x80; });
  std::string text(bytes.begin(), beyond_ascii);  // most values end here, and may have a megabyte
  for (const char c : std::string_view(beyond_ascii, bytes.end())) {
    const auto byte = static_cast<unsigned char>(c);
    if (byte >= 0x80) text += static_cast<char>(0xC0 | byte >> 6);
    text += static_cast<char>(byte & (byte >= 0x80 ? 0xBF : 0x7F));
  }
  return text;
}

// An ordered object copies all its values whenever it grows.
DumpJson roomy_object() {
  DumpJson json = DumpJson::object();
  json.get_ref<DumpJson::object_t&>().reserve(4);
  return json;
}

void add_fields(DumpJson& json, const PlainValue& plain) { json["value"] = as_characters(plain.bytes); }

void add_fields(DumpJson& json, const CartLine& line) {
  json[line.of_set() ? "member" : "item"] = as_characters(line.item);
  if (!line.of_set()) json["quantity"] = line.quantity;
}

void add_fields(DumpJson& json, const WholeCart& cart) {
  DumpJson& entries = json["entries"] = DumpJson::array();
  for (const CartEntry& entry : cart.entries) {
    entries.emplace_back(roomy_object())["tag"] = as_characters(entry.tag.to_string());
    add_fields(entries.back(), entry.line);
  }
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
  DumpJson json;
  if (replica.journal.unsynced() > 0) json["unsynced"] = replica.journal.unsynced();
  if (strays > 0) json["strays"] = strays;
  if (!json.empty()) page.lines.push_back(json.dump());
}

}  // namespace

std::string record_json(const std::string& key, const Record& record, const std::string& home) {
  DumpJson json = roomy_object();
  json["key"] = as_characters(key);
  DumpJson& versions = json["versions"] = DumpJson::array();
  const auto add = [&versions](const std::string& id) -> DumpJson& {
    versions.emplace_back(roomy_object())["id"] = as_characters(id);
    return versions.back();
  };
  for (const auto& [dot, content] : record.siblings) {
    DumpJson& version = add(dot.to_string());
    std::visit([&version](const auto& each) { add_fields(version, each); }, content);
  }
  for (const Tally& tally : record.tallies)
    add(tally.actor.to_string()).update({{"seq", tally.n}, {"plus", tally.plus}, {"minus", tally.minus}});
  const auto& [tag, value, claims] = record.linear;
  if (value) add(fmt::format("{}@{}", tag.counter, tag.actor.to_string()))["value"] = as_characters(*value);
  json["context"] = record.context.token();
  if (!home.empty()) json["home"] = as_characters(home);
  return json.dump(-1, ' ', /*ensure_ascii=*/true);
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

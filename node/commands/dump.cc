#include "node/commands/dump.h"

#include <fmt/format.h>
#include <algorithm>

#include <nlohmann/json.hpp>

namespace node {

namespace {

// Keys and values are binary, and JSON has only text. So each byte becomes the character with the same number.
// Most values need no escapes and may have a megabyte, so only the rest goes through the library, which is slow.
void append_string(std::string& json, std::string_view before, std::string_view bytes) {
  const auto is_plain = [](unsigned char byte) { return byte >= ' ' && byte <= '~' && byte != '"' && byte != '\\'; };
  const std::string_view plain(bytes.begin(), std::ranges::find_if_not(bytes, is_plain));
  std::string rest;
  for (const unsigned char byte : bytes.substr(plain.size())) {
    if (byte >= 0x80) rest += static_cast<char>(0xC0 | byte >> 6);
    rest += static_cast<char>(byte & (byte >= 0x80 ? 0xBF : 0x7F));
  }
  json.append(before).append(1, '"').append(plain);
  json.append(nlohmann::json(rest).dump(-1, ' ', /*ensure_ascii=*/true), 1);
}

// Adds the comma unless the element is the first of its list.
void begin_element(std::string& json, std::string_view field, std::string_view name) {
  if (!json.ends_with('[')) json += ',';
  append_string(json, field, name);
}

void add_fields(std::string& json, const PlainValue& plain) { append_string(json, R"(,"value":)", plain.bytes); }

void add_fields(std::string& json, const CartLine& line) {
  append_string(json, line.of_set() ? R"(,"member":)" : R"(,"item":)", line.item);
  if (!line.of_set()) json += fmt::format(R"(,"quantity":{})", line.quantity);
}

void add_fields(std::string& json, const WholeCart& cart) {
  json += R"(,"entries":[)";
  for (const CartEntry& entry : cart.entries) {
    begin_element(json, R"({"tag":)", entry.tag.to_string());
    add_fields(json, entry.line);
    json += '}';
  }
  json += ']';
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
  nlohmann::ordered_json json;
  if (replica.journal.unsynced() > 0) json["unsynced"] = replica.journal.unsynced();
  if (strays > 0) json["strays"] = strays;
  if (!json.empty()) page.lines.push_back(json.dump());
}

}  // namespace

std::string record_json(const std::string& key, const Record& record, const std::string& home) {
  constexpr std::string_view kId = R"({"id":)";
  std::string json;
  append_string(json, R"({"key":)", key);
  json += R"(,"versions":[)";
  for (const auto& [dot, content] : record.siblings) {
    begin_element(json, kId, dot.to_string());
    std::visit([&json](const auto& each) { add_fields(json, each); }, content);
    json += '}';
  }
  for (const Tally& tally : record.tallies) {
    begin_element(json, kId, tally.actor.to_string());
    json += fmt::format(R"(,"seq":{},"plus":{},"minus":{}}})", tally.n, tally.plus, tally.minus);
  }
  if (const auto& [tag, value, claims] = record.linear; value) {
    begin_element(json, kId, fmt::format("{}@{}", tag.counter, tag.actor.to_string()));
    append_string(json, R"(,"value":)", *value);
    json += '}';
  }
  append_string(json, R"(],"context":)", record.context.token());
  if (!home.empty()) append_string(json, R"(,"home":)", home);
  json += '}';
  return json;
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

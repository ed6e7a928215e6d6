#include "harness/dynamo/system/dynamo_inspector.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cstdlib>

#include "checkers/formats/syntax/json.h"
#include "harness/base/comma_list.h"
#include "harness/base/printable.h"
#include "harness/dynamo/system/dynamo_reply.h"
#include "harness/systems/definite_errors.h"

namespace harness {
namespace {

using checkers::List;
using checkers::Map;
using checkers::Value;

int64_t number(const std::string& text) { return std::strtoll(text.c_str(), nullptr, 10); }

// Parses a list of members and their states, such as "n1=member,n6=joining".
Value members(const std::string& text) {
  Map all;
  for (const std::string& one : comma_list(text)) {
    const size_t sign = one.find('=');
    if (sign != std::string::npos) all.emplace_back(one.substr(0, sign), one.substr(sign + 1));
  }
  return all;
}

// The number of columns in the reply to RING: node, address, state, virtual nodes, share of the keys, and milliseconds
// since the node was last heard from.
constexpr size_t kRingRow = 6;
constexpr size_t kTableRow = 3;    // a row of the routing table begins with first slot, last slot and node
constexpr int64_t kSlots = 16384;  // the number of slots, as in Redis Cluster

constexpr size_t kBeforeHints = 2;   // the replies to a look that come before the pages of hints
constexpr size_t kMaxHintPages = 8;  // of 500 hints each

// A dump writes each byte as a character of its own. This turns those characters back into bytes.
std::string bytes_in_dump(const Value& text) {
  std::string bytes;
  for (const char c : text.string()) {
    if ((c & 0xc0) == 0x80 && !bytes.empty()) {
      bytes.back() = static_cast<char>((bytes.back() & 0x03) << 6 | (c & 0x3f));
    } else {
      bytes += c;
    }
  }
  return bytes;
}

// The page is sent each value ten times a second, so it gets only the beginning.
std::string shown_value(const Value& text) {
  constexpr size_t kMaxBytes = 100;
  const std::string bytes = bytes_in_dump(text);
  return defused(bytes.size() > kMaxBytes ? bytes.substr(0, kMaxBytes) + "…" : bytes);
}

std::string with_quantity(const std::string& item, int64_t quantity) {
  return quantity == 1 ? item : fmt::format("{} × {}", quantity, item);
}

// The lines of a cart or set, by name.
List items_of(const List& lines) {
  std::vector<std::string> items;
  for (const Value& line : lines) {
    items.push_back(line["member"].is_string() ? shown_value(line["member"])
                                               : with_quantity(shown_value(line["item"]), line["quantity"].integer()));
  }
  std::ranges::sort(items);
  return List(items.begin(), items.end());
}

// The versions of a record as its reader would see them. The lines of an observed-remove cart form one version, and so
// do the totals of a counter.
List siblings_in(const Value& record) {
  List siblings, lines;
  std::optional<uint64_t> sum;  // unsigned, because the totals may overflow together
  for (const Value& version : record["versions"].list()) {
    if (version["value"].is_string()) {
      siblings.emplace_back(List(1, shown_value(version["value"])));
    } else if (version["entries"].is_list()) {
      siblings.emplace_back(items_of(version["entries"].list()));
    } else if (version["plus"].is_int()) {
      sum = sum.value_or(0) + static_cast<uint64_t>(version["plus"].integer() - version["minus"].integer());
    } else {
      lines.push_back(version);
    }
  }
  std::ranges::sort(siblings, {}, [](const Value& each) { return checkers::to_json(each); });  // dots are random
  if (!lines.empty()) siblings.emplace_back(items_of(lines));
  if (sum) siblings.emplace_back(List(1, std::to_string(static_cast<int64_t>(*sum))));
  return siblings;
}

List texts_in(const Reply& reply) {
  List texts;
  for (const Reply& each : reply.elements) texts.emplace_back(each.text);
  return texts;
}

// The cursor with which a dump goes on after `page`; "0" at its end, or after an error.
std::string cursor_after(const Reply& page) { return page.elements.empty() ? "0" : page.elements[0].text; }

class DynamoInspector : public Inspector {
 public:
  std::vector<Request> report_requests() const override {
    return {{"RING"}, {"RING", "LOAD"}, {"ADMIN", "STATUS"}, {"DEBUG", "STATS"}};
  }

  std::expected<Value, std::string> report(const std::string& node, const std::vector<Reply>& replies) const override {
    for (const Reply& reply : replies) {
      if (reply.kind != Reply::Kind::kArray) return std::unexpected("expected an array, got " + describe(reply));
    }
    const Reply &ring = replies[0], &load = replies[1], &status = replies[2], &stats = replies[3];
    Map sees, shares;
    for (const Reply& row : ring.elements) {
      if (row.elements.size() < kRingRow) return std::unexpected("expected a row of RING, got " + describe(row));
      const std::string& peer = row.elements[0].text;
      sees.emplace_back(peer, row.elements[2].text);
      shares.emplace_back(peer, std::strtod(row.elements[4].text.c_str(), nullptr));
    }
    Value report = Map{{"items", number(named(stats, "records"))},
                       {"hints", number(named(stats, "hints"))},
                       {"table", number(named(status, "epoch"))},
                       {"digest", named(status, "digest")},
                       {"change", named(status, "change")},
                       {"members", members(named(status, "members"))},
                       {"sees", std::move(sees)},
                       {"shares", std::move(shares)}};
    for (const Reply& row : load.elements) {
      if (named(row, "node") != node) continue;
      report.set("requests", number(named(row, "ops")));
      report.set("served", number(named(row, "served")));
      report.set("delay_us", number(named(row, "delay_us")));
    }
    return report;
  }

  Request ranges_request() const override { return {"RING", "TABLE"}; }

  std::expected<Value, std::string> ranges(const Reply& reply) const override {
    List ranges;
    for (size_t i = 1; i < reply.elements.size(); ++i) {  // element 0 is the table's version
      const std::vector<Reply>& row = reply.elements[i].elements;
      if (row.size() < kTableRow) return std::unexpected("expected a row of RING TABLE, got " + describe(reply));
      ranges.emplace_back(List{number(row[0].text), number(row[1].text), row[2].text});
    }
    if (ranges.empty()) return std::unexpected("expected a routing table, got " + describe(reply));
    return Map{{"slots", kSlots}, {"ranges", std::move(ranges)}};
  }

  std::vector<Request> requests(const Order& order) const override {
    return {request_for(order), {"WHERE", order.key}, {"CLUSTER", "KEYSLOT", order.key}};
  }

  Value answer(Verb verb, const std::vector<Reply>& replies) const override {
    Value told = Map{};
    if (replies.size() > 1) told.set("homes", texts_in(replies[1]));
    if (replies.size() > 2 && replies[2].kind == Reply::Kind::kInteger) told.set("slot", replies[2].integer);
    if (const std::string error = read_answer(verb, replies[0], told); !error.empty()) told.set("error", error);
    return told;
  }

  std::optional<Verb> other_read(Verb verb, const std::vector<Reply>& replies) const override {
    static constexpr std::array kReads = {Verb::kGet, Verb::kList, Verb::kMembers, Verb::kTotal, Verb::kGetLinear};
    if (replies[0].kind != Reply::Kind::kError || !names_redis_error({"WRONGTYPE"}, replies[0].text))
      return std::nullopt;
    for (size_t i = 1; i < kReads.size(); ++i) {
      if (kReads[i - 1] == verb) return kReads[i];
    }
    return std::nullopt;
  }

  // A dump has the hints after the records, from the cursor "h" on.
  std::optional<Request> next_look(const std::string& key, const std::vector<Reply>& replies) const override {
    if (replies.empty()) return Request{"DEBUG", "RECORD", key};
    if (replies.size() == 1) return Request{"WHERE", key};
    const std::string cursor = replies.size() == kBeforeHints ? "h" : cursor_after(replies.back());
    if (cursor == "0" || replies.size() == kBeforeHints + kMaxHintPages) return std::nullopt;
    return Request{"DEBUG", "DUMP", cursor};
  }

  Value holdings(const std::string& key, const std::vector<Reply>& replies) const override {
    if (replies[0].kind == Reply::Kind::kError) return {};
    const auto parsed = [](const Reply& line) { return checkers::parse_json(line.text).value_or(Value()); };
    List hints;
    for (size_t page = kBeforeHints; page < replies.size(); ++page) {
      for (size_t line = 1; line < replies[page].elements.size(); ++line) {
        const Value hint = parsed(replies[page].elements[line]);
        if (bytes_in_dump(hint["key"]) == key)
          hints.emplace_back(Map{{"home", hint["home"]}, {"versions", siblings_in(hint)}});
      }
    }
    return Map{{"versions", replies[0].kind == Reply::Kind::kNull ? Value() : siblings_in(parsed(replies[0]))},
               {"hints", std::move(hints)},
               {"more_hints", cursor_after(replies.back()) != "0"},
               {"preference", texts_in(replies[1])}};
  }

 private:
  static Request request_for(const Order& order) {
    const auto& [verb, key, value, context] = order;
    if (verb == Verb::kGet) return {"VGET", key};
    if (verb == Verb::kAdd) return {"CART.ADD", key, value, "1"};
    if (verb == Verb::kRemove) return {"CART.REMOVE", key, value};
    if (verb == Verb::kList) return {"CART.GET", key};
    if (verb == Verb::kMembers) return {"SMEMBERS", key};
    if (verb == Verb::kTotal) return {"COUNTER.GET", key};
    if (verb == Verb::kGetLinear) return {"GET", key, "MODE", "lin"};
    return context.empty() ? Request{"VPUT", key, value} : Request{"VPUT", key, value, "CTX", context};
  }

  // Copies the coordinator, acks, context and values of a reply into `told`. Returns an error, or "".
  static std::string read_answer(Verb verb, const Reply& reply, Value& told) {
    if (reply.kind == Reply::Kind::kError) return reply.text;
    const Parsed<Answer> parts = parse_answer(reply);
    if (!parts) return parts.error();
    told.set("coordinator", parts->fields["coordinator"]);
    told.set("acks", parts->fields["acks"]);
    const Reply& result = *parts->reply;
    if (verb == Verb::kPut) told.set("context", result.text);
    if (verb == Verb::kList) return read_items(result, told);
    if (verb == Verb::kMembers) set_values(told, "set", texts_in(result));
    if (verb == Verb::kTotal) set_values(told, "counter", List(1, std::to_string(result.integer)));
    if (verb == Verb::kGetLinear) set_values(told, "register", is_text(result) ? List(1, result.text) : List());
    if (verb != Verb::kGet) return "";
    const Parsed<Versions> versions = parse_versions(result);
    if (!versions) return versions.error();
    told.set("values", versions->siblings);
    told.set("context", versions->context);
    return "";
  }

  static void set_values(Value& told, const std::string& kind, List values) {
    told.set("kind", kind);
    told.set("values", std::move(values));
  }

  static std::string read_items(const Reply& reply, Value& told) {
    const Parsed<Value> cart = parse_cart(reply);
    if (!cart) return cart.error();
    List items;
    for (const Value& line : cart->list())
      items.emplace_back(with_quantity(line["item"].string(), line["quantity"].integer()));
    set_values(told, "cart", std::move(items));
    return "";
  }
};

}  // namespace

const Inspector& dynamo_inspector() {
  static const DynamoInspector inspector;
  return inspector;
}

}  // namespace harness

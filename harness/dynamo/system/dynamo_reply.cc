#include "harness/dynamo/system/dynamo_reply.h"

#include <fmt/format.h>

#include <algorithm>
#include <unordered_map>
#include <utility>

namespace harness {

using checkers::List;
using checkers::Map;
using checkers::Value;
using Kind = Reply::Kind;

namespace {

std::vector<std::string_view> split(std::string_view text, char separator) {
  std::vector<std::string_view> parts;
  while (!text.empty()) {
    const size_t end = std::min(text.find(separator), text.size());
    if (end > 0) parts.push_back(text.substr(0, end));
    text.remove_prefix(std::min(end + 1, text.size()));
  }
  return parts;
}

void add_once(List& nodes, std::string_view node) {
  const bool known = std::any_of(nodes.cbegin(), nodes.cend(), [node](const Value& v) { return v.string() == node; });
  if (!known) nodes.push_back(node);
}

const std::string* find_named(const Reply& reply, std::string_view name) {
  for (size_t i = 0; i + 1 < reply.elements.size(); i += 2) {
    if (reply.elements[i].text == name) return &reply.elements[i + 1].text;
  }
  return nullptr;
}

Value fields_of(const Reply& meta) {
  const std::string_view coordinator = named(meta, "coordinator"), acked = named(meta, "acks"),
                         hinted = named(meta, "hints");
  Map fields;
  if (!coordinator.empty()) fields.emplace_back("coordinator", coordinator);
  List acks;
  for (const std::string_view node : split(acked, ',')) add_once(acks, node);
  const std::vector<std::string_view> hints = split(hinted, ',');  // each has the form HOLDER>INTENDED_REPLICA
  if (!hints.empty()) fields.emplace_back("homes", acks);
  for (const std::string_view hint : hints) add_once(acks, hint.substr(0, hint.find('>')));
  fields.emplace_back("acks", std::move(acks));
  fields.emplace_back("hints", static_cast<int64_t>(hints.size()));
  // Nodes before version 0.8.0 do not say which homes they skipped.
  if (const std::string* down = find_named(meta, "down"); down != nullptr && named(meta, "mode") == "sloppy") {
    List homes;
    for (const std::string_view home : split(*down, ',')) add_once(homes, home);
    fields.emplace_back("down", std::move(homes));
  }
  return fields;
}

// Like fields_of(). Replies repeat a few combinations of nodes, so the events of a history can share one value for
// each.
const Value& shared_fields_of(const Reply& meta) {
  constexpr size_t kMostKnown = 4096;
  thread_local std::unordered_map<std::string, Value> known;
  if (known.size() == kMostKnown) known.clear();
  std::string values;
  for (size_t i = 1; i < meta.elements.size(); i += 2) values.append(meta.elements[i].text).append(1, ' ');
  Value& fields = known[values];
  if (fields.is_null()) fields = fields_of(meta);
  return fields;
}

}  // namespace

const std::string& named(const Reply& reply, std::string_view name) {
  static const std::string none;
  const std::string* value = find_named(reply, name);
  return value == nullptr ? none : *value;
}

Parsed<Answer> parse_answer(const Reply& reply) {
  const bool pair = reply.kind == Kind::kArray && reply.elements.size() == 2;
  if (!pair || reply.elements[1].kind != Kind::kArray || reply.elements[1].elements.size() % 2 != 0) {
    return expected_but("[reply, meta]", reply);
  }
  return Answer{&reply.elements[0], shared_fields_of(reply.elements[1])};
}

Parsed<std::string> parse_context(const Reply& reply) {
  if (!is_text(reply)) return expected_but("a context token", reply);
  return reply.text;
}

Parsed<Versions> parse_versions(const Reply& reply) {
  if (reply.kind != Kind::kArray || reply.elements.empty()) return expected_but("[context, sibling …]", reply);
  Versions versions;
  if (reply.elements[0].kind != Kind::kNull) {
    Parsed<std::string> context = parse_context(reply.elements[0]);
    if (!context) return std::unexpected(context.error());
    versions.context = std::move(*context);
  }
  for (size_t i = 1; i < reply.elements.size(); ++i) {
    if (!is_text(reply.elements[i])) return expected_but("a sibling", reply.elements[i]);
    versions.siblings.emplace_back(reply.elements[i].text);
  }
  return versions;
}

Parsed<Value> parse_cart(const Reply& reply) {
  if (reply.kind != Kind::kArray) return expected_but("an array of items", reply);
  List cart;
  cart.reserve(reply.elements.size());
  for (const Reply& line : reply.elements) {
    if (line.kind != Kind::kArray || line.elements.size() != 3 || line.elements[2].kind != Kind::kArray ||
        line.elements[2].elements.size() % 2 != 0) {
      return expected_but("[item, quantity, [tag, quantity …]]", line);
    }
    const Parsed<int64_t> quantity = parse_integer(line.elements[1]);
    if (!quantity) return std::unexpected(quantity.error());
    Map tags;
    const std::vector<Reply>& pairs = line.elements[2].elements;
    tags.reserve(pairs.size() / 2);
    for (size_t i = 0; i < pairs.size(); i += 2) {
      const Parsed<int64_t> tagged = parse_integer(pairs[i + 1]);
      if (!tagged) return std::unexpected(tagged.error());
      tags.emplace_back(pairs[i].text, *tagged);
    }
    Map entry;
    entry.reserve(3);
    entry.emplace_back("item", line.elements[0].text);
    entry.emplace_back("quantity", *quantity);
    entry.emplace_back("tags", std::move(tags));
    cart.push_back(std::move(entry));
  }
  return Value(std::move(cart));
}

Parsed<Value> parse_set(const Reply& reply) {
  if (reply.kind != Kind::kArray) return expected_but("an array of members", reply);
  List set;
  for (const Reply& line : reply.elements) {
    if (line.kind != Kind::kArray || line.elements.size() != 2 || !is_text(line.elements[0])) {
      return expected_but("[member, [tag …]]", line);
    }
    Parsed<List> tags = parse_tags(line.elements[1]);
    if (!tags) return std::unexpected(tags.error());
    set.push_back(Map{{"member", line.elements[0].text}, {"tags", std::move(*tags)}});
  }
  return Value(std::move(set));
}

Parsed<List> parse_tags(const Reply& reply) {
  if (reply.kind != Kind::kArray) return expected_but("an array of tags", reply);
  List tags;
  tags.reserve(reply.elements.size());
  for (const Reply& tag : reply.elements) {
    if (!is_text(tag)) return expected_but("a tag", tag);
    tags.push_back(tag.text);
  }
  return tags;
}

}  // namespace harness

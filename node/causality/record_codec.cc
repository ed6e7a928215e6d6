// The bytes of a record, as they are stored and sent.
#include <algorithm>

#include "node/causality/record.h"

namespace node {

namespace {

// The position of each type in the variant Content is part of the stored format, so add new types only at the end.
constexpr uint64_t kTypeOfCartLine = 1;

void encode_line(Writer& w, const CartLine& line) {
  w.string(line.item);
  w.i64(line.quantity);
}

[[gnu::always_inline]] inline void decode_line(Reader& r, CartLine& line, bool with_values) {
  const std::string_view item = r.string();
  if (with_values) line.item += item;  // quicker than an assignment, which has to allow for overlap
  line.quantity = r.i64();
}

void encode_content(Writer& w, const Content& content) {
  w.u64(content.index());
  if (const auto* plain = std::get_if<PlainValue>(&content)) {
    w.string(plain->bytes);
    w.i64(plain->wall);
  } else if (const auto* line = std::get_if<CartLine>(&content)) {
    encode_line(w, *line);
  } else if (const auto* cart = std::get_if<WholeCart>(&content)) {
    w.i64(cart->wall);
    w.u64(cart->entries.size());
    for (const CartEntry& entry : cart->entries) {
      entry.tag.encode(w);
      encode_line(w, entry.line);
    }
  }
}

void decode_content(Reader& r, Content& content, bool with_values) {
  switch (r.u64()) {
    case 0: {
      auto& plain = content.emplace<PlainValue>();
      const std::string_view value = r.string();
      if (with_values) plain.bytes += value;
      plain.wall = r.i64();
      return;
    }
    case kTypeOfCartLine:
      decode_line(r, content.emplace<CartLine>(), with_values);
      return;
    case 2: {
      auto& cart = content.emplace<WholeCart>();
      cart.wall = r.i64();
      const uint64_t count = r.count();
      for (uint64_t i = 0; i < count && r.ok(); ++i) {
        CartEntry& entry = cart.entries.emplace_back();
        entry.tag = Dot::decode(r);
        decode_line(r, entry.line, with_values);
      }
      return;
    }
    default:
      r.fail();
  }
}

// The approximate encoded size of a plain value, for reserving memory. Returns 0 for other contents.
size_t bytes_of(const Sibling& sibling) {
  const auto* plain = std::get_if<PlainValue>(&sibling.content);
  return plain == nullptr ? 0 : plain->bytes.size() + 40;
}

}  // namespace

std::string Record::encode() const {
  std::string bytes;
  {
    Writer w(bytes,
             64 + 40 * (context.runs().size() + siblings.size()) + (siblings.empty() ? 0 : bytes_of(siblings.front())));
    encode(w);
  }
  return bytes;
}

void Record::encode(Writer& w) const {
  context.encode(w);
  w.u64(siblings.size());
  for (const Sibling& sibling : siblings) {
    sibling.dot.encode(w);
    encode_content(w, sibling.content);
  }
  w.u64(tallies.size());
  for (const Tally& tally : tallies) {
    tally.actor.encode(w);
    w.u64(tally.n);
    w.u64(tally.plus);
    w.u64(tally.minus);
  }
  linear.encode(w);
}

Record Record::decoded(std::string_view bytes) {
  Record record;
  if (!bytes.empty()) decode(bytes, record);
  return record;
}

Record::Outline Record::outline(std::string_view bytes, std::string_view item) {
  Reader r(bytes);
  Outline outline;
  outline.record.context = Context::decode(r);
  outline.siblings = r.count();
  for (size_t i = 0; i < outline.siblings && (i == 0 || !item.empty()); ++i) {
    const Dot dot = Dot::decode(r);
    Reader line = r;
    if (i > 0 && line.u64() == kTypeOfCartLine && line.string() != item) {
      line.i64();
      r = line;
    } else {
      decode_content(r, outline.record.siblings.emplace_back(Sibling{dot, {}}).content, true);
    }
  }
  return outline;
}

Record Record::without_values(std::string_view bytes) {
  Record record;
  if (!bytes.empty()) decode(bytes, record, false);
  if (record.linear.value) record.linear.value->clear();
  return record;
}

bool Record::decode(std::string_view bytes, Record& record, bool with_values) {
  Reader r(bytes);
  record = {};
  record.context = Context::decode(r);
  constexpr uint64_t kLeastBytes = 20;  // the smallest encoded sibling
  const uint64_t siblings = r.count();
  record.siblings.reserve(std::min(siblings, r.left() / kLeastBytes));
  Context::Cursor seen(record.context);
  for (uint64_t i = 0; i < siblings && r.ok(); ++i) {
    Sibling& sibling = record.siblings.emplace_back();
    sibling.dot = Dot::decode(r);
    decode_content(r, sibling.content, with_values);
    const bool in_order = i == 0 || record.siblings[i - 1].dot < sibling.dot;
    if (!in_order || !seen.contains(sibling.dot)) r.fail();
  }
  uint64_t tallies = r.count();
  for (uint64_t i = 0; i < tallies && r.ok(); ++i) {
    Tally tally;
    tally.actor = Actor::decode(r);
    tally.n = r.u64();
    tally.plus = r.u64();
    tally.minus = r.u64();
    if (!record.tallies.empty() && !(record.tallies.back().actor < tally.actor)) r.fail();
    record.tallies.push_back(tally);
  }
  record.linear = Linear::decode(r);
  return r.done();
}

}  // namespace node

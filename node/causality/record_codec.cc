// The bytes of a record, as they are stored and sent.
#include <algorithm>

#include "node/causality/record.h"

namespace node {

namespace {

// The position of each type in the variant Content is part of the stored format, so add new types only at the end.
void encode_line(Writer& w, const CartLine& line) {
  w.string(line.item);
  w.i64(line.quantity);
}

[[gnu::always_inline]] inline void decode_line(Reader& r, CartLine& line) {
  line.item += r.string();  // quicker than an assignment, which has to allow for overlap
  line.quantity = r.i64();
}

void encode_content(Writer& w, const Content& content) {
  w.u64(content.index());
  if (const auto* plain = std::get_if<PlainValue>(&content)) {
    w.string(plain->bytes);
    w.i64(plain->wall_ms);
  } else if (const auto* line = std::get_if<CartLine>(&content)) {
    encode_line(w, *line);
  } else if (const auto* cart = std::get_if<WholeCart>(&content)) {
    w.i64(cart->wall_ms);
    w.u64(cart->entries.size());
    for (const CartEntry& entry : cart->entries) {
      entry.tag.encode(w);
      encode_line(w, entry.line);
    }
  }
}

void decode_content(Reader& r, Content& content) {
  switch (r.u64()) {
    case 0: {
      auto& plain = content.emplace<PlainValue>();
      plain.bytes = r.string();
      plain.wall_ms = r.i64();
      return;
    }
    case 1:
      decode_line(r, content.emplace<CartLine>());
      return;
    case 2: {
      auto& cart = content.emplace<WholeCart>();
      cart.wall_ms = r.i64();
      const uint64_t count = r.count();
      for (uint64_t i = 0; i < count && r.ok(); ++i) {
        CartEntry& entry = cart.entries.emplace_back();
        entry.tag = Dot::decode(r);
        decode_line(r, entry.line);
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
  bytes.reserve(64 + 40 * (context.runs().size() + siblings.size()) +
                (siblings.empty() ? 0 : bytes_of(siblings.front())));
  Writer w(bytes);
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
  return bytes;
}

Record Record::decoded(std::string_view bytes) {
  Record record;
  if (!bytes.empty()) decode(bytes, record);
  return record;
}

Record Record::outline(std::string_view bytes) {
  Reader r(bytes);
  Record record;
  record.context = Context::decode(r);
  if (r.count() == 0) return record;
  Sibling& first = record.siblings.emplace_back();
  first.dot = Dot::decode(r);
  decode_content(r, first.content);
  return record;
}

bool Record::decode(std::string_view bytes, Record& record) {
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
    decode_content(r, sibling.content);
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

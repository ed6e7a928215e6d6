#include "node/wire/message.h"

#include <algorithm>
#include <array>
#include <cstddef>

#include "node/wire/fields.h"

namespace node {

namespace {

// The names of the messages, indexed by position in Body. A message's position is also the number that identifies its
// kind on the wire.
template <typename... Kinds>
constexpr std::array<std::string_view, sizeof...(Kinds)> names_of(const std::variant<Kinds...>*) {
  return {Kinds::kKind...};
}
constexpr std::array kNames = names_of(static_cast<const Body*>(nullptr));

// Encodes a request id. A background message, which belongs to no client request, has request number 0. Its id is
// encoded without the incarnation, to save 16 bytes.
void put(Writer& w, const RequestId& id) {
  w.u64(id.n);
  if (id.n > 0) id.incarnation.encode(w);
}

RequestId get_id(Reader& r) {
  RequestId id;
  id.n = r.u64();
  if (id.n > 0) id.incarnation = Actor::decode(r);
  return id;
}

}  // namespace

Packet encode(std::string_view from, const RequestId& id, uint64_t epoch, const Body& body) {
  constexpr size_t kHeadBytes = 64;
  Packet packet;
  std::visit(
      [&](const auto& m) {
        FieldSizes sizes;
        m.fields(sizes, m);
        Writer w(packet, kHeadBytes + from.size() + sizes.bytes());
        w.u64(body.index());
        put(w, id);
        w.u64(epoch);
        w.string(from);
        FieldWriter writer(w);
        writer(m);
      },
      body);
  return packet;
}

bool decode(std::string_view packet, Message& message) {
  message.from.clear();
  Reader r(packet);
  const uint64_t kind = r.u64();
  message.id = get_id(r);
  message.epoch = r.u64();
  message.from += r.string();
  return r.ok() && read_alternative(kind, r, message.body) && r.done();
}

size_t kind_number(std::string_view packet) {
  return packet.empty() ? kUnknownKind : std::min<size_t>(Reader(packet).u64(), kUnknownKind);
}

std::string_view kind_name(size_t number) { return number < kUnknownKind ? kNames[number] : std::string_view(); }

std::string_view kind_of(std::string_view packet) { return kind_name(kind_number(packet)); }

std::string_view cause_of(std::string_view packet) {
  Reader r(packet);
  r.u64();
  const size_t begin = packet.size() - r.left();
  get_id(r);
  return packet.substr(begin, packet.size() - r.left() - begin);
}

std::string_view key_of(std::string_view packet) {
  Reader r(packet);
  constexpr auto kWrite = static_cast<size_t>(std::ranges::find(kNames, WriteRequest::kKind) - kNames.begin());
  constexpr auto kRead = static_cast<size_t>(std::ranges::find(kNames, ReadRequest::kKind) - kNames.begin());
  if (const uint64_t kind = r.u64(); kind != kWrite && kind != kRead) return {};
  get_id(r);
  r.u64();     // skips the epoch
  r.string();  // skips the sender's name
  return r.string();
}

}  // namespace node

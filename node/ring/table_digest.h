// The digest of a routing table, in hex. Nodes with equal digests agree on every owner.
#pragma once

#include <string>

#include "node/base/hash.h"
#include "node/ring/routing_table.h"

namespace node {

inline std::string digest_of(const RoutingTable& table) {
  std::string bytes;
  Writer writer(bytes);
  table.encode(writer);
  std::string digest;
  Writer(digest).fixed64(hash64(bytes));
  return to_hex(digest);
}

}  // namespace node

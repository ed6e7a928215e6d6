#include "node/runtime/redis_link.h"

#include <algorithm>
#include <array>

namespace node {

namespace {

// The Redis errors that are temporary.
constexpr std::array<std::string_view, 8> kPassing = {"LOADING",    "BUSY",     "MISCONF",     "READONLY",
                                                      "NOREPLICAS", "TRYAGAIN", "CLUSTERDOWN", "MASTERDOWN"};

RedisResult<void> find_no_error(const RedisReply& reply) {
  using Kind = RedisTrouble::Kind;
  if (reply.kind == RedisReply::Kind::kError) {
    const bool passes = std::count(kPassing.begin(), kPassing.end(), reply.text.substr(0, reply.text.find(' '))) > 0;
    return std::unexpected(RedisTrouble{reply.text, passes ? Kind::kRefusing : Kind::kLasting});
  }
  for (const RedisReply& element : reply.list) {
    if (auto good = find_no_error(element); !good) return good;
  }
  return {};
}

}  // namespace

RedisResult<RedisReply> RedisLink::receive(size_t count) {
  RedisResult<RedisReply> last;
  RedisResult<void> all;
  for (size_t i = 0; i < count; ++i) {
    last = next_reply();
    if (!last) return last;
    if (all) all = find_no_error(*last);
  }
  if (!all) return std::unexpected(all.error());
  return last;
}

RedisResult<RedisReply> RedisLink::ask(const Command& words) {
  send(words);
  return receive(1);
}

}  // namespace node

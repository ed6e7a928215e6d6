#include "harness/systems/redis/redis_script.h"

#include <utility>

#include "harness/systems/attempts.h"
#include "harness/systems/definite_errors.h"
#include "harness/systems/reply.h"

namespace harness {
namespace {

using checkers::EventType;
using checkers::List;
using checkers::Map;
using checkers::Value;
using workloads::Operation;

// Parses the reply to a read of a register. A register that was never written has no value.
Parsed<Value> redis_register(const Reply& reply) {
  if (reply.kind == Reply::Kind::kNull) return Value(List{});
  if (reply.kind != Reply::Kind::kString) return std::unexpected("expected a string or null, got " + describe(reply));
  return Value(List{reply.text});
}

Parsed<Value> redis_number(const Reply& reply) {
  if (reply.kind == Reply::Kind::kNull) return Value(int64_t{0});
  const Parsed<int64_t> value = parse_integer(reply);
  if (!value) return std::unexpected(value.error());
  return Value(*value);
}

Parsed<Value> read_done(const Reply& reply) {
  if (reply.kind != Reply::Kind::kStatus) return std::unexpected("expected status OK, got " + describe(reply));
  return Value();
}

Parsed<Value> read_members(const Reply& reply) {
  if (reply.kind != Reply::Kind::kArray) return std::unexpected("expected an array of members, got " + describe(reply));
  List members;
  for (const Reply& member : reply.elements) {
    if (member.kind != Reply::Kind::kString) return std::unexpected("expected a member, got " + describe(member));
    members.emplace_back(Map{{"member", member.text}});
  }
  return Value(std::move(members));
}

class RedisCommand : public RetryingScript {
 public:
  using Read = Parsed<Value> (*)(const Reply& reply);

  RedisCommand(Operation operation, Request request, Read read)
      : RetryingScript({.writes = operation.f != "read", .most = 1}),  // there is only one server to ask
        operation_(std::move(operation)),
        request_(std::move(request)),
        read_(read),
        writes_(operation_.f != "read") {}

  Request next_request() const override { return request_; }

  std::optional<Completion> read_reply(const Reply& reply) override {
    if (reply.kind == Reply::Kind::kError) {
      const bool definite = names_redis_error(definite_redis_errors(), reply.text);
      return closed(definite ? attempts_.refused(reply.text, false) : attempts_.unanswered(reply.text));
    }
    Parsed<Value> value = read_(reply);
    if (!value) return malformed_answer(operation_.value, "unexpected reply: " + value.error(), describe(reply));
    return Completion{EventType::kOk, writes_ ? operation_.value : std::move(*value), Value()};
  }

 private:
  void describe_failure(Completion& failed) const override {
    if (writes_) failed.value = operation_.value;
  }

  Operation operation_;
  Request request_;
  Read read_;
  bool writes_;
};

// Builds the Redis command for an operation on a set. Redis does not track individual adds, so a removal undoes all
// adds of the member.
std::unique_ptr<Script> set_command(const Operation& operation) {
  if (operation.f == "read")
    return std::make_unique<RedisCommand>(operation, Request{"SMEMBERS", operation.key}, read_members);
  Request request{operation.f == "remove" ? "SREM" : "SADD", operation.key, operation.value["member"].string()};
  return std::make_unique<RedisCommand>(operation, std::move(request), redis_number);
}

}  // namespace

std::unique_ptr<Script> redis_script(const Operation& operation) {
  if (operation.kind == Operation::Kind::kSet) return set_command(operation);
  const bool counter = operation.kind == Operation::Kind::kCounter;
  if (operation.f == "read") {
    return std::make_unique<RedisCommand>(operation, Request{"GET", operation.key},
                                          counter ? redis_number : redis_register);
  }
  if (operation.f == "delete")
    return std::make_unique<RedisCommand>(operation, Request{"DEL", operation.key}, redis_number);
  if (counter) {
    Request request{"INCRBY", operation.key, std::to_string(operation.value.integer())};
    return std::make_unique<RedisCommand>(operation, std::move(request), redis_number);
  }
  return std::make_unique<RedisCommand>(operation, Request{"SET", operation.key, operation.value.string()}, read_done);
}

}  // namespace harness

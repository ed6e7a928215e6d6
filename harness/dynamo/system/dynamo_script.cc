#include "harness/dynamo/system/dynamo_script.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <utility>

#include "harness/dynamo/system/dynamo_reply.h"
#include "harness/systems/attempts.h"
#include "harness/systems/padding.h"
#include "harness/systems/segregated_cart.h"

namespace harness {
namespace {

using checkers::EventType;
using checkers::List;
using checkers::Map;
using checkers::Value;
using workloads::Operation;

// Each attempt goes to a different node. Three are enough to reach the majority side of a partition; more would only
// add load to a struggling cluster.
constexpr int kWriteAttempts = 3;
constexpr int kReadAttempts = 2;

constexpr Attempts::Rules kRead{.writes = false, .repeatable = true, .most = kReadAttempts};
constexpr Attempts::Rules kIdentified{.writes = true, .repeatable = true, .most = kWriteAttempts};
constexpr Attempts::Rules kUnidentified{.writes = true, .repeatable = false, .most = kWriteAttempts};

bool starts_with_word(const std::string& text, std::string_view word) {
  return text.starts_with(word) && (text.size() == word.size() || text[word.size()] == ' ');
}

// These errors guarantee that no replica got the write. After any other error the outcome is unknown.
bool means_unreachable(const Reply& error) {
  return starts_with_word(error.text, "UNAVAIL") || starts_with_word(error.text, "BUSY");
}
bool means_wrong(const Reply& error) {
  return starts_with_word(error.text, "ERR") || starts_with_word(error.text, "WRONGTYPE") ||
         starts_with_word(error.text, "TOOBIG");
}

// An operation that is a single request, which may be retried at other nodes.
class OneRequest : public RetryingScript {
 public:
  // Extracts the value of the operation from the reply. The error says what was wrong with the reply.
  using Read = Parsed<Value> (*)(const Operation& operation, const Reply& reply);

  OneRequest(const Operation& operation, Request request, Attempts::Rules rules, Read read)
      : RetryingScript(rules), operation_(operation), request_(std::move(request)), rules_(rules), read_(read) {}

  Request next_request() const override { return request_; }
  // Always true: the operation is a single request, so any further request is a retry.
  bool new_attempt() const override { return true; }

  std::optional<Completion> read_reply(const Reply& reply) override {
    if (reply.kind == Reply::Kind::kError) return closed(after_error(reply));
    Parsed<Answer> answer = parse_answer(reply);
    if (!answer) return closed(attempts_.unanswered("unexpected reply: " + answer.error()));
    Parsed<Value> value = read_(operation_, *answer->reply);
    if (!value) return closed(attempts_.unanswered("unexpected reply: " + value.error()));
    if (operation_.f == "delete" && answer->reply->integer == 1) answer->fields.set("found", true);
    return Completion{EventType::kOk, std::move(*value), with_context(std::move(answer->fields))};
  }

 private:
  std::optional<EventType> after_error(const Reply& error) {
    // A read that got an error is not retried: the read changed nothing, and no other step depends on it.
    if (!rules_.writes || means_wrong(error)) return attempts_.refused(error.text, false);
    if (means_unreachable(error)) return attempts_.refused(error.text, true);
    return attempts_.unanswered(error.text);
  }

  void describe_failure(Completion& failed) const override {
    if (rules_.writes) failed.value = operation_.value;
    failed.fields = with_context(std::move(failed.fields));
  }

  Value with_context(Value fields) const {
    if (operation_.has_observed) {
      fields.set("observed", List(operation_.observed.begin(), operation_.observed.end()));
    }
    return fields;
  }

  Operation operation_;
  Request request_;
  Attempts::Rules rules_;
  Read read_;
};

// Writes or deletes a register: sends VGET, then VPUT or VDEL with the context that VGET returned. Nothing is written
// until the second request is sent.
class RegisterWrite : public RetryingScript {
 public:
  explicit RegisterWrite(Operation operation)
      : RetryingScript(operation.blind ? kUnidentified : kRead),
        operation_(std::move(operation)),
        has_read_(operation_.blind) {}

  Request next_request() const override {
    if (!has_read_) return {"VGET", operation_.key};
    if (operation_.f == "delete") return {"VDEL", operation_.key, "CTX", versions_.context};
    Request put{"VPUT", operation_.key, Padding(operation_.padding).added(operation_.value).string()};
    if (!versions_.context.empty()) {
      put.emplace_back("CTX");
      put.push_back(versions_.context);
    }
    return put;
  }

  std::optional<Completion> read_reply(const Reply& reply) override {
    if (reply.kind == Reply::Kind::kError) return closed(after_error(reply));
    Parsed<Answer> answer = parse_answer(reply);
    if (!answer) return closed(attempts_.unanswered("unexpected reply: " + answer.error()));
    if (has_read_) {
      const Parsed<std::string> context = operation_.f == "delete" ? "" : parse_context(*answer->reply);
      if (!context) return closed(attempts_.unanswered("unexpected reply: " + context.error()));
      answer->fields.set("parents", versions_.siblings);
      return Completion{EventType::kOk, operation_.value, std::move(answer->fields)};
    }
    Parsed<Versions> versions = parse_versions(*answer->reply);
    if (!versions) return closed(attempts_.refused("unexpected reply to VGET: " + versions.error(), false));
    versions_ = {std::move(versions->context), Padding(operation_.padding).removed(versions->siblings).list()};
    has_read_ = true;
    attempts_ = Attempts(kUnidentified);  // each of the two steps has its own
    return std::nullopt;
  }

 private:
  std::optional<EventType> after_error(const Reply& error) {
    const bool surely_not = !has_read_ || means_wrong(error) || means_unreachable(error);
    return surely_not ? attempts_.refused(error.text, false) : attempts_.unanswered(error.text);
  }

  void describe_failure(Completion& failed) const override {
    failed.value = operation_.value;
    if (has_read_) failed.fields.set("parents", versions_.siblings);
  }

  Operation operation_;
  bool has_read_;
  Versions versions_;
};

// Reads a cart whose items have separate keys, one item after another. After a failure it continues at another node,
// and keeps the items that were already read.
//
// A final read asks again for an item that was refused. Otherwise a node that is merely slow now and then would seem to
// refuse a cart of many items for ever.
class SegregatedCartRead : public RetryingScript {
 public:
  explicit SegregatedCartRead(Operation operation) : RetryingScript(kRead), operation_(std::move(operation)) {}

  Request next_request() const override { return {"CART.GET", item_key(operation_.key, operation_.items[next_])}; }

  std::optional<Completion> read_reply(const Reply& reply) override {
    if (reply.kind == Reply::Kind::kError) {
      if (operation_.final && ++refusals_ < kReadAttempts) return std::nullopt;
      return closed(attempts_.refused(reply.text, false));
    }
    refusals_ = 0;
    Parsed<Answer> answer = parse_answer(reply);
    Parsed<Value> lines = answer ? parse_cart(*answer->reply) : std::unexpected(answer.error());
    if (!lines) return closed(attempts_.refused("unexpected reply: " + lines.error(), false));
    cart_.insert(cart_.end(), lines->list().begin(), lines->list().end());
    note(answer->fields);
    if (++next_ < operation_.items.size()) return std::nullopt;
    fields_.set("acks", acks_);
    return Completion{EventType::kOk, Value(std::move(cart_)), std::move(fields_)};
  }

 private:
  // Adds the metadata of one item's reply to that of the whole read: replaces the coordinator, adds up the hints, and
  // takes the union of the acks.
  void note(const Value& fields) {
    fields_.set("coordinator", fields["coordinator"]);
    fields_.set("hints", fields_["hints"].integer() + fields["hints"].integer());
    for (const Value& node : fields["acks"].list()) {
      if (std::find(acks_.begin(), acks_.end(), node) == acks_.end()) acks_.push_back(node);
    }
  }

  Operation operation_;
  size_t next_ = 0;   // the index of the next item
  int refusals_ = 0;  // of that item
  List cart_;
  List acks_;
  Value fields_;
};

Parsed<Value> read_added(const Operation& operation, const Reply& reply) {
  const std::string& tag = operation.value["tag"].string();
  if (reply.text != tag) return std::unexpected(fmt::format("expected tag \"{}\", got {}", tag, describe(reply)));
  return operation.value;
}

Parsed<Value> read_removed(const Operation& operation, const Reply& reply) {
  Parsed<List> tags = parse_tags(reply);
  if (!tags) return std::unexpected(tags.error());
  return Value(Map{{"item", operation.value["item"]}, {"removed", std::move(*tags)}});
}

Parsed<Value> read_cart(const Operation& /*operation*/, const Reply& reply) { return parse_cart(reply); }

// Checks only the type of the reply to SADD or COUNTER.INCR. The reply says whether the member was new, or what the sum
// is, but that is just one replica's view, and so unreliable.
Parsed<Value> read_any_integer(const Operation& operation, const Reply& reply) {
  const Parsed<int64_t> added = parse_integer(reply);
  if (!added) return std::unexpected(added.error());
  return operation.value;
}

// Parses the reply to SREM, which does not say which earlier adds were removed. With a causal context, SREM removes
// exactly the adds that the client has observed. Without one, it may remove any adds that the node has.
Parsed<Value> read_member_removed(const Operation& operation, const Reply& reply) {
  const Parsed<int64_t> removed = parse_integer(reply);
  if (!removed) return std::unexpected(removed.error());
  Value value = operation.value;
  if (operation.has_observed) value.set("removed", List(operation.observed.begin(), operation.observed.end()));
  return value;
}

Parsed<Value> read_set(const Operation& /*operation*/, const Reply& reply) { return parse_set(reply); }

Parsed<Value> read_counter(const Operation& /*operation*/, const Reply& reply) {
  const Parsed<int64_t> value = parse_integer(reply);
  if (!value) return std::unexpected(value.error());
  return Value(*value);
}

Parsed<Value> read_register(const Operation& operation, const Reply& reply) {
  Parsed<Versions> versions = parse_versions(reply);
  if (!versions) return std::unexpected(versions.error());
  return Padding(operation.padding).removed(std::move(versions->siblings));
}

// Reads the reply to GET, which is the value, or none if the key has no value.
Parsed<Value> read_value(const Operation& operation, const Reply& reply) {
  if (reply.kind == Reply::Kind::kNull) return Value(List{});
  if (reply.kind != Reply::Kind::kString) return std::unexpected("expected a string or null, got " + describe(reply));
  return Padding(operation.padding).removed(List{reply.text});
}

Parsed<Value> read_stored(const Operation& operation, const Reply& reply) {
  if (reply.kind != Reply::Kind::kStatus) return std::unexpected("expected status OK, got " + describe(reply));
  return operation.value;
}

std::string joined(const std::vector<std::string>& tags) { return fmt::format("{}", fmt::join(tags, ",")); }

// Builds the script for a removal. A removal with a causal context may be retried, because it removes the same earlier
// adds each time.
std::unique_ptr<Script> remove(const Operation& operation, Request request, OneRequest::Read read) {
  if (operation.has_observed) {
    request.emplace_back("CTX");
    request.push_back(joined(operation.observed));
  }
  const Attempts::Rules rules = operation.has_observed ? kIdentified : kUnidentified;
  return std::make_unique<OneRequest>(operation, std::move(request), rules, read);
}

std::unique_ptr<Script> add(const Operation& operation, Request request, OneRequest::Read read) {
  request.reserve(request.size() + 3);
  request.emplace_back("ID");
  request.push_back(operation.session);
  request.push_back(std::to_string(operation.seq));
  return std::make_unique<OneRequest>(operation, std::move(request), kIdentified, read);
}

std::unique_ptr<Script> cart_script(const Operation& operation) {
  if (operation.f == "read") {
    if (operation.segregated) return std::make_unique<SegregatedCartRead>(operation);
    return std::make_unique<OneRequest>(operation, Request{"CART.GET", operation.key}, kRead, read_cart);
  }
  const std::string& item = operation.value["item"].string();
  const std::string key = operation.segregated ? item_key(operation.key, item) : operation.key;
  if (operation.f == "remove") return remove(operation, {"CART.REMOVE", key, item}, read_removed);
  const std::string quantity = std::to_string(operation.value["quantity"].integer());
  return add(operation, {"CART.ADD", key, item, quantity}, read_added);
}

std::unique_ptr<Script> set_script(const Operation& operation) {
  if (operation.f == "read")
    return std::make_unique<OneRequest>(operation, Request{"SMEMBERS", operation.key, "WITHTAGS"}, kRead, read_set);
  const std::string& member = operation.value["member"].string();
  if (operation.f == "remove") return remove(operation, {"SREM", operation.key, member}, read_member_removed);
  return add(operation, {"SADD", operation.key, member}, read_any_integer);
}

std::unique_ptr<Script> counter_add(const Operation& operation) {
  Request request{"COUNTER.INCR", operation.key, std::to_string(operation.value.integer())};
  const bool identified = !operation.session.empty();
  if (identified) {
    request.insert(request.end(), {"ID", operation.session, std::to_string(operation.seq),
                                   std::to_string(operation.plus), std::to_string(operation.minus)});
  }
  return std::make_unique<OneRequest>(operation, std::move(request), identified ? kIdentified : kUnidentified,
                                      read_any_integer);
}

std::unique_ptr<Script> plain_script(const Operation& operation) {
  if (operation.f == "read") {
    return std::make_unique<OneRequest>(operation, Request{"GET", operation.key}, kRead, read_value);
  }
  if (operation.f == "delete")
    return std::make_unique<OneRequest>(operation, Request{"DEL", operation.key}, kUnidentified, read_any_integer);
  Request request{"SET", operation.key, Padding(operation.padding).added(operation.value).string()};
  const bool identified = !operation.session.empty();
  if (identified) request.insert(request.end(), {"ID", operation.session, std::to_string(operation.seq)});
  return std::make_unique<OneRequest>(operation, std::move(request), identified ? kIdentified : kUnidentified,
                                      read_stored);
}

}  // namespace

std::unique_ptr<Script> dynamo_script(const Operation& operation) {
  const bool reads = operation.f == "read";
  switch (operation.kind) {
    case Operation::Kind::kCart:
      return cart_script(operation);
    case Operation::Kind::kCounter:
      if (reads)
        return std::make_unique<OneRequest>(operation, Request{"COUNTER.GET", operation.key}, kRead, read_counter);
      return counter_add(operation);
    case Operation::Kind::kRegister:
      if (operation.plain) return plain_script(operation);
      if (reads) return std::make_unique<OneRequest>(operation, Request{"VGET", operation.key}, kRead, read_register);
      return std::make_unique<RegisterWrite>(operation);
    case Operation::Kind::kSet:
      return set_script(operation);
    default:
      return nullptr;  // unreachable: System::check() rejects this data type
  }
}

}  // namespace harness

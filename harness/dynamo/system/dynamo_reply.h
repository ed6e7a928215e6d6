// Parses the replies of dynamo-node (node/commands.md) into values and fields of the history. Errors say what was
// expected and what came.
#pragma once

#include <expected>
#include <string>
#include <vector>

#include "checkers/value.h"
#include "harness/systems/reply.h"

namespace harness {

// The value of `name` in a reply that alternates names and values; empty if it is not there.
const std::string& named(const Reply& reply, std::string_view name);

// A reply that carries metadata, because the connection has sent SESSION META ON. `fields` holds the metadata for the
// history:
//   coordinator  the node that coordinated the request
//   acks         the nodes that acknowledged, including those that stored only a hint
//   hints        how many of them stored only a hint
struct Answer {
  const Reply* reply = nullptr;  // points into the reply that was parsed
  checkers::Value fields;
};
Parsed<Answer> parse_answer(const Reply& reply);

// The reply to VGET: the key's concurrent values (siblings), and a token for its causal context. The token is empty if
// the key has no context yet.
struct Versions {
  std::string context;
  checkers::List siblings;
};
Parsed<Versions> parse_versions(const Reply& reply);
// Parses the reply to VPUT, which is a token for the key's new causal context.
Parsed<std::string> parse_context(const Reply& reply);
// Parses the reply to CART.GET into [{"item","quantity","tags":{tag: quantity}}].
Parsed<checkers::Value> parse_cart(const Reply& reply);
// Parses the reply to SMEMBERS WITHTAGS into [{"member","tags":[tag]}].
Parsed<checkers::Value> parse_set(const Reply& reply);
// Parses the reply to CART.REMOVE, which lists the tags (ids) of the adds that were removed.
Parsed<checkers::List> parse_tags(const Reply& reply);
}  // namespace harness

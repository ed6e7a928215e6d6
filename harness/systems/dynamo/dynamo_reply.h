// Parses the replies of dynamo-node (node/commands.md) into values and fields of the history. Errors say what was
// expected and what came.
#pragma once

#include <string>
#include <tl/expected.hpp>
#include <vector>

#include "checkers/value.h"
#include "harness/systems/reply.h"

namespace harness {

// A reply on a connection with META ON. `fields` are its metadata for the history: coordinator, acks (including the
// nodes that only hold a hint) and hints (how many of those there are).
struct Answer {
  const Reply* reply = nullptr;  // points into the reply that was parsed
  checkers::Value fields;
};
Parsed<Answer> parse_answer(const Reply& reply);

// VGET: the context token (empty: the key has none yet) and the siblings.
struct Versions {
  std::string context;
  checkers::List siblings;
};
Parsed<Versions> parse_versions(const Reply& reply);
// VPUT: the new context token.
Parsed<std::string> parse_context(const Reply& reply);
// CART.GET: [{"item","quantity","tags":{tag: quantity}}].
Parsed<checkers::Value> parse_cart(const Reply& reply);
// SMEMBERS WITHTAGS: [{"member","tags":[tag]}].
Parsed<checkers::Value> parse_set(const Reply& reply);
// CART.REMOVE: the tags removed.
Parsed<checkers::List> parse_tags(const Reply& reply);
}  // namespace harness

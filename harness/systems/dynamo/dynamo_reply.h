// Parses the replies of dynamo-node (node/commands.md) into values and fields of the history. Errors say what was
// expected and what came.
#pragma once

#include <string>
#include <tl/expected.hpp>
#include <vector>

#include "checkers/value.h"
#include "harness/systems/reply.h"

namespace harness {

// A reply on a connection with META ON. `fields` holds the reply's metadata for the history: `coordinator`, `acks` (the
// nodes that acknowledged, including those that only hold a hint) and `hints` (how many nodes only hold a hint).
struct Answer {
  const Reply* reply = nullptr;  // points into the reply that was parsed
  checkers::Value fields;
};
Parsed<Answer> parse_answer(const Reply& reply);

// The reply to VGET: the siblings, and the context token, which is empty if the key has no context yet.
struct Versions {
  std::string context;
  checkers::List siblings;
};
Parsed<Versions> parse_versions(const Reply& reply);
// Parses the reply to VPUT, which is the new context token.
Parsed<std::string> parse_context(const Reply& reply);
// Parses the reply to CART.GET into [{"item","quantity","tags":{tag: quantity}}].
Parsed<checkers::Value> parse_cart(const Reply& reply);
// Parses the reply to SMEMBERS WITHTAGS into [{"member","tags":[tag]}].
Parsed<checkers::Value> parse_set(const Reply& reply);
// Parses the reply to CART.REMOVE, which lists the removed tags.
Parsed<checkers::List> parse_tags(const Reply& reply);
}  // namespace harness

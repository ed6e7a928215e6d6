#!/usr/bin/env node
// One customer's cart, kept by several replicas that meet now and then.
//
// Write the five functions below. A state is whatever they need, as long as JSON can hold it. Keep nothing outside of it:
// a replica may crash, and another process may answer the next request.
"use strict";

// The cart that nobody has touched yet.
function empty() {
  return { added: {} }; // the tag of each addition, and its item
}

// A customer adds `item`. The tag names this addition and no other: "r1:5" is the fifth at replica r1.
function add(cart, item, tag) {
  cart.added[tag] = item;
  return cart;
}

// A customer saw `item` with these tags, perhaps at another replica, and removes it. Other additions of it stay.
function remove(cart, item, tags) {
  for (const tag of tags) delete cart.added[tag];
  return cart;
}

// Two replicas meet. What do both know afterwards?
function merge(one, other) {
  return other; // the last one wins
}

// What the customer is shown: each item, with the tags of its additions.
function read(cart) {
  const items = Object.create(null); // {} would already have an entry for the item "constructor"
  for (const [tag, item] of Object.entries(cart.added)) items[item] = [...(items[item] || []), tag];
  return items;
}

// From here on nothing is left to do: one line of JSON in, one line out.

function answer(request) {
  if (request.op === "merge") return { state: merge(request.a || empty(), request.b || empty()) };
  const cart = request.state || empty();
  if (request.op === "add") return { state: add(cart, request.item, request.tag) };
  if (request.op === "remove") return { state: remove(cart, request.item, request.observed) };
  return { items: read(cart) };
}

require("readline")
  .createInterface({ input: process.stdin })
  .on("line", (line) => process.stdout.write(JSON.stringify(answer(JSON.parse(line))) + "\n"));

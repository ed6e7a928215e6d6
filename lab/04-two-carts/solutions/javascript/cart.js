#!/usr/bin/env node
// [before 4] // One customer's cart, kept by several replicas that meet now and then.
// [before 4] //
// [before 4] // Write the five functions below. A state is whatever they need, as long as JSON can hold it. Keep nothing outside of it:
// [before 4] // a replica may crash, and another process may answer the next request.
// The cart remembers which additions it has heard of: those that it has heard of and does not hold were removed.  // [4]
"use strict";

// [before 4] // The cart that nobody has touched yet.
// items: the tag of each addition that is in the cart, and its item.  // [4]
// heard: for each replica [n, ...]: of its additions 1 to n, and of single ones beyond a gap.  // [4]
function empty() {
  // [before 4] return { added: {} }; // the tag of each addition, and its item
  // [4] begin
  return { items: {}, heard: {} };
}

// All that either side has heard of; what closes a gap becomes part of the n.
function join(one, other) {
  const joined = {};
  for (const replica of Object.keys({ ...one, ...other })) {
    const [n, ...beyond] = one[replica] || [0];
    const [m, ...more] = other[replica] || [0];
    const single = new Set([...beyond, ...more]);
    let upTo = Math.max(n, m);
    while (single.has(upTo + 1)) ++upTo;
    joined[replica] = [upTo, ...[...single].filter((number) => number > upTo).sort((x, y) => x - y)];
  }
  return joined;
}

function parse(tag) {
  const colon = tag.lastIndexOf(":");
  return [tag.slice(0, colon), Number(tag.slice(colon + 1))];
}

function hasHeardOf(cart, tag) {
  const [replica, number] = parse(tag);
  const [n, ...beyond] = cart.heard[replica] || [0];
  return number <= n || beyond.includes(number);
}

// The same as join takes it: ["r1:5", "r2:1"] are { r1: [0, 5], r2: [0, 1] }.
function numbersOf(tags) {
  const heard = {};
  for (const [replica, number] of tags.map(parse)) heard[replica] = [...(heard[replica] || [0]), number];
  return heard;
  // [4] end
}

// [before 4] // A customer adds `item`. The tag names this addition and no other: "r1:5" is the fifth at replica r1.
function add(cart, item, tag) {
  // [before 4] cart.added[tag] = item;
  // [before 4] return cart;
  return merge(cart, { items: { [tag]: item }, heard: numbersOf([tag]) });  // [4]
}

// [before 4] // A customer saw `item` with these tags, perhaps at another replica, and removes it. Other additions of it stay.
function remove(cart, item, tags) {
  // [before 4] for (const tag of tags) delete cart.added[tag];
  // [before 4] return cart;
  return merge(cart, { items: {}, heard: numbersOf(tags) });  // [4]
}

// [before 4] // Two replicas meet. What do both know afterwards?
// An addition stays if both hold it, or if one holds it and the other has never heard of it.  // [4]
function merge(one, other) {
  // [before 4] return other; // the last one wins
  // [4] begin
  const stays = (opposite) => ([tag]) => tag in opposite.items || !hasHeardOf(opposite, tag);
  const items = [
    ...Object.entries(one.items).filter(stays(other)),
    ...Object.entries(other.items).filter(stays(one)),
  ];
  return { items: Object.fromEntries(items), heard: join(one.heard, other.heard) };
  // [4] end
}

// [before 4] // What the customer is shown: each item, with the tags of its additions.
function read(cart) {
  const items = Object.create(null); // {} would already have an entry for the item "constructor"
  // [before 4] for (const [tag, item] of Object.entries(cart.added)) items[item] = [...(items[item] || []), tag];
  for (const [tag, item] of Object.entries(cart.items)) items[item] = [...(items[item] || []), tag];  // [4]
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

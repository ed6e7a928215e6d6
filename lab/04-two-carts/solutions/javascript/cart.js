#!/usr/bin/env node
// The cart remembers which additions it has heard of: those that it has heard of and does not hold were removed.
"use strict";

// items: the tag of each addition that is in the cart, and its item.
// heard: for each replica [n, ...]: of its additions 1 to n, and of single ones beyond a gap.
function empty() {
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
}

function add(cart, item, tag) {
  return merge(cart, { items: { [tag]: item }, heard: numbersOf([tag]) });
}

function remove(cart, item, tags) {
  return merge(cart, { items: {}, heard: numbersOf(tags) });
}

// An addition stays if both hold it, or if one holds it and the other has never heard of it.
function merge(one, other) {
  const stays = (opposite) => ([tag]) => tag in opposite.items || !hasHeardOf(opposite, tag);
  const items = [
    ...Object.entries(one.items).filter(stays(other)),
    ...Object.entries(other.items).filter(stays(one)),
  ];
  return { items: Object.fromEntries(items), heard: join(one.heard, other.heard) };
}

function read(cart) {
  const items = Object.create(null); // {} would already have an entry for the item "constructor"
  for (const [tag, item] of Object.entries(cart.items)) items[item] = [...(items[item] || []), tag];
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

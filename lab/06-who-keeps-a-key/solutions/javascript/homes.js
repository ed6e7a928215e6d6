#!/usr/bin/env node
// [before 6] // Which three nodes of a cluster keep a key? Each node works that out by itself, from the names of all members.
// [before 6] //
// [before 6] // What is given takes a number for the key, modulo the number of nodes. See what that moves when a node joins, and mend it.
// [before 6] // Every process must find the same homes, so use no memory of earlier members, and no random numbers.
// Rendezvous hashing: each key has an order of its own for the members, and the first three keep it.  // [6]
"use strict";

const { createHash } = require("crypto");

// A large number, the same in every process.
function numberOf(text) {
  return createHash("md5").update(text).digest().readUIntBE(0, 6);
}

// [before 6] // The three members that keep this key.
// A newcomer takes its place in that order, and all others keep theirs.  // [6]
function homes(members, key) {
  // [before 6] const circle = [...members].sort();
  // [before 6] const first = numberOf(key) % circle.length;
  // [before 6] return [0, 1, 2].map((i) => circle[(first + i) % circle.length]);
  // [6] begin
  return members
    .map((member) => [numberOf(`${member} ${key}`), member])
    .sort(([a], [b]) => b - a)
    .slice(0, 3)
    .map(([, member]) => member);
  // [6] end
}

// From here on nothing is left to do: one line of JSON in, one line out.

function answer(request) {
  return { homes: request.keys.map((key) => homes(request.members, key)) };
}

require("readline")
  .createInterface({ input: process.stdin })
  .on("line", (line) => process.stdout.write(JSON.stringify(answer(JSON.parse(line))) + "\n"));

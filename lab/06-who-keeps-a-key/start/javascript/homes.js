#!/usr/bin/env node
// Which three nodes of a cluster keep a key? Each node works that out by itself, from the names of all members.
//
// What is given takes a number for the key, modulo the number of nodes. See what that moves when a node joins, and mend it.
// Every process must find the same homes, so use no memory of earlier members, and no random numbers.
"use strict";

const { createHash } = require("crypto");

// A large number, the same in every process.
function numberOf(text) {
  return createHash("md5").update(text).digest().readUIntBE(0, 6);
}

// The three members that keep this key.
function homes(members, key) {
  const circle = [...members].sort();
  const first = numberOf(key) % circle.length;
  return [0, 1, 2].map((i) => circle[(first + i) % circle.length]);
}

// From here on nothing is left to do: one line of JSON in, one line out.

function answer(request) {
  return { homes: request.keys.map((key) => homes(request.members, key)) };
}

require("readline")
  .createInterface({ input: process.stdin })
  .on("line", (line) => process.stdout.write(JSON.stringify(answer(JSON.parse(line))) + "\n"));

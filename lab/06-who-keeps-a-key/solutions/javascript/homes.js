#!/usr/bin/env node
// Rendezvous hashing: each key has an order of its own for the members, and the first three keep it.
"use strict";

const { createHash } = require("crypto");

// A large number, the same in every process.
function numberOf(text) {
  return createHash("md5").update(text).digest().readUIntBE(0, 6);
}

// A newcomer takes its place in that order, and all others keep theirs.
function homes(members, key) {
  return members
    .map((member) => [numberOf(`${member} ${key}`), member])
    .sort(([a], [b]) => b - a)
    .slice(0, 3)
    .map(([, member]) => member);
}

// From here on nothing is left to do: one line of JSON in, one line out.

function answer(request) {
  return { homes: request.keys.map((key) => homes(request.members, key)) };
}

require("readline")
  .createInterface({ input: process.stdin })
  .on("line", (line) => process.stdout.write(JSON.stringify(answer(JSON.parse(line))) + "\n"));

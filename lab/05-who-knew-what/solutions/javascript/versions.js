#!/usr/bin/env node
// Each version has a name of its own, its dot, beside what its author had seen.
"use strict";

function empty() {
  return []; // versions: { value: "v2", dot: ["r1", 2], seen: { r1: 1 } }
}

function join(clocks) {
  const joined = {};
  for (const clock of clocks) {
    for (const [replica, count] of Object.entries(clock)) joined[replica] = Math.max(joined[replica] || 0, count);
  }
  return joined;
}

// All that somebody who is shown these versions has seen, or that their authors had.
function contextOf(versions) {
  return join(versions.flatMap((version) => [version.seen, Object.fromEntries([version.dot])]));
}

function write(versions, replica, seen, value) {
  const number = 1 + (contextOf(versions)[replica] || 0);
  return merge(versions, [{ value, dot: [replica, number], seen }]);
}

// A version stays unless the author of another one had seen it.
function merge(one, other) {
  const known = new Set(one.map((version) => String(version.dot)));
  const versions = [...one, ...other.filter((version) => !known.has(String(version.dot)))];
  const seen = join(versions.map((version) => version.seen));
  return versions.filter(({ dot: [replica, number] }) => (seen[replica] || 0) < number);
}

function read(versions) {
  return { values: versions.map((version) => version.value), context: contextOf(versions) };
}

// From here on nothing is left to do: one line of JSON in, one line out.

function answer(request) {
  if (request.op === "merge") return { state: merge(request.a || empty(), request.b || empty()) };
  const versions = request.state || empty();
  if (request.op === "write") {
    return { state: write(versions, request.actor, request.context || {}, request.value) };
  }
  return read(versions);
}

require("readline")
  .createInterface({ input: process.stdin })
  .on("line", (line) => process.stdout.write(JSON.stringify(answer(JSON.parse(line))) + "\n"));

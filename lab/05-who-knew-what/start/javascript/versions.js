#!/usr/bin/env node
// One page, kept by several replicas. Two editors may save it at once; then both texts are kept until somebody has seen both.
//
// The versions below carry vector clocks, as in textbooks. That is not enough: find out why, and mend it. A state is whatever
// your functions need, as long as JSON can hold it. Keep nothing outside of it: a replica may crash, and another process may
// answer the next request.
"use strict";

// The page that nobody has written yet.
function empty() {
  return []; // versions: { value: "v1", clock: { r1: 1 } }
}

// Has whoever has this clock heard of all that the other one counts?
function covers(clock, other) {
  return Object.entries(other).every(([replica, count]) => (clock[replica] || 0) >= count);
}

function join(clocks) {
  const joined = {};
  for (const clock of clocks) {
    for (const [replica, count] of Object.entries(clock)) joined[replica] = Math.max(joined[replica] || 0, count);
  }
  return joined;
}

// An editor saves `value` at `replica`. `seen` is the context of what she was shown, {} if she was shown nothing.
function write(versions, replica, seen, value) {
  const count = 1 + Math.max(0, ...versions.map((version) => version.clock[replica] || 0));
  return merge(versions, [{ value, clock: { ...seen, [replica]: count } }]);
}

// Two replicas meet. A version stays unless another one covers it.
function merge(one, other) {
  const known = new Set(one.map((version) => version.value));
  const versions = [...one, ...other.filter((version) => !known.has(version.value))];
  return versions.filter(
    (version) => !versions.some((newer) => newer !== version && covers(newer.clock, version.clock)),
  );
}

// What an editor is shown: all values, and a context, which comes back as `seen` when she saves.
function read(versions) {
  return { values: versions.map((version) => version.value), context: join(versions.map((version) => version.clock)) };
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

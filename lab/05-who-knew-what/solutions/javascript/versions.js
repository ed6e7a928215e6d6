#!/usr/bin/env node
// [before 5] // One page, kept by several replicas. Two editors may save it at once; then both texts are kept until somebody has seen both.
// [before 5] //
// [before 5] // The versions below carry vector clocks, as in textbooks. That is not enough: find out why, and mend it. A state is whatever
// [before 5] // your functions need, as long as JSON can hold it. Keep nothing outside of it: a replica may crash, and another process may
// [before 5] // answer the next request.
// Each version has a name of its own, its dot, beside what its author had seen.  // [5]
"use strict";

// [before 5] // The page that nobody has written yet.
function empty() {
// [before 5]   return []; // versions: { value: "v1", clock: { r1: 1 } }
// [before 5] }
// [before 5]
// [before 5] // Has whoever has this clock heard of all that the other one counts?
// [before 5] function covers(clock, other) {
// [before 5]   return Object.entries(other).every(([replica, count]) => (clock[replica] || 0) >= count);
  return []; // versions: { value: "v2", dot: ["r1", 2], seen: { r1: 1 } }  // [5]
}

function join(clocks) {
  const joined = {};
  for (const clock of clocks) {
    for (const [replica, count] of Object.entries(clock)) joined[replica] = Math.max(joined[replica] || 0, count);
  }
  return joined;
}

// [before 5] // An editor saves `value` at `replica`. `seen` is the context of what she was shown, {} if she was shown nothing.
// [5] begin
// All that somebody who is shown these versions has seen, or that their authors had.
function contextOf(versions) {
  return join(versions.flatMap((version) => [version.seen, Object.fromEntries([version.dot])]));
}

// [5] end
function write(versions, replica, seen, value) {
  // [before 5] const count = 1 + Math.max(0, ...versions.map((version) => version.clock[replica] || 0));
  // [before 5] return merge(versions, [{ value, clock: { ...seen, [replica]: count } }]);
  const number = 1 + (contextOf(versions)[replica] || 0);  // [5]
  return merge(versions, [{ value, dot: [replica, number], seen }]);  // [5]
}

// [before 5] // Two replicas meet. A version stays unless another one covers it.
// A version stays unless the author of another one had seen it.  // [5]
function merge(one, other) {
  // [before 5] const known = new Set(one.map((version) => version.value));
  // [before 5] const versions = [...one, ...other.filter((version) => !known.has(version.value))];
  // [before 5] return versions.filter(
  // [before 5]   (version) => !versions.some((newer) => newer !== version && covers(newer.clock, version.clock)),
  // [before 5] );
  // [5] begin
  const known = new Set(one.map((version) => String(version.dot)));
  const versions = [...one, ...other.filter((version) => !known.has(String(version.dot)))];
  const seen = join(versions.map((version) => version.seen));
  return versions.filter(({ dot: [replica, number] }) => (seen[replica] || 0) < number);
  // [5] end
}

// [before 5] // What an editor is shown: all values, and a context, which comes back as `seen` when she saves.
function read(versions) {
  // [before 5] return { values: versions.map((version) => version.value), context: join(versions.map((version) => version.clock)) };
  return { values: versions.map((version) => version.value), context: contextOf(versions) };  // [5]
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

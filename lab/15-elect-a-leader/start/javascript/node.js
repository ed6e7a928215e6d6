#!/usr/bin/env node
// A node of Raft (Ongaro and Ousterhout, 2014) that does not hold elections yet.
const crypto = require("crypto");

const ELECTION_MS = 2000; // an election timeout is between this and twice this
const HEARTBEAT_MS = 500;

// One member of the cluster. The names are those of the paper's figure 2.
let name = "";
let others = [];
let term = 0;
let votedFor = null;
let role = "follower";
let leader = null; // of this term, if it is known
let seed = "";

// ---- Elections: this part is yours.

// The first message: who am I, and who are the others?
function init(message) {
  name = message.body.node_id;
  others = message.body.node_ids.filter((node) => node !== name);
  seed = (process.env.SEED || "") + name;
  reply(message, { type: "init_ok" });
  resetElectionTimer();
}

// A client asks who leads.
function status(message) {
  reply(message, { type: "status_ok", term, leader });
}

// What the story of a failure shows of this node.
function state() {
  return { term, role, voted_for: votedFor };
}

const handlers = {
  init,
  status,
};

// Every message that is not an answer to `ask` comes here, and goes to the handler of its type.
function receive(message) {
  handlers[message.body.type](message);
}

// A whole number from 0 to limit - 1. Unlike Math.random(), it is the same when a run is repeated.
function random(limit) {
  seed = crypto.createHash("sha256").update(seed).digest();
  return seed.readUInt32BE(0) % limit;
}

// Sets a timer. Those that were set before still go off, too.
function resetElectionTimer() {
  sleep(ELECTION_MS + random(ELECTION_MS), startElection);
}

// Takes power without asking anybody.
function startElection() {
  term++;
  role = "leader";
  leader = name;
}

// ---- Lines of JSON: this part is done.

let asked = 0;
const waiting = new Map();

// To a node, a client or a service. Nobody says whether it arrives.
function send(dest, body) {
  process.stdout.write(JSON.stringify({ src: name, dest, body }) + "\n");
}

// The answer to a message that has a msg_id, as those of clients do.
function reply(message, body) {
  send(message.src, { ...body, in_reply_to: message.body.msg_id });
}

// Sends a question, and calls `then` with the body of the first answer, if one comes.
function ask(dest, body, then) {
  waiting.set(++asked, then);
  send(dest, { ...body, msg_id: asked });
}

// Returns at once, and calls `then` after that time.
function sleep(milliseconds, then) {
  ask("clock", { type: "sleep", ms: milliseconds }, () => then());
}

// Takes one message after another, and reports the state whenever it has changed.
let reported = "";
require("readline")
  .createInterface({ input: process.stdin })
  .on("line", (line) => {
    const message = JSON.parse(line);
    const number = message.body.in_reply_to;
    if (number === undefined) {
      receive(message);
    } else if (waiting.has(number)) {
      const then = waiting.get(number);
      waiting.delete(number);
      then(message.body);
    }
    const current = JSON.stringify(state());
    if (current !== reported) process.stderr.write(`state ${current}\n`);
    reported = current;
  });

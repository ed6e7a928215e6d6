#!/usr/bin/env node
// A node of Raft (Ongaro and Ousterhout, 2014) that elects a leader, but has no log yet.
const crypto = require("crypto");

const ELECTION_MS = 2000; // an election timeout is between this and twice this
const HEARTBEAT_MS = 500;
const [NOT_AVAILABLE, NO_SUCH_KEY, ANOTHER_VALUE] = [11, 20, 22]; // codes of errors

// One member of the cluster. The names are those of the paper's figure 2.
let name = "";
let others = [];
let term = 0;
let votedFor = null;
let role = "follower";
let leader = null; // of this term, if it is known
let votes = new Set();
let timers = 0; // counts the election timers; only the last one is valid
const values = new Map(); // the state machine
let seed = "";

// ---- Elections: this part works. You will add to it.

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
  request_vote: requestVote,
  vote,
  read: propose,
  write: propose,
  cas: propose,
  append_entries: appendEntries,
  appended,
};

// Every message that is not an answer to `ask` comes here, and goes to the handler of its type.
function receive(message) {
  if ((message.body.term || 0) > term) enterTerm(message.body.term);
  handlers[message.body.type](message);
}

// Becomes a follower who has neither voted nor heard of a leader.
function enterTerm(newTerm) {
  if (role === "leader") resetElectionTimer();
  term = newTerm;
  role = "follower";
  votedFor = leader = null;
}

// A whole number from 0 to limit - 1. Unlike Math.random(), it is the same when a run is repeated.
function random(limit) {
  seed = crypto.createHash("sha256").update(seed).digest();
  return seed.readUInt32BE(0) % limit;
}

// Starts an election after a random time, unless this is called again before.
function resetElectionTimer() {
  const timer = ++timers;
  sleep(ELECTION_MS + random(ELECTION_MS), () => {
    if (timer === timers && role !== "leader") startElection();
  });
}

// Enters the next term as a candidate.
function startElection() {
  enterTerm(term + 1);
  role = "candidate";
  votedFor = name;
  votes = new Set([name]);
  resetElectionTimer();
  for (const other of others) send(other, { type: "request_vote", term });
}

// A candidate asks for this node's vote.
function requestVote({ src: candidate, body }) {
  const granted = body.term === term && (votedFor === null || votedFor === candidate);
  if (granted) {
    votedFor = candidate;
    resetElectionTimer();
  }
  send(candidate, { type: "vote", term, granted });
}

// The answer to request_vote.
function vote({ src, body }) {
  if (role !== "candidate" || body.term !== term || !body.granted) return;
  votes.add(src);
  if (isMajority(votes.size)) {
    role = "leader";
    leader = name;
    heartbeat(term);
  }
}

// True if so many nodes are more than half of the cluster.
function isMajority(nodes) {
  return 2 * nodes > others.length + 1;
}

// Repeats itself for as long as this node leads in that term.
function heartbeat(leaderTerm) {
  if (role !== "leader" || term !== leaderTerm) return;
  for (const other of others) replicate(other);
  sleep(HEARTBEAT_MS, () => heartbeat(leaderTerm));
}

// ---- The log: this part is yours.

// A client's read, write or cas. The leader carries it out, and tells nobody.
function propose(message) {
  if (role !== "leader") return reply(message, { type: "error", code: NOT_AVAILABLE, text: "not the leader" });
  reply(message, execute(message.body));
}

// Tells a follower that this node leads.
function replicate(follower) {
  send(follower, { type: "append_entries", term });
}

// A leader's heartbeat.
function appendEntries({ src, body }) {
  const isCurrent = body.term === term;
  if (isCurrent) {
    role = "follower";
    leader = src;
    resetElectionTimer();
  }
  send(src, { type: "appended", term });
}

// The answer to append_entries. So far only its term matters, which `receive` has looked at.
function appended(message) {}

// The state machine: carries out a request, and returns the answer.
function execute(request) {
  const key = request.key;
  if (request.type === "write") {
    values.set(key, request.value);
    return { type: "write_ok" };
  }
  if (!values.has(key)) return { type: "error", code: NO_SUCH_KEY, text: "no such key" };
  if (request.type === "read") return { type: "read_ok", value: values.get(key) };
  if (values.get(key) !== request.from) return { type: "error", code: ANOTHER_VALUE, text: "it has another value" };
  values.set(key, request.to);
  return { type: "cas_ok" };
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
